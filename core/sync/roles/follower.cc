#include "core/sync/roles/follower.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/sync/roles/explain.h"
#include "core/sync/state/eligibility.h"

namespace gossamer::sync_replication {
namespace {

// The voters get time for two elections before the committee decides without them.
Duration VotersTime(const ClusterView& view) { return std::max(view.node_timeout, Seconds(1)) * 5; }

}  // namespace

void Follower::Step() {
  GOSSAMER_CHECK(!facts_.view.is_primary() && !facts_.holds_term);
  follows_since_ = std::min(follows_since_, facts_.now);
  if (election_ && election_->IsOutdated(facts_)) election_.reset();
  replaced_ = replaced_ && facts_.has_record() && !contacts_.HearsMajority();
  if (!facts_.has_record()) return;
  // A restarted or dropped replica acknowledges nothing until its primary has answered in the term.
  const uint64_t term = facts_.record()->term;
  if ((facts_.restarted || !facts_.in_sync()) && std::exchange(asked_in_term_, term) != term)
    contacts_.AskAgain();
  WatchPrimary();
}

std::optional<Request> Follower::Ask(const std::string& node) const {
  if (!election_ || !election_->Awaits(node)) return std::nullopt;
  return election_->question();
}

void Follower::OnAnswer(const std::string& node, const Question& question, const Answer& answer) {
  // The goal must not move, or a replica under load might never reach it.
  if (node == facts_.view.primary && !answer.restarted && answer.record_term != goal_.term)
    goal_ = {answer.record_term, node, answer.offset};
  if (election_) election_->OnAnswer(node, question.request, answer);
}

bool Follower::HasCaughtUp() const {
  GOSSAMER_CHECK(facts_.has_record());
  const uint64_t term = facts_.record()->term;
  if (facts_.data.streamed_term != term || !facts_.data.complete) return false;
  if (facts_.in_sync() && !facts_.restarted) return true;
  return goal_.term == term && facts_.log.offset >= goal_.offset;
}

bool Follower::DefersToPrimary() const {
  const Answer* const primary = facts_.peers.AnswerOf(facts_.view.primary);
  return replaced_ || PrimaryIsUnverified() ||
         (primary != nullptr && primary->serving && facts_.cut_off());
}

bool Follower::PrimaryIsHealthy() const {
  return facts_.data.streaming && !facts_.view.Suspects(facts_.view.primary) &&
         !PrimaryNeedsSuccessor() && !PrimaryIsCutOff() && !PrimaryIsUnreachable();
}

std::string Follower::Missing() const {
  if (election_) return ExplainElection(facts_);
  if (facts_.cut_off()) {
    return "this replica needs a majority of the committee to take over. Seats that are down or "
           "lost: " +
           facts_.Named(facts_.peers.SeatsDown(*facts_.record()));
  }
  const bool replaceable =
      PrimaryNeedsSuccessor() || PrimaryIsSilent() || facts_.view.Suspects(facts_.view.primary);
  if (facts_.view.may_fail_over || !replaceable)
    return facts_.data.disk_error ? std::string("as a primary, this replica") + kSnapshotFailed
                                  : "";
  return "the primary is down or cannot serve, and this replica has cluster-replica-no-failover; "
         "CLUSTER FAILOVER FORCE makes it take over";
}

bool Follower::PrimaryNeedsSuccessor() const {
  const Answer* const primary = facts_.peers.AnswerOf(facts_.view.primary);
  if (primary == nullptr || !primary->needs_successor) return false;
  // One that still serves reads is replaced only by a node that is better off.
  return !primary->serving || (!facts_.data.disk_error && !facts_.cut_off());
}

bool Follower::PrimaryIsCutOff() const {
  const Answer* const primary = facts_.peers.AnswerOf(facts_.view.primary);
  return primary != nullptr && primary->cut_off && !primary->serving;
}

// A node that has just returned is still suspected, and links to the seats need time to reconnect.
bool Follower::PrimaryIsUnverified() const {
  if (!facts_.has_record() || ContainsNode(facts_.record()->copies, facts_.view.primary))
    return false;
  const NodeView* const node = facts_.view.Find(facts_.view.primary);
  if (node == nullptr || node->capable) return false;
  return follows_since_ == kNever || facts_.now - follows_since_ < kViewPatience ||
         !contacts_.HearsMajority();
}

bool Follower::PrimaryIsUnreachable() const {
  if (facts_.PrimaryLacksMode()) return false;
  const PeerStates::Peer* const primary = facts_.peers.Find(facts_.view.primary);
  if (primary == nullptr || primary->answer || primary->failure == Failure::kLoading ||
      primary->failure == Failure::kBusy)
    return false;
  // In a partial partition, the voters and the committee may never share this node's suspicion.
  return !facts_.view.Suspects(facts_.view.primary) ||
         (suspected_since_ != kNever && facts_.now - suspected_since_ > VotersTime(facts_.view));
}

bool Follower::PrimaryIsSilent() const {
  if (!PrimaryIsUnreachable()) return false;
  // Without enough replicas of its own, this node would stall too, and be replaced in turn.
  const auto may_follow = [this](const NodeView& node) {
    const Answer* const answer = facts_.peers.AnswerOf(node.id);
    // A dropped member with an append-only file is preparing until it has a primary to follow.
    return answer != nullptr && answer->copy != 0 &&
           (answer->eligible || (answer->preparing && !answer->aof_fails && !answer->disk_error));
  };
  if (std::ranges::count_if(facts_.view.nodes, may_follow) < facts_.options.min_replicas)
    return false;
  if (witness_.HeardPrimary(facts_.view.shard, facts_.view.node_timeout, facts_.now)) return false;
  return IsMajority(facts_.record()->seats, [this](const Holder& one) {
    const Answer* const answer = facts_.peers.AnswerOf(one.node);
    return facts_.IsMySeat(one) ||
           (answer != nullptr && answer->seat == one.id &&
            std::cmp_greater(answer->unled_ms, facts_.view.node_timeout.ms()));
  });
}

// A primary that copies a log offers the shard to that member, and not to one that is behind too.
bool Follower::HasBetterSuccessor() const {
  const Answer* const primary = facts_.peers.AnswerOf(facts_.view.primary);
  return primary != nullptr && primary->copying && BestLog(facts_) != nullptr;
}

// The longest log goes first, since the others can follow it without a full sync.
int64_t Follower::TakeoverRank() const {
  int64_t rank = 0;
  bool listed_earlier = true;
  const auto priority_of = [this](std::string_view id) {
    const NodeView* const node = facts_.view.Find(id);
    return node == nullptr ? 0 : node->priority;
  };
  const uint32_t mine = priority_of(facts_.view.myself);
  for (const Holder& other : facts_.record()->copies) {
    listed_earlier = listed_earlier && !facts_.IsMyCopy(other);
    if (other.node == facts_.view.myself || other.node == facts_.view.primary) continue;
    const uint32_t theirs = priority_of(other.node);
    const bool preferred = theirs == mine ? listed_earlier : theirs < mine;
    const PeerStates::Peer* const peer = facts_.peers.Find(other.node);
    const Answer* const answer = facts_.peers.AnswerOf(other);
    if (peer == nullptr || (answer != nullptr && !contacts_.IsFresh(peer->asked_at))) {
      // Without offsets, priorities and the order of the set still have to break the tie.
      rank += preferred ? 2 : 1;
    } else if (answer != nullptr && !answer->no_failover) {
      rank +=
          answer->offset > facts_.log.offset || (answer->offset == facts_.log.offset && preferred)
              ? 1
              : 0;
    }
  }
  return rank;
}

// Gossip elects a successor when a primary fails. It does not when the primary is up but cannot
// serve, when too few voters are left, or when they have forgotten the primary.
void Follower::WatchPrimary() {
  constexpr Duration kRankDelay = Millis(300);
  constexpr int kMaxDoublings = 3;
  // A replica that can win no term would hand the shard back before later ranks have their turn.
  const bool able = MayLead(facts_).ok() && facts_.view.may_fail_over &&
                    !facts_.view.primary.empty() && !HasBetterSuccessor() && !facts_.data.leaving &&
                    !PrimaryIsUnverified();
  const bool suspects = facts_.view.Suspects(facts_.view.primary);
  suspected_since_ = suspects ? std::min(suspected_since_, facts_.now) : kNever;
  const Duration patience = VotersTime(facts_.view);
  const bool without_voters = facts_.view.voters <= 2 || !facts_.view.reaches_quorum ||
                              (suspects && facts_.now - suspected_since_ > patience);
  if (!able || !without_voters || !suspects) {
    election_.reset();
  } else if (!election_) {
    election_.emplace(facts_, Request::Kind::kSuspect, facts_.entry()->term);
    contacts_.OnChange();
  }
  const bool down = election_ && election_->won();
  const bool at_once = down || PrimaryNeedsSuccessor();
  const bool cut = PrimaryIsCutOff() || PrimaryIsSilent();
  if (!able || (!at_once && !(cut && contacts_.HearsMajority() && !facts_.cut_off()))) {
    takeover_at_ = first_takeover_at_ = kNever;
    return;
  }
  // The primary may have been cut off together with this replica.
  if (first_takeover_at_ == kNever)
    takeover_at_ = std::min(takeover_at_, at_once ? facts_.now : facts_.now + kReconnectTime);
  if (facts_.now < takeover_at_ + kRankDelay * TakeoverRank()) return;
  takeover_at_ = facts_.now + Seconds(int64_t{1} << std::min(takeovers_++, kMaxDoublings));
  host_.Mark(down ? RarePath::kSyncTakeoverByCommittee : RarePath::kSyncTakeoverFromLivePrimary);
  host_.Notice({DataEventType::kSyncTakeover, EventVariant(down)},
               down ? "Taking over: the committee finds the primary down"
                    : "Taking over from a primary that cannot serve");
  // Voters that answer may still be unable to vote, such as on full disks.
  first_takeover_at_ = std::min(first_takeover_at_, facts_.now);
  GOSSAMER_CHECK(facts_.in_sync());
  host_.TakeOver(without_voters || facts_.now - first_takeover_at_ > patience);
}

}  // namespace gossamer::sync_replication
