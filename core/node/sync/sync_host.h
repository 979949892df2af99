// A SyncHost connects a data node to synchronous replication (core/sync): it carries the messages,
// sets the CommitGate, and guards the replication links. While the mode is off it only answers as a
// witness. SOURCE: core/sync/README.md. Thread safety: the data lock is held.
#ifndef GOSSAMER_CORE_NODE_SYNC_SYNC_HOST_H_
#define GOSSAMER_CORE_NODE_SYNC_SYNC_HOST_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "core/commands/dispatch/call.h"
#include "core/node/clients/client_table.h"
#include "core/node/replication/primary_link.h"
#include "core/node/replication/replica_links.h"
#include "core/node/sync/slot_handover.h"
#include "core/node/sync/state_keeper.h"
#include "core/node/sync/state_writer.h"
#include "core/node/sync/sync_link.h"
#include "core/sync/participant.h"

namespace gossamer::server {

class SyncHost final : private sync_replication::Participant::Host, private PrimaryLink::Guard {
 public:
  struct Parts {
    ClientTable* clients = nullptr;
    AppendOnlyFile* append_only = nullptr;
    ReplicaLinks* replica_links = nullptr;
    PrimaryLink* primary = nullptr;
    DiscardGate* discards = nullptr;
  };
  // All of them outlive this.
  SyncHost(const ServerConfig& config, DataState* data, const Parts& parts, const Environment& env);

  // ---- The life of the process ----

  // Reads sync.conf. After an error the node must not start.
  absl::Status Start();
  // The data are loaded. The boot ID and the append-only file's name are filled in here.
  absl::Status OnLoaded(sync_replication::LoadedFiles loaded);
  // Says whether it is handling the record of another shard.
  bool witnessing() const { return witnessing_; }
  // Says whether the node was a member of a synchronous shard when sync.conf was written.
  bool has_copy() const { return !participant_.store().state().shard.empty(); }
  // Says whether the mode was on when the last process ended, even if sync.conf is lost.
  bool was_on() const { return keeper_.loaded_mode().mode == sync_replication::Mode::kOn; }
  void NoteFirstStart() { participant_.NoteFirstStart(); }
  void OnShutdown() { keeper_.OnShutdown(); }

  // ---- Turns ----

  // To be called before and after the orders of the cluster member are obeyed.
  void BeforeOrders();
  void AfterOrders();
  // Calls MemberPort::ConfirmPause once the held replies have left, since the end of the term would
  // close their connections.
  void ConfirmPause();
  // The data are about to be discarded.
  void GiveUpCopy() { participant_.GiveUpCopy(); }
  // The data have changed in a way that the replication stream does not show.
  void OnDataReplaced();
  // Returns true once after the commit gate has been turned off. The caller then applies what
  // gossip has decided about slots in the meantime. No requested record is created before that.
  bool TakeFoundAsynchronous() { return std::exchange(found_asynchronous_, false); }
  // To be called in every turn, once the append-only file is written. Returns when the next one is
  // due.
  Instant Step() {
    if (data_.now.mono >= next_watch_) WatchWitnessedShards();
    return active_ || config_.sync.enabled || rechecks_ ? Work() : kNever;
  }

  // ---- Commands (sync_requests.cc, sync_commands.cc) ----

  // Each returns true if it has replied.
  bool OnReplconf(Call& call);
  bool RefuseSync(Call& call) const;
  // Runs a CLUSTER command, or has the member run it.
  CommandReply RunCluster(const ClusterCommand& command, const std::vector<SlotKeys>& keys);

  sync_replication::Status status() const;
  // Returns the replication offset by which this node ranks among its siblings, in either mode.
  int64_t data_offset() const;
  bool qualified() const { return participant_.qualified(); }
  bool DefersToPrimary() const { return participant_.DefersToPrimary(); }
  // Says whether the shard's record decides whether this node may take over.
  bool has_record() const { return active_ && has_copy(); }
  SyncTerm term() const;
  const sync_replication::Participant& participant() const { return participant_; }
  const StateWriter& writer() const { return writer_; }
  // Returns a description of a broken invariant, or an empty string.
  std::string CheckInvariants() const;

 private:
  struct Contact {
    std::unique_ptr<SyncLink> link;
    sync_replication::Participant::Question question;
    // For a member: a lower bound on how far its wall clock is ahead of this node's monotonic
    // clock.
    std::optional<int64_t> clock_offset_ms;
  };

  // The end of the log at a time of the wall clock.
  struct ExpiryMark {
    int64_t offset = -1;
    int64_t unix_ms = 0;
  };

  // A witness's answer that waits for a write of sync.conf.
  struct HeldAnswer {
    uint64_t write = 0;  // as StateWriter counts them
    uint64_t client = 0;
    sync_replication::Answer answer;
  };

  // The state of ConfirmPause's wait for held replies to be sent.
  struct Drain {
    int confirmations = 0;  // MemberPort::ConfirmPause calls still due
    uint64_t round = 0;
    Instant deadline;
  };

  bool Save(const std::string& text) override;
  uint64_t Random() override { return env_.process.Random(); }
  void Notice(const DataEvent& event, const std::string& text) override {
    env_.log.Notice(event, "Sync replication: " + text);
  }
  void Mark(RarePath path) override { data_.Mark(path); }
  bool SaveMode(const sync_replication::SavedMode& saved) override;
  void ProveCopy() override { keeper_.MayAcknowledge(); }
  void TakeOver(bool without_voters) override;
  void ExtendLog(uint64_t stream, int64_t offset, std::string_view commands,
                 const std::string& later_id) override;
  void AdoptTerm(uint64_t stream, const sync_replication::LogPosition& position) override;

  const std::optional<std::string>& claim() const override { return claim_; }
  bool MayAcknowledge() override;
  bool MayTakeOver() const override { return !has_record() || qualified(); }
  bool MustSaveData() const override;
  bool RecordCoversData() const override;
  void OnDataSaved() override { data_.log_term = {}; }

  Instant Work();
  // Logs what the shard lacks, once that has lasted for a second.
  void LogStatus();
  // Returns the variant of a kSyncDegraded event: the facts behind `status.missing`.
  uint64_t DegradationOf(const sync_replication::Status& status) const;
  // Keeps DataState::log_term current, and has the append-only file state it.
  void UpdateLogTerm();
  void SetLogTerm(uint64_t term, const std::string& primary);
  // Starts and ends the full sync that the participant asks for.
  void UpdateCopy();
  void CheckDrain();
  // Says whether the participant has anything to do, and gives it a current view if so.
  bool Activate();
  void RefreshView();
  // Also lets reads go on if a planned failover has stalled.
  void SetSuccessors(std::vector<uint64_t> successors);
  // As DataView::stream.
  uint64_t StreamHash() const;
  sync_replication::DataView ViewOfData();
  // Has the participant act, and applies the result.
  void Advance();
  void KeepUncommitted();
  void UpdateGate();
  // Lets reads pass expirations that cannot commit, once no copy could show those keys again.
  void SpareExpirations();
  void ChangeGate(CommitGate::State state, uint64_t term);
  void LeaveStream();
  void UpdateClaim();
  void TakeAnswers();
  // Rule 19: a restarted copy does not rely on a member whose history differs.
  void CompareHistory(const std::string& node, const sync_replication::Answer& answer);
  void SendRequests();

  void OnRequest(Call& call);
  void OnHeartbeat(const sync_replication::Request& request);
  sync_replication::Answer AnswerTo(const sync_replication::Request& request);
  void AddTail(const sync_replication::Request& request, sync_replication::Answer* answer) const;
  void PruneStore();
  void WatchWitnessedShards();
  void OnWriteEnded(bool saved);
  void OnCopyClaim(Call& call);
  void AmendClusterInfo(std::string* text) const;
  CommandReply RunOperatorCommand(const ClusterCommand& command);
  CommandReply CanRemove(const std::string& node);
  CommandReply AssignSlots(const ClusterCommand& command, const std::vector<SlotKeys>& keys);

  const ServerConfig& config_;
  DataState& data_;
  const Parts parts_;
  const Environment& env_;
  sync_replication::Participant participant_;
  StateKeeper keeper_;
  StateWriter writer_{env_, [this](bool saved) { OnWriteEnded(saved); }};
  bool witnessing_ = false;  // the current change is to another shard's record
  Instant next_watch_;
  std::vector<HeldAnswer> held_answers_;
  SlotHandover handover_;
  bool active_ = false;
  bool found_asynchronous_ = false;
  bool rechecks_ = false;           // active_ must be reevaluated
  std::optional<uint64_t> viewed_;  // DataState::reroutes when the participant last got a view
  Instant next_view_;
  Drain drain_;
  Instant unpaused_at_;        // when no planned failover was last under way
  bool complete_ = true;       // DataState::electable(), when it was last looked at
  bool acknowledges_ = false;  // this node acknowledged its own writes in the last turn
  int64_t own_offset_ = -1;    // the offset that this node's copy acknowledges as leader
  std::vector<sync_replication::ReplicaProgress> replicas_;
  std::optional<std::string> claim_ = "";
  std::optional<uint64_t> followed_term_;
  uint64_t followed_as_ = 0;  // a copy ID
  std::map<std::string, Contact> contacts_;
  bool never_synchronous_ = false;  // as in DataView
  Instant next_log_;
  std::string last_status_;
  std::string logged_status_;
  int64_t uncommitted_from_ = 0;  // lower bound on the first uncommitted offset; outlasts a term
  Instant last_heartbeat_;
  Instant next_history_warning_;
  ExpiryMark expiry_mark_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_SYNC_SYNC_HOST_H_
