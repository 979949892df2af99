// These functions translate the log lines of Redis, Valkey and gossamer-server to the events that
// simulated nodes emit. Thread safety: pure functions.
#ifndef GOSSAMER_TOOLS_GUEST_SERVER_LOG_EVENTS_H_
#define GOSSAMER_TOOLS_GUEST_SERVER_LOG_EVENTS_H_

#include <optional>
#include <string_view>

#include "core/base/data_event.h"
#include "core/bus/types.h"
#include "core/cluster/state/event.h"

namespace gossamer::real {

struct LoggedEvent {
  Event event;                   // without its nodes
  std::optional<NodeName> node;  // the last one that the line names
};

std::optional<LoggedEvent> EventInLog(std::string_view line);
// Recognizes the events that triggers can wait for. `text` is a line without its time and level.
std::optional<DataEvent> DataEventInLog(std::string_view text);
// Returns whether the line reports that the server has started and loaded its data.
bool ReportsReady(std::string_view line);

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_GUEST_SERVER_LOG_EVENTS_H_
