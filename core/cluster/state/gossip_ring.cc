#include "core/cluster/state/gossip_ring.h"

namespace gossamer {
namespace {

// With so many nodes the runs are cache lines instead of single nodes, which saves most of the
// memory traffic of sender and receiver. Neighbours then travel together, but each node has its
// share of the gossip. Nodes whose keys are not settled go by themselves, as those keys follow from
// how long messages live.
constexpr size_t kLinesFrom = 256;

}  // namespace

void GossipRing::Make(const PeerTable& peers, const NameTable& names, Rng* rng) {
  membership_ = peers.membership();
  at_ = 0;
  row_ = 0;
  const size_t longest = peers.size() < kLinesFrom ? 1 : PeerTable::kRowsPerLine;
  runs_.clear();
  for (NodeKey node{0}; node.value < peers.row_count(); ++node.value) {
    if (peers.Contains(node) && names.settled(node)) runs_.push_back({node.value, 1});
  }
  size_t count = 0;
  for (const RowRun row : runs_) {
    const bool joins = row.first % longest != 0 && count > 0 &&
                       row.first == runs_[count - 1].first + runs_[count - 1].count;
    if (joins) {
      ++runs_[count - 1].count;
    } else {
      runs_[count++] = row;
    }
  }
  runs_.resize(count);
  for (const NodeKey node : peers.order()) {
    if (!names.settled(node)) runs_.push_back({node.value, 1});
  }
  runs_.shrink_to_fit();
  rng->Shuffle(&runs_);
}

// An eighth of the ring changes places: a full shuffle would cost as much as the gossip itself.
void GossipRing::Stir(Rng* rng) {
  at_ = 0;
  for (size_t n = runs_.size() / 8 + 1; n > 0; --n) {
    const size_t a = rng->Below(runs_.size());
    const size_t b = rng->Below(runs_.size());
    std::swap(runs_[a], runs_[b]);
  }
}

bool GossipRing::Restore(std::vector<RowRun> runs, Place place, uint64_t membership,
                         const PeerTable& peers) {
  const bool inside = std::all_of(runs.begin(), runs.end(), [&peers](RowRun run) {
    return run.count > 0 && size_t{run.first} + run.count <= peers.row_count();
  });
  const bool empty_in_use = runs.empty() && membership == peers.membership();
  const bool at_run = place.at < runs.size() && place.row < runs[place.at].count;
  const bool at_end = place.at == runs.size() && place.row == 0;
  if (!inside || empty_in_use || !(at_run || at_end)) return false;
  runs_ = std::move(runs);
  at_ = place.at;
  row_ = place.row;
  membership_ = membership;
  return true;
}

}  // namespace gossamer
