// The access clock of a key: when it was used last, or how often, in 24 bits.
//
// Under a policy by frequency the upper 16 bits are the minute of the last use and the lower 8 a
// counter that grows logarithmically; otherwise the clock is a time in seconds. SOURCE: Valkey 9.1,
// evict.c LFULogIncr() and estimateObjectIdleTime(). Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_ACCESS_CLOCK_H_
#define GOSSAMER_CORE_COMMANDS_STATE_ACCESS_CLOCK_H_

#include <cstdint>
#include <functional>

#include "core/commands/state/data_state.h"
#include "core/persistence/rdb_writer.h"

namespace gossamer {

void NoteUse(DataState* data, Entry* entry);
// To be called for a key that was just made.
void NoteNew(const DataState& data, Entry* entry);

int64_t IdleSeconds(const DataState& data, const Entry& entry);
// Returns the LFU counter, decayed since the last access.
uint32_t Frequency(const DataState& data, const Entry& entry);

// These set the clock from a value given by RESTORE or an RDB file.
void SetIdleSeconds(const DataState& data, int64_t idle_s, Entry* entry);
void SetFrequency(const DataState& data, uint32_t frequency, Entry* entry);

// Returns what a snapshot stores of each key's clock under the present policy, or null for nothing.
// `data` outlives the result.
std::function<KeyUsage(const Entry&)> UsageToSave(const DataState& data);

inline bool CountsUses(const DataState& data) {
  return data.options.eviction.order == EvictionPolicy::Order::kLeastFrequent;
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_ACCESS_CLOCK_H_
