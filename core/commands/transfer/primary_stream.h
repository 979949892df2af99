// A PrimaryStream applies a primary's data to this node: an RDB snapshot, then the command stream.
//
// The old data are served until the snapshot is complete, and then replaced as a whole. Commands
// run as they come and enter this node's own log byte for byte, so that it can continue the stream
// after a promotion. What cannot be loaded or applied is an error that ends the link: the offset
// stays before it, and FollowedPrimary::error bars the node from elections until it is in sync
// again. SOURCE: Valkey 9.1, replication.c readSyncBulkPayload() and networking.c
// processInputBuffer(). Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_TRANSFER_PRIMARY_STREAM_H_
#define GOSSAMER_CORE_COMMANDS_TRANSFER_PRIMARY_STREAM_H_

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/commands/dispatch/dump_loader.h"
#include "core/commands/state/command_host.h"
#include "core/commands/state/data_state.h"
#include "core/commands/state/session.h"
#include "core/commands/util/command_stream.h"
#include "core/replication/replica_session.h"

namespace gossamer {

class PrimaryStream final : public ReplicationSink {
 public:
  // `node_id`: this node's in the cluster. Both pointers outlive the stream.
  PrimaryStream(DataState* data, CommandHost* host, std::string node_id);

  absl::Status OnDumpBegin(const ReplicationPosition& position) override;
  absl::Status OnDump(std::string_view bytes) override;
  absl::Status OnDumpEnd() override;
  void OnContinue(const std::string& history) override;
  absl::Status OnCommands(std::string_view bytes, std::string* out) override;
  int64_t offset() const override;
  std::optional<int64_t> synced() const override;

  // To be called after OnDumpBegin. The keys of this snapshot are only validated, and OnDumpEnd
  // leaves the node without keys: the caller has to load them.
  void SkipKeys();
  // Has OnCommands ignore its bytes. A primary would log the commands a second time.
  void SkipCommands() { skips_commands_ = true; }
  // Returns the error that OnDumpEnd would, and leaves the data as they are.
  absl::Status CheckDump();
  // Records that the snapshot cannot be loaded for that reason, and returns an error.
  absl::Status RejectDump(const absl::Status& why);
  // Has the host free the keys of a snapshot that will not be completed.
  void DiscardSnapshot();
  // The session in which the primary's commands run.
  Session& session() { return session_; }
  // Restores the importing and migrating slot states from the snapshot. Call it periodically,
  // because this node may not yet know the other node of a migration.
  void OpenSlots();
  // The primary shuts down and asked this replica to take over. True once per request.
  bool TakeFailoverRequest() { return std::exchange(failover_requested_, false); }
  // Returns and clears the description of what could not be loaded or applied.
  std::string TakeProblem() { return std::exchange(problem_, {}); }
  // Returns and clears the last replicated command that failed without closing the link, with its
  // error.
  std::string TakeFailure() { return std::exchange(failure_, {}); }
  // Returns whether the incoming snapshot has the same replication ID as the current data.
  bool same_history() const { return position_.id == data_.log.id_to_follow(); }
  // Says whether the last snapshot came with a HistoryChecksum.
  bool has_history() const { return has_history_; }

 private:
  struct Unlogged {
    std::string bytes;
    bool for_replicas = false;  // propagate to replicas but not to the append-only file
  };

  void Log(std::string_view bytes, bool for_replicas);
  // Records why this node is out of sync, and returns that as an error.
  absl::Status Reject(std::string why);
  // The same where the data no longer match any offset, so that only a full sync helps.
  absl::Status Diverge(std::string why);
  // Checks that the snapshot is complete, and replaces *libraries with its functions.
  absl::Status EndDump(FunctionLibraries* libraries);
  // Starts the command stream at the data set's current replication position.
  void Begin();
  absl::Status Apply(std::span<const std::string_view> words);
  // Runs a command, or answers one that is meant for the connection.
  absl::Status Run(std::span<const std::string_view> words, std::string* out);

  DataState& data_;
  CommandHost& host_;
  const std::string node_id_;
  Session session_;
  // State while a snapshot is being received.
  ReplicationPosition position_;
  std::unique_ptr<Keyspace> keys_;
  std::unique_ptr<DumpLoader> loader_;
  std::shared_ptr<RdbSink> validator_;  // see SkipKeys
  std::unique_ptr<RdbReader> reader_;

  std::vector<OpenSlotFact> open_slots_;  // slot states not yet applied here
  CommandStream commands_;
  // The transaction that has not ended. The log has only what has run, so that a new link, a dump,
  // or this node as a primary can go on from its end.
  std::vector<Unlogged> unlogged_;
  bool skips_commands_ = false;
  bool has_history_ = false;
  bool failover_requested_ = false;
  std::string problem_;
  std::string failure_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TRANSFER_PRIMARY_STREAM_H_
