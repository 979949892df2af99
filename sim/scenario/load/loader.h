// The loader turns the text of a scenario file into a Scenario, or says everything that is wrong
// with it.
//
// It reads YAML and JSON alike. The input is untrusted, so it is bounded in size, depth, aliases
// and nodes, and nothing is thrown. The loader performs no I/O: the caller's function reads the
// files a scenario names. SOURCE: tools/manual/simulator/scenarios.md. Thread safety: no state.
#ifndef GOSSAMER_SIM_SCENARIO_LOAD_LOADER_H_
#define GOSSAMER_SIM_SCENARIO_LOAD_LOADER_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/types/diagnostics.h"
#include "sim/scenario/types/node_options.h"  // IWYU pragma: export
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// A TextReader returns the text of a file, or nothing when it cannot be read.
using TextReader = std::function<std::optional<std::string>(const std::string& path)>;

// Who defines the settings that a scenario may give its nodes.
enum class SettingsOf : uint8_t {
  kModel,
  kBinary,  // any directive is accepted, so the scenario can run only on real programs
};

// What will run a scenario.
struct LoadOptions {
  // NOLINTNEXTLINE(google-explicit-constructor): most callers pass only the settings
  LoadOptions(SettingsOf the_settings = SettingsOf::kModel, bool application = false)
      : settings(the_settings), has_application(application) {}

  SettingsOf settings;
  bool has_application;  // as if the file had the section `app`
};

// Returns the scenario in `text`, or nothing if it has errors. *diagnostics gets all errors (see
// kMaxDiagnostics), and warnings also with a scenario. `file` is the path for messages. `read` gets
// the paths of other files that the scenario names, relative to where `file` is; without it such a
// scenario is an error. `cell` chooses one cell of a file with a matrix,
// "victims=100,knob=ping_2s"; axes may be missing as long as one cell is left.
std::optional<Scenario> LoadScenario(std::string_view text, std::string_view file,
                                     std::vector<Diagnostic>* diagnostics, const TextReader& read,
                                     std::string_view cell, const LoadOptions& options = {});
std::optional<Scenario> LoadScenario(std::string_view text, std::string_view file,
                                     std::vector<Diagnostic>* diagnostics,
                                     const TextReader& read = {});

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_LOAD_LOADER_H_
