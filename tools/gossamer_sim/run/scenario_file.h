// These functions read scenario files and show what is wrong with them.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_SCENARIO_FILE_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_SCENARIO_FILE_H_

#include <optional>
#include <string>
#include <vector>

#include "sim/measure/run_report.h"
#include "sim/scenario/load/study.h"
#include "sim/scenario/types/diagnostics.h"
#include "sim/scenario/types/scenario.h"
#include "tools/gossamer_sim/run/exit_code.h"
#include "tools/gossamer_sim/run/programs.h"

namespace gossamer::tool {

struct ScenarioFile {
  std::string path;
  std::string text;
  std::string hash;                       // 16 hex digits over the text
  std::optional<sim::Scenario> scenario;  // empty: it has errors
  std::vector<sim::Diagnostic> diagnostics;
};

// Returns the beginning of `path` ("-": standard input), at most so much, or nothing, with a line
// on stderr, when it cannot be read.
std::optional<std::string> ReadFileBytes(const std::string& path, size_t most_bytes);
// The same for a text, which it returns as UTF-8. A file that is to be continued is read as bytes.
std::optional<std::string> ReadWholeFile(const std::string& path, size_t most_bytes);
// The same for a scenario. What cannot be decoded stays as it is, for the loader to report.
std::optional<std::string> ReadScenarioText(const std::string& path);
// This is larger than any scenario that the loader takes, and keeps a mistaken path to a huge file
// from filling the memory.
inline constexpr size_t kMaxScenarioBytes = size_t{64} << 20;
inline constexpr size_t kMaxInputLogBytes = size_t{2} << 30;

// Returns the scenario in `text`, which stands at `path`, with the files that it names. `cell` is
// as LoadScenario takes it. With `programs`, it may have their settings, and gets those of their
// configuration file.
std::optional<sim::Scenario> ParseScenario(const std::string& text, const std::string& path,
                                           std::vector<sim::Diagnostic>* diagnostics,
                                           const std::string& cell = "",
                                           const Programs& programs = {});
// Returns the study in it.
std::optional<sim::Study> ParseStudy(const std::string& text, const std::string& path,
                                     std::vector<sim::Diagnostic>* diagnostics,
                                     const Programs& programs = {});

// Reads `path` ("-": standard input). Returns nothing, with a line on stderr, when it cannot be
// read.
std::optional<ScenarioFile> ReadScenarioFile(const std::string& path, const std::string& cell = "",
                                             const Programs& programs = {});

// Returns the comments with which a finding records the real programs of its run, if it has any.
std::string ProgramsComment(const sim::RunReport& run);
// Prints what the programs cannot run of the scenario, and returns false if there is anything. It
// warns if the file has recorded other ones. Null stands for the model.
bool CheckPrograms(const Programs& programs, const ScenarioFile& file, sim::Scenario scenario,
                   bool color);

// Reads all files and prints their diagnostics to stderr. Returns kPass when every one is a
// scenario; *out then holds all of them.
ExitCode ReadScenarioFiles(const std::vector<std::string>& paths, bool color,
                           std::vector<ScenarioFile>* out, const std::string& cell = "",
                           const Programs& programs = {});

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_SCENARIO_FILE_H_
