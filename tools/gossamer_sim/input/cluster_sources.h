// ReadDescription() reads the files and nodes that the command line names, for `new` and `audit`.
//
// Thread safety: as ReadCluster (read_cluster.h).
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_CLUSTER_SOURCES_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_CLUSTER_SOURCES_H_

#include <string>

#include "sim/scenario/generate/cluster_description.h"
#include "tools/gossamer_sim/cli/cluster_arguments.h"
#include "tools/gossamer_sim/run/exit_code.h"

namespace gossamer::tool {

// Fills *description, or prints one message to stderr. `default_rules` is as in ClusterSources.
// REQUIRES: CheckCluster has run and arguments.given().
ExitCode ReadDescription(const ClusterArguments& arguments, const std::string& default_rules,
                         sim::ClusterDescription* description);

// Prints the error with its help text, and returns kUsage.
ExitCode FailWith(const sim::UnitError& error);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_CLUSTER_SOURCES_H_
