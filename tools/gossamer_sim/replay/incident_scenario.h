// TellIncident() converts a node's input log into a scenario.
//
// SOURCE: tools/manual/server/monitoring.md. Thread safety: a pure function.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_REPLAY_INCIDENT_SCENARIO_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_REPLAY_INCIDENT_SCENARIO_H_

#include <string>
#include <vector>

#include "sim/inventory/describe/new_scenario.h"
#include "tools/input_log/incident.h"

namespace gossamer::tool {

// Gives *scenario the nodes, options and history of the incident, and its rules unless it has some.
// Returns notes on what the scenario lacks.
std::vector<std::string> TellIncident(const Incident& incident, sim::NewScenario* scenario);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_REPLAY_INCIDENT_SCENARIO_H_
