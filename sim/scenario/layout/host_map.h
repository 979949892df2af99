// These functions tell which nodes of a cluster that exists share a machine. Hosts are never
// guessed. SOURCE: tools/manual/simulator/scenarios.md. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_SCENARIO_LAYOUT_HOST_MAP_H_
#define GOSSAMER_SIM_SCENARIO_LAYOUT_HOST_MAP_H_

#include <string>
#include <vector>

#include "core/cluster/text/nodes_conf.h"
#include "sim/scenario/layout/zones.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Fills *hosts from names and their members, which are written as those of zones. Returns what is
// wrong, if anything: a member that matches no node, a node on no host or on two, a host in two
// zones.
std::string AssignHosts(const std::vector<ZoneMembers>& members, const NodesConf& layout,
                        std::vector<HostSpec>* hosts);

// Returns the hosts with the IDs of their nodes as members, from which AssignHosts makes them
// again.
std::vector<ZoneMembers> MembersOfHosts(const std::vector<HostSpec>& hosts,
                                        const NodesConf& layout);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_LAYOUT_HOST_MAP_H_
