// What an audit says about output as people paste it into reports.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "sim/audit/audit.h"
#include "sim/audit/report/summary_text.h"
#include "sim/inventory/saved/saved_output.h"

namespace gossamer::sim::audit {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

// $a to $f stand for node IDs.
std::string WithIds(std::string text) {
  for (const char c : std::string("abcdef"))
    absl::StrReplaceAll({{std::string{'$', c}, std::string(40, c)}}, &text);
  return text;
}

// Returns "STATUS: VERDICT" and a line for each problem, or the error.
std::string AnswerTo(const std::string& paste) {
  ClusterSources sources;
  const std::string error = ReadSavedOutput(WithIds(paste), &sources);
  if (!error.empty()) return "refused" + error;
  const Parsed<ClusterFacts> facts = GatherFacts(sources, {});
  if (!facts.ok()) return "refused: " + facts.error().message;
  Options options;
  options.simulate = false;
  const Summary summary = SummaryOf(RunAudit(facts.value(), options, nullptr).value());
  std::string answer = summary.status + ": " + summary.verdict;
  for (const Problem& problem : facts.value().problems)
    absl::StrAppend(&answer, "\n[", std::string(problem.kind), "] ", ProblemText(problem));
  return answer;
}

constexpr char kNodesPaste[] =
    "$a 10.0.0.1:6379@16379 myself,master - 0 1700000000000 1 connected 0-5460\n"
    "$e 10.0.0.5:6379@16379 slave $b 0 1700000000000 2 connected\n"
    "$f 10.0.0.6:6379@16379 slave $c 0 1700000000000 3 connected\n"
    "$b 10.0.0.2:6379@16379 master - 0 1700000000000 2 connected 5461-10922\n"
    "$c 10.0.0.3:6379@16379 master - 0 1700000000000 3 connected 10923-16383\n"
    "$d 10.0.0.4:6379@16379 slave $a 0 1700000000000 1 connected\n";
constexpr char kCheckHeading[] = ">>> Performing Cluster Check (using node 10.0.0.1:6379)\n";
constexpr char kCheckEntries[] =
    "M: $a 10.0.0.1:6379\n   slots:[0-5460] (5461 slots) master\n"
    "M: $b 10.0.0.2:6379\n   slots:[5461-10922] (5462 slots) master\n"
    "S: $d 10.0.0.4:6379\n   slots: (0 slots) slave\n   replicates $a\n"
    "M: $c 10.0.0.3:6379\n   slots:[10923-16383] (5461 slots) master\n";
constexpr char kAllCovered[] = "[OK] All 16384 slots covered.\n";
constexpr char kRecovers[] = "Incomplete: The cluster recovers from the loss of any node";

std::string NodesWith(const char* from, const char* to) {
  return absl::StrReplaceAll(kNodesPaste, {{from, to}});
}

TEST(PasteTest, NoCutOfAHealthyListIsRefusedOrCertainToBeDown) {
  for (const std::string& whole :
       {WithIds(kNodesPaste), WithIds(absl::StrCat(kCheckHeading, kCheckEntries, kAllCovered))}) {
    for (size_t size = whole.find("5460") + 4; size < whole.size(); ++size) {
      const std::string answer = AnswerTo(whole.substr(0, size));
      ASSERT_THAT(answer, Not(StartsWith("refused"))) << whole.substr(0, size);
      if (!answer.starts_with("Down")) continue;
      ASSERT_THAT(answer, HasSubstr("unless the list was cut short")) << whole.substr(0, size);
    }
  }
}

TEST(PasteTest, AListThatShowsOmissionsIsIncomplete) {
  const std::string own = "$a 10.0.0.1:6379 myself,master - 0 0 1 connected 0-5460\n";
  const std::string entry = "M: $a 10.0.0.1:6379\n   slots:[0-5460] (5461 slots) master\n";
  for (const std::string& paste :
       {own + "...\n", own + "3fa9c", own + "$b 10.0.0.2:6379 master - 0 17",
        own + "$e 10.0.0.5:6379 slave $b 0 0 2 connected\n",
        own + "$b 10.0.0.2:6379 master - 0 0 2 connected 5461-10",
        own + "cluster_state:ok\ncluster_slots_ok:16384\ncluster_known_nodes:6\n",
        absl::StrReplaceAll(own, {{"myself,", ""}}), kCheckHeading + entry,
        kCheckHeading + entry + kAllCovered, std::string("0\n5460\n10.0.0.1\n6379\n$a\n...\n"),
        std::string(
            "slots 0 5460 nodes id $a port 1 ip ::1 role master health online id $b port 2")}) {
    EXPECT_THAT(AnswerTo(paste),
                StartsWith("Incomplete: The node list is incomplete: it does not show who owns "
                           "slots 5461-16383.\n"))
        << paste;
  }
  EXPECT_THAT(AnswerTo(kCheckHeading + entry + "[ERR] Not all 16384 slots are covered by nodes."),
              StartsWith("Down: The cluster is down: no node owns slots 5461-16383.\n"));
}

TEST(PasteTest, AnExcerptShowsFailedPrimariesButNoMajority) {
  const std::string failed = "$b 10.0.0.2:6379 master,fail - 9 5 2 disconnected 0-5460\n";
  for (const std::string& paste :
       {failed, failed + "$a 10.0.0.1:6379 myself,master - 0 0 1 connected 5461-10922\n"}) {
    EXPECT_THAT(AnswerTo(paste), AllOf(StartsWith("Down"), HasSubstr("[primary_down]"),
                                       HasSubstr("do not show whether a replica and a majority")));
  }
}

TEST(PasteTest, AFailureFlagInAnyListIsReported) {
  const std::string failed =
      "$b 10.0.0.2:6379@16379 master,fail - 9 1700000005000 2 disconnected 5461-10922\n";
  const std::string own = "$a 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-5460\n";
  const std::string flagged = NodesWith("2:6379@16379 master", "2:6379@16379 master,fail");
  const auto at = [&](const char* time) {
    return absl::StrReplaceAll(flagged, {{"1700000000000", time}});
  };
  const std::string healthy = absl::StrCat(kNodesPaste, "\n");
  const std::pair<std::string, const char*> cases[] = {
      {healthy + own + failed + "...\n", "Down"},
      {healthy + own + failed.substr(0, failed.size() - 3), "Down"},
      {healthy + failed, "Down"},
      {at("1700000005000") + healthy, "Down"},
      {healthy + "$b 10.0.0.2:6379@16379 master,fail?", "At risk"},
      {healthy + "slots 5461 10922 nodes id $b port 6379 ip 10.0.0.2 role master health fail",
       "At risk"},
      {at("1600000000000") + healthy, "Warnings"}};
  for (const auto& [paste, status] : cases) {
    EXPECT_THAT(AnswerTo(paste),
                AllOf(StartsWith(status), HasSubstr("flags 10.0.0.2:6379 as failed")))
        << paste;
  }
  EXPECT_THAT(AnswerTo(flagged + "\n" + failed), Not(HasSubstr("[other_list]")));
}

TEST(PasteTest, NoCutHidesAFailedPrimaryOrInventsACause) {
  const std::string whole = WithIds(
      "$a 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-5460\n"
      "$e 10.0.0.5:6379@16379 slave $b 0 0 2 connected\n"
      "$b 10.0.0.2:6379@16379 master,fail? - 9 5 2 disconnected 5461-10922");
  for (size_t size = whole.find("fail") + 4; size <= whole.size(); ++size) {
    const std::string paste = whole.substr(0, size);
    const std::string answer = AnswerTo(paste);
    ASSERT_THAT(answer, AllOf(HasSubstr("[primary_down]"), Not(HasSubstr("no slots")))) << paste;
    ASSERT_TRUE(answer.starts_with("Down") ||
                (answer.starts_with("At risk") && size <= whole.find("5461-")))
        << answer;
  }
  EXPECT_THAT(AnswerTo(absl::StrReplaceAll(whole, {{"slave", "slave,fail"}})),
              AllOf(StartsWith("Down"), Not(HasSubstr("[isolated]"))));
}

TEST(PasteTest, ACreationThatFailedIsNoCluster) {
  for (const char* error : {"ERR Slot 7 is already busy", "ERR Invalid node address specified"}) {
    const std::string failed =
        absl::StrCat(kCheckEntries, "Can I set the above configuration? yes\n", error, "\n");
    EXPECT_THAT(AnswerTo(failed), AllOf(StartsWith("Down"), HasSubstr(error)));
    EXPECT_THAT(AnswerTo(failed + kNodesPaste), StartsWith(kRecovers));
  }
}

TEST(PasteTest, EditedListsOfAWholeClusterAreRead) {
  for (const std::string& paste :
       {NodesWith(" 0 1700000000000", ""), NodesWith("5461-10922", "5461-10\n922"),
        NodesWith("5461-10922", "5461-9000\n9001-10922"), NodesWith(":6379@16379", ":**6379**"),
        NodesWith("10.0.0.2", "node-2\n.example.com"),
        absl::StrReplaceAll(kNodesPaste, {{"$a 1", "1"},
                                          {"$b 1", "1"},
                                          {"$c 1", "1"},
                                          {"$d 1", "1"},
                                          {"$e 1", "1"},
                                          {"$f 1", "1"}}),
        absl::StrReplaceAll(kNodesPaste, {{"$a", "some-id"},
                                          {"$b", "some-id"},
                                          {"$c", "some-id"},
                                          {"$d", "some-id"},
                                          {"$e", "some-id"},
                                          {"$f", "some-id"}}),
        absl::StrCat("7:M GOSSIP $b 10.0.0.2:6379@16379 master\n\n", kNodesPaste)}) {
    EXPECT_THAT(AnswerTo(paste), AllOf(StartsWith(kRecovers), Not(HasSubstr("\n")))) << paste;
  }
}

TEST(PasteTest, ACheckMayMaskAnEntryOrCallANewReplicaAPrimary) {
  EXPECT_THAT(AnswerTo(absl::StrCat(kCheckHeading, "M: ...\n slots: (0 slots) master\n",
                                    "[OK] All nodes agree about slots configuration.\n")),
              AllOf(StartsWith("Down"), HasSubstr("never created")));
  EXPECT_THAT(AnswerTo(absl::StrCat(
                  kCheckHeading, kCheckEntries,
                  "M: $e 10.0.0.5:6379\n slots: (0 slots) master\n replicates $b\n", kAllCovered)),
              StartsWith("At risk: Losing node 10.0.0.3:6379 stops"));
}

TEST(PasteTest, ACutCheckDoesNotReplaceAWholeOne) {
  EXPECT_THAT(
      AnswerTo(absl::StrCat(kCheckHeading, kCheckEntries,
                            "[WARNING] Node 10.0.0.1:6379 has slots in migrating state 5.\n",
                            kAllCovered, kCheckHeading, "M: $a 10.0.0.1:6379\n")),
      HasSubstr("[open_slots]"));
}

TEST(PasteTest, ThePlanOfACreationIsNoCluster) {
  const std::string waiting =
      absl::StrCat(kCheckEntries, "Waiting for the cluster to join\n....\n");
  EXPECT_THAT(AnswerTo(waiting), AllOf(StartsWith("Down"), HasSubstr("cluster bus port")));
  EXPECT_THAT(AnswerTo(absl::StrCat(waiting, kCheckHeading, kCheckEntries, kAllCovered)),
              Not(HasSubstr("cluster to join")));
}

TEST(PasteTest, ALoneNodeWithSomeSlotsMayHaveLostNodesConf) {
  for (const char* paste :
       {"$a :7001@17001 myself,master - 0 0 0 connected 42\n",
        "cluster_state:fail\ncluster_slots_assigned:1\ncluster_known_nodes:1\n"}) {
    EXPECT_THAT(AnswerTo(paste), AllOf(StartsWith("Down"), HasSubstr("lost its nodes.conf")));
  }
}

TEST(PasteTest, ClusterInfoAlone) {
  const std::pair<const char*, const char*> cases[] = {
      {"cluster_state:fail\ncluster_slots_pfail:900", "900 slots, which it suspects"},
      {"cluster_state:fail\ncluster_slots_pfail:8191", "without a majority"},
      {"1.cluster_state:fail\n2.cluster_slots_fail:900", "primary of 900 slots has failed"},
      {"**cluster_state: fail\ncluster_slots_ok: 16000**", "384 slots have no reachable primary"},
      {"12:00:01Z * cluster_state:fail\n12:00:01Z * cluster_slots_assigned:0", "never created"},
      {"cluster_state:ok\ncluster_known_nodes:4\ncluster_size:3", "only 4 nodes for 3 shards"},
      {"cluster_state:ok\ncluster_known_nodes:4\ncluster_size:2", "at least three primaries"},
      {"cluster_state:ok\ncluster_slots_pfail:900", "900 slots does not answer"},
      {"cluster_state:ok\ncluster_known_nodes:6\ncluster_size:3",
       "Incomplete: CLUSTER INFO has the state ok, and nothing"}};
  for (const auto& [paste, expected] : cases) EXPECT_THAT(AnswerTo(paste), HasSubstr(expected));
}

TEST(PasteTest, ACheckMayHaveOnlyVerdicts) {
  const std::string check = absl::StrCat(kCheckHeading, kAllCovered);
  EXPECT_THAT(AnswerTo(check), StartsWith("Incomplete"));
  EXPECT_THAT(AnswerTo("Could not connect to Valkey at 10.0.0.4:6379: Timed out\n" + check),
              HasSubstr("That node is stopped"));
}

TEST(PasteTest, ErrorsAreExplainedOnce) {
  EXPECT_THAT(AnswerTo("(error) CLUSTERDOWN Hash slot not served"),
              AllOf(StartsWith("Down"), HasSubstr("No node owns the slot")));
  EXPECT_THAT(AnswerTo(NodesWith("slave $a", "slave,fail $a") +
                       "[ERR] Sorry, can't connect to node 10.0.0.4:6379\n"),
              AllOf(HasSubstr("[node_down]"), Not(HasSubstr("[reported_error]"))));
}

}  // namespace
}  // namespace gossamer::sim::audit
