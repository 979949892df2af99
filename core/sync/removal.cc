#include "core/sync/removal.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_join.h"
#include "core/base/quoted_words.h"

namespace gossamer::sync_replication {
namespace {

class RemovalCheck {
 public:
  RemovalCheck(const ShardFacts& facts, const RemovalFacts& local, const NodeView& node)
      : facts_(facts), view_(facts.view), local_(local), node_(node) {}

  std::vector<std::string> Reasons() && {
    CheckRole();
    if (node_.id == view_.myself) CheckOwnData();
    if (local_.leader == nullptr) {
      CheckOnlineReplicas();
    } else if (view_.owns_slots || local_.moves_slots) {
      CheckCopies(local_.leader->record());
      CheckSeats(*local_.leader);
    }
    for (const auto& [shard, entry] : facts_.store.state().entries) CheckStoppedShard(entry.record);
    return std::move(reasons_);
  }

 private:
  // Programs depend on the codes, so they never change.
  void RefuseIf(bool condition, const std::string& reason, const char* code) {
    if (condition) reasons_.push_back(reason + " [" + code + "]");
  }

  const NodeView* OwnerOf(const std::string& shard) const {
    const auto found = std::ranges::find_if(
        view_.nodes, [&](const NodeView& one) { return one.owns_slots && one.shard == shard; });
    return found == view_.nodes.end() ? nullptr : &*found;
  }

  void CheckRole() {
    const auto follows = [this](const NodeView& one) { return one.replica_of == node_.id; };
    const bool has_replicas = std::ranges::any_of(view_.nodes, follows);
    RefuseIf(node_.owns_slots,
             has_replicas ? "it owns slots, so fail over or move them first"
                          : "it owns slots and has their only copy, so move them first",
             "owns-slots");
    RefuseIf(!node_.owns_slots && has_replicas, "it has replicas, so remove or move those first",
             "has-replicas");
    const NodeView* const primary = view_.Find(node_.replica_of);
    RefuseIf(primary != nullptr && primary->owns_slots && primary->suspected,
             "its primary is down, so it may have the only copy of the data", "shard-down");
  }

  void CheckOwnData() {
    const bool releases = facts_.has_record() && facts_.record()->release;
    RefuseIf(local_.moves_slots || releases, "it takes part in a slot migration", "migration");
    const NodeView* const primary = view_.Find(view_.primary);
    RefuseIf(local_.has_keys && (primary == nullptr || !primary->owns_slots),
             "it has keys although its shard owns no slots, and may have their only copy",
             "stray-keys");
  }

  void CheckOnlineReplicas() {
    if (!view_.owns_slots || node_.replica_of != view_.myself || node_.suspected) return;
    const std::vector<std::string>& online = local_.online_replicas;
    // A link can outlast its node's failure or removal. Links without an ID prove something only if
    // they outnumber the other replicas that they may belong to.
    const auto is_unmatched = [&](const NodeView& one) {
      return one.replica_of == view_.myself && std::ranges::count(online, one.id) == 0;
    };
    const auto stays = [&](const NodeView& one) {
      return one.replica_of == view_.myself && one.id != node_.id && !one.suspected;
    };
    const bool has_unnamed = std::ranges::count(online, std::string()) >
                             std::ranges::count_if(view_.nodes, [&](const NodeView& one) {
                               return is_unmatched(one) && !stays(one);
                             });
    const bool has_other = std::ranges::any_of(view_.nodes, [&](const NodeView& one) {
      return stays(one) && (!is_unmatched(one) || has_unnamed);
    });
    RefuseIf(!has_other, "no other replica is online, so its primary would have the only copy",
             "single-copy");
  }

  void CheckCopies(const Record& record) {
    const bool listed = ContainsNode(record.copies, node_.id);
    if (node_.id == view_.myself || (!listed && (node_.shard != view_.shard || node_.suspected)))
      return;
    const int64_t replicas_left = std::ssize(record.copies) - (listed ? 2 : 1);
    RefuseIf(replicas_left == 0,
             "no other replica is in the in-sync set, so its primary would have the only copy",
             "single-copy");
    RefuseIf(replicas_left < facts_.options.min_replicas,
             "the in-sync set would have fewer replicas than min-sync-replicas", "min-replicas");
  }

  void CheckSeats(const Leader& leader) {
    const Record& record = leader.record();
    if (node_.id == view_.myself || !ContainsNode(record.seats, node_.id)) return;
    const std::string seat = "it has a seat in the committee of " + facts_.Named(view_.myself);
    const std::vector<Holder> down = leader.SeatsDown();
    const auto stays = [&](const Holder& one) {
      return one.node != node_.id && !Contains(down, one);
    };
    const auto is_left = [this](const NodeView& one) {
      return one.id != node_.id && one.capable && !one.suspected &&
             (facts_.options.witnesses != 0 || one.shard == view_.shard);
    };
    RefuseIf(leader.open(), seat + ", whose last change is not confirmed yet", "committee");
    RefuseIf(!IsMajority(record.seats, stays), seat + ", which has no majority without it",
             "committee");
    RefuseIf(!node_.suspected && std::ranges::count_if(view_.nodes, is_left) < 3,
             seat + ", which needs three nodes for a failover", "few-nodes");
  }

  // No primary answers for such a shard, and its record cannot change.
  void CheckStoppedShard(const Record& record) {
    const NodeView* const owner = OwnerOf(record.shard);
    if (!IsInForce(&record) || owner == nullptr) return;
    if (owner->id == view_.myself ? local_.leader != nullptr : !owner->suspected) return;
    const std::string shard = facts_.Named(owner->id) + ", whose shard is down";
    RefuseIf(ContainsNode(record.copies, node_.id), "it is in the in-sync set of " + shard,
             "shard-down");
    RefuseIf(ContainsNode(record.seats, node_.id), "it has a seat in the committee of " + shard,
             "shard-down");
  }

  const ShardFacts& facts_;
  const ClusterView& view_;
  const RemovalFacts& local_;
  const NodeView& node_;
  std::vector<std::string> reasons_;
};

}  // namespace

absl::Status CheckRemoval(const ShardFacts& facts, const RemovalFacts& local,
                          const std::string& node) {
  constexpr size_t kShownBytes = 128;
  const NodeView* const found = facts.view.Find(node);
  if (found == nullptr)
    return absl::NotFoundError("Unknown node " + QuoteWord(node.substr(0, kShownBytes)));
  const std::vector<std::string> reasons = RemovalCheck(facts, local, *found).Reasons();
  if (reasons.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError("Not safe to remove: " + absl::StrJoin(reasons, "; "));
}

}  // namespace gossamer::sync_replication
