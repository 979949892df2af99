// GossipRing: the order in which a node's heartbeats gossip about the other nodes
// (Rules::sampling).
//
// It is a shuffled ring of runs of rows of the peer table. Each message goes on where the last one
// stopped, so every node has its share. The ring is made again when nodes come or go. Thread
// safety: none.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_GOSSIP_RING_H_
#define GOSSAMER_CORE_CLUSTER_STATE_GOSSIP_RING_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "core/base/cache_line.h"
#include "core/base/rng.h"
#include "core/bus/name_table.h"
#include "core/cluster/state/peer_table.h"

namespace gossamer {

// Neighbouring rows of the peer table.
struct RowRun {
  uint16_t first = 0;
  uint16_t count = 0;
};

class GossipRing {
 public:
  // Says whether it was made for PeerTable::membership().
  bool IsFor(uint64_t membership) const { return membership_ == membership; }
  void Make(const PeerTable& peers, const NameTable& names, Rng* rng);

  // Says that every run was taken. The next lap begins with Stir.
  bool lap_over() const { return at_ == runs_.size(); }
  void Stir(Rng* rng);
  // Takes the next rows, at most so many. REQUIRES: !lap_over().
  RowRun Take(size_t most) {
    const RowRun run = runs_[at_];
    const size_t count = std::min<size_t>(run.count - row_, most);
    const RowRun taken{static_cast<uint16_t>(run.first + row_), static_cast<uint16_t>(count)};
    row_ += count;
    if (row_ == run.count) {
      ++at_;
      row_ = 0;
    }
    return taken;
  }
  // Fetches the next rows into the cache, as far as they are of this lap.
  void Prefetch(const PeerTable& peers, size_t rows) const {
    const size_t end = std::min(runs_.size(), at_ + rows / PeerTable::kRowsPerLine + 2);
    for (size_t i = at_; i < end; ++i) PrefetchLine(peers.hot() + runs_[i].first);
  }

  size_t memory_bytes() const { return runs_.capacity() * sizeof(RowRun); }

  // What a snapshot keeps.
  struct Place {
    size_t at = 0;   // the run that comes next
    size_t row = 0;  // in this run
  };
  const std::vector<RowRun>& runs() const { return runs_; }
  Place place() const { return {at_, row_}; }
  uint64_t membership() const { return membership_; }
  // Restores a saved ring. Returns false, and changes nothing, if it is not a valid ring for
  // `peers`.
  bool Restore(std::vector<RowRun> runs, Place place, uint64_t membership, const PeerTable& peers);

 private:
  std::vector<RowRun> runs_;
  size_t at_ = 0;
  size_t row_ = 0;
  uint64_t membership_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_GOSSIP_RING_H_
