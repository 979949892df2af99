// ReadSavedOutput() reads what operators save of a cluster, in any combination: CLUSTER NODES,
// nodes.conf, CLUSTER SHARDS, CLUSTER SLOTS, `--cluster check`, CLUSTER INFO and INFO.
//
// The input is untrusted. Thread safety: pure functions. Errors name sources->name, the line and
// the cause; after one, *sources is unspecified.
#ifndef GOSSAMER_SIM_INVENTORY_SAVED_SAVED_OUTPUT_H_
#define GOSSAMER_SIM_INVENTORY_SAVED_SAVED_OUTPUT_H_

#include <string>
#include <string_view>

#include "core/resp/reply_parser.h"
#include "sim/inventory/describe/cluster_description.h"

namespace gossamer::sim {

// Sets `saved` and fills the fields of *sources that describe the cluster. Returns what is wrong,
// or an empty string. Of two views of one node the later counts. `nodes` is the view with the most
// nodes and slots, then with the highest epochs, then the last. ParseNodeView() accepts it, unless
// it is empty because the input has no node list. A list with incomplete entries is read as far as
// possible, and sets `damage`.
std::string ReadSavedOutput(std::string_view bytes, ClusterSources* sources);

// Does the same for a live reply of CLUSTER SHARDS or CLUSTER SLOTS, but leaves `saved` unset and
// fails at damage.
std::string ReadTopologyReply(const resp::Reply& reply, ClusterSources* sources);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_INVENTORY_SAVED_SAVED_OUTPUT_H_
