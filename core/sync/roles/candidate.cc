#include "core/sync/roles/candidate.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/sync/roles/explain.h"
#include "core/sync/state/eligibility.h"

namespace gossamer::sync_replication {

bool Candidate::Step() {
  GOSSAMER_CHECK(facts_.view.is_primary() && !facts_.holds_term);
  since_ = std::min(since_, facts_.now);
  const NodeView* const best = BestLog(facts_);
  best_ = best == nullptr ? "" : best->id;
  if (best != nullptr) host_.Mark(RarePath::kSyncRestartedBehind);
  if (!NeedsCopy()) copy_ = {};
  const bool ready = copy_.source.empty() && IsReady();
  if (election_ && (!ready || election_->IsOutdated(facts_))) election_.reset();
  if (ready) AdvanceElection();
  if (!election_ || election_->kind() != Request::Kind::kVote) return false;
  // The commands of an import are only for replicas.
  tail_.SetLogEnd(facts_.data.importing ? 0 : facts_.data.stream, facts_.data.log_end);
  if (!election_->won()) return false;
  GOSSAMER_CHECK(election_->question().term == facts_.entry()->term);
  if (best != nullptr && !WantsTail(best_)) BeginCopy();
  return best == nullptr && !facts_.AwaitsSecondMember() && !AwaitsTail();
}

bool Candidate::IsReady() const {
  if (!MayLead(facts_).qualified || facts_.now < next_election_ || IsReplaced()) return false;
  if (facts_.view.may_be_forgotten) return false;
  // A node that has restarted may have been replaced, and must not depose its successor.
  if (!facts_.view.settled && facts_.record()->primary != facts_.view.myself) return false;
  // After a copy, a write that is acknowledged before the rewrite would be in no file.
  return !facts_.restarted || !(facts_.data.aof_outdated || AwaitsMembers());
}

bool Candidate::AwaitsMembers() const {
  // The vote takes a sibling out of the old term, so one that answers is enough to begin.
  const auto answers = [this](const Holder& one) { return facts_.peers.AnswerOf(one.node); };
  if (facts_.AwaitsSecondMember() && std::ranges::none_of(facts_.record()->copies, answers))
    return true;
  return facts_.view.FindSibling([this](const std::string& id) {
    // Any member that runs may have the best log, and needs a moment to answer.
    const PeerStates::Peer* const peer = facts_.peers.Find(id);
    if (peer == nullptr && !facts_.view.Find(id)->failed && facts_.now - since_ < Seconds(1))
      return true;
    // The shard could not serve yet, and would wait for a full sync if that copy is ahead.
    return facts_.LacksReplicas() && ContainsNode(facts_.record()->copies, id) &&
           facts_.peers.AnswerOf(id) == nullptr;
  }) != nullptr;
}

void Candidate::BeginCopy() {
  // Only these data may be replaced: no reply has depended on them since the start.
  GOSSAMER_CHECK(facts_.restarted);
  copy_ = {best_, LogOf(*facts_.peers.AnswerOf(best_))};
  election_.reset();
  host_.Mark(RarePath::kSyncLogCopied);
  host_.Notice({DataEventType::kBestLogCopied},
               "Copying the data of " + best_ + " by a full sync, because they are more recent");
}

bool Candidate::NeedsCopy() const {
  const auto reaches = [this](const LogPosition& log) {
    return log.term == copy_.position.term && log.offset >= copy_.position.offset;
  };
  return !best_.empty() && best_ == copy_.source && !reaches(facts_.log) &&
         reaches(LogOf(*facts_.peers.AnswerOf(best_)));
}

// Gossip demotes neither of two members that have different slots. If both asked for terms, each
// could end the other's before it is confirmed. The voters may refuse the earlier one the epoch
// that it needs to claim the other's slots, so the later one leads.
bool Candidate::IsReplaced() const {
  const NodeView* const myself = facts_.view.Find(facts_.view.myself);
  return myself != nullptr && facts_.view.FindSibling([&](const std::string& id) {
    const NodeView& node = *facts_.view.Find(id);
    const Answer* const answer = facts_.peers.AnswerOf(id);
    return node.primary && !node.suspected && node.config_epoch > myself->config_epoch &&
           answer != nullptr && (answer->serving || answer->changing) && !answer->needs_successor &&
           !answer->cut_off;
  }) != nullptr;
}

void Candidate::BeginElection(Request::Kind kind, uint64_t term) {
  GOSSAMER_CHECK(facts_.in_sync());
  GOSSAMER_CHECK(copy_.source.empty());
  // A candidate saves its own vote before it asks for others.
  GOSSAMER_CHECK(term == facts_.entry()->term);
  election_.emplace(facts_, kind, term);
  contacts_.OnChange();
}

void Candidate::AdvanceElection() {
  const uint64_t known = facts_.entry()->term;
  // The pre-vote keeps a node that cannot win from raising terms.
  if (!election_) BeginElection(Request::Kind::kTrial, known);
  if (election_->kind() == Request::Kind::kVote) {
    if (election_->question().term != known) RetryAfter(RandomBackoff(&host_));
  } else if (election_->won()) {
    const uint64_t term = std::max(known, election_->highest_term()) + 1;
    if (term > kMaxTerm || !store_.Grant(term, *facts_.record())) return RetryAfter(kSaveRetry);
    BeginElection(Request::Kind::kVote, term);
    tail_.OnNewVote();
  }
}

void Candidate::RetryAfter(Duration pause) {
  next_election_ = facts_.now + pause;
  election_.reset();
}

std::optional<Request> Candidate::Ask(const std::string& node) const {
  const bool compared =
      election_ && facts_.restarted && ContainsNode(facts_.record()->copies, node);
  if (!election_ || !(election_->Awaits(node) || WantsTail(node) || compared)) return std::nullopt;
  Request request = election_->question();
  if (WantsTail(node)) tail_.AddHints(&request);
  return request;
}

void Candidate::OnAnswer(const std::string& node, const Question& question, const Answer& answer) {
  if (!election_) return;
  const Request& request = question.request;
  election_->OnAnswer(node, request, answer);
  TakeTail(node, request, answer);
  // A rival has that seat's vote. A seat that is lost or cannot save says nothing about rivals,
  // and must not end the wait for slower ones. Nor must a late answer to an earlier vote, or with
  // slow disks each election would end the next.
  const bool current =
      request.kind == election_->kind() && request.term == election_->question().term;
  const bool refused = current && request.kind == Request::Kind::kVote && election_->Awaits(node) &&
                       answer.term >= request.term &&
                       Contains(facts_.record()->seats, {node, answer.seat});
  if (refused) election_->EndBy(facts_.now + RandomBackoff(&host_));
}

// A member that has the best log serves sooner than this node can copy it.
bool Candidate::NeedsSuccessor() const { return !MayLead(facts_).ok() || !copy_.source.empty(); }

std::string Candidate::Missing() const {
  if (facts_.view.may_be_forgotten)
    return "no other primary has answered on the cluster bus since this node started; they may "
           "have forgotten it";
  if (IsReplaced()) return "another member has become the primary, and takes this node's slots";
  if (!copy_.source.empty())
    return "this primary has restarted, and is copying the more recent data of " +
           facts_.Named(copy_.source);
  if (facts_.restarted && facts_.data.aof_outdated)
    return "this primary has restarted, and is rewriting its append-only file";
  if (!facts_.restarted || (election_ && !election_->won())) return ExplainElection(facts_);
  if (facts_.LacksSecondMember() && !facts_.options.restarts_alone && !facts_.LacksReplicas()) {
    return "this node has restarted, and waits until another member confirms its data: " +
           facts_.Named(facts_.AwaitedMembers()) +
           ". If none can return, CLUSTER FAILOVER ACCEPT-LOSS lets it serve";
  }
  return facts_.LacksReplicas()
             ? kTooFewReplicas
             : "this primary has restarted, and is comparing its data with the other copies";
}

bool Candidate::WantsTail(const std::string& node) const {
  return election_ && election_->kind() == Request::Kind::kVote && tail_.Wants(node) &&
         node != facts_.view.myself &&
         (node == best_ || ContainsNode(facts_.record()->copies, node));
}

void Candidate::TakeTail(const std::string& node, const Request& request, const Answer& answer) {
  if (request.tail_stream == 0 || request.term != election_->question().term || !WantsTail(node))
    return;
  if (node != best_ && !Contains(facts_.record()->copies, {node, answer.copy}))
    return tail_.Skip(node);
  const std::string commands = tail_.OnAnswer(node, request, answer);
  if (tail_.Wants(node)) contacts_.AskAgain();
  if (!commands.empty()) {
    GOSSAMER_CHECK(commands.size() <= answer.tail_end);
    host_.Mark(RarePath::kSyncLogTailTaken);
    host_.Notice({DataEventType::kLogTailTaken},
                 absl::StrCat("Taking ", commands.size(), " bytes of writes from ", node,
                              ", which is ahead"));
    host_.ExtendLog(tail_.stream(), static_cast<int64_t>(answer.tail_end - commands.size()),
                    commands, std::string(tail_.later_id()));
  }
  if (node == best_ && answer.data_term > facts_.log.term &&
      std::cmp_equal(answer.tail_end, answer.offset))
    host_.AdoptTerm(request.tail_stream, LogOf(answer));
}

bool Candidate::AwaitsTail() {
  const auto awaited = [this](const Holder& other) {
    const PeerStates::Peer* const peer = facts_.peers.Find(other.node);
    return WantsTail(other.node) && !facts_.view.Suspects(other.node) &&
           (peer == nullptr || peer->answer);
  };
  // A full sync stops the shard only if min-sync-replicas needs that copy.
  const Duration patience = Millis(facts_.options.min_replicas == 0 ? 20 : 500);
  return std::ranges::any_of(facts_.record()->copies, awaited) &&
         tail_.Silence(facts_.now) < patience;
}

}  // namespace gossamer::sync_replication
