#include "sim/check/protocol/safety/forgotten_stay.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/check/data/hazard_log.h"

namespace gossamer::sim {

std::string_view ForgottenStay::ExemptionOf(Instant at, const Removal& removal,
                                            NodeKey introducer) const {
  // With Valkey's rules, a forgotten node introduces itself again.
  for (const NodeIndex node :
       {removal.node, probe().IndexOf(removal.gone), probe().IndexOf(introducer)}) {
    if (probe().has_other_rules(node)) return OtherRules(node);
  }
  // Gossip spreads the blacklist, so a flipped bit at any node can shorten an entry.
  return probe().hazards().ForNode({Hazard::kCorruptMessage}, HazardLog::kAnyNode, removal.at, at);
}

void ForgottenStay::OnEvent(Instant at, NodeIndex node, const Event& event) {
  if (event.type == EventType::kNodeRemoved) {
    std::erase_if(removals_, [&](const Removal& r) { return r.at < at && r.until <= at; });
    removals_.push_back({node, event.subject, at, {}});
    return;
  }
  // Who meets the node by itself, or by an operator's word, comes by a handshake.
  if (event.type == EventType::kHandshakeDone) {
    std::erase_if(removals_, [&](const Removal& r) {
      return r.node == node && r.gone == event.subject && r.until > at;
    });
  }
  if (event.type != EventType::kNodeAdded || !event.other.valid()) return;
  for (Removal& r : removals_) {
    if (r.node != node || !(r.gone == event.subject) || at >= r.until) continue;
    RetractPass();
    ReportUnless(ExemptionOf(at, r, event.other), at, node,
                 absl::StrCat(NodeText(node), " knows ", NodeText(probe().IndexOf(event.subject)),
                              " again, which it was told to forget at ", TimeText(r.at)));
    r.until = {};
  }
}

void ForgottenStay::OnIncident(Instant at, const Incident& incident) {
  if (incident.item->is_fault) return;
  const auto told = [&](const Removal& r) {
    return std::find(incident.victims.begin(), incident.victims.end(), r.node) !=
           incident.victims.end();
  };
  if (incident.item->action == ActionKind::kReset) std::erase_if(removals_, told);
  if (incident.item->action != ActionKind::kForget) return;
  for (Removal& r : removals_) {
    // Nodes tell each other in whole seconds how long it lasts.
    if (r.at != at || !told(r)) continue;
    Pass();
    r.until = at + probe().options(r.node).blacklist_ttl - Seconds(1);
  }
}

void ForgottenStay::OnRestart(Instant /*at*/, NodeIndex node, bool /*with_disk*/) {
  std::erase_if(removals_, [&](const Removal& r) { return r.node == node; });
}

}  // namespace gossamer::sim
