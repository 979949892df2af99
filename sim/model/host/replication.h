// ReplicationModel is the data side of every node, as far as the cluster core asks for it. There
// are no data, only lengths of streams.
//
// The stream of a primary with slots grows with the write rate while its cluster state is ok, as
// clients write then; a replica with an established link is `lag` behind it. When the primary's
// process dies the link goes down at once, as the kernel tells; behind a blocked path, or if the
// host is lost, it goes silent and times out. A replica looks for its primary every second. Data
// that were not synced since the process began are older than any limit, as in Redis 7.0.15 and
// Valkey 9.1: there a replica that restarts while its primary is away is never elected.
//
// Streams branch with each promotion, which tells how much of what clients had written is lost by
// it: see LostWrites. With a DataSize, the backlog and the output buffer limits decide which sync a
// replica gets, and a full one takes the time of its data. Behind a link that is slower than the
// writes, a replica falls behind until its output buffer overflows. Thread safety: Facts,
// SetServing and TakeRetry touch only the node and its source; else none.
#ifndef GOSSAMER_SIM_MODEL_HOST_REPLICATION_H_
#define GOSSAMER_SIM_MODEL_HOST_REPLICATION_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/cache_line.h"
#include "core/base/time.h"
#include "core/cluster/state/state.h"
#include "sim/model/common/observer.h"
#include "sim/model/host/data_size.h"
#include "sim/model/host/full_sync.h"
#include "sim/model/host/primary_stream.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class ReplicationModel {
 public:
  static constexpr uint32_t kNone = 0xffffffff;
  // This is a source that no node is.
  static constexpr uint32_t kUnknown = 0xfffffffe;
  // The link is up so long after the decision to follow, and so much later when all data are sent:
  // by default a primary waits five seconds for more replicas before it begins to
  // (repl-diskless-sync-delay). Measured, empty redis-server 7.0.15 and Valkey 9.1: 4.2 to 6.0 s.
  static constexpr Duration kPartialSync = Millis(5);
  static constexpr Duration kFullSync = Seconds(5);
  static constexpr Duration kRetry = Seconds(1);
  static constexpr Duration kTimeout = FullSync::kTimeout;

  // `reachable` says whether both nodes' processes are at work and packets get through.
  ReplicationModel(const ReplicationSpec& spec, size_t nodes,
                   std::function<bool(uint32_t, uint32_t)> reachable, const DataSize& size = {});

  const DataSize& data_size() const { return size_; }

  // Returns what the node's data side says now; ages are on the virtual clock.
  DataFacts Facts(uint32_t node, Instant now);

  // Fetches what Facts reads first into the cache.
  void Prefetch(uint32_t node) const { PrefetchBytes(&rows_[node], sizeof(Row)); }

  // Begins with a node that has run for long: with `offset`, and a replica in sync with its source.
  void Begin(uint32_t node, uint32_t source, int64_t offset, Instant now);
  // Keeps the node from ever connecting to a primary. If it is a replica, its link went down at
  // `offset`, `down_for` ago; kEndless means that it has never synced.
  void BreakLink(uint32_t node, Duration down_for, int64_t offset, Instant now);
  // Says whether clients write to anybody; only then SetServing has to tell who serves slots.
  bool written() const { return spec_.write_bytes_per_s != 0; }
  // Says whether the node is a primary that takes writes from now on.
  void SetServing(uint32_t node, bool serving, Instant now);
  // Says whether the process stands still from now on.
  void SetPaused(uint32_t node, bool paused, Instant now);
  // Lets the node serve as a primary from now on.
  void Promote(uint32_t node, Instant now);
  // Ends that the node follows anybody. It takes nobody's place. Returns whom it followed, or
  // kNone.
  uint32_t Leave(uint32_t node, Instant now);
  // Lets the node follow `source`, which may be kUnknown. Returns when to call Sync with the
  // attempt's number.
  Instant Follow(uint32_t node, uint32_t source, bool full_sync, Instant now);
  // Returns the number of the node's current attempt.
  uint32_t attempt(uint32_t node) const { return rows_[node].attempt; }
  // Takes the next step of the attempt, which is due. Returns when to call again, or kNever when
  // the link is up or another attempt counts. With a DataSize a full sync takes `times`.
  Instant Sync(uint32_t node, uint32_t attempt, Instant now, const SyncTimes& times = {});
  // Returns true once after a link timed out behind a blocked path: a Sync is to be called for the
  // current attempt.
  bool TakeRetry(uint32_t node) {
    const bool lost = rows_[node].lost;
    rows_[node].lost = false;
    return lost;
  }
  // Counts what has arrived until now. It is called before a process ends or links change.
  void Settle(Instant now);
  // Returns the replicas that receive the node's stream at this moment.
  std::vector<uint32_t> InSyncWith(uint32_t node) const;
  // Gives a replica the rest of the stream of its source, which has waited for that and stopped.
  void CatchUp(uint32_t replica, Instant now) {
    rows_[replica].held = Length(rows_[rows_[replica].source], now);
  }
  // Notes that the node's files do not say where its stream ended. With a DataSize, neither it nor
  // its replicas can continue with a partial sync.
  void NoteCrash(uint32_t node);
  // Ends the node's process. Calls retry(replica, when) for each of its replicas, which lost their
  // link.
  void Stop(uint32_t node, Instant now, const std::function<void(uint32_t, Instant)>& retry);
  // The source of a linked replica is about to stop, and no packet will say so. The replica reports
  // its link as up until NoticeLinkLoss or the timeout.
  void HideLinkLoss(uint32_t replica) { rows_[replica].half_open = true; }
  void NoticeLinkLoss(uint32_t replica, Instant now) {
    if (std::exchange(rows_[replica].half_open, false)) rows_[replica].fresh = now;
  }
  // Begins a new process, with the data of the last one or without.
  void Restart(uint32_t node, bool with_data, Instant now);
  // Notes that the node's data set has just become empty, although its shard had data. The mark
  // passes to every replica that copies it.
  void NoteEmptied(uint32_t node) { rows_[node].emptied = true; }
  void NoteCopied(uint32_t node, uint32_t source) { rows_[node].emptied = emptied(source); }
  bool emptied(uint32_t node) const { return rows_[node].emptied; }
  // Lets replicas report keys even if nobody writes, so that they count as newer than an emptied
  // primary.
  void AssumeKeys() { assumes_keys_ = true; }
  // Leaves the replicas of a node that is not running without a source.
  void Abandon(uint32_t node);
  void PauseWrites(uint32_t node, Instant now, Instant until);
  void Unpause(uint32_t node, Instant now);
  void Flush(uint32_t node, Instant now);
  uint32_t source(uint32_t node) const { return rows_[node].source; }
  // Says whether the node receives the stream of its source.
  bool linked(uint32_t node) const { return rows_[node].link == Link::kUp; }
  // Says whether its data are another shard's, as it has not synced since it came.
  bool has_foreign_data(uint32_t node) const { return rows_[node].foreign; }

  // Returns what was lost since the last call.
  std::vector<LostWrites> TakeLost() { return std::exchange(lost_, {}); }
  // Returns how the last call of Sync ended an attempt, once, and only with a DataSize.
  std::optional<SyncEnd> TakeSyncEnd() { return std::exchange(sync_end_, std::nullopt); }

 private:
  enum class Link : uint8_t { kDown, kSyncing, kUp };

  struct Row {
    explicit Row(const ReplicationSpec& spec) : stream(spec.write_bytes_per_s, spec.lag) {}
    uint32_t source = kNone;  // kNone: a primary
    uint32_t attempt = 0;
    Link link = Link::kDown;
    bool full_sync = false;
    bool foreign = false;
    bool running = false;
    bool paused = false;
    bool serving = false;  // a primary that takes writes
    bool lost = false;
    bool emptied = false;
    bool broken = false;       // see BreakLink
    bool half_open = false;    // see HideLinkLoss
    bool outrun = false;       // a slow link has overflowed, which TakeSyncEnd has yet to report
    bool no_position = false;  // in its source's stream, from which a partial sync could go on
    uint32_t followers = 0;    // whose link is not down
    PrimaryStream stream;      // of a primary that runs
    StreamLength held;         // of others, and of who is about to change
    Instant writes_paused_until;
    Instant fresh{kLongAgo};
    uint32_t branch = 0;         // of which `held` or `stream` is a part
    bool led = false;            // was a primary since it last synced
    uint32_t successor = kNone;  // who was promoted in its place
    int64_t told_lost = 0;       // written bytes up to which its losses were told
    // The data that it has discarded since its last sync.
    uint32_t discarded_branch = 0;
    int64_t discarded_bytes = 0;
    OutputBuffer buffer;  // of a slow link that is up
  };
  // A Branch is the part of a stream that one primary wrote.
  struct Branch {
    uint32_t parent = 0;  // of itself: a root
    int64_t from = 0;     // written bytes that it has of its parent; of a root: from before the run
  };

  StreamLength Length(const Row& row, Instant now) const;
  StreamLength Sent(const Row& replica, Instant now) const;
  bool Overflows(Row* replica, Instant now);
  StreamLength Received(const Row& replica, Instant now) const;
  void Settle(Row* row, Instant now);
  void Receive(uint32_t node, Instant now);
  bool NeedsFullSync(const Row& replica, Instant now) const;
  bool CanContinue(const Row& replica, Instant now) const;
  Instant SyncBySize(uint32_t node, const SyncTimes& times, Instant now);
  void SetLink(Row* replica, Link link, Instant now);
  void SetFeed(Row* row, Instant now);
  uint32_t NewRoot();
  std::optional<int64_t> Common(const Row& a, const Row& b, Instant now) const;
  int64_t BytesBeforeRun(const Row& row) const;
  void SettleWithPredecessors(uint32_t node, Instant now);
  void Lose(uint32_t from, uint32_t to, bool replaced, Instant now);
  void Discard(uint32_t node, Instant now);
  void AddLoss(uint32_t from, uint32_t to, int64_t bytes);

  ReplicationSpec spec_;
  std::function<bool(uint32_t, uint32_t)> reachable_;
  std::vector<Row> rows_;
  std::vector<Branch> branches_;
  std::vector<LostWrites> lost_;
  DataSize size_;
  uint64_t slow_link_bytes_per_s_ = 0;  // 0 if links keep up with the writes
  bool assumes_keys_ = false;
  std::vector<FullSync> full_syncs_;  // by node, while its link is kSyncing; only with a size
  std::optional<SyncEnd> sync_end_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_HOST_REPLICATION_H_
