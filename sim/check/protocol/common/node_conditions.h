// These functions find out why one node gets no answer from another, and format nodes for messages.
//
// They only read the present state. Texts name nodes as "node 5", which reports replace by names.
// Thread safety: none, as for the probe.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_NODE_CONDITIONS_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_NODE_CONDITIONS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "sim/check/protocol/common/cluster_probe.h"
#include "sim/check/protocol/common/reach.h"

namespace gossamer::sim {

// A NodeCondition says why a peer is of no use to an observer.
enum class NodeCondition : uint8_t {
  kFine,
  kDown,
  kPaused,
  kNewId,    // no node has the peer's ID any more
  kCutOff,   // a partition lies between the two
  kMoved,    // neither knows the address of the other
  kUnaware,  // the peer does not know the observer
  kNoSlots,  // the peer has no slots in its own view, and therefore no vote
  kSilent,   // the observer has marked it PFAIL or FAIL for none of these reasons
  kNoLongerReplica,
};

// Returns the first of kDown to kUnaware that applies, or kFine. REQUIRES: `observer` runs and
// knows `peer`.
NodeCondition ConditionOf(const ClusterProbe& probe, const Reach& reach, NodeIndex observer,
                          NodeKey peer);
// Says whether `observer` knows `peer` under an address at which that node no longer listens.
bool HasOldAddress(const ClusterProbe& probe, NodeIndex observer, NodeIndex peer);
// Says whether the table has the node, and the handshake with it is over.
bool KnowsPeer(const PeerTable& peers, NodeKey key);

// Returns the node that has the ID `key` or had it at the start, or an invalid index. REQUIRES:
// `peers` contains the key.
NodeIndex BearerOf(const ClusterProbe& probe, const PeerTable& peers, NodeKey key);
// Returns "node 2", or "the old ID of node 2" if the node has another ID by now.
std::string PeerText(const ClusterProbe& probe, const PeerTable& peers, NodeKey key);
// Returns "node 1", "node 1 and node 2" or "node 1, node 2, node 3 and 4 more".
std::string NodeListText(std::vector<NodeIndex> nodes);

// A ConditionList collects nodes by their condition.
class ConditionList {
 public:
  void Add(NodeCondition condition, NodeIndex node) { nodes_[condition].push_back(node); }
  bool empty() const { return nodes_.empty(); }
  // Returns "node 1 and node 2 are down, node 3 is paused". `observer` is the subject's name.
  std::string Text(std::string_view observer) const;

 private:
  std::map<NodeCondition, std::vector<NodeIndex>> nodes_;
};

// Says whether `observer` was told to forget `key`, which is in the table `witness`: it lacks that
// node although it knows most of the cluster. A node that was reset or has yet to be met knows few.
bool WasToldToForget(const ClusterProbe& probe, NodeIndex observer, const PeerTable& witness,
                     NodeKey key);
// Returns "node 0 and node 1 were told to forget" or "all nodes outside its shard were told to
// forget", or nothing if no live node was. The caller appends the name of the forgotten node.
std::string ToldToForgetText(const ClusterProbe& probe, const PeerTable& witness, NodeKey key);

// Says whether clients are served by `node` even if the others mark it FAIL. A synchronous primary
// needs only its term, and without full coverage the others still redirect clients to it.
bool ServesDespiteFail(const ClusterProbe& probe, NodeIndex node);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_NODE_CONDITIONS_H_
