#include "sim/inventory/saved/saved_output.h"

#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/scenario/layout/address_mask.h"
#include "sim/scenario/layout/layout.h"

namespace gossamer::sim {
namespace {

class SavedOutputTest : public ::testing::Test {
 protected:
  using Texts = std::vector<std::string>;

  // $A, $B and $C stand for full node IDs.
  std::string Full(const std::string& text) const {
    return absl::StrReplaceAll(text, {{"$A", a_}, {"$B", b_}, {"$C", c_}});
  }

  // Returns the node list with ? for each placeholder, or the error or damage.
  std::string Read(const std::string& text) {
    read_ = {};
    read_.name = "f";
    std::string out = ReadSavedOutput(Full(text), &read_);
    if (!out.empty()) return out;
    if (!read_.damage.empty()) return read_.damage;
    EXPECT_TRUE(read_.saved);
    EXPECT_TRUE(read_.nodes.empty() || ParseNodeView(read_.nodes, "f").ok()) << read_.nodes;
    out = absl::StrReplaceAll(read_.nodes, {{a_, "$A"}, {b_, "$B"}, {c_, "$C"}});
    for (const std::string& id : read_.placeholder_ids) absl::StrReplaceAll({{id, "?"}}, &out);
    return out;
  }

  const std::string a_ = std::string(40, 'a');
  const std::string b_ = std::string(40, 'b');
  const std::string c_ = std::string(40, 'c');
  const std::string first_ = "$A 10.0.0.1:7001@17001 myself,master - 0 5 1 connected 0-16383";
  const std::string second_ = "$B 10.0.0.2:7002 slave,fail? $A 9 5 1 disconnected";
  const std::string view_a_ = first_ + "\n" + second_ + "\n";
  const std::string view_b_ =
      "$B 10.0.0.2:7002 myself,master - 0 0 2 connected 0-16383\n"
      "$A 10.0.0.1:7001 master,fail - 9 5 1 disconnected\n";
  const std::string check_ =
      ">>> Performing Cluster Check (using node 10.0.0.1:1)\n"
      "\x1b[0mM: $A 10.0.0.1:1\n   slots:[0-5],[7] (7 slots) master\n"
      "M: $B 10.0.0.2:1\n   slots:8-9,11 (3 slots) master\n   1 additional replica(s)\n"
      "S: $C 10.0.0.3:1\n   slots: (0 slots) slave\n   replicates $B\n";
  ClusterSources read_;
};

TEST_F(SavedOutputTest, SkipsWhatSurroundsNodeLines) {
  for (const std::string& text :
       {"> **" + first_ + "**\r\n>\r\n> `" + second_ + "`\r\n",
        "{\"out\": \"txt:" + first_ + "\\n" + second_ + "\", \"rc\": 0}", first_ + " " + second_,
        first_ + " <-- this one\n|" + second_,
        view_a_ + "1:M 01 Jan * Node $B 10.0.0.2:7002 is no longer master\n",
        first_ + "\n$B 10.0.0.2:7002 slave,fail?\n$A 9 5 1 disconnected\n",
        first_ + "\n$B 10.0.0.2:7002 slave,fail? $A 9 5 1 disco\nnnected\n",
        a_.substr(2) + view_a_.substr(2)}) {
    EXPECT_EQ(Read(text), view_a_) << text;
    EXPECT_EQ(read_.unread, Texts{});
  }
}

TEST_F(SavedOutputTest, ClusterInfoShowsThatAListIsIncomplete) {
  const std::string info = "cluster_state:ok\ncluster_slots_ok:16384\ncluster_known_nodes:2\n";
  EXPECT_THAT(Read(info + second_), testing::HasSubstr("the node list is incomplete"));
  EXPECT_EQ(Read(info + first_), first_ + "\n");
  EXPECT_EQ(read_.unread.size(), 1u);
  EXPECT_EQ(Read(info + view_a_), view_a_);
  EXPECT_EQ(read_.unread, Texts{});
}

TEST_F(SavedOutputTest, AMaskIsNoVariable) {
  EXPECT_THAT(Read("$A ${IP}:7001 master - 0 5 1 connected"), testing::HasSubstr(" IP:7001 "));
}

TEST_F(SavedOutputTest, KeepsDamage) {
  const std::string damaged = first_ + "\n$B 10.0.0.1:7001@17001 master - 0 0 1 connected 5\n" +
                              "$C :0@0 slave,fail,noaddr - 3 2 0 disconnected\n";
  EXPECT_EQ(Read(damaged + "vars currentEpoch 3 lastVoteEpoch 0"), damaged);
  EXPECT_FALSE(ParseLayout(read_.nodes, "f").ok());
  for (const std::string& text :
       Texts{"$A :6379@16379 myself,master - 0 0 0 connected\n",
             second_ + "\n$C 10.0.0.9:1@2 handshake - 1 0 0 disconnected\n",
             view_a_ + "vars currentEpoch 3 lastVoteEpoch 0\n"}) {
    EXPECT_EQ(Read(text), text);
  }
}

TEST_F(SavedOutputTest, ChoosesAmongViews) {
  EXPECT_EQ(Read(view_b_ + view_a_), view_b_);
  EXPECT_EQ(read_.reports.at(a_).view->nodes[1].ping_sent_ms, 9);
  EXPECT_EQ(Read("7002\n" + view_b_ + "7001\n" + view_a_), view_b_);
  const std::string larger = "$C 10.0.0.3:1 master - 0 0 0 connected\n" + view_a_;
  EXPECT_EQ(Read("10.0.0.2:7002: " + view_b_ + "\n10.0.0.1:7001: " + larger), larger);
  EXPECT_EQ(read_.reports.at(b_).view->nodes.size(), 2u);
  EXPECT_EQ(Read(larger + "After:\n" + view_a_), view_a_);
  EXPECT_EQ(read_.unread, Texts{"1 earlier reply in the file (the last one of each node is used)"});
  EXPECT_EQ(Read(view_a_ + "$ valkey-cli cluster nodes | grep myself\n" + first_), view_a_);
  EXPECT_EQ(read_.unread, Texts{"the partial node lists in the file"});
}

TEST_F(SavedOutputTest, CompletesIds) {
  for (const std::string text :
       {"12ab34... 10.0.*.*:1 master - 0 0 1 connected 0\n56cd... <ip>:1 slave 12ab 0 0 1 "
        "connected",
        "xxx 10.0.*.*:1 master - 0 xx 1 connected 0\nxxx <ip>:1 slave xxx 0 0 1 connected",
        "<id1> 10.0.*.*:1 master - 0 0 1 connected 0\n<id2> <ip>:1 slave <id1> 0 0 1 connected"}) {
    ASSERT_EQ(Read(text),
              "? 10.0.*.*:1 master - 0 0 1 connected 0\n? <ip>:1 slave ? 0 0 1 connected\n");
    const auto layout = ParseLayout(read_.nodes, "f");
    ASSERT_TRUE(layout.ok());
    EXPECT_EQ(layout->nodes[1].replicaof, layout->nodes[0].name);
    EXPECT_EQ(layout->nodes[0].address.hostname, "10.0.x.x");
  }
}

TEST_F(SavedOutputTest, TellsAmbiguousMasksFromNames) {
  for (const char* mask : {"x.x.x.x", "10.0.*.*", "<ip>", "REDACTED", "xxx.example.com"}) {
    EXPECT_TRUE(IsAmbiguousMask(mask)) << mask;
  }
  for (const char* name : {"IP1", "<IP-01>", "x.x.x.7", "10.0.0.1", "host-a", "linux", ""}) {
    EXPECT_FALSE(IsAmbiguousMask(name)) << name;
  }
}

TEST_F(SavedOutputTest, ReadsClusterSlots) {
  for (const char* text :
       {"1) 1) (integer) 0\n 2) (integer) 9\n 3) 1) \"10.0.0.1\"\n 2) (integer) 1\n 3) \"$A\"\n"
        " 4) 1# \"hostname\" => \"h\"\n 4) 1) \"\"\n 2) (integer) 2\n 3) \"$B\"\n 4) (empty hash)",
        "0\n9\n10.0.0.1\n1\n$A\nhostname\nh\n\n2\n$B\n\n",
        R"([[0,9,["h",1,"$A",{"ip":"10.0.0.1"}],[null,2,"$B",{}]]])"}) {
    EXPECT_EQ(Read(text),
              "$A 10.0.0.1:1,h master - 0 0 1 connected 0-9\n$B :2 slave $A 0 0 1 connected\n");
    EXPECT_FALSE(read_.lists_failed_nodes);
  }
  EXPECT_EQ(Read("0\n9\n10.0.0.1\n1\n20\n29\n10.0.0.1\n1\n"),
            "? 10.0.0.1:1 master - 0 0 1 connected 0-9 20-29\n");
}

TEST_F(SavedOutputTest, ReadsClusterShards) {
  for (const char* text : {
           R"([{"slots":[0,9],"nodes":[
        {"id":"$A","port":1,"ip":"10.0.0.1","hostname":"","role":"master","health":"fail"},
        {"id":"$B","tls-port":2,"ip":"::2","new":7,"role":"master","health":"online",
         "availability-zone":"z"}],"id":"$C"}])",
           "slots\n0\n9\nnodes\nid\n$A\nport\n1\nip\n10.0.0."
           "1\nhostname\n\nrole\nmaster\nhealth\nfail\n"
           "id $B\nport 2\nip ::2\nrole master\nhealth online\navailability-zone z\n"}) {
    EXPECT_EQ(Read(text),
              "$A 10.0.0.1:1 master,fail - 0 0 1 disconnected\n"
              "$B ::2:2 master - 0 0 2 connected 0-9\n");
    EXPECT_EQ(read_.shard_health, (ServerFields{{a_, "fail"}, {b_, "online"}}));
    EXPECT_EQ(read_.shard_zones, (ServerFields{{b_, "z"}}));
  }
}

TEST_F(SavedOutputTest, ReadsClusterCheck) {
  const Texts errors = {"Could not connect to Valkey at 10.0.0.4:1: Connection refused",
                        "[ERR] Not all 16384 slots are covered by nodes."};
  const std::string broken = errors[0] + "\n" + check_ +
                             "[WARNING] Node 10.0.0.1:1 has slots in migrating state 5.\n"
                             "[WARNING] Node 10.0.0.2:1 has slots in importing state (5,7).\n" +
                             errors[1] + "\n";
  EXPECT_EQ(Read(broken),
            "$A 10.0.0.1:1 myself,master - 0 0 1 connected 0-5 7 [5->-$B]\n"
            "$B 10.0.0.2:1 master - 0 0 2 connected 8-9 11 [5-<-$A] [7-<-?]\n"
            "$C 10.0.0.3:1 slave $B 0 0 2 connected\n");
  EXPECT_EQ(read_.reported_errors, errors);
  EXPECT_FALSE(read_.lists_failed_nodes);
  EXPECT_TRUE(read_.reports.empty());
  Read(broken + check_ + "[OK] All 16384 slots covered.");
  EXPECT_EQ(read_.reported_errors, Texts{});
}

TEST_F(SavedOutputTest, AttributesInfoOnlyWhereTheNodeIsShown) {
  Read("localhost:6379> cluster info\ncluster_state:fail\nlocalhost:6379> cluster nodes\n" +
       view_a_ +
       "$ valkey-cli -h 10.0.0.2 -p 7002 info\n# Server\nos:Amazon ElastiCache\n\n# Replication\n"
       "role:slave\nElsewhere:\ncluster_state:ok cluster_size:1\n");
  EXPECT_EQ(read_.reports.at(a_).cluster_info, (ServerFields{{"cluster_state", "fail"}}));
  EXPECT_EQ(read_.reports.at(b_).info,
            (ServerFields{{"os", "Amazon ElastiCache"}, {"role", "slave"}}));
  ASSERT_EQ(read_.anonymous_reports.size(), 1u);
  EXPECT_EQ(read_.anonymous_reports[0].cluster_info,
            (ServerFields{{"cluster_size", "1"}, {"cluster_state", "ok"}}));
  EXPECT_EQ(Read("cluster_state:fail\ncluster_state:ok\n(error) CLUSTERDOWN The cluster is down"),
            "");
  EXPECT_EQ(read_.anonymous_reports.size(), 2u);
  EXPECT_EQ(read_.reported_errors, Texts{"CLUSTERDOWN The cluster is down"});
}

TEST_F(SavedOutputTest, RefusalsNameTheCause) {
  const std::vector<Texts> cases = {
      {first_ + "\n$B 10.0.0.2:7002 slave", "f:2: too few fields: 3"},
      {first_ + "\n20-30 40", "f:2: this line continues the previous one"},
      {"$A 10.0.0.1:1 mastr - 0 0 1 connected", "f:1: unknown flag: 'mastr'"},
      {"\n" + first_ + "0", "f:2: bad slot: '0-163830'"},
      {"M: $A 10.0.0.1:1\n slots:[0-5],[7", "f:1: the slots of this primary are truncated"},
      {"slots\n0\n9\nnodes\nid\n$A\nport\n1", "f:5: this node lacks its role"},
      {"xxx h:1 master - 0 0 1 connected\nxxx h:2 master - 0 0 2 connected\n"
       "xxx h:3 slave xxx 0 0 3 connected",
       "f:3: the masked node IDs do not show"},
      {"12ab... h:1 master - 0 connected 5", "f:1: too few fields: 7"},
      {"cluster_enabled:0", "f: this is the INFO of a standalone server"},
      {"$ valkey-cli -a secret cluster nodes\nNOAUTH", "f:2: no node, but 'NOAUTH'"}};
  for (const Texts& c : cases) EXPECT_THAT(Read(c[0]), ::testing::StartsWith(c[1]));
}

}  // namespace
}  // namespace gossamer::sim
