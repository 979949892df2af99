// LoadAppSettings() reads the section `app` without a scenario around it. Thread safety: pure
// functions.
#ifndef GOSSAMER_SIM_SCENARIO_LOAD_LOAD_APP_H_
#define GOSSAMER_SIM_SCENARIO_LOAD_LOAD_APP_H_

#include <string_view>
#include <vector>

#include "sim/scenario/types/diagnostics.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Changes the fields of *spec that `text` has, such as "{http: {port: 8080}}". Returns false if it
// has errors, which *diagnostics gets with `origin` as their file.
bool LoadAppSettings(std::string_view text, std::string_view origin,
                     std::vector<Diagnostic>* diagnostics, AppSpec* spec);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_LOAD_LOAD_APP_H_
