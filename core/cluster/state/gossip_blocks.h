// Helpers for handling gossip entries that are in no order, a block of 64 at a time.
//
// One loop only copies the entries' rows, so that many cache misses overlap. Another one, which the
// compiler vectorizes, examines the copies. Thread safety: none.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_GOSSIP_BLOCKS_H_
#define GOSSAMER_CORE_CLUSTER_STATE_GOSSIP_BLOCKS_H_

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>

#include "core/base/bit_results.h"
#include "core/base/cache_line.h"
#include "core/cluster/state/state.h"

namespace gossamer::gossip_block {

inline constexpr size_t kSize = 64;

// Two words for each row or entry. A row is its pong time, then its flags with the marks above
// them. An entry is its node with the flags above it, then its pong time.
using Words = std::array<uint32_t, 2 * kSize>;
static_assert(std::endian::native == std::endian::little);
static_assert(offsetof(PeerTable::Hot, flags) == 4 && offsetof(PeerTable::Hot, marks) == 6);
static_assert(sizeof(GossipEntry) == 8 && offsetof(GossipEntry, pong_received_s) == 4);

// Moves marks to where a row's second word has them.
constexpr uint32_t Marks(uint16_t marks) { return uint32_t{marks} << 16; }

// Copies a row or an entry to position `i`.
template <class T>
void Put(const T& value, size_t i, Words* words) {
  auto both = std::bit_cast<uint64_t>(value);
  // Keeps g++ from vectorizing a loop that only moves words, which would slow it down.
  asm("" : "+r"(both));
  std::memcpy(&(*words)[2 * i], &both, sizeof(both));
}

// Returns the bits of the first `count` positions. REQUIRES: 0 < count <= kSize.
inline uint64_t FirstBits(size_t count) { return ~uint64_t{0} >> (kSize - count); }

// Copies those of the first `count` entries whose bits are set, and returns the end of the copies.
// REQUIRES: `to` has room for `count` entries.
inline GossipEntry* CopySelected(const Words& entries, size_t count, uint64_t bits,
                                 GossipEntry* to) {
  if (bits == FirstBits(kSize)) {
    // Inline moves are faster than the string instruction that one large copy would become.
#pragma GCC unroll 32
    for (size_t i = 0; i < kSize; i += 2) {
      std::memcpy(static_cast<void*>(to + i), &entries[2 * i], 2 * sizeof(GossipEntry));
    }
    return to + kSize;
  }
  for (size_t i = 0; i < count; to += (bits >> i++) & 1) {
    std::memcpy(static_cast<void*>(to), &entries[2 * i], sizeof(GossipEntry));
  }
  return to;
}

// Prefetches the next part of HostTables::ahead. Hundreds of lines at once would overlap with no
// work, and the processor would drop most of them.
inline void PrefetchAhead(HostTables* tables) {
  constexpr size_t kBytesPerBlock = 48 * kCacheLineBytes;
  const size_t bytes = std::min(tables->ahead.size(), kBytesPerBlock);
  for (size_t at = 0; at < bytes; at += kCacheLineBytes) PrefetchForLater(&tables->ahead[at]);
  tables->ahead = tables->ahead.subspan(bytes);
}

}  // namespace gossamer::gossip_block

#endif  // GOSSAMER_CORE_CLUSTER_STATE_GOSSIP_BLOCKS_H_
