// A PrimaryLink keeps a replica in sync with its primary: it connects and applies what it receives.
//
// An established link that fails is reconnected immediately; failed attempts are retried every
// second until stopped. After data that this node could not load or apply the pauses grow, as each
// attempt costs the primary a snapshot. Thread safety: the DataLock is held.
#ifndef GOSSAMER_CORE_NODE_REPLICATION_PRIMARY_LINK_H_
#define GOSSAMER_CORE_NODE_REPLICATION_PRIMARY_LINK_H_

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/time.h"
#include "core/commands/transfer/primary_stream.h"
#include "core/config/server_config.h"
#include "core/node/environment/environment.h"
#include "core/node/persistence/discard_gate.h"
#include "core/node/replication/received_snapshot.h"
#include "core/node/replication/snapshot_channel.h"
#include "core/replication/replica_session.h"
#include "core/storage/append_only_file.h"

namespace gossamer::server {

class PrimaryLink final : private OutboundLink::Owner, private SnapshotChannel::Receiver {
 public:
  // A Guard is what synchronous replication asks of the link.
  class Guard {
   public:
    // Returns the value of kSyncCopyOption: empty for asynchronous replication, and nothing while
    // this node may follow no primary. A link ends as soon as it changes.
    virtual const std::optional<std::string>& claim() const = 0;
    // Is called before every message to the primary. After false nothing is sent.
    virtual bool MayAcknowledge() = 0;
    virtual bool MayTakeOver() const = 0;
    // True if the primary may lack acknowledged writes of this node. The link then saves the data
    // to a separate RDB file and calls OnDataSaved before it connects.
    virtual bool MustSaveData() const = 0;
    virtual void OnDataSaved() = 0;
    // True if the primary's record shows that it has all writes that this node has acknowledged.
    virtual bool RecordCoversData() const = 0;

   protected:
    ~Guard() = default;
  };

  struct Transfer {
    int64_t began_s = 0;       // Unix time
    uint64_t total_bytes = 0;  // 0 if the primary has not told it
    uint64_t read_bytes = 0;
    Duration silence;
    bool keeps_serving = false;  // it goes to disk, and the old data are served meanwhile
  };

  // All of them outlive the link.
  PrimaryLink(const ServerConfig& config, DataState* data, CommandHost* host,
              ReceivedSnapshot* received, AppendOnlyFile* append_only, DiscardGate* discards,
              const Environment& env);
  ~PrimaryLink() override;

  // To be called before Follow. The guard outlives all other calls.
  void SetGuard(Guard* guard) { guard_ = guard; }
  // Begins the link again if the guard's claim has changed.
  void CheckClaim();

  // Follows the primary that the cluster member or the configuration names. With `full_sync` the
  // present data are of no use.
  void Follow(bool full_sync);
  // Records where the primary was last known; see ServerConfig::dials_lost_address.
  void NoteAddress(const Endpoint& address) { last_address_ = address; }
  // An operator has chosen the primary, whose data may therefore replace the present ones.
  void PermitFullSync(const std::string& primary_id) { chosen_ = NodeName::Parse(primary_id); }
  // Has a restarted primary load a snapshot of that node, or else of the replica that the member
  // names. The commands after the snapshot are ignored. Lasts until Stop or Follow.
  void CopyFromReplica(const std::optional<NodeName>& source = std::nullopt);
  // Runs more of the stream that this node followed until its promotion, which continues under the
  // replication ID `id`. REQUIRES: the node has logged nothing since. If a command fails, the data
  // are no longer complete.
  void ApplyTail(std::string_view id, std::string_view commands);
  // Marks the next node to be followed as a replica of this one, which is asked to take over (PSYNC
  // FAILOVER).
  void AskToTakeOver() {
    hand_over_ = true;
    refused_ = false;
  }
  // Returns whether that replica refused to take over.
  bool refused() const { return refused_; }
  // Ends the connection, if there is one, and begins another.
  void Reconnect();
  // Reconnects if nothing was received for `time`. A snapshot is given up only after a partition,
  // since its sender may also be slow.
  void ReconnectIfSilent(Duration time, bool after_partition);
  // Sends an acknowledgement now, if the link is up.
  void Acknowledge();
  // Ends the link; the data stay, and a load goes on.
  void Stop();

  // To be called now and then.
  void Tick();
  // To be called in every turn. Returns when the next one is due.
  Instant Step();
  // Loads the remaining keys of a full sync, if any, for an event that cannot wait for them.
  void FinishLoading();

  // The log continues the primary's stream, although the keys may still be loading.
  bool streaming() const { return session_ && session_->streaming(); }
  bool up() const { return streaming() && !data_.loading_sync; }
  // The link is up, but writes that arrived during the full sync are not applied yet.
  bool applies_buffer() const {
    return up() && !held_.empty() && data_.log.end() < buffered_until_;
  }
  // True from Follow until Stop, whatever the state of the connection.
  bool following() const { return following_; }
  bool awaits_backup() const { return awaited_.has_value(); }
  const SyncLoader* loader() const { return received_.loader(); }
  const std::string& disk_error() const { return received_.disk_error(); }
  // The last attempt failed because the other node was loading its data.
  bool peer_loading() const { return peer_loading_; }
  // Returns the link as CLIENT LIST shows it, or null unless it is up.
  Session* session();
  // Bytes of the stream that are buffered until a pause, a transfer or a load ends, and the most
  // that there have been.
  size_t held_bytes() const { return held_bytes_; }
  size_t most_held_bytes() const { return most_held_bytes_; }
  // Describes the last snapshot of this connection.
  Transfer transfer() const;
  // Returns whether the current data belong to another shard.
  bool foreign() const { return full_sync_ && !copies_; }
  bool copies() const { return copies_; }
  bool loading() const { return session_ && session_->receiving_payload(); }
  // The other node is alive, and will start a snapshot when its current one has ended.
  bool queued() const {
    return session_ && (session_->queued() || channel_.queued()) &&
           data_.now.mono - heard_ < Seconds(2);
  }
  // Like loading(), but only if the current data have the same replication ID as the snapshot.
  bool reloading() const { return loading() && stream_->same_history(); }
  // Returns when the last byte came from the primary while the link is up, else when it went down;
  // long ago if it was never up.
  Instant fresh() const { return up() ? heard_ : down_since_; }

 private:
  // Why the link is closed.
  enum class Cause : uint8_t {
    kKilled,
    kSilent,
    kLost,
    kNewTerm,
    kCannotConnect,
    kRejected,
    kCannotAcknowledge,
    kTimeout,
    kOtherCompression
  };

  struct Primary {
    std::string host;  // a name or an address; empty while it is not known
    uint16_t port = 0;
    std::string node_id;  // this replica's own
    NodeName name = {};   // of the primary
  };

  void OnConnected() override;
  bool WantsInput() override;
  void OnBytes(std::string_view bytes) override;
  void OnWritable() override { Write(""); }
  void OnLost(const std::string& why) override;

  // A dual-channel sync: see primary_link_dual.cc.
  void OnChannelAlive() override { heard_ = data_.now.mono; }
  void OnOffer(const SnapshotOffer& offer) override { Write(session_->Accept(offer)); }
  bool HasRoomForSnapshot() const override {
    return !received_.waits_for_disk() && !received_.behind();
  }
  void OnSnapshotBytes(std::string_view bytes) override;
  void OnChannelRefused(const std::string& why) override;
  void OnChannelLost(const std::string& why) override;
  // Opens or closes the second connection as the session needs it. Returns false after a failure.
  bool FollowSession();
  size_t MaxHeldBytes() const;

  // Compression: see primary_link_compression.cc.
  // To be called once the first connection has reached its commands. It holds those that the
  // session has kept back.
  void BeginCommands();
  // Returns the next uncompressed bytes of the first connection, or none after it has ended a
  // damaged one.
  std::string_view Expand(std::string_view bytes);
  // Goes on with bytes that have arrived. Returns false if there was nothing to do.
  bool ExpandSome();
  bool HasOtherCompression() const;

  void Begin(bool full_sync);
  Primary FindPrimary() const;
  void Connect();
  ReplicaSession::Options SessionOptions() const;
  bool HasRoom() const;
  // Returns why the present data may go when this node leaves their shard.
  DiscardReason ReasonToLeave() const;
  DiscardReason ReasonToReplace() const;
  Loss LossBy(const ReplicationPosition& snapshot) const;
  ReceivedSnapshot::Verdict Judge(const ReplicationPosition& snapshot,
                                  ReceivedSnapshot::Contents contents);
  // The primary has refused PSYNC with kNewerDataError.
  void OnNewerData();
  // The same with kOtherHistoryError.
  void OnOtherHistory();
  // Asks the gate. After a refusal the link stays closed until the gate agrees.
  bool MayReplaceData(DiscardReason reason, Loss loss);
  // Returns what a cluster node adds to REPLCONF capa; it may be empty.
  std::string_view Capability() const;
  // Takes the uncompressed bytes of the first connection, or holds them.
  void Pass(std::string_view bytes);
  // Processes bytes received from the primary.
  void Take(std::string_view bytes);
  // Drops the current data to make room for the incoming snapshot.
  void DropData();
  // Says that the commands of the stream have to wait.
  bool holds() const;
  // Says that commands have arrived which are not applied yet.
  bool has_commands() const { return !held_.empty() || (commands_ && commands_->behind()); }
  void TakeHeld();
  // Ends the connection and drops what is held. Another attempt follows.
  void Disconnect(Cause cause, const std::string& why,
                  absl::StatusCode code = absl::StatusCode::kOk);
  void Hold(std::string_view bytes);
  Instant Load(bool all);
  void NoteInSync();
  // Delays the next attempt, longer each time.
  void BackOff();
  void Write(std::string_view bytes);
  void OnRejected(const absl::Status& why);
  void OnRefusedData(const std::string& problem);
  void End();

  const ServerConfig& config_;
  DataState& data_;
  CommandHost* host_;
  ReceivedSnapshot& received_;
  AppendOnlyFile& append_only_;
  DiscardGate& discards_;
  const Environment& env_;
  Log& log_;
  const std::unique_ptr<OutboundLink> link_;
  SnapshotChannel channel_{&env_.dialer, this};
  Primary dialed_;  // by the last attempt
  Guard* guard_ = nullptr;
  std::optional<std::string> claim_ = "";        // Guard::claim() of the link or the last attempt
  bool has_synced_ = false;                      // with the primary of the last Follow()
  DiscardReason permit_ = DiscardReason::kNone;  // for the next full sync
  std::optional<Loss> awaited_;                  // while the link waits for the gate
  std::optional<NodeName> chosen_;               // by an operator, until a sync has succeeded
  std::optional<NodeName> source_;               // as in CopyFromReplica
  Endpoint last_address_;
  bool following_ = false;
  bool full_sync_ = false;
  bool copies_ = false;
  bool hand_over_ = false;
  bool refused_ = false;
  bool knows_fork_ = false;  // with a primary that has replied kNewerDataError
  bool differs_ = false;     // from kOtherHistoryError until the data are saved
  bool peer_loading_ = false;
  bool reading_stopped_ = false;
  Duration pause_after_problem_ = Seconds(1);
  Instant last_problem_;
  std::unique_ptr<PrimaryStream> stream_;
  std::optional<ReplicaSession> session_;
  Compression announced_ = Compression::kNone;  // the strongest one, on this connection
  std::optional<Decompressor> commands_;        // if one was announced, once the commands begin
  std::string expanded_;                        // the last piece from commands_
  std::string out_;
  std::deque<std::string> held_;  // buffered stream; one piece is applied per turn
  size_t held_bytes_ = 0;
  size_t most_held_bytes_ = 0;
  bool buffers_ = false;  // from the start of a dual-channel transfer until held_ is applied
  bool channel_refused_ = false;  // since the last sync
  int64_t transfer_began_s_ = 0;
  std::optional<Instant> full_sync_began_;  // until the link is up
  int64_t buffered_until_ = 0;  // the offset where the buffer ended when the last sync did
  Instant next_try_;
  Instant next_ack_;
  Instant opened_;
  Instant heard_;
  Instant down_since_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_REPLICATION_PRIMARY_LINK_H_
