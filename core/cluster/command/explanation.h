// Explanation: why a node serves or does not, which peers it cannot reach, and what a failover
// waits for.
//
// It is the text of CLUSTER EXPLAIN, for people; its wording may change. DEVIATION: neither Valkey
// nor Redis has the command. Thread safety: a pure function.
#ifndef GOSSAMER_CORE_CLUSTER_COMMAND_EXPLANATION_H_
#define GOSSAMER_CORE_CLUSTER_COMMAND_EXPLANATION_H_

#include <string>

#include "core/cluster/state/state.h"
#include "core/cluster/text/event_text.h"

namespace gossamer {

// Returns lines, each ended by LF, on the peer `about`; with kNoKey or the node's own key on the
// node itself and on every peer that is silent, suspected or reported.
std::string Explanation(const State& s, Instant now, NodeKey about, const NameInLog& name);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_COMMAND_EXPLANATION_H_
