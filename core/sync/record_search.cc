#include "core/sync/record_search.h"

#include <algorithm>

namespace gossamer::sync_replication {

const NodeView* RecordSearch::AwaitedMember(const ClusterView& view) const {
  // A member with slots may have replaced this node, and be about to create a record of its own.
  return view.FindSibling([this](const std::string& id) {
    const auto found = answers_.find(id);
    return found == answers_.end() || found->second.owner;
  });
}

bool RecordSearch::FindsAsynchronous(const ShardFacts& facts, Evidence own) const {
  const ClusterView& view = facts.view;
  const auto says_so = [this](const std::string& member) {
    const auto found = answers_.find(member);
    return found != answers_.end() && found->second.asynchronous;
  };
  if (!view.is_primary()) {
    const NodeView* const primary = view.Find(view.primary);
    return says_so(view.primary) ||
           (facts.data.streaming && primary != nullptr && primary->foreign);
  }
  const bool evidence =
      own == Evidence::kNone ? view.FindSibling(says_so) != nullptr : own != Evidence::kSynchronous;
  if (!view.owns_slots || !evidence) return false;
  const auto unasked = [this](const std::string& id) { return !answers_.contains(id); };
  if (view.FindSibling(unasked) == nullptr) return true;
  // Members and witnesses may answer with the other owner's record.
  if (!view.other_owner.empty()) return true;
  // A member is down, and the files may have been restored. Witnesses would have the record too.
  const auto awaited = [&](const NodeView& node) {
    return node.id != view.myself && !node.foreign && !node.suspected && unasked(node.id);
  };
  return view.reaches_quorum && std::ranges::none_of(view.nodes, awaited) &&
         (own == Evidence::kAsynchronous || !answers_.empty());
}

}  // namespace gossamer::sync_replication
