// These functions find the files that several running nodes would write.
//
// SOURCE: tools/manual/simulator/audit.md, "Copies of a shard". Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_OBSERVE_NODE_FILES_H_
#define GOSSAMER_SIM_CHECK_HEALTH_OBSERVE_NODE_FILES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/health/observe/observed_cluster.h"

namespace gossamer::sim::audit {

enum class NodeFile : uint8_t { kSnapshot, kAppendOnly, kConfiguration };

// Returns the path, whether or not the node writes it now. It is empty if the node has none.
std::optional<std::string> PathOf(NodeFile file, const ObservedNode& node);
bool HasLostDirectory(const ObservedNode& node);

// Returns the running nodes of each machine that has more than one.
std::vector<Nodes> NodesByMachine(const ObservedCluster& cluster);
// Returns the groups of nodes that have the same path on the same file system.
std::vector<Nodes> NodesSharing(NodeFile file, const ObservedCluster& cluster);
// Returns "its own dbfilename".
std::string SeparationText(NodeFile file);
// False if the node is known to have no configuration file that CONFIG REWRITE could change for
// good.
bool KeepsRewrite(const ObservedNode& node);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_OBSERVE_NODE_FILES_H_
