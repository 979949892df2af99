#include "core/cluster/state/consistency.h"

#include <algorithm>
#include <bit>
#include <optional>
#include <string>
#include <vector>

namespace gossamer {
namespace {

std::string NameIn(const State& s, NodeKey node) {
  if (!node.valid()) return "nobody";
  std::string name = s.tables->pool.names().name(node).str();
  name.resize(std::max<size_t>(1, name.find_last_not_of('0') + 1));
  return name;
}

bool KnownOrNone(const State& s, NodeKey node) { return !node.valid() || s.peers.Contains(node); }

bool LeasesNameKnownNodes(const State& s) {
  const auto known = [&s](NodeKey node) { return s.peers.Contains(node); };
  const Leases& leases = s.leases;
  if (s.survey.version > s.peers.version()) return false;
  return (s.survey.version < s.peers.version() ||
          std::ranges::all_of(s.survey.value.heirs, known)) &&
         (!leases.succession || KnownOrNone(s, leases.succession->predecessor)) &&
         (!leases.epoch_request || KnownOrNone(s, leases.epoch_request->collision)) &&
         std::ranges::all_of(leases.peers_without_fences, known) &&
         std::ranges::all_of(leases.recent_imports,
                             [&](const RecentImport& one) {
                               return one.slots.empty() ? KnownOrNone(s, one.source)
                                                        : known(one.source);
                             }) &&
         std::ranges::all_of(leases.grantors, [&](const auto& g) { return known({g.first}); }) &&
         std::ranges::all_of(leases.grants,
                             [&](const auto& g) { return KnownOrNone(s, g.second.holder); });
}

bool DataCheckNamesKnownNodes(const State& s) {
  if (!s.data_check) return true;
  const DataCheck& check = *s.data_check;
  const auto known = [&s](const DataCheck::Replica& one) { return s.peers.Contains(one.node); };
  return KnownOrNone(s, check.chosen) && std::ranges::all_of(check.replicas, known);
}

std::string CheckReferences(const State& s) {
  if (!LeasesNameKnownNodes(s)) return "the leases refer to an unknown node";
  if (!DataCheckNamesKnownNodes(s)) return "the data check refers to an unknown node";
  if (!KnownOrNone(s, s.manual_failover.replica)) return "an unknown replica is failing over";
  const MigrationPlan& plan = s.migration.value;
  if (s.migration.version == s.peers.version() &&
      !(KnownOrNone(s, plan.target) && KnownOrNone(s, plan.candidate))) {
    return "the replica migration refers to an unknown node";
  }
  const auto known = [&s](NodeKey voter) { return KnownOrNone(s, voter); };
  return std::ranges::all_of(s.election.voters, known) ? "" : "an unknown node has voted";
}

std::string CheckLeases(const State& s) {
  const std::optional<Succession>& succession = s.leases.succession;
  if (succession && succession->voters.size() != succession->grant_ends.size()) {
    return "the succession does not have one grant for each vote";
  }
  const std::optional<QuorumTime>& cached = s.leases.quorum_time;
  if (cached && cached->peers_version == s.peers.version() &&
      cached->confirmed != ConfirmedByVoters(s, cached->needed)) {
    return "the cached time of the quorum's grants is outdated";
  }
  return "";
}

// Returns the first slot of the range whose membership in `set` is `member`, or kSlots.
uint32_t FindInRange(const SlotSet& set, SlotRange range, bool member) {
  for (uint32_t slot = range.first; slot <= range.last; slot = (slot | 63) + 1) {
    const uint64_t word = set.word(slot / 64);
    const uint64_t rest = (member ? word : ~word) >> (slot % 64);
    if (rest == 0) continue;
    const uint32_t found = slot + static_cast<uint32_t>(std::countr_zero(rest));
    return found <= range.last ? found : kSlots;
  }
  return kSlots;
}

std::string CheckOwner(const State& s, SlotRange range, NodeKey owner) {
  if (!owner.valid()) {
    const bool listed = FindInRange(s.slots.not_claiming(), range, /*member=*/true) != kSlots;
    return listed ? "a slot without owner is not claimed" : "";
  }
  if (!s.peers.Contains(owner)) return "a slot is owned by an unknown node";
  const uint32_t slot = FindInRange(s.peers.facts(owner).slots->set(), range, /*member=*/false);
  if (slot == kSlots) return "";
  return "slot " + std::to_string(slot) + ": its owner " + NameIn(s, owner) + " has it not";
}

std::string CheckSlots(const State& s) {
  uint32_t assigned = 0;
  std::vector<uint32_t> owned(s.peers.row_count());
  std::string wrong;
  s.slots.ForEachOwner(SlotSet::All(), [&](SlotRange range, NodeKey owner) {
    if (wrong.empty()) wrong = CheckOwner(s, range, owner);
    if (!wrong.empty() || !owner.valid()) return;
    assigned += range.size();
    owned[owner.value] += range.size();
  });
  if (!wrong.empty()) return wrong;
  if (assigned != s.slots.assigned()) return "the number of assigned slots is wrong";
  for (const NodeKey node : s.peers.order()) {
    if (s.peers.slot_count(node) != owned[node.value]) {
      return NameIn(s, node) + " has slots that the map gives to others";
    }
    const bool marked = (s.peers.marks(node) & mark::kHasSlots) != 0;
    if (marked != (owned[node.value] > 0)) return NameIn(s, node) + ": wrong mark of its slots";
  }
  for (const auto* open : {&s.slots.migrating(), &s.slots.importing()}) {
    for (const auto& [slot, node] : *open) {
      if (!s.peers.Contains(node)) return "an open slot refers to an unknown node";
    }
  }
  return "";
}

std::string CheckRoles(const State& s) {
  for (const NodeKey node : s.peers.order()) {
    const NodeKey primary = s.peers.facts(node).replicaof;
    if (primary.valid()) {
      if (!s.peers.Contains(primary)) return NameIn(s, node) + " follows an unknown node";
      if (primary == node) return NameIn(s, node) + " follows itself";
      bool listed = false;
      s.peers.ForEachReplica(primary, [&](NodeKey replica) { listed |= replica == node; });
      if (!listed) return NameIn(s, node) + " is not in its primary's list";
      if (!s.peers.IsReplica(node)) return NameIn(s, node) + " follows somebody as no replica";
    }
    if (s.peers.IsPrimary(node) && s.peers.IsReplica(node)) return NameIn(s, node) + ": two roles";
    std::string wrong;
    s.peers.ForEachReplica(node, [&](NodeKey replica) {
      if (!s.peers.Contains(replica) || !(s.peers.facts(replica).replicaof == node)) {
        wrong = NameIn(s, node) + " lists a replica that is not its own";
      }
    });
    if (!wrong.empty()) return wrong;
  }
  if (s.i_am_primary() == s.i_am_replica()) return "I have no role, or two";
  if (s.i_am_primary() && s.my_primary().valid()) return "I am a primary that follows somebody";
  if (s.i_am_replica() && s.peers.slot_count(s.myself) > 0) return "I am a replica that owns slots";
  constexpr uint16_t kNeverMine =
      flag::kPfail | flag::kFail | flag::kHandshake | flag::kNoAddr | flag::kMeet;
  if (s.peers.Has(s.myself, kNeverMine)) return "my own row says that I fail";
  return "";
}

std::string CheckEpochs(const State& s) {
  if (s.peers.facts(s.myself).config_epoch > s.current_epoch) return "my epoch is in the future";
  if (s.last_vote_epoch > s.current_epoch) return "I voted in the future";
  if (s.election.epoch > s.current_epoch) return "my election is in the future";
  return "";
}

std::string CheckLinks(const State& s) {
  for (const NodeKey node : s.peers.order()) {
    for (const bool inbound : {false, true}) {
      if (!(inbound ? s.peers.HasInLink(node) : s.peers.HasOutLink(node))) continue;
      const LinkId link = inbound ? s.peers.in_link(node) : s.peers.out_link(node);
      if (link == PeerTable::kBulkLink && s.peers.InBulk(node)) continue;
      if (!s.links.Contains(link)) return NameIn(s, node) + " has a link that is gone";
      if (!(s.links.peer(link) == node)) return NameIn(s, node) + " has another node's link";
    }
  }
  std::string wrong;
  s.links.ForEach([&](LinkId link, NodeKey node) {
    if (!node.valid()) {
      if (!link.inbound()) wrong = "an outbound link leads to nobody";
      return;
    }
    const bool known = s.peers.Contains(node);
    const bool its =
        known && (link.inbound() ? s.peers.HasInLink(node) && s.peers.in_link(node) == link
                                 : s.peers.HasOutLink(node) && s.peers.out_link(node) == link);
    if (!its) wrong = "a link is bound to " + NameIn(s, node) + ", which does not know it";
  });
  return wrong;
}

}  // namespace

std::string CheckConsistency(const State& s) {
  s.peers.CheckInvariants();
  s.reports.CheckInvariants();
  for (const auto check :
       {CheckSlots, CheckRoles, CheckEpochs, CheckLinks, CheckReferences, CheckLeases}) {
    std::string wrong = check(s);
    if (!wrong.empty()) return wrong;
  }
  return "";
}

}  // namespace gossamer
