// LoadDirectives() reads the directives that a scenario gives its data nodes.
#ifndef GOSSAMER_SIM_SCENARIO_LOAD_LOAD_DIRECTIVES_H_
#define GOSSAMER_SIM_SCENARIO_LOAD_LOAD_DIRECTIVES_H_

#include <map>
#include <string>
#include <string_view>

#include "sim/scenario/load/load_parts.h"

namespace gossamer::sim {

// For the model, it reports every directive that the server refuses, and those that would have no
// effect in a simulation. The others are added under their canonical names.
void LoadDirectives(const TreeNode& node, DiagnosticSink* sink,
                    std::map<std::string, std::string>* directives,
                    SettingsOf settings = SettingsOf::kModel);
// The same for one entry of a map.
void LoadDirective(const TreeNode& key, const TreeNode& value, SettingsOf settings,
                   DiagnosticSink* sink, std::map<std::string, std::string>* directives);

// Says whether a real server's directive belongs in a scenario: LoadDirectives() accepts it, and it
// is not the clients' password.
bool IsSimulatedDirective(std::string_view name);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_LOAD_LOAD_DIRECTIVES_H_
