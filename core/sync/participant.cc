#include "core/sync/participant.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/enum_names.h"
#include "core/sync/command_checks.h"
#include "core/sync/roles/explain.h"

namespace gossamer::sync_replication {
namespace {

// If all copies in the set of an unconfirmed record are lost, a copy that it drops can still win a
// term, but only among seats that have not stored it. So only those copies spread it.
bool IsDoubtful(const ShardFacts& facts, const Record& other) {
  if (other.phase != Phase::kOn || facts.bugs.Has(Bug::kSyncUnconfirmedDrop)) return false;
  if (other.shard != facts.view.shard) return true;
  return facts.has_record() && NextGeneration(other.term) == NextGeneration(facts.record()->term) &&
         !facts.IsCopyIn(other);
}

// True if this node might yet win a term without that record, and therefore should not store it.
bool MayWinWithout(const ShardFacts& facts, const Holder& sender, const Record& other) {
  const auto may_grant = [&](const Holder& one) {
    if (one.node == facts.view.myself) return facts.IsMySeat(one);
    const Answer* const answer = facts.peers.AnswerOf(one.node);
    if (answer == nullptr) return one.node != other.primary;
    return !HasNewerRecord(*answer, *facts.record()) &&
           (answer->seat == one.id || answer->seat == 0);
  };
  return IsDoubtful(facts, other) && !Contains(other.copies, sender) &&
         IsMajority(facts.record()->seats, may_grant);
}

}  // namespace

Participant::Participant(const Options& options, const BugSet& bugs, Host* host)
    : host_(*host), store_(host, bugs), facts_{options, bugs, store_} {}

// ---- Inputs ----

void Participant::OnLoaded(const LoadedFiles& loaded, Instant now) {
  mode_.OnLoaded(loaded);
  if (store_.state().shard.empty()) return;
  facts_.restarted = !facts_.bugs.Has(Bug::kSyncCopyId);
  const std::optional<ShutdownPosition>& shutdown = store_.state().proof.shutdown;
  facts_.shut_down = shutdown && loaded.position && HasAllWrites(*loaded.position, *shutdown);
  if (Proves(store_.state().proof, loaded) || facts_.bugs.Has(Bug::kSyncCopyId))
    return facts_.promise.OnRestart(now);
  host_.Mark(RarePath::kSyncCopyUnproven);
  host_.Notice({DataEventType::kCopyUnproven},
               "The files do not prove that this node has all writes that it acknowledged");
  GiveUpCopy();
}

void Participant::GiveUpCopy() {
  if (!store_.state().shard.empty()) store_.NewCopy(std::string(store_.state().shard));
}

// The seats forget the committed offset in the next term, so the copy ID has to go at once.
void Participant::EndCopyIfShort() {
  if (!facts_.restarted || !facts_.data.complete || !facts_.in_sync() || !facts_.LacksCommitted())
    return;
  host_.Notice(
      {DataEventType::kFilesOlderThanRecord, EventVariant(true)},
      "This node's files end before a committed write, so they were shortened or restored");
  GiveUpCopy();
}

bool Participant::IsConcerned(std::string_view shard) const {
  return mode_.IsPending(shard) || !store_.state().shard.empty() || store_.Find(shard) != nullptr;
}

void Participant::SetView(ClusterView view) {
  GOSSAMER_CHECK(std::ranges::is_sorted(view.nodes, IdLess(), &NodeView::id));
  const bool same_shard = view.shard == facts_.view.shard;
  const bool changed = !same_shard || view.primary != facts_.view.primary;
  if (changed) {
    mode_.OnNewPrimary(view);
    facts_.peers.Forget(view.primary);
    contacts_.AskAgain();
  }
  if (!same_shard) {
    facts_.known_members.clear();
    facts_.peers = {};
  }
  facts_.view = std::move(view);
  std::erase_if(facts_.known_members, [this](const std::string& id) {
    return !facts_.view.IsMember(id) || facts_.view.Find(id)->foreign;
  });
  contacts_.RequestReview();
  // A term lasts until the next step, after which the host stops using leader().
  if (changed && primary() == nullptr)
    ResetRole(same_shard && (follower() == nullptr || follower()->replaced()));
}

void Participant::SetData(const DataView& data, Instant now) {
  facts_.now = now;
  facts_.log = {.offset = data.complete ? data.log_end : 0};
  if (data.log_term != nullptr) {
    facts_.log.term = data.log_term->term;
    facts_.log.primary = data.log_term->primary;
  }
  if (data.streaming != facts_.data.streaming) contacts_.RequestReview();
  facts_.data = data;
  facts_.data.replicas = {};
  facts_.data.log_term = nullptr;
  facts_.disk_error_since =
      data.disk_error || store_.failing() ? std::min(facts_.disk_error_since, now) : kNever;
}

void Participant::Step(const DataView& data, Instant now) {
  SetData(data, now);
  departure_.Step(facts_);
  witness_.RepairStore(now);
  if (mode_.Step()) OnRecordCreated();
  const std::string_view shard = facts_.has_record() ? std::string_view(view().shard) : "";
  if (!SameId(store_.state().shard, shard)) store_.NewCopy(std::string(shard));
  EndCopyIfShort();
  EndTermIfLost();
  if (has_caught_up()) facts_.restarted = false;
  const bool alone = facts_.has_record() && facts_.LacksSecondMember();
  facts_.alone_since = alone ? std::min(facts_.alone_since, now) : kNever;
  if (auto* const replica = std::get_if<Follower>(&role_)) replica->Step();
  if (candidate() != nullptr && candidate()->Step()) BeginTerm();
  if (primary() != nullptr && !primary()->Step(data)) ResetRole(/*replaced=*/false);
  GOSSAMER_CHECK(facts_.holds_term == (primary() != nullptr));
  if (facts_.bugs.Has(Bug::kSyncFollowTerm) && facts_.has_record())
    old_terms_[record()->primary] = record()->term;
  if (contacts_.review_due()) ReviewContacts();
}

// ---- Changes of the role ----

void Participant::ResetRole(bool replaced, Instant not_before) {
  facts_.holds_term = false;
  if (view().is_primary()) {
    role_.emplace<Candidate>(context(), not_before);
  } else {
    role_.emplace<Follower>(context(), witness_, replaced);
  }
}

void Participant::BeginTerm() {
  GOSSAMER_CHECK(facts_.in_sync() && !facts_.AwaitsSecondMember() && BestLog(facts_) == nullptr);
  GOSSAMER_CHECK(!facts_.holds_term && SameId(store_.state().shard, view().shard));
  GOSSAMER_CHECK(!facts_.restarted || !facts_.data.complete || !facts_.LacksCommitted() ||
                 facts_.bugs.Has(Bug::kSyncInSet));
  facts_.holds_term = true;
  facts_.restarted = false;
  for (const Holder& copy : record()->copies) facts_.known_members.insert(copy.node);
  role_.emplace<Primary>(context());
}

void Participant::EndTermIfLost() {
  if (primary() == nullptr || primary()->HoldsTerm()) return;
  const Record& own = leader()->record();
  const bool superseded = primary()->IsSuperseded();
  if (superseded && view().is_primary()) host_.Mark(RarePath::kSyncLeaderSuperseded);
  host_.Notice({DataEventType::kTermEnded},
               "Term " + std::to_string(own.term) + " of this primary has ended");
  // Gossip needs time to report a successor, and a rival needs time to win.
  ResetRole(/*replaced=*/own.shard == view().shard,
            facts_.now + (superseded ? view().node_timeout : RandomBackoff(&host_)));
  contacts_.AskAgain();
}

void Participant::OnRecordCreated() {
  facts_.restarted = false;
  EndTermIfLost();
  if (candidate() != nullptr) candidate()->SkipBackoff();
}

// ---- Messages ----

bool Participant::Learn(const Record& other) {
  if (facts_.IsOfOtherOwner(other)) return false;
  EndCopyIfShort();
  const bool is_new = record() == nullptr || IsNewer(other, *record());
  // A primary saves each record before it sends it.
  if (facts_.restarted && is_new && other.primary == view().myself && facts_.IsCopyIn(other)) {
    host_.Mark(RarePath::kSyncFilesOlderThanRecord);
    host_.Notice({DataEventType::kFilesOlderThanRecord},
                 "This node's files are older than a record that it wrote, as after a restore");
    GiveUpCopy();
  }
  return mode_.Adopt(other);
}

Answer Participant::OnRequest(const Request& request, bool suspected, Instant now) {
  using enum Request::Kind;
  GOSSAMER_CHECK(request.kind != kHandover);
  facts_.now = std::max(facts_.now, now);
  const bool witness = request.shard != store_.state().shard;
  // The host never calls Step on a node that is only a witness, so its save is retried here.
  if (witness) witness_.RepairStore(facts_.now);
  const bool stores =
      request.record && !(request.kind == kQuery && IsDoubtful(facts_, *request.record));
  // A witness that cannot save would grant no term, so the primary has to replace it in time.
  const bool merged = (!stores || Learn(*request.record)) && !(witness && store_.failing());
  const bool granted = merged && witness_.Vote(request, suspected);
  EndTermIfLost();
  Answer answer{.seat = merged ? store_.SeatIn(request.shard) : 0,
                .eligible = facts_.options.eligible};
  if (granted) answer.verdict = Answer::Verdict::kGranted;
  // A vote counts only with a seat, and after it is stored.
  GOSSAMER_CHECK(!granted || answer.seat != 0);
  GOSSAMER_CHECK(!granted || request.kind != kVote ||
                 store_.Find(request.shard)->term == request.term);
  const bool member = request.shard == view().shard;
  // A restarted node may decide on this one answer, so data count even before they have a copy ID.
  if (member && !(witness && facts_.SharesShardId())) DescribeData(&answer);
  const Entry* const known = store_.Find(request.shard);
  if (known == nullptr || facts_.IsOfOtherOwner(known->record)) {
    if (member) mode_.Describe(&answer);
    return answer;
  }
  witness_.Report(request, facts_.now, &answer);
  // The answer tells a successor that this node has left all earlier terms.
  GOSSAMER_CHECK(leader() == nullptr || leader()->record().shard != request.shard ||
                 leader()->record().term == answer.term);
  if (witness) return answer;
  answer.copy = store_.state().copy;
  answer.offset = facts_.log.offset;
  if (member) DescribeRole(&answer);
  if (request.kind == kLead && request.term == known->term) {
    facts_.promise.Renew(known->record.primary, request.term, facts_.now);
  }
  return answer;
}

void Participant::DescribeData(Answer* answer) const {
  answer->offset = facts_.log.offset;
  answer->data_term = facts_.log.term;
  answer->data_primary = facts_.log.primary;
  answer->copyable = true;
  answer->cut_off = facts_.cut_off();
  answer->preparing = facts_.options.eligible && facts_.preparing();
  answer->eligible = facts_.options.eligible && !answer->preparing && !facts_.data.leaving;
  answer->no_failover = !(view().may_fail_over || view().is_primary()) || !facts_.has_record() ||
                        facts_.disk_fails() || answer->cut_off || facts_.data.leaving;
}

void Participant::DescribeRole(Answer* answer) const {
  answer->copying = log_copy() != nullptr;
  answer->serving = role() == Role::kServing && leader()->stall() != Leader::Stall::kNoMajority;
  answer->restarted = facts_.restarted;
  answer->aof_fails = facts_.data.aof_fails;
  answer->disk_error = facts_.data.disk_error;
  answer->changing = view().is_primary() && (leader() == nullptr || leader()->open());
  answer->needs_successor = primary() != nullptr ? primary()->NeedsSuccessor()
                                                 : role() == Role::kWaiting &&
                                                       std::get<Candidate>(role_).NeedsSuccessor();
}

void Participant::ReviewContacts() {
  constexpr Duration kRetrySilent = Seconds(60);
  const auto nominee = [this](const std::string& node) {
    return primary() != nullptr && primary()->IsNominee(node);
  };
  // A replica that does not hear from the winner of a term may have missed a record. One that does
  // only keeps its connections, since a witness may accept no more when they are needed.
  const bool calm = follower() != nullptr && follower()->PrimaryIsHealthy() && term_to_follow() &&
                    !facts_.data.leaving;
  contacts_.Set(mode_.ChooseContacts(nominee), calm);
  facts_.peers.KeepOnly(contacts());
  if (primary() != nullptr)
    primary()->leader().ForgetSilent(view(), contacts(), view().node_timeout + kRetrySilent);
}

std::optional<Question> Participant::Ask(const std::string& node, Instant now) {
  const bool due =
      contacts_.IsDue(node, now) ||
      (leader() != nullptr && (leader()->OwesRound(node, round_) || leader()->OwesProbe(node)));
  if (!due) return std::nullopt;
  Question question{{.shard = view().shard}, now, round_, contacts_.serial()};
  if (auto request = std::visit([&](auto& role) { return role.Ask(node); }, role_)) {
    question.request = *std::move(request);
  } else if (record() != nullptr) {
    question.request.record = *record();
  }
  return question;
}

void Participant::OnAnswer(const std::string& node, const Question& question,
                           const Answer& answer) {
  if (question.request.shard != view().shard) return;
  contacts_.OnAnswer(node, question, answer);
  facts_.peers.Set(node, {answer, question.sent_at});
  if (answer.copy != 0) facts_.known_members.insert(node);
  if (answer.asynchronous && !view().other_owner.empty()) facts_.known_members.erase(node);
  if (answer.newer_record && answer.newer_record->shard == view().shard) {
    if (MayWinWithout(facts_, {node, answer.copy}, *answer.newer_record)) {
      host_.Mark(RarePath::kSyncDoubtfulRecordIgnored);
    } else {
      Learn(*answer.newer_record);
    }
    contacts_.RequestReview();
  }
  mode_.OnAnswer(node, answer);
  if (record() == nullptr) return;
  // While the answer was on its way, this node may have stored a rival's record of the same term.
  const std::optional<Record>& theirs =
      answer.newer_record ? answer.newer_record : question.request.record;
  if ((theirs ? theirs->primary : view().myself) == record()->primary)
    store_.NoteCommitted(view().shard, answer.record_term, answer.committed);
  if (Contains(record()->seats, {node, answer.seat})) facts_.promise.OnTermOf(node, answer.term);
  std::visit([&](auto& role) { role.OnAnswer(node, question, answer); }, role_);
}

void Participant::BeginRound(uint64_t round) {
  GOSSAMER_CHECK(round >= round_);
  round_ = round;
}

void Participant::OnConnecting(const std::string& node) {
  if (primary() != nullptr) primary()->leader().OnAsked(node);
}

void Participant::OnUnreachable(const std::string& node, Failure failure) {
  if (primary() != nullptr) primary()->leader().OnUnreachable(node);
  facts_.peers.Set(node, {.failure = failure});
}

// ---- Operators ----

absl::Status Participant::Disable(const DataView& data) {
  if (!view().is_primary())
    return absl::FailedPreconditionError("Send this command to the primary");
  if (facts_.has_record() && data.migrating)
    return absl::UnavailableError("A slot migration is under way");
  mode_.Disable();
  if (role() == Role::kOff || (facts_.has_record() && record()->phase == Phase::kDisabling))
    return {};
  if (leader() == nullptr)
    return absl::FailedPreconditionError("This primary has no term: " + Missing());
  if (leader()->record().phase == Phase::kEnabling) return absl::UnavailableError(Missing());
  if (leader()->record().release) return absl::UnavailableError("Slots are being handed over");
  if (Amend([](Record* next) { next->phase = Phase::kDisabling; })) return absl::OkStatus();
  return absl::UnavailableError("The last change of the record is not confirmed yet");
}

absl::Status Participant::MayFailOver(bool forced) const {
  if (facts_.has_record() && facts_.InOtherOwnersShard())
    return absl::FailedPreconditionError("This replica lacks its primary's data: " + Missing());
  if (facts_.has_record() && !qualified()) {
    return absl::FailedPreconditionError("This replica is not in the in-sync set: " + Missing());
  }
  const bool is_stranger = !facts_.has_record() && !mode_.off() && facts_.log.offset <= 0;
  if (forced && !is_stranger) return absl::OkStatus();
  if (facts_.has_record() ? !facts_.cut_off() && !facts_.disk_fails() : mode_.off())
    return absl::OkStatus();
  return absl::FailedPreconditionError("This replica could not serve: " + Missing());
}

absl::Status Participant::AcceptLoss(const DataView& data) {
  if (role() == Role::kOff) {
    return absl::FailedPreconditionError("This shard does not replicate synchronously");
  }
  // The new record would supersede that of the other shard.
  if (facts_.InOtherOwnersShard())
    return absl::FailedPreconditionError("This shard can have no record: " + Missing());
  const bool follows = data.streaming && !view().Suspects(view().primary);
  // A committee that has lost its majority cannot replace its seats, although the primary serves.
  const bool serves = leader() != nullptr && leader()->confirmed() &&
                      leader()->stall() != Leader::Stall::kNoMajority &&
                      HasMajority(leader()->record().seats, leader()->SeatsDown().size());
  if (follows || (serves && !record()->release)) {
    return absl::FailedPreconditionError("The shard has a primary, so there is no loss to accept");
  }
  if (absl::Status best = CheckNoBetterCopy(facts_, leader()); !best.ok()) return best;
  // Two shards that both have a slot in `taken` would claim it from each other forever. So an
  // outdated record must not keep any, and the target of a release is asked as usual, unless its
  // silence is the reason for the command.
  Record last = mode_.LastRecord();
  if (!contacts_.HearsMajority()) last.taken = {};
  if (serves) last.taken -= std::exchange(last.release, std::nullopt)->slots;
  absl::Status created = mode_.CreateRecord(std::move(last), Phase::kOn, /*supersedes=*/true);
  if (!created.ok()) return created;
  OnRecordCreated();
  host_.Mark(RarePath::kSyncLossAccepted);
  if (!view().is_primary()) host_.TakeOver(/*without_voters=*/true);
  return created;
}

bool Participant::Amend(absl::FunctionRef<void(Record*)> change) {
  return role() == Role::kServing && primary()->Amend(change);
}

// ---- Results ----

Role Participant::role() const {
  if (mode_.off()) return Role::kOff;
  if (!view().is_primary()) return Role::kReplica;
  return primary() != nullptr && primary()->serves() ? Role::kServing : Role::kWaiting;
}

bool Participant::DefersToPrimary() const {
  return follower() != nullptr ? follower()->DefersToPrimary() : !view().is_primary();
}

std::optional<uint64_t> Participant::term_to_follow() const {
  // A primary that shuts down has saved its data, and would have to save them again.
  if (!facts_.has_record() || view().is_primary() || departure_.hands_over()) return {};
  if (old_terms_.contains(view().primary)) return old_terms_.at(view().primary);
  if (record()->primary != view().primary || record()->term != facts_.entry()->term) return {};
  return record()->term;
}

bool Participant::has_caught_up() const {
  return follower() != nullptr && term_to_follow() && follower()->HasCaughtUp();
}

const LogCopy* Participant::log_copy() const {
  const auto* const own = std::get_if<Candidate>(&role_);
  return own == nullptr || own->copy().source.empty() ? nullptr : &own->copy();
}

int64_t Participant::committed() const {
  if (leader() != nullptr) return leader()->committed_write();
  return facts_.has_record() ? static_cast<int64_t>(facts_.entry()->committed) : 0;
}

Status Participant::status() const {
  Status status{
      .role = role(), .seat = facts_.seat().id, .copy = facts_.copy().id, .in_sync = in_sync()};
  status.restarted = facts_.restarted;
  if (const Entry* const own = facts_.entry()) {
    status.record = own->record;
    status.term = own->term;
  }
  for (const auto& [shard, other] : store_.state().entries) {
    status.seats[shard] = store_.SeatIn(shard);
    const bool in_force = shard != store_.state().shard && IsInForce(&other.record);
    status.seats_held += in_force ? static_cast<size_t>(std::ranges::count(
                                        other.record.seats, store_.SeatIn(shard), &Holder::id))
                                  : 0;
  }
  if (leader() != nullptr) {
    status.confirmed = !leader()->open();
    status.commit_offset = std::max<int64_t>(leader()->committed(), 0);
    status.seats_up = leader()->record().seats.size() - leader()->SeatsDown().size();
    status.warning = ZoneWarning(facts_, leader()->record());
  }
  const auto better = BetterCopy(facts_);
  status.superseded = better && facts_.log.term != 0 && better->rank.term > facts_.log.term;
  status.durability = NameOf(store_.state().proof.durability);
  status.mode = mode_.name();
  status.missing = Missing();
  return status;
}

std::string Participant::Missing() const {
  if (!facts_.has_record()) return mode_.Missing();
  const Eligibility own = MayLead(facts_);
  if (facts_.PrimaryLacksMode() && !facts_.disk_fails() && own.obstacle != Obstacle::kSharedShardId)
    return "the primary " + facts_.Named(view().primary) + " does not support this mode";
  if (!own.ok()) return Explain(facts_, own);
  return std::visit([](const auto& role) { return role.Missing(); }, role_);
}

uint64_t Participant::StatusVariant() const {
  if (!facts_.has_record()) return mode_.StatusVariant();
  if (leader() != nullptr) {
    return EventVariant(leader()->stall(), facts_.owes_lease(), facts_.SharesShardId(),
                        FailingReplica(facts_).empty());
  }
  const auto better = BetterCopy(facts_);
  const bool electing = std::visit([](const auto& role) { return role.electing(); }, role_);
  return EventVariant(facts_.PrimaryLacksMode(), MayLead(facts_).obstacle, electing,
                      facts_.restarted && log_copy() == nullptr, better.has_value(),
                      better && better->rank.in_sync, UnrankedMember(facts_) != nullptr,
                      follower() != nullptr && facts_.cut_off(), facts_.LacksReplicas(),
                      facts_.options.eligible, view().may_fail_over,
                      facts_.LacksSecondMember() && !facts_.options.restarts_alone);
}

std::string Participant::CheckInvariants() const {
  if (std::string broken = store_.CheckInvariants(); !broken.empty()) return broken;
  if (!std::ranges::is_sorted(contacts())) return "the contacts are not sorted";
  if (const std::optional<uint64_t> term = term_to_follow(); term && *term < facts_.entry()->term) {
    return "a replica follows a primary of an earlier term";
  }
  if (facts_.restarted && facts_.data.complete && in_sync() && facts_.LacksCommitted())
    return "a copy that is known to be short is still in the in-sync set";
  if (facts_.holds_term != (primary() != nullptr)) return "the facts disagree with the role";
  return primary() != nullptr ? primary()->CheckInvariants() : "";
}

}  // namespace gossamer::sync_replication
