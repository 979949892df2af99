// Interprets the values of a scenario's directives as the server does. Thread safety: no state.
#ifndef GOSSAMER_SIM_SCENARIO_TYPES_DIRECTIVE_VALUES_H_
#define GOSSAMER_SIM_SCENARIO_TYPES_DIRECTIVE_VALUES_H_

#include <string>

#include "absl/status/status.h"

namespace gossamer::server {
struct ServerConfig;
}  // namespace gossamer::server

namespace gossamer::sim {

// Like server::SetDirective, but a scenario writes the arguments of `user` as one value.
absl::Status SetScenarioDirective(const std::string& name, const std::string& value,
                                  server::ServerConfig* config);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_TYPES_DIRECTIVE_VALUES_H_
