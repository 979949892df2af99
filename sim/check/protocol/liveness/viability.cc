#include "sim/check/protocol/liveness/viability.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "sim/check/protocol/common/disturbance.h"
#include "sim/check/protocol/common/node_conditions.h"
#include "sim/model/common/node_info.h"
#include "sim/model/network/link_faults.h"
#include "sim/scenario/schema/fault_table.h"

namespace gossamer::sim {
namespace {

// By then a primary has asked a new replica for a lease, without which that is not elected.
constexpr Duration kLeastTimeInSync = Seconds(2);

bool KnowsAddress(const ClusterProbe& probe, NodeIndex observer, NodeIndex peer) {
  const PeerFacts& facts = probe.peers(observer)->facts(probe.peers(peer)->myself());
  return facts.address.endpoint.ip.view() == probe.info(peer)->ip;
}

}  // namespace

// ---- Observing ----

void Viability::Begin(const ClusterProbe* probe) {
  probe_ = probe;
  OnSecond({});
}

void Viability::OnEvent(Instant at, NodeIndex node, const Event& event) {
  if (ChangesViews(event.type)) NoteClaim(node);
  if (event.type == EventType::kBecameReplica) copies_.erase(node);
  // The effect of a FORGET ends when gossip brings the node back.
  if (event.type == EventType::kNodeAdded && event.other.valid()) changed_at_ = at;
  const PeerTable* const peers = probe_->peers(node);
  if (event.type == EventType::kVoteGranted && peers != nullptr && peers->Contains(event.subject)) {
    votes_[probe_->IndexOf(event.subject)] = {peers->facts(event.subject).shard_id, event.epoch,
                                              at};
  }
}

void Viability::OnIncident(Instant at, const Incident& incident) {
  changed_at_ = at;
  if (Degrades(incident)) faults_.push_back(&incident);
}

void Viability::OnIncidentEnd(Instant at, const Incident& incident) {
  changed_at_ = at;
  std::erase(faults_, &incident);
}

void Viability::OnProcess(Instant at, NodeIndex node, ProcessChange change) {
  changed_at_ = at;
  // A replica that has restarted is not elected before it has synced again.
  if (change == ProcessChange::kStarted) copies_.erase(node);
}

void Viability::OnSecond(Instant at) {
  for (NodeIndex node{0}; node.value < probe_->node_count(); ++node.value) {
    if (probe_->peers(node) == nullptr) continue;
    timeout_ = std::max(timeout_, probe_->options(node).node_timeout);
    all_have_leases_ = all_have_leases_ && probe_->has_leases(node);
    // A command such as MIGRATE can block a process for a minute.
    if (probe_->busy_until(node) > at + Seconds(1)) changed_at_ = at;
    NoteClaim(node);
    NoteCopy(at, node);
  }
  if (std::exchange(claims_changed_, false)) {
    SlotSet owned;
    most_owners_ = std::max(most_owners_, Owners(&owned).size());
  }
  // An undisturbed candidate has won or withdrawn after 4 T, and has reported it after another.
  const Duration settled = timeout_ * 5 + Seconds(5);
  if (degraded() || at - changed_at_ < settled) return;
  std::erase_if(votes_, [&](const auto& vote) {
    return vote.first != NodeIndex{} && probe_->live(vote.first) && at - vote.second.at > settled;
  });
}

void Viability::NoteClaim(NodeIndex node) {
  const PeerTable* const peers = probe_->peers(node);
  if (peers == nullptr) return;
  const PeerFacts& own = peers->facts(peers->myself());
  if (own.slots->count() == 0) {
    claims_changed_ = claims_.erase(peers->myself()) != 0 || claims_changed_;
    return;
  }
  Claim& claim = claims_[peers->myself()];
  if (claim.node == node && claim.epoch == own.config_epoch && claim.slots == own.slots->set()) {
    return;
  }
  claim = {node, own.shard_id, own.config_epoch, own.slots->set()};
  claims_changed_ = true;
}

void Viability::NoteCopy(Instant at, NodeIndex node) {
  const PeerTable& peers = *probe_->peers(node);
  const NodeKey primary = peers.facts(peers.myself()).replicaof;
  const auto known = copies_.find(node);
  if (known != copies_.end() && known->second.primary != primary) copies_.erase(known);
  const NodeIndex source = probe_->IndexOf(primary);
  if (source == NodeIndex{} || !IsSound(source) || !IsSound(node) ||
      !IsLinked(node, source, /*reconnects=*/false)) {
    return;
  }
  if (probe_->in_sync(node)) {
    copies_.try_emplace(node, Copy{primary, at, at}).first->second.last = at;
  } else {
    copies_.erase(node);
  }
}

// ---- Assessing ----

bool Viability::IsInSync(NodeIndex replica, Instant now) const {
  const auto copy = copies_.find(replica);
  return copy != copies_.end() && now - copy->second.last <= Seconds(1) &&
         copy->second.last - copy->second.first >= kLeastTimeInSync;
}

bool Viability::Runs(NodeKey owner) const {
  const NodeIndex node = claims_.at(owner).node;
  return probe_->live(node) && probe_->peers(node)->myself() == owner;
}

std::vector<NodeKey> Viability::Owners(SlotSet* owned) const {
  std::vector<NodeKey> ranked;
  ranked.reserve(claims_.size());
  for (const auto& [key, claim] : claims_) ranked.push_back(key);
  std::ranges::stable_sort(ranked, std::greater(), [this](NodeKey key) {
    return std::pair(claims_.at(key).epoch, Runs(key));
  });
  std::vector<NodeKey> owners;
  for (const NodeKey key : ranked) {
    const uint32_t before = owned->count();
    *owned |= claims_.at(key).slots;
    if (owned->count() != before) owners.push_back(key);
  }
  return owners;
}

bool Viability::IsSound(NodeIndex node) const {
  return probe_->live(node) && std::ranges::none_of(faults_, [node](const Incident* fault) {
           return fault->sides.empty() && std::ranges::contains(fault->victims, node);
         });
}

bool Viability::IsLinked(NodeIndex a, NodeIndex b, bool reconnects) const {
  return std::ranges::all_of(faults_, [=](const Incident* fault) {
    if (fault->sides.empty()) return true;
    if (reconnects && IsFaultOf(*fault->item, FaultCategory::kConnections)) return true;
    const uint16_t side = fault->sides[a.value];
    const uint16_t other = fault->sides[b.value];
    return side == other || side == 0 || other == 0;
  });
}

// One address is enough, since the other node learns it from the first ping.
bool Viability::CanTalk(NodeIndex a, NodeIndex b) const {
  const PeerTable& mine = *probe_->peers(a);
  const PeerTable& theirs = *probe_->peers(b);
  return IsLinked(a, b, /*reconnects=*/all_have_leases_) && KnowsPeer(mine, theirs.myself()) &&
         KnowsPeer(theirs, mine.myself()) &&
         (KnowsAddress(*probe_, a, b) || KnowsAddress(*probe_, b, a));
}

// A greedy search, which may miss a group but never finds a false one.
std::vector<NodeIndex> Viability::LargestGroup(const std::vector<NodeKey>& owners) const {
  std::vector<NodeIndex> voters;
  for (const NodeKey owner : owners) {
    if (Runs(owner) && IsSound(claims_.at(owner).node)) voters.push_back(claims_.at(owner).node);
  }
  const auto join = [this](NodeIndex node, std::vector<NodeIndex>* group) {
    const auto fits = [&](NodeIndex member) { return member != node && CanTalk(member, node); };
    if (std::ranges::all_of(*group, fits)) group->push_back(node);
  };
  std::vector<NodeIndex> best;
  for (const NodeIndex first : voters) {
    if (std::ranges::contains(best, first)) continue;
    std::vector<NodeIndex> group = {first};
    for (const NodeIndex voter : voters) join(voter, &group);
    if (group.size() > best.size()) best = std::move(group);
  }
  for (NodeIndex node{0}; node.value < probe_->node_count(); ++node.value) {
    if (IsSound(node)) join(node, &best);
  }
  return best;
}

bool Viability::IsLost(NodeKey owner, const std::vector<NodeIndex>& group) const {
  const uint32_t node = claims_.at(owner).node.value;
  const auto is_cut_off = [&](NodeIndex member) {
    return std::ranges::any_of(faults_, [&](const Incident* fault) {
      return fault->cut != nullptr && fault->cut->Applies(node, member.value) &&
             fault->cut->Applies(member.value, node);
    });
  };
  return !Runs(owner) || std::ranges::all_of(group, is_cut_off);
}

// The group cannot know whether a candidate outside of it has won, so the owner has no vote until
// it is re-elected (core/cluster/LEASES.md, "Ending a standstill").
bool Viability::IsContested(NodeKey owner, const std::vector<NodeIndex>& group) const {
  const Claim& claim = claims_.at(owner);
  return std::ranges::any_of(votes_, [&](const auto& entry) {
    const auto& [candidate, vote] = entry;
    return vote.shard == claim.shard && vote.epoch >= claim.epoch &&
           !std::ranges::contains(group, candidate);
  });
}

bool Viability::CanReplace(NodeIndex replica, NodeKey owner,
                           const std::vector<NodeIndex>& voters) const {
  const auto found = copies_.find(replica);
  if (found == copies_.end()) return false;
  const Copy& copy = found->second;
  const ClusterOptions& options = probe_->options(replica);
  if (copy.primary != owner || copy.last - copy.first < kLeastTimeInSync) return false;
  if (options.replica_no_failover || probe_->lacks_writes(replica)) return false;
  const auto knows = [&](NodeIndex voter) { return KnowsPeer(*probe_->peers(voter), owner); };
  if (!std::ranges::all_of(voters, knows)) return false;
  // The data must still be valid after the detection and one lost election.
  const Duration age = changed_at_ - copy.last + timeout_ * 6 + Seconds(2);
  const int64_t factor = options.replica_validity_factor;
  return factor == 0 || age < options.node_timeout * (factor + 1);
}

Assessment Viability::Assess() const {
  SlotSet owned;
  const std::vector<NodeKey> owners = Owners(&owned);
  Assessment result;
  result.group = LargestGroup(owners);
  size_t votes = 0;
  for (const NodeKey owner : owners) {
    if (!Runs(owner) || !std::ranges::contains(result.group, claims_.at(owner).node)) continue;
    result.owners.push_back(claims_.at(owner).node);
    if (!IsContested(owner, result.group)) ++votes;
  }
  result.has_majority = 2 * votes > std::max(owners.size(), most_owners_);
  result.unowned = SlotSet::All();
  result.unowned -= owned;
  result.complete = result.owners.size() == owners.size() && result.unowned.empty();
  for (const NodeKey owner : owners) {
    if (!result.has_majority || !IsLost(owner, result.group)) continue;
    const auto replica = std::ranges::find_if(
        result.group, [&](NodeIndex node) { return CanReplace(node, owner, result.owners); });
    if (replica == result.group.end()) continue;
    result.replacements.push_back({claims_.at(owner).node, *replica});
  }
  for (const auto& [key, claim] : claims_) {
    const NodeIndex node = claim.node;
    if (!result.complete || !Runs(key) || !IsSound(node) ||
        std::ranges::contains(result.owners, node))
      continue;
    const auto knows = [&](NodeIndex owner) {
      return KnowsPeer(*probe_->peers(node), probe_->peers(owner)->myself());
    };
    const auto reached =
        std::ranges::count_if(result.owners, [&](NodeIndex owner) { return CanTalk(node, owner); });
    if (reached + 1 >= std::ssize(result.owners) && reached > 0 &&
        std::ranges::all_of(result.owners, knows)) {
      result.deposed.push_back(node);
    }
  }
  return result;
}

}  // namespace gossamer::sim
