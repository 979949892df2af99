#include "core/sync/creation.h"

#include <algorithm>
#include <utility>

namespace gossamer::sync_replication {

void Creation::Request() {
  if (!std::exchange(requested_, true)) without_record_.clear();
}

void Creation::OnShardChange(bool asynchronous) {
  asynchronous_ = asynchronous;
  without_record_.clear();
}

// The result stays true: a later record takes effect only once this node has stored it.
bool Creation::FindsAsynchronous(const ClusterView& view, const DataView& data) const {
  const auto says_so = [this](const std::string& member) {
    const auto found = without_record_.find(member);
    return found != without_record_.end() && found->second.asynchronous;
  };
  if (!view.is_primary()) {
    const NodeView* const primary = view.Find(view.primary);
    return says_so(view.primary) || (data.streaming && primary != nullptr && primary->foreign);
  }
  const bool evidence =
      stopped_asynchronous_ || data.never_synchronous || view.FindSibling(says_so) != nullptr;
  if (!view.owns_slots || !evidence) return false;
  const auto unasked = [this](const std::string& id) { return !without_record_.contains(id); };
  if (view.FindSibling(unasked) == nullptr) return true;
  // Members and witnesses may answer with the other owner's record.
  if (!view.other_owner.empty()) return true;
  // A member is down, and the files may have been restored. Witnesses would have the record too.
  const auto awaited = [&](const NodeView& node) {
    return node.id != view.myself && !node.foreign && !node.suspected && unasked(node.id);
  };
  return view.reaches_quorum && std::ranges::none_of(view.nodes, awaited) &&
         (stopped_asynchronous_ || !without_record_.empty());
}

Creation::Due Creation::Update(const ClusterView& view, const DataView& data, bool directive,
                               const Record* record) {
  stopped_asynchronous_ = stopped_asynchronous_ && view.is_primary();
  const bool may_create = view.is_primary() && !IsInForce(record);
  const bool turned_on = !std::exchange(directive_, directive) && directive;
  // Without slots and data there is nothing that a lost record could have protected.
  // That does not hold for a primary that has just lost its slots to another member.
  const auto leads_shard = [&view](const NodeView& node) {
    return node.shard == view.shard && node.primary && node.id != view.myself;
  };
  const bool unused =
      may_create && !view.owns_slots && std::ranges::none_of(view.nodes, leads_shard);
  const bool blank = record == nullptr && data.empty;
  new_shard_ = directive && may_create && (new_shard_ || (unused && (blank || turned_on)));
  if (!view.other_owner.empty() && std::exchange(new_shard_, false)) asynchronous_ = true;
  // A primary that ran without the directive keeps serving asynchronously. It may have lost a
  // record, so it still asks the members and, if one is down, the witnesses.
  if (turned_on && view.owns_slots) asynchronous_ = true;
  asynchronous_ =
      record == nullptr && (asynchronous_ || (needs_record_ && FindsAsynchronous(view, data)));
  const bool from_file = directive && asynchronous_ && follows_directive_ && view.owns_slots;
  if ((turned_on && !new_shard_) || from_file) Request();
  requested_ = requested_ && may_create;
  // A blank node may yet become a replica, and would leave a useless record behind.
  const auto in_shard = [&view](const NodeView& node) { return node.shard == view.shard; };
  const bool in_use =
      view.owns_slots || data.importing || std::ranges::count_if(view.nodes, in_shard) > 1;
  // Two shards with one ID would share one record.
  const Due due = data.busy || !view.other_owner.empty()         ? Due::kNothing
                  : new_shard_ && in_use                         ? Due::kForNewShard
                  : requested_ && UnaskedMember(view) == nullptr ? Due::kOnRequest
                                                                 : Due::kNothing;
  // A primary that serves asynchronously goes on with that while it asks its members.
  needs_record_ = directive && record == nullptr && !asynchronous_ &&
                  (requested_ ? needs_record_ : due != Due::kNothing || !new_shard_);
  const bool seems_asynchronous =
      needs_record_ ? stopped_asynchronous_ || data.never_synchronous : requested_ && asynchronous_;
  asks_witnesses_ =
      seems_asynchronous && view.owns_slots &&
      view.FindSibling([&view](const std::string& id) { return view.Suspects(id); }) != nullptr;
  return due;
}

const NodeView* Creation::UnaskedMember(const ClusterView& view) const {
  if (!requested_ && !(needs_record_ && view.owns_slots)) return nullptr;
  // A member with slots may have replaced this node, and be about to create a record of its own.
  return view.FindSibling([this](const std::string& id) {
    const auto found = without_record_.find(id);
    return found == without_record_.end() || found->second.owner;
  });
}

}  // namespace gossamer::sync_replication
