// These functions declare the options that several commands have, and read their values. A command
// passes `about` if the option means something else there. The readers throw UsageError.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_SHARED_OPTIONS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_SHARED_OPTIONS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/types/units.h"
#include "sim/sweep/baseline.h"
#include "sim/sweep/shard.h"
#include "tools/gossamer_sim/cli/command.h"
#include "tools/gossamer_sim/run/arguments.h"

namespace gossamer::tool {

template <class T>
T ValueOrUsageError(const std::string& option, const sim::Parsed<T>& parsed) {
  if (parsed.ok()) return parsed.value();
  const sim::UnitError& error = parsed.error();
  throw UsageError(option + ": " + error.message + (error.help.empty() ? "" : "; " + error.help));
}
uint64_t ReadNumber(const std::string& option, const std::string& text);
// Returns a number from 1 to `most`.
uint64_t ReadCount(const std::string& option, const std::string& text, uint64_t most);
// Returns the rule set that `text` names, or that stands for this server version, in which case a
// note on stderr says so.
std::string ReadRuleSet(const std::string& option, const std::string& text);
// Returns the limits of --max-worse.
std::vector<WorseLimit> ReadWorseLimits(const std::vector<std::string>& texts);
// Returns the words that --cpu takes.
std::vector<std::string_view> CpuWords();

Option& AddNumber(Command* command, std::string_view spec, std::string about, uint64_t* out);
Option& AddDuration(Command* command, std::string_view spec, std::string about,
                    std::optional<Duration>* out);

void AddSeed(Command* command, SimulationArguments* out,
             std::string about = "A number or 0xHEX; default: the scenario's own");
void AddSeeds(Command* command, SimulationArguments* out, std::string about);
void AddJobs(Command* command, SimulationArguments* out,
             std::string about = "Number of parallel runs");
void AddJobsForAllCores(Command* command, SimulationArguments* out);
void AddThreads(Command* command, SimulationArguments* out, std::string about);
void AddRules(
    Command* command, SimulationArguments* out,
    std::string about = "Rule set or server version instead of the scenario's (list rules)");
void AddBugs(Command* command, SimulationArguments* out,
             std::string about = "Bugs to inject in addition to the scenario's (list bugs)");
void AddCpu(Command* command, SimulationArguments* out,
            std::string about = "CPU preset instead of the scenario's (list cpus)");
void AddTransport(Command* command, SimulationArguments* out, std::string about);
void AddCell(Command* command, SimulationArguments* out,
             std::string about = "The cell of a file with a matrix: victims=100,knob=ping_2s");
void CheckOneCell(const SimulationArguments& arguments);
void AddShard(Command* command, std::optional<Shard>* out);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_SHARED_OPTIONS_H_
