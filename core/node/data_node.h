// A DataNode is the data plane of a server: keys, clients, persistence, replication and slot
// migration. It makes every decision, and uses the world only through its Environment. See
// core/node/README.md.
//
// A turn of the host is: AdvanceTo; any number of inputs (Connection, OutboundLink::Owner, Apply,
// Deliver, callbacks of the Disk); Poll; ClientTable::Flush; the writes to the sockets. Thread
// safety: the host serializes all calls with what these headers call the data lock.
#ifndef GOSSAMER_CORE_NODE_DATA_NODE_H_
#define GOSSAMER_CORE_NODE_DATA_NODE_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/commands/dispatch/eviction.h"
#include "core/commands/state/data_state.h"
#include "core/config/server_config.h"
#include "core/node/admin/host_commands.h"
#include "core/node/clients/client_table.h"
#include "core/node/environment/cluster_update.h"
#include "core/node/environment/environment.h"
#include "core/node/memory/active_defrag.h"
#include "core/node/migration/migration_host.h"
#include "core/node/persistence/discard_gate.h"
#include "core/node/persistence/dump_saver.h"
#include "core/node/persistence/snapshot_budget.h"
#include "core/node/replication/data_check_host.h"
#include "core/node/replication/primary_link.h"
#include "core/node/replication/received_snapshot.h"
#include "core/node/replication/replica_links.h"
#include "core/node/sync/loading_replicas.h"
#include "core/storage/append_only_file.h"
#include "core/storage/start_loader.h"
#include "core/sync/state/status.h"

namespace gossamer::server {

class SyncHost;

class DataNode {
 public:
  // The configuration outlives the node, which changes it for CONFIG SET and REPLICAOF.
  DataNode(ServerConfig* config, const Environment& env);
  ~DataNode();
  DataNode(const DataNode&) = delete;
  DataNode& operator=(const DataNode&) = delete;

  // Reads the users, and begins to load the data of the last process. Poll continues that, and
  // calls Process::OnLoaded at the end.
  absl::Status Start();
  // Serves keys from now on. Until then clients get a LOADING error. Returns false if its files are
  // damaged and no other node can repair them; it has then called Process::OnLoaded with the error.
  bool Open();
  // Begins an orderly shutdown, which ends in Process::Exit. If the data cannot be saved, the node
  // goes on and calls `refused`, which may be null.
  void RequestShutdown(const ShutdownMode& mode, std::function<void()> refused);
  // Closes all connections. Only Stop may follow.
  void Disconnect();
  // Saves what is left. No call may follow.
  void Stop();

  // Sets the time that commands see, unless it is later already.
  void AdvanceTo(const Now& now) {
    if (!data_.Has(Bug::kStaleClock) || now.mono >= next_cron_) AdvanceTime(now, &data_.now);
  }
  void Apply(const ClusterUpdate& update);
  // Hands messages of other nodes' clients to the subscribers here. `after_gap`: earlier ones were
  // dropped, so the subscribers are disconnected first to let them know.
  void Deliver(std::span<const ChannelMessage> messages, bool after_gap);
  // Runs what is due and a slice of the background work. Returns when the next turn is due at the
  // latest.
  Instant Poll();
  // Says whether commands have given Poll something to send to replicas since the last call.
  bool TakePollWanted() {
    const bool grew = std::exchange(polled_until_, data_.log.end()) != data_.log.end();
    const CommitGate& gate = data_.commit;
    if (gate.poll_wanted || (gate.holds() && (grew || gate.round_wanted))) return true;
    return !data_.followers.empty() && (grew || data_.acknowledgement_wanted);
  }
  // Fetches what every turn reads into the CPU cache, for a host that runs many nodes.
  void Prefetch() const;
  // How many ready connections the host had better serve before the next Poll.
  int connections_per_turn() const;

  ClientTable& clients() { return clients_; }
  const ClientTable& clients() const { return clients_; }
  const DataState& data() const { return data_; }
  // Notifies `observer` of every change of a key, for as long as the node lives.
  void Observe(Keyspace::Observer* observer) { data_.keys.Observe(observer, true); }
  DataStatus status() const;
  sync_replication::Status sync_status() const;
  // True while keys of other shards' slots wait for a backup.
  bool holds_lost_slots() const { return discards_.holds_slots(); }
  const SyncHost& sync() const { return *sync_; }
  // For a host that begins with a formed cluster: this node has never run before, so with
  // sync-replication it creates its shard's record although it owns slots.
  void NoteFirstStart();
  // DEBUG RESTART has caused the exit.
  bool restarts() { return commands_.shutdown().restarts(); }
  // Returns a description of a broken invariant of any part, or an empty string. The invariants
  // hold at the end of a turn. It changes nothing, and is too costly for every turn of a server.
  std::string CheckInvariants() const;

 private:
  // Loads a little of the files. Returns when it wants to go on; nothing once all is loaded.
  std::optional<Instant> LoadSome();
  // Begins again with the RDB file if that is newer than the loaded files. Returns whether it has.
  absl::StatusOr<bool> TurnToSnapshot();
  // Returns `status` unless it reports damage, which this node then waits to have repaired.
  absl::Status AwaitRepair(absl::Status status);
  // Follows that wait. Returns false if it has ended with neither a repair nor an accepted loss.
  bool StepRepair();
  // Says whether the loaded files are damaged, have failed or foreign writes, or are another
  // shard's.
  bool HasDoubtfulFiles() const;
  // Says whether partial syncs may rely on the loaded append-only file.
  bool HasExactStream(const std::optional<ShutdownMarker>& marker) const;
  // Has the replication log go on where the loaded files end.
  void ContinueLog(const std::optional<ShutdownMarker>& marker);
  void KeepSnapshotIfAhead();
  absl::Status EndLoading();
  // To be called after the last save.
  void RecordShutdown();
  Instant Work();
  // Runs `step` once, and again while it returns true and the credit lasts. Returns its last
  // result.
  bool RepeatOnCredit(absl::FunctionRef<bool()> step);
  void SettleSlots();
  void DropDepartedKeys();
  void Cron();
  void ExpireKeys();
  // Each does a little, and returns whether there is more to do.
  bool EvictKeys();
  bool ReleaseMemory();
  bool FreeKeys();
  // Sends keyspace notifications and invalidations for changes that no command has made.
  void NotifyClients();
  void NoteLatency(std::string_view event, Instant began);
  void PublishStatus();

  void Obey(const order::Route& route);
  void Obey(const order::ServeUntil& lease) { data_.lease_end = lease.lease_end; }
  void Obey(const order::DataCheck& check) { data_check_.Update(check); }
  void Obey(const order::Follow& follow);
  void Obey(const order::StopFollowing& /*stop*/) { primary_.Stop(); }
  void Obey(const order::Promote& promote);
  void Obey(const order::PauseWrites& pause);
  void Obey(const order::ConfirmPause& confirm);
  void Obey(const order::DropSlots& drop);
  void Obey(const order::FlushData& flush);

  ServerConfig& config_;
  const Environment env_;
  DataState data_;
  HostCommands commands_{&config_, env_};
  AppendOnlyFile append_only_{config_, &data_, &env_.disk};
  ClientTable clients_{config_, &data_, &commands_, &append_only_, env_};
  std::unique_ptr<StartLoader> loader_;  // while the data of the last process are loaded
  DumpSaver saver_{config_, &data_, &append_only_, env_};
  DiscardGate discards_{config_, &data_, &saver_, env_};
  SnapshotBudget budget_{&data_, &env_.log};
  ReplicaLinks replica_links_{config_, &data_, &clients_, env_};
  ReceivedSnapshot received_{config_, &data_, &saver_, &append_only_, env_};
  PrimaryLink primary_{config_, &data_, &commands_, &received_, &append_only_, &discards_, env_};
  DataCheckHost data_check_{config_, &data_, &primary_, &discards_, env_};
  LoadingReplicas loading_replicas_{config_, data_, env_};
  MigrationHost migrations_{&data_, &commands_, &clients_, env_};
  ActiveDefrag defrag_{config_.defrag, &data_.keys, env_};
  const std::unique_ptr<SyncHost> sync_;
  absl::Status damage_;  // of the files, until the data are complete again
  Instant next_set_aside_;
  std::string loaded_id_;  // the new replication ID of the loaded data
  ExpiryWalk expiry_;
  Instant work_due_;
  Instant next_cron_;
  Instant next_second_;
  std::optional<Instant> over_limit_at_;    // the last turn, if it left the data above maxmemory
  std::optional<int64_t> old_sync_offset_;  // see DataFacts::from_old_sync
  std::optional<SlotSet> claimable_slots_;  // from a promotion until SettleSlots
  int64_t polled_until_ = 0;                // an offset in the replication stream
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_DATA_NODE_H_
