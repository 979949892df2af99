// Mirror() makes the State of a ClusterNode that never runs equal to the view of a real server. It
// applies no rule of the protocol, so a broken view stays broken. Thread safety: that of the State.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_MIRROR_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_MIRROR_H_

#include <optional>
#include <string_view>
#include <vector>

#include "core/cluster/state/state.h"
#include "core/cluster/text/nodes_conf.h"

namespace gossamer::guest {

// Reads nodes.conf or CLUSTER NODES, without the nodes in a handshake. Returns nothing unless the
// text is complete.
std::optional<NodesConf> ParseView(std::string_view text);

// Adds the events that the differences imply. A kFailSet does not say who sent the FAIL. REQUIRES:
// `view` comes from ParseView.
void Mirror(const NodesConf& view, MonoMs now, State* state, std::vector<Event>* events);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_MIRROR_H_
