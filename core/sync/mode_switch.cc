#include "core/sync/mode_switch.h"

#include <algorithm>

#include "core/sync/eligibility.h"
#include "core/sync/explain.h"

namespace gossamer::sync_replication {

void ModeSwitch::OnNewPrimary(const ClusterView& next) {
  lacks_mode_since_ = kNever;
  if (next.shard == facts_.view.shard) return;
  // A shard that gives up a duplicate ID stays asynchronous.
  creation_.OnShardChange(next.primary == facts_.view.primary && facts_.SharesShardId() && off());
}

bool ModeSwitch::Step() {
  const bool created = CheckCreation();
  YieldToAsynchronousPrimary();
  return created;
}

void ModeSwitch::OnAnswer(const std::string& node, const Answer& answer) {
  if (facts_.has_record()) return;
  if (!answer.newer_record) creation_.NoteNoRecord(node, answer);
  if (facts_.record() != nullptr && answer.record_term == facts_.record()->term)
    know_disabled_.insert(node);
}

absl::Status ModeSwitch::Enable(const DataView& data) {
  if (!facts_.view.is_primary())
    return absl::FailedPreconditionError("Send this command to the primary");
  if (facts_.has_record()) {
    if (facts_.record()->phase != Phase::kDisabling) return absl::OkStatus();
    return absl::UnavailableError("Synchronous replication is being disabled");
  }
  if (facts_.SharesShardId()) {
    return absl::FailedPreconditionError(
        "Another primary with slots has this node's shard ID; move the slots to one of them first");
  }
  if (data.busy) return absl::UnavailableError("A data check or a slot migration is under way");
  // This node may have lost its state file, and with it the knowledge that a replica is complete.
  creation_.Request();
  contacts_.OnChange();
  return absl::OkStatus();
}

bool ModeSwitch::CheckCreation() {
  if (creation_.directive() != facts_.options.enabled) {
    if (!facts_.options.enabled && facts_.has_record()) {
      host_.Notice(
          {DataEventType::kRecordStaysInForce},
          "The shard's record stays in force; CLUSTER SYNC DISABLE on the primary ends it");
    }
    contacts_.OnChange();
  }
  const bool was_requested = creation_.requested();
  const Creation::Due due =
      creation_.Update(facts_.view, facts_.data, facts_.options.enabled, facts_.record());
  if (creation_.requested() && !was_requested) {
    contacts_.OnChange();
  }
  if (due == Creation::Due::kNothing || facts_.now < next_save_) return false;
  const absl::Status created =
      due == Creation::Due::kOnRequest
          ? CreateRecord(LastRecord(), Phase::kEnabling, creation_.needs_record())
          : CreateRecord(LastRecord(), Phase::kOn, /*supersedes=*/false);
  if (!created.ok()) next_save_ = facts_.now + kSaveRetry;
  return created.ok();
}

Record ModeSwitch::LastRecord() const {
  Record last =
      facts_.record() == nullptr ? Record{.shard = facts_.view.shard} : facts_.NewestRecord();
  if (last.phase != Phase::kDisabled) return last;
  // Slots may have moved in any way while the mode was off.
  last.given = last.taken = {};
  last.release.reset();
  return last;
}

absl::Status ModeSwitch::CreateRecord(Record first, Phase phase, bool supersedes) {
  if (store_.state().shard != facts_.view.shard) store_.NewCopy(facts_.view.shard);
  // Without a saved proof, a crash would leave a record whose only copy is gone.
  host_.ProveCopy();
  first.term = facts_.entry() != nullptr ? NextGeneration(facts_.entry()->term)
               : supersedes              ? NextGeneration(0)
                                         : 0;
  first.version = 0;
  first.phase = phase;
  first.primary = facts_.view.myself;
  first.copies = {facts_.copy()};
  first.seats = {facts_.seat()};
  if (first.term >= kMaxTerm / 2) return absl::FailedPreconditionError("No term is left");
  if (facts_.seat().id == 0 || !store_.Merge(first)) {
    return absl::FailedPreconditionError("The record cannot be saved; see the log");
  }
  host_.Notice({DataEventType::kRecordCreated},
               "Created a record for this shard, with this node as its only copy");
  know_disabled_.clear();
  creation_.Cancel();
  return absl::OkStatus();
}

bool ModeSwitch::Adopt(const Record& other) {
  const bool serves_without = off() && facts_.view.is_primary() && facts_.view.owns_slots;
  const bool is_new = facts_.record() == nullptr || IsNewer(other, *facts_.record());
  if (!serves_without || !is_new || other.shard != facts_.view.shard ||
      other.phase != Phase::kEnabling) {
    return store_.Merge(other);
  }
  // This node was promoted before the record reached it, and has writes that no copy in it has.
  Record cancelled = Disabled(other);
  cancelled.primary = facts_.view.myself;
  // No write was guaranteed yet, so the record must not count as abandoned.
  if (IsAbandoned(cancelled)) cancelled.copies.front().node = facts_.view.myself;
  if (!store_.Merge(cancelled)) return false;
  host_.Mark(RarePath::kSyncEnableInterrupted);
  host_.Notice({DataEventType::kSyncEnableInterrupted},
               "A failover has interrupted CLUSTER SYNC ENABLE; send it again, to this primary");
  contacts_.OnChange();
  return true;
}

void ModeSwitch::YieldToAsynchronousPrimary() {
  const auto serves = [this](const std::string& id) {
    const Answer* const answer = facts_.peers.AnswerOf(id);
    return answer != nullptr && answer->serving;
  };
  const bool yields = facts_.PrimaryLacksMode() && facts_.view.FindSibling(serves) == nullptr &&
                      !facts_.IsKnownMember(facts_.view.other_owner);
  lacks_mode_since_ = yields ? std::min(lacks_mode_since_, facts_.now) : kNever;
  if (!yields || facts_.now - lacks_mode_since_ < kViewPatience) return;
  lacks_mode_since_ = kNever;
  if (!store_.Merge(Abandoned(facts_.NewestRecord(), facts_.view.primary))) return;
  host_.Notice({DataEventType::kSyncDisabledByNewPrimary},
               "Synchronous replication is disabled for this shard, because its new primary " +
                   facts_.Named(facts_.view.primary) + " does not support it");
  contacts_.RequestReview();
}

bool ModeSwitch::NeedsContact(const NodeView& node) const {
  const ClusterView& view = facts_.view;
  const Record* const own = facts_.record();
  if (!facts_.holds_term && node.capable && creation_.AsksWitness(node.id)) return true;
  const bool involved = (node.shard == view.shard && node.capable) || node.id == view.primary ||
                        (own != nullptr && ContainsNode(own->seats, node.id));
  if (!involved || !off() || creation_.requested()) return involved;
  // A primary without this mode cannot notify the seats, so its replicas do.
  const bool spreads_end =
      own != nullptr && (view.is_primary() || (IsAbandoned(*own) && own->primary == view.primary));
  return spreads_end && node.id != view.primary && !know_disabled_.contains(node.id);
}

void ModeSwitch::Describe(Answer* answer) const {
  answer->owner = facts_.view.owns_slots;
  answer->asynchronous = (answer->owner || !facts_.view.is_primary()) &&
                         (!facts_.options.enabled || creation_.asynchronous());
  answer->needs_successor = answer->owner && creation_.needs_record() && store_.failing();
}

std::string ModeSwitch::Missing() const {
  const ClusterView& view = facts_.view;
  if (off() && !creation_.requested() && !store_.failing()) {
    const bool disabled =
        facts_.record() != nullptr || (view.owns_slots && creation_.asynchronous());
    return facts_.options.enabled && disabled ? MissingAfterDisable() : "";
  }
  const Eligibility own = MayLead(facts_);
  if (own.obstacle == Obstacle::kSharedShardId && !off())
    return Explain(facts_, own) + ". With sync-replication no, this node serves meanwhile";
  if (own.obstacle != Obstacle::kNoRecord) return Explain(facts_, own);
  if (const NodeView* const member = creation_.UnaskedMember(view)) {
    return "enabling waits until the member " + member->id +
           " has answered. CLUSTER FORGET removes a node that is gone";
  }
  if (view.is_primary() && !view.owns_slots)
    return "this node has data but neither slots nor a record; make it a replica of its shard";
  return Explain(facts_, own);
}

std::string ModeSwitch::MissingAfterDisable() const {
  const std::string text = "sync-replication is set, but the mode was disabled for this shard. ";
  if (facts_.view.is_primary() || !IsAbandoned(*facts_.record()) ||
      facts_.record()->primary != facts_.view.primary)
    return text + "CLUSTER SYNC ENABLE on its primary turns it on again";
  return text + facts_.Named(facts_.view.primary) +
         " was promoted without support for it. Fail over to a node that supports the mode, and "
         "send that node CLUSTER SYNC ENABLE";
}

uint64_t ModeSwitch::StatusVariant() const {
  return EventVariant(facts_.InOtherOwnersShard(), creation_.UnaskedMember(facts_.view) != nullptr);
}

}  // namespace gossamer::sync_replication
