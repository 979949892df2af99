#include "core/cluster/protocol/recent_imports.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "core/cluster/protocol/heartbeat.h"

namespace gossamer {
namespace {

SlotSet SlotsOfMyShard(const State& s) {
  const NodeKey primary = s.i_am_primary() ? s.myself : s.my_primary();
  return s.peers.Contains(primary) ? s.peers.facts(primary).slots->set() : SlotSet();
}

void DropFinishedImports(State& s) {
  std::erase_if(s.leases.recent_imports, [](const RecentImport& record) {
    return record.slots.empty() && record.awaiting_epoch.empty();
  });
}

// An outdated record in nodes.conf could reopen a slot that has moved back.
void KeepOnly(Turn& t, SlotSet slots, RecentImport* record) {
  slots &= record->slots;
  if (std::exchange(record->slots, slots) != slots && t.s.i_am_primary()) t.Todo(todo::kSave);
}

}  // namespace

RecentImport& ImportFrom(State& s, NodeKey source) {
  std::vector<RecentImport>& imports = s.leases.recent_imports;
  const auto found = std::ranges::find(imports, source, &RecentImport::source);
  return found != imports.end() ? *found : imports.emplace_back(RecentImport{source, {}});
}

void NoteImport(Turn& t, const SlotSet& slots, NodeKey source) {
  State& s = t.s;
  if (!s.rules.leases || s.rules.bugs.Has(Bug::kFinishedImportDropped)) return;
  ForgetImports(s, slots);
  if (!s.peers.Contains(source) || s.SameShard(source, s.myself)) return;
  RecentImport& record = ImportFrom(s, source);
  record.slots |= slots;
  record.at = t.ms;
}

void RestoreImports(Turn& t, const SavedLeases& saved) {
  std::map<NodeName, SlotSet> by_source = saved.recent_imports;
  for (const auto& [slot, source] : saved.imports) {
    by_source[source].set(slot);
    ImportFrom(t.s, t.s.peers.Find(source)).awaiting_epoch.set(slot);
  }
  for (const auto& [source, slots] : by_source) NoteImport(t, slots, t.s.peers.Find(source));
}

SlotSet SlotsAwaitingEpoch(const State& s) {
  SlotSet slots;
  for (const RecentImport& record : s.leases.recent_imports) slots |= record.awaiting_epoch;
  return slots;
}

void StopAwaitingEpoch(State& s, const SlotSet& slots) {
  for (RecentImport& record : s.leases.recent_imports) record.awaiting_epoch -= slots;
  DropFinishedImports(s);
}

void ForgetImportSource(State& s, NodeKey node) {
  for (RecentImport& record : s.leases.recent_imports) {
    if (record.source == node) record = {kNoKey, {}, record.at, record.awaiting_epoch};
  }
  DropFinishedImports(s);
}

bool IsRecentImport(const State& s, Slot slot) {
  return std::ranges::any_of(s.leases.recent_imports,
                             [slot](const RecentImport& one) { return one.slots.test(slot); });
}

void ProbeImportSources(Turn& t) {
  for (const RecentImport& record : t.s.leases.recent_imports) {
    if (record.source.valid()) Probe(t, record.source, 0);
  }
}

void ForgetImports(State& s, const SlotSet& slots) {
  for (RecentImport& record : s.leases.recent_imports) record.slots -= slots;
  DropFinishedImports(s);
}

void ForgetImportsFrom(Turn& t, NodeKey node) {
  for (RecentImport& record : t.s.leases.recent_imports) {
    if (record.source.valid() && t.s.SameShard(record.source, node)) KeepOnly(t, {}, &record);
  }
  DropFinishedImports(t.s);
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
  for (RecentImport& record : imports) {
    const bool old = t.ms - record.at > s.timeout_ms();
    if (!record.source.valid() || !s.SameShard(record.source, sender) || !(beaten || old)) continue;
    SlotSet held = SlotsOfMyShard(s);
    for (const auto& [slot, source] : s.slots.importing()) held.set(slot);
    held &= claimed;
    KeepOnly(t, held, &record);
  }
  DropFinishedImports(s);
}

SlotSet ReopenImports(State& s, NodeKey sender, const SlotSet& gained) {
  SlotSet reopened;
  if (s.leases.recent_imports.empty()) return reopened;
  for (const RecentImport& record : s.leases.recent_imports) {
    if (!record.source.valid()) continue;
    // A source that gave its last slot has joined this shard, whose failovers do not replace it.
    if (s.SameShard(record.source, s.myself) && s.peers.IsReplica(record.source)) continue;
    if (s.SameShard(record.source, sender)) reopened |= record.slots;
  }
  reopened &= gained;
  reopened &= SlotsOfMyShard(s);
  reopened.ForEach([&](Slot slot) { s.slots.importing()[slot] = sender; });
  StopAwaitingEpoch(s, reopened);
  return reopened;
}

}  // namespace gossamer
