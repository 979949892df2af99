#include "core/node/replication/received_snapshot.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/strings.h"

namespace gossamer::server {

ReceivedSnapshot::ReceivedSnapshot(const ServerConfig& config, DataState* data, DumpSaver* saver,
                                   AppendOnlyFile* append_only, const Environment& env)
    : config_(config), data_(*data), saver_(*saver), append_only_(*append_only), env_(env) {}

void ReceivedSnapshot::PassTo(PrimaryStream* sink, Judge judge) {
  judge_ = std::move(judge);
  comparer_ = nullptr;
  sink_ = sink;
  writer_ = nullptr;
  decompressor_.reset();
  encoder_.reset();
  early_commands_.clear();
}

bool ReceivedSnapshot::KeepsNoFile() const {
  return config_.deletes_sync_files && config_.is_cache();
}

bool ReceivedSnapshot::HasRoomForTwo() const {
  // A restarted primary that gave up its copy would lose the writes of its shard.
  if (!data_.replica) return true;
  return data_.options.max_memory == 0 || data_.keys.memory_bytes() <= data_.options.max_memory / 2;
}

absl::Status ReceivedSnapshot::Ask(Contents contents) {
  const Verdict verdict = judge_(position_, contents);
  comparer_ = verdict == Verdict::kCompare ? std::make_unique<SnapshotComparer>(&data_) : nullptr;
  if (verdict != Verdict::kRefuse) return absl::OkStatus();
  return absl::AbortedError("the dataset has to be saved before this full sync");
}

absl::Status ReceivedSnapshot::OnDumpBegin(const ReplicationPosition& position) {
  GOSSAMER_CHECK(!decompressor_ && writer_ == nullptr && loader_ == nullptr);
  position_ = position;
  if (absl::Status accepted = Ask(Contents::kNotCompared); !accepted.ok()) return accepted;
  const bool by_disk = config_.sync_load == SyncLoad::kDisabled ||
                       (config_.sync_load == SyncLoad::kOnEmptyDb && data_.keys.size() != 0);
  path_ = by_disk ? append_only_.PathForSnapshot() : "";
  const bool for_aof = !path_.empty();
  if (!for_aof) path_ = DumpPath(config_);
  file_bytes_ = 0;
  decompressor_.emplace(CompressedContent::kRdb);
  loads_later_ = by_disk && data_.keys.size() != 0 && (disk_error_.empty() || !HasRoomForTwo()) &&
                 !data_.Has(Bug::kSyncNotSaved);
  if (loads_later_ || (by_disk && !KeepsNoFile())) {
    writer_ = env_.disk.BeginFile(
        {.path = path_,
         // A save of the old data may be running, with a temporary file of its own.
         .temporary =
             path_ + (for_aof ? ".tmp" : ".sync-" + std::to_string(env_.process.info().id())),
         .incremental_sync = config_.rdb_incremental_sync});
  }
  absl::Status begun = sink_->OnDumpBegin(position);
  if (loads_later_) sink_->SkipKeys();
  return begun;
}

absl::Status ReceivedSnapshot::OnDump(std::string_view bytes) {
  GOSSAMER_CHECK(decompressor_ && (!loads_later_ || writer_ != nullptr));
  if (loads_later_ && writer_->failed()) return OnDiskError(writer_->FinishAndWait());
  const absl::StatusOr<std::string_view> piece = decompressor_->Expand(bytes);
  if (!piece.ok()) return sink_->RejectDump(piece.status());
  if (!decompressor_->rest().empty())
    return sink_->RejectDump(absl::DataLossError("bytes follow its compressed frame"));
  bytes = *piece;
  if (bytes.empty()) return absl::OkStatus();
  if (writer_ != nullptr && !encoder_)
    encoder_.emplace(FileCompression(config_), !decompressor_->plain());
  if (encoder_) Store(encoder_->Add(bytes));
  absl::Status taken = sink_->OnDump(bytes);
  if (!taken.ok() || comparer_ == nullptr || comparer_->Feed(bytes)) return taken;
  return Ask(Contents::kDifferent);
}

void ReceivedSnapshot::Store(std::string bytes) {
  file_bytes_ += bytes.size();
  if (!bytes.empty()) writer_->Add(std::move(bytes));
}

absl::Status ReceivedSnapshot::OnDiskError(std::string_view error) {
  data_.Mark(RarePath::kFullSyncNotStored);
  disk_error_ = "cannot store the RDB snapshot of the full sync: " + std::string(error);
  env_.log.Warning(
      {DataEventType::kFullSyncNotStored, EventVariant(HasRoomForTwo())},
      "The RDB snapshot of the full sync could not be saved to disk: " + std::string(error) +
          (HasRoomForTwo() ? ". The next attempt loads it beside the old dataset"
                           : ". The old dataset stays, as maxmemory has no room for both; see "
                             "repl-diskless-load") +
          " (see runbook.md#data-cannot-be-saved)");
  return absl::ResourceExhaustedError("its RDB snapshot cannot be stored");
}

absl::Status ReceivedSnapshot::BeginLoading() {
  GOSSAMER_CHECK(loads_later_ && writer_ != nullptr);
  if (absl::Status valid = sink_->CheckDump(); !valid.ok()) return valid;
  // A save of the old data must not end after the new file is in place.
  const bool save_wanted = saver_.Abort();
  const std::unique_ptr<FileWriter> writer = std::move(writer_);
  if (const std::string error = writer->FinishAndWait(); !error.empty()) {
    // The RDB file may have been replaced all the same.
    ++data_.stats.changes;
    if (save_wanted) saver_.Schedule();
    return OnDiskError(error);
  }
  if (absl::Status ended = sink_->OnDumpEnd(); !ended.ok()) return ended;
  disk_error_.clear();
  AdoptFile(save_wanted);
  loader_ = std::make_unique<SyncLoader>(writer->Open(), file_bytes_, config_, &data_, env_);
  return absl::OkStatus();
}

void ReceivedSnapshot::AdoptFile(bool save_wanted) {
  GOSSAMER_CHECK(data_.log.id() == position_.id && data_.log.end() == position_.offset);
  GOSSAMER_CHECK(!saver_.running());
  const std::string dump = DumpPath(config_);
  // The append-only file may have been turned off during the transfer.
  if (path_ != dump && !data_.aof.on && env_.disk.Rename(path_, dump).ok()) path_ = dump;
  if (path_ == dump) {
    saver_.NoteReceived(path_);
    return append_only_.Write();
  }
  append_only_.ContinueFrom(path_);
  data_.stats.changes += std::max<uint64_t>(data_.keys.size(), 1);
  // An RDB file with the old data would be loaded after a restart with appendonly no.
  if (save_wanted || env_.disk.SizeOf(dump)) saver_.Schedule();
}

Instant ReceivedSnapshot::Load(bool all) {
  GOSSAMER_CHECK(loader_ != nullptr);
  if (all) loader_->Finish();
  const Instant due = all ? data_.now.mono : loader_->Step();
  if (data_.loading_sync) return due;
  loader_ = nullptr;
  if (KeepsNoFile()) {
    env_.disk.Remove(path_);
    data_.stats.changes += std::max<uint64_t>(data_.keys.size(), 1);
  }
  return due;
}

void ReceivedSnapshot::OnContinue(const std::string& id) {
  GOSSAMER_CHECK(!decompressor_ && loader_ == nullptr);
  disk_error_.clear();
  sink_->OnContinue(id);
}

absl::Status ReceivedSnapshot::OnCommands(std::string_view bytes, std::string* out) {
  GOSSAMER_CHECK(!decompressor_);
  if (loader_ == nullptr) return sink_->OnCommands(bytes, out);
  early_commands_ += bytes;
  return absl::OkStatus();
}

absl::Status ReceivedSnapshot::OnDumpEnd() {
  GOSSAMER_CHECK(decompressor_ && !behind());
  if (decompressor_->unfinished())
    return sink_->RejectDump(absl::DataLossError("its compressed frame is truncated"));
  if (encoder_) Store(encoder_->End());
  decompressor_.reset();
  encoder_.reset();
  if (const auto comparer = std::move(comparer_); comparer != nullptr && !comparer->covers()) {
    absl::Status accepted = Ask(comparer->empty() ? Contents::kEmpty : Contents::kDifferent);
    if (!accepted.ok()) return accepted;
  }
  if (absl::Status accepted = Ask(Contents::kAccepted); !accepted.ok()) return accepted;
  if (absl::Status moved = append_only_.SetAsideDamagedFiles(); !moved.ok())
    return OnDiskError(ToStd(moved.message()));
  if (loads_later_) return BeginLoading();
  disk_error_.clear();
  const std::unique_ptr<FileWriter> writer = std::move(writer_);
  if (absl::Status loaded = sink_->OnDumpEnd(); !loaded.ok()) return loaded;
  // A save of the old data must not end after the new file is in place.
  const bool save_wanted = saver_.Abort();
  if (data_.Has(Bug::kSyncNotSaved)) {
    saver_.NoteReceived(path_);
    return absl::OkStatus();
  }
  if (writer != nullptr) {
    const std::string error = writer->FinishAndWait();
    if (error.empty()) {
      AdoptFile(save_wanted);
      return absl::OkStatus();
    }
    env_.log.Warning(
        {DataEventType::kFullSyncLoadedUnstored},
        "The RDB snapshot of the full sync was loaded but could not be saved to disk: " + error +
            " (see runbook.md#data-cannot-be-saved)");
  }
  if (KeepsNoFile()) env_.disk.Remove(path_);
  data_.stats.changes += std::max<uint64_t>(data_.keys.size(), 1);
  if (save_wanted || !config_.save_points.empty()) saver_.Schedule();
  return absl::OkStatus();
}

}  // namespace gossamer::server
