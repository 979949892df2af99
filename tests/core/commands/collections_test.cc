#include <gtest/gtest.h>

#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

TEST(Collections, RandomReadsHaveALimit) {
  CommandRig rig;
  rig("HSET h f 1");
  rig("SADD s a");
  rig("ZADD z 1 a");
  EXPECT_EQ(rig("HRANDFIELD h -3"), "[\"f\", \"f\", \"f\"]");
  const char* const refusal = "ERR value is out of range, must be at least -16777216";
  EXPECT_EQ(rig("HRANDFIELD h -1000000000000"), refusal);
  EXPECT_EQ(rig("SRANDMEMBER s -9223372036854775807"), refusal);
  EXPECT_EQ(rig("ZRANDMEMBER z -16777217 WITHSCORES"), refusal);
  EXPECT_EQ(rig("HRANDFIELD h many"), "ERR value is not an integer or out of range");
}

TEST(Collections, SortStoreOrdersASetEvenWithoutSortKeys) {
  CommandRig rig;
  rig("SADD s c a b zz z");
  EXPECT_EQ(rig("SORT s BY none STORE l"), "5");
  EXPECT_EQ(rig("LRANGE l 0 -1"), "[\"a\", \"b\", \"c\", \"z\", \"zz\"]");
  rig("RPUSH m 2 3 1");
  EXPECT_EQ(rig("SORT m BY none STORE l"), "3");
  EXPECT_EQ(rig("LRANGE l 0 -1"), "[\"2\", \"3\", \"1\"]");
}

TEST(Collections, UnchangedBitsAreNotAWrite) {
  CommandRig rig;
  rig("SETBIT a 3 0");
  rig("BITFIELD b SET i5 0 0");
  EXPECT_EQ(rig.Logged(), "SETBIT a 3 0; BITFIELD b SET i5 0 0");
  rig("SETBIT a 3 0");
  rig("BITFIELD b SET i5 0 0");
  EXPECT_EQ(rig.Logged(), "");
  rig("SETBIT a 3 1");
  rig("SETBIT a 8 0");
  rig("BITFIELD b INCRBY i5 0 0");
  EXPECT_EQ(rig.Logged(), "SETBIT a 3 1; SETBIT a 8 0");
}

TEST(Geo, FindsWhatIsNear) {
  CommandRig rig;
  EXPECT_EQ(rig("GEOADD s 13.361389 38.115556 Palermo 15.087269 37.502669 Catania"), "2");
  EXPECT_EQ(rig("GEODIST s Palermo Catania km"), "\"166.2742\"");
  EXPECT_EQ(rig("GEOHASH s Palermo none"), "[\"sqc8b49rny0\", nil]");
  EXPECT_EQ(rig("GEOPOS s Catania"), "[[\"15.08726745843887329\", \"37.50266842333162032\"]]");
  EXPECT_EQ(rig("GEOSEARCH s FROMLONLAT 15 37 BYRADIUS 200 km ASC WITHDIST"),
            "[[\"Catania\", \"56.4413\"], [\"Palermo\", \"190.4424\"]]");
  EXPECT_EQ(rig("GEOSEARCH s BYPOLYGON 3 14 37 16 37 15 39"), "[\"Catania\"]");
  EXPECT_EQ(rig("GEOSEARCHSTORE t s FROMMEMBER Palermo BYBOX 10 10 km"), "1");
  EXPECT_EQ(rig("GEOSEARCH s FROMMEMBER Roma BYRADIUS 1 km"), "ERR member Roma does not exist");
  EXPECT_EQ(rig("GEOADD s 180 85.05112878 corner"), "1");
  EXPECT_EQ(rig("GEOSEARCH s FROMLONLAT 180 85.05112878 BYRADIUS 1 km"), "[\"corner\"]");
}

TEST(HyperLogLog, CountsMergesAndRejectsCorruptValues) {
  CommandRig rig;
  EXPECT_EQ(rig("PFADD h a b c"), "1");
  EXPECT_EQ(rig("PFADD h a b"), "0");
  EXPECT_EQ(rig("PFCOUNT h"), "3");
  EXPECT_EQ(rig("PFDEBUG ENCODING h"), "sparse");
  EXPECT_EQ(rig("PFDEBUG TODENSE h"), "1");
  EXPECT_EQ(rig("PFCOUNT h"), "3");
  rig("PFADD i c d");
  EXPECT_EQ(rig("PFCOUNT h i"), "4");
  EXPECT_EQ(rig("PFMERGE j h i"), "OK");
  EXPECT_EQ(rig("PFCOUNT j"), "4");
  EXPECT_EQ(rig("PFSELFTEST"), "OK");
  EXPECT_EQ(rig("PFMERGE alone"), "OK");
  EXPECT_EQ(rig("EXISTS alone"), "1");
  rig("PFADD k a b c");
  rig("APPEND k hello");
  EXPECT_EQ(rig("PFCOUNT k"), "INVALIDOBJ Corrupted HLL object detected");
  EXPECT_EQ(rig("PFADD k d e"), "INVALIDOBJ Corrupted HLL object detected");
  rig("SET k text");
  EXPECT_EQ(rig("PFADD k d"), "WRONGTYPE Key is not a valid HyperLogLog string value.");
}

TEST(Hashes, FieldsAreReadAndRemoved) {
  CommandRig rig;
  rig("HSET h a 1 b 2 c 3");
  rig.Logged();
  EXPECT_EQ(rig("HGETDEL h FIELDS 3 a none b"), R"(["1", nil, "2"])");
  EXPECT_EQ(rig("HGETDEL none FIELDS 1 a"), "[nil]");
  EXPECT_EQ(rig.Logged(), "HDEL h a b");
  EXPECT_EQ(rig("HGETDEL h FIELDS 1 c"), R"(["3"])");
  EXPECT_EQ(rig("EXISTS h"), "0");
  EXPECT_EQ(rig("HGETDEL h FIELDS 2 a"),
            "ERR numfields should be greater than 0 and match the provided number of fields");
  EXPECT_EQ(rig("HGETDEL h FIELD 1 a"), "ERR syntax error");
}

TEST(Collections, PopsArePropagatedAsOlderCommands) {
  CommandRig rig;
  rig("SADD s 1 2 3");
  rig("ZADD z 1 a 2 b 3 c");
  rig("RPUSH l a b c");
  rig.Logged();
  rig("SPOP s 9");
  EXPECT_EQ(rig.Logged(), "UNLINK s");
  rig("ZMPOP 2 none z MAX COUNT 2");
  EXPECT_EQ(rig.Logged(), "ZPOPMAX z 2");
  rig("LMPOP 1 l LEFT COUNT 9");
  EXPECT_EQ(rig.Logged(), "LPOP l 3");
}

TEST(Collections, ScanSupportsNoValuesAndNoScores) {
  CommandRig rig;
  rig("HSET h a 1");
  rig("ZADD z 1 a");
  EXPECT_EQ(rig("HSCAN h 0 NOVALUES"), R"(["0", ["a"]])");
  EXPECT_EQ(rig("ZSCAN z 0 NOSCORES COUNT 5"), R"(["0", ["a"]])");
}

TEST(Collections, AddingAnExistingMemberDoesNotTriggerWatch) {
  for (const char* const command : {"SADD to a", "SMOVE from to a"}) {
    CommandRig rig;
    rig("SADD from a b");
    rig("SADD to a");
    rig("WATCH to");
    rig(command);
    rig("MULTI");
    rig("PING");
    EXPECT_EQ(rig("EXEC"), "[PONG]") << command;
  }
}

TEST(Collections, NamesOfEncodingsFollowTheLimits) {
  CommandRig rig;
  rig("RPUSH l a b");
  rig("HSET h field 1");
  rig("SADD s a b");
  rig("SADD i 1 2");
  rig("ZADD z 1 a 2 b");
  const auto all = [&rig] {
    std::string names;
    for (const char* const key : {"l", "h", "s", "i", "z"}) {
      names += rig(std::string("OBJECT ENCODING ") + key);
    }
    return names;
  };
  EXPECT_EQ(all(), R"("listpack""listpack""listpack""intset""listpack")");
  DataOptions& options = rig.data.options;
  options.packed_list = options.packed_set_members = options.packed_integers = 1;
  options.packed_sorted_members = 0;
  options.packed_hash_bytes = 4;
  EXPECT_EQ(all(), R"("quicklist""hashtable""hashtable""hashtable""btree")");
}

}  // namespace
}  // namespace gossamer
