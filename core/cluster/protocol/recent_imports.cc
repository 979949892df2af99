#include "core/cluster/protocol/recent_imports.h"

#include <algorithm>
#include <vector>

#include "core/cluster/protocol/heartbeat.h"

namespace gossamer {
namespace {

SlotSet SlotsOfMyShard(const State& s) {
  const NodeKey primary = s.i_am_primary() ? s.myself : s.my_primary();
  return s.peers.Contains(primary) ? s.peers.facts(primary).slots->set() : SlotSet();
}

}  // namespace

void NoteImport(Turn& t, const SlotSet& slots, NodeKey source) {
  State& s = t.s;
  if (!s.rules.leases || s.rules.bugs.Has(Bug::kFinishedImportDropped)) return;
  ForgetImports(s, slots);
  if (!s.peers.Contains(source) || s.SameShard(source, s.myself)) return;
  std::vector<RecentImport>& imports = s.leases.recent_imports;
  auto import = std::ranges::find(imports, source, &RecentImport::source);
  if (import == imports.end()) import = imports.insert(import, {.source = source, .slots = {}});
  import->slots |= slots;
  import->at = t.ms;
}

bool IsRecentImport(const State& s, Slot slot) {
  return std::ranges::any_of(s.leases.recent_imports,
                             [slot](const RecentImport& one) { return one.slots.test(slot); });
}

void ProbeImportSources(Turn& t) {
  for (const RecentImport& import : t.s.leases.recent_imports) Probe(t, import.source, 0);
}

void ForgetImports(State& s, const SlotSet& slots) {
  std::vector<RecentImport>& imports = s.leases.recent_imports;
  for (RecentImport& import : imports) import.slots -= slots;
  std::erase_if(imports, [](const RecentImport& import) { return import.slots.empty(); });
}

void ForgetImportsFrom(State& s, NodeKey node) {
  std::erase_if(s.leases.recent_imports,
                [&](const RecentImport& import) { return s.SameShard(import.source, node); });
}

void ExpireImports(Turn& t, NodeKey sender, const SlotSet& claimed) {
  State& s = t.s;
  std::vector<RecentImport>& imports = s.leases.recent_imports;
  if (imports.empty() || s.leases.epoch_request || s.claim_ticket.value != 0) return;
  // A replica is not notified of an atomic migration back, so it only stands in for a primary that
  // has not announced the import.
  if (sender == s.my_primary()) return ForgetImports(s, claimed);
  // With a higher epoch, a message that is still under way on the sender's other link would win.
  const bool beaten = s.peers.NodeEpoch(sender) < s.peers.NodeEpoch(s.myself);
  for (RecentImport& import : imports) {
    const bool old = t.ms - import.at > s.timeout_ms();
    if (!s.SameShard(import.source, sender) || !(beaten || old)) continue;
    SlotSet held = SlotsOfMyShard(s);
    for (const auto& [slot, source] : s.slots.importing()) held.set(slot);
    import.slots &= held;
    import.slots &= claimed;
  }
  std::erase_if(imports, [](const RecentImport& import) { return import.slots.empty(); });
}

SlotSet ReopenImports(State& s, NodeKey sender, const SlotSet& gained) {
  SlotSet reopened;
  if (s.leases.recent_imports.empty()) return reopened;
  for (const RecentImport& import : s.leases.recent_imports) {
    // A source that gave its last slot has joined this shard, whose failovers do not replace it.
    if (s.SameShard(import.source, s.myself) && s.peers.IsReplica(import.source)) continue;
    if (s.SameShard(import.source, sender)) reopened |= import.slots;
  }
  reopened &= gained;
  reopened &= SlotsOfMyShard(s);
  reopened.ForEach([&](Slot slot) {
    s.slots.importing()[slot] = sender;
    if (s.leases.epoch_request) s.leases.epoch_request->imports.erase(slot);
  });
  return reopened;
}

}  // namespace gossamer
