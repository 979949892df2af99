#include "core/commands/dispatch/unclaimed_imports.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/commands/dispatch/data_orders.h"

namespace gossamer {
namespace {

using UnclaimedImport = DataState::UnclaimedImport;

constexpr Duration kCheckPeriod = Seconds(1);

// In a synchronous shard the record says which keys stay.
bool MayDeleteKeys(const DataState& data) {
  return !data.replica && !data.commit.enabled() && OwnsSlots(*data.routing) &&
         !data.pauses.HoldHistory(data.now.mono);
}

SlotSet RefutedSlots(const UnclaimedImport& import, Instant now, CommandHost* host) {
  const std::optional<KnownNode> source = host->FindNode(import.source);
  if (!source || !source->link || source->link != import.source_link) return {};
  if (now.us / 1000 - source->heard_ms > 2 * kCheckPeriod.ms()) return {};
  SlotSet slots = import.slots;
  slots &= source->claimed;
  return slots;
}

}  // namespace

void NoteUnclaimedImport(const SlotSet& slots, DataState* data, CommandHost* host) {
  const Routing& routing = *data->routing;
  // The source waits twice the handover time for the claim.
  UnclaimedImport import = {.slots = {},
                            .source = {},
                            .source_link = {},
                            .next_check = data->now.mono + data->migrations.options().handover * 3};
  slots.ForEach([&](Slot slot) {
    if (IsOfMyShard(routing, slot)) return;
    import.slots.set(slot);
    if (import.source.empty() && routing.owner[slot] != Routing::kNobody) {
      import.source = NodeIdOf(routing, routing.owner[slot]);
    }
  });
  if (const auto source = host->FindNode(import.source)) import.source_link = source->link;
  for (UnclaimedImport& earlier : data->unclaimed_imports) earlier.slots -= slots;
  data->unclaimed_imports.push_back(import);
  RerouteUnclaimedImports(data, host);
}

void DropRefutedImports(DataState* data, CommandHost* host) {
  const Instant now = data->now.mono;
  for (UnclaimedImport& import : data->unclaimed_imports) {
    if (now < import.next_check || !MayDeleteKeys(*data)) continue;
    import.next_check = now + kCheckPeriod;
    SlotSet(import.slots).ForEach([&](Slot slot) {
      // A later atomic import has replaced these keys.
      if (data->keys.hidden(slot)) import.slots.reset(slot);
    });
    const SlotSet refuted = RefutedSlots(import, now, host);
    import.slots -= refuted;
    DiscardSlots(refuted, DiscardReason::kMigration, data, host);
  }
}

void DiscardUnclaimedImport(Slot slot, DataState* data, CommandHost* host) {
  const auto has_slot = [slot](const UnclaimedImport& import) { return import.slots.test(slot); };
  if (!MayDeleteKeys(*data) || std::ranges::none_of(data->unclaimed_imports, has_slot)) return;
  SlotSet slots;
  slots.set(slot);
  DiscardSlots(slots, DiscardReason::kNone, data, host);
}

void RerouteUnclaimedImports(DataState* data, CommandHost* host) {
  const Routing& routing = *data->routing;
  for (UnclaimedImport& import : data->unclaimed_imports) {
    SlotSet reopened;
    SlotSet(import.slots).ForEach([&](Slot slot) {
      if (IsOfMyShard(routing, slot)) {
        import.slots.reset(slot);
      } else if (routing.importing.contains(slot)) {
        reopened.set(slot);
      }
    });
    if (MayDeleteKeys(*data)) DiscardSlots(reopened, DiscardReason::kOperator, data, host);
    import.slots -= reopened;
  }
  std::erase_if(data->unclaimed_imports, [](const auto& import) { return import.slots.empty(); });
}

}  // namespace gossamer
