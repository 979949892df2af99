#include "sim/check/protocol/safety/one_writer.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/cluster/state/state.h"
#include "sim/check/data/hazard_log.h"

namespace gossamer::sim {
namespace {

constexpr std::string_view kForcedPromotion = "FORCE or TAKEOVER";
constexpr std::string_view kWithoutLeases = "node without leases";

// Returns the shards that have a voter in `peers`, sorted.
std::vector<ShardId> VotingShards(const PeerTable& peers) {
  std::vector<ShardId> shards;
  for (const NodeKey key : peers.order()) {
    if (peers.IsVoting(key)) shards.push_back(peers.facts(key).shard_id);
  }
  std::sort(shards.begin(), shards.end());
  return shards;
}

}  // namespace

void OneWriter::Begin() {
  nodes_.assign(probe().node_count(), {});
  for (uint32_t i = 0; i < probe().node_count(); ++i) {
    const PeerTable* peers = probe().peers(NodeIndex{i});
    if (peers == nullptr) continue;
    nodes_[i].has_leases = probe().has_leases(NodeIndex{i});
    nodes_[i].voters = peers->voters().size;
    NoteVoters({}, NodeIndex{i});
  }
}

void OneWriter::OnRestart(Instant at, NodeIndex node, bool /*with_disk*/) {
  if (probe().peers(node) == nullptr) return;
  nodes_[node.value].has_leases = probe().has_leases(node);
  nodes_[node.value].may_have_forgotten = true;
  NoteVoters(at, node);
}

void OneWriter::NoteVoters(Instant at, NodeIndex node) {
  const PeerTable& peers = *probe().peers(node);
  Node& n = nodes_[node.value];
  if (std::exchange(n.voters, peers.voters().size) == n.voters) return;
  n.old_voters_until = at + std::max(probe().options(node).node_timeout, Seconds(1));
}

bool OneWriter::KnowsSuccessor(const Replacement& pair) const {
  const PeerTable& peers = *probe().peers(pair.predecessor);
  return std::ranges::any_of(peers.order(), [&](NodeKey key) {
    return key == pair.served_as &&
           peers.facts(key).shard_id == peers.facts(peers.myself()).shard_id;
  });
}

// Quorums of different shards need not meet. Which member of a shard votes does not matter.
bool OneWriter::VotersDiffer(const Replacement& pair) const {
  const PeerTable* old = probe().peers(pair.predecessor);
  const PeerTable* successor = probe().peers(pair.successor);
  return old != nullptr && successor != nullptr && VotingShards(*old) != VotingShards(*successor);
}

std::string_view OneWriter::ExemptionOf(Instant at, const Replacement& pair) const {
  using enum Hazard;
  if (pair.overridden) return kForcedPromotion;
  // The holder of a term uses no lease. It may run a write that it will never acknowledge.
  // A primary whose committee is out of reach acknowledges nothing, even with a lease.
  if (probe().holds_sync_term(pair.predecessor) || probe().holds_sync_term(pair.successor) ||
      !probe().sync_quorum(pair.predecessor).empty()) {
    return "synchronous shard";
  }
  const Node& old = nodes_[pair.predecessor.value];
  if (!old.has_leases) return kWithoutLeases;
  if (old.may_have_forgotten && !KnowsSuccessor(pair)) return "successor forgotten";
  // The voters that knew of the election are gone too, or they would have told the old primary.
  const PeerTable* const successor = probe().peers(pair.successor);
  if (old.has_forgotten && successor != nullptr && successor->myself() != pair.served_as)
    return ReasonOf(kBlankDisk);
  const bool leased = probe().lease_end(pair.predecessor) != kNever;
  const bool voters_changed =
      at < old.old_voters_until || at < nodes_[pair.successor.value].old_voters_until;
  if (leased && (voters_changed || pair.voters_differed || VotersDiffer(pair))) {
    return ReasonOf(kVotersChanged);
  }
  // Each of these can give both nodes a quorum, wherever it happens.
  return probe().hazards().ForNode({kVoterWithoutLeases, kTakeover, kOldVoter, kCorruptMessage},
                                   HazardLog::kAnyNode, at);
}

SlotSet OneWriter::Served(Instant at, NodeIndex node) const {
  const PeerTable* peers = probe().peers(node);
  if (peers == nullptr || !probe().state_ok(node) || at >= probe().lease_end(node)) return {};
  return peers->facts(peers->myself()).slots->set();
}

bool OneWriter::Judge(Instant at, Replacement* pair) {
  // What a node decides in a turn counts for clients when the turn is over.
  const Instant then = std::max(at, probe().busy_until(pair->successor));
  const SlotSet serves = pair->successor_left ? SlotSet{} : Served(then, pair->successor);
  pair->served |= serves;
  if (!serves.empty()) pair->served_as = probe().peers(pair->successor)->myself();
  const PeerTable* old = probe().peers(pair->predecessor);
  if (old == nullptr) return false;
  // A slot that it has given up may be moved back to it.
  pair->served &= old->facts(old->myself()).slots->set();
  SlotSet again = Served(then, pair->predecessor);
  again &= pair->served;
  if (again.empty()) return false;
  if (pair->counted) RetractPass();
  if (const std::string_view exemption = ExemptionOf(at, *pair); !exemption.empty()) {
    if (pair->counted) Exempt(at, pair->predecessor, exemption);
    return true;
  }
  const std::string predecessor = NodeText(pair->predecessor);
  const std::string successor = NodeText(pair->successor);
  SlotSet both = again;
  both &= serves;
  if (both.empty()) {
    Report(at, pair->predecessor,
           absl::StrCat(predecessor, " serves ", again.count(),
                        " slots again without an election, after ", successor,
                        " replaced it and served them"));
  } else {
    Report(at, pair->successor,
           absl::StrCat(successor, " serves ", both.count(), " slots for which ", predecessor,
                        ", which it replaced, still accepts writes"));
  }
  return true;
}

void OneWriter::NotePromotion(Instant at, NodeIndex node, NodeIndex predecessor) {
  const Node& n = nodes_[node.value];
  // It may have restarted as a replica, which is no event.
  std::erase_if(replacements_,
                [node](const Replacement& pair) { return pair.predecessor == node; });
  if (!n.has_leases) return Exempt(at, node, kWithoutLeases);
  if (n.by_force) return Exempt(at, node, kForcedPromotion);
  if (predecessor == NodeIndex{}) return Exempt(at, node, "no known predecessor");
  // The votes of such a voter do not bind it, even if it is upgraded later.
  const std::string_view unbound =
      probe().hazards().ForNode({Hazard::kVoterWithoutLeases}, HazardLog::kAnyNode, at);
  if (!unbound.empty()) return Exempt(at, node, unbound);
  Pass();
  std::vector<NodeIndex> replaced = {predecessor};
  // Of two siblings that were both elected, the later epoch replaces the other one.
  for (const Replacement& pair : replacements_) {
    const bool sibling = pair.predecessor == predecessor && !pair.successor_left;
    if (sibling && pair.successor != node) replaced.push_back(pair.successor);
  }
  for (const NodeIndex old : replaced) {
    const bool runs = probe().peers(old) != nullptr;
    const Epoch won =
        old != predecessor && runs ? probe().epochs(old).config : nodes_[old.value].reelected;
    const bool later = won > probe().epochs(node).config;
    Replacement pair = later ? Replacement{node, old} : Replacement{old, node};
    pair.voters_differed = VotersDiffer(pair);
    pair.counted = old == predecessor;
    replacements_.push_back(pair);
  }
}

// It replaces in turn each successor that is still a primary.
void OneWriter::NoteReelection(NodeIndex node) {
  std::erase_if(replacements_, [node](const Replacement& pair) {
    return pair.predecessor == node && pair.successor_left;
  });
  for (Replacement& pair : replacements_) {
    if (pair.predecessor != node) continue;
    const bool runs = probe().peers(pair.successor) != nullptr;
    if (runs && probe().epochs(pair.successor).config > probe().epochs(node).config) continue;
    std::swap(pair.predecessor, pair.successor);
    pair.served = {};
  }
}

// The quorum that allows a replaced primary a new epoch has its effect only when the two meet.
void OneWriter::NoteNewEpoch(Instant at, NodeIndex node, NodeKey subject) {
  for (Replacement& pair : replacements_) {
    if (pair.predecessor != node || probe().IndexOf(subject) != node) continue;
    pair.voters_differed |= at < nodes_[node.value].old_voters_until || VotersDiffer(pair);
  }
}

void OneWriter::ExcusePairsOf(NodeIndex node) {
  for (Replacement& pair : replacements_) {
    pair.overridden |= pair.predecessor == node || pair.successor == node;
  }
}

void OneWriter::OnEvent(Instant at, NodeIndex node, const Event& event) {
  Node& n = nodes_[node.value];
  switch (event.type) {
    case EventType::kManualFailoverStarted:
      n.forced = event.value != static_cast<int64_t>(ManualFailoverMode::kDefault);
      n.by_force = n.by_force || event.value == static_cast<int64_t>(ManualFailoverMode::kTakeover);
      if (n.forced && probe().IndexOf(event.subject) == node) ExcusePairsOf(node);
      return;
    case EventType::kReelected:
      n.reelected = event.epoch;
      NoteReelection(node);
      break;
    case EventType::kConfigEpochChanged:
      return NoteNewEpoch(at, node, event.subject);
    case EventType::kElectionStarted:
      n.by_force = n.forced && event.value != 0;
      return;
    case EventType::kNodeRemoved:
      n.may_have_forgotten = n.has_forgotten = true;
      return NoteVoters(at, node);
    case EventType::kSlotsChanged:
      return NoteVoters(at, node);
    case EventType::kPromoted:
      NotePromotion(at, node, probe().IndexOf(event.subject));
      break;
    case EventType::kBecameReplica:
      for (Replacement& pair : replacements_) pair.successor_left |= pair.successor == node;
      std::erase_if(replacements_, [node](const Replacement& pair) {
        return pair.predecessor == node || (pair.successor_left && pair.served.empty());
      });
      return;
    case EventType::kStateChanged:
      break;
    default:
      return;
  }
  JudgeAll(at, node);
}

void OneWriter::JudgeAll(Instant at, NodeIndex about) {
  for (Replacement& pair : replacements_) {
    const bool meant = about == NodeIndex{} || pair.predecessor == about || pair.successor == about;
    pair.settled = meant && Judge(at, &pair);
  }
  std::erase_if(replacements_, [](const Replacement& pair) { return pair.settled; });
}

void OneWriter::OnSecond(Instant at) { JudgeAll(at, NodeIndex{}); }

}  // namespace gossamer::sim
