// These functions read single values from what a node reported.
//
// They return nothing if the report does not show the value. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_INVENTORY_DESCRIBE_NODE_VALUES_H_
#define GOSSAMER_SIM_INVENTORY_DESCRIBE_NODE_VALUES_H_

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/inventory/describe/node_report.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Reads the class of replicas from "normal 0 0 0 slave 268435456 67108864 60 pubsub ...".
void ReadBufferLimits(std::string_view text, DataSpec* data);
// Returns 0 for a node without keys.
std::optional<uint64_t> DataBytesOf(const NodeReport& report);
bool HasAppendOnlyFile(const NodeReport& report);
std::optional<bool> HasPersistence(const NodeReport& report);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_INVENTORY_DESCRIBE_NODE_VALUES_H_
