#include "core/sync/roles/explain.h"

#include <algorithm>
#include <set>

#include "core/base/quoted_words.h"

namespace gossamer::sync_replication {
namespace {

std::string Committee(const ShardFacts& facts, const Record& own, const std::vector<Holder>& down) {
  if (down.empty()) return facts.Named(own.seats);
  return facts.Named(own.seats) +
         ". Seats that are down, lost or cannot save: " + facts.Named(down);
}

std::string ExplainSharedId(const ShardFacts& facts) {
  return "the primary " + facts.Named(facts.view.other_owner) +
         " owns other slots under the same shard ID. If this persists although all nodes run "
         "Gossamer, send CLUSTER BUMPEPOCH to the synchronous one of the two primaries";
}

std::string ExplainIncompleteData(const ShardFacts& facts, Obstacle obstacle) {
  if (facts.data.streaming) {
    if (!facts.options.eligible) return "this replica has sync-eligible no";
    return facts.preparing() ? "this replica has not joined the in-sync set yet: it is writing its "
                               "append-only file"
                             : "this replica has not joined the in-sync set yet";
  }
  const Answer* const primary = facts.peers.AnswerOf(facts.view.primary);
  if (primary != nullptr && primary->serving)
    return "this replica has not joined the in-sync set yet: it is syncing";
  const Answer* const holder = facts.peers.AnswerOf(facts.record()->primary);
  if (facts.view.is_primary() && !facts.view.owns_slots && holder != nullptr && holder->serving) {
    return "this node has the shard ID of the primary " + facts.Named(facts.record()->primary) +
           ". Make it a replica, or start a new shard with CLUSTER RESET HARD";
  }
  std::string lack = "this node may lack acknowledged writes, so it cannot take over. ";
  if (facts.restarted && facts.data.complete && facts.LacksCommitted() &&
      ContainsNode(facts.record()->copies, facts.view.myself))
    lack += "Its files were shortened or restored. ";
  const auto better = BetterCopy(facts);
  if (better && better->rank.in_sync)
    return lack + facts.Named(better->node) + " has a complete copy";
  if (const NodeView* const unranked = UnrankedMember(facts))
    return lack + facts.Named(unranked->id) + " runs but does not answer";
  if (better && facts.peers.AnswerOf(better->node) == nullptr)
    return lack + ForeignAdvice(facts, better->node);
  const std::string undecided = obstacle == Obstacle::kMaybeDropped
                                    ? "Seats that are down may show that it was never dropped: " +
                                          facts.Named(facts.peers.SeatsDown(*facts.record())) + ". "
                                    : "";
  return lack + undecided +
         "The last complete copies were on: " + facts.Named(facts.NewestRecord().copies) +
         ". If none can return with its data, send CLUSTER FAILOVER ACCEPT-LOSS to " +
         (better ? facts.Named(better->node) : "this node") +
         ", which has the most recent data of the nodes that answer";
}

std::string MissingOnLeader(const ShardFacts& facts, const Leader& leader) {
  const Record& own = leader.record();
  const Leader::Stall stall = leader.stall();
  if (!leader.confirmed() || stall == Leader::Stall::kNoMajority) {
    return "the record needs a majority of the committee: " +
           Committee(facts, own, leader.SeatsDown());
  }
  const std::vector<Holder> down = leader.SeatsDown();
  if (!HasMajority(own.seats, down.size())) {
    return "the committee has no majority, so the record cannot change and there can be no "
           "failover. Seats that are down or lost: " +
           facts.Named(down);
  }
  if (facts.owes_lease()) return "the read lease of the previous primary has not ended yet";
  if (stall == Leader::Stall::kMinReplicas || !leader.HasMinReplicas()) return kTooFewReplicas;
  if (own.release) {
    return "the shard " + own.release->target_shard + " has not said whether it has taken " +
           std::to_string(own.release->slots.count()) + " slots";
  }
  if (facts.SharesShardId()) return ExplainSharedId(facts);
  for (const NodeView& node : facts.view.nodes) {
    if (node.shard != facts.view.shard || !node.foreign || node.no_failover) continue;
    return "the member " + facts.Named(node.id) +
           " does not support this mode, and would lose writes if it were elected. Give it "
           "cluster-replica-no-failover yes";
  }
  if (own.copies.size() == 1) return "no replica is in sync, so there can be no failover";
  if (leader.Successors().empty()) {
    return "no in-sync replica would take over: each has cluster-replica-no-failover, cannot "
           "save its sync state file, or reaches no majority of the committee";
  }
  if (own.seats.size() < 3) return "failover needs a committee of three nodes";
  if (HasMajority(own.seats, down.size() + 1)) return "";
  return "the committee has no majority without this node, so there can be no failover. Seats that "
         "are down or lost: " +
         facts.Named(down);
}

}  // namespace

std::string Explain(const ShardFacts& facts, const Eligibility& eligibility) {
  using enum Obstacle;
  switch (eligibility.obstacle) {
    case kNone:
      break;
    case kStateFileFails:
      return "this node cannot save its sync state file; see the log";
    case kAofFails:
      return "this node cannot write its append-only file; see the log";
    case kSharedShardId:
      return ExplainSharedId(facts);
    case kNoRecord:
      return "sync-replication is set, but this node has no record of its shard. If the shard is "
             "changing to this mode, run CLUSTER SYNC ENABLE on its primary";
    case kOutsideSet:
    case kMaybeDropped:
      return ExplainIncompleteData(facts, eligibility.obstacle);
  }
  return "";
}

std::string ExplainTerm(const ShardFacts& facts, const Leader& leader) {
  const std::string missing = MissingOnLeader(facts, leader);
  const std::string failing = FailingReplica(facts);
  return missing + (missing.empty() || failing.empty() ? "" : "; ") + failing;
}

std::string ExplainElection(const ShardFacts& facts) {
  const Record& own = *facts.record();
  return "a new term needs a majority of the committee: " +
         Committee(facts, own, facts.peers.SeatsDown(own));
}

std::string ForeignAdvice(const ShardFacts& facts, const std::string& member) {
  return facts.Named(member) +
         " has more recent data, but does not support this mode. Restart this node from an RDB "
         "snapshot of that one, or stop that one to discard its data";
}

std::string FailingReplica(const ShardFacts& facts) {
  const NodeView* const failing = facts.view.FindSibling([&](const std::string& id) {
    const Answer* const answer = facts.peers.AnswerOf(id);
    return answer != nullptr && (answer->aof_fails || answer->disk_error);
  });
  if (failing == nullptr) return "";
  return "the replica " + facts.Named(failing->id) +
         (facts.peers.AnswerOf(failing->id)->aof_fails ? " cannot write its append-only file"
                                                       : kSnapshotFailed);
}

std::string ZoneWarning(const ShardFacts& facts, const Record& own) {
  std::set<std::string> zones;
  for (const NodeView& node : facts.view.nodes) zones.insert(node.zone);
  zones.erase("");
  if (zones.size() < 2) return "";
  for (const std::string& zone : zones) {
    const auto survives = [&](const Holder& holder) {
      const NodeView* const node = facts.view.Find(holder.node);
      return node != nullptr && node->zone != zone;
    };
    const bool has_copies =
        std::ranges::count_if(own.copies, survives) > facts.options.min_replicas;
    if (has_copies && IsMajority(own.seats, survives)) continue;
    return "the loss of zone " + QuoteWord(zone) + " would stop this shard: it would leave " +
           (has_copies ? "no majority of the committee" : "too few in-sync copies");
  }
  return "";
}

}  // namespace gossamer::sync_replication
