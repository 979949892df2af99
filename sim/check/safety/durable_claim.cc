#include "sim/check/safety/durable_claim.h"

#include "absl/strings/str_cat.h"
#include "core/commands/state/routing.h"

namespace gossamer::sim {

void DurableClaim::OnEvent(Instant at, NodeIndex node, const Event& event) {
  const PeerTable* const peers = probe().peers(node);
  if (peers == nullptr) return;
  const bool gains = event.type == EventType::kPromoted ||
                     (event.type == EventType::kSlotsChanged && event.subject == peers->myself());
  const bool may_serve = event.type == EventType::kStateChanged && unsaved_.contains(node);
  if ((gains || may_serve) && Check(at, node)) unsaved_.insert(node);
}

void DurableClaim::OnSecond(Instant at) {
  std::erase_if(unsaved_, [&](NodeIndex node) { return !Check(at, node); });
}

bool DurableClaim::Check(Instant at, NodeIndex node) {
  const State* const s = probe().state(node);
  const SlotSet* const saved = probe().saved_slots(node);
  if (s == nullptr || saved == nullptr || !s->rules.claims_need_disk) return false;
  SlotSet unsaved = s->peers.facts(s->myself).slots->set();
  unsaved -= *saved;
  if (unsaved.empty()) return false;
  const Routing routing = RoutingOf(*s);
  const KeyAccess write = {
      .write = true, .present = 1, .lease_over = at >= probe().lease_end(node)};
  size_t served = 0;
  unsaved.ForEach([&](Slot slot) { served += Redirection(routing, slot, write).empty() ? 1 : 0; });
  if (served == 0) {
    Pass();
    return true;
  }
  const char* const exemption = s->options.best_effort_saves ? "best-effort saves"
                                : s->holds_sync_term()       ? "term of synchronous replication"
                                                             : "";
  ReportUnless(exemption, at, node,
               absl::StrCat(NodeText(node), " accepts writes for slots that are not in its ",
                            "nodes.conf; slots: ", served));
  return false;
}

}  // namespace gossamer::sim
