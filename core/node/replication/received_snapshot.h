// A ReceivedSnapshot puts the snapshot of a full sync on disk while it arrives, so that a replica's
// files hold the new data before it acknowledges them.
//
// It stands between the replication session and the sink that loads the data. The snapshot becomes
// the base of the append-only file, or else the RDB file. Where repl-diskless-load rules that out,
// or the file cannot be written, the sync succeeds and a save or a rewrite follows. The sink
// gets uncompressed data, and the file follows rdbcompression, whatever the primary has sent.
//
// A replica that has keys avoids holding two datasets: it only validates the snapshot while it
// arrives. Once the file is durable, the log and the append-only file move to the new data in one
// step, the old keys are dropped, and a SyncLoader reads the file. Any failure before that step
// leaves the old data. SOURCE: Valkey 9.1, replication.c readSyncBulkPayload(). Thread safety: the
// DataLock is held.
#ifndef GOSSAMER_CORE_NODE_REPLICATION_RECEIVED_SNAPSHOT_H_
#define GOSSAMER_CORE_NODE_REPLICATION_RECEIVED_SNAPSHOT_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/commands/state/data_state.h"
#include "core/commands/transfer/primary_stream.h"
#include "core/config/server_config.h"
#include "core/node/environment/environment.h"
#include "core/node/persistence/dump_saver.h"
#include "core/node/replication/sync_loader.h"
#include "core/persistence/rdb_file.h"
#include "core/replication/replica_session.h"
#include "core/storage/append_only_file.h"
#include "core/storage/snapshot_comparer.h"

namespace gossamer::server {

class ReceivedSnapshot final : public ReplicationSink {
 public:
  // What is known of a snapshot's keys, compared with the present ones. kAccepted: the snapshot is
  // complete, and the present data are about to go.
  enum class Contents : uint8_t { kNotCompared, kDifferent, kEmpty, kAccepted };
  enum class Verdict : uint8_t { kRefuse, kReplace, kCompare };
  // After kCompare it is called once more, unless the snapshot has all present data.
  using Judge = std::function<Verdict(const ReplicationPosition&, Contents)>;

  // All of them outlive this.
  ReceivedSnapshot(const ServerConfig& config, DataState* data, DumpSaver* saver,
                   AppendOnlyFile* append_only, const Environment& env);

  // Passes everything on to `sink` from now on, and abandons an incomplete file. Null: the link has
  // ended. A snapshot is refused unless `judge` accepts it.
  void PassTo(PrimaryStream* sink, Judge judge = nullptr);
  // Says that the link must not be read until the disk has caught up.
  bool waits_for_disk() const { return writer_ != nullptr && writer_->full(); }
  // Says that the incoming snapshot only goes to disk for now.
  bool loads_later() const { return loads_later_; }
  // Why a snapshot could not be stored. Empty once a sync has succeeded.
  const std::string& disk_error() const { return disk_error_; }

  // Null unless DataState::loading_sync is set.
  const SyncLoader* loader() const { return loader_.get(); }
  // Loads some of the keys, or all. Returns when it wants to go on. REQUIRES: there is a loader.
  Instant Load(bool all);
  // Returns the commands that arrived together with the end of a snapshot that is being loaded.
  std::string TakeEarlyCommands() { return std::exchange(early_commands_, {}); }

  // ResourceExhausted from these means that the snapshot could not be stored.
  absl::Status OnDumpBegin(const ReplicationPosition& position) override;
  absl::Status OnDump(std::string_view bytes) override;
  // Waits until the file is synced.
  absl::Status OnDumpEnd() override;
  void OnContinue(const std::string& id) override;
  absl::Status OnCommands(std::string_view bytes, std::string* out) override;
  int64_t offset() const override { return sink_->offset(); }
  std::optional<int64_t> synced() const override { return sink_->synced(); }
  bool behind() const override { return decompressor_ && decompressor_->behind(); }

 private:
  // Says that rdb-del-sync-files leaves no RDB file after a sync.
  bool KeepsNoFile() const;
  // Says whether maxmemory allows a second dataset of the present size.
  bool HasRoomForTwo() const;
  absl::Status Ask(Contents contents);
  void Store(std::string bytes);
  absl::Status BeginLoading();
  // The stored snapshot has the present data. `save_wanted`: a save was given up for it.
  void AdoptFile(bool save_wanted);
  absl::Status OnDiskError(std::string_view error);

  const ServerConfig& config_;
  DataState& data_;
  DumpSaver& saver_;
  AppendOnlyFile& append_only_;
  const Environment& env_;
  PrimaryStream* sink_ = nullptr;
  Judge judge_;
  ReplicationPosition position_;
  std::unique_ptr<SnapshotComparer> comparer_;
  std::optional<Decompressor> decompressor_;
  std::optional<RdbFileEncoder> encoder_;  // from the first byte of RDB data
  std::string path_;
  uint64_t file_bytes_ = 0;
  std::unique_ptr<FileWriter> writer_;
  bool loads_later_ = false;  // the incoming snapshot is only validated, and loaded later
  std::string disk_error_;
  std::unique_ptr<SyncLoader> loader_;
  std::string early_commands_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_REPLICATION_RECEIVED_SNAPSHOT_H_
