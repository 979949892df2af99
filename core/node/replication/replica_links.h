// ReplicaLinks sends this node's data to its replicas: an RDB snapshot, then the command stream.
//
// A replica is a client that sent PSYNC. One snapshot serves all waiting replicas. Commands keep
// running while it is sent, and are kept in the replication log. SOURCE: Valkey 9.1, replication.c
// syncCommand(), replconfCommand() and replicationCron(). Thread safety: the DataLock is held;
// replicas are served on the data's thread.
#ifndef GOSSAMER_CORE_NODE_REPLICATION_REPLICA_LINKS_H_
#define GOSSAMER_CORE_NODE_REPLICATION_REPLICA_LINKS_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/commands/dispatch/call.h"
#include "core/config/server_config.h"
#include "core/node/clients/client_table.h"
#include "core/node/clients/connection.h"
#include "core/node/environment/environment.h"
#include "core/node/persistence/dump_pace.h"
#include "core/persistence/compression.h"
#include "core/persistence/rdb_format.h"
#include "core/persistence/snapshot.h"

namespace gossamer::server {

class ReplicaLinks {
 public:
  // All of them outlive this.
  ReplicaLinks(const ServerConfig& config, DataState* data, ClientTable* clients,
               const Environment& env);

  void OnReplconf(Call& call);
  // PSYNC and SYNC. `linked`: this node is a primary, or in step with its own.
  void OnSync(Call& call, bool linked);
  // True when the client with that id has announced kSavesNewerData.
  bool SavesNewerData(uint64_t id) const {
    return feeds_.contains(id) && feeds_.at(id).saves_newer_data;
  }
  bool HasFollowed(uint64_t id) const { return feeds_.contains(id) && feeds_.at(id).has_followed; }
  // True when the client has announced kCopiesReplica.
  bool Copies(uint64_t id) const { return feeds_.contains(id) && feeds_.at(id).copies; }
  // True when the client is this node's restarted primary, and waits for a snapshot to start.
  bool AwaitsCopy(uint64_t id) const;
  // Returns the replication IDs that the client has announced with kLeftIdPrefix.
  std::vector<std::string> LeftIds(uint64_t id) const {
    return feeds_.contains(id) ? feeds_.at(id).left_ids : std::vector<std::string>();
  }

  // The client with that id has named its copy, and follows this node in its present term.
  void SetSyncCopy(uint64_t id, uint64_t copy) { feeds_[id].sync_copy = copy; }
  // The term has ended: closes the links that were made in it.
  void CloseSyncCopies();

  // Sends pending data to the replicas. Returns whether there is more to do at once.
  bool Step();
  // Pauses or resumes writes for repl-throttling-enabled. Returns when to call it again, at the
  // latest.
  Instant Throttle();
  void EverySecond();
  // The oldest replication offset that a replica still needs; INT64_MAX if none.
  int64_t needed() const { return needed_; }
  // Brings DataState::followers up to date.
  void PublishFollowers();
  // What is held because replicas have not taken it yet.
  uint64_t UnsentBytes() const;
  // When the snapshot under way began; kNever without one.
  Instant dump_began() const { return dump_ == nullptr ? kNever : dump_->began; }
  // Counts the snapshots whose replicas have not asked for the later commands yet.
  size_t open_offers() const { return offers_.size(); }
  // Gives up the snapshot under way. Its replicas try again.
  void Cancel();
  // Closes all replica links, as their replication stream has ended.
  void CloseAll();

  // Returns a description of a broken invariant, or an empty string.
  std::string CheckInvariants() const;

 private:
  // While so much waits for the slowest replica it gets nothing more.
  static constexpr size_t kMaxWaiting = size_t{4} << 20;

  enum class Stage : uint8_t {
    kAnnounced,    // has sent REPLCONF but not yet PSYNC or SYNC
    kWaits,        // waiting for a snapshot
    kDump,         // receiving a snapshot
    kFile,         // receiving a snapshot from a file
    kAcknowledge,  // has the snapshot, and acknowledges once it is loaded
    kStream,
  };
  struct Feed {
    Stage stage = Stage::kAnnounced;
    std::string announced_host;
    uint16_t port = 0;
    uint32_t version = 0;
    int rdb_version = rdb::kWrittenVersion;  // the newest that it says it can load
    bool takes_mark = false;     // accepts a snapshot delimited by an EOF mark instead of a length
    bool wants_history = false;  // it said PSYNC, not SYNC
    bool saves_newer_data = false;
    bool has_followed = false;
    bool copies = false;  // kCopiesReplica
    bool dump_only = false;
    bool dual_channel = false;  // may be told to get its snapshot on a second connection
    bool is_channel = false;    // is such a connection
    uint64_t channel =
        0;  // the client ID of its second connection, until it has loaded the snapshot
    bool without_keys = false;  // rdb-filter-only
    bool with_functions = true;
    Instant asked_at;     // when it requested a snapshot
    std::string history;  // the replication ID sent to the replica; empty before that
    int64_t position = 0;
    int64_t acknowledged = -1;  // -1 until it has loaded the snapshot
    int64_t synced = -1;
    Instant acknowledged_at;
    std::unique_ptr<Storage::File> file;  // of the snapshot, while it is sent
    std::string mark;                     // follows the file
    std::string node_id;
    uint64_t sync_copy = 0;
    Instant within_limit_at;             // when it was last behind by less than the soft limit
    Instant progress_at;                 // when it last showed that it lives
    uint64_t moved_bytes = 0;            // bytes transferred on its connection as of progress_at
    std::vector<std::string> other_ids;  // see kOtherIdPrefix
    std::vector<std::string> left_ids;   // see kLeftIdPrefix
    std::optional<HistoryChecksum> checksum;  // see kHistoryPrefix
    bool differs = false;                     // an acknowledgement has had another checksum
    bool takes_lz4 = false;
    bool takes_zstd = false;
    std::optional<Compression> compression;  // of the command stream, once that has begun
    std::unique_ptr<Compressor> compressor;
    uint64_t compressed_bytes = 0;
    uint64_t uncompressed_bytes = 0;

    // The replica has loaded its snapshot, or needed none, and gets the command stream.
    bool online() const { return stage == Stage::kStream && !dump_only && acknowledged >= 0; }
  };
  // Where the snapshot of a second connection ends. The log is kept from there until the replica's
  // first connection asks for it.
  struct Offer {
    int64_t position = 0;
    Instant expires = kNever;  // repl-timeout after the snapshot is sent
  };
  // A snapshot for replicas that asked at about one time.
  struct Dump {
    std::unique_ptr<Snapshot> snapshot;
    DumpPace pace;
    std::unique_ptr<FileWriter> file;   // see NeedsFile and BeginSpill
    std::unique_ptr<FileWriter> probe;  // see ProbeDisk
    uint64_t file_bytes = 0;
    bool by_file = false;  // replicas get it when the file is complete
    bool may_spill = false;
    std::string mark;
    std::vector<uint64_t> readers;
    int64_t position = 0;
    Instant began;
  };

  // A replica gets its snapshot from a file if it has to know the length first, or if
  // repl-diskless-sync says so. The snapshot then proceeds at the disk's pace, not the replica's.
  bool NeedsFile(const Feed& feed) const {
    return !feed.takes_mark || (!config_.diskless_sync && !file_failed_ && !feed.is_channel);
  }
  // If a snapshot is due for waiting replicas, returns whether it goes through a file; otherwise
  // nothing.
  std::optional<bool> IsDumpDue() const;
  // Says whether a replica at that offset exceeds that limit of its output buffer.
  bool IsOverLimit(int64_t position, uint64_t limit_bytes) const;
  // Replies with a snapshot that has no keys, which takes no time to make.
  void ReplyWithoutKeys(Call& call, Feed* feed);
  void BeginDump(bool by_file);
  bool StepDump();
  // Has the rest of a diskless snapshot go through a file without a name, so that writes need not
  // wait for slow replicas.
  void BeginSpill();
  // Calls BeginSpill once an empty file has shown that the directory is writable.
  void ProbeDisk();
  void BeginFile();
  void OnFileWritten(const std::string& error);
  void EndDump();
  // Returns whether more is left of a file or of the log.
  bool Send(Feed* feed, Connection* connection);
  void Give(Connection* replica, std::string_view bytes);
  // Returns the reason to disconnect a replica, or an empty string.
  std::string_view Complaint(Feed* feed, Connection* connection);
  // Frees the backlog of a primary that has had no replica for long.
  void ForgetOldHistory();
  void Forget(uint64_t id);
  void OnAcknowledgement(std::span<const std::string_view> words, Feed* feed);
  void NoteCapability(std::string_view name, Feed* feed) const;
  // Replies with an error, and returns true, if the replica could not load a snapshot.
  bool RefusesAsTooOld(Call& call, const Feed& feed);
  // Replies, and returns true, if the backlog has the position of the replica.
  bool TryPartialSync(Call& call, Feed* feed);

  // The command stream: see replica_streams.cc.
  // Returns the strongest compression up to `wanted` that the replica accepts.
  static Compression CompressionFor(const Feed& feed, Compression wanted);
  // These return whether more is left of the log.
  bool SendCommands(Feed* feed, Connection* connection);
  bool SendCompressed(Feed* feed, Connection* connection);
  bool NeedsThrottling() const;

  // Dual-channel syncs: see replica_channels.cc.
  void MakeOffer(uint64_t id, Connection* channel);
  // Returns false, after an error reply, if there is no offer with that client ID.
  bool NoteChannel(Call& call, std::string_view id, Feed* feed) const;
  // Says whether a snapshot is still on its way over that second connection.
  bool IsSending(uint64_t channel) const;
  // Drops the offers that have expired or cost too much, and counts the others in needed_.
  void CheckOffers();
  // Ends what the other connection of a dual-channel sync does for the one that is closed.
  void OnChannelClosed(uint64_t id, const Feed& feed);

  const ServerConfig& config_;
  DataState& data_;
  ClientTable& clients_;
  const Environment& env_;
  Log& log_;
  std::map<uint64_t, Feed> feeds_;    // by the id of the session
  std::map<uint64_t, Offer> offers_;  // by the id of the second connection
  std::unique_ptr<Dump> dump_;
  bool file_failed_ = false;  // the last snapshot file failed, so the next is diskless if possible
  int64_t needed_ = INT64_MAX;
  std::string compressed_;  // scratch
  bool throttles_ = false;
  Instant throttle_due_;  // the end of that pause, or the earliest start of the next one
  Instant last_ping_;
  Instant alone_since_;  // since when there has been no replica
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_REPLICATION_REPLICA_LINKS_H_
