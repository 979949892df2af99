#include "sim/check/protocol/safety/quorum_fail.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/check/data/hazard_log.h"

namespace gossamer::sim {
namespace {

// Stands for a word that was never said.
constexpr Instant kNobody{-1};

}  // namespace

void QuorumFail::Begin() {
  voted_.assign(probe().node_count(), kNever);
  votes_.assign(probe().node_count(), false);
  size_.assign(probe().node_count(), UINT32_MAX);
  longest_timeout_ = probe().node_timeout();
}

void QuorumFail::Suspect(Instant at, NodeIndex node, NodeKey subject) {
  std::vector<Instant>& words = words_[subject.value];
  if (words.empty()) words.assign(probe().node_count(), kNobody);
  if (probe().peers(node) == nullptr || probe().epochs(node).is_primary) {
    begun_as_replica_.erase({subject.value, node});
  } else if (HadVote(at, node) && !HasReported(at, node, words[node.value])) {
    begun_as_replica_[{subject.value, node}] = at;
  }
  words[node.value] = kNever;
}

void QuorumFail::Trust(Instant at, NodeIndex node, NodeKey subject) {
  const auto words = words_.find(subject.value);
  if (words == words_.end()) return;
  Instant& until = words->second[node.value];
  until = std::min(until, at);
}

// A former primary that has just restarted takes itself for a voter for a moment. That gives its
// word no weight later.
void QuorumFail::NoteVote(Instant at, NodeIndex node, bool counts_later) {
  const PeerTable* peers = probe().peers(node);
  votes_[node.value] = peers != nullptr && peers->IsVoting(peers->myself());
  if (votes_[node.value] && counts_later) voted_[node.value] = at;
}

bool QuorumFail::HadVote(Instant at, NodeIndex node) const {
  if (votes_[node.value] && probe().peers(node) != nullptr) return true;
  return voted_[node.value] != kNever && at - voted_[node.value] <= validity();
}

bool QuorumFail::HasReported(Instant at, NodeIndex voter, Instant suspected_until) const {
  const bool recent = suspected_until == kNever ||
                      (suspected_until != kNobody && at - suspected_until <= validity());
  return recent && HadVote(at, voter);
}

bool QuorumFail::HasOnlyExpiredSuspicions(Instant at, NodeIndex node) const {
  const ClusterOptions& options = probe().options(node);
  Duration timeout = options.node_timeout;
  if (options.dead_node_timeout.us > 0) timeout = std::min(timeout, options.dead_node_timeout);
  // A new suspicion takes a whole timeout, on a clock that may be fast.
  return returned_.contains(node) && at - returned_.at(node) < timeout / 2;
}

// Every message with such a report also says that its sender is a replica.
bool QuorumFail::SuspectedOnlyAsReplica(NodeIndex node, NodeKey subject) const {
  const auto begun = begun_as_replica_.find({subject.value, node});
  return begun != begun_as_replica_.end() && !votes_[node.value] &&
         voted_[node.value] < begun->second;
}

bool QuorumFail::HasMigratedAll(NodeIndex node) const {
  return voted_[node.value] != kNever && probe().peers(node) != nullptr &&
         probe().epochs(node).is_primary;
}

std::string_view QuorumFail::ExemptionOf(Instant at, NodeIndex node, NodeKey subject,
                                         size_t missing) const {
  using enum Hazard;
  if (probe().has_other_rules(node)) return OtherRules(node);
  const HazardLog& hazards = probe().hazards();
  const std::string_view corrupt = hazards.ForNode({kCorruptMessage}, node.value, at);
  if (!corrupt.empty()) return corrupt;
  const PeerTable& peers = *probe().peers(node);
  for (const NodeKey key : peers.order()) {
    const NodeIndex voter = probe().IndexOf(key);
    if (!peers.IsVoting(key) || voter == NodeIndex{}) continue;
    const Instant suspected_until = words_.at(subject.value)[voter.value];
    if (HasReported(at, voter, suspected_until)) continue;
    // Valkey passes on the suspicions of nodes that it has only heard of.
    std::string_view reason = OtherRules(voter);
    // A primary that has dropped its slots stays a voter for the others until it is replaced.
    if (reason.empty() && suspected_until != kNobody && !HadVote(at, voter)) {
      reason = hazards.ForNode({kReset, kManualSlots, kCorruptMessage}, voter.value, {}, at);
      if (reason.empty() && HasMigratedAll(voter)) reason = "voter has migrated its last slot";
    }
    if (!reason.empty() && --missing == 0) return reason;
  }
  return {};
}

std::string_view QuorumFail::KnownBugOf(Instant at, NodeIndex node, NodeKey subject,
                                        size_t missing) const {
  const State* const s = probe().state(node);
  if (s == nullptr || !probe().runs_programs()) return {};
  if (HasOnlyExpiredSuspicions(at, node) && --missing == 0) return "saved_suspicion";
  // It may have stepped down in the same instant.
  const bool was_primary = s->i_am_primary() || restarted_primaries_.contains(node);
  if (was_primary && !s->health.safe_to_join) return "quorum_after_restart";
  const auto counts_without_slots = [&](NodeIndex other) {
    return probe().may_show_bug(node, "slotless_primary") &&
           std::ranges::any_of(s->peers.order(), [&](NodeKey key) {
             return s->peers.IsPrimary(key) && probe().IndexOf(key) == other;
           });
  };
  const std::vector<Instant>& until = words_.at(subject.value);
  for (uint32_t i = 0; i < until.size(); ++i) {
    const NodeIndex reporter{i};
    if (until[i] == kNobody) continue;
    const bool recent = until[i] == kNever || at - until[i] <= validity();
    if (voted_[i] == kNever && recent && counts_without_slots(reporter) && --missing == 0)
      return "slotless_primary";
    if (voted_[i] == kNever || reporter == node) continue;
    if (HasReported(at, reporter, until[i]) && !SuspectedOnlyAsReplica(reporter, subject)) continue;
    // Reports expire on the wall clock too.
    std::string_view bug = ClockStepBug(at, node);
    if (!votes_[i] && recent) bug = "former_voter";
    // Its own kernel has kept the report while the node was paused.
    if (const auto pause = pauses_.find(node); pause != pauses_.end() &&
                                               pause->second.second > at - validity() &&
                                               until[i] > pause->second.first)
      bug = "last_words";
    if (!bug.empty() && --missing == 0) return bug;
  }
  return {};
}

void QuorumFail::OnEvent(Instant at, NodeIndex node, const Event& event) {
  if (event.type == EventType::kPfailCleared || event.type == EventType::kFailCleared) {
    return Trust(at, node, event.subject);
  }
  if (event.type == EventType::kIdMismatch) mismatch_ = {node, event.subject, at};
  NoteVote(at, node, event.type == EventType::kPromoted);
  // Gossip about an unknown node brings its FAIL flag along, as a FAIL message would.
  const PeerTable* const peers = probe().peers(node);
  if (event.type == EventType::kNodeAdded && peers != nullptr && peers->Contains(event.subject) &&
      peers->Has(event.subject, flag::kFail)) {
    Suspect(at, node, event.subject);
  }
  if (event.type != EventType::kPfailSet && event.type != EventType::kFailSet) return;
  Suspect(at, node, event.subject);
  if (event.type != EventType::kFailSet || event.other.valid()) return;
  // Whoever finds another node where it was knows enough.
  const bool mismatched =
      mismatch_.from == node && mismatch_.subject == event.subject && mismatch_.at == at;
  const NodeIndex subject = probe().IndexOf(event.subject);
  if (subject == NodeIndex{} || mismatched) return;
  // A replica, too, keeps reports for twice its own timeout.
  longest_timeout_ = std::max(longest_timeout_, probe().options(node).node_timeout);
  const std::vector<Instant>& until = words_[event.subject.value];
  size_t words = 0;
  for (uint32_t i = 0; i < until.size(); ++i) {
    if (i == node.value && HasOnlyExpiredSuspicions(at, node)) continue;
    if (SuspectedOnlyAsReplica(NodeIndex{i}, event.subject)) continue;
    if (HasReported(at, NodeIndex{i}, until[i])) ++words;
  }
  // The node may have learned of another voter in the same turn.
  const uint32_t size = std::min(probe().size(node), size_[node.value]);
  const uint32_t quorum = size / 2 + 1;
  if (words >= quorum) return Pass();
  ReportUnless(ExemptionOf(at, node, event.subject, quorum - words), at, node,
               absl::StrCat(NodeText(node), " declared ", NodeText(subject), " FAIL when ", words,
                            " of ", size, " primaries had suspected it, not ", quorum),
               KnownBugOf(at, node, event.subject, quorum - words));
}

void QuorumFail::OnRestart(Instant at, NodeIndex node, bool /*with_disk*/) {
  for (auto& [subject, until] : words_) until[node.value] = std::min(until[node.value], at);
  if (voted_[node.value] < at - validity()) returned_[node] = at;
  NoteVote(at, node, false);
  // FAIL and PFAIL stand in nodes.conf.
  const PeerTable* peers = probe().peers(node);
  if (peers == nullptr) return;
  restarted_primaries_.erase(node);
  if (peers->IsPrimary(peers->myself())) restarted_primaries_.insert(node);
  // Counted here, because a server may not have counted them yet.
  const auto voters =
      std::ranges::count_if(peers->order(), [peers](NodeKey key) { return peers->IsVoting(key); });
  size_[node.value] = voters == 0 ? UINT32_MAX : static_cast<uint32_t>(voters);
  for (const NodeKey key : peers->order()) {
    if (peers->Has(key, flag::kPfail | flag::kFail)) Suspect(at, node, key);
  }
}

void QuorumFail::OnProcess(Instant at, NodeIndex node, ProcessChange change) {
  if (change == ProcessChange::kPaused) {
    pauses_[node] = {at, kNever};
  } else if (change == ProcessChange::kResumed) {
    pauses_[node].second = at;
  } else {
    // The buffered reports end with the process.
    pauses_.erase(node);
  }
}

void QuorumFail::OnSecond(Instant at) {
  for (uint32_t i = 0; i < voted_.size(); ++i) {
    const NodeIndex node{i};
    const PeerTable* peers = probe().live(node) ? probe().peers(node) : nullptr;
    size_[i] = peers == nullptr ? UINT32_MAX : probe().size(node);
    NoteVote(at, node, true);
    if (peers == nullptr || !peers->IsVoting(peers->myself())) continue;
    longest_timeout_ = std::max(longest_timeout_, probe().options(node).node_timeout);
  }
}

}  // namespace gossamer::sim
