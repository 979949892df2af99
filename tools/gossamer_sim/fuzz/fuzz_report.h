// PrintFuzzReport() prints what a campaign found, whether it ran just now or was merged from
// shards, and writes a scenario file for each finding.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_FUZZ_REPORT_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_FUZZ_REPORT_H_

#include <string>

#include "tools/gossamer_sim/fuzz/fuzz_block.h"
#include "tools/gossamer_sim/run/exit_code.h"

namespace gossamer::tool {

// Returns the path of the file that now has the finding, or an empty one, with a line on stderr.
std::string WriteFinding(const std::string& directory, const Finding& finding);

// Returns the command line that shrinks the finding at `path`, or compares a binary with its model.
std::string ShrinkCommandFor(const FuzzPlan& plan, const std::string& path);

// Returns the directory for the findings that the base program has too.
inline std::string SharedDirectory(const std::string& directory) { return directory + "/base"; }

// `directory` is for the findings. With `brief` the shares of the classes are left out, and
// `verbose` names the rare paths that no run reached. Returns
// kFinding when there is any. `complete` is false after an error or if blocks are missing.
ExitCode PrintFuzzReport(const FuzzPlan& plan, const FuzzBlock& found, const std::string& directory,
                         bool brief, bool complete, bool verbose);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_FUZZ_REPORT_H_
