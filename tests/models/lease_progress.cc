#include "tests/models/lease_progress.h"

#include <algorithm>
#include <array>
#include <bit>
#include <optional>
#include <vector>

#include "tests/models/explorer.h"
#include "tests/models/lease_bounds.h"
#include "tests/models/lease_rules.h"
#include "tests/models/lease_state.h"

namespace gossamer::models {
namespace {

// The last shard is the one that joins or leaves, so its node knows.
int VotersIn(const LeaseRules& rules, const LeaseState& s) {
  return s.nodes[rules.nodes() - 1].view.voters;
}

// One schedule without faults: open elections time out, news spreads, and nodes stand in turn.
class Recovery {
 public:
  Recovery(const LeaseRules& rules, const LeaseState& state, unsigned connected)
      : rules_(rules), s_(state), connected_(connected), voters_(VotersIn(rules, state)) {
    for (int node = 0; node < rules.nodes(); ++node) {
      if (!IsConnected(node)) continue;
      nodes_.push_back(node);
      s_.nodes[node].view.voters = voters_;
      rules.GiveUp(s_, node);
    }
  }

  bool Passes() {
    SpreadNews();
    const auto votes = [&](int node) { return rules_.IsVoter(s_, node); };
    // Valkey stays down too.
    if (std::ranges::count_if(nodes_, votes) < QuorumOf(voters_)) return true;
    for (const int node : nodes_) {
      if (IsInStandstill(node) && rules_.bounds().Has(LeaseSafeguard::kTakeover)) TakeOver(node);
    }
    for (const int node : nodes_) {
      if (FencesOn(node) != 0 && rules_.bounds().Has(LeaseSafeguard::kReElection)) Elect(node);
    }
    for (const int node : nodes_) {
      if (!HasPrimary(node)) Elect(node);
    }
    return std::ranges::all_of(nodes_, [&](int node) {
      return rules_.IsVoter(s_, node) ? GetsLease(node) : HasPrimary(node);
    });
  }

 private:
  bool IsConnected(int node) const { return (connected_ >> node & 1) != 0; }

  bool HasPrimary(int node) const {
    const int owner = rules_.OwnerOf(s_, node).node;
    return IsConnected(owner) && rules_.IsPrimary(s_, owner);
  }

  // The fences that a primary knows to apply to itself.
  unsigned FencesOn(int node) const {
    if (!rules_.IsPrimary(s_, node)) return 0;
    return rules_.FencesOn(s_.nodes[node].view, rules_.OwnerOf(s_, node));
  }

  bool IsFencedBySilentNode(int node) const { return (FencesOn(node) & ~connected_) != 0; }

  bool IsInStandstill(int node) const {
    const auto usable = [&](int peer) {
      return rules_.IsVoter(s_, peer) && !IsFencedBySilentNode(peer);
    };
    return IsFencedBySilentNode(node) &&
           std::ranges::count_if(nodes_, usable) < rules_.VotesForReElection(voters_);
  }

  void Exchange(int node, int peer) {
    if (node == peer) return;
    rules_.Hear(s_, peer, node);
    rules_.Update(s_, peer, node);
    if (rules_.IsVoter(s_, node)) rules_.Ask(s_, node, peer);
  }

  void SpreadNews() {
    for (LeaseState before; BytesOf(before) != BytesOf(s_);) {
      before = s_;
      for (const int node : nodes_) {
        for (const int peer : nodes_) Exchange(node, peer);
      }
    }
  }

  void TakeOver(int node) {
    rules_.Stand(s_, node, s_.highest_epoch + 1);
    rules_.Promote(s_, node);
    SpreadNews();
  }

  void Elect(int node) {
    rules_.Stand(s_, node, s_.highest_epoch + 1);
    for (const int voter : nodes_) {
      if (!rules_.MayVote(s_, voter, node)) continue;
      rules_.Vote(s_, voter, node);
      rules_.ReceiveVote(s_, voter, node);
    }
    if (rules_.HasEnoughVotes(s_, node)) rules_.Promote(s_, node);
    rules_.GiveUp(s_, node);
    SpreadNews();
  }

  bool GetsLease(int node) {
    for (const int peer : nodes_) {
      if (peer != node && rules_.Ask(s_, node, peer)) rules_.RecordGrant(s_, node, peer);
    }
    return rules_.HasEnoughGrants(s_, node);
  }

  const LeaseRules& rules_;
  LeaseState s_;
  unsigned connected_;
  int voters_;
  std::vector<int> nodes_;
};

// All that a recovery depends on.
auto ViewsOf(const LeaseRules& rules, const LeaseState& s, unsigned connected) {
  std::array<ClusterView, kMaxLeaseNodes> views = {};
  for (int node = 0; node < rules.nodes(); ++node) {
    if ((connected >> node & 1) == 0) continue;
    views[node] = s.nodes[node].view;
    views[node].voters = VotersIn(rules, s);
  }
  return views;
}

}  // namespace

std::optional<int> FindStuckMajority(const LeaseRules& rules, const LeaseState& state,
                                     VisitedSet& recovered) {
  unsigned voters = 0;
  for (int node = 0; node < rules.nodes(); ++node) {
    if (rules.IsVoter(state, node)) voters |= 1U << node;
  }
  for (unsigned connected = (1U << rules.nodes()) - 1; connected != 0; --connected) {
    if (std::popcount(connected & voters) < QuorumOf(VotersIn(rules, state))) continue;
    const auto views = ViewsOf(rules, state, connected);
    if (recovered.Contains(views)) continue;
    if (!Recovery(rules, state, connected).Passes()) return connected;
    recovered.Insert(views);
  }
  return std::nullopt;
}

}  // namespace gossamer::models
