#include "sim/check/health/promotion.h"

#include <algorithm>
#include <tuple>

#include "sim/check/health/observe/read_traits.h"

namespace gossamer::sim::audit {
namespace {

// After a restart, the offset does not tell which writes a replica has loaded.
bool HasCurrentOffset(const ObservedNode& replica) {
  return (replica.traits.link == LinkState::kUp || replica.traits.link == LinkState::kDown) &&
         !replica.Info("slave_repl_offset").empty();
}

}  // namespace

bool MayHaveData(const ObservedNode& replica) {
  const LinkState link = replica.traits.link;
  const bool unsynced = link == LinkState::kNeverUp || link == LinkState::kSyncing;
  return replica.up && !(unsynced && KeyCountOf(replica) == 0u);
}

std::string AddPromotion(const Diagnosis& d, Nodes replicas, Remedy::Kind kind, Remedy* remedy) {
  Nodes candidates = replicas;
  std::erase_if(candidates, [&](size_t node) { return !MayHaveData(d.node(node)); });
  if (candidates.empty()) return "";
  // Offsets are preferred, since a replica that missed deletions has more keys.
  const bool by_offset = std::ranges::all_of(candidates, [&](size_t node) {
    return HasCurrentOffset(d.node(node)) &&
           d.node(node).Info("master_replid") == d.node(candidates.front()).Info("master_replid");
  });
  const size_t best = std::ranges::max(candidates, {}, [&](size_t index) {
    const ObservedNode& node = d.node(index);
    return std::tuple(by_offset ? 0 : KeyCountOf(node).value_or(0),
                      node.traits.link != LinkState::kNeverUp,
                      node.InfoNumber("slave_repl_offset"));
  });
  std::erase_if(replicas, [&](size_t node) { return node == best || !d.node(node).up; });
  remedy->kind = kind;
  remedy->targets.push_back({best, d.node(best).primary, replicas});
  if (replicas.empty()) return "";
  const std::string effect =
      " Promoting " + d.NamesWithKeys({best}) + " overwrites " + d.NamesWithKeys(replicas);
  if (candidates.size() == 1 || !KeyCountOf(d.node(best))) return effect + ".";
  return effect + (by_offset ? "; it has the highest replication offset."
                             : "; it was chosen by its key count, which does not prove that its "
                               "data is the newest, so save the others' data first.");
}

}  // namespace gossamer::sim::audit
