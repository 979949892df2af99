#include "core/sync/creation.h"

#include <algorithm>
#include <utility>

namespace gossamer::sync_replication {

void Creation::Request() {
  if (!std::exchange(requested_, true)) without_record_.clear();
}

Creation::Due Creation::Update(const ClusterView& view, const DataView& data, bool directive,
                               const Record* record) {
  const bool may_create = view.is_primary() && !IsInForce(record);
  const bool turned_on = !std::exchange(directive_, directive) && directive;
  // Without slots and data there is nothing that a lost record could have protected.
  const bool blank = record == nullptr && !view.owns_slots && data.empty;
  new_shard_ = directive && may_create && (new_shard_ || blank || (turned_on && !view.owns_slots));
  if (turned_on && !new_shard_) Request();
  requested_ = requested_ && may_create;
  // A blank node may yet become a replica, and would leave a useless record behind.
  const auto in_shard = [&view](const NodeView& node) { return node.shard == view.shard; };
  const bool in_use =
      view.owns_slots || data.importing || std::ranges::count_if(view.nodes, in_shard) > 1;
  const Due due = data.busy                                      ? Due::kNothing
                  : new_shard_ && in_use                         ? Due::kForNewShard
                  : requested_ && UnaskedMember(view) == nullptr ? Due::kOnRequest
                                                                 : Due::kNothing;
  // A primary that serves asynchronously goes on with that while it asks its members.
  needs_record_ = directive && record == nullptr &&
                  (requested_ ? needs_record_ : due != Due::kNothing || !new_shard_);
  return due;
}

const NodeView* Creation::UnaskedMember(const ClusterView& view) const {
  if (!requested_) return nullptr;
  return view.FindSibling([this](const std::string& id) { return !without_record_.contains(id); });
}

}  // namespace gossamer::sync_replication
