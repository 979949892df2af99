// A StateKeeper keeps sync.conf: it reads the file, and works out which proof of its
// data a node can give there. SOURCE: core/sync/README.md, "Restarts". Thread safety: the data lock
// is held.
#ifndef GOSSAMER_CORE_NODE_SYNC_STATE_KEEPER_H_
#define GOSSAMER_CORE_NODE_SYNC_STATE_KEEPER_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "core/commands/state/data_state.h"
#include "core/config/server_config.h"
#include "core/node/environment/environment.h"
#include "core/storage/append_only_file.h"
#include "core/sync/state/store.h"
#include "core/sync/state/view.h"

namespace gossamer::server {

// Returns where a node with that configuration keeps the file.
std::string SyncConfPath(const ServerConfig& config);

class StateKeeper {
 public:
  // All of them outlive this.
  StateKeeper(const ServerConfig& config, const DataState& data, AppendOnlyFile* append_only,
              sync_replication::Store* store, const Environment& env);

  // Gives the store the file, if there is one. A damaged file is set aside, and counts as lost.
  absl::Status Load();
  // The mode that Load has found.
  const sync_replication::SavedMode& loaded_mode() const { return loaded_mode_; }
  // Logs a failure, and returns false.
  bool SaveMode(const sync_replication::SavedMode& saved);
  const std::string& boot_id();
  // As CopyProof::aof_name.
  uint64_t aof_name() const;

  // Says whether this node may acknowledge all of its log, since the file promises nothing that
  // does not hold for it. It improves the proof where it can. The append-only file should be
  // written first, or there is none.
  bool MayAcknowledge();
  // Says whether the append-only file is on and cannot be written. Then nothing is acknowledged.
  bool aof_fails() const;
  // Says whether the append-only file is on, but has other data or is untrusted until a rewrite.
  bool aof_outdated() const { return data_.aof.on && data_.aof.synced == INT64_MIN; }
  // What `appendonly` and `appendfsync` ask for.
  sync_replication::Durability configured() const;

  // Releases 0.4.0 and 0.5.0 keep the term of the data in sync.conf.term. This raises *term to it.
  void ReadTermFile(LogTerm* term);
  // To be called once the data files have to state their term themselves.
  void RemoveTermFile();
  // To be called after the last save of the data.
  void OnShutdown();

 private:
  // Returns an error unless `why` is damage, and the file could be renamed.
  absl::Status SetAside(const std::string& path, const absl::Status& why);
  absl::Status LoadMode();
  bool UpdateProof();
  std::string ModePath() const { return StoredPath(config_, config_.nodes_conf + ".mode"); }
  std::string Path() const { return SyncConfPath(config_); }

  const ServerConfig& config_;
  const DataState& data_;
  AppendOnlyFile& append_only_;
  sync_replication::Store& store_;
  const Environment& env_;
  std::optional<std::string> boot_id_;
  bool has_term_file_ = false;
  sync_replication::SavedMode loaded_mode_;
  Instant next_attempt_;  // after a failure
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_SYNC_STATE_KEEPER_H_
