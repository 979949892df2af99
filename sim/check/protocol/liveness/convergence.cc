#include "sim/check/protocol/liveness/convergence.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/check/protocol/common/node_conditions.h"

namespace gossamer::sim {
namespace {

const SharedSlotSet* SlotsOf(const PeerTable& peers, NodeKey key) {
  return peers.Contains(key) ? peers.facts(key).slots.get() : nullptr;
}

uint32_t CountOf(const SharedSlotSet* slots) { return slots == nullptr ? 0 : slots->count(); }

std::string RoleText(const ClusterProbe& probe, const PeerTable& peers, NodeKey node) {
  if (peers.IsPrimary(node)) return "a primary";
  if (!peers.IsReplica(node)) return "a node without a role";
  const NodeKey primary = peers.facts(node).replicaof;
  return primary.valid() ? "a replica of " + PeerText(probe, peers, primary)
                         : "a replica without a known primary";
}

// Returns "node 0 and node 1 were told to forget node 2" if `observer` is one of those nodes.
std::string ForgottenText(const ClusterProbe& probe, NodeIndex observer, const PeerTable& witness,
                          NodeKey key) {
  if (!key.valid() || !WasToldToForget(probe, observer, witness, key)) return {};
  const std::string told = ToldToForgetText(probe, witness, key);
  return told.empty() ? told : absl::StrCat(told, " ", PeerText(probe, witness, key));
}

// Returns the first slot that is in only one of the sets. REQUIRES: they differ.
Slot FirstDifference(const SlotSet& a, const SlotSet& b) {
  Slot slot = 0;
  while (slot + 1U < kSlots && a.test(slot) == b.test(slot)) ++slot;
  return slot;
}

// Describes two different sets of slots of `owner`, as two nodes see them.
std::string SlotDifference(NodeIndex owner, NodeIndex first, const SharedSlotSet* first_slots,
                           NodeIndex second, const SharedSlotSet* second_slots) {
  const std::string start = NodeText(first) + " assigns ";
  if (CountOf(first_slots) != CountOf(second_slots)) {
    return absl::StrCat(start, CountOf(first_slots), " slots to ", NodeText(owner), ", but ",
                        NodeText(second), second == owner ? " claims " : " assigns it ",
                        CountOf(second_slots));
  }
  const Slot slot = FirstDifference(first_slots->set(), second_slots->set());
  if (!first_slots->set().test(slot)) std::swap(first, second);
  return absl::StrCat(NodeText(first), " assigns slot ", slot, " to ",
                      first == owner ? "itself" : NodeText(owner), ", but ", NodeText(second),
                      " does not");
}

}  // namespace

Duration Convergence::quiet_period() const { return QuietPeriod(probe().node_timeout()); }

void Convergence::Begin() {
  key_.assign(probe().node_count(), kNoKey);
  live_.assign(probe().node_count(), false);
  down_.assign(probe().node_count(), {});
  known_once_.assign(probe().node_count(), false);
}

void Convergence::OnEvent(Instant /*at*/, NodeIndex /*node*/, const Event& event) {
  if (ChangesViews(event.type)) changed_ = true;
}

void Convergence::Disturb(Instant at) {
  disturbed_ = at;
  changed_ = true;
}

void Convergence::OnIncident(Instant at, const Incident& incident) {
  Disturb(at);
  apart_.OnIncident(incident);
  const TimelineItem& item = *incident.item;
  any_forget_ = any_forget_ || (!item.is_fault && item.action == ActionKind::kForget);
}

void Convergence::OnIncidentEnd(Instant at, const Incident& incident) {
  Disturb(at);
  apart_.OnIncidentEnd(incident);
}

void Convergence::OnRestart(Instant at, NodeIndex /*node*/, bool /*with_disk*/) { Disturb(at); }

void Convergence::OnProcess(Instant at, NodeIndex node, ProcessChange change) {
  const bool up = change == ProcessChange::kStarted || change == ProcessChange::kResumed;
  if (!up) down_[node.value] = at;
}

void Convergence::OnSecond(Instant at) {
  for (uint32_t i = 0; i < live_.size(); ++i) {
    const bool live = probe().live(NodeIndex{i});
    if (live != live_[i]) changed_ = true;
    live_[i] = live;
  }
  if (changed_) Evaluate(at);
}

void Convergence::OnEnd(Instant at) {
  Evaluate(at);
  settled_at_end_ = apart_.empty() && at - disturbed_ >= quiet_period();
  if (!settled_at_end_) return;
  if (history_.back().agree) return Pass();
  Report(at, NodeIndex{}, absl::StrCat("views differ: ", history_.back().difference));
}

void Convergence::Evaluate(Instant at) {
  changed_ = false;
  std::string difference = Compare();
  const bool agree = difference.empty();
  if (history_.empty() || history_.back().agree != agree) {
    history_.push_back({at, agree, std::move(difference)});
  } else {
    history_.back().difference = std::move(difference);
  }
}

std::string Convergence::Compare() {
  std::vector<Claim> claims;
  for (uint32_t i = 0; i < key_.size(); ++i) {
    const NodeIndex node{i};
    const PeerTable* peers = probe().peers(node);
    if (peers == nullptr) continue;
    key_[i] = peers->myself();
    if (!probe().live(node)) continue;
    const PeerFacts& facts = peers->facts(key_[i]);
    claims.push_back({node, key_[i], peers->IsPrimary(key_[i]), facts.replicaof, facts.config_epoch,
                      facts.slots.get()});
  }
  LeaveOutStrangers(&claims);
  std::string difference = CompareEpochs(claims);
  // The observer that differed last differs most likely still, and then the others need no look.
  for (size_t i = 0; i < claims.size() && difference.empty(); ++i) {
    const size_t position = (differed_ + i) % claims.size();
    const NodeIndex observer = claims[position].node;
    difference = CompareView(observer, claims);
    if (difference.empty()) difference = CompareDead(observer, claims.front().node);
    if (!difference.empty()) differed_ = position;
  }
  return difference;
}

bool Convergence::Knows(const Claim& observer, const Claim& claim) const {
  const PeerTable& peers = *probe().peers(observer.node);
  return peers.Contains(claim.key) && !peers.Has(claim.key, flag::kHandshake);
}

// Groups are the strongly connected components of who knows whom. In a whole cluster the first
// search goes one step and finds everybody.
std::vector<bool> Convergence::LargestGroup(const std::vector<Claim>& claims) const {
  const size_t count = claims.size();
  // Returns who is found from `start` through nodes of which each knows the next, or is known by
  // it.
  const auto found_from = [&](size_t start, bool forward) {
    std::vector<bool> found(count, false);
    std::vector<size_t> open = {start};
    std::vector<size_t> rest;
    for (size_t i = 0; i < count; ++i) {
      if (i != start) rest.push_back(i);
    }
    found[start] = true;
    while (!open.empty()) {
      const Claim& at = claims[open.back()];
      open.pop_back();
      std::erase_if(rest, [&](size_t i) {
        if (!(forward ? Knows(at, claims[i]) : Knows(claims[i], at))) return false;
        found[i] = true;
        open.push_back(i);
        return true;
      });
    }
    return found;
  };
  std::vector<bool> placed(count, false);
  std::vector<bool> largest(count, false);
  size_t size = 0;
  for (size_t i = 0; i < count; ++i) {
    if (placed[i]) continue;
    std::vector<bool> group = found_from(i, true);
    const std::vector<bool> back = found_from(i, false);
    size_t members = 0;
    for (size_t k = 0; k < count; ++k) {
      group[k] = group[k] && back[k];
      if (group[k]) placed[k] = true;
      members += group[k] ? 1 : 0;
    }
    if (members <= size) continue;
    size = members;
    largest = std::move(group);
  }
  return largest;
}

// Leaves out who was never known, and is still to be met.
void Convergence::LeaveOutStrangers(std::vector<Claim>* claims) {
  const std::vector<bool> member = LargestGroup(*claims);
  // Strangers that never met are no cluster.
  const bool met = std::count(member.begin(), member.end(), true) > 1;
  size_t kept = 0;
  for (size_t i = 0; i < claims->size(); ++i) {
    const uint32_t node = (*claims)[i].node.value;
    if (!member[i] && known_once_[node]) continue;
    if (member[i] && met) known_once_[node] = true;
    (*claims)[kept++] = (*claims)[i];
  }
  claims->resize(kept);
}

bool Convergence::Agree(const SlotSet& theirs, const SlotSet& own,
                        const std::vector<Claim>& claims) {
  SlotSet missed = own;
  missed -= theirs;
  if (!missed.empty()) return false;
  SlotSet kept = theirs;
  kept -= own;
  return std::none_of(claims.begin(), claims.end(), [&](const Claim& claim) {
    SlotSet claimed = claim.slots->set();
    claimed &= kept;
    return claim.is_primary && !claimed.empty();
  });
}

std::string Convergence::CompareEpochs(const std::vector<Claim>& claims) {
  std::vector<std::pair<uint64_t, NodeIndex>> owners;
  for (const Claim& claim : claims) {
    const Epoch current = probe().epochs(claim.node).current;
    const Epoch first = probe().epochs(claims.front().node).current;
    if (current != first) {
      return absl::StrCat(NodeText(claim.node), " has currentEpoch ", current.value, ", but ",
                          NodeText(claims.front().node), " has ", first.value);
    }
    if (claim.is_primary && claim.slots->count() > 0) {
      owners.emplace_back(claim.config_epoch.value, claim.node);
    }
  }
  std::sort(owners.begin(), owners.end());
  for (size_t i = 1; i < owners.size(); ++i) {
    if (owners[i].first != owners[i - 1].first) continue;
    return absl::StrCat(NodeText(owners[i - 1].second), " and ", NodeText(owners[i].second),
                        " both have configEpoch ", owners[i].first);
  }
  return {};
}

std::string Convergence::CompareView(NodeIndex observer, const std::vector<Claim>& claims) const {
  const PeerTable& peers = *probe().peers(observer);
  // While a cluster forms, a node also lacks peers that others know.
  const auto forgot = [&](const PeerTable& witness, NodeKey key) {
    return any_forget_ ? ForgottenText(probe(), observer, witness, key) : std::string();
  };
  for (const Claim& claim : claims) {
    const PeerTable& own = *probe().peers(claim.node);
    if (!KnowsPeer(peers, claim.key)) {
      const std::string forgotten = forgot(own, claim.key);
      if (!forgotten.empty()) return forgotten + ", which is still running";
      return absl::StrCat(NodeText(observer), " does not know ", NodeText(claim.node));
    }
    const PeerFacts& facts = peers.facts(claim.key);
    const bool is_primary = peers.IsPrimary(claim.key);
    if (is_primary != claim.is_primary || (!is_primary && facts.replicaof != claim.primary)) {
      const std::string forgotten = forgot(own, claim.primary);
      if (!forgotten.empty()) {
        return absl::StrCat(forgotten, ", but ", NodeText(claim.node), " is still its replica");
      }
      return absl::StrCat(NodeText(observer), " sees ", NodeText(claim.node), " as ",
                          RoleText(probe(), peers, claim.key), ", but ", NodeText(claim.node),
                          " is ", RoleText(probe(), own, claim.key));
    }
    if (facts.slots.get() != claim.slots &&
        !Agree(facts.slots->set(), claim.slots->set(), claims)) {
      return SlotDifference(claim.node, observer, facts.slots.get(), claim.node, claim.slots);
    }
    if (is_primary && claim.slots->count() > 0 && facts.config_epoch != claim.config_epoch) {
      return absl::StrCat(NodeText(observer), " has configEpoch ", facts.config_epoch.value,
                          " for ", NodeText(claim.node), ", but ", NodeText(claim.node), " has ",
                          claim.config_epoch.value);
    }
  }
  return {};
}

std::string Convergence::CompareDead(NodeIndex observer, NodeIndex reference) const {
  const PeerTable& mine = *probe().peers(observer);
  const PeerTable& theirs = *probe().peers(reference);
  for (uint32_t i = 0; i < key_.size(); ++i) {
    if (!key_[i].valid() || probe().live(NodeIndex{i})) continue;
    const SharedSlotSet* my_slots = SlotsOf(mine, key_[i]);
    const SharedSlotSet* their_slots = SlotsOf(theirs, key_[i]);
    if (my_slots == their_slots || CountOf(my_slots) + CountOf(their_slots) == 0) continue;
    if (CountOf(my_slots) == CountOf(their_slots) && my_slots->set() == their_slots->set())
      continue;
    if (CountOf(my_slots) == 0 && CameLater(observer, NodeIndex{i})) continue;
    if (CountOf(their_slots) == 0 && CameLater(reference, NodeIndex{i})) continue;
    return absl::StrCat(SlotDifference(NodeIndex{i}, observer, my_slots, reference, their_slots),
                        " (", NodeText(NodeIndex{i}), " is ",
                        probe().peers(NodeIndex{i}) == nullptr ? "down" : "paused", ")");
  }
  return {};
}

bool Convergence::CameLater(NodeIndex observer, NodeIndex node) const {
  const PeerTable& peers = *probe().peers(observer);
  const NodeKey key = key_[node.value];
  return !peers.Contains(key) || peers.moment(key, Moment::kCreated) >= down_[node.value].us / 1000;
}

}  // namespace gossamer::sim
