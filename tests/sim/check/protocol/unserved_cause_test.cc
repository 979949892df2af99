#include "sim/check/protocol/common/unserved_cause.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/protocol/liveness/convergence.h"
#include "sim/model/world.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::sim {
namespace {

using ::testing::HasSubstr;

// A CauseRun has three shards with the primaries 0 to 2, and a node timeout of 1 s unless it sets
// another. Its timeline begins at 3 s.
struct CauseRun {
  std::vector<std::string> timeline;
  std::string rules = "gossamer";
  std::string duration = "10s";
  int replicas = 1;
  std::string config = "cluster-node-timeout: 1s";
};

class CauseWatcher : public Observer {
 public:
  explicit CauseWatcher(const CauseRun& run) {
    std::string text =
        "version: 1\nname: cause\nrules: " + run.rules + "\nduration: " + run.duration +
        "\ncluster: {shards: 3, replicas_per_shard: " + std::to_string(run.replicas) +
        ", config: {" + run.config + "}}\ntimeline:\n";
    for (const std::string& item : run.timeline) {
      text += (item.starts_with("at:") ? "  - {" : "  - {at: 3s, ") + item + "}\n";
    }
    std::vector<Diagnostic> diagnostics;
    const std::optional<Scenario> scenario = LoadScenario(text, "cause.yaml", &diagnostics);
    if (!scenario) {
      ADD_FAILURE() << text << diagnostics.front().message;
      return;
    }
    Convergence convergence;
    World world(*scenario, {}, {this, &convergence});
    world.Run();
    difference = convergence.history().back().difference;
  }

  void OnStart(const World& world) override {
    probe_ = ProbeOf(world);
    reach_.Begin(probe_.get());
  }
  void OnIncident(Instant at, const Incident& incident) override {
    reach_.OnIncident(at, incident);
  }
  void OnIncidentEnd(Instant at, const Incident& incident) override {
    reach_.OnIncidentEnd(at, incident);
  }
  void OnEnd(Instant /*at*/) override {
    first = UnservedCause(*probe_, reach_, 0);
    last = UnservedCause(*probe_, reach_, kSlots - 1);
    groups = UnservedCauses(*probe_, reach_);
  }

  std::string first;  // the cause for a slot of node 0
  std::string last;   // the cause for a slot of node 2
  std::vector<UnservedSlots> groups;
  std::string difference;  // between the views at the end

 private:
  std::unique_ptr<ClusterProbe> probe_;
  Reach reach_;
};

std::string CauseOf(const CauseRun& run) { return CauseWatcher(run).last; }

constexpr char kKillOwner[] = "fault: kill, target: {node: 2}";
constexpr char kForgetOwner[] = "action: forget, target: {all: true}, to: {node: 2}";
constexpr char kEmptyDisk[] = "for: 300ms, fault: shutdown, with_disk: false, target: {node: 2}";

TEST(UnservedCauseTest, IsEmptyAfterAFailover) {
  const CauseWatcher run({{kKillOwner}});
  EXPECT_EQ(run.first, "");
  EXPECT_EQ(run.last, "");
  EXPECT_TRUE(run.groups.empty());
}

TEST(UnservedCauseTest, NoReplicaIsAvailable) {
  EXPECT_EQ(CauseOf({.timeline = {kKillOwner}, .replicas = 0}),
            "node 2 is down, and it has no replica");
  EXPECT_EQ(CauseOf({{"fault: pause, target: {node: 2}", "fault: kill, target: {node: 5}"}}),
            "node 2 is paused, and none of its replicas is available (node 5 is down)");
  EXPECT_EQ(CauseOf({{"fault: kill, target: {all: true}"}}), "all nodes are down");
}

TEST(UnservedCauseTest, FullCoverageStopsTheOtherShards) {
  const CauseWatcher run({.timeline = {kKillOwner}, .replicas = 0});
  EXPECT_EQ(run.first,
            "cluster-require-full-coverage is set, and slot 10923 is not served: node 2 is down, "
            "and it has no replica");
  ASSERT_EQ(run.groups.size(), 2u);
  EXPECT_TRUE(run.groups[0].follows_from_coverage);
  EXPECT_EQ(run.groups[0].slots.count(), 10923u);
  EXPECT_FALSE(run.groups[1].follows_from_coverage);
  EXPECT_EQ(run.groups[1].slots.count(), 5461u);
}

TEST(UnservedCauseTest, TooFewVotersAreLeft) {
  const CauseWatcher run({{"fault: kill, target: {node: [1, 2]}"}});
  EXPECT_EQ(run.first,
            "node 0 refuses requests because it reaches only 1 of 3 voting primaries, 2 needed "
            "(node 1 and node 2 are down)");
  EXPECT_EQ(run.last,
            "node 2 is down, and too few voting primaries are left to mark it FAIL and elect a "
            "replica: 1 of 3, 2 needed (node 1 is down)");
  EXPECT_THAT(CauseOf({{"fault: partition, target: {node: [2, 5]}"}}),
              HasSubstr("(node 0 and node 1 are cut off from node 5 by a partition)"));
}

TEST(UnservedCauseTest, TheOwnerIsNotMarkedFailYet) {
  EXPECT_EQ(
      CauseOf(
          {.timeline = {kKillOwner}, .rules = "redis-7", .config = "cluster-node-timeout: 15s"}),
      "node 2 is down, and it is not marked FAIL yet: 0 of 3 voting primaries suspect it, 2 "
      "needed");
}

TEST(UnservedCauseTest, ANewIdIsNeverMarkedFail) {
  EXPECT_EQ(CauseOf({{kEmptyDisk}, "redis-7"}),
            "node 2 answers at its address under a new ID, and the other nodes flag its old ID as "
            "noaddr and never mark it FAIL, so no replica starts an election");
}

TEST(UnservedCauseTest, AddressesHaveChanged) {
  EXPECT_EQ(CauseOf({{"action: address-change, target: {all: true}"}, "redis-7"}),
            "no node knows the new address of any other, so no primary reaches a majority and no "
            "replica can be elected");
  EXPECT_THAT(CauseOf({{"fault: partition, target: {node: [3, 4, 5]}",
                        "action: address-change, target: {node: [0, 1, 2]}"},
                       "redis-7"}),
              HasSubstr("(node 0 and node 1 have a new address that it does not know)"));
}

TEST(UnservedCauseTest, TheOwnerWasForgotten) {
  const CauseWatcher dead({{kKillOwner, kForgetOwner}});
  EXPECT_EQ(dead.last,
            "node 2 is down, and all nodes outside its shard were told to forget it, so most nodes "
            "know no owner of the slot and no replica can be elected");
  EXPECT_EQ(
      dead.difference,
      "all nodes outside its shard were told to forget node 2, but node 5 is still its replica");
  const CauseWatcher running({{kForgetOwner}, "redis-7"});
  EXPECT_THAT(
      running.last,
      HasSubstr(
          "node 2 still claims the slot, but all nodes outside its shard were told to forget it"));
  EXPECT_THAT(running.difference, HasSubstr("told to forget node 2, which is still running"));
  EXPECT_THAT(CauseOf({.timeline = {kKillOwner, kForgetOwner}, .replicas = 0}),
              HasSubstr("the nodes were told to forget node 2"));
}

TEST(UnservedCauseTest, AForgottenOwnerThatHasANewIdIsNamed) {
  const CauseWatcher run({{kForgetOwner, kEmptyDisk}, "redis-7"});
  EXPECT_EQ(run.difference,
            "all nodes outside its shard were told to forget the old ID of node 2, but node 5 is "
            "still its replica");
}

// Gossip spreads a FORGET, so the first node is kept from telling most others.
TEST(UnservedCauseTest, OneVoterForgotTheOwner) {
  EXPECT_EQ(
      CauseOf({{"fault: partition, between: [{node: 0}, {node: [1, 3, 4]}]", kKillOwner,
                "action: forget, target: {node: 0}, to: {node: 2}"},
               "redis-7"}),
      "node 2 is down, and node 0 was told to forget it, so its replica node 5 cannot be elected");
}

TEST(UnservedCauseTest, ReplicasMayNotBeElected) {
  const std::string config = "cluster-node-timeout: 1s, cluster-replica-no-failover: true";
  EXPECT_EQ(
      CauseOf({.timeline = {kKillOwner}, .replicas = 2, .config = config}),
      "node 2 is down, and its replicas node 7 and node 8 have cluster-replica-no-failover set");
  EXPECT_EQ(CauseOf({{kKillOwner, "action: restart, target: {node: 5}"}, "redis-7"}),
            "node 2 is down, and its replica node 5 may not be elected, as it has not synchronized "
            "since it started or became a replica");
  EXPECT_EQ(
      CauseOf({{kKillOwner, "fault: pause, for: 25s, target: {node: [0, 1]}"}, "redis-7", "40s"}),
      "node 2 is down, and the data of its replica node 5 is too old for "
      "cluster-replica-validity-factor");
}

TEST(UnservedCauseTest, ElectionsKeepFailing) {
  const std::vector<std::string> timeline = {"fault: disk-stall, for: 60s, target: {node: 1}",
                                             kKillOwner};
  EXPECT_THAT(CauseOf({timeline, "gossamer", "12s"}), HasSubstr("1 of the 2 votes that it needs"));
  EXPECT_THAT(CauseOf({timeline, "gossamer", "40s"}),
              HasSubstr("after its last election got 1 of the 2 votes that it needed"));
}

TEST(UnservedCauseTest, TheOwnerHasJustRestarted) {
  const std::string restart = "action: restart, target: {node: 2}";
  EXPECT_EQ(CauseOf({{restart}, "redis-7", "4s"}),
            "node 2 refuses requests because it has just started and waits 2 s before serving");
  EXPECT_EQ(CauseOf({.timeline = {"fault: pause, target: {node: 5}", restart},
                     .duration = "6s",
                     .config = "cluster-node-timeout: 15s"}),
            "node 2 refuses requests because it has restarted and is still checking whether a "
            "replica has newer data");
}

TEST(UnservedCauseTest, TheLeaseHasExpired) {
  EXPECT_THAT(CauseOf({.timeline = {"fault: delay, latency: 30s, target: {node: 2}"},
                       .duration = "8s",
                       .config = "cluster-node-timeout: 5s"}),
              HasSubstr("node 2 refuses requests because its lease has expired"));
}

TEST(UnservedCauseTest, NoNodeClaimsTheSlot) {
  EXPECT_EQ(CauseOf({{"action: reset, target: {node: 2}"}, "redis-7"}),
            "most nodes assign the slot to node 2, which has given it up as in a CLUSTER RESET but "
            "still answers pings, so no failover starts");
  EXPECT_THAT(CauseOf({{"action: reset, target: {all: true}"}, "redis-7"}),
              HasSubstr("no running node claims the slot or knows an owner of it"));
}

}  // namespace
}  // namespace gossamer::sim
