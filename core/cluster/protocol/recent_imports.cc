#include "core/cluster/protocol/recent_imports.h"

#include <algorithm>
#include <vector>

namespace gossamer {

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

void ForgetImports(State& s, const SlotSet& slots) {
  std::vector<RecentImport>& imports = s.leases.recent_imports;
  for (RecentImport& import : imports) import.slots -= slots;
  std::erase_if(imports, [](const RecentImport& import) { return import.slots.empty(); });
}

void ForgetImportsFrom(State& s, NodeKey node) {
  std::erase_if(s.leases.recent_imports,
                [&](const RecentImport& import) { return s.SameShard(import.source, node); });
}

// The wait covers an earlier message of the source that is still under way on its other link.
void ExpireImports(Turn& t, NodeKey sender, const SlotSet& claimed) {
  State& s = t.s;
  std::vector<RecentImport>& imports = s.leases.recent_imports;
  if (imports.empty() || s.leases.epoch_request || s.claim_ticket.value != 0) return;
  for (RecentImport& import : imports) {
    const bool old = t.ms - import.at > s.timeout_ms();
    if (old && s.SameShard(import.source, sender)) import.slots &= claimed;
  }
  std::erase_if(imports, [](const RecentImport& import) { return import.slots.empty(); });
}

bool ReopenImports(State& s, NodeKey sender, SlotSet* lost) {
  if (s.leases.recent_imports.empty()) return false;
  SlotSet reopened;
  for (const RecentImport& import : s.leases.recent_imports) {
    if (s.SameShard(import.source, sender)) reopened |= import.slots;
  }
  reopened &= *lost;
  reopened.ForEach([&](Slot slot) {
    s.slots.importing()[slot] = sender;
    if (s.leases.epoch_request) s.leases.epoch_request->imports.erase(slot);
  });
  ForgetImports(s, reopened);
  *lost -= reopened;
  return !reopened.empty();
}

}  // namespace gossamer
