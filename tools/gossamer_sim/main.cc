// gossamer-sim simulates Valkey clusters from scenario files. See --help,
// tools/manual/simulator/reports.md and tools/manual/simulator/scenarios.md.

#include "tools/gossamer_sim/cli/command.h"
#include "tools/gossamer_sim/cli/command_line.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/output/guarded_main.h"

namespace gossamer::tool {
namespace {

ExitCode Main(int argc, const char* const* argv) {
  Command program("gossamer-sim",
                  "Simulates outages of Valkey and Redis clusters, and reports what they cost", R"(
  gossamer-sim new 10.0.0.1:6379 --out outage.yaml
  gossamer-sim run outage.yaml --html report.html
  gossamer-sim audit 10.0.0.1:6379
  gossamer-sim run outage.yaml --seeds 1..20
  gossamer-sim explain outage.yaml --seed 7 --node 1
  gossamer-sim check outage.yaml
  gossamer-sim list faults
)");
  // This is their order in the manual page.
  for (const auto make :
       {AuditCommand,    RunCommand,        NewCommand,        CheckCommand,   ListCommand,
        SchemaCommand,   CompletionCommand, ManCommand,        DigestsCommand, SweepCommand,
        FidelityCommand, CompareCommand,    PlotCommand,       MergeCommand,   FuzzCommand,
        ShrinkCommand,   ReplayCommand,     ReplayNodeCommand, DiffCommand,    ExplainCommand}) {
    program.AddCommand(make());
  }
  // A test requires every command to be in one section.
  program.sections = {{"Simulate an outage", "new run explain", /*common=*/true},
                      {"Improve a cluster", "audit compare sweep", /*common=*/true},
                      {"Find bugs in a server or a client", "fuzz", /*common=*/true},
                      {"Write scenarios", "check list schema"},
                      {"Work with results", "plot merge shrink replay diff replay-node"},
                      {"Set up a shell", "completion man"},
                      {"Develop Gossamer", "digests fidelity"}};
  return RunCommandLine(&program, argc, argv);
}

}  // namespace
}  // namespace gossamer::tool

int main(int argc, char** argv) {
  return gossamer::tool::GuardedMain([=] { return gossamer::tool::Main(argc, argv); });
}
