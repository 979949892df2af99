// HOTKEYS reports the keys that clients use most. SOURCE: Valkey 9.2, hotkeys.c.
#include <cstdint>
#include <span>
#include <vector>

#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/help.h"
#include "core/commands/table/families.h"
#include "core/slots/key_slot.h"

namespace gossamer {
namespace {

// The keys of a slot that has left the shard are no longer this node's load.
bool IsStillServed(const Routing& routing, const HotKey& key) {
  const Slot slot = KeySlot(key.name);
  return !routing.in_cluster || IsOfMyShard(routing, slot) || routing.importing.contains(slot);
}

void HotKeysGet(Call& call) {
  std::vector<const HotKey*> keys;
  for (const HotKey& key : call.data.hot_keys.Report(call.data.now.mono)) {
    if (IsStillServed(*call.data.routing, key)) keys.push_back(&key);
  }
  ReplyWriter& w = call.reply;
  w.Array(keys.size());
  for (const HotKey* key : keys) {
    w.Map(3);
    w.Bulk("key");
    w.Bulk(key->name);
    w.Bulk("db");
    w.Integer(key->database);
    w.Bulk("qps");
    w.Integer(static_cast<int64_t>(key->accesses_per_s));
  }
}

void HotKeysReset(Call& call) {
  call.data.hot_keys.Reset(call.data.now.mono);
  call.reply.Simple("OK");
}

using enum CommandFlag;
using enum Category;

// clang-format off
constexpr Command kHotKeyCommands[] = {
    {"hotkeys", -2, kNoFlags, kNone, "9.2.0", WriteHelp, "Reports the most used keys."},
    {"hotkeys|get", 2, kAdmin | kLoading | kStale, kNone, "9.2.0", HotKeysGet,
     "List the most used keys of the last complete window, with their accesses per second.", {}, "GET"},
    {"hotkeys|help", 2, kLoading | kStale, kNone, "9.2.0", WriteHelp, "Print this help.", {}, "HELP"},
    {"hotkeys|reset", 2, kAdmin | kLoading | kStale, kNone, "9.2.0", HotKeysReset,
     "Forget all counted accesses.", {}, "RESET"},
};
// clang-format on

}  // namespace

std::span<const Command> HotKeyCommands() { return kHotKeyCommands; }

}  // namespace gossamer
