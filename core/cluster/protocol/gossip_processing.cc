#include <algorithm>
#include <bit>

#include "core/base/cache_line.h"
#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/gossip.h"
#include "core/cluster/protocol/gossip_blocks.h"
#include "core/cluster/protocol/membership.h"

namespace gossamer {
namespace {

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
    block::Results matters{};
    for (size_t i = 0; i < count; ++i) {
      const uint32_t head = entries[2 * i];
      const uint32_t bits = rows[2 * i + 1];
      const bool newer = entries[2 * i + 1] * 1000u - tick_offset > rows[2 * i];
      const bool trusted = (bits & block::Marks(mark::kTrust)) != 0;
      const bool unrest = ((bits | head >> 16) & kUnrest) != kKnown;
      matters[i] = static_cast<uint8_t>((newer & trusted) | unrest | ((head & 0xffff) > last));
    }
    return block::BitsOf(matters);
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
    if (at != heartbeat_.endpoints.end() && at->index == index) return at->endpoint;
    const Endpoint* canonical = s_.tables->pool.names().canonical_endpoint(node);
    return canonical == nullptr ? Endpoint{} : *canonical;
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

void ApplyGossip(Turn& t, NodeKey sender, const Heartbeat& heartbeat) {
  t.s.stats.gossip_entries_received += heartbeat.gossip.size();
  if (!heartbeat.gossip_valid && !t.s.rules.bugs.Has(Bug::kIllegalNamesBelieved)) return;
  Receiver(t, sender, heartbeat).Run();
}

}  // namespace gossamer
