// gossamer-demo SCENARIO [PAGE] does what `gossamer-sim run SCENARIO --brief [--html PAGE]` does.
// `tools/dev demo` builds it to spare a new user the time that compiling the other commands and
// engines takes. It has no options, and is not installed.

#include <unistd.h>

#include <cstdio>
#include <string>
#include <vector>

#include "tools/gossamer_sim/output/guarded_main.h"
#include "tools/gossamer_sim/output/report_files.h"
#include "tools/gossamer_sim/output/run_and_report.h"
#include "tools/gossamer_sim/run/arguments.h"
#include "tools/gossamer_sim/run/run_pool.h"
#include "tools/gossamer_sim/run/scenario_file.h"
#include "tools/gossamer_sim/run/seed_runs.h"

namespace gossamer::tool {
namespace {

ExitCode RunDemo(const std::vector<std::string>& words) {
  if (words.empty() || words.size() > 2 || words.front().starts_with('-') ||
      words.back().starts_with('-')) {
    std::fputs("usage: gossamer-demo SCENARIO [PAGE]; for anything else, use tools/dev sim\n",
               stderr);
    return ExitCode::kUsage;
  }
  SimulationArguments arguments;
  arguments.files = {words.front()};
  ReportArguments reports;
  reports.brief = true;
  if (words.size() == 2) reports.html = words.back();
  if (words.size() == 2 && (!reports.html.ends_with(".html") || words.front().ends_with(".html"))) {
    return Fail(ExitCode::kUsage, "the page's name must end in .html, and the scenario's must not");
  }
  CatchInterrupts();
  const bool color = WantsColor(arguments.color, STDERR_FILENO);
  std::vector<ScenarioFile> files;
  const ExitCode read = ReadScenarioFiles(arguments.files, color, &files);
  if (read != ExitCode::kPass) return read;
  if (!CheckPrograms({}, files.front(), *files.front().scenario, color)) return ExitCode::kUsage;
  ReportFiles page;
  if (!page.Open(reports, words.front())) return ExitCode::kEnvironment;
  SeedRuns runs(arguments, files);
  return RunAndReport(arguments, reports, &runs, &page);
}

}  // namespace
}  // namespace gossamer::tool

int main(int argc, char** argv) {
  return gossamer::tool::GuardedMain(
      [=] { return gossamer::tool::RunDemo({argv + 1, argv + argc}); });
}
