#include "tests/models/provisional_model.h"

#include <bit>
#include <string_view>

#include "tests/models/explorer.h"

namespace gossamer::models {
namespace {

using State = ProvisionalState;
using Succession = ProvisionalNode::Succession;

constexpr int kNodes = 5;
constexpr int kLoneVoter = 4;  // It has no replica, so it needs no lease.
constexpr int kQuorum = 2;
constexpr int kSets = 1 << kNodes;

int NodeBit(int node) { return 1 << node; }
bool In(int set, int node) { return (set & NodeBit(node)) != 0; }
int SizeOf(int set) { return std::popcount(static_cast<unsigned>(set)); }
int SiblingOf(int node) { return node ^ 1; }
bool BeginsAsReplica(int node) { return node % 2 == 1; }
bool IsPrimary(const State& s, int node) { return In(s.nodes[node].owners, node); }

bool ArePrimariesOfDistinctShards(const State& s, int set) {
  for (int node = 0; node < kNodes; ++node) {
    if (In(set, node) && (!IsPrimary(s, node) || In(set, SiblingOf(node)))) return false;
  }
  return true;
}

void HearPrimary(ProvisionalNode& me, int primary) {
  if (BeginsAsReplica(primary))
    me.owners = (me.owners | NodeBit(primary)) & ~NodeBit(SiblingOf(primary));
}

State Elected(State s, int node, int voters) {
  ProvisionalNode& me = s.nodes[node];
  const int old = SiblingOf(node);
  for (int voter = 0; voter < kNodes; ++voter) {
    if (!In(voters, voter)) continue;
    auto& timers = s.nodes[voter].timers;
    timers.voted_against |= NodeBit(old);
    if (voter == old || timers.restarted || In(timers.granted_to, old)) me.timers.waits = true;
    HearPrimary(me, voter);
  }
  HearPrimary(me, node);
  me.succession = Succession::kOpen;
  return s;
}

bool Grant(ProvisionalNode& voter, int primary) {
  HearPrimary(voter, primary);
  if (voter.succession == Succession::kOpen || !In(voter.owners, primary)) return false;
  if (In(voter.timers.voted_against, primary)) return false;
  if (In(voter.timers.granted_to, SiblingOf(primary))) return false;
  voter.timers.granted_to |= NodeBit(primary);
  return true;
}

bool IsConfirmed(const State& s, int voter) {
  const ProvisionalNode& me = s.nodes[voter];
  return voter == kLoneVoter || (me.timers.confirmed && me.succession != Succession::kOpen);
}

void EndSuccessionIfSafe(ProvisionalNode& me) {
  if (me.timers.waits || SizeOf(me.left_predecessor & me.owners) < kQuorum) return;
  me.succession = Succession::kNone;
  me.left_predecessor = me.timers.answered_by = 0;
}

void CountGrants(ProvisionalNode& me, int node, int grants, int confirmed) {
  if (me.succession != Succession::kNone) {
    me.timers.answered_by |= confirmed;
    me.left_predecessor |= grants & confirmed;
    EndSuccessionIfSafe(me);
  }
  const bool contested = me.succession != Succession::kNone || me.timers.restarted ||
                         In(me.timers.voted_against, node);
  const int needed = contested ? kQuorum : kQuorum - 1;
  if (SizeOf(grants) >= needed) me.timers.confirmed = true;
  if (SizeOf(grants & confirmed) >= needed && !me.timers.waits) me.timers.leased = true;
}

State Asked(State s, int node, int voters) {
  int grants = 0;
  int confirmed = 0;
  for (int voter = 0; voter < kNodes; ++voter) {
    if (!In(voters, voter)) continue;
    HearPrimary(s.nodes[node], voter);
    if (Grant(s.nodes[voter], node)) grants |= NodeBit(voter);
    if (IsConfirmed(s, voter)) confirmed |= NodeBit(voter);
  }
  CountGrants(s.nodes[node], node, grants & s.nodes[node].owners, confirmed);
  return s;
}

// The predecessor is still a primary in nodes.conf, from which the successor infers a succession.
State Restarted(State s, int successor) {
  ProvisionalNode& me = s.nodes[successor];
  if (me.succession == Succession::kOpen) me.succession = Succession::kRestored;
  if (me.succession == Succession::kNone) me.succession = Succession::kReopened;
  me.restored = true;
  me.left_predecessor = 0;
  me.timers = {.voted_against = me.timers.voted_against, .restarted = true, .waits = true};
  return s;
}

State Expired(State s) {
  for (ProvisionalNode& node : s.nodes) {
    node.left_predecessor |= node.timers.answered_by;
    node.timers = {};
    EndSuccessionIfSafe(node);
  }
  return s;
}

State AskedUntilStable(State s, int connected) {
  State before;
  do {
    before = s;
    for (int node = 0; node < kLoneVoter; ++node) {
      if (In(connected, node)) s = Asked(s, node, connected & ~NodeBit(node));
    }
  } while (BytesOf(before) != BytesOf(s));
  return s;
}

// The number of connected nodes that stay in this kind of succession for good, without a lease.
int CountStuck(State s, int connected, Succession kind) {
  State before;
  do {
    before = s;
    s = AskedUntilStable(Expired(s), connected);
  } while (BytesOf(before) != BytesOf(s));
  int stuck = 0;
  for (int node = 0; node < kLoneVoter; ++node) {
    const ProvisionalNode& me = s.nodes[node];
    if (In(connected, node) && me.succession == kind && !me.timers.leased) ++stuck;
  }
  return stuck;
}

std::string_view StandstillOf(const State& s, int connected, ProvisionalFlaw flaw) {
  if (flaw == ProvisionalFlaw::kMutualWait && SizeOf(connected) > kQuorum) {
    if (CountStuck(s, connected, Succession::kOpen) == 2) return "successors wait for each other";
  }
  if (flaw == ProvisionalFlaw::kReopenedSuccession && SizeOf(connected) >= kQuorum) {
    if (CountStuck(s, connected, Succession::kReopened) > 0) return "reopened succession";
  }
  return "";
}

bool HasTwoWriters(const State& s, int node) {
  return s.nodes[node].timers.leased && s.nodes[SiblingOf(node)].timers.leased;
}

void VisitRequests(const State& s, int node, int voters, ProvisionalFlaw flaw,
                   const Visitor<State>& visit) {
  if (!IsPrimary(s, node)) {
    if (SizeOf(voters) != kQuorum || !In(voters, kLoneVoter)) return;
    visit(Elected(s, node, voters), {"$0 is elected by bit mask $1", node, voters});
  } else if (!In(voters, node) && !In(voters, SiblingOf(node))) {
    // Earlier requests add nothing to this flaw but states.
    if (flaw == ProvisionalFlaw::kTwoWriters && !(s.nodes[1].restored && s.nodes[3].restored)) {
      return;
    }
    const State next = Asked(s, node, voters);
    const bool found =
        flaw == ProvisionalFlaw::kTwoWriters && HasTwoWriters(next, 1) && HasTwoWriters(next, 3);
    visit(next, {"$0 asks bit mask $1", node, voters, found ? "two writers" : ""});
  }
}

}  // namespace

void ProvisionalModel::ForEachStep(const State& state, const Visitor<State>& visit) const {
  visit(Expired(state), {"one lease time passes"});
  for (const int node : {1, 3}) {
    // Each flaw needs a restart in one kind of succession at most.
    const Succession kind =
        flaw_ == ProvisionalFlaw::kTwoWriters ? Succession::kOpen : Succession::kNone;
    if (!IsPrimary(state, node) || state.nodes[node].succession != kind) continue;
    visit(Restarted(state, node), {"$0 restarts", node});
  }
  for (int set = 1; set < kSets; ++set) {
    if (!ArePrimariesOfDistinctShards(state, set)) continue;
    for (int node = 0; node < kLoneVoter; ++node) VisitRequests(state, node, set, flaw_, visit);
    const std::string_view standstill = StandstillOf(state, set, flaw_);
    if (standstill.empty()) continue;
    visit(state, {"only the nodes of bit mask $0 stay connected", set, 0, standstill});
  }
}

}  // namespace gossamer::models
