#include "core/sync/participant.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/sync/committee.h"

namespace gossamer::sync_replication {
namespace {

constexpr Duration kHeartbeat = Millis(500);
constexpr Duration kRetry = Millis(100);
constexpr Duration kSaveRetry = Millis(500);

}  // namespace

Participant::Participant(const Options& options, const BugSet& bugs, Host* host)
    : options_(options), bugs_(bugs), host_(*host), store_(host, bugs) {}

// ---- The copy and the record ----

void Participant::OnLoaded(const LoadedFiles& loaded, Instant now) {
  creation_.Start(options_.enabled, loaded.asynchronous);
  if (store_.state().shard.empty()) return;
  if (!bugs_.Has(Bug::kSyncCopyId)) restart_ = Restart{};
  if (Proves(store_.state().proof, loaded) || bugs_.Has(Bug::kSyncCopyId)) {
    // The last process may have promised just before it ended.
    promise_.others_until = now + kLease;
    const std::optional<ShutdownPosition>& shutdown = store_.state().proof.shutdown;
    if (restart_ && Proves({.shutdown = shutdown}, loaded))
      restart_->shutdown_offset = shutdown->end.offset;
    return;
  }
  host_.Mark(RarePath::kSyncCopyUnproven);
  host_.Notice({DataEventType::kCopyUnproven},
               "The files do not prove that this node has all writes that it acknowledged");
  GiveUpCopy();
}

void Participant::GiveUpCopy() {
  if (!store_.state().shard.empty()) store_.NewCopy(std::string(store_.state().shard));
}

bool Participant::IsConcerned(std::string_view shard) const {
  return options_.enabled || creation_.directive() || creation_.requested() ||
         !store_.state().shard.empty() || store_.Find(shard) != nullptr;
}

void Participant::SetView(ClusterView view) {
  if (view.primary != view_.primary || view.shard != view_.shard) {
    election_.reset();
    next_election_ = {};
    tail_ = {};
    peers_.Forget(view.primary);
    takeover_at_ = first_takeover_at_ = suspected_since_ = lacks_mode_since_ = follows_since_ =
        kNever;
    takeovers_ = 0;
    replaced_ = view.shard == view_.shard && (replaced_ || view_.is_primary());
    Announce();
  }
  if (view.shard != view_.shard) {
    // A shard that gives up a duplicate ID stays asynchronous.
    creation_.OnShardChange(view.primary == view_.primary && SharesShardId() &&
                            role() == Role::kOff);
    known_members_.clear();
    peers_ = {};
  }
  view_ = std::move(view);
  std::erase_if(known_members_, [this](const std::string& id) {
    return !view_.IsMember(id) || view_.Find(id)->foreign;
  });
  reviews_ = true;
}

bool Participant::owes_lease() const {
  return now_ < std::max(promise_.until, promise_.others_until);
}

Duration Participant::Jitter(Duration most) {
  return Micros(static_cast<int64_t>(host_.Random() % static_cast<uint64_t>(most.us + 1)));
}

void Participant::Step(const DataView& data, Instant now) {
  now_ = now;
  // Expiry may add to a log that has not been compared yet.
  if (!restart_ || log_end_ < 0 || !data.complete) log_end_ = data.complete ? data.log_end : 0;
  if (data.streaming) restart_.reset();
  data_ = data;
  data_.replicas = {};
  disk_error_since_ =
      data.disk_error || store_.failing() ? std::min(disk_error_since_, now) : kNever;
  leaving_since_ = data.leaving ? std::min(leaving_since_, now) : kNever;
  follows_since_ = std::min(follows_since_, now);
  hands_over_ = data.leaving && (hands_over_ || view_.is_primary());
  RepairStore();
  CheckCreation(data);
  YieldToAsynchronousPrimary();
  const std::string_view shard = has_record() ? std::string_view(view_.shard) : "";
  if (store_.state().shard != shard) store_.NewCopy(std::string(shard));
  CheckLeadership();
  const bool outdated = election_ && (!has_record() || now >= election_->deadline() ||
                                      IsNewer(*record(), *election_->question().record));
  if (outdated) election_.reset();
  replaced_ = replaced_ && has_record() && !view_.is_primary() && !HearsMajority();
  if (has_record() && !view_.is_primary()) WatchPrimary();
  if (has_record() && view_.is_primary() && !leader_) Stand(data);
  if (leader_) Lead(data);
  if (bugs_.Has(Bug::kSyncFollowTerm) && has_record())
    old_terms_[record()->primary] = record()->term;
  UpdateContacts(data);
}

void Participant::RepairStore() {
  if (!store_.failing() || now_ < next_repair_) return;
  next_repair_ = now_ + kSaveRetry;
  store_.SaveAgain();
}

void Participant::CheckCreation(const DataView& data) {
  if (creation_.directive() != options_.enabled) {
    if (!options_.enabled && has_record()) {
      host_.Notice(
          {DataEventType::kRecordStaysInForce},
          "The shard's record stays in force; CLUSTER SYNC DISABLE on the primary ends it");
    }
    reviews_ = true;
    Announce();
  }
  const bool was_requested = creation_.requested();
  const Creation::Due due = creation_.Update(view_, data, options_.enabled, record());
  if (creation_.requested() && !was_requested) {
    reviews_ = true;
    Announce();
  }
  if (due == Creation::Due::kNothing || now_ < next_save_) return;
  const absl::Status created =
      due == Creation::Due::kOnRequest
          ? CreateRecord(LastRecord(), Phase::kEnabling, creation_.needs_record())
          : CreateRecord(LastRecord(), Phase::kOn, /*supersedes=*/false);
  if (!created.ok()) next_save_ = now_ + kSaveRetry;
}

const NodeView* Participant::UninformedMember() const {
  return view_.FindSibling([this](const std::string& id) { return !leader_->HasRecord(id); });
}

bool Participant::Learn(const Record& other) {
  if (IsOfOtherOwner(other)) return false;
  const bool serves_without = role() == Role::kOff && view_.is_primary() && view_.owns_slots;
  const bool is_new = record() == nullptr || IsNewer(other, *record());
  // A primary saves each record before it sends it.
  if (restart_ && is_new && other.primary == view_.myself && Contains(other.copies, copy())) {
    host_.Mark(RarePath::kSyncFilesOlderThanRecord);
    host_.Notice({DataEventType::kFilesOlderThanRecord},
                 "This node's files are older than a record that it wrote, as after a restore");
    GiveUpCopy();
  }
  if (!serves_without || !is_new || other.shard != view_.shard || other.phase != Phase::kEnabling) {
    return store_.Merge(other);
  }
  // This node was promoted before the record reached it, and has writes that no copy in it has.
  Record cancelled = Disabled(other);
  cancelled.primary = view_.myself;
  // No write was guaranteed yet, so the record must not count as abandoned.
  if (IsAbandoned(cancelled)) cancelled.copies.front().node = view_.myself;
  if (!store_.Merge(cancelled)) return false;
  host_.Mark(RarePath::kSyncEnableInterrupted);
  host_.Notice({DataEventType::kSyncEnableInterrupted},
               "A failover has interrupted CLUSTER SYNC ENABLE; send it again, to this primary");
  reviews_ = true;
  Announce();
  return true;
}

const Record& Participant::NewestRecord() const {
  GOSSAMER_CHECK(record() != nullptr);
  return peers_.Newest(*record());
}

Record Participant::LastRecord() const {
  Record last = record() == nullptr ? Record{.shard = view_.shard} : NewestRecord();
  if (last.phase != Phase::kDisabled) return last;
  // Slots may have moved in any way while the mode was off.
  last.given = last.taken = {};
  last.release.reset();
  return last;
}

absl::Status Participant::CreateRecord(Record first, Phase phase, bool supersedes) {
  if (store_.state().shard != view_.shard) store_.NewCopy(view_.shard);
  // Without a saved proof, a crash would leave a record whose only copy is gone.
  host_.ProveCopy();
  first.term = entry() != nullptr ? NextGeneration(entry()->term)
               : supersedes       ? NextGeneration(0)
                                  : 0;
  first.version = 0;
  first.phase = phase;
  first.primary = view_.myself;
  first.copies = {copy()};
  first.seats = {seat()};
  if (first.term >= kMaxTerm / 2) return absl::FailedPreconditionError("No term is left");
  if (seat().id == 0 || !store_.Merge(first)) {
    return absl::FailedPreconditionError("The record cannot be saved; see the log");
  }
  host_.Notice({DataEventType::kRecordCreated},
               "Created a record for this shard, with this node as its only copy");
  next_election_ = {};
  know_disabled_.clear();
  restart_.reset();
  creation_.Cancel();
  return absl::OkStatus();
}

// ---- Winning a term ----

void Participant::CheckLeadership() {
  if (!leader_) return;
  const Record& own = leader_->record();
  const bool superseded = !has_record() || own.shard != view_.shard || IsNewer(*record(), own);
  const bool holds = !superseded && view_.is_primary() && entry()->term == own.term &&
                     leader_->self().copy == copy();
  if (holds) return;
  if (superseded && view_.is_primary()) host_.Mark(RarePath::kSyncLeaderSuperseded);
  host_.Notice({DataEventType::kTermEnded},
               "Term " + std::to_string(own.term) + " of this primary has ended");
  leader_.reset();
  // Gossip needs time to report a successor, and a rival needs time to win.
  next_election_ = now_ + (superseded ? view_.node_timeout : kRetry + Jitter(kRetry));
  Announce();
}

void Participant::BeginElection(Request::Kind kind, uint64_t term) {
  const std::string suspect = kind == Request::Kind::kSuspect ? view_.primary : "";
  election_.emplace(Request{kind, view_.shard, term, suspect, *record()}, seat(),
                    now_ + std::max(view_.node_timeout, Seconds(1)));
  reviews_ = true;
  Announce();
}

void Participant::Stand(const DataView& data) {
  // A node that has restarted may have been replaced, and must not depose its successor.
  const bool unsure = !view_.settled && record()->primary != view_.myself;
  if (!qualified() || unsure || now_ < next_election_) return election_.reset();
  if (AwaitsOffsets() || is_behind() || YieldsToReplicas()) return election_.reset();
  // The trial keeps a node that cannot win from raising terms.
  if (!election_) BeginElection(Request::Kind::kTrial, entry()->term);
  if (election_->kind() == Request::Kind::kTrial && election_->won()) {
    const uint64_t term = std::max(entry()->term, election_->highest_term()) + 1;
    if (term > kMaxTerm || !store_.Grant(term, *record())) {
      next_election_ = now_ + kSaveRetry;
      return election_.reset();
    }
    BeginElection(Request::Kind::kVote, term);
    tail_.OnNewVote();
  }
  if (election_->kind() != Request::Kind::kVote) return;
  if (election_->question().term != entry()->term) {
    next_election_ = now_ + kRetry + Jitter(kRetry);
    return election_.reset();
  }
  // A restarted node yields instead. The commands of an import are only for replicas.
  tail_.SetLogEnd(in_sync() && !restart_ && !data.importing ? data.stream : 0, data.log_end);
  if (election_->won() && (in_sync() || HasSponsorsVote()) && !AwaitsTail()) BeginTerm(data);
}

void Participant::BeginTerm(const DataView& data) {
  election_.reset();
  restart_.reset();
  tail_ = {};
  Record first = *record();
  first.term = entry()->term;
  first.version = 0;
  first.primary = view_.myself;
  if (!Contains(first.copies, copy())) {
    host_.Mark(RarePath::kSyncSponsoredTerm);
    host_.Notice({DataEventType::kAheadOfRestartedCopies},
                 "This node has more data than the in-sync copies, which have restarted");
    std::erase_if(first.copies, [this](const Holder& old) { return old.node == view_.myself; });
    first.copies.push_back(copy());
  }
  for (const Holder& other : record()->copies) {
    known_members_.insert(other.node);
    const bool may_drop = std::cmp_greater(first.copies.size() - 1, options_.min_replicas);
    if (may_drop && other != copy() && view_.Suspects(other.node)) std::erase(first.copies, other);
  }
  host_.Notice({DataEventType::kTermWon},
               "Won term " + std::to_string(first.term) +
                   "; in-sync copies: " + std::to_string(first.copies.size()));
  leader_.emplace(std::move(first), Leader::Self{copy(), seat(), data.log_end}, options_, bugs_,
                  now_);
  next_save_ = {};
  reviews_ = true;
}

// ---- Leading ----

void Participant::Lead(const DataView& data) {
  SaveProposal();
  const bool may_grow = !owes_lease() || bugs_.Has(Bug::kSyncWaitBeforeGrow);
  leader_->Advance(view_, data, may_grow, now_);
  if (!leader_->open() && !owes_lease() && leader_->record().phase == Phase::kDisabling) {
    return EndSyncReplication();
  }
  if (leader_->record().phase == Phase::kEnabling && UninformedMember() == nullptr) {
    Amend([](Record* next) { next->phase = Phase::kOn; });
  }
  if (std::optional<std::vector<Holder>> copies = leader_->NextCopies()) {
    Record next = leader_->record();
    for (const Holder& one : next.copies) {
      if (!Contains(*copies, one))
        host_.Notice({DataEventType::kCopyDropped},
                     "Dropping " + one.node + " from the in-sync set");
    }
    for (const Holder& one : *copies) {
      if (!Contains(next.copies, one))
        host_.Notice({DataEventType::kCopyAdded}, "Adding " + one.node + " to the in-sync set");
    }
    next.copies = *std::move(copies);
    Propose(std::move(next));
  }
  if (reviews_) ReviewCommittee();
}

void Participant::ReviewCommittee() {
  const auto choose = [this](bool with_doubtful) {
    return ChooseCommittee(view_, leader_->record().seats, options_.witnesses,
                           [&](const std::string& node) {
                             return leader_->IsSilent(node, view_.node_timeout) ||
                                    (!with_doubtful && leader_->IsDoubtful(node));
                           });
  };
  // A node that was silent counts only when it has answered again. Otherwise each attempt to reach
  // it would grow the committee to an even size for a while.
  const std::vector<std::string> wanted = choose(/*with_doubtful=*/false);
  candidates_ = choose(/*with_doubtful=*/true);
  candidates_.insert(candidates_.end(), wanted.begin(), wanted.end());
  if (std::optional<std::vector<Holder>> seats = leader_->NextSeats(wanted)) {
    Record next = leader_->record();
    next.seats = *std::move(seats);
    Propose(std::move(next));
  }
}

void Participant::Propose(Record next) {
  leader_->Propose(std::move(next));
  SaveProposal();
}

// A proposal that cannot be saved is not sent. It stays in force, since the file may have it.
void Participant::SaveProposal() {
  if (!IsNewer(leader_->record(), *record()) || now_ < next_save_) return;
  if (!store_.Merge(leader_->record())) {
    host_.Mark(RarePath::kSyncProposalUnsaved);
    next_save_ = now_ + kSaveRetry;
    return;
  }
  leader_->OnSaved();
  reviews_ = true;
  Announce();
}

bool Participant::Amend(absl::FunctionRef<void(Record*)> change) {
  if (role() != Role::kServing || leader_->open()) return false;
  Record next = leader_->record();
  change(&next);
  Propose(std::move(next));
  return true;
}

void Participant::EndSyncReplication() {
  if (now_ < next_save_) return;
  if (!store_.Merge(Disabled(leader_->record()))) {
    next_save_ = now_ + kSaveRetry;
    return;
  }
  host_.Mark(RarePath::kSyncDisabled);
  host_.Notice({DataEventType::kSyncDisabled},
               "Synchronous replication is disabled for this shard");
  leader_.reset();
  store_.NewCopy("");
  reviews_ = true;
  Announce();
}

// ---- Messages ----

Answer Participant::OnRequest(const Request& request, bool suspected, Instant now) {
  using enum Request::Kind;
  GOSSAMER_CHECK(request.kind != kHandover);
  now_ = std::max(now_, now);
  const bool witness = request.shard != store_.state().shard;
  // The host never calls Step on a node that is only a witness, so its save is retried here.
  if (witness) RepairStore();
  const bool stores = request.record && !(request.kind == kQuery && IsDoubtful(*request.record));
  // A witness that cannot save would grant no term, so the primary has to replace it in time.
  const bool merged = (!stores || Learn(*request.record)) && !(witness && store_.failing());
  const bool granted =
      (request.kind == kSuspect && suspected && merged) ||
      (request.kind == kTrial && merged && store_.IsCurrent(*request.record)) ||
      (request.kind == kVote && merged && store_.Grant(request.term, *request.record));
  CheckLeadership();
  Answer answer{.seat = merged ? store_.SeatIn(request.shard) : 0, .eligible = options_.eligible};
  if (granted) answer.verdict = Answer::Verdict::kGranted;
  const Entry* const known = store_.Find(request.shard);
  if (known == nullptr || IsOfOtherOwner(known->record)) {
    answer.asynchronous = request.shard == view_.shard &&
                          (view_.owns_slots || !view_.is_primary()) &&
                          (!options_.enabled || creation_.asynchronous());
    answer.owner = request.shard == view_.shard && view_.owns_slots;
    answer.needs_successor = answer.owner && creation_.needs_record() && store_.failing();
    return answer;
  }
  store_.NoteCommitted(request.shard, request.term, request.committed);
  answer.committed = known->committed;
  answer.unled_ms = UnledMs(request, known->term);
  answer.term = known->term;
  answer.record_term = known->record.term;
  answer.record_version = known->record.version;
  const bool newer = request.record ? IsNewer(known->record, *request.record)
                                    : request.kind == kQuery || known->record.term > request.term;
  if (newer && !(request.record && bugs_.Has(Bug::kSyncNewerRecord))) {
    answer.newer_record = known->record;
  }
  if (witness) return answer;
  answer.copy = store_.state().copy;
  answer.offset = std::max<int64_t>(log_end_, 0);
  if (request.shard == view_.shard) DescribeMember(&answer);
  if (request.kind == kLead && request.term == known->term) {
    if (promise_.term != request.term) {
      promise_.others_until = std::max(promise_.others_until, promise_.until);
    }
    promise_ = {known->record.primary, request.term, now_ + kLease, promise_.others_until};
  }
  return answer;
}

void Participant::UpdateContacts(const DataView& data) {
  constexpr Duration kRetrySilent = Seconds(60);
  if (std::exchange(streaming_, data.streaming) != data.streaming) reviews_ = true;
  if (!std::exchange(reviews_, false)) return;
  // A primary without this mode cannot notify the seats, so its replicas do.
  const bool spreads_end =
      record() != nullptr && !has_record() &&
      (view_.is_primary() || (IsAbandoned(*record()) && record()->primary == view_.primary));
  // A replica that does not hear from the winner of a term may have missed a record. One that does
  // only keeps its connections, since a witness may accept no more when they are needed.
  const bool calm = streaming_ && !view_.Suspects(view_.primary) && term_to_follow() &&
                    !PrimaryNeedsSuccessor() && !PrimaryIsCutOff() && !PrimaryIsUnreachable() &&
                    !data.leaving;
  if (std::exchange(calm_, calm) && !calm) {
    calm_until_ = now_;
    Announce();
  }
  const bool asks = has_record() || creation_.needs_record() || creation_.requested();
  const std::vector<Holder> none;
  const std::vector<Holder>& seats = record() == nullptr ? none : record()->seats;
  contacts_.clear();
  for (const NodeView& node : view_.nodes) {
    if (node.id == view_.myself) continue;
    const bool involved = (node.shard == view_.shard && node.capable) || node.id == view_.primary ||
                          ContainsNode(seats, node.id);
    const bool wanted = leader_ ? std::ranges::count(candidates_, node.id) != 0
                                : node.capable && creation_.AsksWitness(node.id);
    const bool informs =
        spreads_end && node.id != view_.primary && !know_disabled_.contains(node.id);
    if (wanted || (involved && (asks || informs))) contacts_.push_back(node.id);
  }
  std::erase_if(schedules_,
                [this](const auto& one) { return std::ranges::count(contacts_, one.first) == 0; });
  peers_.KeepOnly(contacts_);
  if (leader_) leader_->ForgetSilent(view_, contacts_, view_.node_timeout + kRetrySilent);
}

std::optional<Participant::Question> Participant::Ask(const std::string& node, Instant now) {
  const Schedule& schedule = schedules_[node];
  const bool due = schedule.serial != serial_ || now >= schedule.next_at;
  if (!due && !(leader_ && (leader_->OwesRound(node, round_) || leader_->OwesProbe(node))))
    return std::nullopt;
  Question question{{.shard = view_.shard}, now, round_, serial_};
  Request& request = question.request;
  // The first record of a term has to be on disk before others hear of the term.
  if (leader_ && record()->term == leader_->record().term) {
    request.kind = Request::Kind::kLead;
    request.term = record()->term;
    request.committed = static_cast<uint64_t>(leader_->committed_write());
    request.stalled = leader_->stall() == Leader::Stall::kNone ? 0 : 1;
    request.unheard = leader_->MissesAcknowledgements(node) ? 1 : 0;
    if (!leader_->HasRecord(node)) request.record = *record();
    leader_->OnAsked(node);
  } else if (election_ && (election_->Awaits(node) || WantsTail(node) ||
                           (Sponsor() != nullptr && Sponsor()->node == node))) {
    request = election_->question();
    if (WantsTail(node)) tail_.AddHints(&request);
  } else if (record() != nullptr) {
    request.record = *record();
  }
  return question;
}

void Participant::OnAnswer(const std::string& node, const Question& question,
                           const Answer& answer) {
  const Request& request = question.request;
  if (request.shard != view_.shard) return;
  const bool leads = request.kind == Request::Kind::kLead;
  const Duration pause = leads          ? (answer.preparing ? kRetry : kHeartbeat)
                         : calm_        ? Seconds(node == view_.primary ? 1 : 5)
                         : has_record() ? kRetry
                                        : Seconds(1);
  schedules_[node] = {question.serial, question.sent_at + pause, answer.seat};
  peers_.Set(node, {answer, question.sent_at});
  if (answer.copy != 0) known_members_.insert(node);
  if (answer.asynchronous && !view_.other_owner.empty()) known_members_.erase(node);
  if (answer.newer_record && answer.newer_record->shard == view_.shard) {
    LearnFromAnswer({node, answer.copy}, *answer.newer_record);
    reviews_ = true;
  }
  if (!has_record() && !answer.newer_record) creation_.NoteNoRecord(node, answer);
  if (record() == nullptr) return;
  store_.NoteCommitted(view_.shard, answer.record_term, answer.committed);
  if (!has_record() && answer.record_term == record()->term) know_disabled_.insert(node);
  // The holder of the promise has left its term, so it no longer uses the lease.
  if (node == promise_.holder && answer.term > promise_.term &&
      Contains(record()->seats, {node, answer.seat})) {
    promise_.until = {};
  }
  if (election_) {
    election_->OnAnswer(node, request, answer);
    TakeTail(node, request, answer);
    // A rival has that seat's vote. A seat that is lost or cannot save says nothing about rivals,
    // and must not end the wait for slower ones. Nor must a late answer to an earlier vote, or with
    // slow disks each election would end the next.
    const bool current =
        request.kind == election_->kind() && request.term == election_->question().term;
    const bool refused = current && request.kind == Request::Kind::kVote &&
                         election_->Awaits(node) && answer.term >= request.term &&
                         Contains(record()->seats, {node, answer.seat});
    if (refused) election_->EndBy(now_ + kRetry + Jitter(kRetry));
  }
  if (!leader_ || !leads || request.term != leader_->record().term) return;
  if (answer.term > request.term && !bugs_.Has(Bug::kSyncTermInConfirm)) {
    host_.Mark(RarePath::kSyncSeatHasHigherTerm);
    // A candidate has raised that seat's term. Only a yet higher one brings the seat back.
    store_.Grant(answer.term, *record());
  }
  reviews_ = reviews_ || request.record;
  leader_->OnAnswer(node, answer, question.sent_at, question.round);
}

void Participant::OnConnecting(const std::string& node) {
  if (leader_) leader_->OnAsked(node);
}

void Participant::OnUnreachable(const std::string& node, Failure failure) {
  if (leader_) leader_->OnUnreachable(node);
  peers_.Set(node, {.failure = failure});
}

}  // namespace gossamer::sync_replication
