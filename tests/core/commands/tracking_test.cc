#include <string>
#include <string_view>
#include <vector>

#include "core/base/quoted_words.h"
#include "gtest/gtest.h"
#include "tests/core/commands/command_rig.h"

namespace gossamer {
namespace {

// A rig with a second client, which changes what the first one has read.
class Tracking : public testing::Test {
 protected:
  Tracking() {
    rig.session.protocol = 3;
    other.id = 2;
  }

  std::string Other(std::string_view line) {
    std::vector<std::string> words;
    SplitQuotedWords(line, &words);
    std::string out;
    gossamer::Run(std::vector<std::string_view>(words.begin(), words.end()), &rig.data, &rig,
                  &other, &out);
    return out;
  }
  // What the first client was sent since the last call, besides replies.
  std::string News() { return std::exchange(rig.pushed[1], {}); }

  static std::string About(std::string_view key) {
    return ">2\r\n$10\r\ninvalidate\r\n*1\r\n$" + std::to_string(key.size()) + "\r\n" +
           std::string(key) + "\r\n";
  }

  CommandRig rig;
  Session other;
};

TEST_F(Tracking, InvalidatesEachReadKeyOnce) {
  rig("CLIENT TRACKING ON");
  rig("MGET a b");
  Other("SET a 1");
  EXPECT_EQ(News(), About("a"));
  Other("SET a 2");
  Other("SET c 2");
  EXPECT_EQ(News(), "");
  Other("LPUSH b x");
  EXPECT_EQ(News(), About("b"));
  rig("GET a");
  rig("CLIENT TRACKING OFF");
  Other("SET a 3");
  EXPECT_EQ(News(), "");
}

TEST_F(Tracking, InvalidationsForOwnWritesFollowTheReply) {
  rig("CLIENT TRACKING ON");
  rig("GET a");
  std::string out;
  const std::vector<std::string_view> set = {"SET", "a", "1"};
  gossamer::Run(set, &rig.data, &rig, &rig.session, &out);
  EXPECT_EQ(out, "+OK\r\n" + About("a"));
  rig("CLIENT TRACKING OFF");
  rig("CLIENT TRACKING ON NOLOOP");
  rig("GET a");
  EXPECT_EQ(rig("SET a 2"), "OK");
}

TEST_F(Tracking, InvalidatesOnExpiryAndFlush) {
  Other("SET a 1 PX 100");
  rig("CLIENT TRACKING ON");
  rig("GET a");
  rig.Advance(Seconds(1));
  Other("GET a");
  EXPECT_EQ(News(), About("a"));
  Other("SET b 1");
  rig("GET b");
  Other("FLUSHALL");
  EXPECT_EQ(News(), ">2\r\n$10\r\ninvalidate\r\n_\r\n");
}

TEST_F(Tracking, BroadcastsByPrefix) {
  rig("CLIENT TRACKING ON BCAST PREFIX user: PREFIX item:");
  Other("MSET user:1 a user:2 b other c");
  EXPECT_EQ(News(), ">2\r\n$10\r\ninvalidate\r\n*2\r\n$6\r\nuser:1\r\n$6\r\nuser:2\r\n");
  EXPECT_EQ(rig("CLIENT TRACKING ON BCAST PREFIX user:1"),
            "ERR Prefix 'user:1' overlaps with an existing prefix 'user:'. Prefixes for a single "
            "client must not overlap.");
  EXPECT_EQ(rig("CLIENT TRACKING ON").substr(0, 37), "ERR You can't switch BCAST mode on/of");
}

TEST_F(Tracking, ClientsChooseWhatIsTracked) {
  rig("CLIENT TRACKING ON OPTIN");
  rig("GET a");
  Other("SET a 1");
  EXPECT_EQ(News(), "");
  EXPECT_EQ(rig("CLIENT CACHING YES"), "OK");
  rig("GET a");
  rig("GET b");
  Other("MSET a 2 b 2");
  EXPECT_EQ(News(), About("a"));
  rig("CLIENT CACHING YES");
  rig("MULTI");
  rig("GET a");
  rig("GET b");
  rig("EXEC");
  Other("MSET a 3 b 3");
  EXPECT_EQ(News(), About("a") + About("b"));
}

TEST_F(Tracking, ForgetsKeysAboveTheLimitAndSaysSo) {
  rig.data.options.most_tracked_keys = 2;
  rig("CLIENT TRACKING ON NOLOOP");
  std::string out;
  for (const char* key : {"a", "b", "c"}) {
    const std::vector<std::string_view> get = {"GET", key};
    gossamer::Run(get, &rig.data, &rig, &rig.session, &out);
  }
  EXPECT_EQ(out, "_\r\n_\r\n_\r\n" + About("a"));
  EXPECT_EQ(rig.data.tracking.known_keys(), 2U);
}

TEST_F(Tracking, ForgetsKeysAboveTheLimitInBytes) {
  rig("CLIENT TRACKING ON");
  rig("MGET a b");
  const size_t two_keys_bytes = rig.data.tracking.memory_bytes();
  rig.data.tracking.set_most_bytes(two_keys_bytes);
  std::string out;
  const std::vector<std::string_view> get = {"GET", "c"};
  gossamer::Run(get, &rig.data, &rig, &rig.session, &out);
  EXPECT_EQ(out, "_\r\n" + About("a"));
  EXPECT_EQ(rig.data.tracking.memory_bytes(), two_keys_bytes);
  Other("MSET b 1 c 1");
  EXPECT_EQ(rig.data.tracking.memory_bytes(), 0U);
}

TEST_F(Tracking, ChangingItsOptionsKeepsTheKeysThatWereRead) {
  rig("CLIENT TRACKING ON");
  rig("GET a");
  rig("CLIENT TRACKING ON NOLOOP");
  Other("SET a 1");
  EXPECT_EQ(News(), About("a"));
}

TEST_F(Tracking, SwappingDatabasesInvalidatesEverything) {
  rig("CLIENT TRACKING ON");
  rig("GET a");
  Other("SWAPDB 0 1");
  EXPECT_EQ(News(), ">2\r\n$10\r\ninvalidate\r\n_\r\n");
}

TEST_F(Tracking, AppliesALoweredLimitInSteps) {
  constexpr size_t kStep = KeyTracking::kKeysPerStep;
  KeyTracking& tracking = rig.data.tracking;
  rig("CLIENT TRACKING ON");
  for (size_t i = 0; i < 2 * kStep; ++i) rig("GET " + std::to_string(i));
  for (const size_t left : {kStep, size_t{5}, size_t{5}}) {
    tracking.Step(5);
    tracking.Tell(&rig, nullptr);
    EXPECT_EQ(tracking.known_keys(), left);
  }
}

TEST_F(Tracking, RemovesTheEntriesOfAClientThatHasLeft) {
  KeyTracking& tracking = rig.data.tracking;
  rig("CLIENT TRACKING ON");
  rig("GET 7");
  const size_t own_bytes = tracking.memory_bytes();
  Other("CLIENT TRACKING ON");
  for (size_t i = 0; i < KeyTracking::kKeysPerStep + 100; ++i) Other("GET " + std::to_string(i));
  tracking.End(&other);
  tracking.Step(0);
  EXPECT_GT(tracking.known_keys(), 100U);
  tracking.Step(0);
  EXPECT_EQ(tracking.known_items(), 1U);
  EXPECT_EQ(tracking.memory_bytes(), own_bytes);
  Other("SET 7 x");
  EXPECT_EQ(News(), About("7"));
}

TEST_F(Tracking, FindsEveryPrefixOfAKeyAmongOthers) {
  rig("CLIENT TRACKING ON BCAST PREFIX b PREFIX abc");
  rig("CLIENT TRACKING ON BCAST PREFIX abd PREFIX aa");
  EXPECT_EQ(rig.session.tracking.prefixes, (std::vector<std::string>{"aa", "abc", "abd", "b"}));
  for (const char* line : {"PREFIX ab", "PREFIX abde", "PREFIX b", "PREFIX xy PREFIX c PREFIX x"}) {
    EXPECT_TRUE(rig("CLIENT TRACKING ON BCAST " + std::string(line)).contains("overlaps")) << line;
  }
  Other("CLIENT TRACKING ON BCAST PREFIX a");
  other.protocol = 3;
  EXPECT_EQ(Other("SET abde 1"), "+OK\r\n" + About("abde"));
  EXPECT_EQ(News(), About("abde"));
  EXPECT_EQ(Other("SET abe 1"), "+OK\r\n" + About("abe"));
  EXPECT_EQ(Other("SET c 1"), "+OK\r\n");
  EXPECT_EQ(News(), "");
}

}  // namespace
}  // namespace gossamer
