// ReadLiveCluster() asks the nodes of a running cluster about themselves, with read-only commands.
//
// Only the node named on the command line has to answer; the reports of the others say why they
// did not. Thread safety: call it from one thread at a time, since it ignores SIGPIPE while it
// runs.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_LIVE_CLUSTER_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_LIVE_CLUSTER_H_

#include "sim/inventory/describe/cluster_description.h"
#include "tools/gossamer_sim/cli/cluster_arguments.h"
#include "tools/gossamer_sim/run/exit_code.h"

namespace gossamer::tool {

// kContents adds what a ContentsReader reads.
enum class ReadDepth : bool { kState, kContents };

// Fills the fields of *sources that describe the cluster, or prints one message to stderr.
// REQUIRES: arguments.host is set.
ExitCode ReadLiveCluster(const ClusterArguments& arguments, ReadDepth depth,
                         sim::ClusterSources* sources);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_INPUT_LIVE_CLUSTER_H_
