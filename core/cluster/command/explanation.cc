#include "core/cluster/command/explanation.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/cluster/protocol/cron.h"
#include "core/cluster/protocol/elections/candidacy.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/protocol/elections/reelection.h"
#include "core/cluster/protocol/failure_detector.h"
#include "core/cluster/protocol/lease.h"
#include "core/cluster/protocol/succession.h"

namespace gossamer {
namespace {

// Where all peers are explained, lists of names end after so many.
constexpr size_t kNamesListed = 5;

std::string SpanText(int64_t ms) {
  return absl::StrCat(std::max<int64_t>(ms, 0) / 1000, ".", std::max<int64_t>(ms, 0) / 100 % 10,
                      " s");
}

class Explainer {
 public:
  Explainer(const State& s, MonoMs now, const NameInLog& name, size_t names_listed)
      : s_(s),
        peers_(s.peers),
        reports_(s.reports),
        now_(now),
        name_(name),
        names_listed_(names_listed) {}

  std::string Everything() {
    Line("This node is ", name_(s_.myself), ", ", Role(s_.myself), ".");
    ClusterState();
    Disk();
    if (s_.i_am_primary()) Lease();
    FencedVoters();
    if (s_.data_check) DataCheckStage();
    if (s_.i_am_replica()) Line("  ", Failover());
    std::vector<NodeKey> missed;
    for (const NodeKey node : peers_.order()) {
      if (node != s_.myself && IsMissed(node)) missed.push_back(node);
    }
    for (const NodeKey node : ByName(missed)) Peer(node);
    Line("Peers that are neither silent nor reported: ", peers_.size() - 1 - missed.size(), " of ",
         peers_.size() - 1, ".");
    return text_;
  }

  const std::string& Peer(NodeKey node) {
    Line(name_(node), " is ", Role(node), ".");
    Silence(node);
    LastGrant(node);
    if (!peers_.Has(node, flag::kFail)) {
      Reports(node);
      return text_;
    }
    const MonoMs since = peers_.moment(node, Moment::kFail);
    Line("  ", since == kLongAgo ? "It is FAIL" : "It has been FAIL for " + SpanText(now_ - since),
         ".");
    if (peers_.IsVoting(node)) Heirs(node);
    return text_;
  }

 private:
  template <class... Parts>
  void Line(const Parts&... parts) {
    absl::StrAppend(&text_, parts..., "\n");
  }

  std::vector<NodeKey> ByName(std::vector<NodeKey> nodes) const {
    std::ranges::sort(nodes,
                      [this](NodeKey a, NodeKey b) { return peers_.name(a) < peers_.name(b); });
    return nodes;
  }

  std::string Names(const std::vector<NodeKey>& nodes) const {
    std::vector<std::string> names;
    for (const NodeKey node : ByName(nodes)) {
      if (names.size() < names_listed_) names.push_back(name_(node));
    }
    const size_t more = nodes.size() - names.size();
    return absl::StrJoin(names, ", ") + (more == 0 ? "" : absl::StrCat(" and ", more, " more"));
  }

  std::string Role(NodeKey node) const {
    if (peers_.Has(node, flag::kHandshake)) return "in a handshake";
    if (!peers_.IsReplica(node))
      return absl::StrCat("a primary with ", peers_.slot_count(node), " slots");
    const NodeKey primary = peers_.facts(node).replicaof;
    return "a replica of " + (primary.valid() ? name_(primary) : "an unknown node");
  }

  bool IsMissed(NodeKey node) {
    const bool late = peers_.PingPending(node) && now_ - peers_.ping_sent_ms(node) > kCronPeriodMs;
    return late || peers_.Refuses(node) || peers_.Has(node, flag::kPfail | flag::kFail) ||
           reports_.Count(node, now_) > 0;
  }

  void Disk() {
    constexpr int64_t kSlowSaveMs = 1000;
    const Saves& saves = s_.saves;
    const bool fails = saves.failing_since != kLongAgo;
    if (!fails && !saves.IsStalled(now_, kSlowSaveMs)) return;
    Line("  Saving nodes.conf has ", fails ? "failed" : "stalled", " for ",
         SpanText(now_ - (fails ? saves.failing_since : saves.pending_since)),
         fails && s_.options.best_effort_saves ? ", so a restart would lose its votes and claims."
                                               : ", so it cannot vote, be elected or gain slots.");
  }

  void ClusterState() {
    const Health& h = s_.health;
    Line("  Its cluster state is ", h.ok ? "ok" : "fail", ". It reaches ", h.reachable, " of ",
         h.size, " voting primaries; a quorum is ", s_.quorum(), ".");
    if (s_.slots.assigned() != kSlots)
      Line("  Unassigned slots: ", kSlots - s_.slots.assigned(), ".");
    if (h.failed_owner) Line("  Slot owners marked FAIL: ", peers_.voters().failed_owners, ".");
    const bool covered =
        !s_.options.require_full_coverage || (s_.slots.assigned() == kSlots && !h.failed_owner);
    if (!h.ok && covered && h.reachable >= s_.quorum() && HoldsLease(s_, now_) && !s_.data_check) {
      Line(
          "  It has just started or left a minority partition, and waits for updates before it "
          "serves.");
    }
  }

  void Lease() {
    const Leases& leases = s_.leases;
    if (leases.epoch_request) Line("  It will take a new config epoch once a quorum has answered.");
    if (leases.resumption)
      Line("  It has abandoned a manual failover and is checking whether its replica won.");
    if (!leases.needed) return;
    if (s_.holds_sync_term()) {
      Line("  It needs no lease, as it holds a term of synchronous replication.");
    } else if (now_ < leases.begin) {
      Line("  It is waiting for the previous primary's lease to expire, at most ",
           SpanText(leases.begin - now_), " more.");
    } else if (now_ < leases.end) {
      Line("  Its lease lasts ", SpanText(leases.end - now_), " more.");
    } else {
      Line("  It has no lease: neither its whole shard nor a quorum of primaries has granted one.");
    }
  }

  void FencedVoters() {
    std::vector<NodeKey> others;
    for (const NodeKey node : peers_.order()) {
      if (peers_.Has(node, flag::kPfail | flag::kFail)) continue;
      if (node != s_.myself && peers_.IsVoting(node) && IsFenced(s_, node)) others.push_back(node);
    }
    if (!others.empty()) {
      Line("  Fenced by an undecided election, so their votes and grants do not count: ",
           Names(others), ". Run CLUSTER EXPLAIN there.");
    }
    if (!s_.i_am_voting()) return;
    if (const std::optional<Fence> fence = FenceAgainst(s_, s_.myself)) {
      const NodeKey candidate = CandidateOf(s_, *fence);
      Line("  It is fenced: ", candidate.valid() ? name_(candidate) : "an unknown node",
           " may have won epoch ", fence->epoch.value, ". It needs that node's answer, or ",
           "re-election by ", VotesForReelection(s_), " other primaries.");
    } else if (IsProvisionalVoter(s_)) {
      Line("  Its votes were not binding, so the previous primary may still be serving. It needs ",
           "answers from its whole shard or from ", s_.quorum(), " other primaries.");
    } else {
      return;
    }
    Line("  If no other member of its shard is serving, CLUSTER FAILOVER TAKEOVER on this node ",
         "ends the wait.");
  }

  void DataCheckStage() {
    const DataCheck& check = *s_.data_check;
    const auto silent = std::ranges::find(check.replicas, false, &DataCheck::Replica::heard);
    if (!check.chosen.valid() && silent != check.replicas.end() &&
        s_.options.awaits_replicas_endlessly()) {
      Line("  It has restarted, and waits for its replica ", name_(silent->node),
           ", which may have newer data.");
      return Line(
          "  If that cannot return, CLUSTER FAILOVER ACCEPT-LOSS on this node ends the wait.");
    }
    if (!check.chosen.valid()) {
      return Line(
          "  It has restarted and is checking whether a replica has newer data, for at most ",
          SpanText(check.deadline - now_), " more.");
    }
    if (check.stage == DataCheck::Stage::kAsking) {
      return Line("  Its replica ", name_(check.chosen),
                  " has newer data, and takes over only after CLUSTER FAILOVER FORCE.");
    }
    Line("  Its replica ", name_(check.chosen), " has newer data, ",
         check.stage == DataCheck::Stage::kCopying ? "which it is copying."
                                                   : "and has been asked to take over.");
  }

  std::string PromotionRisk() const {
    return s_.data.has_keys && s_.data.repl_offset > 0
               ? "The writes that it lacks are then lost, even if the primary returns."
               : "It has no keys of this shard, so that erases those of the primary when it "
                 "returns.";
  }

  std::string AdviceWithoutQuorum(NodeKey primary) const {
    if (!peers_.Has(primary, flag::kPfail) || peers_.voters().reachable >= s_.quorum()) return "";
    return " It reaches too few primaries for that. If no other member of its shard is serving, "
           "CLUSTER FAILOVER TAKEOVER promotes it. " +
           PromotionRisk();
  }

  std::string DataAge() const {
    return absl::StrCat(
        "No failover: its data is too old for cluster-replica-validity-factor",
        s_.data.has_synced() ? "" : ", as it has not synced since it started or became a replica",
        ". Bring back the primary if possible. CLUSTER FAILOVER FORCE promotes this node with the "
        "data that it has. If it gets too few "
        "votes and no other member of its shard is serving, CLUSTER FAILOVER TAKEOVER does. ",
        PromotionRisk());
  }

  std::string Failover() const {
    const Election& e = s_.election;
    const NodeKey primary = s_.my_primary();
    if (!primary.valid()) return "No failover: it does not know its primary.";
    if (s_.manual_failover.active()) {
      const bool caught_up = s_.manual_failover.primary_offset == s_.data.repl_offset;
      if (!s_.manual_failover.can_start && (s_.manual_failover.deferred || caught_up))
        return "A manual failover is waiting until enough primaries respond for it to finish.";
      if (!s_.manual_failover.can_start)
        return "A manual failover is waiting for the primary's last writes.";
    } else if (!peers_.Has(primary, flag::kFail)) {
      return absl::StrCat("No failover: its primary is not FAIL.", AdviceWithoutQuorum(primary));
    } else if (s_.options.replica_no_failover) {
      return "No failover: cluster-replica-no-failover is set, or it has no complete data or "
             "cannot reach its sync committee.";
    }
    if (e.reason == CantFailover::kDataAge) return DataAge();
    if (e.reason == CantFailover::kNoData)
      return "No failover: it has no data yet, and cluster-replica-no-failover is if-empty.";
    if (e.reason == CantFailover::kNewToPrimary)
      return "No failover: its primary has never asked it for a lease, and may not know it.";
    if (!e.plan && e.reason == CantFailover::kWaitingVotes)
      return "No failover: it reaches too few primaries to win an election.";
    if (!e.plan) return "No election is scheduled yet.";
    if (!e.request) {
      return absl::StrCat("It will request votes in ", SpanText(e.plan->at - now_),
                          "; it is ranked behind ", e.plan->rank, " replicas of its shard and ",
                          e.plan->failed_primary_rank, " other shards.");
    }
    const auto void_votes =
        std::ranges::count_if(e.voters, [this](NodeKey voter) { return !VoteCounts(s_, voter); });
    return absl::StrCat(
        "It requested votes ", SpanText(now_ - e.request->at), " ago, in epoch ", e.epoch.value,
        ", and has ", e.votes - void_votes, " of ", s_.quorum(),
        e.reason == CantFailover::kExpired ? ". It will retry within four node timeouts." : ".");
  }

  void Silence(NodeKey node) {
    const MonoMs heard = peers_.data_received_ms(node);
    Line(heard == kLongAgo ? "  No message has been received from it"
                           : "  Its last message arrived " + SpanText(now_ - heard) + " ago",
         peers_.Refuses(node) ? "; its machine refuses connections." : ".");
    if (!peers_.PingPending(node) || peers_.Has(node, flag::kFail)) return;
    const MonoMs asked = peers_.ping_sent_ms(node);
    const int64_t left_ms = std::max(asked, heard) + TimeoutOfMs(s_, node) - now_;
    Line("  A ping has been unanswered for ", SpanText(now_ - asked),
         ", and the node is suspected ",
         peers_.Has(node, flag::kPfail) ? "(PFAIL)" : "in " + SpanText(left_ms), ".");
  }

  void LastGrant(NodeKey node) {
    const auto found = s_.leases.grants.find(peers_.facts(node).shard_id);
    if (found == s_.leases.grants.end()) return;
    const Grant& grant = found->second;
    if (grant.holder != node || grant.until <= now_) return;
    Line("  This node has granted it a lease for at most ", SpanText(grant.until - now_), " more.");
  }

  void Reports(NodeKey node) {
    std::vector<bool> reported(peers_.row_count());
    reports_.ForEachReporter(node, now_, [&](NodeKey voter) { reported[voter.value] = true; });
    reported[s_.myself.value] = peers_.Has(node, flag::kPfail);
    std::vector<NodeKey> reporters;
    std::vector<NodeKey> others;
    for (const NodeKey voter : peers_.order()) {
      if (peers_.IsVoting(voter) && voter != node)
        (reported[voter.value] ? reporters : others).push_back(voter);
    }
    if (reporters.empty())
      return Line("  No voting primary reports it; FAIL requires ", s_.quorum(), ".");
    Line("  Reported by ", Names(reporters), ".");
    if (reporters.size() >= s_.quorum())
      return Line("  That is a quorum, but FAIL also requires this node's own suspicion.");
    Line("  FAIL lacks ", s_.quorum() - reporters.size(), " of ", s_.quorum(), " reports",
         others.empty() ? ", and there is no other voting primary"
                        : "; no report from " + Names(others),
         ".");
  }

  void Heirs(NodeKey primary) {
    std::vector<NodeKey> replicas;
    peers_.ForEachReplica(primary, [&](NodeKey replica) { replicas.push_back(replica); });
    if (replicas.empty()) Line("  No failover: it has no replica.");
    for (const NodeKey replica : ByName(replicas)) {
      Line("  Its replica ", name_(replica),
           peers_.Has(replica, flag::kPfail | flag::kFail) ? " is failing, too."
           : peers_.Has(replica, flag::kNoFailover)
               ? " has the nofailover flag."
               : " may take over; run CLUSTER EXPLAIN there to see what it is waiting for.");
    }
  }

  const State& s_;
  const PeerTable& peers_;
  FailureReports reports_;  // a copy, as counting drops old ones
  MonoMs now_;
  const NameInLog& name_;
  size_t names_listed_;
  std::string text_;
};

}  // namespace

std::string Explanation(const State& s, Instant now, NodeKey about, const NameInLog& name) {
  const MonoMs ms = now.us / 1000;
  if (!about.valid() || about == s.myself) return Explainer(s, ms, name, kNamesListed).Everything();
  return Explainer(s, ms, name, s.peers.size()).Peer(about);
}

}  // namespace gossamer
