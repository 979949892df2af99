#include "core/cluster/state/peer_table.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "core/base/bit_results.h"
#include "core/base/check.h"

namespace gossamer {
namespace {

// This keeps the ticks of times before the table was made positive.
constexpr int64_t kPastMs = int64_t{1} << 30;
constexpr int64_t kRebaseAtMs = int64_t{1} << 31;
// Changes of these flags may change who replicates, migrates, votes or serves.
constexpr uint16_t kVersioned = flag::kPrimary | flag::kReplica | flag::kFail | flag::kMigrateTo;
constexpr PeerTable::Moments kNoMoments = {kLongAgo, kLongAgo, kLongAgo, kLongAgo, kLongAgo};
constexpr uint16_t kAbnormal = flag::kPfail | flag::kFail | flag::kHandshake | flag::kMeet;

}  // namespace

PeerTable::PeerTable(NameTable* names, PeerFactsTable* facts, bool trust_needs_normal, Rng rng,
                     MonoMs now)
    : names_(names),
      facts_table_(facts),
      trust_needs_normal_(trust_needs_normal),
      rng_(rng),
      base_ms_(now - kPastMs) {}

PeerTable::~PeerTable() {
  for (NodeKey key{0}; key.value < hot_.size(); ++key.value) {
    if (!Contains(key)) continue;
    // A row has no facts if Add ran out of memory.
    if (cold_[key.value].facts != kNoFacts) ReleaseFacts(key);
    names_->Release(key);
  }
}

void PeerTable::ReleaseFacts(NodeKey key) {
  shared_facts(key).Unref();
  cold_[key.value].facts = kNoFacts;
}

void PeerTable::GrowTo(size_t rows) {
  if (rows <= hot_.size()) return;
  // There are never more rows than the host has names. Room grows in small steps, as doubling would
  // waste the most where tables are largest.
  const size_t size = std::max(rows, names_->key_bound());
  const size_t room = std::max(size, hot_.size() + hot_.size() / 16);
  const auto grow = [size, room](auto* column, auto blank) {
    if (column->capacity() < size) column->reserve(room);
    column->resize(size, blank);
  };
  grow(&hot_, Hot{});
  grow(&cold_, Cold{});
  grow(&first_replica_, kNoReplica);
  grow(&next_replica_, kNoReplica);
  grow(&position_, uint16_t{0});
  attention_.resize((size + kBlock - 1) / kBlock);
  asleep_.resize(attention_.size());
  block_pong_.resize(attention_.size(), UINT32_MAX);
}

void PeerTable::Add(NodeKey key, const PeerFacts& facts, uint16_t flags, MonoMs now) {
  const uint64_t replicaof_hash = facts.replicaof.valid() ? names_->name_hash(facts.replicaof) : 0;
  Add(key, facts_table_->Intern(facts, replicaof_hash), flags, now);
}

void PeerTable::Add(NodeKey key, const PeerFactsRef& facts, uint16_t flags, MonoMs now) {
  GrowTo(size_t{key.value} + 1);
  GOSSAMER_CHECK(!Contains(key));
  ++membership_;
  names_->AddRef(key);
  hot_[key.value] = Hot{0, 0, mark::kKnown};
  cold_[key.value] = Cold{};
  cold_[key.value].in_link = ToTick(now);
  first_replica_[key.value] = kNoReplica;
  next_replica_[key.value] = kNoReplica;
  order_.push_back(key);
  const size_t at = rng_.Below(order_.size());
  std::swap(order_[at], order_.back());
  position_[order_.back().value] = static_cast<uint16_t>(order_.size() - 1);
  position_[key.value] = static_cast<uint16_t>(at);
  SortPfail();
  ShareFacts(key, facts);
  ReplaceFlags(key, flags);
}

void PeerTable::Remove(NodeKey key) {
  GOSSAMER_CHECK(Contains(key) && !(key == myself_));
  GOSSAMER_CHECK(!HasOutLink(key) && !HasInLink(key));
  ReplaceFlags(key, 0);
  if (facts(key).replicaof.valid()) UnlinkReplica(key, facts(key).replicaof);
  GOSSAMER_CHECK(first_replica_[key.value] == kNoReplica);
  const uint16_t at = position_[key.value];
  order_[at] = order_.back();
  position_[order_[at].value] = at;
  order_.pop_back();
  hot_[key.value] = Hot{};
  ReleaseFacts(key);
  SetMoments(key, kNoMoments);
  attention_[key.value / kBlock] &= ~(uint64_t{1} << (key.value % kBlock));
  SortPfail();
  names_->Release(key);
  ++membership_;
  ++version_;
  ++address_version_;
}

void PeerTable::SetMyself(NodeKey key) {
  if (myself_.valid() && Contains(myself_)) ClearMark(myself_, mark::kMyself);
  myself_ = key;
  SetMark(key, mark::kMyself);
}

// Sorts the list again because a node has moved to another place of the order.
void PeerTable::SortPfail() {
  std::sort(pfail_.begin(), pfail_.end(),
            [this](NodeKey a, NodeKey b) { return position_[a.value] < position_[b.value]; });
}

void PeerTable::PfailInsert(NodeKey key) {
  const auto at = std::lower_bound(pfail_.begin(), pfail_.end(), key, [this](NodeKey a, NodeKey b) {
    return position_[a.value] < position_[b.value];
  });
  pfail_.insert(at, key);
}

void PeerTable::ReplaceFlags(NodeKey key, int flags) {
  Hot& row = hot_[key.value];
  const auto next = static_cast<uint16_t>(flags);
  const auto changed = static_cast<uint16_t>(row.flags ^ next);
  if (changed == 0) return;
  Count(row, -1);
  row.flags = next;
  Count(row, 1);
  if ((changed & flag::kPfail) != 0) {
    if ((next & flag::kPfail) != 0) {
      PfailInsert(key);
    } else {
      pfail_.erase(std::find(pfail_.begin(), pfail_.end(), key));
    }
  }
  if ((changed & kVersioned) != 0) ++version_;
  Refresh(key);
}

void PeerTable::SetKnowsLeases(NodeKey key, bool knows) {
  knows ? SetMark(key, mark::kLeases) : ClearMark(key, mark::kLeases);
  ++version_;
}

void PeerTable::Count(const Hot& row, int sign) {
  const auto one = static_cast<uint32_t>(sign);
  if ((row.flags & flag::kHandshake) != 0) handshakes_ += one;
  if ((row.marks & mark::kHasSlots) == 0) return;
  const bool voting = (row.flags & flag::kPrimary) != 0;
  if (voting) voters_.size += one;
  if (voting && (row.flags & (flag::kPfail | flag::kFail)) == 0) voters_.reachable += one;
  if ((row.flags & flag::kFail) != 0) voters_.failed_owners += one;
}

void PeerTable::ReplaceFacts(NodeKey key, const PeerFacts& facts) {
  const uint64_t replicaof_hash = facts.replicaof.valid() ? names_->name_hash(facts.replicaof) : 0;
  ShareFacts(key, facts_table_->Intern(facts, replicaof_hash));
}

void PeerTable::ShareFacts(NodeKey key, const PeerFactsRef& facts) {
  const bool had_facts = cold_[key.value].facts != kNoFacts;
  if (cold_[key.value].facts == facts->id()) return;
  const NodeKey old_primary = had_facts ? this->facts(key).replicaof : kNoKey;
  const NodeKey new_primary = facts->get().replicaof;
  if (!(old_primary == new_primary)) {
    if (old_primary.valid()) UnlinkReplica(key, old_primary);
    if (new_primary.valid()) LinkReplica(key, new_primary);
  }
  if (!had_facts || this->facts(key).address != facts->get().address) ++address_version_;
  facts->AddRef();
  if (had_facts) ReleaseFacts(key);
  cold_[key.value].facts = facts->id();
  Hot& row = hot_[key.value];
  uint16_t marks = row.marks & static_cast<uint16_t>(~(mark::kHasSlots | mark::kOtherEndpoint));
  if (facts->get().slots->count() > 0) marks |= mark::kHasSlots;
  const Endpoint& endpoint = facts->get().address.endpoint;
  if (!endpoint.ip.empty()) names_->OfferEndpoint(key, endpoint);
  const Endpoint* canonical = names_->canonical_endpoint(key);
  if (canonical == nullptr || !(*canonical == endpoint)) {
    marks |= mark::kOtherEndpoint;
  }
  Count(row, -1);
  row.marks = marks;
  Count(row, 1);
  ++version_;
  Refresh(key);
}

void PeerTable::LinkReplica(NodeKey replica, NodeKey primary) {
  GrowTo(size_t{primary.value} + 1);
  next_replica_[replica.value] = first_replica_[primary.value];
  first_replica_[primary.value] = replica.value;
}

void PeerTable::UnlinkReplica(NodeKey replica, NodeKey primary) {
  uint16_t* at = &first_replica_[primary.value];
  while (*at != replica.value) {
    GOSSAMER_CHECK(*at != kNoReplica);
    at = &next_replica_[*at];
  }
  *at = next_replica_[replica.value];
  next_replica_[replica.value] = kNoReplica;
}

size_t PeerTable::ReplicaCount(NodeKey primary) const {
  size_t n = 0;
  ForEachReplica(primary, [&n](NodeKey) { ++n; });
  return n;
}

Epoch PeerTable::NodeEpoch(NodeKey key) const {
  const NodeKey primary = facts(key).replicaof;
  return primary.valid() && Contains(primary) ? facts(primary).config_epoch
                                              : facts(key).config_epoch;
}

bool PeerTable::IsTrusted(const Hot& row) const {
  constexpr uint16_t kBlockers = mark::kMyself | mark::kPingPending | mark::kHasReports;
  if ((row.marks & mark::kKnown) == 0 || (row.marks & kBlockers) != 0) return false;
  // Gossip about a failing node may also mend its address, which the fast way does not do.
  if ((row.flags & (flag::kPfail | flag::kFail)) != 0) return false;
  return !trust_needs_normal_ || (row.flags & kAbnormal) == 0;
}

bool PeerTable::IsPlain(const Hot& row) {
  constexpr uint16_t kSpecial = mark::kMyself | mark::kPingPending | mark::kOtherEndpoint;
  return (row.marks & mark::kKnown) != 0 && (row.marks & kSpecial) == 0 &&
         (row.flags & flag::kPfail) == 0 && !IsUnfit(row);
}

bool PeerTable::NeedsAttention(const Hot& row) const {
  if ((row.marks & mark::kKnown) == 0 || (row.marks & mark::kMyself) != 0) return false;
  constexpr uint16_t kLinks = mark::kOutLink | mark::kInLink;
  return (row.marks & kLinks) != kLinks || (row.marks & mark::kPingPending) != 0 ||
         (row.flags & (kAbnormal | flag::kNoAddr)) != 0;
}

void PeerTable::Refresh(NodeKey key) {
  Hot& row = hot_[key.value];
  constexpr uint16_t kDerived = mark::kTrust | mark::kPlain;
  row.marks = static_cast<uint16_t>((row.marks & ~kDerived) | (IsTrusted(row) ? mark::kTrust : 0) |
                                    (IsPlain(row) ? mark::kPlain : 0));
  const size_t block = key.value / kBlock;
  const uint64_t bit = uint64_t{1} << (key.value % kBlock);
  if ((asleep_[block] & bit) != 0) first_wake_ = 0;
  asleep_[block] &= ~bit;
  if (NeedsAttention(row)) {
    attention_[block] |= bit;
  } else {
    attention_[block] &= ~bit;
    block_pong_[block] = std::min(block_pong_[block], row.pong);
  }
}

void PeerTable::SetPong(NodeKey key, MonoMs at) {
  hot_[key.value].pong = ToTick(at);
  const size_t block = key.value / kBlock;
  block_pong_[block] = std::min(block_pong_[block], hot_[key.value].pong);
}

void PeerTable::SetPingSent(NodeKey key, MonoMs at) {
  cold_[key.value].ping_sent = ToTick(at);
  SetMark(key, mark::kPingPending);
}

void PeerTable::ClearPing(NodeKey key) {
  cold_[key.value].ping_sent = 0;
  ClearMark(key, mark::kPingPending | mark::kClaimSincePing);
}

void PeerTable::SetOutLink(NodeKey key, LinkId link, MonoMs created) {
  if (InBulk(key)) TakeOutOfBulk(key);
  cold_[key.value].out_link = link.value;
  cold_[key.value].out_time = ToTick(created);
  SetMark(key, mark::kOutLink);
}

void PeerTable::ClearOutLink(NodeKey key) {
  ClearMark(key, mark::kOutLink | mark::kLinkExtensions);
}

void PeerTable::SetConnectAttempt(NodeKey key, MonoMs at) {
  cold_[key.value].out_time = ToTick(at);
}

void PeerTable::SetInLink(NodeKey key, LinkId link) {
  cold_[key.value].in_link = link.value;
  SetMark(key, mark::kInLink);
}

void PeerTable::ClearInLink(NodeKey key, MonoMs freed) {
  cold_[key.value].in_link = ToTick(freed);
  ClearMark(key, mark::kInLink);
}

void PeerTable::PutInBulk(NodeKey key) {
  bulk_.Reserve(row_count());
  cold_[key.value].out_link = kBulkLink.value;
  SetMark(key, mark::kInBulk);
}

void PeerTable::TakeOutOfBulk(NodeKey key) {
  SetConnectAttempt(key, out_link_ms(key));
  bulk_.Forget(key);
  ClearMark(key, mark::kInBulk);
}

void PeerTable::BeginBulkRound(MonoMs now) {
  bulk_.BeginRound(asleep_, [this](NodeKey key) { SetConnectAttempt(key, bulk_round_ms_); });
  bulk_round_ms_ = now;
}

MonoMs PeerTable::moment(NodeKey key, Moment which) const {
  const auto it = moments_.find(MomentIndex(key, which));
  return it == moments_.end() ? kLongAgo : ToMs(it->second);
}

void PeerTable::SetMoment(NodeKey key, Moment which, MonoMs at) {
  if (at == kLongAgo) {
    moments_.erase(MomentIndex(key, which));
  } else {
    moments_[MomentIndex(key, which)] = ToTick(at);
  }
}

PeerTable::Moments PeerTable::moments(NodeKey key) const {
  Moments all;
  for (size_t i = 0; i < kMoments; ++i) all[i] = moment(key, static_cast<Moment>(i));
  return all;
}

void PeerTable::SetMoments(NodeKey key, const Moments& moments) {
  for (size_t i = 0; i < kMoments; ++i) SetMoment(key, static_cast<Moment>(i), moments[i]);
}

void PeerTable::KeepTime(MonoMs now) {
  if (now - base_ms_ > kRebaseAtMs) Rebase(now);
}

void PeerTable::Rebase(MonoMs now) {
  const int64_t shift = now - kPastMs - base_ms_;
  const auto moved = [shift](uint32_t tick) -> uint32_t {
    if (tick == 0) return 0;
    return static_cast<uint32_t>(std::max<int64_t>(1, int64_t{tick} - shift));
  };
  for (const NodeKey key : order_) {
    hot_[key.value].pong = moved(hot_[key.value].pong);
    Cold& cold = cold_[key.value];
    cold.ping_sent = moved(cold.ping_sent);
    cold.data_received = moved(cold.data_received);
    cold.out_time = moved(cold.out_time);
    if (!HasInLink(key)) cold.in_link = moved(cold.in_link);
  }
  // lint: allow(unordered) each on its own
  for (auto& [index, tick] : moments_) tick = moved(tick);
  std::fill(block_pong_.begin(), block_pong_.end(), 0);
  WakeAll();
  base_ms_ += shift;
}

void PeerTable::Sleep(NodeKey key, MonoMs until) {
  const size_t block = key.value / kBlock;
  const uint64_t bit = uint64_t{1} << (key.value % kBlock);
  if ((attention_[block] & ~asleep_[block] & bit) == 0) return;
  asleep_[block] |= bit;
  sleepers_.push_back({ToTick(until), key.value, Has(key, flag::kPfail)});
  first_wake_ = 0;
}

void PeerTable::WakeAll() {
  std::fill(asleep_.begin(), asleep_.end(), 0);
  sleepers_.clear();
  first_wake_ = 0;
}

void PeerTable::WakeInto(std::vector<NodeKey>* rows) {
  for (const Sleeper& sleeper : sleepers_) rows->push_back(NodeKey{sleeper.key});
  std::ranges::sort(*rows, {}, [this](NodeKey key) { return order_position(key); });
  WakeAll();
  sleeping_pfail_ = 0;
}

// Ends the sleep of rows whose time has come, and forgets those that a change has woken.
void PeerTable::Wake(uint32_t now) {
  if (now < first_wake_) return;
  uint32_t pfails = 0;
  uint32_t first_wake = UINT32_MAX;
  size_t kept = 0;
  for (const Sleeper& sleeper : sleepers_) {
    uint64_t& word = asleep_[sleeper.key / kBlock];
    const uint64_t bit = uint64_t{1} << (sleeper.key % kBlock);
    if ((word & bit) == 0) continue;
    if (sleeper.until <= now) {
      word &= ~bit;
      continue;
    }
    pfails += sleeper.pfail ? 1 : 0;
    first_wake = std::min(first_wake, sleeper.until);
    sleepers_[kept++] = sleeper;
  }
  sleepers_.resize(kept);
  sleeping_pfail_ = pfails;
  first_wake_ = first_wake;
}

// Rows that need attention come back to the block's bound when they leave that state (Refresh), and
// rows that are due get a ping. Nobody can foretell which those are, so there is no branch.
uint64_t PeerTable::DueRows(size_t block, uint32_t due) {
  const Hot* rows = &hot_[block * kBlock];
  const size_t count = std::min(kBlock, hot_.size() - block * kBlock);
  const uint64_t attention = attention_[block];
  std::array<uint32_t, kBlock> pongs;
  pongs.fill(UINT32_MAX);
  for (size_t i = 0; i < count; ++i) {
    const auto row = std::bit_cast<uint64_t>(rows[i]);
    const auto marks = static_cast<uint32_t>(row >> (8 * offsetof(Hot, marks)));
    const bool apart = (marks & (mark::kKnown | mark::kMyself)) != mark::kKnown;
    pongs[i] = static_cast<uint32_t>(row) | -static_cast<uint32_t>(apart);
  }
  for (uint64_t left = attention; left != 0; left &= left - 1)
    pongs[static_cast<size_t>(std::countr_zero(left))] = UINT32_MAX;
  BitResults late;
  uint32_t oldest = UINT32_MAX;
  for (size_t i = 0; i < kBlock; ++i) {
    late[i] = pongs[i] < due;
    oldest = std::min(oldest, pongs[i] | -uint32_t{late[i]});
  }
  block_pong_[block] = oldest;
  return BitsOf(late);
}

// Each pass fetches what the next one reads, since a cron finds none of it in the cache.
void PeerTable::CollectCronRows(MonoMs now, int64_t ping_interval_ms, std::vector<NodeKey>* rows) {
  Wake(ToTick(now));
  rows->clear();
  const uint32_t due = ToTick(now - ping_interval_ms);  // older pongs are due
  for (size_t block = 0; block < attention_.size(); ++block) {
    if (block_pong_[block] < due) PrefetchBytes(&hot_[block * kBlock], kBlock * sizeof(Hot));
  }
  for (size_t block = 0; block < attention_.size(); ++block) {
    uint64_t wanted = attention_[block] & ~asleep_[block];
    if (block_pong_[block] < due) wanted |= DueRows(block, due);
    for (; wanted != 0; wanted &= wanted - 1) {
      const size_t row = block * kBlock + static_cast<size_t>(std::countr_zero(wanted));
      PrefetchLine(&position_[row]);
      rows->push_back(NodeKey{static_cast<uint16_t>(row)});
    }
  }
  if (rows->size() > 1) SortInTableOrder(rows);
}

void PeerTable::SortInTableOrder(std::vector<NodeKey>* rows) {
  // A few rows are sorted faster than `order_` is fetched.
  constexpr size_t kFewRows = 16;
  if (rows->size() <= kFewRows) {
    std::ranges::sort(*rows, {}, [this](NodeKey key) { return order_position(key); });
    return;
  }
  by_position_.resize((order_.size() + kBlock - 1) / kBlock);
  for (const NodeKey key : *rows) {
    const size_t at = position_[key.value];
    PrefetchLine(&order_[at]);
    by_position_[at / kBlock] |= uint64_t{1} << (at % kBlock);
  }
  auto next = rows->begin();
  for (size_t block = 0; block < by_position_.size(); ++block) {
    for (uint64_t bits = std::exchange(by_position_[block], 0); bits != 0; bits &= bits - 1)
      *next++ = order_[block * kBlock + static_cast<size_t>(std::countr_zero(bits))];
  }
}

void PeerTable::PrefetchCron() const {
  PrefetchBytes(attention_.data(), attention_.size() * sizeof(uint64_t));
  PrefetchBytes(asleep_.data(), asleep_.size() * sizeof(uint64_t));
  PrefetchBytes(block_pong_.data(), block_pong_.size() * sizeof(uint32_t));
  if (bulk_.unused()) PrefetchBytes(sleepers_.data(), sleepers_.size() * sizeof(Sleeper));
}

size_t PeerTable::memory_bytes() const {
  return hot_.capacity() * sizeof(Hot) + cold_.capacity() * sizeof(Cold) +
         (first_replica_.capacity() + next_replica_.capacity() + position_.capacity() +
          order_.capacity() + pfail_.capacity()) *
             sizeof(uint16_t) +
         (attention_.capacity() + asleep_.capacity() + by_position_.capacity()) * sizeof(uint64_t) +
         sleepers_.capacity() * sizeof(Sleeper) + block_pong_.capacity() * sizeof(uint32_t) +
         bulk_.memory_bytes() + moments_.capacity() * (2 * sizeof(uint32_t) + 1);
}

void PeerTable::CheckInvariants() const {
  size_t pfails = 0;
  size_t handshakes = 0;
  Voters counted;
  for (size_t i = 0; i < order_.size(); ++i) {
    const NodeKey key = order_[i];
    GOSSAMER_CHECK(Contains(key) && position_[key.value] == i);
    const Hot& row = hot_[key.value];
    GOSSAMER_CHECK(IsTrusted(row) == ((row.marks & mark::kTrust) != 0));
    GOSSAMER_CHECK(IsPlain(row) == ((row.marks & mark::kPlain) != 0));
    GOSSAMER_CHECK(cold_[key.value].facts != kNoFacts);
    if ((row.flags & flag::kPfail) != 0) ++pfails;
    if ((row.flags & flag::kHandshake) != 0) ++handshakes;
    const bool down = (row.flags & (flag::kPfail | flag::kFail)) != 0;
    const bool owner = (row.marks & mark::kHasSlots) != 0;
    counted.size += IsVoting(key) ? 1 : 0;
    counted.reachable += IsVoting(key) && !down ? 1 : 0;
    counted.failed_owners += owner && (row.flags & flag::kFail) != 0 ? 1 : 0;
  }
  GOSSAMER_CHECK(counted.size == voters_.size && counted.reachable == voters_.reachable &&
                 counted.failed_owners == voters_.failed_owners);
  GOSSAMER_CHECK(pfails == pfail_.size() && handshakes == handshakes_);
  for (size_t i = 1; i < pfail_.size(); ++i) {
    GOSSAMER_CHECK(position_[pfail_[i - 1].value] < position_[pfail_[i].value]);
  }
}

}  // namespace gossamer
