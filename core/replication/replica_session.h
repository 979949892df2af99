// ReplicaSession: the replica's end of one replication connection, from the first PING to the
// command stream.
//
// What the stream carries, a dump and commands, goes to a ReplicationSink; without one the session
// keeps count and discards it. It does no I/O and reads no clock: bytes go in, bytes come out. What
// the primary sends is never trusted; an error ends the session and says why. SOURCE: Valkey 9.1,
// replication.c syncWithPrimary() and readSyncBulkPayload(). Thread safety: none.
#ifndef GOSSAMER_CORE_REPLICATION_REPLICA_SESSION_H_
#define GOSSAMER_CORE_REPLICATION_REPLICA_SESSION_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "core/replication/history_checksum.h"
#include "core/resp/request_parser.h"

namespace gossamer {

// A position in a replication stream: the bytes of the stream up to `offset` are known.
struct ReplicationPosition {
  std::string id;  // empty: none
  int64_t offset = 0;
};

// Capabilities of REPLCONF capa that only Gossamer knows. SOURCE: core/cluster/FAILOVER.md, "A
// primary that restarts". The replica saves its data to a separate file if PSYNC is refused with
// kNewerDataError.
inline constexpr std::string_view kSavesNewerData = "save-newer-data";
// A restarted primary asks for the data of its own replica, whose link is down.
inline constexpr std::string_view kCopiesReplica = "copy-from-replica";
// Followed by another replication ID under which the offset of PSYNC is the same position.
inline constexpr std::string_view kOtherIdPrefix = "also-id:";
// Followed by a replication ID that the replica has left while it followed this primary.
inline constexpr std::string_view kLeftIdPrefix = "left-id:";
// The replica has its data from the node to which it is connecting again.
inline constexpr std::string_view kHasFollowed = "has-followed";
// The replica can load sets whose members expire.
inline constexpr std::string_view kTakesExpiringSets = "expiring-sets";
// The replica wants the primary's lineage (stored_position.h), which ends with its present stream.
// The reply is kLineageReply and that text, where other primaries say OK.
inline constexpr std::string_view kWantsLineage = "lineage";
inline constexpr std::string_view kLineageReply = "LINEAGE ";
inline constexpr std::string_view kNewerDataError =
    "NEWERDATA This primary restarted without writes that the replica has";

// Followed by the HistoryChecksum at the offset of PSYNC. The primary refuses with
// kOtherHistoryError, or adds its own to the reply CONTINUE.
inline constexpr std::string_view kHistoryPrefix = "history:";
inline constexpr std::string_view kOtherHistoryError =
    "DIVERGED The checksum of this replica's history differs from the primary's";
// The last option of REPLCONF ACK, followed by the replica's HistoryChecksum.
inline constexpr std::string_view kHistoryOption = "history";

// The REPLCONF option by which a replica names its shard, term and copy. SOURCE:
// core/sync/README.md, "Replication".
inline constexpr std::string_view kSyncCopyOption = "sync-copy";

// What a primary says on the second connection of a dual-channel sync, before the snapshot.
struct SnapshotOffer {
  ReplicationPosition position;
  uint64_t client_id = 0;  // of that connection, at the primary
};

// A ReplicationSink takes what a primary sends. An error ends the session.
class ReplicationSink {
 public:
  // A snapshot follows, which is the data at this position.
  virtual absl::Status OnDumpBegin(const ReplicationPosition& position) = 0;
  virtual absl::Status OnDump(std::string_view bytes) = 0;
  virtual absl::Status OnDumpEnd() = 0;
  // The commands go on from where the sink is, possibly under a new replication ID.
  virtual void OnContinue(const std::string& history) = 0;
  // Takes bytes of commands, and appends what is to be answered to *out.
  virtual absl::Status OnCommands(std::string_view bytes, std::string* out) = 0;
  // The end of the last whole command.
  virtual int64_t offset() const = 0;
  // Up to where the data is on this node's disk; nothing if it keeps no append-only file.
  virtual std::optional<int64_t> synced() const { return std::nullopt; }
  // The sink has not finished with the bytes of the snapshot, and goes on in OnDump("").
  virtual bool behind() const { return false; }

 protected:
  ~ReplicationSink() = default;
};

// REPLCONF ACK with what the sink has.
std::string AckOf(const ReplicationSink& sink, const std::optional<HistoryChecksum>& history = {});

class ReplicaSession {
 public:
  struct Options {
    uint16_t listening_port = 0;
    std::string user = {};  // empty: the default user
    std::string password = {};
    ReplicationPosition position = {};  // from where a partial sync is tried
    // In the cluster, of a replica that can take over; else empty.
    std::string node_id = {};
    // The primary is asked to become one by this request: it is a replica of this node still.
    bool hand_over = false;
    ReplicationSink* sink = nullptr;   // outlives the session
    std::string_view capability = {};  // one more for REPLCONF capa; a constant
    std::string announced_host = {};   // empty: the primary takes that of the connection
    // The value of kSyncCopyOption, which the primary has to accept; empty: none.
    std::string sync_copy = {};
    std::vector<std::string> other_ids = {};      // that name `position` too
    std::vector<std::string> left_ids = {};       // see kLeftIdPrefix
    std::optional<HistoryChecksum> history = {};  // at `position`
    bool has_followed = false;
    bool wants_lineage = false;
    // The primary may send a snapshot on a second connection: see awaits_offer().
    bool dual_channel = false;
    // This session is the handshake of such a connection, and ends with offer().
    bool asks_for_offer = false;
    // The names of the algorithms with which the primary may compress; constants. If there are any,
    // the first bytes of the command stream go to TakeRest, so that the owner can expand them.
    std::vector<std::string_view> compressions = {};
  };

  explicit ReplicaSession(const Options& options);

  // What to send first.
  std::string Hello() const;
  // Takes bytes of the primary and appends the answers to *out. After an error the connection is to
  // be closed. FailedPrecondition: the primary refuses PSYNC. While the sink is behind(), a call
  // without bytes lets it go on.
  absl::Status Feed(std::string_view bytes, std::string* out);

  // The stream flows: position() is known.
  bool streaming() const { return stage_ == Stage::kStream; }
  // What an INFO shows while a payload comes.
  bool receiving_payload() const;
  // The primary has accepted PSYNC, and sends keepalives until it can start a snapshot.
  bool queued() const { return queued_; }
  // With a sink the offset is the sink's to know.
  const ReplicationPosition& position() const { return position_; }
  // The answer to kWantsLineage; empty if the primary gave none.
  const std::string& lineage() const { return lineage_; }
  // The primary's checksum at the start of a partial sync, if it gave one.
  const std::optional<HistoryChecksum>& history() const { return history_; }
  // The primary shuts down and asked this replica to take over. True once per request.
  bool TakeFailoverRequest() { return std::exchange(failover_requested_, false); }
  // REPLCONF ACK with the position, due once per second while streaming.
  std::string Ack() const;

  // A dual-channel sync. While awaits_offer(), the owner runs a second session until that has an
  // offer(), and sends what Accept returns. Once receiving_payload(), it feeds this session the
  // bytes of the second connection, and keeps those of the first until streaming().
  bool awaits_offer() const { return stage_ == Stage::kAwaitsOffer; }
  const std::optional<SnapshotOffer>& offer() const { return offer_; }
  // REQUIRES: awaits_offer().
  std::string Accept(const SnapshotOffer& offer);
  // Returns the bytes that followed the offer or the primary's consent to it, and commands that
  // Feed has not passed on.
  std::string TakeRest() { return std::exchange(rest_, {}); }

  // The size of the snapshot, or 0 if the primary has not told it, and how much of it has come.
  uint64_t payload_bytes() const { return payload_bytes_; }
  uint64_t received_bytes() const { return received_bytes_; }

 private:
  enum class Stage : uint8_t {
    kPing,
    kAuth,
    kReplconf,  // replies that are read and not looked at
    kSync,      // the answer to PSYNC
    kAwaitsOffer,
    kClientId,       // the answer to REPLCONF set-rdb-client-id
    kOfferedSync,    // the answer to PSYNC from the offered position
    kOffered,        // the end of a session that asks for an offer
    kPayloadHeader,  // `$<length>` or `$EOF:<mark>`
    kPayloadSized,
    kPayloadMarked,
    kStream,
    kPayloadReceived,  // but the sink is behind
  };
  static constexpr size_t kMarkBytes = 40;

  // Takes what it can from the front of *bytes.
  absl::Status Step(std::string_view* bytes, std::string* out);
  bool TakeLine(std::string_view* bytes, std::string* line);
  absl::Status OnLine(const std::string& line, std::string* out);
  absl::Status OnSyncReply(const std::string& line);
  absl::Status OnOffer(const std::string& line);
  absl::Status OnOfferedSyncReply(const std::string& line);
  absl::Status OnReplconfReply(const std::string& line, std::string* out);
  std::string Psync() const;
  absl::Status OnPayloadHeader(const std::string& line);
  absl::Status TakeSized(std::string_view* bytes, std::string* out);
  absl::Status TakeMarked(std::string_view* bytes, std::string* out);
  absl::Status TakeDump(std::string_view bytes);
  absl::Status TakeStream(std::string_view* bytes, std::string* out);
  bool AsksForFailover(const std::vector<std::string>& words) const;
  absl::Status StartStream(std::string* out);

  Options options_;
  Stage stage_ = Stage::kPing;
  size_t replconfs_left_ = 0;  // to be answered
  ReplicationPosition position_;
  std::string line_;  // of a reply, so far
  uint64_t payload_left_ = 0;
  std::string mark_;  // ends a payload of unknown length
  std::string tail_;  // the payload's latest bytes, as many as the mark has at most
  RequestParser stream_;
  bool failover_requested_ = false;
  bool queued_ = false;
  std::string lineage_;
  std::optional<HistoryChecksum> history_;
  std::optional<SnapshotOffer> offer_;
  std::string rest_;
  uint64_t payload_bytes_ = 0;
  uint64_t received_bytes_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_REPLICATION_REPLICA_SESSION_H_
