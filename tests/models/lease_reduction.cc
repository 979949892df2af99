#include "tests/models/lease_reduction.h"

#include <algorithm>
#include <bit>

#include "tests/models/lease_rules.h"
#include "tests/models/lease_state.h"

namespace gossamer::models {
namespace {

// Without ties, a node's epochs only decide in which of the open elections it can still vote.
void NormalizeEpochs(LeaseState& s) {
  unsigned open = 1;
  for (const LeaseNode& node : s.nodes) open |= 1U << node.candidacy.epoch;
  for (LeaseNode& node : s.nodes) {
    const int closed = std::max<int>(node.vote_epoch, node.current_epoch - 1);
    node.vote_epoch = node.current_epoch = std::bit_width(open & ((2U << closed) - 1)) - 1;
  }
}

bool MayServeWithoutNewElection(const LeaseRules& rules, const LeaseState& s, int node) {
  const LeaseNode& me = s.nodes[node];
  const bool saved_primary = s.restarts_left != 0 && me.saved.owners[kWatchedShard].node == node;
  return rules.IsPrimary(s, node) || me.candidacy.epoch != 0 || saved_primary;
}

}  // namespace

void Normalize(const LeaseRules& rules, LeaseState& s) {
  if (!rules.bounds().ties) NormalizeEpochs(s);
  if (s.restarts_left != 0) return;
  for (LeaseNode& node : s.nodes) node.saved = {};
}

// A grant only delays others, so it suffices to record those on which the two final leases rest.
bool MayLeadToTwoWriters(const LeaseRules& rules, const LeaseState& s, const LeaseState& next) {
  int holders = 0;
  int possible = next.elections_left;
  for (const int node : rules.MembersOf(kWatchedShard)) {
    if (next.nodes[node].HoldsGrants()) {
      ++holders;
    } else if (s.nodes[node].HoldsGrants()) {
      return false;
    }
    if (MayServeWithoutNewElection(rules, next, node)) ++possible;
  }
  return holders <= 2 && possible >= 2;
}

bool MirrorsPrevious(const LeaseRules& rules, const LeaseState& s, int node) {
  if (node <= rules.candidates() || rules.JoinsOrLeaves(node)) return false;
  if (s.nodes[node] != s.nodes[node - 1]) return false;
  return std::ranges::all_of(s.nodes, [node](const LeaseNode& other) {
    return other.grants.Has(node) == other.grants.Has(node - 1) &&
           other.candidacy.votes.Has(node) == other.candidacy.votes.Has(node - 1);
  });
}

}  // namespace gossamer::models
