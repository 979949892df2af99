#include "core/sync/command_checks.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/sync/roles/explain.h"
#include "core/sync/state/eligibility.h"

namespace gossamer::sync_replication {

absl::Status CheckReplicate(const ShardFacts& facts, const std::string& primary) {
  const NodeView* const target = facts.view.Find(primary);
  if (target == nullptr || !target->primary || primary == facts.view.primary)
    return absl::OkStatus();
  const auto owner = std::ranges::find_if(facts.view.nodes, [&](const NodeView& node) {
    return node.owns_slots && node.shard == target->shard && node.id != primary;
  });
  if (owner == facts.view.nodes.end()) return absl::OkStatus();
  const Entry* const stored = facts.store.Find(target->shard);
  const auto lists = [stored](const std::string& node) {
    return stored != nullptr && IsInForce(&stored->record) &&
           ContainsNode(stored->record.copies, node);
  };
  const bool has_owners_record =
      !facts.IsKnownMember(primary) && !lists(primary) &&
      (facts.IsKnownMember(owner->id) || (lists(owner->id) && lists(facts.view.myself)));
  // Without slots, the target passes for a member, whose replicas take the shard's record.
  const bool gets_owners_record = target->foreign && !target->owns_slots && owner->capable;
  if (!has_owners_record && !gets_owners_record) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("That node has the shard ID of another primary, ", facts.Named(owner->id),
                   ". First send CLUSTER RESET HARD to ", target->owns_slots ? "this" : "that",
                   " node, which empties it, and add it again"));
}

absl::Status CheckLeaveShard(const ShardFacts& facts, const DataView& data) {
  // Only the holder of the term feeds an in-sync replica.
  const bool follows = data.streaming && !facts.view.Suspects(facts.view.primary);
  if (facts.view.is_primary() || !facts.in_sync() || data.empty || follows) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "This in-sync replica has no working primary, so it may have the last complete copy of its "
      "shard. Wait for the failover, or discard its data with CLUSTER RESET");
}

absl::Status CheckNoBetterCopy(const ShardFacts& facts, const Leader* leader) {
  const NodeView* const serving = facts.view.FindSibling([&](const std::string& id) {
    const Answer* const answer = facts.peers.AnswerOf(id);
    return answer != nullptr && answer->serving && !answer->cut_off && !facts.view.Suspects(id);
  });
  if (serving != nullptr) {
    return absl::FailedPreconditionError("The shard has a primary, " + facts.Named(serving->id) +
                                         ", so there is no loss to accept");
  }
  if (const auto better = BetterCopy(facts)) {
    if (facts.peers.AnswerOf(better->node) == nullptr)
      return absl::FailedPreconditionError("Node " + ForeignAdvice(facts, better->node));
    return absl::FailedPreconditionError(
        "Node " + facts.Named(better->node) +
        " has more recent data. Send the command there, or stop that node to discard its data");
  }
  const NodeView* const unranked = UnrankedMember(facts);
  if (unranked == nullptr || (leader != nullptr && leader->confirmed())) return absl::OkStatus();
  return absl::UnavailableError("Node " + facts.Named(unranked->id) +
                                " runs but does not answer, and may have more recent data. See "
                                "sync_missing in INFO, or stop that node");
}

}  // namespace gossamer::sync_replication
