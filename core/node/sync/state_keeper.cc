#include "core/node/sync/state_keeper.h"

#include <utility>

#include "core/base/check.h"
#include "core/base/crc64.h"
#include "core/storage/damaged_files.h"

namespace gossamer::server {

using sync_replication::CopyProof;
using sync_replication::Durability;

// Nodes that share a directory differ in their cluster-config-file.
std::string SyncConfPath(const ServerConfig& config) {
  const bool usual = config.nodes_conf == "nodes.conf";
  return StoredPath(config, usual ? "sync.conf" : config.nodes_conf + ".sync");
}

StateKeeper::StateKeeper(const ServerConfig& config, const DataState& data,
                         AppendOnlyFile* append_only, sync_replication::Store* store,
                         const Environment& env)
    : config_(config), data_(data), append_only_(*append_only), store_(*store), env_(env) {}

absl::Status StateKeeper::SetAside(const std::string& path, const absl::Status& why) {
  absl::Status failure = Explained(why, "cannot load " + path);
  if (!absl::IsDataLoss(why)) return failure;
  const std::string kept = path + DamagedSuffix(data_.now.wall);
  absl::Status moved = env_.disk.Rename(path, kept);
  if (!moved.ok()) return Explained(moved, std::string(failure.message()) + "; cannot move it");
  env_.log.Warning({DataEventType::kDamagedFilesSetAside, 1},
                   std::string(failure.message()) +
                       ". This node goes on without the file, which "
                       "is now " +
                       kept + " (see runbook.md#a-file-is-damaged)");
  return moved;
}

absl::Status StateKeeper::LoadMode() {
  const absl::StatusOr<std::string> text = env_.disk.reader().Read(ModePath());
  if (!text.ok()) return absl::IsNotFound(text.status()) ? absl::OkStatus() : text.status();
  const absl::StatusOr<sync_replication::SavedMode> saved = sync_replication::ParseSavedMode(*text);
  if (saved.ok()) loaded_mode_ = *saved;
  return saved.status();
}

bool StateKeeper::SaveMode(const sync_replication::SavedMode& saved) {
  const absl::Status written = env_.disk.WriteAtomically(ModePath(), SavedModeText(saved));
  if (written.ok()) return true;
  env_.log.Warning({DataEventType::kSyncStateSaveFailed},
                   "Cannot save " + ModePath() + ": " + std::string(written.message()) +
                       " (see runbook.md#data-cannot-be-saved)");
  return false;
}

absl::Status StateKeeper::Load() {
  const absl::StatusOr<std::string> text = env_.disk.reader().Read(Path());
  if (absl::Status read = OkIfMissing(text.status(), Path()); !read.ok()) return read;
  const absl::Status state = text.ok() ? store_.Load(*text) : absl::OkStatus();
  if (const absl::Status mode = LoadMode(); !mode.ok()) {
    // Without both files, nothing would show that the shard is synchronous.
    if (!text.ok() || !state.ok()) {
      return absl::DataLossError("cannot load " + ModePath() + ": " + std::string(mode.message()) +
                                 ". Without the file the node starts, and takes the mode from the "
                                 "directive sync-replication");
    }
    if (absl::Status moved = SetAside(ModePath(), mode); !moved.ok()) return moved;
  }
  if (!state.ok()) return SetAside(Path(), state);
  // The last process may have ended before the file's name was on disk.
  if (text.ok()) store_.SaveAgain();
  return absl::OkStatus();
}

const std::string& StateKeeper::boot_id() {
  if (!boot_id_) boot_id_ = env_.process.info().BootId();
  return *boot_id_;
}

uint64_t StateKeeper::aof_name() const {
  return Crc64(0, config_.aof_directory + "/" + config_.aof_name);
}

bool StateKeeper::aof_fails() const {
  return data_.aof.on &&
         (!data_.aof.error.empty() || (aof_outdated() && !append_only_.Facts().last_ok));
}

bool StateKeeper::MayAcknowledge() {
  if (!aof_fails()) return UpdateProof();
  // After a failed append the file still has all that was acknowledged, so its proof stays.
  if (aof_outdated()) UpdateProof();
  return false;
}

bool StateKeeper::UpdateProof() {
  Durability durability = Durability::kNone;
  if (append_only_.current() && data_.aof.error.empty()) {
    durability = append_only_.SyncIfAlways() ? Durability::kSynced : Durability::kWritten;
  }
  GOSSAMER_CHECK(durability != Durability::kSynced || data_.aof.synced >= data_.log.end());
  const CopyProof& stored = store_.state().proof;
  // A proof from before a reboot says nothing about what this kernel has been given.
  const bool outdated = durability != Durability::kNone && stored.boot_id != boot_id();
  const bool holds = store_.PromisesAtMost(durability);
  if (holds && stored.durability == durability && !outdated) return true;
  if (data_.now.mono < next_attempt_) return holds;
  if (store_.SetProof({durability, boot_id(), {}, aof_name()})) return true;
  next_attempt_ = data_.now.mono + Seconds(1);
  return store_.PromisesAtMost(durability);
}

Durability StateKeeper::configured() const {
  if (!data_.aof.on) return Durability::kNone;
  return config_.append_fsync == AppendFsync::kAlways ? Durability::kSynced : Durability::kWritten;
}

void StateKeeper::ReadTermFile(LogTerm* term) {
  const absl::StatusOr<std::string> text = env_.disk.reader().Read(Path() + ".term");
  has_term_file_ = text.ok();
  if (!has_term_file_) return;
  LogTerm read = sync_replication::ParseTermFile(*text, data_.log.end()).value_or(LogTerm());
  const sync_replication::Entry* const entry = store_.Find(read.shard);
  if (entry != nullptr && entry->record.term == read.term) read.primary = entry->record.primary;
  if (term->shard.empty() || read.term > term->term) *term = std::move(read);
}

void StateKeeper::RemoveTermFile() {
  if (std::exchange(has_term_file_, false)) env_.disk.Remove(Path() + ".term");
}

void StateKeeper::OnShutdown() {
  if (store_.state().shard.empty() || data_.loading || !data_.electable()) return;
  // Files whose offset does not count writes could be of any time.
  if (!data_.log.active()) return;
  CopyProof proof = store_.state().proof;
  // The file lacks the last write, which was never acknowledged. A mark that asked for it would
  // override the proof that the file has all the others.
  if (aof_fails() && proof.durability != Durability::kNone) return;
  proof.shutdown = {PositionOf(data_.log), data_.log.last_write_end()};
  store_.SetProof(proof);
}

}  // namespace gossamer::server
