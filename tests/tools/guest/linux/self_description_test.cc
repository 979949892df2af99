#include "tools/guest/cluster/self_description.h"

#include <map>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/clients/traffic/history.h"

namespace gossamer::guest {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

std::string Bulk(const std::string& text) {
  return "$" + std::to_string(text.size()) + "\r\n" + text + "\r\n";
}

std::string NodesText(const std::string& own_slots, const std::string& other_slots) {
  return Bulk(std::string(40, 'a') + " 10.0.0.1:6379@16379 myself,master - 0 0 1 connected " +
              own_slots + "\n" + std::string(40, 'b') +
              " 10.0.0.2:6379@16379 master - 0 0 2 connected " + other_slots + "\n");
}

// A primary with the key "a", which is in slot 15495, gives one other reply.
std::string Contradictions(const std::string& command = "", const std::string& reply = "",
                           bool keeps_other_keys = false) {
  std::map<std::string, std::string> replies = {
      {"INFO",
       Bulk("# All\r\nloading:0\r\nrole:master\r\nblocked_clients:1\r\ndb0:keys=1,expires=0\r\n")},
      {"CLUSTER NODES", NodesText("8000-16383", "0-7999")},
      {"CLUSTER INFO", Bulk("cluster_state:ok\r\ncluster_size:2\r\ncluster_known_nodes:2\r\n")},
      {"ROLE", "*1\r\n" + Bulk("master")},
      {"CLIENT LIST", Bulk("id=1 flags=b\nid=2 flags=N\n")},
      {"PUBSUB SHARDCHANNELS", "*1\r\n" + Bulk("a")},
      {"DBSIZE", ":1\r\n"},
      {"KEYS *", "*1\r\n" + Bulk("a")},
      {"SCAN 0 COUNT 1000000", "*2\r\n" + Bulk("0") + "*1\r\n" + Bulk("a")},
      {"CLUSTER COUNTKEYSINSLOT 15495", ":1\r\n"},
      {"CLUSTER GETKEYSINSLOT 15495 1000000", "*1\r\n" + Bulk("a")}};
  replies[command] = reply;
  const auto ask = [&replies](const std::vector<std::vector<std::string>>& pipeline) {
    std::vector<resp::Reply> all;
    for (const std::vector<std::string>& one : pipeline) {
      const auto found = replies.find(absl::StrJoin(one, " "));
      all.push_back(
          sim::traffic::ParseReply(found == replies.end() ? "-ERR unknown\r\n" : found->second));
    }
    return all;
  };
  const SelfDescription result = CheckSelfDescription(ask, keeps_other_keys);
  EXPECT_GT(result.compared, 8);
  return absl::StrJoin(result.contradictions, "\n");
}

TEST(SelfDescriptionTest, AnswersThatAgreeOrAreRefusedPass) {
  EXPECT_THAT(Contradictions(), IsEmpty());
  EXPECT_THAT(Contradictions("ROLE", "-ERR unknown command\r\n"), IsEmpty());
}

TEST(SelfDescriptionTest, EachContradictionNamesBothAnswers) {
  EXPECT_THAT(Contradictions("ROLE", "*1\r\n" + Bulk("slave")),
              HasSubstr("CLUSTER NODES says primary, and ROLE replica"));
  EXPECT_THAT(Contradictions("CLUSTER INFO", Bulk("cluster_known_nodes:3\r\n")),
              HasSubstr("CLUSTER INFO says 3, and CLUSTER NODES 2"));
  EXPECT_THAT(Contradictions("CLIENT LIST", Bulk("id=2 flags=N\n")), HasSubstr("blocked_clients"));
  EXPECT_THAT(Contradictions("DBSIZE", ":2\r\n"), HasSubstr("INFO says 1, and DBSIZE 2"));
  EXPECT_THAT(Contradictions("KEYS *", "*0\r\n"), HasSubstr("KEYS lists 0"));
  EXPECT_THAT(Contradictions("CLUSTER COUNTKEYSINSLOT 15495", ":0\r\n"), HasSubstr("slot 15495"));
  EXPECT_THAT(Contradictions("CLUSTER SLOT-STATS ORDERBY KEY-COUNT LIMIT 64",
                             "*1\r\n*2\r\n:15495\r\n*2\r\n" + Bulk("key-count") + ":4\r\n"),
              HasSubstr("SLOT-STATS says 4"));
}

TEST(SelfDescriptionTest, KeysAndShardChannelsBelongToItsOwnSlots) {
  const std::string swapped = NodesText("0-7999", "8000-16383");
  EXPECT_THAT(Contradictions("CLUSTER NODES", swapped), HasSubstr("keeps keys of another node"));
  EXPECT_EQ(Contradictions("CLUSTER NODES", swapped, /*keeps_other_keys=*/true),
            "it has subscribers to a shard channel of another shard; a");
}

}  // namespace
}  // namespace gossamer::guest
