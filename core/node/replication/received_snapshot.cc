#include "core/node/replication/received_snapshot.h"

#include <algorithm>
#include <utility>

namespace gossamer::server {

ReceivedSnapshot::ReceivedSnapshot(const ServerConfig& config, DataState* data, DumpSaver* saver,
                                   AppendOnlyFile* append_only, const Environment& env)
    : config_(config), data_(*data), saver_(*saver), append_only_(*append_only), env_(env) {}

void ReceivedSnapshot::PassTo(ReplicationSink* sink) {
  sink_ = sink;
  writer_ = nullptr;
}

bool ReceivedSnapshot::KeepsNoFile() const {
  return config_.deletes_sync_files && config_.save_points.empty() && !config_.append_only;
}

absl::Status ReceivedSnapshot::OnDumpBegin(const ReplicationPosition& position) {
  const bool by_disk = config_.sync_load == SyncLoad::kDisabled ||
                       (config_.sync_load == SyncLoad::kOnEmptyDb && data_.keys.size() != 0);
  path_ = DumpPath(config_);
  if (by_disk && !KeepsNoFile()) {
    writer_ = env_.disk.BeginFile(
        {.path = path_,
         // A save of the old data may be running, with a temporary file of its own.
         .temporary = path_ + ".sync-" + std::to_string(env_.process.info().id()),
         .incremental_sync = config_.rdb_incremental_sync});
  }
  return sink_->OnDumpBegin(position);
}

absl::Status ReceivedSnapshot::OnDump(std::string_view bytes) {
  if (writer_ != nullptr) writer_->Add(std::string(bytes));
  return sink_->OnDump(bytes);
}

absl::Status ReceivedSnapshot::OnDumpEnd() {
  const std::unique_ptr<FileWriter> writer = std::move(writer_);
  if (absl::Status loaded = sink_->OnDumpEnd(); !loaded.ok()) return loaded;
  // A save of the old data must not end after the new file is in place.
  const bool save_wanted = saver_.Abort() || !config_.save_points.empty();
  if (data_.Has(Bug::kSyncNotSaved)) {
    saver_.NoteReceived(path_);
    return absl::OkStatus();
  }
  if (writer != nullptr) {
    const std::string error = writer->FinishAndWait();
    if (error.empty()) {
      saver_.NoteReceived(path_);
      append_only_.ContinueFrom(path_);
      return absl::OkStatus();
    }
    env_.log.Warning(
        "The RDB snapshot of the full sync was loaded but could not be saved to disk: " + error);
  }
  if (KeepsNoFile()) env_.disk.Remove(path_);
  data_.stats.changes += std::max<uint64_t>(data_.keys.size(), 1);
  if (save_wanted) saver_.Schedule();
  return absl::OkStatus();
}

}  // namespace gossamer::server
