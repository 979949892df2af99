#include <gtest/gtest.h>

#include <cstring>
#include <map>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "core/base/rng.h"
#include "core/persistence/packed_values.h"
#include "core/persistence/rdb_reader.h"
#include "core/persistence/rdb_writer.h"
#include "core/persistence/value_encoder.h"

namespace gossamer {
namespace {

struct Collected final : RdbSink {
  void OnAux(std::string_view name, std::string_view value) override {
    aux[std::string(name)] = std::string(value);
  }
  absl::Status OnString(DatabaseId database, std::string_view key, std::string_view value,
                        const RdbKeyFacts& facts) override {
    keys[std::to_string(database.value) + ":" + std::string(key)] = std::string(value);
    last = facts;
    return absl::OkStatus();
  }
  absl::Status OnElements(DatabaseId database, std::string_view key, ValueType type,
                          std::span<const std::string_view> elements,
                          const RdbKeyFacts& facts) override {
    std::string& shown = keys[std::to_string(database.value) + ":" + std::string(key)];
    shown = std::to_string(static_cast<int>(type));
    for (size_t i = 0; i < elements.size(); ++i) {
      double score = 0;
      const bool is_score = type == ValueType::kSortedSet && i % 2 == 1;
      if (is_score) std::memcpy(&score, elements[i].data(), sizeof(score));
      std::ostringstream text;
      is_score ? text << score : text << elements[i];
      shown += " " + text.str();
    }
    last = facts;
    return absl::OkStatus();
  }
  std::map<std::string, std::string> aux;
  std::map<std::string, std::string> keys;
  RdbKeyFacts last;
};

std::string Hex(std::string_view digits) {
  std::string out;
  for (size_t i = 0; i + 1 < digits.size(); i += 3) {
    out.push_back(static_cast<char>(std::stoi(std::string(digits.substr(i, 2)), nullptr, 16)));
  }
  return out;
}

// `SET answer 42 PXAT 9999999999999`, `SET greeting hello` in database 3 and a compressed text.
std::string Sample() {
  Keyspace keys({false, 4, 1});
  RdbWriter writer({true, true});
  writer.BeginAs(rdb::kWrittenVersion);
  writer.Write({0}, *keys.Put({0}, keys.KeyOf("answer"), nullptr, "42", Expiry{9999999999999}));
  writer.Write({3}, *keys.Put({3}, keys.KeyOf("greeting"), nullptr, "hello", {}));
  writer.Write({3}, *keys.Put({3}, keys.KeyOf("long"), nullptr, std::string(3000, 'x'), {}));
  writer.End();
  return writer.Take();
}

TEST(Rdb, IsReadInPiecesOfAnySize) {
  const std::string dump = Sample();
  EXPECT_LT(dump.size(), 400u);
  for (size_t piece = 1; piece <= dump.size(); ++piece) {
    Collected found;
    RdbReader reader(&found);
    for (size_t at = 0; at < dump.size(); at += piece) {
      const absl::Status fed = reader.Feed(std::string_view(dump).substr(at, piece));
      ASSERT_TRUE(fed.ok()) << fed;
    }
    EXPECT_TRUE(reader.done());
    EXPECT_EQ(found.keys.size(), 3u);
    EXPECT_EQ(found.keys["0:answer"], "42");
    EXPECT_EQ(found.keys["3:greeting"], "hello");
    EXPECT_EQ(found.keys["3:long"], std::string(3000, 'x'));
    EXPECT_FALSE(found.last.expiry.exists());
  }
}

TEST(Rdb, CorruptionIsReportedWithItsOffset) {
  const std::string dump = Sample();
  for (size_t at = 0; at < dump.size(); ++at) {
    std::string damaged = dump;
    damaged[at] = static_cast<char>(damaged[at] ^ 0x10);
    Collected found;
    RdbReader reader(&found);
    const absl::Status fed = reader.Feed(damaged);
    EXPECT_FALSE(fed.ok() && reader.done()) << at;
    if (!fed.ok() && fed.code() != absl::StatusCode::kUnimplemented) {
      EXPECT_EQ(std::string(fed.message()).find("byte "), 0u) << fed;
    }
  }
}

TEST(Rdb, ReadsBothFormsOfALengthThatFillsItsBytes) {
  const std::string text(16378, 'x');
  const std::string of_redis = Hex("09 40 00 00 01 00 F0 FA 3F 00 00") + text + Hex("00 FF FF FF");
  const std::string of_valkey = Hex("08 40 00 00 01 00 F0 FA 3F 00 00") + text + Hex("7F FF FF");
  for (const std::string& listpack : {of_redis, of_valkey}) {
    RdbElements elements;
    ASSERT_TRUE(ReadListpack(listpack, &elements));
    EXPECT_EQ(elements.texts()[0], text);
  }
  ListpackWriter writer;
  writer.Add(text);
  EXPECT_EQ(writer.Finish(), of_redis);
}

TEST(Rdb, ReportsUnsupportedContent) {
  Collected found;
  // A value of a module by the name of "h".
  const std::string dump = "REDIS0010" + Hex("07 01 68 01 01 61 01 62");
  const absl::Status fed = RdbReader(&found).Feed(dump);
  EXPECT_EQ(fed.code(), absl::StatusCode::kUnimplemented);
  EXPECT_EQ(fed.message(), "key 'h' is a module value, which this build does not support");
  EXPECT_EQ(RdbReader(&found).Feed("GIF89a...").message(),
            "byte 0: not an RDB file: it does not begin with REDIS or VALKEY");
}

TEST(Rdb, ReadsNewerVersionsUpToTheFirstUnknownType) {
  for (const std::string magic : {"REDIS0040", "VALKEY099"}) {
    Collected found;
    RdbReader reader(&found);
    EXPECT_EQ(reader.Feed(magic + Hex("00 01 6b 01 76")), absl::OkStatus());
    EXPECT_EQ(reader.Feed(Hex("50 01 68")).message(),
              "key 'h' is a value of unknown type 80, which this build does not support");
  }
  // Valkey may one day use the number of a type of Redis for something else.
  Collected found;
  EXPECT_EQ(RdbReader(&found).Feed("VALKEY099" + Hex("1b 01 68")).message(),
            "key 'h' is a value of unknown type 27, which this build does not support");
}

TEST(Rdb, PayloadsOfDumpAreThoseOfRedis) {
  // Captured from Redis 7.0.15: SET a 2, DUMP a.
  const std::string two = Hex("00 C0 02 0A 00 8F A2 B0 BC F8 D4 7E CB ");
  Keyspace keys({false, 1, 1});
  const auto payload_of = [&keys](std::string_view value) {
    const Key key = keys.KeyOf("a");
    std::string payload;
    AppendDumpPayload(*keys.Put({0}, key, keys.Find({0}, key), value, {}), &payload);
    return payload;
  };
  EXPECT_EQ(payload_of("2"), two);
  Collected found;
  EXPECT_EQ(ReadDumpPayload(two, &found), PayloadError::kNone);
  EXPECT_EQ(found.keys["0:"], "2");
  std::string damaged = two;
  damaged[2] = 3;
  EXPECT_EQ(ReadDumpPayload(damaged, &found), PayloadError::kChecksum);
  EXPECT_EQ(ReadDumpPayload("", &found), PayloadError::kChecksum);
  for (const std::string& text :
       {std::string(), std::string(70000, 'y'), std::string("-2147483648"),
        std::string("2147483648"), std::string("007")}) {
    EXPECT_EQ(ReadDumpPayload(payload_of(text), &found), PayloadError::kNone);
    EXPECT_EQ(found.keys["0:"], text);
  }
}

TEST(Rdb, ReadsTheFormsOfBeforeRedis7) {
  const std::string ziplist = "12 12 00 00 00 0D 00 00 00 02 00 00 01 61 03 C0 D4 FE FF ";
  const std::pair<std::string, std::string> values[] = {
      {"0A 00 " + ziplist, "1 a -300"},
      {"0C 00 " + ziplist, "3 a -300"},
      {"0D 00 " + ziplist, "4 a -300"},
      {"0E 00 02 " + ziplist + ziplist, "1 a -300 a -300"},
      {"09 00 08 01 01 61 01 01 62 00 FF ", "4 a b"},
      {"03 00 02 01 61 03 31 2E 35 01 62 FF ", "3 a 1.5 b -inf"}};
  for (const auto& [value, shown] : values) {
    Collected found;
    RdbReader reader(&found);
    EXPECT_TRUE(reader.Feed("REDIS0004" + Hex(value + "FF ")).ok() && reader.done()) << shown;
    EXPECT_EQ(found.keys["0:"], shown);
  }
  // The header, the lengths and the end.
  for (const size_t at : {0u, 4u, 8u, 10u, 11u, 13u, 17u}) {
    std::string damaged = Hex(ziplist).substr(1);
    ++damaged[at];
    RdbElements elements;
    EXPECT_FALSE(ReadZiplist(damaged, &elements)) << at;
  }
}

// Captured from Redis 7.0.15 by DUMP.
TEST(Rdb, PackedCollectionsAreReadAsRedisWritesThem) {
  const std::pair<std::string, std::string> payloads[] = {
      {"10 2A 2A 00 00 00 08 00 81 61 02 01 01 81 62 02 F2 90 EE FE 04 81 63 02 84 74 65 78 74 05 "
       "81 64 02 F4 35 1C DC DF 02 00 00 00 09 FF 0A 00 E3 A1 C1 CB A4 63 9E 03 ",
       "4 a 1 b -70000 c text d 12345678901"},
      {"12 01 02 C3 18 30 10 30 00 00 00 04 00 81 61 02 64 01 F1 78 EC 03 9E 78 E0 14 00 01 1F FF "
       "0A 00 21 4F 90 B3 F4 83 2F 82 ",
       "1 a 100 -5000 " + std::string(30, 'x')},
      {"0B 14 04 00 00 00 03 00 00 00 FE FF FF FF 01 00 00 00 70 11 01 00 0A 00 30 52 7D F8 CC 31 "
       "1F 3B ",
       "2 -2 1 70000"},
      {"11 15 15 00 00 00 04 00 81 62 02 DF FD 02 81 61 02 83 31 2E 35 04 FF 0A 00 50 07 BA 51 7F "
       "38 90 CD ",
       "3 b -3 a 1.5"}};
  for (const auto& [payload, shown] : payloads) {
    Collected found;
    EXPECT_EQ(ReadDumpPayload(Hex(payload), &found), PayloadError::kNone) << shown;
    EXPECT_EQ(found.keys["0:"], shown);
  }
}

TEST(Rdb, CollectionsAreReadInPiecesOfAnySize) {
  Keyspace keys({false, 1, 1});
  auto hash = keys.NewFields();
  auto list = keys.NewList();
  auto sorted = keys.NewSorted();
  for (int i = 0; i < 20; ++i) {
    const std::string text = "element " + std::to_string(i);
    hash->Put(text, std::to_string(i));
    list->Insert(0, text);
    sorted->PutScore(text, i / 4.0);
  }
  keys.PutCollection({0}, keys.KeyOf("h"), nullptr, ValueType::kHash, std::move(hash), {});
  keys.PutCollection({0}, keys.KeyOf("l"), nullptr, ValueType::kList, std::move(list), {});
  keys.PutCollection({0}, keys.KeyOf("z"), nullptr, ValueType::kSortedSet, std::move(sorted), {});
  RdbWriter writer({true, true});
  writer.BeginAs(rdb::kWrittenVersion);
  for (const char* name : {"h", "l", "z"}) writer.Write({0}, *keys.Find({0}, keys.KeyOf(name)));
  writer.End();
  const std::string dump = writer.Take();
  Collected whole;
  ASSERT_TRUE(RdbReader(&whole).Feed(dump).ok());
  EXPECT_EQ(whole.keys.size(), 3u);
  EXPECT_EQ(whole.keys["0:l"].substr(0, 22), "1 element 19 element 1");
  EXPECT_EQ(whole.keys["0:z"].substr(0, 36), "3 element 0 0 element 1 0.25 element");
  for (size_t piece = 1; piece < 40; ++piece) {
    Collected found;
    RdbReader reader(&found);
    for (size_t at = 0; at < dump.size(); at += piece) {
      ASSERT_TRUE(reader.Feed(std::string_view(dump).substr(at, piece)).ok());
    }
    EXPECT_TRUE(reader.done());
    EXPECT_EQ(found.keys, whole.keys);
  }
}

// Numbers of each width, and texts whose lengths are on both sides of each limit of both formats.
std::vector<std::string> RandomTexts(size_t count, Rng* rng) {
  constexpr size_t kLengths[] = {0, 1, 3, 7, 16, 63, 127, 255, 2040};
  std::vector<std::string> texts(count);
  for (std::string& text : texts) {
    const auto bits = static_cast<int64_t>(rng->Below(UINT64_MAX));
    if (rng->Chance(1, 4)) {
      text = std::to_string(bits >> rng->Below(64));
      continue;
    }
    const size_t limit = kLengths[rng->Below(rng->Chance(1, 5) ? std::size(kLengths) : 5)];
    text.resize(limit + rng->Below(2));
    for (char& byte : text) byte = "-01x\xc0"[rng->Below(text.size() > 200 ? 2 : 5)];
  }
  return texts;
}

const Entry& PutList(const std::vector<std::string>& texts, Keyspace* keys) {
  auto list = keys->NewList();
  for (const std::string& text : texts) list->Insert(list->size(), text);
  return *keys->PutCollection({0}, keys->KeyOf("l"), nullptr, ValueType::kList, std::move(list),
                              {});
}

TEST(Rdb, AListIsWrittenInBlocksAsItIsElementByElement) {
  Rng rng(1, "write");
  for (const size_t count : {1, 10, 300, 5000}) {
    const std::vector<std::string> texts = RandomTexts(count, &rng);
    std::string plain;
    AppendRdbLength(count, &plain);
    for (const std::string& text : texts) AppendRdbString(text, true, &plain);
    Keyspace keys({false, 1, 1});
    const Entry& entry = PutList(texts, &keys);
    RdbWriter writer({true, true});
    writer.Write({0}, entry);
    EXPECT_TRUE(writer.Take().ends_with(plain)) << count;
    if (count < 5000) continue;
    const auto encoder = writer.WriteLarge({0}, entry, {}, keys.Freeze(entry));
    std::string frozen;
    while (encoder->Step(&frozen)) {
    }
    EXPECT_EQ(frozen, plain);
  }
}

TEST(Rdb, AListOfShortTextsIsDrainedInPieces) {
  Keyspace keys({false, 1, 1});
  RdbWriter writer({true, true});
  size_t pieces = 0;
  writer.DrainInto([&pieces](const std::string& /*bytes*/) { ++pieces; });
  writer.Write({0}, PutList(std::vector(100'000, std::string(40, 'x')), &keys));
  EXPECT_EQ(pieces, 3u);
}

TEST(Rdb, ElementsOutliveThePieceInWhichTheyCame) {
  Rng rng(1, "read");
  for (const size_t max_piece : {1, 20, 700, 100'000}) {
    const std::vector<std::string> texts = RandomTexts(3000, &rng);
    std::string expected = "1";
    for (const std::string& text : texts) expected += " " + text;
    Keyspace keys({false, 1, 1});
    RdbWriter writer({true, true});
    writer.BeginAs(rdb::kWrittenVersion);
    writer.Write({0}, PutList(texts, &keys));
    writer.End();
    const std::string dump = writer.Take();
    Collected found;
    RdbReader reader(&found);
    std::string piece;
    for (size_t at = 0; at < dump.size(); at += piece.size()) {
      piece.assign(dump, at, 1 + rng.Below(max_piece));
      ASSERT_TRUE(reader.Feed(piece).ok());
      piece.assign(piece.size(), '?');
    }
    EXPECT_TRUE(reader.done());
    EXPECT_EQ(found.keys["0:l"], expected);
  }
}

}  // namespace
}  // namespace gossamer
