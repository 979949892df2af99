#include "core/sync/roles/committee.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <tuple>

#include "core/base/hash.h"

namespace gossamer::sync_replication {
namespace {

using NodeViews = std::vector<const NodeView*>;

bool HasSeat(const std::vector<Holder>& seats, const std::string& node) {
  return std::ranges::count(seats, node, &Holder::node) != 0;
}

// With two zones, one has a majority. It should be that of the primary, which then survives the
// loss of the other. Returns nothing for any other number of zones.
std::optional<std::string_view> PreferredZone(const ClusterView& view) {
  std::set<std::string_view> zones;
  for (const NodeView& node : view.nodes) zones.insert(node.zone);
  const NodeView* const myself = view.Find(view.myself);
  if (zones.size() != 2 || myself == nullptr) return std::nullopt;
  return myself->zone;
}

NodeViews::const_iterator BestWitness(const ClusterView& view, const std::vector<Holder>& seats,
                                      const NodeViews& chosen, const NodeViews& others,
                                      std::optional<std::string_view> preferred_zone) {
  const uint64_t seed = HashText(view.shard);
  const auto cost = [&](const NodeView* node) {
    return std::tuple(std::ranges::count(chosen, node->zone, &NodeView::zone),
                      preferred_zone != node->zone,
                      std::ranges::count(chosen, node->host, &NodeView::host),
                      !HasSeat(seats, node->id), HashText(node->id, seed));
  };
  return std::ranges::min_element(others, {}, cost);
}

}  // namespace

std::vector<std::string> ChooseCommittee(const ClusterView& view, const std::vector<Holder>& seats,
                                         int64_t witnesses,
                                         absl::FunctionRef<bool(const std::string&)> silent) {
  NodeViews chosen;
  NodeViews others;
  NodeViews down;
  size_t members = 0;
  for (const NodeView& node : view.nodes) {
    const bool seated = HasSeat(seats, node.id);
    const bool up = node.id == view.myself || (!node.failed && !silent(node.id));
    if (node.id != view.myself && !seated && (!node.capable || !up)) continue;
    const bool member = node.shard == view.shard;
    members += member ? 1 : 0;
    NodeViews& group = !up ? down : member ? chosen : others;
    group.insert(node.id == view.myself ? group.begin() : group.end(), &node);
  }
  const size_t all = chosen.size() + others.size() + down.size();
  const size_t wanted = std::min(all, members + static_cast<size_t>(witnesses));
  const std::optional<std::string_view> preferred_zone = PreferredZone(view);
  for (int64_t i = 0; i < witnesses && !others.empty(); ++i) {
    const auto best = BestWitness(view, seats, chosen, others, preferred_zone);
    chosen.push_back(*best);
    others.erase(best);
  }
  std::stable_partition(down.begin(), down.end(),
                        [&](const NodeView* one) { return one->shard == view.shard; });
  chosen.insert(chosen.end(), down.begin(), down.end());
  // An even committee survives no more failures than one that is a seat smaller.
  const size_t size = std::min(wanted, chosen.size());
  chosen.resize(size % 2 == 0 && size != 0 ? size - 1 : size);
  std::vector<std::string> ids;
  for (const NodeView* node : chosen) ids.push_back(node->id);
  return ids;
}

}  // namespace gossamer::sync_replication
