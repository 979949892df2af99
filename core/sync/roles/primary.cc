#include "core/sync/roles/primary.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/sync/roles/committee.h"
#include "core/sync/roles/explain.h"

namespace gossamer::sync_replication {
namespace {

Record FirstRecord(const ShardFacts& facts, ParticipantHost* host) {
  GOSSAMER_CHECK(facts.has_record());
  GOSSAMER_CHECK(facts.entry()->term > facts.record()->term);
  Record first = *facts.record();
  first.term = facts.entry()->term;
  first.version = 0;
  first.primary = facts.view.myself;
  if (facts.bugs.Has(Bug::kSyncInSet) && !facts.IsCopyIn(first)) {
    std::erase_if(first.copies, [&](const Holder& old) { return old.node == facts.view.myself; });
    first.copies.push_back(facts.copy());
  }
  for (const Holder& other : facts.record()->copies) {
    const bool may_drop = std::cmp_greater(first.copies.size() - 1, facts.options.min_replicas);
    if (may_drop && !facts.IsMyCopy(other) && facts.view.Suspects(other.node))
      std::erase(first.copies, other);
  }
  host->Notice({DataEventType::kTermWon},
               "Won term " + std::to_string(first.term) +
                   "; in-sync copies: " + std::to_string(first.copies.size()));
  return first;
}

}  // namespace

Primary::Primary(const Context& context)
    : facts_(context.facts),
      store_(context.store),
      contacts_(context.contacts),
      host_(context.host),
      leader_(FirstRecord(facts_, &host_), {facts_.copy(), facts_.seat(), facts_.data.log_end},
              facts_.options, facts_.bugs, facts_.now) {
  contacts_.RequestReview();
}

bool Primary::serves() const {
  return (leader_.confirmed() || facts_.bugs.Has(Bug::kSyncConfirmFirst)) &&
         (!facts_.owes_lease() || facts_.bugs.Has(Bug::kSyncLeaseWait));
}

bool Primary::IsSuperseded() const {
  const Record& own = leader_.record();
  return !facts_.has_record() || !SameId(own.shard, facts_.view.shard) ||
         IsNewer(*facts_.record(), own);
}

bool Primary::HoldsTerm() const {
  return !IsSuperseded() && facts_.view.is_primary() &&
         facts_.entry()->term == leader_.record().term && facts_.IsMyCopy(leader_.self().copy);
}

bool Primary::IsNominee(const std::string& node) const {
  return std::ranges::count(nominees_, node) != 0;
}

bool Primary::Step(const DataView& data) {
  GOSSAMER_CHECK(HoldsTerm());
  SaveProposal();
  const bool may_grow = !facts_.owes_lease() || facts_.bugs.Has(Bug::kSyncWaitBeforeGrow);
  leader_.Advance(facts_.view, data, may_grow, facts_.now);
  const bool disables = leader_.record().phase == Phase::kDisabling && !data.slots_unsettled;
  if (disables && !leader_.open() && !facts_.owes_lease()) return !SaveDisabled();
  if (leader_.record().phase == Phase::kEnabling && UninformedMember() == nullptr) {
    Amend([](Record* next) { next->phase = Phase::kOn; });
  }
  ReviewCopies();
  if (contacts_.review_due()) ReviewCommittee();
  return true;
}

void Primary::ReviewCopies() {
  std::optional<std::vector<Holder>> copies = leader_.NextCopies();
  if (!copies) return;
  GOSSAMER_CHECK(!leader_.open());
  Record next = leader_.record();
  GOSSAMER_CHECK(copies->size() >= next.copies.size() ||
                 std::ssize(*copies) > facts_.options.min_replicas);
  for (const Holder& one : next.copies) {
    if (!Contains(*copies, one))
      host_.Notice({DataEventType::kCopyDropped}, "Dropping " + one.node + " from the in-sync set");
  }
  for (const Holder& one : *copies) {
    if (Contains(next.copies, one)) continue;
    GOSSAMER_CHECK(!facts_.owes_lease() || facts_.bugs.Has(Bug::kSyncWaitBeforeGrow));
    host_.Notice({DataEventType::kCopyAdded}, "Adding " + one.node + " to the in-sync set");
  }
  next.copies = *std::move(copies);
  Propose(std::move(next));
}

void Primary::ReviewCommittee() {
  leader_.ForgetRemoved(facts_.view);
  const auto choose = [this](bool with_doubtful) {
    return ChooseCommittee(facts_.view, leader_.record().seats, facts_.options.witnesses,
                           [&](const std::string& node) {
                             return leader_.IsSilent(node, facts_.view.node_timeout) ||
                                    (!with_doubtful && leader_.IsDoubtful(node));
                           });
  };
  // A node that was silent counts only when it has answered again. Otherwise each attempt to reach
  // it would grow the committee to an even size for a while.
  const std::vector<std::string> wanted = choose(/*with_doubtful=*/false);
  nominees_ = choose(/*with_doubtful=*/true);
  nominees_.insert(nominees_.end(), wanted.begin(), wanted.end());
  wants_seats_since_ = wanted.size() == 1 ? kNever : std::min(wants_seats_since_, facts_.now);
  if (std::optional<std::vector<Holder>> seats = leader_.NextSeats(wanted)) {
    // A committee of two cannot undo the choice of a node that has died since its last heartbeat.
    const PeerStates::Peer* const second = facts_.peers.Find(seats->back().node);
    if (leader_.record().seats.size() == 1 && second != nullptr &&
        second->asked_at < wants_seats_since_)
      return;
    Record next = leader_.record();
    GOSSAMER_CHECK(std::abs(std::ssize(*seats) - std::ssize(next.seats)) == 1 ||
                   facts_.bugs.Has(Bug::kSyncOneSeat));
    next.seats = *std::move(seats);
    Propose(std::move(next));
  }
}

const NodeView* Primary::UninformedMember() const {
  return facts_.view.FindSibling([this](const std::string& id) { return !leader_.HasRecord(id); });
}

bool Primary::Amend(absl::FunctionRef<void(Record*)> change) {
  if (!serves() || leader_.open()) return false;
  Record next = leader_.record();
  change(&next);
  Propose(std::move(next));
  return true;
}

void Primary::Propose(Record next) {
  GOSSAMER_CHECK(store_.Find(next.shard)->term == next.term);
  leader_.Propose(std::move(next));
  SaveProposal();
}

// A proposal that cannot be saved is not sent. It stays in force, since the file may have it.
void Primary::SaveProposal() {
  if (!IsNewer(leader_.record(), *facts_.record()) || facts_.now < next_save_) return;
  if (!store_.Merge(leader_.record())) {
    host_.Mark(RarePath::kSyncProposalUnsaved);
    next_save_ = facts_.now + kSaveRetry;
    return;
  }
  GOSSAMER_CHECK(store_.Find(leader_.record().shard)->record == leader_.record());
  leader_.OnSaved();
  contacts_.OnChange();
}

bool Primary::SaveDisabled() {
  GOSSAMER_CHECK(leader_.confirmed() && leader_.confirmed()->phase == Phase::kDisabling);
  GOSSAMER_CHECK(!facts_.owes_lease());
  if (facts_.now < next_save_) return false;
  if (!store_.Merge(Disabled(leader_.record()))) {
    next_save_ = facts_.now + kSaveRetry;
    return false;
  }
  host_.Mark(RarePath::kSyncDisabled);
  host_.Notice({DataEventType::kSyncDisabled},
               "Synchronous replication is disabled for this shard");
  store_.NewCopy("");
  contacts_.OnChange();
  return true;
}

std::optional<Request> Primary::Ask(const std::string& node) {
  const Record& saved = *facts_.record();
  if (saved.term != leader_.record().term) return std::nullopt;
  Request request{.kind = Request::Kind::kLead, .shard = facts_.view.shard, .term = saved.term};
  request.committed = static_cast<uint64_t>(leader_.committed_write());
  request.stalled = leader_.stall() == Leader::Stall::kNone ? 0 : 1;
  request.unheard = leader_.MissesAcknowledgements(node) ? 1 : 0;
  if (leader_.HasRecord(node)) {
    request.leader = HashText(facts_.view.myself);
  } else {
    request.record = saved;
  }
  leader_.OnAsked(node);
  return request;
}

void Primary::OnAnswer(const std::string& node, const Question& question, const Answer& answer) {
  const Request& request = question.request;
  if (request.kind != Request::Kind::kLead || request.term != leader_.record().term) return;
  if (answer.term > request.term && !facts_.bugs.Has(Bug::kSyncTermInConfirm)) {
    host_.Mark(RarePath::kSyncSeatHasHigherTerm);
    // A candidate has raised that seat's term. Only a yet higher one brings the seat back.
    store_.Grant(answer.term, *facts_.record());
  }
  if (request.record) contacts_.RequestReview();
  leader_.OnAnswer(node, answer, question.sent_at, question.round);
}

bool Primary::NeedsSuccessor() const {
  const int64_t others = std::ssize(facts_.record()->copies) - 1;
  if (facts_.disk_error_since == kNever || others == 0 ||
      facts_.now - facts_.disk_error_since <= Millis(facts_.options.replica_timeout_ms))
    return false;
  // The successor has to be able to drop this node, unless only its snapshots fail. It can first
  // add the members that this node cannot, since that takes a save.
  const auto may_join = [this](const NodeView& node) {
    const Answer* const answer = facts_.peers.AnswerOf(node.id);
    return node.shard == facts_.view.shard && answer != nullptr && answer->copy != 0 &&
           answer->eligible && !answer->disk_error;
  };
  return !facts_.disk_fails() ||
         std::max(others, std::ranges::count_if(facts_.view.nodes, may_join)) >
             facts_.options.min_replicas;
}

std::string Primary::Missing() const {
  if (facts_.data.disk_error)
    return "this primary refuses writes because its last RDB snapshot failed; see the log";
  if (leader_.record().phase == Phase::kDisabling && facts_.data.slots_unsettled)
    return "disabling waits until the target of the last migration has claimed its slots";
  const NodeView* const member =
      leader_.record().phase == Phase::kEnabling ? UninformedMember() : nullptr;
  if (member == nullptr) return ExplainTerm(facts_, leader_);
  return "enabling waits until the member " + member->id +
         " has saved the record. CLUSTER FORGET removes a node that is gone";
}

std::string Primary::CheckInvariants() const {
  if (IsSuperseded()) return "the leader is superseded";
  if (facts_.entry()->term != leader_.record().term) return "the leader has granted another term";
  if (!leader_.open() && *facts_.record() != leader_.record()) {
    return "the confirmed record is not the stored one";
  }
  if (!facts_.IsMyCopy(leader_.self().copy)) return "the leader has given up its copy";
  return leader_.CheckInvariants();
}

}  // namespace gossamer::sync_replication
