// PeerTable: what a node knows about every node of its cluster, itself included.
//
// N nodes have N tables of N rows, so the memory and the speed of the whole system are decided
// here. A NodeKey is the index of its row. The eight bytes that every gossip entry touches lie side
// by side (Hot), the rest is split by use. Times are milliseconds in 32 bits since a base that
// moves, so that a node can run for years.
//
// INVARIANT: order() holds every known key once, in an order of this table's own that is drawn from
// the node's random stream. INVARIANT: the marks kTrust and kPlain of a row are what IsTrusted and
// IsPlain compute; pfail() holds exactly the rows with PFAIL, in table order. SOURCE:
// core/cluster/PROTOCOL.md 3.1. Thread safety: none.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_PEER_TABLE_H_
#define GOSSAMER_CORE_CLUSTER_STATE_PEER_TABLE_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "core/base/cache_line.h"
#include "core/base/ids.h"
#include "core/base/rng.h"
#include "core/bus/name_table.h"
#include "core/cluster/state/bulk_links.h"
#include "core/cluster/state/peer_facts.h"

namespace gossamer {

class FieldReader;
class FieldWriter;

// A time of the node's monotonic clock in milliseconds. The rules compare ages, which are
// differences of such times.
using MonoMs = int64_t;
// Stands for "it never happened", and is older than any age that a rule asks for.
inline constexpr MonoMs kLongAgo = INT64_MIN / 4;

// What a hot row tells beside the flags of the wire.
namespace mark {
inline constexpr uint16_t kKnown = 0x0001;
inline constexpr uint16_t kMyself = 0x0002;
inline constexpr uint16_t kPingPending = 0x0004;  // it was pinged and has not answered
inline constexpr uint16_t kOutLink = 0x0008;
inline constexpr uint16_t kInLink = 0x0010;
inline constexpr uint16_t kHasReports = 0x0020;  // failure reports about it may exist
inline constexpr uint16_t kHasSlots = 0x0040;
inline constexpr uint16_t kOtherEndpoint = 0x0080;  // its endpoint is not the name's canonical one
inline constexpr uint16_t kTrust = 0x0100;  // gossip refreshes its pong time and nothing else
inline constexpr uint16_t kLinkExtensions = 0x0200;  // extensions may go out on the outbound link
inline constexpr uint16_t kPlain = 0x0400;  // may be gossiped, with an entry that says no more than
                                            // flags and pong time
inline constexpr uint16_t kClaimSincePing = 0x0800;  // its config epoch changed since ping_sent
inline constexpr uint16_t kForgotMe = 0x1000;        // it says that it was told to forget this node
inline constexpr uint16_t kLeases = 0x2000;          // its headers say that it knows leases
inline constexpr uint16_t kRefuses = 0x4000;         // the last news of it is a refused connection
inline constexpr uint16_t kInBulk = 0x8000;          // see state/bulk_connects.h
}  // namespace mark

// Times that few nodes have, so that rows need no room for them.
enum class Moment : uint8_t {
  kFail,      // FAIL was set
  kMeetSent,  // the last MEET to it
  kOrphaned,  // it lost its last good replica
  kVoted,     // this node voted for a replica of it
  kCreated,   // it was added
};
inline constexpr size_t kMoments = 5;

class PeerTable {
 public:
  // The part of a row that every gossip entry touches.
  struct Hot {
    uint32_t pong = 0;  // when it last answered, as a tick; 0: never
    uint16_t flags = 0;
    uint16_t marks = 0;
  };
  static_assert(sizeof(Hot) == 8);
  // So many rows share a cache line: neighbours by key, beginning at a multiple of this number.
  static constexpr size_t kRowsPerLine = kCacheLineBytes / sizeof(Hot);

  // `names` and `facts` belong to the host and must outlive the table. `trust_needs_normal` is
  // Rules::trust_needs_normal_peer.
  PeerTable(NameTable* names, PeerFactsTable* facts, bool trust_needs_normal, Rng rng, MonoMs now);
  ~PeerTable();
  PeerTable(const PeerTable&) = delete;
  PeerTable& operator=(const PeerTable&) = delete;

  // ---- Membership ----

  // Adds `key` at a random place of the order and takes a reference on its name. REQUIRES: not
  // known.
  void Add(NodeKey key, const PeerFacts& facts, uint16_t flags, MonoMs now);
  // Does the same with interned facts, which is faster when a host fills many tables alike.
  void Add(NodeKey key, const PeerFactsRef& facts, uint16_t flags, MonoMs now);
  // Forgets `key`. REQUIRES: known, without links, reports and replicas, not myself.
  void Remove(NodeKey key);
  bool Contains(NodeKey key) const {
    return key.value < hot_.size() && (hot_[key.value].marks & mark::kKnown) != 0;
  }
  // The key of the known node with that name, or kNoKey.
  NodeKey Find(const NodeName& name) const {
    const NodeKey key = names_->Find(name);
    return key.valid() && Contains(key) ? key : kNoKey;
  }
  size_t size() const { return order_.size(); }
  const std::vector<NodeKey>& order() const { return order_; }
  uint16_t order_position(NodeKey key) const { return position_[key.value]; }
  NodeKey myself() const { return myself_; }
  void SetMyself(NodeKey key);

  // ---- Flags and facts ----

  uint16_t flags(NodeKey key) const { return hot_[key.value].flags; }
  bool Has(NodeKey key, uint16_t flag_bits) const {
    return (hot_[key.value].flags & flag_bits) != 0;
  }
  void SetFlags(NodeKey key, uint16_t bits) { ReplaceFlags(key, flags(key) | bits); }
  void ClearFlags(NodeKey key, uint16_t bits) { ReplaceFlags(key, flags(key) & ~bits); }
  void ReplaceFlags(NodeKey key, int flags);
  uint16_t marks(NodeKey key) const { return hot_[key.value].marks; }
  bool IsPrimary(NodeKey key) const { return (hot_[key.value].flags & 1) != 0; }
  bool IsReplica(NodeKey key) const { return (hot_[key.value].flags & 2) != 0; }
  // A voting primary has a slot at least: it counts in the cluster's size and may vote.
  bool IsVoting(NodeKey key) const {
    return IsPrimary(key) && (hot_[key.value].marks & mark::kHasSlots) != 0;
  }

  bool KnowsLeases(NodeKey key) const { return (marks(key) & mark::kLeases) != 0; }
  void SetKnowsLeases(NodeKey key, bool knows);
  bool Refuses(NodeKey key) const { return (marks(key) & mark::kRefuses) != 0; }

  const PeerFacts& facts(NodeKey key) const { return shared_facts(key).get(); }
  const SharedPeerFacts& shared_facts(NodeKey key) const {
    return facts_table_->at(cold_[key.value].facts);
  }
  const NodeName& name(NodeKey key) const { return names_->name(key); }
  uint32_t slot_count(NodeKey key) const { return facts(key).slots->count(); }
  // Replaces the facts by what `edit(PeerFacts*)` makes of a copy, and keeps the lists of replicas
  // right.
  template <class Edit>
  void EditFacts(NodeKey key, Edit edit) {
    PeerFacts copy = facts(key);
    edit(&copy);
    ReplaceFacts(key, copy);
  }
  void ReplaceFacts(NodeKey key, const PeerFacts& facts);
  // Replaces the facts by interned ones, which is faster when a host fills many tables alike.
  void ShareFacts(NodeKey key, const PeerFactsRef& facts);

  // Calls visit(NodeKey) for each known node that replicates from `primary`. Their order is not
  // stated, but equal inputs give the same one.
  template <class Visit>
  void ForEachReplica(NodeKey primary, Visit visit) const {
    for (uint16_t k = first_replica_[primary.value]; k != kNoReplica; k = next_replica_[k]) {
      visit(NodeKey{k});
    }
  }
  bool HasReplicas(NodeKey primary) const { return first_replica_[primary.value] != kNoReplica; }
  size_t ReplicaCount(NodeKey primary) const;
  // The config epoch that counts for `key`: a replica of a known primary has its primary's. SOURCE:
  // core/cluster/PROTOCOL.md 3.1.
  Epoch NodeEpoch(NodeKey key) const;
  // This number rises whenever facts, a role, FAIL, MIGRATE_TO, KnowsLeases or the membership
  // changes.
  uint64_t version() const { return version_; }
  // This number rises whenever an address or the membership changes.
  uint64_t address_version() const { return address_version_; }
  // This number rises whenever a node comes or goes.
  uint64_t membership() const { return membership_; }
  // The number of nodes that are in a handshake.
  uint32_t handshakes() const { return handshakes_; }

  // How many voting primaries there are, whatever their health; how many of them are neither PFAIL
  // nor FAIL; and how many nodes are FAIL and own slots.
  struct Voters {
    uint32_t size = 0;
    uint32_t reachable = 0;
    uint32_t failed_owners = 0;
  };
  const Voters& voters() const { return voters_; }

  // ---- Times and links ----

  MonoMs pong_ms(NodeKey key) const { return ToMs(hot_[key.value].pong); }
  void SetPong(NodeKey key, MonoMs at);
  // REQUIRES: PingPending.
  MonoMs ping_sent_ms(NodeKey key) const { return ToMs(cold_[key.value].ping_sent); }
  bool PingPending(NodeKey key) const { return (marks(key) & mark::kPingPending) != 0; }
  void SetPingSent(NodeKey key, MonoMs at);
  void ClearPing(NodeKey key);
  // Notes that the node's config epoch changed: an answer to an earlier ping may be older than
  // that.
  void NoteClaim(NodeKey key) {
    if (PingPending(key)) SetMark(key, mark::kClaimSincePing);
  }
  // True when a PONG that comes now was written after everything that is known of its sender.
  bool AnswerIsNews(NodeKey key) const {
    return (marks(key) & (mark::kPingPending | mark::kClaimSincePing)) == mark::kPingPending;
  }
  MonoMs data_received_ms(NodeKey key) const { return ToMs(cold_[key.value].data_received); }
  void SetDataReceived(NodeKey key, MonoMs at) { cold_[key.value].data_received = ToTick(at); }
  int64_t repl_offset(NodeKey key) const { return cold_[key.value].repl_offset; }
  void SetReplOffset(NodeKey key, int64_t offset) { cold_[key.value].repl_offset = offset; }

  bool HasOutLink(NodeKey key) const {
    return (marks(key) & mark::kOutLink) != 0 || (InBulk(key) && bulk_.open(key));
  }
  bool HasInLink(NodeKey key) const { return (marks(key) & mark::kInLink) != 0; }
  // REQUIRES: HasOutLink(key) of the first, HasInLink(key) of the second.
  LinkId out_link(NodeKey key) const { return LinkId{cold_[key.value].out_link}; }
  LinkId in_link(NodeKey key) const { return LinkId{cold_[key.value].in_link}; }
  // When the outbound link was created or, without one, when it was last tried to create one.
  MonoMs out_link_ms(NodeKey key) const {
    return InBulk(key) && bulk_.tried(key) ? bulk_round_ms_ : ToMs(cold_[key.value].out_time);
  }
  // When the last inbound link was lost, or the node added if it never had one. REQUIRES:
  // !HasInLink.
  MonoMs in_link_freed_ms(NodeKey key) const { return ToMs(cold_[key.value].in_link); }
  void SetOutLink(NodeKey key, LinkId link, MonoMs created);
  void ClearOutLink(NodeKey key);
  void SetConnectAttempt(NodeKey key, MonoMs at);
  void SetInLink(NodeKey key, LinkId link);
  void ClearInLink(NodeKey key, MonoMs freed);
  void SetMark(NodeKey key, uint16_t bits) {
    hot_[key.value].marks |= bits;
    Refresh(key);
  }
  void ClearMark(NodeKey key, uint16_t bits) {
    hot_[key.value].marks &= static_cast<uint16_t>(~bits);
    Refresh(key);
  }

  // The outbound link of a peer in bulk is in bulk_links(), not in mark::kOutLink, and has this id.
  static constexpr LinkId kBulkLink = LinkId::Make(false, LinkId::kSlotMask, 0);
  bool InBulk(NodeKey key) const { return (marks(key) & mark::kInBulk) != 0; }
  // REQUIRES: !HasOutLink(key).
  void PutInBulk(NodeKey key);
  // Closes the peer's link, if any. SetOutLink does this, too. REQUIRES: InBulk(key).
  void TakeOutOfBulk(NodeKey key);
  // Begins a round of connects in bulk, with one to each sleeping row. REQUIRES: those are in bulk.
  void BeginBulkRound(MonoMs now);
  const BulkLinks& bulk_links() const { return bulk_; }
  BulkLinks& bulk_links() { return bulk_; }

  // A moment is kLongAgo when it is unset.
  MonoMs moment(NodeKey key, Moment which) const;
  void SetMoment(NodeKey key, Moment which, MonoMs at);
  using Moments = std::array<MonoMs, kMoments>;
  Moments moments(NodeKey key) const;
  void SetMoments(NodeKey key, const Moments& moments);

  // ---- For the hot loops ----

  // True for nodes that no message samples: those without an address, and those that have neither
  // an outbound link nor slots.
  static bool IsUnfit(const Hot& row) {
    constexpr uint16_t kUseful = mark::kOutLink | mark::kHasSlots;
    return (row.flags & (flag::kHandshake | flag::kNoAddr)) != 0 || (row.marks & kUseful) == 0;
  }
  const Hot* hot() const { return hot_.data(); }
  Hot* hot() { return hot_.data(); }
  size_t row_count() const { return hot_.size(); }
  // Fetches the row of `key` into the cache, while there is something else to do.
  void Prefetch(NodeKey key) const {
    PrefetchLine(&hot_[key.value]);
    PrefetchLine(&cold_[key.value]);
  }
  // Does the same with what CollectCronRows reads however calm the cluster is.
  void PrefetchCron() const;
  uint32_t ToTick(MonoMs ms) const {
    const int64_t tick = ms - base_ms_;
    if (tick < 1) return ms == kLongAgo ? 0 : 1;
    return tick > int64_t{UINT32_MAX} - 1 ? UINT32_MAX - 1 : static_cast<uint32_t>(tick);
  }
  MonoMs ToMs(uint32_t tick) const { return tick == 0 ? kLongAgo : base_ms_ + tick; }
  MonoMs base_ms() const { return base_ms_; }
  // Keeps ticks in range. To be called once per batch of inputs; it is cheap unless weeks have
  // passed.
  void KeepTime(MonoMs now);
  // Collects, in table order, the rows that a cron must look at. They are those that lack a link,
  // owe an answer, are in a handshake or are PFAIL, unless they sleep, and those whose last answer
  // is older than `ping_interval_ms`.
  void CollectCronRows(MonoMs now, int64_t ping_interval_ms, std::vector<NodeKey>* rows);
  // True for a row that a cron looks at only when a ping is due.
  bool AtRest(NodeKey key) const {
    return ((attention_[key.value / kBlock] >> (key.value % kBlock)) & 1) == 0;
  }
  // Has the next cron look at a row again that was due and got no ping.
  void Postpone(NodeKey key) {
    if (!AtRest(key)) return Refresh(key);
    uint32_t& bound = block_pong_[key.value / kBlock];
    bound = std::min(bound, hot_[key.value].pong);
  }
  // Says that a cron has nothing to do for `key` until then, unless its flags or marks change.
  void Sleep(NodeKey key, MonoMs until);
  void WakeAll();
  // Wakes all rows, and adds them to what CollectCronRows has just collected.
  void WakeInto(std::vector<NodeKey>* rows);
  // The numbers of sleeping rows and of those that are PFAIL, right after CollectCronRows.
  size_t sleeping() const { return sleepers_.size(); }
  uint32_t sleeping_pfail() const { return sleeping_pfail_; }
  const std::vector<NodeKey>& pfail() const { return pfail_; }

  // Write and Read serve snapshots of a host that has no other table and no live message; the
  // host's names are part of them. REQUIRES of Read: neither this table nor the names hold
  // anything. It returns false, and both are of no use, when what was read is impossible. See
  // snapshot.h.
  void Write(FieldWriter* out) const;
  bool Read(FieldReader* in, SlotSetTable* slot_sets);

  size_t memory_bytes() const;
  // CHECKs the invariants, for tests and fuzzers.
  void CheckInvariants() const;

 private:
  static constexpr uint32_t kNoFacts = UINT32_MAX;
  // The part of a row that a message from that node or to it touches: half a cache line.
  struct Cold {
    uint32_t ping_sent = 0;
    uint32_t data_received = 0;
    uint32_t out_link = 0;
    uint32_t out_time = 0;
    uint32_t in_link = 0;       // a tick while there is no inbound link
    uint32_t facts = kNoFacts;  // an id, with a reference of ours
    int64_t repl_offset = 0;
  };
  static_assert(sizeof(Cold) == 32);
  struct Sleeper {
    uint32_t until = 0;
    uint16_t key = 0;
    bool pfail = false;
  };
  struct SavedRow;  // in peer_table_snapshot.cc
  static constexpr size_t kBlock = 64;

  static uint32_t MomentIndex(NodeKey key, Moment which) {
    return uint32_t{key.value} * kMoments + static_cast<uint32_t>(which);
  }

  void GrowTo(size_t rows);
  SavedRow SaveRow(NodeKey key) const;
  bool PlaceRow(const SavedRow& saved, SlotSetTable* slot_sets);
  bool PlaceReplicas(const SavedRow& saved);
  // Drops the table's reference on the row's facts.
  void ReleaseFacts(NodeKey key);
  bool IsTrusted(const Hot& row) const;
  static bool IsPlain(const Hot& row);
  bool NeedsAttention(const Hot& row) const;
  void Refresh(NodeKey key);
  // Adds the row to the counts of voters and handshakes, or takes it out.
  void Count(const Hot& row, int sign);
  // Returns the block's rows that need no attention and whose last answer is older than `due`.
  uint64_t DueRows(size_t block, uint32_t due);
  void SortInTableOrder(std::vector<NodeKey>* rows);
  void Wake(uint32_t now);
  void LinkReplica(NodeKey replica, NodeKey primary);
  void UnlinkReplica(NodeKey replica, NodeKey primary);
  void Rebase(MonoMs now);
  void PfailInsert(NodeKey key);
  void SortPfail();

  NameTable* names_;
  PeerFactsTable* facts_table_;
  bool trust_needs_normal_;
  Rng rng_;
  MonoMs base_ms_;
  NodeKey myself_;
  uint64_t version_ = 1;
  uint64_t address_version_ = 1;
  uint64_t membership_ = 1;

  LineAlignedVector<Hot> hot_;
  LineAlignedVector<Cold> cold_;
  static constexpr uint16_t kNoReplica = 0xffff;
  std::vector<uint16_t> first_replica_;
  std::vector<uint16_t> next_replica_;
  std::vector<uint16_t> position_;
  std::vector<NodeKey> order_;
  std::vector<NodeKey> pfail_;
  Voters voters_;
  uint32_t handshakes_ = 0;
  std::vector<uint64_t> attention_;  // one bit a row
  std::vector<uint64_t> asleep_;     // one bit a row; its sleeper is valid while it is set
  std::vector<Sleeper> sleepers_;
  uint32_t sleeping_pfail_ = 0;
  uint32_t first_wake_ = UINT32_MAX;  // no sleep ends before this tick; 0: a change has ended one
  BulkLinks bulk_;
  MonoMs bulk_round_ms_ = kLongAgo;
  std::vector<uint64_t> by_position_;  // scratch of SortInTableOrder: one bit a place of the order
  std::vector<uint32_t> block_pong_;   // per block of rows: no eligible row has an older pong
  absl::flat_hash_map<uint32_t, uint32_t> moments_;  // by MomentIndex: a tick
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_PEER_TABLE_H_
