// Every checker against a real run, once as it is and once with the rule broken on purpose: by an
// observer that stands between the world and the checker and changes what it is told, or by one
// that changes a node's state behind its back.

#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/cluster/cluster_node.h"
#include "sim/check/protocol/checkers.h"
#include "sim/model/world.h"

namespace gossamer::sim {
namespace {

// Nine nodes in three shards; primary 0 dies at 20 s and returns at 60 s, T = 2 s.
Scenario SmallScenario() {
  Scenario scenario;
  scenario.name = "sabotage";
  scenario.shards = 3;
  scenario.replicas_per_shard = 2;
  scenario.config["cluster-node-timeout"] = "2000";
  scenario.latency.quantiles = {{500000, Micros(200)}};
  scenario.duration = Seconds(150);
  TimelineItem kill;
  kill.at = Seconds(20);
  kill.fault = FaultKind::kKill;
  kill.target.nodes = {0};
  TimelineItem restart;
  restart.at = Seconds(60);
  restart.is_fault = false;
  restart.action = ActionKind::kRestart;
  restart.target.nodes = {0};
  scenario.timeline = {kill, restart};
  return scenario;
}

// Passes everything on to a checker. Tests override what they falsify.
class Passing : public Observer {
 public:
  explicit Passing(Checker* checker) : checker_(checker) {}
  void OnStart(const World& world) override {
    world_ = &world;
    checker_->OnStart(world);
  }
  void OnEvent(Instant at, NodeIndex node, const Event& event) override {
    checker_->OnEvent(at, node, event);
  }
  void OnVoteSent(Instant at, NodeIndex from, NodeIndex to, const Message& message,
                  const DurableEpochs& durable) override {
    checker_->OnVoteSent(at, from, to, message, durable);
  }
  void OnIncident(Instant at, const Incident& incident) override {
    checker_->OnIncident(at, incident);
  }
  void OnIncidentEnd(Instant at, const Incident& incident) override {
    checker_->OnIncidentEnd(at, incident);
  }
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override {
    checker_->OnRestart(at, node, with_disk);
  }
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override {
    checker_->OnProcess(at, node, change);
  }
  void OnWritesLost(Instant at, const LostWrites& lost) override {
    checker_->OnWritesLost(at, lost);
  }
  void OnSecond(Instant at) override { checker_->OnSecond(at); }
  void OnEnd(Instant at) override { checker_->OnEnd(at); }

 protected:
  // The state of a node, to be broken.
  State& Break(uint32_t node) const {
    return const_cast<ClusterNode*>(world_->node(NodeIndex{node}))->mutable_state();
  }

  Checker* checker_;
  const World* world_ = nullptr;
};

class DoubledVotes : public Passing {
 public:
  using Passing::Passing;
  void OnVoteSent(Instant at, NodeIndex from, NodeIndex to, const Message& message,
                  const DurableEpochs& durable) override {
    Passing::OnVoteSent(at, from, to, message, durable);
    Passing::OnVoteSent(at, from, NodeIndex{to.value + 1}, message, durable);
  }
};

class LostVotes : public Passing {
 public:
  using Passing::Passing;
  void OnEvent(Instant at, NodeIndex node, const Event& event) override {
    // All votes seem to come from one voter.
    Passing::OnEvent(at, event.type == EventType::kVoteGranted ? NodeIndex{1} : node, event);
  }
};

class SecondWinner : public Passing {
 public:
  using Passing::Passing;
  void OnEvent(Instant at, NodeIndex node, const Event& event) override {
    Passing::OnEvent(at, node, event);
    if (event.type == EventType::kElectionWon) {
      Passing::OnEvent(at, NodeIndex{node.value == 3 ? 4u : 3u}, event);
    }
  }
};

// A primary that serves seems to have been replaced by another one with the same slots.
class EarlySuccessor : public Passing {
 public:
  using Passing::Passing;
  void OnEnd(Instant at) override {
    const State& old = Break(1);
    State& heir = Break(5);
    heir.peers.EditFacts(
        heir.myself, [&](PeerFacts* facts) { facts->slots = old.peers.facts(old.myself).slots; });
    Passing::OnEvent(at, NodeIndex{5}, {.type = EventType::kPromoted, .subject = old.myself});
  }
};

class StaleDisk : public Passing {
 public:
  using Passing::Passing;
  void OnVoteSent(Instant at, NodeIndex from, NodeIndex to, const Message& message,
                  const DurableEpochs& /*durable*/) override {
    Passing::OnVoteSent(at, from, to, message, {});
  }
};

class FallingEpoch : public Passing {
 public:
  using Passing::Passing;
  void OnSecond(Instant at) override {
    if (at == Instant{} + Seconds(10)) --Break(5).current_epoch.value;
    Passing::OnSecond(at);
  }
};

// One that comes back whenever a heartbeat has mended it.
class Circle : public Passing {
 public:
  using Passing::Passing;
  void OnSecond(Instant at) override {
    if (at >= Instant{} + Seconds(10) && at < Instant{} + Seconds(15)) {
      State& state = Break(7);
      const NodeKey primary = world_->node(NodeIndex{1})->state().myself;
      const NodeKey replica = world_->node(NodeIndex{5})->state().myself;
      state.peers.EditFacts(primary, [&](PeerFacts* facts) { facts->replicaof = replica; });
      state.peers.ClearFlags(primary, flag::kPrimary);
      state.peers.SetFlags(primary, flag::kReplica);
      Passing::OnEvent(at, NodeIndex{7},
                       {.type = EventType::kRoleChanged, .subject = primary, .other = replica});
    }
    Passing::OnSecond(at);
  }
};

// Gives node 1 the slots of node 2, too, in its own view.
class ClaimingTwice : public Passing {
 public:
  using Passing::Passing;

 protected:
  void ClaimSlotsOfOther() const {
    State& state = Break(1);
    const NodeKey other = world_->node(NodeIndex{2})->state().myself;
    const SlotSetRef slots = state.peers.facts(other).slots;
    state.peers.EditFacts(state.myself, [&](PeerFacts* facts) { facts->slots = slots; });
  }
};

class SecondOwner : public ClaimingTwice {
 public:
  using ClaimingTwice::ClaimingTwice;
  void OnSecond(Instant at) override {
    if (at >= Instant{} + Seconds(90) && at < Instant{} + Seconds(100)) {
      ClaimSlotsOfOther();
      Passing::OnEvent(at, NodeIndex{1}, {.type = EventType::kSlotsChanged});
    }
    Passing::OnSecond(at);
  }
};

class UnreadableFile : public ClaimingTwice {
 public:
  using ClaimingTwice::ClaimingTwice;
  void OnEvent(Instant at, NodeIndex node, const Event& event) override {
    Passing::OnEvent(at, node, event);
    if (event.type != EventType::kPromoted) return;
    ClaimSlotsOfOther();
    Passing::OnEvent(at, NodeIndex{1}, event);
  }
};

// Node 1 believes in a cluster of which it sees three.
class HugeCluster : public Passing {
 public:
  using Passing::Passing;
  void OnSecond(Instant at) override {
    Break(1).health.size = 99;
    Passing::OnSecond(at);
  }
};

class Ghosts : public Passing {
 public:
  using Passing::Passing;
  void OnSecond(Instant at) override {
    if (at == Instant{} + Seconds(10)) {
      State& state = Break(7);
      PeerFacts facts;
      facts.slots = state.tables->pool.slot_sets().empty();
      for (int i = 0; i < 50; ++i) {
        const NodeName name = *NodeName::Parse(std::string(38, 'b') + std::to_string(10 + i));
        state.peers.Add(state.tables->pool.names().Intern(name), facts, flag::kNoAddr, 0);
      }
    }
    Passing::OnSecond(at);
  }
};

// Hides all suspicions.
class UnfoundedFail : public Passing {
 public:
  using Passing::Passing;
  void OnEvent(Instant at, NodeIndex node, const Event& event) override {
    if (event.type != EventType::kPfailSet) Passing::OnEvent(at, node, event);
  }
};

class EndlessFailover : public Passing {
 public:
  using Passing::Passing;
  void OnSecond(Instant at) override {
    if (at == Instant{} + Seconds(5)) {
      Passing::OnEvent(at, NodeIndex{1}, {.type = EventType::kManualFailoverStarted});
    }
    // The core ends its own at the next cron, so this one begins anew each second.
    if (at >= Instant{} + Seconds(5)) Break(1).manual_failover.end = at.us / 1000 + 60'000;
    Passing::OnSecond(at);
  }
};

class HeldBack : public Passing {
 public:
  using Passing::Passing;
  void OnEvent(Instant at, NodeIndex node, const Event& event) override {
    if (event.type == EventType::kElectionStarted) {
      Break(node.value).options.replica_no_failover = true;
    }
    Passing::OnEvent(at, node, event);
  }
};

class MoreLost : public Passing {
 public:
  using Passing::Passing;
  void OnSecond(Instant at) override {
    Passing::OnSecond(at);
    if (at == Instant{} + Seconds(10)) {
      checker_->OnWritesLost(at, {NodeIndex{1}, NodeIndex{5}, 1000, Seconds(100)});
    }
  }
};

// An operator has node 1 forget node 8, which comes back with the next gossip.
class BriefOblivion : public Passing {
 public:
  using Passing::Passing;
  void OnSecond(Instant at) override {
    Passing::OnSecond(at);
    if (at != Instant{} + Seconds(10)) return;
    const NodeKey gone = world_->node(NodeIndex{8})->state().myself;
    const NodeKey other = world_->node(NodeIndex{2})->state().myself;
    TimelineItem forget;
    forget.is_fault = false;
    forget.action = ActionKind::kForget;
    Incident incident;
    incident.item = &forget;
    incident.victims = {NodeIndex{1}};
    Passing::OnEvent(at, NodeIndex{1}, {.type = EventType::kNodeRemoved, .subject = gone});
    Passing::OnIncident(at, incident);
    Passing::OnEvent(at, NodeIndex{1},
                     {.type = EventType::kNodeAdded, .subject = gone, .other = other});
  }
};

class ManyWins : public Passing {
 public:
  using Passing::Passing;
  void OnEvent(Instant at, NodeIndex node, const Event& event) override {
    const int times = event.type == EventType::kElectionWon ? 11 : 1;
    for (int i = 0; i < times; ++i) Passing::OnEvent(at, node, event);
  }
};

class SharedShard : public Passing {
 public:
  using Passing::Passing;
  void OnEnd(Instant at) override {
    State& state = Break(1);
    const State& other = world_->node(NodeIndex{2})->state();
    const ShardId shard = other.peers.facts(other.myself).shard_id;
    state.peers.EditFacts(state.myself, [&](PeerFacts* facts) {
      facts->shard_id = shard;
      facts->slots = state.tables->pool.slot_sets().empty();
    });
    Passing::OnEnd(at);
  }
};

class LateDisagreement : public Passing {
 public:
  using Passing::Passing;
  void OnEnd(Instant at) override {
    State& state = Break(7);
    const NodeKey primary = world_->node(NodeIndex{1})->state().myself;
    state.peers.EditFacts(primary, [](PeerFacts* facts) { ++facts->config_epoch.value; });
    Passing::OnEnd(at);
  }
};

class FailOfTheLiving : public Passing {
 public:
  using Passing::Passing;
  void OnEvent(Instant at, NodeIndex node, const Event& event) override {
    Passing::OnEvent(at, node, event);
    if (event.type != EventType::kFailSet) return;
    Event other = event;
    other.subject = world_->node(NodeIndex{1})->state().myself;
    Passing::OnEvent(at, node, other);
  }
};

class VoteInTheFuture : public Passing {
 public:
  using Passing::Passing;
  void OnEnd(Instant at) override {
    State& state = Break(7);
    state.last_vote_epoch = {state.current_epoch.value + 1};
    Passing::OnEnd(at);
  }
};

template <class Saboteur>
std::unique_ptr<Observer> Make(Checker* checker) {
  return std::make_unique<Saboteur>(checker);
}

struct Sabotage {
  const char* checker;
  std::unique_ptr<Observer> (*make)(Checker*);
};

constexpr Sabotage kSabotages[] = {
    {"vote_once", Make<DoubledVotes>},         {"quorum_win", Make<LostVotes>},
    {"epoch_owner", Make<SecondWinner>},       {"durable_vote", Make<StaleDisk>},
    {"epochs_monotonic", Make<FallingEpoch>},  {"replication_tree", Make<Circle>},
    {"one_owner", Make<SecondOwner>},          {"minority_stops", Make<HugeCluster>},
    {"saved_state", Make<UnreadableFile>},     {"bounded_tables", Make<Ghosts>},
    {"quorum_fail", Make<UnfoundedFail>},      {"failover_ends", Make<EndlessFailover>},
    {"fit_replica", Make<HeldBack>},           {"lost_writes", Make<MoreLost>},
    {"forgotten_stay", Make<BriefOblivion>},   {"shard_settles", Make<ManyWins>},
    {"one_primary", Make<SharedShard>},        {"convergence", Make<LateDisagreement>},
    {"false_fail", Make<FailOfTheLiving>},     {"one_writer", Make<EarlySuccessor>},
    {"internal_state", Make<VoteInTheFuture>},
};

TEST(SabotageTest, ARunAsItIsBreaksNoRule) {
  const Scenario scenario = SmallScenario();
  Checkers checkers;
  World world(scenario, {}, checkers.observers());
  world.Run();
  for (const InvariantVerdict& verdict : checkers.verdicts()) {
    for (const Violation& one : verdict.violations) ADD_FAILURE() << one.name() << ": " << one.text;
  }
  EXPECT_TRUE(checkers.convergence().settled_at_end());
}

TEST(SabotageTest, EveryCheckerFindsItsRuleBroken) {
  const Scenario scenario = SmallScenario();
  // Of the other checkers, sync_progress is tested in tests/sim/check/nodes, the four that run only
  // by name in liveness_test.cc, durable_claim by a scenario with a planted bug, and no_crash and
  // no_hang in binary_test.py.
  ASSERT_EQ(std::size(kSabotages) + 8, Checkers().all().size());
  for (const Sabotage& sabotage : kSabotages) {
    SCOPED_TRACE(sabotage.checker);
    Checkers checkers;
    for (const auto& checker : checkers.all()) {
      if (checker->verdict().name() != sabotage.checker) continue;
      const std::unique_ptr<Observer> saboteur = sabotage.make(checker.get());
      std::vector<Observer*> observers = checkers.examination().observers();
      observers.push_back(saboteur.get());
      World(scenario, {}, observers).Run();
      EXPECT_GT(checker->violation_count(), 0u);
    }
  }
}

}  // namespace
}  // namespace gossamer::sim
