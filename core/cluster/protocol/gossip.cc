#include "core/cluster/protocol/gossip.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <span>

#include "core/base/cache_line.h"
#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/membership.h"
#include "core/cluster/state/gossip_blocks.h"
#include "core/cluster/state/wall_seconds.h"

namespace gossamer {
namespace {

// ---- Selection ----

constexpr int64_t kMinEntries = 3;
constexpr int64_t kDefaultPercent = 10;
// Rows are far apart in memory, so this many random nodes are drawn and fetched at a time.
constexpr size_t kDrawsAtOnce = 32;

// Chooses the nodes that one heartbeat tells of, and appends their entries.
class Selector {
  static constexpr uint16_t kDetailed = mark::kPingPending | mark::kOtherEndpoint;

 public:
  Selector(Turn& t, NodeKey receiver, Heartbeat* heartbeat)
      : t_(t),
        s_(t.s),
        hot_(t.s.peers.hot()),
        receiver_(receiver),
        heartbeat_(heartbeat),
        seconds_(t),
        failing_apart_(!t.s.rules.bugs.Has(Bug::kFailuresRarelyGossiped)) {}

  void Run(bool brief) {
    const auto known = static_cast<int64_t>(s_.peers.size());
    const int64_t percent =
        s_.rules.gossip_percent_option ? s_.options.gossip_percent : kDefaultPercent;
    fresh_ = known - 2;
    wanted_ = std::max<int64_t>(
        0, std::min(std::max(brief ? 0 : known * percent / 100, kMinEntries), fresh_));
    GossipEntries& entries = heartbeat_->gossip;
    entries.resize(static_cast<size_t>(wanted_) + s_.pfail_count);
    begin_ = next_ = entries.data();
    if (wanted_ > 0) Sample();
    if (failing_apart_) AppendPfail();
    entries.resize(static_cast<size_t>(taken()));
    FillPings();
  }

  void RunAbout(NodeKey node) {
    heartbeat_->gossip.resize(1);
    begin_ = next_ = heartbeat_->gossip.data();
    Append(node);
    FillPings();
  }

 private:
  void Sample() {
    switch (s_.rules.sampling) {
      case GossipSampling::kRandom:
        return SampleRandom();
      case GossipSampling::kConsecutive:
        return SampleConsecutive();
      case GossipSampling::kShuffledRing:
        return SampleRing();
    }
  }

  // "Already in this message" is a stamp per row, so that nothing needs clearing between messages.
  void StartChoosing() {
    HostTables& tables = *s_.tables;
    if (tables.chosen.size() < s_.peers.row_count()) tables.chosen.resize(s_.peers.row_count(), 0);
    if (++tables.chosen_stamp == 0) {
      std::fill(tables.chosen.begin(), tables.chosen.end(), 0);
      tables.chosen_stamp = 1;
    }
    chosen_ = tables.chosen.data();
    stamp_ = tables.chosen_stamp;
  }
  int64_t taken() const { return next_ - begin_; }
  bool Chosen(NodeKey node) const { return chosen_[node.value] == stamp_; }

  // True when the node may be sampled. *unfit tells whether no message at all may sample it.
  bool Fit(NodeKey node, bool* unfit) const {
    *unfit = false;
    if (node == s_.myself || node == receiver_) return false;
    PeerTable::Hot row = hot_[node.value];
    if ((row.flags & flag::kPfail) != 0 && failing_apart_) return false;
    if (s_.peers.InBulk(node) && s_.peers.HasOutLink(node)) row.marks |= mark::kOutLink;
    *unfit = PeerTable::IsUnfit(row);
    return !*unfit;
  }

  // Draws as many nodes at a time as are needed whatever they turn out to be, so that their rows
  // are fetched while others are looked at.
  void SampleRandom() {
    StartChoosing();
    const std::vector<NodeKey>& order = s_.peers.order();
    std::array<NodeKey, kDrawsAtOnce> drawn;
    for (int64_t tries = 3 * wanted_; tries > 0 && fresh_ > 0 && taken() < wanted_;) {
      const auto needed = static_cast<size_t>(std::min({tries, fresh_, wanted_ - taken()}));
      const size_t draws = std::min(needed, drawn.size());
      for (size_t i = 0; i < draws; ++i) {
        drawn[i] = order[s_.gossip_rng.Below(order.size())];
        PrefetchLine(&hot_[drawn[i].value]);
      }
      for (size_t i = 0; i < draws; ++i) TakeDrawn(drawn[i]);
      tries -= static_cast<int64_t>(draws);
    }
  }

  void TakeDrawn(NodeKey node) {
    bool unfit;
    if (!Fit(node, &unfit)) {
      fresh_ -= unfit ? 1 : 0;
      return;
    }
    if (Chosen(node)) return;
    chosen_[node.value] = stamp_;
    Append(node);
    --fresh_;
  }

  void SampleConsecutive() {
    const std::vector<NodeKey>& order = s_.peers.order();
    const auto looked = std::min<size_t>(static_cast<size_t>(wanted_) + 2, order.size());
    const size_t first = s_.gossip_rng.Below(order.size());
    const size_t before_end = std::min(looked, order.size() - first);
    TakeNodes(std::span(order).subspan(first, before_end));
    TakeNodes(std::span(order).first(looked - before_end));
  }

  void TakeNodes(std::span<const NodeKey> nodes) {
    PrefetchBytes(nodes.data(), nodes.size_bytes());
    PrefetchBytes(next_, nodes.size() * sizeof(GossipEntry));
    while (!nodes.empty() && taken() < wanted_) {
      const size_t count =
          std::min({nodes.size(), gossip_block::kSize, static_cast<size_t>(wanted_ - taken())});
      TakeBlock(nodes.first(count));
      nodes = nodes.subspan(count);
    }
  }

  uint32_t BarredFlags() const {
    return flag::kHandshake | flag::kNoAddr | (failing_apart_ ? flag::kPfail : 0);
  }

  // Appends the fit ones among at most a block of nodes. REQUIRES: there is room for all of them.
  void TakeBlock(std::span<const NodeKey> nodes) {
    namespace block = gossip_block;
    block::Words rows;
#pragma GCC unroll 4
    for (size_t i = 0; i < nodes.size(); ++i) block::Put(hot_[nodes[i].value], i, &rows);
    block::PrefetchAhead(s_.tables);
    AppendFit(nodes, rows);
  }

  // In a wave or a storm one cannot predict which nodes owe an answer or are gone, so no branch
  // asks.
  void AppendFit(std::span<const NodeKey> nodes, const gossip_block::Words& rows) {
    namespace block = gossip_block;
    const uint32_t barred = BarredFlags();
    constexpr uint32_t kUseful = block::Marks(mark::kOutLink | mark::kHasSlots);
    const uint32_t myself = s_.myself.value;
    const uint32_t receiver = receiver_.value;
    const WallSeconds seconds = seconds_;
    block::Words entries;
    BitResults fits{};
    BitResults has_details{};
    for (size_t i = 0; i < nodes.size(); ++i) {
      const uint32_t node = nodes[i].value;
      const uint32_t bits = rows[2 * i + 1];
      entries[2 * i] = node | bits << 16;
      entries[2 * i + 1] = seconds.Of(rows[2 * i]);
      fits[i] = static_cast<uint8_t>(((bits & barred) == 0) & ((bits & kUseful) != 0) &
                                     (node != myself) & (node != receiver));
      has_details[i] = (bits & block::Marks(kDetailed)) != 0;
    }
    uint64_t fit = BitsOf(fits);
    if (s_.peers.bulk_links().may_be_open()) {
      for (uint64_t left = ~fit & block::FirstBits(nodes.size()); left != 0; left &= left - 1) {
        const int i = std::countr_zero(left);
        bool unfit;
        fit |= uint64_t{Fit(nodes[static_cast<size_t>(i)], &unfit)} << i;
      }
    }
    AppendBlock(entries, nodes.size(), fit, BitsOf(has_details));
  }

  void AppendBlock(const gossip_block::Words& entries, size_t count, uint64_t fit,
                   uint64_t detailed) {
    GossipEntry* const first = next_;
    next_ = gossip_block::CopySelected(entries, count, fit, first);
    for (uint64_t left = detailed & fit; left != 0; left &= left - 1) {
      const GossipEntry* entry = first + std::popcount(fit & ~left & (left - 1));
      AppendDetails(entry->node, static_cast<uint32_t>(entry - begin_));
    }
  }

  // Sees every node at least once before it gives up, wherever it starts, so a table full of unfit
  // nodes costs two laps.
  void SampleRing() {
    GossipRing& ring = s_.ring;
    if (!ring.IsFor(s_.peers.membership())) {
      ring.Make(s_.peers, s_.tables->pool.names(), &s_.gossip_rng);
    }
    ring.Prefetch(s_.peers, static_cast<size_t>(wanted_));
    PrefetchBytes(next_, static_cast<size_t>(wanted_) * sizeof(GossipEntry));
    for (size_t left = 2 * s_.peers.size(); left > 0 && taken() < wanted_;) {
      if (ring.lap_over()) StartLap();
      const size_t most = std::min(left, static_cast<size_t>(wanted_ - taken()));
      const bool fills_block = most >= PeerTable::kRowsPerLine && chosen_ == nullptr;
      left -= fills_block ? TakeRuns(std::min(most, gossip_block::kSize)) : TakeRun(most);
    }
  }

  // What this message has from the old lap must not come again.
  void StartLap() {
    s_.ring.Stir(&s_.gossip_rng);
    s_.ring.Prefetch(s_.peers, static_cast<size_t>(wanted_ - taken()));
    if (chosen_ == nullptr) StartChoosing();
    for (const GossipEntry* e = begin_; e != next_; ++e) chosen_[e->node.value] = stamp_;
  }

  // These look at the ring's next rows of this lap, at most so many, and return their number.
  size_t TakeRun(size_t most) {
    const RowRun run = s_.ring.Take(most);
    for (NodeKey node{run.first}; node.value < run.first + run.count; ++node.value) {
      if (chosen_ == nullptr || !Chosen(node)) Consider(node);
    }
    return run.count;
  }
  size_t TakeRuns(size_t most) {
    constexpr size_t kLine = PeerTable::kRowsPerLine;
    std::array<NodeKey, gossip_block::kSize> nodes;
    gossip_block::Words rows;
    size_t count = 0;
    while (count < most && !s_.ring.lap_over()) {
      const RowRun run = s_.ring.Take(most - count);
      if (run.count == kLine) {
        for (size_t i = 0; i < kLine; ++i)
          nodes[count + i].value = static_cast<uint16_t>(run.first + i);
        std::memcpy(&rows[2 * count], hot_ + run.first, kCacheLineBytes);
      } else {
        for (size_t i = 0; i < run.count; ++i) {
          nodes[count + i].value = static_cast<uint16_t>(run.first + i);
          gossip_block::Put(hot_[run.first + i], count + i, &rows);
        }
      }
      count += run.count;
    }
    AppendFit(std::span(nodes).first(count), rows);
    return count;
  }

  [[gnu::always_inline]] inline void Consider(NodeKey node) {
    const bool plain = (hot_[node.value].marks & mark::kPlain) != 0 && !(node == receiver_);
    bool unfit;
    if (plain || Fit(node, &unfit)) Append(node);
  }

  void AppendPfail() {
    uint32_t left = s_.pfail_count;
    for (const NodeKey node : s_.peers.pfail()) {
      if (left == 0) return;
      if (s_.peers.Has(node, flag::kHandshake | flag::kNoAddr) || node == s_.myself) continue;
      if (SuspectsFromFile(t_, node)) continue;
      Append(node);
      --left;
    }
  }

  [[gnu::always_inline]] inline void Append(NodeKey node) {
    const PeerTable::Hot& row = hot_[node.value];
    const auto index = static_cast<uint32_t>(next_ - begin_);
    *next_++ = {node, row.flags, seconds_.Of(row.pong)};
    if ((row.marks & kDetailed) != 0) AppendDetails(node, index);
  }

  // Adds what few entries have. It is not inlined, so that the common path stays small enough to
  // be.
  [[gnu::noinline]] void AppendDetails(NodeKey node, uint32_t index) {
    const PeerTable::Hot& row = hot_[node.value];
    if ((row.marks & mark::kPingPending) != 0) {
      s_.peers.Prefetch(node);
      heartbeat_->pings.emplace_back().index = index;
    }
    if ((row.marks & mark::kOtherEndpoint) != 0) AppendEndpoint(node, index);
  }

  // The times of pings are read last, so that their cache lines have arrived by then.
  void FillPings() {
    for (GossipPing& ping : heartbeat_->pings) {
      const MonoMs sent = s_.peers.ping_sent_ms(begin_[ping.index].node);
      ping.ping_sent_s = static_cast<uint32_t>(t_.WallMs(sent) / 1000);
    }
    std::erase_if(heartbeat_->pings, [](const GossipPing& ping) { return ping.ping_sent_s == 0; });
  }

  // The name's canonical endpoint may have come up after this row was made.
  void AppendEndpoint(NodeKey node, uint32_t index) {
    const Endpoint& mine = s_.peers.facts(node).address.endpoint;
    const Endpoint* canonical = s_.tables->pool.names().canonical_endpoint(node);
    if (canonical != nullptr && *canonical == mine) {
      s_.peers.ClearMark(node, mark::kOtherEndpoint);
    } else {
      heartbeat_->endpoints.push_back({index, mine});
    }
  }

  Turn& t_;
  State& s_;
  const PeerTable::Hot* hot_;
  NodeKey receiver_;
  Heartbeat* heartbeat_;
  GossipEntry* begin_ = nullptr;
  GossipEntry* next_ = nullptr;
  WallSeconds seconds_;
  bool failing_apart_;  // suspected nodes are added to what was sampled
  int64_t fresh_ = 0;
  int64_t wanted_ = 0;
  uint32_t* chosen_ = nullptr;
  uint32_t stamp_ = 0;
};

// ---- Processing ----

constexpr uint32_t kFutureToleranceMs = 500;
// A gossip time further back than this is as good as none. The bound keeps 32-bit ticks
// unambiguous.
constexpr uint32_t kTrustWindowS = 1000000;
// Rows are far apart in memory, but their order is known: this many entries are fetched ahead.
constexpr size_t kEntriesAhead = 32;
// One message may introduce so many nodes. DEVIATION: no release has a bound.
constexpr int kMaxIntroductions = 1024;

// Applies the entries of one message.
class Receiver {
  static constexpr uint16_t kFailing = flag::kPfail | flag::kFail;

 public:
  Receiver(Turn& t, NodeKey sender, const Heartbeat& heartbeat)
      : t_(t),
        s_(t.s),
        sender_(sender),
        heartbeat_(heartbeat),
        latest_s_(static_cast<uint32_t>(t.now.wall.ms() / 1000) + 1 + ExtraToleranceS(t)),
        latest_tick_(t.s.peers.ToTick(t.ms) + kFutureToleranceMs + ExtraToleranceS(t) * 1000),
        tick_offset_(static_cast<uint32_t>(t.now.wall.ms() - t.ms + t.s.peers.base_ms())) {}

  void Run() {
    const GossipEntry* entries = heartbeat_.gossip.data();
    const size_t count = heartbeat_.gossip.size();
    if (s_.rules.sampling != GossipSampling::kShuffledRing) {
      // The sender probably has the same rules, so the entries are in no order.
      for (size_t i = 0; i < count; i += gossip_block::kSize) {
        ApplyBlock(i, std::min(gossip_block::kSize, count - i));
      }
      return;
    }
    const PeerTable::Hot* hot = s_.peers.hot();
    for (size_t i = 0; i < std::min(count, kEntriesAhead); ++i) {
      PrefetchLine(&hot[entries[i].node.value]);
    }
    for (size_t i = 0; i < count; ++i) {
      i = TrustFrom(entries, i, count);
      if (i < count) ApplySlow(entries[i], static_cast<uint32_t>(i));
    }
  }

 private:
  // How many seconds a pong time may lie in the future beyond the usual difference of clocks.
  static uint32_t ExtraToleranceS(const Turn& t) {
    return t.s.rules.bugs.Has(Bug::kTrustTheFuture) ? 3600 : 0;
  }

  // Returns a bit for each entry that may change something. Few do, and other rows stay unwritten.
  uint64_t MayMatter(const GossipEntry* first, size_t count) const {
    namespace block = gossip_block;
    const PeerTable::Hot* hot = s_.peers.hot();
    const auto last = static_cast<uint32_t>(s_.peers.row_count() - 1);
    block::Words rows;
    block::Words entries;
#pragma GCC unroll 4
    for (size_t i = 0; i < count; ++i) {
      block::Put(first[i], i, &entries);
      block::Put(hot[std::min<uint32_t>(first[i].node.value, last)], i, &rows);
    }
    block::PrefetchAhead(s_.tables);
    constexpr uint32_t kKnown = block::Marks(mark::kKnown);
    constexpr uint32_t kUnrest = kKnown | block::Marks(mark::kHasReports) | kFailing;
    const uint32_t tick_offset = tick_offset_;
    BitResults matters{};
    for (size_t i = 0; i < count; ++i) {
      const uint32_t head = entries[2 * i];
      const uint32_t bits = rows[2 * i + 1];
      const bool newer = entries[2 * i + 1] * 1000u - tick_offset > rows[2 * i];
      const bool trusted = (bits & block::Marks(mark::kTrust)) != 0;
      const bool unrest = ((bits | head >> 16) & kUnrest) != kKnown;
      matters[i] = static_cast<uint8_t>((newer & trusted) | unrest | ((head & 0xffff) > last));
    }
    return BitsOf(matters);
  }

  void ApplyBlock(size_t first, size_t count) {
    const GossipEntry* entries = heartbeat_.gossip.data();
    for (uint64_t left = MayMatter(entries + first, count); left != 0; left &= left - 1) {
      const size_t i = first + static_cast<size_t>(std::countr_zero(left));
      const GossipEntry& entry = entries[i];
      if (entry.node.value < s_.peers.row_count()) {
        PeerTable::Hot* row = &s_.peers.hot()[entry.node.value];
        if (Unrest(*row, entry) == 0) {
          TrustQuiet(row, entry);
          continue;
        }
        // A quiet row is about to change. A later entry may be about the same node, so none of the
        // rest can be skipped.
        if (Unrest(*row, GossipEntry{}) == 0)
          left = (left | -left) & gossip_block::FirstBits(count);
      }
      ApplySlow(entry, static_cast<uint32_t>(i));
    }
  }

  // Applies entries from `i` on as long as they do no more than refresh pong times. Returns the
  // first that does, or `count`.
  size_t TrustFrom(const GossipEntry* entries, size_t i, size_t count) const {
    PeerTable::Hot* hot = s_.peers.hot();
    const size_t rows = s_.peers.row_count();
    while (i < count) {
      if (i + kEntriesAhead < count) {
        PrefetchLine(&hot[entries[i + kEntriesAhead].node.value]);
      }
      const GossipEntry& entry = entries[i];
      if (i + PeerTable::kRowsPerLine <= count && LooksLikeLine(&entry) &&
          TrustLine(hot, rows, &entry)) {
        i += PeerTable::kRowsPerLine;
        continue;
      }
      if (entry.node.value >= rows || Unrest(hot[entry.node.value], entry) != 0) return i;
      TrustQuiet(&hot[entry.node.value], entry);
      ++i;
    }
    return count;
  }

  // Guesses whether the next entries are about a cache line of rows. It is one test, so that the
  // processor foretells it easily where entries are in no order.
  static bool LooksLikeLine(const GossipEntry* entries) {
    constexpr uint32_t kLast = PeerTable::kRowsPerLine - 1;
    const uint32_t first = entries[0].node.value;
    return ((first & kLast) | (first ^ entries[kLast].node.value ^ kLast)) == 0;
  }

  // Does the same for entries about a whole cache line of rows. Returns false, and does nothing, if
  // they are about other rows.
  bool TrustLine(PeerTable::Hot* hot, size_t rows, const GossipEntry* entries) const {
    const size_t first = entries[0].node.value;
    if (first + PeerTable::kRowsPerLine > rows) return false;
    PeerTable::Hot* line = hot + first;
    uint32_t strange = 0;
    for (uint32_t i = 0; i < PeerTable::kRowsPerLine; ++i) {
      strange |= (entries[i].node.value ^ (static_cast<uint32_t>(first) + i)) |
                 Unrest(line[i], entries[i]);
    }
    if (strange != 0) return false;
    for (size_t i = 0; i < PeerTable::kRowsPerLine; ++i) TrustQuiet(&line[i], entries[i]);
    return true;
  }

  // Zero for a quiet row: the node is known and not suspected, so that the entry can change
  // its pong time at most. A node that owes an answer is quiet, too; a tenth of them do in a wave.
  static uint32_t Unrest(const PeerTable::Hot& row, const GossipEntry& entry) {
    return ((row.marks ^ mark::kKnown) & (mark::kKnown | mark::kHasReports)) |
           ((row.flags | entry.flags) & kFailing);
  }

  // Refreshes a quiet row without a branch, as one cannot predict which entries are news.
  void TrustQuiet(PeerTable::Hot* row, const GossipEntry& entry) const {
    const auto trusted = static_cast<uint32_t>((row->marks & mark::kTrust) != 0);
    row->pong = std::max(row->pong, PongTick(entry) * trusted);
  }

  // When the sender last had an answer of the node; zero if that lies in the future. SOURCE:
  // core/cluster/PROTOCOL.md 6.4.
  uint32_t PongTick(const GossipEntry& entry) const {
    const uint32_t tick = entry.pong_received_s * 1000u - tick_offset_;
    return latest_s_ - entry.pong_received_s <= kTrustWindowS && tick <= latest_tick_ ? tick : 0;
  }

  void ApplySlow(const GossipEntry& entry, uint32_t index) {
    const NodeKey node = entry.node;
    if (!s_.peers.Contains(node)) {
      Introduce(entry, index);
      return;
    }
    if (node == s_.myself) return;
    const bool failing = (entry.flags & kFailing) != 0;
    // A sender whose MEET binds no link is not known yet, so it reports nothing.
    if (sender_.valid()) {
      failing ? ReportFailing(t_, node, sender_) : ReportAlive(t_, node, sender_);
    }
    if (!failing) TrustSlow(node, entry);
    RepairAddress(node, entry, index);
  }

  void TrustSlow(NodeKey node, const GossipEntry& entry) {
    if (s_.peers.PingPending(node)) return;
    if ((s_.peers.marks(node) & mark::kHasReports) != 0 && LiveReports(t_, node) > 0) return;
    constexpr uint16_t kAbnormal = flag::kPfail | flag::kFail | flag::kHandshake | flag::kMeet;
    if (s_.rules.trust_needs_normal_peer && s_.peers.Has(node, kAbnormal)) return;
    uint32_t& pong = s_.peers.hot()[node.value].pong;
    pong = std::max(pong, PongTick(entry));
  }

  // Where the sender thinks that the node is.
  Endpoint EndpointOf(NodeKey node, uint32_t index) const {
    const auto at =
        std::lower_bound(heartbeat_.endpoints.begin(), heartbeat_.endpoints.end(), index,
                         [](const GossipEndpoint& e, uint32_t wanted) { return e.index < wanted; });
    const bool spelled_out = at != heartbeat_.endpoints.end() && at->index == index;
    const Endpoint* const found =
        spelled_out ? &at->endpoint : s_.tables->pool.names().canonical_endpoint(node);
    if (found == nullptr) return {};
    // The sender's bytes after the NUL must not make equal addresses differ.
    return {IpText::From(found->ip.view()), found->port, found->pport, found->cport};
  }

  void RepairAddress(NodeKey node, const GossipEntry& entry, uint32_t index) {
    if (!s_.peers.Has(node, flag::kPfail | flag::kFail)) return;
    if ((entry.flags & (flag::kNoAddr | flag::kPfail | flag::kFail)) != 0) return;
    const Endpoint endpoint = EndpointOf(node, index);
    if (endpoint == s_.peers.facts(node).address.endpoint) return;
    ChangeAddress(t_, node, endpoint);
  }

  void Introduce(const GossipEntry& entry, uint32_t index) {
    if (!sender_.valid() || (entry.flags & flag::kNoAddr) != 0) return;
    if (s_.rules.bugs.Has(Bug::kNoIntroductions)) return;
    const NodeName name = s_.tables->pool.names().name(entry.node);
    if (Blacklisted(t_, name) || introductions_ >= kMaxIntroductions) return;
    ++introductions_;
    // A node that is introduced by name is in no handshake with this one. DEVIATION: the releases
    // take the flags as they are.
    uint16_t local = flag::kHandshake | flag::kMeet;
    // DEVIATION: in the releases every node passes such a suspicion on as its own, so that one
    // voter's word makes a quorum.
    if (s_.rules.suspicions_are_own) local |= flag::kPfail;
    const auto flags = static_cast<uint16_t>(entry.flags & ~local);
    AddNode(t_, name, EndpointOf(entry.node, index), flags, sender_);
  }

  Turn& t_;
  State& s_;
  NodeKey sender_;
  const Heartbeat& heartbeat_;
  // Pong times beyond these lie too far in the future, by the sender's clock and by this node's.
  uint32_t latest_s_;
  uint32_t latest_tick_;
  uint32_t tick_offset_;
  int introductions_ = 0;
};

}  // namespace

void SelectGossip(Turn& t, NodeKey receiver, Heartbeat* heartbeat, bool brief) {
  Selector(t, receiver, heartbeat).Run(brief);
}

void GossipAbout(Turn& t, NodeKey node, Heartbeat* heartbeat) {
  Selector(t, kNoKey, heartbeat).RunAbout(node);
}

void ApplyGossip(Turn& t, NodeKey sender, const Heartbeat& heartbeat) {
  t.s.stats.gossip_entries_received += heartbeat.gossip.size();
  if (!heartbeat.gossip_valid && !t.s.rules.bugs.Has(Bug::kIllegalNamesBelieved)) return;
  Receiver(t, sender, heartbeat).Run();
}

}  // namespace gossamer
