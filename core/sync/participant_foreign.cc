// The part of Participant that handles nodes with this shard's ID that are outside the protocol.
// They acknowledge writes without a term, which a takeover by an in-sync copy would discard.
#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/sync/participant.h"

namespace gossamer::sync_replication {
namespace {

// Time for gossip and the members to correct an outdated view.
constexpr Duration kPatience = Seconds(2);

}  // namespace

// ---- A second shard with the same ID ----

bool Participant::IsKnownMember(const std::string& node) const {
  return has_record() && (node == view_.myself || known_members_.contains(node) ||
                          ContainsNode(record()->copies, node));
}

bool Participant::SharesShardId() const {
  return !view_.other_owner.empty() &&
         !(IsKnownMember(view_.other_owner) && IsKnownMember(view_.primary));
}

// A node that the record lists stays bound by it, since its holder would take that node's slots.
bool Participant::IsOfOtherOwner(const Record& other) const {
  return !view_.other_owner.empty() && other.shard == view_.shard && IsInForce(&other) &&
         store_.state().shard != view_.shard && !ContainsNode(other.copies, view_.primary) &&
         !ContainsNode(other.copies, view_.myself);
}

absl::Status Participant::MayReplicate(const std::string& primary) const {
  const NodeView* const target = view_.Find(primary);
  if (target == nullptr || !target->primary || primary == view_.primary) return absl::OkStatus();
  const auto owner = std::ranges::find_if(view_.nodes, [&](const NodeView& node) {
    return node.owns_slots && node.shard == target->shard && node.id != primary;
  });
  if (owner == view_.nodes.end()) return absl::OkStatus();
  const Entry* const stored = store_.Find(target->shard);
  const auto lists = [stored](const std::string& node) {
    return stored != nullptr && IsInForce(&stored->record) &&
           ContainsNode(stored->record.copies, node);
  };
  const bool has_owners_record =
      !IsKnownMember(primary) && !lists(primary) &&
      (IsKnownMember(owner->id) || (lists(owner->id) && lists(view_.myself)));
  // Without slots, the target passes for a member, whose replicas take the shard's record.
  const bool gets_owners_record = target->foreign && !target->owns_slots && owner->capable;
  if (!has_owners_record && !gets_owners_record) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("That node has the shard ID of another primary, ", Named(owner->id),
                   ". First send CLUSTER RESET HARD to ", target->owns_slots ? "this" : "that",
                   " node, which empties it, and add it again"));
}

// ---- A primary without this mode ----

// A node that has just returned is still suspected, and links to the seats need time to reconnect.
bool Participant::PrimaryIsUnverified() const {
  if (!has_record() || view_.is_primary() || ContainsNode(record()->copies, view_.primary))
    return false;
  const NodeView* const node = view_.Find(view_.primary);
  if (node == nullptr || node->capable) return false;
  return follows_since_ == kNever || now_ - follows_since_ < kPatience || !HearsMajority();
}

bool Participant::PrimaryLacksMode() const {
  const PeerStates::Peer* const peer = peers_.Find(view_.primary);
  if (peer == nullptr || peer->answer || !has_record()) return false;
  const NodeView* const node = view_.Find(view_.primary);
  if (node == nullptr || !node->primary || !node->linked || node->suspected) return false;
  // If the primary has a copy, the reply is from another server that has taken its address.
  return node->foreign ||
         (peer->failure == Failure::kUnsupported && !ContainsNode(NewestRecord().copies, node->id));
}

void Participant::YieldToAsynchronousPrimary() {
  const auto serves = [this](const std::string& id) {
    const Answer* const answer = peers_.AnswerOf(id);
    return answer != nullptr && answer->serving;
  };
  const bool yields = PrimaryLacksMode() && view_.FindSibling(serves) == nullptr &&
                      !IsKnownMember(view_.other_owner);
  lacks_mode_since_ = yields ? std::min(lacks_mode_since_, now_) : kNever;
  if (!yields || now_ - lacks_mode_since_ < kPatience) return;
  lacks_mode_since_ = kNever;
  if (!store_.Merge(Abandoned(NewestRecord(), view_.primary))) return;
  host_.Notice({DataEventType::kSyncDisabledByNewPrimary},
               "Synchronous replication is disabled for this shard, because its new primary " +
                   Named(view_.primary) + " does not support it");
  reviews_ = true;
}

// Members that are down now may return while that primary is down too, and cannot tell what it ran.
void Participant::WatchForeignPrimaries(const ForeignPrimaries& primaries, Instant now) {
  std::erase_if(foreign_since_, [&](const auto& one) { return !primaries.contains(one.first); });
  for (const auto& [shard, primary] : primaries) {
    const Entry* const known = store_.Find(shard);
    if (known == nullptr || !IsInForce(&known->record) || shard == store_.state().shard) continue;
    // It may be a Gossamer node with Valkey's rules, which only the members can find out.
    if (ContainsNode(known->record.copies, primary)) continue;
    Instant& since = foreign_since_.try_emplace(shard, now).first->second;
    if (const auto led = led_at_.find(shard); led != led_at_.end())
      since = std::max(since, led->second);
    if (now - since < kPatience) continue;
    since = now;
    if (!store_.Merge(Abandoned(known->record, primary))) continue;
    host_.Notice({DataEventType::kSyncDisabledInOtherShard},
                 absl::StrCat("Synchronous replication is disabled for shard ", shard,
                              ", because its new primary ", primary, " does not support it"));
  }
}

}  // namespace gossamer::sync_replication
