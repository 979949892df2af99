// State: everything that a cluster member remembers. Turn: one input that is being handled.
//
// The rules of the protocol are free functions over a Turn, a module for each
// (core/cluster/protocol). They read and change State and add effects to the turn, and do nothing
// else. What Valkey defers to the end of an iteration of its event loop is a bit of State::todo,
// and ClusterNode::EndBatch does it. In comments "I" and "my" mean the node whose state this is.
// SOURCE: core/cluster/PROTOCOL.md 3.1 and 3.3. Thread safety: none.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_STATE_H_
#define GOSSAMER_CORE_CLUSTER_STATE_STATE_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "core/base/ids.h"
#include "core/base/rare_path.h"
#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/bus/message.h"
#include "core/bus/message_pool.h"
#include "core/cluster/settings/options.h"
#include "core/cluster/settings/rules.h"
#include "core/cluster/state/data_check.h"
#include "core/cluster/state/effects.h"
#include "core/cluster/state/event.h"
#include "core/cluster/state/failure_reports.h"
#include "core/cluster/state/gossip_ring.h"
#include "core/cluster/state/leases.h"
#include "core/cluster/state/link_table.h"
#include "core/cluster/state/memo.h"
#include "core/cluster/state/peer_facts.h"
#include "core/cluster/state/peer_table.h"
#include "core/cluster/state/saves.h"
#include "core/cluster/state/slot_map.h"

namespace gossamer {

// What the nodes of one host share. It is passed in, never global, and must outlive every node.
struct HostTables {
  explicit HostTables(uint64_t salt = 0) : pool(salt) {}
  // Tables for the nodes of another thread, which exchange messages with those of `first`.
  HostTables(HostTables* first, Lock* lock) : pool(&first->pool, lock) {}
  MessagePool pool;
  PeerFactsTable facts;
  // The rest is scratch of the node that is at work, without meaning between uses.
  std::vector<NodeKey> rows;
  std::vector<MonoMs> times;
  std::vector<uint32_t> chosen;  // by key: the stamp of the last message that told of the node
  uint32_t chosen_stamp = 0;
  // Memory that the host will need next. Gossip prefetches it piece by piece. It is never read, so
  // it may have been freed.
  std::span<const std::byte> ahead;
};

// A term of synchronous replication excludes a successor. So its holder serves without a lease and
// without a majority of the voters.
enum class SyncTerm : uint8_t {
  kNone,
  kHeld,
  kFollowed,  // this replica is linked to the holder
  kAwaited,   // this primary is in a synchronous shard, but holds no term
};

// What the data side of this member last said. The host refreshes it before any input whose
// handling may need it.
struct DataFacts {
  int64_t repl_offset =
      0;  // primary: master_repl_offset; replica: what it has processed, 0 without data
  bool link_up = false;  // replica: the replication link is established
  // When a replica last heard from its primary, or lost its link to it; kLongAgo until somebody
  // says.
  Instant data_fresh = {kLongAgo};
  bool has_keys = false;  // any key in the data set
  bool writes_paused = false;
  bool has_functions = false;
  LoadedData loaded = LoadedData::kLatest;
  // A primary is receiving the data of ClusterNode::copy_source(), or a replica is loading its
  // files.
  bool copying = false;
  SyncTerm sync_term = SyncTerm::kNone;
  bool files_replaced = false;  // since a clean shutdown, which only an operator does
  // The node has no persistence, and has only what it has loaded from the file of a full sync.
  bool from_old_sync = false;

  // True once this process has been in sync with a primary.
  bool has_synced() const { return data_fresh.us > kLongAgo / 2; }
};

// A replica's attempt to be elected. SOURCE: core/cluster/PROTOCOL.md 12.
struct Election {
  // A Plan says when votes will be asked for, and from which ranks that follows.
  struct Plan {
    MonoMs at = 0;
    int64_t rank = 0;
    int64_t failed_primary_rank = 0;
    bool best_ranked = false;
    int64_t earlier_retries = 0;  // of the expired elections that directly precede this one
  };
  struct Request {
    MonoMs at = 0;
    MonoMs retry_at = kLongAgo;  // when to ask again; kLongAgo: no rival is known
    int64_t retries = 0;         // how often retry_at was set since the plan was made
  };

  std::optional<Plan> plan;
  // The last request stands until the next plan: votes for it may still come.
  std::optional<Request> request;
  Epoch epoch;  // of the last request
  uint32_t votes = 0;
  std::vector<NodeKey> voters;  // who gave them, for rules.votes_by_voter
  CantFailover reason = CantFailover::kNone;
  MonoMs reason_logged = kLongAgo;
  std::vector<NodeKey> refusers = {};  // whose refusal of the last request a new epoch may overcome

  // Ends what is planned or under way. The epoch stays, as votes are held against it until the next
  // request.
  void Drop() {
    const Epoch last = epoch;
    *this = Election{};
    epoch = last;
  }
};

// The votes that this process gave in epochs above `floor`; of others it knows nothing for certain.
struct VoteLog {
  Epoch floor;
  std::map<Epoch, ShardId> given;
};

enum class ManualFailoverMode : uint8_t { kDefault, kForce, kTakeover };

// A manual failover, on either side. SOURCE: core/cluster/PROTOCOL.md 13.
struct ManualFailover {
  MonoMs end = kLongAgo;        // kLongAgo: none in progress
  NodeKey replica;              // primary side: who asked
  int64_t primary_offset = -1;  // replica side: the frozen offset; -1 unknown
  bool can_start = false;
  bool forced = false;    // replica side: FORCE, which waits for no lease
  Epoch epoch = {};       // primary side: the current one when it paused
  bool deferred = false;  // replica side: MFSTART waits until enough voters respond

  bool active() const { return end != kLongAgo; }
};

// The cluster's state as this node sees it. SOURCE: core/cluster/PROTOCOL.md 8.
struct Health {
  bool ok = false;
  StateReason reason = StateReason::kNone;
  MonoMs first_call = kLongAgo;
  MonoMs minority = kLongAgo;  // when this node was last in a minority
  bool safe_to_join = false;
  uint32_t size = 0;            // voting primaries, whatever their health
  uint32_t reachable = 0;       // of those with neither PFAIL nor FAIL
  bool failed_owner = false;    // a node that is FAIL owns slots
  bool voter_accepted = false;  // a connection of this process
};

// Counters of the bus. The last element of the arrays by message type counts unknown types.
struct BusStats {
  std::array<uint64_t, kMessageTypes + 1> sent{};
  std::array<uint64_t, kMessageTypes + 1> received{};
  uint64_t bytes_sent = 0;
  uint64_t bytes_received = 0;
  uint64_t pubsub_bytes_sent = 0;
  uint64_t pubsub_bytes_received = 0;
  uint64_t module_bytes_sent = 0;
  uint64_t module_bytes_received = 0;
  uint64_t gossip_entries_sent = 0;
  uint64_t gossip_entries_received = 0;
  uint64_t link_buffer_exceeded = 0;
  uint64_t bad_frames = 0;
  uint64_t epochs_refused = 0;
  uint64_t nodes_refused = 0;
  uint64_t links_accepted = 0;
  uint64_t links_opened = 0;
};

// What the peer table says of replica migration. SOURCE: core/cluster/PROTOCOL.md 14.
struct OrphanCounts {
  uint32_t orphaned_primaries = 0;
  uint32_t max_replicas = 0;
  uint32_t this_replicas = 0;  // of this node's primary
};
struct MigrationPlan {
  NodeKey target;     // the primary to move to
  NodeKey candidate;  // the replica that moves
};

// What the peer table says of this node's company.
struct Survey {
  MonoMs at = kLongAgo;          // when the table was found changed
  bool all_know_leases = false;  // of the nodes that are not FAIL
  std::vector<NodeKey> heirs;    // of a voting primary: the other members of its shard
};

// An inbound link over which nothing has come yet.
struct SilentLink {
  LinkId link;
  MonoMs since = 0;  // when it was accepted

  template <class Archive, class Self>
  static void Describe(Archive& a, Self& silent) {
    a(silent.link, silent.since);
  }
};

// A node that claims to lead this node's shard, which has no slots, and whether it was asked since.
struct EmptyClaim {
  NodeKey node;
  bool asked = false;

  template <class Archive, class Self>
  static void Describe(Archive& a, Self& claim) {
    a(claim.node, claim.asked);
  }
};

// What is to be done at the end of the batch.
namespace todo {
inline constexpr uint32_t kUpdateState = 1;
inline constexpr uint32_t kElection = 2;
inline constexpr uint32_t kManualFailover = 4;
inline constexpr uint32_t kSave = 8;
inline constexpr uint32_t kFsync = 16;
inline constexpr uint32_t kBroadcastPong = 32;
inline constexpr uint32_t kSaveFsync = kSave | kFsync;
// A save failed, so the next cron asks for another.
inline constexpr uint32_t kRetrySave = 64;
// Answers were dropped with a save that failed, so those who wait for them have to ask again.
inline constexpr uint32_t kFreeInLinks = 128;
// The process was stopped, and has read since what waited for it.
inline constexpr uint32_t kDropReports = 256;
inline constexpr uint32_t kCountGrants = 512;
inline constexpr uint32_t kAskForLease = 1024;
}  // namespace todo

// The last step back of the wall clock, for rules that measure silence on that clock.
struct ClockStep {
  MonoMs wall_origin = kLongAgo;  // the monotonic time of the Unix epoch, when last compared
  MonoMs at = kLongAgo;
  MonoMs caught_up = kLongAgo;  // when the clock shows the time before the step again
};

struct State {
  // `seed` and `label_index` name the node's random streams.
  State(const ClusterOptions& opts, const Rules& node_rules, HostTables* host_tables, uint64_t seed,
        uint64_t label_index, MonoMs now);

  ClusterOptions options;
  Rules rules;
  HostTables* tables;

  Rng election_rng;
  Rng gossip_rng;
  Rng ping_rng;
  Rng id_rng;

  NodeKey myself;
  PeerTable peers;
  LinkTable links;
  FailureReports reports;
  Epoch current_epoch;
  Epoch last_vote_epoch;
  Epoch last_vote_saved;
  // Forgotten nodes that gossip must not bring back, each with the time when that ends.
  std::map<NodeName, MonoMs> blacklist;

  Health health;
  Election election;
  ManualFailover manual_failover;
  DataFacts data;
  BusStats stats;

  uint32_t todo = 0;
  uint64_t tickets = 0;  // last Persist ticket handed out
  Ticket vote_ticket;    // of the batch's fsync, reserved when something depends on it
  // The fsync that makes my config epoch durable, until it was reported done. Messages that would
  // tell the epoch wait for it.
  Ticket claim_ticket;
  MonoMs claim_since = kLongAgo;  // for how long this node has said nothing, while there is one
  // The last epoch that was refused because it is too far ahead, and when.
  Epoch far_epoch;
  MonoMs far_epoch_at = kLongAgo;
  uint64_t cron_iteration = 0;
  MonoMs next_cron = kLongAgo;
  uint32_t pfail_count = 0;            // PFAIL nodes seen by the last cron
  ExtensionsRef extensions;            // what heartbeats carry; null when it must be made again
  MonoMs extensions_until = kLongAgo;  // while the blacklist is not empty: when its ttls change
  int64_t reconnect_budget = 0;
  Memo<OrphanCounts> orphans;     // by PeerTable::version()
  Memo<MigrationPlan> migration;  // by PeerTable::version()
  GossipRing ring;
  std::vector<SilentLink> silent_links;
  EmptyClaim empty_claim;
  // Links whose send buffer is over the limit.
  std::vector<LinkId> over_limit;
  MonoMs restarted = kLongAgo;  // when this process began from a nodes.conf
  Memo<Survey> survey;          // by PeerTable::version()
  Leases leases;
  VoteLog vote_log;
  std::optional<DataCheck> data_check;
  // It is large, so what each message needs lies side by side before it.
  SlotMap slots;
  // Replicas of this node that have been down for longer than a data check would wait.
  std::vector<NodeName> absent_replicas;
  Saves saves;
  MonoMs ring_since = kLongAgo;  // when this replica found itself in a ring of replicas
  RarePathMarks rare_paths;
  // The nodes that an operator has removed and not added again, the oldest first. It is saved.
  std::vector<NodeName> forgotten_nodes;
  ClockStep clock_step;
  // The primaries without slots and the replicas with replicas, in the order of the table. It is
  // kept by PeerTable::version(), and not saved.
  Memo<std::vector<NodeKey>> stray_heads;

  NodeKey my_primary() const { return peers.facts(myself).replicaof; }
  bool i_am_primary() const { return peers.IsPrimary(myself); }
  bool i_am_replica() const { return peers.IsReplica(myself); }
  bool i_am_voting() const { return peers.IsVoting(myself); }
  bool holds_sync_term() const { return data.sync_term == SyncTerm::kHeld; }
  bool SameShard(NodeKey a, NodeKey b) const {
    return peers.facts(a).shard_id == peers.facts(b).shard_id;
  }
  bool won_my_epoch() const {
    return election.epoch.value != 0 && election.epoch == peers.facts(myself).config_epoch;
  }
  bool saves_in_background() const {
    return rules.best_effort_in_background && options.best_effort_saves;
  }
  uint32_t quorum() const { return health.size / 2 + 1; }
  int64_t timeout_ms() const { return options.node_timeout.ms(); }
  NodeName RandomName();
  ShardId RandomShardId();
};

// How long a failure report counts. SOURCE: core/cluster/PROTOCOL.md 7.2.
int64_t ReportValidityMs(const ClusterOptions& options, const Rules& rules);

SavedLeases LeasesToSave(const State& s);

// Returns the time from which the confirmed grants of `needed` voters count. REQUIRES: needed > 0.
MonoMs ConfirmedByVoters(const State& s, size_t needed);

// One input that is being handled: the state, the time, and the effects so far.
struct Turn {
  State& s;
  Now now;
  MonoMs ms;  // now.mono in milliseconds
  Effects* out;

  Turn(State& state, Now at, Effects* effects)
      : s(state), now(at), ms(at.mono.us / 1000), out(effects) {}

  void Todo(uint32_t bits) { s.todo |= bits; }
  void Event(const gossamer::Event& event) { out->Event(event); }
  void Mark(RarePath path) { s.rare_paths.Mark(path); }
  // The wall time of a monotonic one in Unix milliseconds, 0 for kLongAgo. Only this function and
  // its inverse cross between the two clocks.
  int64_t WallMs(MonoMs at) const { return at == kLongAgo ? 0 : at + (now.wall.ms() - ms); }
  MonoMs MonoOfWallMs(int64_t wall_ms) const { return wall_ms - (now.wall.ms() - ms); }
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_STATE_H_
