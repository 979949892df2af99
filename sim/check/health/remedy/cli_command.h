// These functions write the command lines that a report prints, quoted for a POSIX shell.
//
// An address or ID that the input lacks appears as a placeholder in capitals. Commands and filters
// must be quoted already. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_REMEDY_CLI_COMMAND_H_
#define GOSSAMER_SIM_CHECK_HEALTH_REMEDY_CLI_COMMAND_H_

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <vector>

#include "sim/check/health/observe/observed_cluster.h"

namespace gossamer::sim::audit {

// Lines that are pasted together.
using Script = std::vector<std::string>;
using Filters = std::initializer_list<std::string>;

// Returns "valkey-cli -h HOST -p PORT command".
std::string CommandAt(const ObservedCluster& cluster, const std::string& host, uint16_t port,
                      const std::string& command);
std::string CommandOn(const ObservedCluster& cluster, size_t node, const std::string& command);
// Returns "valkey-cli --cluster verb HOST:PORT", with a node that is up.
std::string ClusterCommand(const ObservedCluster& cluster, const std::string& verb);
// Returns the command line that audits the running cluster, with the given hosts and zones.
std::string LiveAuditCommand(const ObservedCluster& cluster);
// Returns a sentence after a space if a --cluster command can hang, and else nothing.
std::string ClusterCommandCaveat(const ObservedCluster& cluster);
// Returns the nodes that CommandsOnAll() reaches.
Nodes ReachableNodes(const ObservedCluster& cluster);
// Returns one --cluster call, or a command per running node where that could hang on a silent one.
Script CommandsOnAll(const ObservedCluster& cluster, const std::string& command);
// Returns "HOST PORT".
std::string AddressArguments(const ObservedCluster& cluster, size_t node);
// Returns the node's ID as an argument.
std::string IdArgument(const ObservedCluster& cluster, size_t node);

// Returns one shell command that prints the replies of the nodes. It may add a heading that repeats
// `command`, and a prefix to each reply.
Script QueryEach(const ObservedCluster& cluster, const Nodes& nodes, const std::string& command);
Script ForLoop(const std::string& variable, const std::vector<std::string>& values,
               const Script& body);
Script Piped(Script script, Filters filters);
// Returns a loop that ends when the pipeline succeeds.
Script Until(Script script);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_REMEDY_CLI_COMMAND_H_
