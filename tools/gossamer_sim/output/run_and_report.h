// RunAndReport is what `run` and the demo have in common.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_RUN_AND_REPORT_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_RUN_AND_REPORT_H_

#include <functional>

#include "tools/gossamer_sim/output/report_files.h"
#include "tools/gossamer_sim/run/arguments.h"
#include "tools/gossamer_sim/run/exit_code.h"
#include "tools/gossamer_sim/run/seed_runs.h"

namespace gossamer::tool {

// Makes all runs, prints their results, and writes `report_files`, which have been opened.
// `after_runs`, if given, is called before the results are printed, and returns false when it could
// not write something.
ExitCode RunAndReport(const SimulationArguments& arguments, const ReportArguments& reports,
                      SeedRuns* runs, ReportFiles* report_files,
                      const std::function<bool()>& after_runs = {});

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_RUN_AND_REPORT_H_
