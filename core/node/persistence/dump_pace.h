// A DumpPace says how many keys a snapshot encodes at a time.
//
// With a delay for each key (the directive rdb-key-save-delay) tests see a snapshot that takes long
// and blocks no client. Thread safety: none.
#ifndef GOSSAMER_CORE_NODE_PERSISTENCE_DUMP_PACE_H_
#define GOSSAMER_CORE_NODE_PERSISTENCE_DUMP_PACE_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "core/base/check.h"
#include "core/base/time.h"
#include "core/commands/state/data_state.h"
#include "core/node/environment/clock.h"
#include "core/persistence/snapshot.h"

namespace gossamer::server {

// A snapshot is handed to the disk or to replicas once this much of it has been encoded.
inline constexpr size_t kSnapshotChunkBytes = size_t{256} << 10;

// To be called when a snapshot has been created.
inline void NoteSnapshotBegun(DataState* data) {
  GOSSAMER_CHECK(!data->snapshot_under_way);
  data->snapshot_under_way = true;
  data->save.total_keys = data->keys.size();
  data->save.processed_keys = 0;
}

class DumpPace {
 public:
  // Returns how many keys may be encoded now. Never 0 without a delay, or while the snapshot pauses
  // writes.
  size_t KeysAt(Instant now, const DataState& data) {
    const int64_t delay_us = data.options.key_save_delay_us;
    // A step of so many keys takes some 50 µs.
    constexpr int64_t kStepKeys = 256;
    if (delay_us <= 0 || data.pauses.BySnapshot(now)) return kStepKeys;
    if (paid_until_ == Instant{}) paid_until_ = now;
    const int64_t due = std::min((now - paid_until_).us / delay_us, kStepKeys);
    paid_until_ = paid_until_ + Micros(due * delay_us);
    return static_cast<size_t>(due);
  }

  // Encodes keys for one slice of time. Returns whether keys are left, and sets *due to whether
  // some of them are due already.
  bool Step(Snapshot* snapshot, DataState* data, Clock* clock, bool* due) {
    constexpr Duration kSlice = Micros(500);
    const size_t max_bytes =
        static_cast<size_t>(1 + std::min<int64_t>(data->background_credit.ms() / 2, 7)) << 20;
    const Instant end = clock->Read().mono + kSlice + data->background_credit;
    bool more = true;
    do {
      const size_t keys = KeysAt(clock->Read().mono, *data);
      *due = keys != 0;
      if (*due) more = snapshot->Step(keys);
    } while (more && *due && snapshot->waiting_bytes() < max_bytes && !clock->SliceExpired(end));
    data->save.processed_keys = snapshot->saved();
    return more;
  }

 private:
  Instant paid_until_;  // when the delays of the keys encoded so far end
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_PERSISTENCE_DUMP_PACE_H_
