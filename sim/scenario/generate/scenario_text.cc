#include "sim/scenario/generate/scenario_text.h"

#include <vector>

#include "sim/scenario/load/writer.h"

namespace gossamer::sim {

std::string ScenarioText(const Scenario& scenario) {
  return MapWriter(Section::kScenario, scenario).Lines("").substr(1) + "\n";
}

void DropEmptyOverrides(Scenario* scenario) {
  std::erase_if(scenario->overrides, [](const NodeOverride& over) {
    return over.config.empty() && !over.rules && !over.link_down_for;
  });
}

}  // namespace gossamer::sim
