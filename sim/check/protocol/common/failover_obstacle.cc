#include "sim/check/protocol/common/failover_obstacle.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/cluster/protocol/elections/fencing.h"
#include "core/cluster/state/state.h"
#include "sim/check/protocol/common/node_conditions.h"

namespace gossamer::sim {
namespace {

// The stages at which a failover can be stuck, from the first to the last.
enum class ObstacleStage : uint8_t {
  kForbidden,
  kUnfit,
  kForgotten,
  kNoQuorum,
  kNotFail,
  kElection
};

struct Obstacle {
  ObstacleStage stage = ObstacleStage::kForbidden;
  std::string text;
  // What follows "its replicas node 3 and node 4" if they share the obstacle; it may be empty.
  std::string_view shared = {};
};

// True for a member of a synchronous shard that reaches at most half of its committee.
bool LacksCommittee(const ClusterProbe& probe, const Reach& reach, NodeIndex member) {
  const std::vector<NodeIndex> seats = probe.sync_quorum(member);
  const auto reached = [&](NodeIndex seat) {
    return seat != NodeIndex{} && probe.live(seat) &&
           reach.ReachesClientPort(member.value, seat.value);
  };
  return !seats.empty() && 2 * std::ranges::count_if(seats, reached) <= std::ssize(seats);
}

// A Candidacy looks at one live replica and at the voters that it would have to ask.
class Candidacy {
 public:
  // REQUIRES: the replica runs and knows its primary.
  Candidacy(const ClusterProbe& probe, const Reach& reach, NodeIndex replica)
      : probe_(probe),
        s_(*probe.state(replica)),
        name_(NodeText(replica)),
        lacks_writes_(probe.lacks_writes(replica)),
        lacks_committee_(LacksCommittee(probe, reach, replica)),
        primary_(s_.my_primary()),
        needed_(s_.peers.voters().size / 2 + 1) {
    for (const NodeKey key : s_.peers.order()) {
      if (!s_.peers.IsVoting(key)) continue;
      NodeCondition condition = ConditionOf(probe, reach, replica, key);
      const NodeIndex node = BearerOf(probe, s_.peers, key);
      if (condition == NodeCondition::kFine && !probe.state(node)->i_am_voting()) {
        condition = NodeCondition::kNoSlots;
      }
      if (condition == NodeCondition::kFine) {
        voters_.push_back(node);
      } else if (key != primary_) {
        missing_.Add(condition, node);
      }
    }
  }

  Obstacle Automatic() const {
    const bool manual = s_.manual_failover.active() && s_.manual_failover.can_start;
    if (s_.options.replica_no_failover && !manual) {
      if (lacks_writes_ && lacks_committee_) {
        return {ObstacleStage::kForbidden,
                absl::StrCat("its replica ", name_, " cannot reach a majority of its committee"),
                "cannot reach a majority of their committee"};
      }
      if (lacks_writes_) {
        return {ObstacleStage::kForbidden,
                absl::StrCat("its replica ", name_, " has no complete copy of the data"),
                "have no complete copy of the data"};
      }
      return {ObstacleStage::kForbidden,
              absl::StrCat("its replica ", name_, " has cluster-replica-no-failover set"),
              "have cluster-replica-no-failover set"};
    }
    if (std::string text = Forgotten(); !text.empty()) {
      return {ObstacleStage::kForgotten, std::move(text)};
    }
    const bool failed = s_.peers.Has(primary_, flag::kFail);
    if (voters_.size() < needed_) {
      return {ObstacleStage::kNoQuorum,
              NoQuorum(failed || manual ? "elect a replica" : "mark it FAIL and elect a replica")};
    }
    if (!failed && !manual) return {ObstacleStage::kNotFail, NotFail()};
    if (Obstacle unfit = Unfit(); !manual && !unfit.text.empty()) return unfit;
    return {ObstacleStage::kElection, Votes(manual, "its replica " + name_)};
  }

  std::string Manual(NodeCondition primary) const {
    const ManualFailover& failover = s_.manual_failover;
    if (failover.can_start) {
      if (voters_.size() < needed_) return NoQuorum("elect it");
      return Votes(/*manual=*/true, name_);
    }
    const std::string name = PeerText(probe_, s_.peers, primary_);
    if (primary != NodeCondition::kFine) {
      ConditionList list;
      list.Add(primary, BearerOf(probe_, s_.peers, primary_));
      return "without FORCE or TAKEOVER the primary has to answer, but " + list.Text(name_);
    }
    if (failover.primary_offset < 0) {
      return absl::StrCat(name_, " has not received the replication offset of its primary ", name);
    }
    return absl::StrCat(name_, " has not caught up with its primary ", name,
                        s_.data.link_up ? "" : ", as the replication link is down");
  }

 private:
  template <class Predicate>
  std::vector<NodeIndex> VotersThat(Predicate predicate) const {
    std::vector<NodeIndex> found;
    for (const NodeIndex voter : voters_) {
      if (predicate(*probe_.state(voter))) found.push_back(voter);
    }
    return found;
  }

  // Says whether the other voters are too few.
  bool Blocks(const std::vector<NodeIndex>& voters) const {
    return !voters.empty() && voters_.size() - voters.size() < needed_;
  }

  bool Marks(const State& voter, uint16_t flags) const {
    return voter.peers.Contains(primary_) && voter.peers.Has(primary_, flags);
  }

  std::string Forgotten() const {
    if (!Blocks(VotersThat([&](const State& v) { return !v.peers.Contains(primary_); }))) return {};
    const std::string told = ToldToForgetText(probe_, s_.peers, primary_);
    if (told.empty()) return {};
    return absl::StrCat(told, " it, so its replica ", name_, " cannot be elected");
  }

  std::string NoQuorum(const char* purpose) const {
    const size_t left = voters_.size();
    const std::string text =
        absl::StrCat("too few voting primaries are left to ", purpose, ": ", left, " of ",
                     s_.peers.voters().size, ", ", needed_, " needed");
    return absl::StrCat(text, " (",
                        missing_.empty() ? "only primaries with slots vote" : missing_.Text(name_),
                        ")");
  }

  std::string NotFail() const {
    // A node without an address is neither pinged nor mentioned in gossip.
    const auto blind = VotersThat(
        [&](const State& v) { return Marks(v, flag::kNoAddr) && !Marks(v, flag::kFail); });
    if (Blocks(blind)) {
      return "the other nodes flag its old ID as noaddr and never mark it FAIL, so no replica "
             "starts an election";
    }
    const size_t failed = VotersThat([&](const State& v) { return Marks(v, flag::kFail); }).size();
    if (failed > 0) {
      return absl::StrCat("its replica ", name_, " has not marked it FAIL, although ", failed,
                          " of ", s_.peers.voters().size, " voting primaries did");
    }
    const size_t suspecting =
        VotersThat([&](const State& v) { return Marks(v, flag::kPfail); }).size();
    if (suspecting >= needed_) {
      return "it is not marked FAIL yet: a majority of the voting primaries suspects it, but none "
             "has received enough failure reports";
    }
    return absl::StrCat("it is not marked FAIL yet: ", suspecting, " of ", s_.peers.voters().size,
                        " voting primaries suspect it, ", needed_, " needed");
  }

  Obstacle Unfit() const {
    if (s_.election.reason == CantFailover::kNewToPrimary) {
      return {
          ObstacleStage::kUnfit,
          absl::StrCat("its replica ", name_, " is new to the shard and may not be elected, as ",
                       "the primary has never asked it for a lease")};
    }
    if (s_.election.reason == CantFailover::kNoData) {
      return {ObstacleStage::kUnfit,
              absl::StrCat("its replica ", name_,
                           " has no data, and has cluster-replica-no-failover if-empty"),
              "have no data, and have cluster-replica-no-failover if-empty"};
    }
    if (s_.election.reason != CantFailover::kDataAge) return {};
    if (s_.data.data_fresh.us < kLongAgo / 2) {
      return {
          ObstacleStage::kUnfit,
          absl::StrCat("its replica ", name_, " may not be elected, as it has not synchronized ",
                       "since it started or became a replica"),
          "may not be elected, as they have not synchronized since they started or became "
          "replicas"};
    }
    const std::string text = absl::StrCat("the data of its replica ", name_,
                                          " is too old for cluster-replica-validity-factor");
    if (!s_.election.request) {
      return {ObstacleStage::kUnfit, text,
              "have data that is too old for cluster-replica-validity-factor"};
    }
    // The data may only have grown old because the elections failed.
    return {ObstacleStage::kUnfit,
            absl::StrCat(text, ", after its last election got ", s_.election.votes, " of the ",
                         needed_, " votes that it needed")};
  }

  // Says whether the voter knows a newer owner of one of the slots that the request claims.
  bool KnowsNewerOwner(const State& voter) const {
    const PeerFacts& claim = s_.peers.facts(primary_);
    if (voter.peers.Contains(primary_) && voter.peers.facts(primary_).slots == claim.slots) {
      return voter.peers.facts(primary_).config_epoch > claim.config_epoch;
    }
    bool newer = false;
    voter.slots.ForEachOwner(claim.slots->set(), [&](SlotRange /*range*/, NodeKey owner) {
      newer =
          newer || (owner.valid() && voter.peers.facts(owner).config_epoch > claim.config_epoch);
    });
    return newer;
  }

  // Returns why the voter would not vote, in words that follow "because", or null.
  const char* Objection(const State& voter, bool manual) const {
    if (voter.rules.safe_to_join_votes && !voter.health.safe_to_join) return "of a recent restart";
    if (!voter.peers.Contains(primary_)) return "the primary is unknown there";
    if (voter.peers.facts(s_.myself).replicaof != primary_) {
      return "it is not known there as a replica of that primary";
    }
    const bool forced = manual || (s_.election.plan && s_.election.plan->best_ranked);
    if (!forced && !Marks(voter, flag::kFail)) return "the primary is not marked FAIL there";
    if (FenceAgainst(voter, voter.myself, s_.myself))
      return "an undecided election fences the voter";
    if (KnowsNewerOwner(voter)) return "its slots have an owner with a newer config epoch there";
    if ((voter.todo & todo::kRetrySave) != 0) return "nodes.conf cannot be saved there";
    return nullptr;
  }

  std::string Votes(bool manual, const std::string& candidate) const {
    if (s_.peers.slot_count(primary_) == 0 && !s_.rules.empty_shards_fail_over) {
      return candidate + " starts no election, as the primary has no slots in its view";
    }
    std::map<std::string, std::vector<NodeIndex>> objections;
    size_t willing = 0;
    for (const NodeIndex voter : voters_) {
      const char* objection = Objection(*probe_.state(voter), manual);
      if (objection == nullptr) {
        ++willing;
      } else {
        objections[objection].push_back(voter);
      }
    }
    if (willing >= needed_) return Progress(candidate);
    const auto most = std::max_element(
        objections.begin(), objections.end(),
        [](const auto& a, const auto& b) { return a.second.size() < b.second.size(); });
    return absl::StrCat(candidate, " cannot get the ", needed_,
                        " votes that it needs: ", NodeListText(most->second),
                        " will not vote because ", most->first);
  }

  std::string Progress(const std::string& candidate) const {
    const Election& e = s_.election;
    if (!e.request) return candidate + " is waiting for its election delay to pass";
    if ((s_.todo & todo::kRetrySave) != 0) {
      return candidate + " cannot ask for votes, as it cannot save nodes.conf";
    }
    const std::string votes = absl::StrCat(e.votes, " of the ", needed_, " votes that it needs");
    if (e.reason == CantFailover::kExpired) {
      return absl::StrCat("the last election of ", candidate, " expired with ", votes,
                          ", and the next one has not started yet");
    }
    return absl::StrCat(candidate, " is in an election and has ", votes);
  }

  const ClusterProbe& probe_;
  const State& s_;
  std::string name_;
  const bool lacks_writes_;
  const bool lacks_committee_;
  NodeKey primary_;
  size_t needed_;
  std::vector<NodeIndex> voters_;  // those that could answer the replica
  ConditionList missing_;          // the other voters, without the primary itself
};

// Returns the condition of a node that `view` lists as a replica, and that cannot be elected.
NodeCondition AbsenceOf(const ClusterProbe& probe, NodeKey replica) {
  const NodeIndex node = probe.IndexOf(replica);
  if (node == NodeIndex{}) return NodeCondition::kNewId;
  if (probe.peers(node) == nullptr) return NodeCondition::kDown;
  return probe.live(node) ? NodeCondition::kNoLongerReplica : NodeCondition::kPaused;
}

}  // namespace

std::string FailoverObstacle(const ClusterProbe& probe, const Reach& reach, const PeerTable& view,
                             NodeKey primary) {
  std::vector<NodeIndex> candidates;
  std::vector<Obstacle> obstacles;
  for (uint32_t i = 0; i < probe.node_count(); ++i) {
    const NodeIndex node{i};
    const State* s = probe.live(node) ? probe.state(node) : nullptr;
    if (s == nullptr || !s->i_am_replica() || s->my_primary() != primary) continue;
    candidates.push_back(node);
    obstacles.push_back(Candidacy(probe, reach, node).Automatic());
  }
  ConditionList absent;
  view.ForEachReplica(primary, [&](NodeKey replica) {
    const NodeIndex node = BearerOf(probe, view, replica);
    if (std::find(candidates.begin(), candidates.end(), node) != candidates.end()) return;
    absent.Add(AbsenceOf(probe, replica), node);
  });
  if (obstacles.empty()) {
    return absent.empty() ? "it has no replica"
                          : "none of its replicas is available (" + absent.Text("it") + ")";
  }
  const auto by_stage = [](const Obstacle& a, const Obstacle& b) { return a.stage < b.stage; };
  const Obstacle& best = *std::max_element(obstacles.begin(), obstacles.end(), by_stage);
  if (best.stage > ObstacleStage::kUnfit) return best.text;
  // What concerns only one replica does not explain the others.
  std::vector<std::string> parts;
  parts.reserve(obstacles.size() + 1);
  const auto same = [&](const Obstacle& obstacle) { return obstacle.shared == best.shared; };
  if (obstacles.size() > 1 && !best.shared.empty() && std::ranges::all_of(obstacles, same)) {
    parts.push_back("its replicas " + NodeListText(candidates) + " " + std::string(best.shared));
  } else {
    for (const Obstacle& obstacle : obstacles) parts.push_back(obstacle.text);
  }
  if (!absent.empty()) parts.push_back("of its other replicas " + absent.Text("it"));
  return absl::StrJoin(parts, ", and ");
}

std::string ManualFailoverObstacle(const ClusterProbe& probe, const Reach& reach,
                                   NodeIndex replica) {
  const NodeKey primary = probe.state(replica)->my_primary();
  if (!primary.valid()) return NodeText(replica) + " does not know its primary";
  if (!probe.live(replica)) return NodeText(replica) + " is paused";
  return Candidacy(probe, reach, replica).Manual(ConditionOf(probe, reach, replica, primary));
}

}  // namespace gossamer::sim
