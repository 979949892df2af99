#include "core/commands/dispatch/unclaimed_imports.h"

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

void DeleteKeys(const SlotSet& slots, UnclaimedImport* import, DataState* data) {
  if (slots.empty()) return;
  import->slots -= slots;
  data->stats.changes += DropKeysOfSlots(slots, data);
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
      import.source = routing.places[routing.owner[slot]].node_id;
    }
  });
  if (const auto source = host->FindNode(import.source)) import.source_link = source->link;
  for (UnclaimedImport& earlier : data->unclaimed_imports) earlier.slots -= slots;
  data->unclaimed_imports.push_back(import);
  RerouteUnclaimedImports(data);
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
    DeleteKeys(RefutedSlots(import, now, host), &import, data);
  }
}

void RerouteUnclaimedImports(DataState* data) {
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
    if (MayDeleteKeys(*data)) DeleteKeys(reopened, &import, data);
    import.slots -= reopened;
  }
  std::erase_if(data->unclaimed_imports, [](const auto& import) { return import.slots.empty(); });
}

}  // namespace gossamer
