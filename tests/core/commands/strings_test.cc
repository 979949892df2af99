#include <gtest/gtest.h>

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

TEST(Strings, SetHasConditions) {
  CommandRig rig;
  EXPECT_EQ(rig("SET a 1 XX"), "nil");
  EXPECT_EQ(rig("SET a 1 NX GET"), "nil");
  EXPECT_EQ(rig("SET a 2 NX GET"), "\"1\"");
  EXPECT_EQ(rig("SET a 3 IFEQ 2"), "nil");
  EXPECT_EQ(rig("SET a 3 IFEQ 1"), "OK");
  EXPECT_EQ(rig("GET a"), "\"3\"");
  EXPECT_EQ(rig("SET a 3 NX XX"), "ERR syntax error");
  EXPECT_EQ(rig("SET a 3 EX 1 KEEPTTL"), "ERR syntax error");
  EXPECT_EQ(rig("SET a 3 EX 0"), "ERR invalid expire time in 'set' command");
  EXPECT_EQ(rig("SET a 3 EX 9223372036854775807"), "ERR invalid expire time in 'set' command");
  EXPECT_EQ(rig("SET a 3 EX x"), "ERR value is not an integer or out of range");
}

// A replica gets the moment at which a key ends, never a time from now on.
TEST(Strings, TheLogHasAbsoluteTimes) {
  CommandRig rig;
  rig("SET a 1 EX 10");
  EXPECT_EQ(rig.Logged(), "SET a 1 PXAT 1700000010000");
  rig("GETEX a PX 5");
  EXPECT_EQ(rig.Logged(), "PEXPIREAT a 1700000000005");
  rig("EXPIRE a 7");
  EXPECT_EQ(rig.Logged(), "PEXPIREAT a 1700000007000");
  rig("GETEX a PERSIST");
  rig("PERSIST a");
  EXPECT_EQ(rig.Logged(), "PERSIST a");
  rig("INCRBYFLOAT a 0.5");
  EXPECT_EQ(rig.Logged(), "SET a 1.5 KEEPTTL");
  rig("MSETEX 2 a 1 b 2 PXAT 1700000009000");
  EXPECT_EQ(rig.Logged(), "MULTI; SET a 1 PXAT 1700000009000; SET b 2 PXAT 1700000009000; EXEC");
  rig("GET a");
  rig("SET a 1 NX");
  EXPECT_EQ(rig.Logged(), "");
  rig.Advance(Seconds(9));
  EXPECT_EQ(rig("GET a"), "nil");
  EXPECT_EQ(rig.Logged(), "UNLINK a");
}

TEST(Strings, PartsOfValues) {
  CommandRig rig;
  EXPECT_EQ(rig("SETRANGE a 3 xy"), "5");
  EXPECT_EQ(rig("GET a"), R"("\x00\x00\x00xy")");
  EXPECT_EQ(rig("APPEND a z"), "6");
  EXPECT_EQ(rig("GETRANGE a -3 -1"), "\"xyz\"");
  EXPECT_EQ(rig("GETRANGE a 4 100"), "\"yz\"");
  EXPECT_EQ(rig("GETRANGE a 5 2"), "\"\"");
  EXPECT_EQ(rig("SETRANGE b 5 ''"), "0");
  EXPECT_EQ(rig("EXISTS b"), "0");
  EXPECT_EQ(rig("SETRANGE a -1 x"), "ERR offset is out of range");
  EXPECT_EQ(rig("SETRANGE a 536870911 xx"),
            "ERR string exceeds maximum allowed size (proto-max-bulk-len)");
  EXPECT_EQ(rig("STRLEN a"), "6");
}

TEST(Strings, Numbers) {
  CommandRig rig;
  EXPECT_EQ(rig("INCR n"), "1");
  EXPECT_EQ(rig("DECRBY n 3"), "-2");
  EXPECT_EQ(rig("SET n 9223372036854775806"), "OK");
  EXPECT_EQ(rig("INCR n"), "9223372036854775807");
  EXPECT_EQ(rig("INCR n"), "ERR increment or decrement would overflow");
  EXPECT_EQ(rig("DECRBY n -9223372036854775808"), "ERR decrement would overflow");
  for (const char* text : {"01", "+1", " 1", "1 ", "-0", "1.0", "", "9223372036854775808"}) {
    rig.Run({"SET", "n", text});
    EXPECT_EQ(rig("INCR n"), "ERR value is not an integer or out of range") << text;
  }
}

TEST(Strings, DecimalNumbersAreExact) {
  const struct {
    const char* a;
    const char* b;
    const char* sum;
  } kSums[] = {
      {"10.50", "0.1", "10.6"},
      {"5.0e3", "2.0e2", "5200"},
      {"0.1", "0.2", "0.3"},
      {"3", "-3", "0"},
      {"-1.5", "1", "-0.5"},
      {"1", "-1.5", "-0.5"},
      {"17179869184", "1.5", "17179869185.5"},
      {"1", "0.000000000000000001", "1"},
      {"1", "0.000000000000000005", "1"},
      {"1", "0.0000000000000000051", "1.00000000000000001"},
      {"0.02439024390243902", "-0.024390243902439025", "0"},
      {"99.99999999999999999", "0.00000000000000001", "100"},
      {".5", "5.", "5.5"},
  };
  for (const auto& [a, b, sum] : kSums) {
    CommandRig rig;
    rig.Run({"SET", "n", a});
    EXPECT_EQ(rig.Run({"INCRBYFLOAT", "n", b}), "\"" + std::string(sum) + "\"") << a << " " << b;
  }
  CommandRig rig;
  EXPECT_EQ(rig("INCRBYFLOAT n x"), "ERR value is not a valid float");
  EXPECT_EQ(rig("INCRBYFLOAT n '1 '"), "ERR value is not a valid float");
  for (const char* infinite : {"inf", "+inf", "-Infinity"}) {
    EXPECT_EQ(rig.Run({"INCRBYFLOAT", "n", infinite}),
              "ERR increment would produce NaN or Infinity");
  }
}

TEST(Strings, SeveralKeysAtOnce) {
  CommandRig rig;
  EXPECT_EQ(rig("MSET a 1 b 2"), "OK");
  EXPECT_EQ(rig("MSET a 1 b"), "ERR wrong number of arguments for 'mset' command");
  EXPECT_EQ(rig("MGET a x b"), R"(["1", nil, "2"])");
  EXPECT_EQ(rig("MSETNX b 3 c 3"), "0");
  EXPECT_EQ(rig("MSETNX c 3 d 3"), "1");
  EXPECT_EQ(rig("MSETEX 2 a 5 z 5 XX"), "0");
  EXPECT_EQ(rig("MSETEX 2 a 5 b 5 XX EX 100"), "1");
  EXPECT_EQ(rig("TTL b"), "100");
}

TEST(Strings, LongestCommonSubsequence) {
  CommandRig rig;
  rig("MSET a ohmytext b mynewtext");
  EXPECT_EQ(rig("LCS a b"), "\"mytext\"");
  EXPECT_EQ(rig("LCS a b LEN"), "6");
  EXPECT_EQ(rig("LCS a b IDX"), R"(["matches", [[[4, 7], [5, 8]], [[2, 3], [0, 1]]], "len", 6])");
  EXPECT_EQ(rig("LCS a b IDX MINMATCHLEN 4 WITHMATCHLEN"),
            R"(["matches", [[[4, 7], [5, 8], 4]], "len", 6])");
  EXPECT_EQ(rig("LCS a none"), "\"\"");
}

// Empties the buffer as a socket does that takes some bytes at a time.
std::string Drain(ReplyBuffer* buffer, size_t most_bytes) {
  std::string all;
  while (!buffer->empty()) {
    std::array<std::string_view, 3> room;
    const size_t before = all.size();
    for (const std::string_view piece : buffer->Front(room)) {
      all += piece.substr(0, most_bytes - (all.size() - before));
    }
    buffer->Consume(all.size() - before);
  }
  return all;
}

TEST(LargeValueTest, AReplyKeepsTheValueWhateverBecomesOfItsKey) {
  const std::string value(20'000, 'v');
  const std::string bulk = "$20000\r\n" + value + "\r\n";
  const std::string expected = "*3\r\n" + bulk + "$-1\r\n" + bulk;
  const std::vector<std::string> changes = {"SET k " + std::string(value.size(), 'w'),
                                            "SETRANGE k 5 w",
                                            "SETBIT k 0 1",
                                            "APPEND k w",
                                            "SETRANGE k 99999 w",
                                            "EXPIRE k 5",
                                            "RENAME k other",
                                            "DEL k",
                                            "FLUSHALL"};
  size_t at_once = 1;
  for (const std::string& change : changes) {
    ReplyBuffer buffer;
    {
      CommandRig run;
      run.session.buffer = &buffer;
      run.Run({"SET", "k", value});
      const std::vector<std::string_view> words = {"MGET", "k", "none", "k"};
      gossamer::Run(words, &run.data, &run, &run.session, &buffer.text());
      run(change);
      run("CLIENT REPLY OFF");
      gossamer::Run(words, &run.data, &run, &run.session, &buffer.text());
    }
    EXPECT_EQ(buffer.shared_bytes(), 2 * value.size());
    EXPECT_TRUE(Drain(&buffer, at_once) == expected) << change.substr(0, 20);
    at_once *= 4;
  }
}

}  // namespace
}  // namespace gossamer
