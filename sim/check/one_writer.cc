#include "sim/check/one_writer.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

namespace gossamer::sim {

void OneWriter::Begin() {
  timeout_ = probe().node_timeout();
  promoted_.assign(probe().node_count(), kNever);
  doubts_.assign(probe().node_count(), {});
  ordered_.assign(probe().node_count(), false);
  shards_.assign(probe().node_count(), {});
  for (uint32_t i = 0; i < probe().node_count(); ++i) {
    CheckPremises(NodeIndex{i});
    const PeerTable* peers = probe().peers(NodeIndex{i});
    if (peers != nullptr) shards_[i] = peers->facts(peers->myself()).shard_id;
  }
}

void OneWriter::CheckPremises(NodeIndex node) {
  if (probe().peers(node) == nullptr) return;
  promised_ &= probe().has_leases(node) && probe().options(node).node_timeout == timeout_;
}

void OneWriter::OnIncident(Instant /*at*/, const Incident& incident) {
  promised_ &= !incident.item->config.contains("cluster-node-timeout");
}

void OneWriter::OnRestart(Instant /*at*/, NodeIndex node, bool /*with_disk*/) {
  CheckPremises(node);
}

bool OneWriter::KnowsAsHeir(NodeIndex primary, NodeIndex heir) const {
  const PeerTable* peers = probe().peers(primary);
  const NodeKey key = probe().peers(heir)->myself();
  return peers->Contains(key) &&
         peers->facts(key).shard_id == peers->facts(peers->myself()).shard_id;
}

// Quorums of different voters need not meet.
bool OneWriter::VotersDiffer(const Replacement& pair) const {
  const PeerTable* old = probe().peers(pair.predecessor);
  const PeerTable& heir = *probe().peers(pair.successor);
  return old != nullptr && std::ranges::any_of(heir.order(), [&](NodeKey key) {
           const bool votes = old->Contains(key) && old->IsVoting(key);
           return key != heir.myself() && key != old->myself() && heir.IsVoting(key) != votes;
         });
}

SlotSet OneWriter::Served(Instant at, NodeIndex node) const {
  const PeerTable* peers = probe().peers(node);
  if (peers == nullptr || !probe().state_ok(node) || at >= probe().lease_end(node)) return {};
  return peers->facts(peers->myself()).slots->set();
}

bool OneWriter::Overlaps(Instant at, const Replacement& pair) {
  if (!promised_ || probe().peers(pair.predecessor) == nullptr) return false;
  // What a node decides in a turn counts for clients when the turn is over.
  const Instant then = std::max(at, probe().busy_until(pair.successor));
  SlotSet both = Served(then, pair.predecessor);
  both &= Served(then, pair.successor);
  if (both.empty() || !KnowsAsHeir(pair.predecessor, pair.successor)) return false;
  const bool leased = probe().lease_end(pair.predecessor) != kNever;
  const Doubt& doubt = doubts_[pair.predecessor.value];
  const bool in_doubt = then >= doubt.from && at <= doubt.to;
  if (leased && (in_doubt || pair.voters_differed || VotersDiffer(pair))) return false;
  Report(at, pair.successor,
         absl::StrCat(NodeText(pair.successor), " serves ", both.count(), " slots for which ",
                      NodeText(pair.predecessor), ", which it replaced, still accepts writes"));
  return true;
}

// A promoted voter answers for what its predecessor has granted until then, and for nothing later.
void OneWriter::NoteNewVoter(Instant at, NodeIndex node, NodeIndex voter) {
  const Instant promoted = voter == NodeIndex{} ? kNever : promoted_[voter.value];
  AddDoubt(at, node, promoted == kNever ? at : promoted + timeout_ * 9 / 10);
}

// The lease that a primary has from its shard needed no word of a replica that was not in it.
void OneWriter::NoteReplica(Instant at, NodeIndex node, NodeIndex replica) {
  const PeerTable* peers = probe().peers(node);
  if (replica == NodeIndex{} || peers == nullptr) return;
  const ShardId& shard = peers->facts(peers->myself()).shard_id;
  if (std::exchange(shards_[replica.value], shard) != shard) AddDoubt(at, node, at);
}

void OneWriter::AddDoubt(Instant at, NodeIndex node, Instant from) {
  Doubt& doubt = doubts_[node.value];
  doubt = {at <= doubt.to ? std::min(doubt.from, from) : from, at + timeout_};
}

void OneWriter::OnEvent(Instant at, NodeIndex node, const Event& event) {
  if (event.type == EventType::kPromoted) promoted_[node.value] = at;
  if (event.type == EventType::kSlotsChanged && probe().IndexOf(event.subject) != node) {
    NoteNewVoter(at, node, probe().IndexOf(event.subject));
  }
  if (event.type == EventType::kRoleChanged && probe().IndexOf(event.other) == node) {
    NoteReplica(at, node, probe().IndexOf(event.subject));
  }
  if (event.type == EventType::kElectionStarted) ordered_[node.value] = event.value != 0;
  const bool won = event.type == EventType::kElectionWon && !ordered_[node.value];
  if (won && probe().IndexOf(event.subject) != NodeIndex{}) {
    replacements_.push_back({probe().IndexOf(event.subject), node});
    replacements_.back().voters_differed = VotersDiffer(replacements_.back());
  }
  const bool demoted = event.type == EventType::kBecameReplica;
  if (!won && !demoted && event.type != EventType::kStateChanged) return;
  std::erase_if(replacements_, [&](const Replacement& pair) {
    return (pair.predecessor == node || pair.successor == node) && (demoted || Overlaps(at, pair));
  });
}

void OneWriter::OnSecond(Instant at) {
  std::erase_if(replacements_, [&](const Replacement& pair) { return Overlaps(at, pair); });
}

}  // namespace gossamer::sim
