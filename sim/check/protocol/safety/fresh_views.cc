#include "sim/check/protocol/safety/fresh_views.h"

#include "absl/strings/str_cat.h"
#include "sim/check/data/hazard_log.h"

namespace gossamer::sim {

void FreshViews::Begin() { active_ = ExpectedByName(); }

void FreshViews::OnProcess(Instant /*at*/, NodeIndex node, ProcessChange change) {
  if (change == ProcessChange::kPaused || change == ProcessChange::kResumed) return;
  // The next process may find an older nodes.conf.
  promotions_.erase(node);
  for (auto& [primary, promotion] : promotions_) promotion.witnesses.erase(node);
}

void FreshViews::OnEvent(Instant at, NodeIndex node, const Event& event) {
  if (!active_) return;
  const bool promoted = event.type == EventType::kPromoted;
  const bool deposed = event.type == EventType::kBecameReplica && promotions_.erase(node) != 0;
  if (promoted) promotions_[node] = {event.epoch};
  if (const PeerTable* const own = probe().peers(node); own != nullptr && (promoted || deposed)) {
    ++failovers_[own->facts(own->myself()).shard_id];
  }
  if (event.type != EventType::kSlotsChanged && event.type != EventType::kRoleChanged) return;
  const std::string problem = ProblemOf(node, event);
  if (problem.empty()) return Pass();
  using enum Hazard;
  std::string_view exemption = OtherRules(node);
  if (exemption.empty()) {
    exemption = probe().hazards().ForNode(
        {kCorruptMessage, kReset, kMembership, kBlankDisk, kRestoredState}, HazardLog::kAnyNode,
        at);
  }
  ReportUnless(exemption, at, node, absl::StrCat(NodeText(node), " ", problem));
}

bool FreshViews::HasSlotsOf(const PeerTable& view, NodeKey key, NodeIndex owner) const {
  const PeerTable* const own = owner == NodeIndex{} ? nullptr : probe().peers(owner);
  if (own == nullptr || view.slot_count(key) == 0) return false;
  SlotSet both = view.facts(key).slots->set();
  both &= own->facts(own->myself()).slots->set();
  return !both.empty();
}

std::string FreshViews::ProblemOf(NodeIndex node, const Event& event) {
  const PeerTable* const peers = probe().peers(node);
  if (peers == nullptr || !peers->Contains(event.subject)) return "";
  const NodeIndex subject = probe().IndexOf(event.subject);
  const bool is_replica = peers->IsReplica(event.subject);
  if (const auto found = promotions_.find(subject); found != promotions_.end()) {
    Promotion& promotion = found->second;
    if (is_replica && promotion.witnesses.erase(node) != 0) {
      return absl::StrCat("takes the promoted ", NodeText(subject), " for a replica again");
    }
    const bool claims = event.type == EventType::kSlotsChanged && event.epoch >= promotion.epoch;
    if (claims && !is_replica) promotion.witnesses.insert(node);
  }
  if (!is_replica) return "";
  const NodeKey top = peers->facts(event.subject).replicaof;
  const bool one_failover = failovers_[peers->facts(event.subject).shard_id] == 1;
  // Single slots that were migrated just before may follow with the primary's next heartbeat.
  const bool top_is_empty = top.valid() && peers->slot_count(top) == 0;
  if (one_failover && (HasSlotsOf(*peers, event.subject, subject) ||
                       (top_is_empty && HasSlotsOf(*peers, event.subject, probe().IndexOf(top))))) {
    return absl::StrCat("sees ", NodeText(subject), " as a replica with slots");
  }
  const bool left_behind = peers->facts(peers->myself()).replicaof == event.subject &&
                           top.valid() && peers->IsPrimary(top);
  return left_behind ? absl::StrCat("keeps following ", NodeText(subject), ", a replica") : "";
}

}  // namespace gossamer::sim
