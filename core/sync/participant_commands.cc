// The part of Participant that runs the commands of operators.
#include <utility>

#include "core/sync/participant.h"

namespace gossamer::sync_replication {

absl::Status Participant::Enable(const DataView& data) {
  if (!view_.is_primary()) return absl::FailedPreconditionError("Send this command to the primary");
  if (has_record()) {
    if (record()->phase != Phase::kDisabling) return absl::OkStatus();
    return absl::UnavailableError("Synchronous replication is being disabled");
  }
  if (SharesShardId()) {
    return absl::FailedPreconditionError(
        "Another primary with slots has this node's shard ID; move the slots to one of them first");
  }
  if (data.busy) return absl::UnavailableError("A data check or a slot migration is under way");
  // This node may have lost its state file, and with it the knowledge that a replica is complete.
  creation_.Request();
  reviews_ = true;
  Announce();
  return absl::OkStatus();
}

absl::Status Participant::Disable() {
  if (!view_.is_primary()) return absl::FailedPreconditionError("Send this command to the primary");
  creation_.Cancel();
  if (role() == Role::kOff || (has_record() && record()->phase == Phase::kDisabling)) return {};
  if (!leader_) return absl::FailedPreconditionError("This primary has no term: " + Missing());
  if (leader_->record().phase == Phase::kEnabling) return absl::UnavailableError(Missing());
  if (leader_->record().release) return absl::UnavailableError("Slots are being handed over");
  if (Amend([](Record* next) { next->phase = Phase::kDisabling; })) return absl::OkStatus();
  return absl::UnavailableError("The last change of the record is not confirmed yet");
}

bool Participant::HearsMajority() const {
  return has_record() && IsMajority(record()->seats, [this](const Holder& one) {
           const auto found = schedules_.find(one.node);
           return one == seat() || (found != schedules_.end() && found->second.seat == one.id &&
                                    now_ < found->second.next_at + Seconds(1));
         });
}

absl::Status Participant::MayFailOver(bool forced) const {
  if (has_record() && InOtherOwnersShard())
    return absl::FailedPreconditionError("This replica lacks its primary's data: " + Missing());
  if (has_record() && !qualified()) {
    return absl::FailedPreconditionError("This replica is not in the in-sync set: " +
                                         MissingOutsideSet());
  }
  if (forced || (has_record() ? !cut_off() && !disk_fails() : !creation_.needs_record()))
    return absl::OkStatus();
  return absl::FailedPreconditionError("This replica could not serve: " + Missing());
}

absl::Status Participant::CheckNoBetterCopy() const {
  const NodeView* const serving = view_.FindSibling([this](const std::string& id) {
    const Answer* const answer = peers_.AnswerOf(id);
    return answer != nullptr && answer->serving && !answer->cut_off && !view_.Suspects(id);
  });
  if (serving != nullptr) {
    return absl::FailedPreconditionError("The shard has a primary, " + Named(serving->id) +
                                         ", so there is no loss to accept");
  }
  if (const auto better = BetterCopy()) {
    if (peers_.AnswerOf(better->node) == nullptr)
      return absl::FailedPreconditionError("Node " + ForeignAdvice(better->node));
    return absl::FailedPreconditionError(
        "Node " + Named(better->node) +
        " has more recent data. Send the command there, or stop that node to discard its data");
  }
  const NodeView* const unranked = UnrankedMember();
  if (unranked == nullptr || (leader_ && leader_->confirmed())) return absl::OkStatus();
  return absl::UnavailableError("Node " + Named(unranked->id) +
                                " runs but does not answer, and may have more recent data. See "
                                "sync_missing in INFO, or stop that node");
}

absl::Status Participant::AcceptLoss(const DataView& data) {
  if (role() == Role::kOff) {
    return absl::FailedPreconditionError("This shard does not replicate synchronously");
  }
  // The new record would supersede that of the other shard.
  if (InOtherOwnersShard())
    return absl::FailedPreconditionError("This shard can have no record: " + MissingOwnShardId());
  const bool follows = data.streaming && !view_.Suspects(view_.primary);
  // A committee that has lost its majority cannot replace its seats, although the primary serves.
  const bool serves = leader_ && leader_->confirmed() &&
                      leader_->stall() != Leader::Stall::kNoMajority &&
                      HasMajority(leader_->record().seats, leader_->SeatsDown().size());
  if (follows || (serves && !record()->release)) {
    return absl::FailedPreconditionError("The shard has a primary, so there is no loss to accept");
  }
  if (absl::Status best = CheckNoBetterCopy(); !best.ok()) return best;
  // Two shards that both have a slot in `taken` would claim it from each other forever. So an
  // outdated record must not keep any, and the target of a release is asked as usual, unless its
  // silence is the reason for the command.
  Record last = LastRecord();
  if (!HearsMajority()) last.taken = {};
  if (serves) last.taken -= std::exchange(last.release, std::nullopt)->slots;
  absl::Status created = CreateRecord(std::move(last), Phase::kOn, /*supersedes=*/true);
  CheckLeadership();
  next_election_ = {};
  if (created.ok()) host_.Mark(RarePath::kSyncLossAccepted);
  if (created.ok() && !view_.is_primary()) host_.TakeOver(/*without_voters=*/true);
  return created;
}

}  // namespace gossamer::sync_replication
