#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <span>

#include "core/base/cache_line.h"
#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/gossip.h"
#include "core/cluster/protocol/gossip_blocks.h"

namespace gossamer {
namespace {

constexpr int64_t kMinEntries = 3;
constexpr int64_t kDefaultPercent = 10;
// Rows are far apart in memory, so this many random nodes are drawn and fetched at a time.
constexpr size_t kDrawsAtOnce = 32;

// Turns ticks of the peer table into the whole seconds of the wall clock that entries carry.
class WallSeconds {
 public:
  explicit WallSeconds(const Turn& t) {
    const int64_t at_tick_0_ms = t.now.wall.ms() - t.ms + t.s.peers.base_ms();
    offset_s_ = static_cast<uint32_t>(at_tick_0_ms / 1000);
    offset_rest_ms_ = static_cast<uint32_t>(at_tick_0_ms % 1000);
  }
  uint32_t Of(uint32_t tick) const {
    return (offset_s_ + (offset_rest_ms_ + tick) / 1000) & -static_cast<uint32_t>(tick != 0);
  }

 private:
  uint32_t offset_s_;
  uint32_t offset_rest_ms_;
};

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
    const uint32_t barred = BarredFlags();
    constexpr uint32_t kUseful = block::Marks(mark::kOutLink | mark::kHasSlots);
    const uint32_t myself = s_.myself.value;
    const uint32_t receiver = receiver_.value;
    const WallSeconds seconds = seconds_;
    block::Words entries;
    block::Results fits{};
    block::Results has_details{};
    for (size_t i = 0; i < nodes.size(); ++i) {
      const uint32_t node = nodes[i].value;
      const uint32_t bits = rows[2 * i + 1];
      entries[2 * i] = node | bits << 16;
      entries[2 * i + 1] = seconds.Of(rows[2 * i]);
      fits[i] = static_cast<uint8_t>(((bits & barred) == 0) & ((bits & kUseful) != 0) &
                                     (node != myself) & (node != receiver));
      has_details[i] = (bits & block::Marks(kDetailed)) != 0;
    }
    uint64_t fit = block::BitsOf(fits);
    if (s_.peers.bulk_links().may_be_open()) {
      for (uint64_t left = ~fit & block::FirstBits(nodes.size()); left != 0; left &= left - 1) {
        const int i = std::countr_zero(left);
        bool unfit;
        fit |= uint64_t{Fit(nodes[static_cast<size_t>(i)], &unfit)} << i;
      }
    }
    AppendBlock(entries, nodes.size(), fit, block::BitsOf(has_details));
  }

  void AppendBlock(const gossip_block::Words& entries, size_t count, uint64_t fit,
                   uint64_t detailed) {
    GossipEntry* const first = next_;
    if (fit == gossip_block::FirstBits(gossip_block::kSize)) {
      // Inline moves are faster than the string instruction that one large copy would become.
#pragma GCC unroll 32
      for (size_t i = 0; i < gossip_block::kSize; i += 2) {
        std::memcpy(static_cast<void*>(first + i), &entries[2 * i], 2 * sizeof(GossipEntry));
      }
      next_ += gossip_block::kSize;
    } else {
      GossipEntry* to = first;
      for (size_t i = 0; i < count; to += (fit >> i++) & 1) {
        std::memcpy(static_cast<void*>(to), &entries[2 * i], sizeof(GossipEntry));
      }
      next_ = to;
    }
    for (uint64_t left = detailed & fit; left != 0; left &= left - 1) {
      const GossipEntry* entry = first + std::popcount(fit & ~left & (left - 1));
      AppendDetails(entry->node, static_cast<uint32_t>(entry - begin_));
    }
  }

  // Appends the fit ones among the rows of a cache line. In a wave or a storm one cannot predict
  // which nodes owe an answer or are gone, so no branch asks. REQUIRES: there is room for all.
  void ConsiderLine(size_t first_row) {
    const uint32_t barred = BarredFlags();
    const uint32_t myself = s_.myself.value;
    const uint32_t receiver = receiver_.value;
    const WallSeconds seconds = seconds_;
    const PeerTable::Hot* hot = hot_;
    GossipEntry* const first = next_;
    size_t fit = 0;
    uint64_t detailed = 0;
    for (size_t i = 0; i < PeerTable::kRowsPerLine; ++i) {
      const NodeKey node{static_cast<uint16_t>(first_row + i)};
      const PeerTable::Hot row = hot[node.value];
      const uint64_t takes = uint64_t{(row.flags & barred) == 0} &
                             uint64_t{(row.marks & (mark::kOutLink | mark::kHasSlots)) != 0} &
                             uint64_t{node.value != myself} & uint64_t{node.value != receiver};
      first[fit] = {node, row.flags, seconds.Of(row.pong)};
      detailed |= (takes & uint64_t{(row.marks & kDetailed) != 0}) << fit;
      fit += takes;
    }
    next_ = first + fit;
    for (; detailed != 0; detailed &= detailed - 1) {
      const GossipEntry* entry = first + std::countr_zero(detailed);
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
      const RowRun rows = ring.Take(std::min(left, static_cast<size_t>(wanted_ - taken())));
      TakeRows(rows.first, rows.count);
      left -= rows.count;
    }
  }

  // What this message has from the old lap must not come again.
  void StartLap() {
    s_.ring.Stir(&s_.gossip_rng);
    s_.ring.Prefetch(s_.peers, static_cast<size_t>(wanted_ - taken()));
    if (chosen_ == nullptr) StartChoosing();
    for (const GossipEntry* e = begin_; e != next_; ++e) chosen_[e->node.value] = stamp_;
  }

  void TakeRows(size_t first, size_t rows) {
    const size_t end = first + rows;
    if (chosen_ == nullptr && rows == PeerTable::kRowsPerLine) {
      if (!TakeLine(first)) ConsiderLine(first);
      return;
    }
    for (size_t k = first; k < end; ++k) {
      const NodeKey node{static_cast<uint16_t>(k)};
      if (chosen_ == nullptr || !Chosen(node)) Consider(node);
    }
  }

  // Takes the rows of a cache line if all of them are plain.
  bool TakeLine(size_t first) {
    const PeerTable::Hot* line = hot_ + first;
    uint16_t common = mark::kPlain;
    for (size_t i = 0; i < PeerTable::kRowsPerLine; ++i) common &= line[i].marks;
    if (common == 0 || receiver_.value - first < PeerTable::kRowsPerLine) return false;
    for (size_t i = 0; i < PeerTable::kRowsPerLine; ++i) {
      const NodeKey node{static_cast<uint16_t>(first + i)};
      next_[i] = {node, line[i].flags, seconds_.Of(line[i].pong)};
    }
    next_ += PeerTable::kRowsPerLine;
    return true;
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

}  // namespace

void SelectGossip(Turn& t, NodeKey receiver, Heartbeat* heartbeat, bool brief) {
  Selector(t, receiver, heartbeat).Run(brief);
}

void GossipAbout(Turn& t, NodeKey node, Heartbeat* heartbeat) {
  Selector(t, kNoKey, heartbeat).RunAbout(node);
}

}  // namespace gossamer
