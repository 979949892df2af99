// A BackgroundDump saves all keys to a file, a little in each turn, while clients change them.
//
// The file gets its final name only once it is completely on disk. Thread safety: the DataLock is
// held.
#ifndef GOSSAMER_CORE_NODE_PERSISTENCE_BACKGROUND_DUMP_H_
#define GOSSAMER_CORE_NODE_PERSISTENCE_BACKGROUND_DUMP_H_

#include <cstdint>
#include <memory>
#include <string>

#include "core/commands/state/data_state.h"
#include "core/node/environment/clock.h"
#include "core/node/environment/disk.h"
#include "core/node/persistence/dump_pace.h"
#include "core/persistence/snapshot.h"

namespace gossamer::server {

class BackgroundDump final : public Storage::Dump {
 public:
  // REQUIRES: data->snapshot_under_way is false. The pointers outlive the snapshot. file.on_done
  // may destroy it.
  BackgroundDump(FileWriter::Options file, const Snapshot::Options& options, DataState* data,
                 Disk* disk, Clock* clock);
  // Abandons what is not written. Then on_done is not called.
  ~BackgroundDump() override;
  BackgroundDump(const BackgroundDump&) = delete;
  BackgroundDump& operator=(const BackgroundDump&) = delete;

  // Has the dump stop, without a call of on_done, instead of writing more than that.
  void Limit(uint64_t bytes) { room_bytes_ = bytes; }
  bool too_large() const { return too_large_; }

  bool Step() override;
  bool needs_keys() const override { return snapshot_ != nullptr; }

 private:
  void EndSnapshot();

  DataState& data_;
  Clock& clock_;
  std::unique_ptr<Snapshot> snapshot_;
  DumpPace pace_;
  std::unique_ptr<FileWriter> writer_;
  uint64_t room_bytes_ = UINT64_MAX;
  bool too_large_ = false;
};

// Implements Storage::BeginDump for a Disk.
std::unique_ptr<Storage::Dump> BeginBaseFile(const std::string& path, bool incremental_sync,
                                             const Snapshot::Options& options, DataState* data,
                                             Disk* disk, Clock* clock, Storage::Done done);

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_PERSISTENCE_BACKGROUND_DUMP_H_
