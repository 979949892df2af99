// The files with which the nodes of a scenario start. Thread safety: no shared state.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_START_FILES_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_START_FILES_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/text/nodes_conf.h"
#include "sim/model/host/guests.h"
#include "tools/guest/cluster/binary.h"
#include "tools/guest/linux/kernel/file_system.h"
#include "tools/guest/server/config_file.h"

namespace gossamer::guest {

inline constexpr char kConfigPath[] = "/data/server.conf";

using Directives = std::map<std::string, std::string>;

// Every guest has this ACL user, so that no configuration locks the simulator out.
inline constexpr char kSimulatorUser[] = "gossamer-sim";
inline std::vector<std::string_view> LoginCommand() { return {"AUTH", kSimulatorUser, "any"}; }

// Returns how many databases its clients use.
inline int64_t DatabasesOf(const sim::Scenario& scenario) {
  return scenario.workload && scenario.workload->mixed ? scenario.workload->mixed->databases : 1;
}
// Returns the directives that the scenario sets, by node.
std::vector<Directives> DirectivesOfNodes(const sim::GuestWorld& world);
// Says whether they are those of a replica with `never_synced`.
bool NeverSyncs(const Directives& directives);
// Writes kConfigPath: the user's lines, then these directives, and what every guest needs. Also
// writes the ACL file, if there is one.
void InstallConfig(const Binary& binary, const sim::NodeInfo& node, const real::ConfigFile& config,
                   Directives directives, FileSystem* disk);
// These two concern the files that a server writes, and not its configuration.
sim::FileSet ReadNodeFiles(const FileSystem& disk);
void ChangeNodeFiles(const sim::FileChanges& changes, FileSystem* disk);
// Returns how long the replicas of a new cluster need for a full sync and a first replication ping.
Duration FirstSyncTime(const real::ConfigFile& config, const std::vector<Directives>& nodes);
// Returns nothing if the node starts without a nodes.conf.
std::optional<NodesConf> FirstNodesConf(const sim::GuestWorld& world, const sim::NodeInfo& node);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_START_FILES_H_
