// These functions tell continuous integration of scenarios that do not load, by annotations and a
// JUnit file.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_LOAD_ERRORS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_LOAD_ERRORS_H_

#include <string>
#include <vector>

#include "sim/scenario/types/diagnostics.h"
#include "tools/gossamer_sim/output/report_files.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {

// Returns a workflow command of GitHub per diagnostic:
// ::error file=a.yaml,line=5,col=11,endColumn=18::unknown fault 'partion'%0Ahelp: nearest is ...
std::string GithubLines(const std::vector<sim::Diagnostic>& diagnostics);

// Reports a `run` that begins nothing, because not all of its files are scenarios: writes the
// annotations (stderr) and the JUnit file that the command line asks for, with an error per bad
// file. `read` has those of `paths` that could be read.
void ReportLoadErrors(const ReportArguments& reports, const std::vector<std::string>& paths,
                      const std::vector<ScenarioFile>& read);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_LOAD_ERRORS_H_
