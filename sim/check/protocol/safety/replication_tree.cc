#include "sim/check/protocol/safety/replication_tree.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/check/data/hazard_log.h"

namespace gossamer::sim {
namespace {

bool ChangesRoles(EventType type) {
  switch (type) {
    case EventType::kPromoted:
    case EventType::kBecameReplica:
    case EventType::kRoleChanged:
    case EventType::kReplicaMigrated:
    case EventType::kHandshakeDone:
    case EventType::kNodeAdded:
      return true;
    default:
      return false;
  }
}

}  // namespace

void ReplicationTree::Begin() {
  version_.assign(probe().node_count(), 0);
  role_event_.assign(probe().node_count(), true);
  circle_since_.assign(probe().node_count(), kNever);
  told_.assign(probe().node_count(), false);
}

void ReplicationTree::OnEvent(Instant /*at*/, NodeIndex node, const Event& event) {
  if (ChangesRoles(event.type)) role_event_[node.value] = true;
}

void ReplicationTree::OnIncidentEnd(Instant at, const Incident& incident) {
  if (apart_.empty()) return;
  apart_.OnIncidentEnd(incident);
  // The time since the last full second does not count either.
  for (Instant& since : circle_since_) {
    if (since != kNever) since = at;
  }
}

void ReplicationTree::OnSecond(Instant at) {
  const bool slow_look = ++seconds_ % kSlowLook == 0;
  for (uint32_t i = 0; i < version_.size(); ++i) {
    const bool in_circle = circle_since_[i] != kNever;
    if (role_event_[i] || slow_look || in_circle) Look(at, NodeIndex{i});
  }
}

void ReplicationTree::OnEnd(Instant at) {
  for (uint32_t i = 0; i < version_.size(); ++i) Look(at, NodeIndex{i});
}

void ReplicationTree::Look(Instant at, NodeIndex node) {
  const PeerTable* peers = probe().peers(node);
  uint64_t& version = version_[node.value];
  Instant& circle_since = circle_since_[node.value];
  if (peers == nullptr || !probe().live(node)) {
    // It hears nothing meanwhile.
    version = 0;
    circle_since = kNever;
    return;
  }
  if (peers->version() == version && circle_since == kNever) return;
  version = peers->version();
  role_event_[node.value] = false;
  for (const NodeKey key : peers->order()) {
    if (!peers->IsReplica(key)) continue;
    const NodeKey primary = peers->facts(key).replicaof;
    if (!primary.valid() || !peers->Contains(primary) || !peers->IsReplica(primary)) continue;
    const std::vector<NodeKey> chain = ChainOf(*peers, key);
    if (chain.empty()) continue;
    // One breach per table and look: every member of a circle would tell of it.
    return Judge(at, node, chain);
  }
  Pass();
  circle_since = kNever;
  told_[node.value] = false;
}

std::vector<NodeKey> ReplicationTree::ChainOf(const PeerTable& peers, NodeKey replica) {
  std::vector<NodeKey> chain = {replica};
  while (chain.size() <= kMaxDepth + 1) {
    if (!peers.IsReplica(chain.back())) return {};
    const NodeKey next = peers.facts(chain.back()).replicaof;
    if (!next.valid() || !peers.Contains(next)) return {};
    const bool circle = std::find(chain.begin(), chain.end(), next) != chain.end();
    chain.push_back(next);
    if (circle) break;
  }
  return chain;
}

bool ReplicationTree::AwaitsCorrection(NodeIndex node, const std::vector<NodeKey>& circle) const {
  return probe().believes_old_roles(node) && std::ranges::any_of(circle, [&](NodeKey key) {
           const NodeIndex member = probe().IndexOf(key);
           return member != NodeIndex{} && !probe().live(member);
         });
}

// Valkey's replicas of nodes that were reset or lost their disk can follow each other.
std::string_view ReplicationTree::ExemptionOf(Instant at, NodeIndex node,
                                              const std::vector<NodeKey>& chain) const {
  using enum Hazard;
  std::vector<NodeIndex> involved = {node};
  for (const NodeKey key : chain) involved.push_back(probe().IndexOf(key));
  std::string_view other_rules;
  bool reassigned = false;
  for (const NodeIndex one : involved) {
    // No node has the name any more, so one was reset or lost its disk.
    reassigned |= one == NodeIndex{};
    if (one == NodeIndex{}) continue;
    const HazardLog& hazards = probe().hazards();
    const std::string_view corrupt = hazards.ForNode({kCorruptMessage}, one.value, at);
    if (!corrupt.empty()) return corrupt;
    reassigned |=
        !hazards
             .ForNode({kReset, kBlankDisk, kRestoredState, kMembership, kTakeover}, one.value, at)
             .empty();
    if (other_rules.empty()) other_rules = OtherRules(one);
  }
  return reassigned ? other_rules : "";
}

void ReplicationTree::Judge(Instant at, NodeIndex node, const std::vector<NodeKey>& chain) {
  const bool circle = std::find(chain.begin(), chain.end() - 1, chain.back()) != chain.end() - 1;
  Instant& circle_since = circle_since_[node.value];
  circle_since = circle ? std::min(circle_since, at) : kNever;
  if (circle && (!apart_.empty() || AwaitsCorrection(node, chain))) circle_since = at;
  if (told_[node.value] || (circle && at - circle_since < probe().node_timeout())) return;
  told_[node.value] = true;
  std::string text;
  for (const NodeKey key : chain) {
    absl::StrAppend(&text, text.empty() ? "" : " -> ", NodeText(probe().IndexOf(key)));
  }
  ReportUnless(ExemptionOf(at, node, chain), at, node,
               absl::StrCat("in the view of ", NodeText(node), " replication ",
                            circle ? "forms a cycle: " : "chains too far: ", text));
}

}  // namespace gossamer::sim
