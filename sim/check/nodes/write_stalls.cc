#include "sim/check/nodes/write_stalls.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "core/slots/key_slot.h"
#include "sim/clients/key_values.h"

namespace gossamer::sim {
namespace {

// The writes to one key, or to all keys of one node.
struct WriteStreak {
  void Add(const WriteHistory::Request& request) {
    key = request.key;
    if (request.succeeded) {
      succeeded_at = std::max(succeeded_at, request.ended);
    } else {
      failed.push_back(request.began);
    }
  }

  uint32_t key = 0;
  Instant succeeded_at;
  std::vector<Instant> failed;  // when they began
};

// By node. Unserved slots stay apart, so that a lost shard is no excuse for another one.
using Stalls = std::map<std::pair<uint32_t, Slot>, WriteStall>;

void NoteStall(WriteStreak* streak, uint32_t node, Stalls* stalls) {
  std::erase_if(streak->failed, [streak](Instant began) { return began < streak->succeeded_at; });
  if (streak->failed.size() < WriteStall::kFailures) return;
  std::ranges::sort(streak->failed, std::greater());
  const Instant repeated_at = streak->failed[WriteStall::kFailures - 1];
  const Slot slot = KeySlot(KeyText(streak->key));
  WriteStall& stall = (*stalls)[{node, node == kNoServer ? slot : Slot{0}}];
  if (repeated_at <= stall.repeated_at) return;
  stall.node = node;
  stall.slot = slot;
  stall.since = streak->failed.back();
  stall.repeated_at = repeated_at;
}

}  // namespace

std::vector<WriteStall> FindWriteStalls(const WriteHistory& history,
                                        const std::vector<KeyHolder>& holders) {
  std::map<uint32_t, WriteStreak> by_node;
  std::map<uint32_t, WriteStreak> by_key;
  for (const WriteHistory::Request& request : history.requests()) {
    const KeyHolder& holder = holders[request.key];
    // A client that asks the wrong node is not the shard's fault.
    const bool astray = !request.succeeded && holder.serves && request.node != holder.node;
    if (!request.write || astray) continue;
    by_node[holder.node].Add(request);
    by_key[request.key].Add(request);
  }
  Stalls stalls;
  for (auto& [node, streak] : by_node) NoteStall(&streak, node, &stalls);
  for (auto& [key, streak] : by_key) NoteStall(&streak, holders[key].node, &stalls);
  std::vector<WriteStall> all;
  for (const auto& [node, stall] : stalls) all.push_back(stall);
  return all;
}

Instant LastAcknowledgedWrite(const WriteHistory& history) {
  Instant last;
  for (const WriteHistory::Request& request : history.requests()) {
    if (request.write && request.succeeded) last = std::max(last, request.ended);
  }
  return last;
}

}  // namespace gossamer::sim
