// ReadSources() reads the files and nodes that the command line names, for `new` and `audit`.
//
// Thread safety: as ReadCluster (read_cluster.h).
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_CLUSTER_SOURCES_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_CLUSTER_SOURCES_H_

#include "sim/inventory/describe/cluster_description.h"
#include "tools/gossamer_sim/cli/cluster_arguments.h"
#include "tools/gossamer_sim/input/live_cluster.h"
#include "tools/gossamer_sim/run/exit_code.h"

namespace gossamer::tool {

// These fill their last argument, or print one message to stderr. REQUIRES: CheckCluster has run
// and arguments.given().
ExitCode ReadSources(const ClusterArguments& arguments, ReadDepth depth,
                     sim::ClusterSources* sources);
ExitCode ReadDescription(const ClusterArguments& arguments, sim::ClusterDescription* description);

// Prints the error with its help text, and returns kUsage.
ExitCode FailWith(const sim::UnitError& error);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_CLUSTER_SOURCES_H_
