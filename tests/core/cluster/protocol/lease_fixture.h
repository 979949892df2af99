// Three shards of nodes that know leases: what the tests of the faster failover share.
#ifndef GOSSAMER_TESTS_CORE_CLUSTER_PROTOCOL_LEASE_FIXTURE_H_
#define GOSSAMER_TESTS_CORE_CLUSTER_PROTOCOL_LEASE_FIXTURE_H_

#include <cstdint>
#include <variant>
#include <vector>

#include "tests/core/cluster/cluster_fixture.h"

namespace gossamer {

// The primaries are a, b and d, and r follows a. The member under test is one of them.
struct Shards {
  enum Me : uint8_t { kPrimary, kReplica, kVoter };

  explicit Shards(Me me, const ClusterSetup& setup = {}) : c(setup) {
    a = me == kPrimary ? c.me() : c.AddPrimary("a");
    b = me == kVoter ? c.me() : c.AddPrimary("b");
    d = c.AddPrimary("d", {{10923, 16383}}, 3);
    c.GiveSlots(a, {{0, 5460}});
    c.GiveSlots(b, {{5461, 10922}});
    c.SetEpochs(a, 1);
    c.SetEpochs(b, 2);
    if (me == kReplica) c.MakeMeReplicaOf(a);
    r = me == kReplica ? c.me() : c.AddReplica("r", a);
    for (const NodeKey node : {a, b, d, r}) c.peers().SetKnowsLeases(node, node != c.me());
    c.SettleHealth();
    c.ClearEffects();
  }

  void Signal(NodeKey from, MessageType type, uint8_t bits, uint8_t number = 0) {
    c.Deliver(from, type, [&](Message* m) {
      m->header.mflags[signal_byte::kBits] |= bits;
      m->header.mflags[signal_byte::kNumber] = number;
    });
    c.EndBatch();
  }
  Header Last(NodeKey to, MessageType type) { return c.SentTo(to, type).back()->header; }
  // Runs crons, after each of which these peers answer their pings and grant what is asked.
  void Run(Duration length, const std::vector<NodeKey>& answering) {
    for (int64_t ms = 0; ms < length.ms(); ms += 100) {
      c.Run(Millis(100));
      for (const NodeKey node : answering) {
        if (!c.peers().PingPending(node)) continue;
        Signal(node, MessageType::kPong, signal_bit::kGranted,
               Last(node, MessageType::kPing).signal_number());
      }
    }
  }
  bool Grants(NodeKey primary) {
    Signal(primary, MessageType::kPing, 0, 7);
    return Last(primary, MessageType::kPong).Signals(signal_bit::kGranted);
  }
  void HearOfFail(NodeKey node) {
    c.Deliver(d, MessageType::kFail, [node](Message* m) { m->body = Fail{node}; });
    c.EndBatch();
  }
  // Says whether the candidate gets a vote.
  bool AskForVote(NodeKey candidate, uint64_t epoch, uint8_t bits = signal_bit::kAutomatic) {
    c.ClearEffects();
    c.Deliver(candidate, MessageType::kAuthRequest, [&](Message* m) {
      m->header.current_epoch = {epoch};
      m->header.mflags[0] |= mflag::kForceAck;
      m->header.mflags[signal_byte::kBits] |= bits;
    });
    return !c.SentTo(candidate, MessageType::kAuthAck).empty();
  }
  // The member hears that `replica` has won the slots of its primary.
  void Promote(NodeKey replica, uint64_t epoch) {
    c.Deliver(replica, MessageType::kPing, [epoch](Message* m) {
      m->header.replicaof = kNoKey;
      m->header.config_epoch = m->header.current_epoch = {epoch};
    });
    c.EndBatch();
  }
  void EndLink(NodeKey node, LinkError error) {
    c.node().OnLinkDown(c.now(), c.out_link(node), error, &c.effects());
  }
  bool leased() { return c.now().mono < c.node().lease_end(); }
  bool ok() { return c.s().health.ok; }

  Cluster c;
  NodeKey a, b, d, r;
};

}  // namespace gossamer

#endif  // GOSSAMER_TESTS_CORE_CLUSTER_PROTOCOL_LEASE_FIXTURE_H_
