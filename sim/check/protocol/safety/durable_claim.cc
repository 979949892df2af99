#include "sim/check/protocol/safety/durable_claim.h"

#include "absl/strings/str_cat.h"
#include "core/commands/state/routing.h"

namespace gossamer::sim {

void DurableClaim::OnEvent(Instant at, NodeIndex node, const Event& event) {
  const PeerTable* const peers = probe().peers(node);
  if (peers == nullptr) return;
  const bool gains = event.type == EventType::kPromoted ||
                     (event.type == EventType::kSlotsChanged && event.subject == peers->myself());
  const auto last = refused_.find(node);
  const bool waits = last != refused_.end();
  if (!gains && !(waits && event.type == EventType::kStateChanged)) return;
  // A node may gain thousands of slots at one instant, each by a command of its own.
  const bool repeats = gains && waits && last->second.at == at;
  Check(at, node, repeats ? SlotSet(last->second.slots) : SlotSet());
}

void DurableClaim::OnSecond(Instant at) {
  for (auto next = refused_.begin(); next != refused_.end();) Check(at, next++->first, {});
}

void DurableClaim::Check(Instant at, NodeIndex node, const SlotSet& skipped) {
  refused_.erase(node);
  const State* const s = probe().state(node);
  const SlotSet* const saved = probe().saved_slots(node);
  if (s == nullptr || saved == nullptr || !s->rules.claims_need_disk) return;
  SlotSet unsaved = s->peers.facts(s->myself).slots->set();
  unsaved -= *saved;
  if (unsaved.empty()) return;
  SlotSet checked = unsaved;
  checked -= skipped;
  const Routing routing = RoutingOf(*s);
  const KeyAccess write = {
      .write = true, .present = 1, .lease_over = at >= probe().lease_end(node)};
  size_t served = 0;
  checked.ForEach([&](Slot slot) { served += Redirection(routing, slot, write).empty() ? 1 : 0; });
  if (served == 0) {
    refused_[node] = {at, unsaved};
    return Pass();
  }
  // Between two terms a synchronous shard refuses all writes, whatever the routing says.
  const bool synchronous = s->holds_sync_term() || !probe().sync_quorum(node).empty();
  const char* const exemption = s->options.best_effort_saves ? "best-effort saves"
                                : synchronous                ? "term of synchronous replication"
                                                             : "";
  ReportUnless(exemption, at, node,
               absl::StrCat(NodeText(node), " accepts writes for slots that are not in its ",
                            "nodes.conf; slots: ", served));
}

}  // namespace gossamer::sim
