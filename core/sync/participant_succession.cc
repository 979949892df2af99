// The part of Participant that decides which member should be the primary.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "core/sync/participant.h"

namespace gossamer::sync_replication {
namespace {

struct LogEnd {
  uint64_t stream = 0;
  uint64_t stream_term = 0;
  int64_t offset = 0;
};

// Says whether the log of a member outside the set has every acknowledged write, and more than
// that of `holder`, which has them all unless its files are damaged. A member that does not take
// over `by_itself` counts only if it is ahead of the writer of its own stream, a sign of damage.
bool Supersedes(LogEnd member, bool by_itself, const std::string& holder, LogEnd held,
                const Record& record) {
  if (held.stream == 0 || member.offset <= held.offset) return false;
  if (member.stream_term != 0 && member.stream_term == record.term)
    return by_itself || holder == record.primary;
  return by_itself && member.stream == held.stream;
}

// The voters get time for two elections before the committee decides without them.
Duration VotersTime(const ClusterView& view) { return std::max(view.node_timeout, Seconds(1)) * 5; }

}  // namespace

// ---- Records that may be unconfirmed ----

// If all copies in the set of an unconfirmed record are lost, a copy that it drops can still win a
// term, but only among seats that have not stored it. So only those copies spread it.
bool Participant::IsDoubtful(const Record& other) const {
  if (other.phase != Phase::kOn || bugs_.Has(Bug::kSyncUnconfirmedDrop)) return false;
  if (other.shard != view_.shard) return true;
  return has_record() && NextGeneration(other.term) == NextGeneration(record()->term) &&
         !Contains(other.copies, copy());
}

void Participant::LearnFromAnswer(const Holder& sender, const Record& other) {
  const auto may_grant = [&](const Holder& one) {
    if (one.node == view_.myself) return one == seat();
    const Answer* const answer = peers_.AnswerOf(one.node);
    if (answer == nullptr) return one.node != other.primary;
    return !HasNewerRecord(*answer, *record()) && (answer->seat == one.id || answer->seat == 0);
  };
  if (!IsDoubtful(other) || Contains(other.copies, sender) ||
      !IsMajority(record()->seats, may_grant)) {
    Learn(other);
  } else {
    host_.Mark(RarePath::kSyncDoubtfulRecordIgnored);
  }
}

bool Participant::disputed() const {
  if (leader_ || data_.streaming || Contains(NewestRecord().copies, copy()) ||
      bugs_.Has(Bug::kSyncInSet))
    return false;
  return !IsMajority(record()->seats, [this](const Holder& one) {
    const Answer* const answer = peers_.AnswerOf(one.node);
    return one == seat() ||
           (answer != nullptr && answer->seat == one.id && !HasNewerRecord(*answer, *record()));
  });
}

// ---- After a restart ----

bool Participant::LacksCommitted() const {
  if (bugs_.Has(Bug::kSyncInSet)) return false;
  return has_record() && ((restart_ && data_.complete) || !in_sync()) &&
         std::cmp_less(std::max<int64_t>(log_end_, 0), entry()->committed);
}

bool Participant::HearsRunningCopy() const {
  return std::ranges::any_of(record()->copies, [this](const Holder& other) {
    const Answer* const answer = peers_.AnswerOf(other);
    return answer != nullptr && !answer->restarted;
  });
}

// The seats may not know of the last commits, so a member that is ahead can be the only sign that a
// file was cut or restored. That one is complete whatever the reason, so it had better take over.
const NodeView* Participant::MemberAhead() const {
  if (!has_record() || (!restart_ && in_sync())) return nullptr;
  const LogEnd own{data_.stream, data_.stream_term,
                   std::max(log_end_, restart_ ? restart_->shutdown_offset.value_or(0) : 0)};
  return view_.FindSibling([&](const std::string& id) {
    const Answer* const answer = peers_.AnswerOf(id);
    if (answer == nullptr) return false;
    // What followed this node's last save changes no data, but whoever has it needs a full sync.
    if (Contains(record()->copies, {id, answer->copy}))
      return answer->offset > (answer->no_failover ? own.offset : log_end_);
    // A member with a newer record would not take this node for its sponsor.
    if (HearsRunningCopy() || HasNewerRecord(*answer, *record())) return false;
    const bool by_itself = (answer->eligible || answer->preparing) && !answer->no_failover;
    return (by_itself || in_sync()) &&
           Supersedes({answer->stream, answer->stream_term, answer->offset}, by_itself,
                      view_.myself, own, *record());
  });
}

const Holder* Participant::Sponsor() const {
  if (data_.streaming || !has_record() || in_sync() || HearsRunningCopy()) return nullptr;
  const bool by_itself = view_.is_primary() || (options_.eligible && view_.may_fail_over);
  const Holder* sponsor = nullptr;
  for (const Holder& other : record()->copies) {
    const Answer* const answer = peers_.AnswerOf(other);
    if (answer == nullptr) continue;
    if (answer->offset >= log_end_) return nullptr;
    if (Supersedes({data_.stream, data_.stream_term, log_end_}, by_itself, other.node,
                   {answer->stream, answer->stream_term, answer->offset}, *record()))
      sponsor = &other;
  }
  return sponsor;
}

// One answer shows the sponsor's log, and that it can acknowledge no more to an earlier primary.
bool Participant::HasSponsorsVote() const {
  const Holder* const sponsor = Sponsor();
  const Answer* const answer = sponsor == nullptr ? nullptr : peers_.AnswerOf(*sponsor);
  return answer != nullptr && answer->term == entry()->term && answer->lease_free;
}

bool Participant::LacksReplicas() const {
  const auto answers = [this](const NodeView& node) {
    return node.shard == view_.shard && peers_.AnswerOf(node.id) != nullptr;
  };
  return std::ranges::count_if(view_.nodes, answers) < options_.min_replicas;
}

bool Participant::AwaitsOffsets() {
  if (!restart_) return false;
  restart_->compared_from = std::min(restart_->compared_from, now_);
  if (const NodeView* const ahead = MemberAhead()) {
    host_.Mark(RarePath::kSyncRestartedBehind);
    restart_->ahead = ahead->id;
    restart_->compared_from = now_;
  }
  const Duration waited = now_ - restart_->compared_from;
  const bool verified = HearsRunningCopy();
  const auto is_awaited = [&](const std::string& id) {
    if (peers_.AnswerOf(id) != nullptr) return false;
    const bool in_set = ContainsNode(record()->copies, id);
    // The shard could not serve yet, and would wait for a full sync if that copy is ahead.
    if (in_set && LacksReplicas()) return true;
    const NodeView& node = *view_.Find(id);
    const PeerStates::Peer* const peer = peers_.Find(id);
    if (peer == nullptr && waited < Seconds(1) && (in_set || !(verified || node.failed)))
      return true;
    if (verified || waited >= view_.data_check_timeout) return false;
    if (id == restart_->ahead) return true;
    const bool crashed = !restart_->shutdown_offset;
    if (peer != nullptr && peer->failure == Failure::kLoading) return in_set || crashed;
    return in_set && crashed && !node.failed && (waited < view_.node_timeout || !node.suspected);
  };
  return view_.FindSibling(is_awaited) != nullptr;
}

// A replica that lags by more than a restarted primary's backlog needs a full sync. If the shard
// would have to wait for that, the replicas do better among themselves.
bool Participant::YieldsToReplicas() const {
  constexpr Duration kLongestYield = Seconds(3);
  if (!restart_ || restart_->compared_from == kNever ||
      now_ - restart_->compared_from > kLongestYield)
    return false;
  int64_t level = 0;
  int64_t running = 0;
  for (const Holder& other : record()->copies) {
    const Answer* const answer = peers_.AnswerOf(other);
    if (answer == nullptr) continue;
    if (answer->offset >= data_.log_end - data_.backlog_bytes) ++level;
    if (!answer->restarted && !answer->no_failover) ++running;
  }
  return level < options_.min_replicas && running > options_.min_replicas;
}

// ---- The end of the log ----

bool Participant::WantsTail(const std::string& node) const {
  return election_ && election_->kind() == Request::Kind::kVote && tail_.Wants(node) &&
         node != view_.myself && ContainsNode(record()->copies, node);
}

void Participant::TakeTail(const std::string& node, const Request& request, const Answer& answer) {
  if (request.tail_stream == 0 || request.term != election_->question().term || !WantsTail(node))
    return;
  if (!Contains(record()->copies, {node, answer.copy})) return tail_.Skip(node);
  const std::string commands = tail_.OnAnswer(node, request, answer);
  if (tail_.Wants(node)) Announce();
  if (commands.empty()) return;
  host_.Mark(RarePath::kSyncLogTailTaken);
  host_.Notice({DataEventType::kLogTailTaken}, "Taking " + std::to_string(commands.size()) +
                                                   " bytes of unacknowledged writes from " + node +
                                                   ", which is ahead");
  host_.ExtendLog(tail_.stream(), static_cast<int64_t>(answer.tail_end - commands.size()), commands,
                  std::string(tail_.later_id()));
}

bool Participant::AwaitsTail() {
  const auto awaited = [this](const Holder& other) {
    const PeerStates::Peer* const peer = peers_.Find(other.node);
    return WantsTail(other.node) && !view_.Suspects(other.node) &&
           (peer == nullptr || peer->answer);
  };
  // A full sync stops the shard only if min-sync-replicas needs that copy.
  const Duration patience = Millis(options_.min_replicas == 0 ? 20 : 500);
  return std::ranges::any_of(record()->copies, awaited) && tail_.Silence(now_) < patience;
}

// ---- What a member says about itself ----

bool Participant::cut_off() const {
  return has_record() && !HasMajority(record()->seats, peers_.SeatsDown(*record()).size());
}

bool Participant::preparing() const {
  if (data_.configured == Durability::kNone || view_.is_primary()) return false;
  if (data_.aof_fails) return true;
  const bool has_file = store_.state().proof.durability != Durability::kNone;
  // Until its link is up, a full sync may yet replace the file.
  if (!in_sync()) return !has_file || !data_.streaming;
  return !has_file && data_.streaming && data_.configured == Durability::kSynced;
}

bool Participant::NeedsSuccessor() const {
  if (!leader_) return role() == Role::kWaiting && (!may_stand() || YieldsToReplicas());
  const int64_t others = std::ssize(record()->copies) - 1;
  if (disk_error_since_ == kNever || others == 0 ||
      now_ - disk_error_since_ <= Millis(options_.replica_timeout_ms))
    return false;
  // The successor has to be able to drop this node, unless only its snapshots fail. It can first
  // add the members that this node cannot, since that takes a save.
  const auto may_join = [this](const NodeView& node) {
    const Answer* const answer = peers_.AnswerOf(node.id);
    return node.shard == view_.shard && answer != nullptr && answer->copy != 0 &&
           answer->eligible && !answer->disk_error;
  };
  return !disk_fails() ||
         std::max(others, std::ranges::count_if(view_.nodes, may_join)) > options_.min_replicas;
}

void Participant::DescribeMember(Answer* answer) const {
  answer->data_term = data_.data_term;
  answer->stream = data_.stream;
  answer->stream_term = data_.stream_term;
  answer->lease_free = restart_ && !owes_lease();
  answer->serving = role() == Role::kServing && leader_->stall() != Leader::Stall::kNoMajority;
  answer->cut_off = cut_off();
  answer->restarted = restart_.has_value();
  answer->preparing = options_.eligible && preparing();
  answer->eligible = options_.eligible && !answer->preparing && !data_.leaving;
  answer->no_failover = !view_.may_fail_over || disk_fails() || answer->cut_off || data_.leaving;
  answer->aof_fails = data_.aof_fails;
  answer->disk_error = data_.disk_error;
  answer->changing = view_.is_primary() && (!leader_ || leader_->open());
  answer->needs_successor = NeedsSuccessor();
}

std::optional<PeerStates::RankedNode> Participant::BetterCopy() const {
  // An asynchronous member has no copy ID, but gossip tells its offset.
  std::vector<PeerStates::RankedNode> others;
  for (const NodeView& node : view_.nodes) {
    if (node.shard != view_.shard || node.id == view_.myself || node.suspected) continue;
    const Answer* const answer = peers_.AnswerOf(node.id);
    if (node.foreign || (answer != nullptr && answer->copy == 0))
      others.push_back({node.id, {.offset = node.offset}});
  }
  // Their offsets may be those of the other shard.
  if (SharesShardId()) others.clear();
  return has_record() ? peers_.BetterCopy(NewestRecord(), entry()->committed, rank(), others)
                      : peers_.BetterCopy({}, 0, rank(), others);
}

const NodeView* Participant::UnrankedMember() const {
  return view_.FindSibling([this](const std::string& id) {
    const PeerStates::Peer* const peer = peers_.Find(id);
    if (peer == nullptr) return !view_.Suspects(id);
    // A node that has just stopped is not suspected yet, but has closed its connections.
    return peer->failure == Failure::kLoading ||
           (!peer->answer && !view_.Suspects(id) && view_.Find(id)->linked);
  });
}

bool Participant::has_caught_up() const {
  const Answer* const primary = peers_.AnswerOf(view_.primary);
  return in_sync() || (primary != nullptr && primary->serving &&
                       primary->term == term_to_follow() && log_end_ >= primary->offset);
}

// A drop needs a majority, for which this node's seat may be indispensable. Without the drop, the
// primary also waits for sync-replica-timeout while this node saves its data.
bool Participant::IsNeeded() const {
  // Several heartbeats, by which the primary learns of the shutdown.
  constexpr Duration kLongestWait = Seconds(2);
  if (!has_record() || view_.is_primary() || view_.Suspects(view_.primary)) return false;
  const bool waited = leaving_since_ != kNever && now_ - leaving_since_ > kLongestWait;
  if (!hands_over_ && (waited || !data_.streaming)) return false;
  const PeerStates::Peer* const primary = peers_.Find(view_.primary);
  if (primary == nullptr) return true;
  if (!primary->answer) return false;
  const Record& own = *record();
  const bool settled = own.primary == view_.primary && !primary->answer->changing &&
                       primary->answer->record_term == own.term &&
                       primary->answer->record_version == own.version;
  return !settled || (in_sync() && std::ssize(own.copies) - 1 > options_.min_replicas);
}

// ---- Following ----

bool Participant::PrimaryNeedsSuccessor() const {
  const Answer* const primary = peers_.AnswerOf(view_.primary);
  if (primary == nullptr || !primary->needs_successor) return false;
  // One that still serves reads is replaced only by a node that is better off.
  return !primary->serving || (!data_.disk_error && !cut_off());
}

bool Participant::PrimaryIsCutOff() const {
  const Answer* const primary = peers_.AnswerOf(view_.primary);
  return primary != nullptr && primary->cut_off && !primary->serving;
}

bool Participant::PrimaryIsUnreachable() const {
  if (PrimaryLacksMode()) return false;
  const PeerStates::Peer* const primary = peers_.Find(view_.primary);
  if (primary == nullptr || primary->answer || primary->failure == Failure::kLoading ||
      primary->failure == Failure::kBusy)
    return false;
  // In a partial partition, the voters and the committee may never share this node's suspicion.
  return !view_.Suspects(view_.primary) ||
         (suspected_since_ != kNever && now_ - suspected_since_ > VotersTime(view_));
}

bool Participant::DefersToPrimary() const {
  const Answer* const primary = peers_.AnswerOf(view_.primary);
  return replaced_ || PrimaryIsUnverified() ||
         (primary != nullptr && primary->serving && cut_off());
}

uint64_t Participant::UnledMs(const Request& request, uint64_t term) {
  const auto [led, is_new] = led_at_.try_emplace(request.shard, now_);
  if (is_new) {
    std::erase_if(led_at_, [this](const auto& one) { return store_.Find(one.first) == nullptr; });
  }
  if (request.kind == Request::Kind::kLead && request.term == term && request.stalled == 0)
    led->second = now_;
  return static_cast<uint64_t>((now_ - led->second).ms());
}

bool Participant::PrimaryIsSilent() const {
  if (!PrimaryIsUnreachable()) return false;
  // Without enough replicas of its own, this node would stall too, and be replaced in turn.
  const auto may_follow = [this](const NodeView& node) {
    const Answer* const answer = peers_.AnswerOf(node.id);
    // A dropped member with an append-only file is preparing until it has a primary to follow.
    return answer != nullptr && answer->copy != 0 &&
           (answer->eligible || (answer->preparing && !answer->aof_fails && !answer->disk_error));
  };
  if (std::ranges::count_if(view_.nodes, may_follow) < options_.min_replicas) return false;
  const auto led = led_at_.find(view_.shard);
  if (led != led_at_.end() && now_ - led->second <= view_.node_timeout) return false;
  return IsMajority(record()->seats, [this](const Holder& one) {
    const Answer* const answer = peers_.AnswerOf(one.node);
    return one == seat() || (answer != nullptr && answer->seat == one.id &&
                             std::cmp_greater(answer->unled_ms, view_.node_timeout.ms()));
  });
}

// The longest log goes first, since the others can follow it without a full sync.
int64_t Participant::TakeoverRank() const {
  int64_t rank = 0;
  bool listed_earlier = true;
  for (const Holder& other : record()->copies) {
    listed_earlier = listed_earlier && other != copy();
    if (other.node == view_.myself || other.node == view_.primary) continue;
    const PeerStates::Peer* const peer = peers_.Find(other.node);
    const Answer* const answer = peers_.AnswerOf(other);
    if (peer == nullptr || (answer != nullptr && (calm_ || peer->asked_at < calm_until_))) {
      // Without offsets, the order of the set still has to break the tie.
      rank += listed_earlier ? 2 : 1;
    } else if (answer != nullptr && !answer->no_failover) {
      rank += answer->offset > log_end_ || (answer->offset == log_end_ && listed_earlier) ? 1 : 0;
    }
  }
  return rank;
}

// Gossip elects a successor when a primary fails. It does not when the primary is up but cannot
// serve, when too few voters are left, or when they have forgotten the primary.
void Participant::WatchPrimary() {
  constexpr Duration kRankDelay = Millis(300);
  // A primary that was cut off together with this replica needs so long to reconnect.
  constexpr Duration kReconnectTime = Seconds(2);
  constexpr int kMaxDoublings = 3;
  // A replica that can win no term would hand the shard back before later ranks have their turn.
  const bool able = may_stand() && view_.may_fail_over && (options_.eligible || in_sync()) &&
                    !view_.primary.empty() && !data_.leaving && !PrimaryIsUnverified();
  const bool suspects = view_.Suspects(view_.primary);
  suspected_since_ = suspects ? std::min(suspected_since_, now_) : kNever;
  const Duration patience = VotersTime(view_);
  const bool without_voters = view_.voters <= 2 || !view_.reaches_quorum ||
                              (suspects && now_ - suspected_since_ > patience);
  if (!able || !without_voters || !suspects) {
    election_.reset();
  } else if (!election_) {
    BeginElection(Request::Kind::kSuspect, entry()->term);
  }
  const bool down = election_ && election_->won();
  const bool at_once = down || PrimaryNeedsSuccessor();
  const bool cut = PrimaryIsCutOff() || PrimaryIsSilent();
  if (!able || (!at_once && !(cut && HearsMajority() && !cut_off()))) {
    takeover_at_ = first_takeover_at_ = kNever;
    return;
  }
  if (first_takeover_at_ == kNever)
    takeover_at_ = std::min(takeover_at_, at_once ? now_ : now_ + kReconnectTime);
  if (now_ < takeover_at_ + kRankDelay * TakeoverRank()) return;
  takeover_at_ = now_ + Seconds(int64_t{1} << std::min(takeovers_++, kMaxDoublings));
  host_.Mark(down ? RarePath::kSyncTakeoverByCommittee : RarePath::kSyncTakeoverFromLivePrimary);
  host_.Notice({DataEventType::kSyncTakeover, EventVariant(down)},
               down ? "Taking over: the committee finds the primary down"
                    : "Taking over from a primary that cannot serve");
  // Voters that answer may still be unable to vote, such as on full disks.
  first_takeover_at_ = std::min(first_takeover_at_, now_);
  host_.TakeOver(without_voters || now_ - first_takeover_at_ > patience);
}

}  // namespace gossamer::sync_replication
