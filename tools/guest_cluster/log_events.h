// EventInLog() recognizes the steps of failovers in the logs of Redis, Valkey and gossamer-server.
// Thread safety: a pure function.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_LOG_EVENTS_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_LOG_EVENTS_H_

#include <optional>
#include <string_view>

#include "core/bus/types.h"
#include "core/cluster/state/event.h"

namespace gossamer::guest {

struct LoggedEvent {
  Event event;                   // without its nodes
  std::optional<NodeName> node;  // the last one that the line names
};

std::optional<LoggedEvent> EventInLog(std::string_view line);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_LOG_EVENTS_H_
