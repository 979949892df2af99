#include "sim/check/protocol/common/node_conditions.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/cluster/state/state.h"
#include "sim/model/world.h"

namespace gossamer::sim {
namespace {

constexpr size_t kMaxNodesListed = 3;

std::string ConditionPredicate(NodeCondition condition, bool one, const std::string& observer) {
  const std::string is = one ? "is" : "are";
  const std::string has = one ? "has" : "have";
  const std::string does = one ? "does" : "do";
  switch (condition) {
    case NodeCondition::kFine:
      break;
    case NodeCondition::kDown:
      return is + " down";
    case NodeCondition::kPaused:
      return is + " paused";
    case NodeCondition::kNewId:
      return has + " a new ID";
    case NodeCondition::kCutOff:
      return is + " cut off from " + observer + " by a partition";
    case NodeCondition::kMoved:
      return has + " a new address that " + observer + " does not know";
    case NodeCondition::kUnaware:
      return does + " not know " + observer;
    case NodeCondition::kNoSlots:
      return has + " no slots any more";
    case NodeCondition::kSilent:
      return is + " running but marked PFAIL or FAIL";
    case NodeCondition::kNoLongerReplica:
      return does + " not replicate it any more";
  }
  return is + " reachable";
}

}  // namespace

bool KnowsPeer(const PeerTable& peers, NodeKey key) {
  return key.valid() && peers.Contains(key) && !peers.Has(key, flag::kHandshake);
}

bool HasOldAddress(const ClusterProbe& probe, NodeIndex observer, NodeIndex peer) {
  const PeerTable* mine = probe.peers(observer);
  const PeerTable* theirs = probe.peers(peer);
  const NodeInfo* info = probe.info(peer);
  if (mine == nullptr || theirs == nullptr || info == nullptr) return false;
  if (!KnowsPeer(*mine, theirs->myself())) return false;
  const std::string_view ip = mine->facts(theirs->myself()).address.endpoint.ip.view();
  return !ip.empty() && ip != info->ip;
}

NodeCondition ConditionOf(const ClusterProbe& probe, const Reach& reach, NodeIndex observer,
                          NodeKey peer) {
  const NodeIndex node = probe.IndexOf(peer);
  if (node == NodeIndex{}) return NodeCondition::kNewId;
  if (probe.peers(node) == nullptr) return NodeCondition::kDown;
  if (!probe.live(node)) return NodeCondition::kPaused;
  if (node == observer) return NodeCondition::kFine;
  if (!reach.Connected(observer.value, node.value)) return NodeCondition::kCutOff;
  if (!KnowsPeer(*probe.peers(node), probe.peers(observer)->myself())) {
    return NodeCondition::kUnaware;
  }
  // One correct address is enough: the first ping over it carries the other.
  const bool moved = HasOldAddress(probe, observer, node) && HasOldAddress(probe, node, observer);
  return moved ? NodeCondition::kMoved : NodeCondition::kFine;
}

NodeIndex BearerOf(const ClusterProbe& probe, const PeerTable& peers, NodeKey key) {
  const NodeIndex node = probe.IndexOf(key);
  if (node != NodeIndex{}) return node;
  for (uint32_t i = 0; i < probe.node_count(); ++i) {
    const NodeInfo* info = probe.info(NodeIndex{i});
    if (info != nullptr && info->name == peers.name(key)) return NodeIndex{i};
  }
  return {};
}

std::string PeerText(const ClusterProbe& probe, const PeerTable& peers, NodeKey key) {
  if (!key.valid() || !peers.Contains(key)) return NodeText(probe.IndexOf(key));
  const NodeIndex node = BearerOf(probe, peers, key);
  if (probe.IndexOf(key) != NodeIndex{}) return NodeText(node);
  if (node != NodeIndex{}) return "the old ID of " + NodeText(node);
  constexpr size_t kShortId = 8;
  return "the old ID " + peers.name(key).str().substr(0, kShortId);
}

std::string NodeListText(std::vector<NodeIndex> nodes) {
  std::sort(nodes.begin(), nodes.end());
  std::vector<std::string> words;
  for (size_t i = 0; i < std::min(nodes.size(), kMaxNodesListed); ++i) {
    words.push_back(NodeText(nodes[i]));
  }
  if (nodes.size() > words.size()) {
    words.push_back(absl::StrCat(nodes.size() - words.size(), " more"));
  }
  if (words.size() < 2) return absl::StrJoin(words, "");
  const std::string last = std::move(words.back());
  words.pop_back();
  return absl::StrCat(absl::StrJoin(words, ", "), " and ", last);
}

std::string ConditionList::Text(std::string_view observer) const {
  std::vector<std::string> parts;
  for (const auto& [condition, nodes] : nodes_) {
    parts.push_back(NodeListText(nodes) + " " +
                    ConditionPredicate(condition, nodes.size() == 1, std::string(observer)));
  }
  return absl::StrJoin(parts, ", ");
}

bool WasToldToForget(const ClusterProbe& probe, NodeIndex observer, const PeerTable& witness,
                     NodeKey key) {
  const PeerTable& peers = *probe.peers(observer);
  if (peers.Contains(key) || !witness.Contains(key)) return false;
  const State* state = probe.state(observer);
  if (state != nullptr && state->blacklist.contains(witness.name(key))) return true;
  // The other nodes never learn of a new ID by themselves, so only a first ID proves anything.
  const NodeIndex bearer = probe.IndexOf(key);
  const NodeInfo* info = bearer == NodeIndex{} ? nullptr : probe.info(bearer);
  if (info != nullptr && info->name != witness.name(key)) return false;
  // The same is true of an observer that has joined under a new ID.
  const NodeInfo* own = probe.info(observer);
  if (own != nullptr && own->name != peers.name(peers.myself())) return false;
  const size_t known = peers.size() - peers.handshakes();
  return KnowsPeer(witness, peers.myself()) && 2 * known > witness.size() - witness.handshakes();
}

std::string ToldToForgetText(const ClusterProbe& probe, const PeerTable& witness, NodeKey key) {
  std::vector<NodeIndex> told;
  const NodeIndex bearer = BearerOf(probe, witness, key);
  size_t replicas = 0;
  size_t others = 0;
  for (uint32_t i = 0; i < probe.node_count(); ++i) {
    const NodeIndex node{i};
    if (!probe.live(node) || node == bearer) continue;
    const PeerTable& peers = *probe.peers(node);
    if (WasToldToForget(probe, node, witness, key)) {
      told.push_back(node);
    } else {
      ++(peers.facts(peers.myself()).replicaof == key ? replicas : others);
    }
  }
  if (told.empty()) return {};
  if (others > 0 || told.size() == 1) {
    // Gossip omits an ID that no node has, so a node that was reset and met again lacks it, too.
    const State* first = probe.state(told.front());
    const bool certain = probe.IndexOf(key) != NodeIndex{} || told.size() > others + replicas ||
                         (first != nullptr && first->blacklist.contains(witness.name(key)));
    return absl::StrCat(NodeListText(told), told.size() == 1 ? " was" : " were",
                        certain ? "" : " reset or", " told to forget");
  }
  return replicas == 0 ? "all other nodes were told to forget"
                       : "all nodes outside its shard were told to forget";
}

bool ServesDespiteFail(const ClusterProbe& probe, NodeIndex node) {
  return probe.holds_sync_term(node) && !probe.options(node).require_full_coverage &&
         probe.sync_obstacle(node).empty();
}

}  // namespace gossamer::sim
