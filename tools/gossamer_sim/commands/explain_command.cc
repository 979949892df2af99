// `explain` says in words what happened to one node of a run and why.
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <optional>
#include <string>
#include <vector>

#include "core/base/words.h"
#include "sim/report/text/explain.h"
#include "sim/report/text/text_report.h"
#include "sim/scenario/load/node_list.h"
#include "tools/gossamer_sim/cli/program_options.h"
#include "tools/gossamer_sim/cli/shared_options.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/run/progress.h"
#include "tools/gossamer_sim/run/run_pool.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {
namespace {

struct ExplainArguments : ProgramArguments {
  std::string node;  // as ParseNodeList takes it
  std::optional<Duration> at;
};

constexpr size_t kMostSuggested = 5;

struct NodeToExplain {
  sim::NodeIndex node;
  std::string why;
};

// Returns the nodes that had a part in an incident: first the primaries that nobody replaced, then
// those that took over, then the other victims.
std::vector<NodeToExplain> WorthALook(const sim::RunReport& report) {
  std::vector<NodeToExplain> lost;
  std::vector<NodeToExplain> winners;
  std::vector<NodeToExplain> others;
  for (const sim::IncidentTimes& incident : report.incidents) {
    for (const sim::VictimTimes& victim : incident.victims) {
      const bool replaced = !victim.was_primary || victim.covered;
      (replaced ? others : lost)
          .push_back({victim.node, (victim.was_primary ? "primary, hit by: " : "hit by: ") +
                                       incident.text +
                                       (replaced ? "" : "; its slots have not been served since")});
      if (victim.promoted && victim.winner != sim::NodeIndex{}) {
        winners.push_back(
            {victim.winner, "took the place of node " + std::to_string(victim.node.value)});
      }
    }
  }
  lost.insert(lost.end(), winners.begin(), winners.end());
  lost.insert(lost.end(), others.begin(), others.end());
  return lost;
}

// Runs the scenario and prints which nodes had a part in it, because without --node there is
// nothing to explain.
ExitCode SuggestNodes(const ExplainArguments& arguments, const RunRequest& request) {
  Progress progress(arguments.progress, arguments.quiet, 1, request.scenario->duration.us);
  const std::vector<RunOutcome> outcomes = RunAll({request}, 1, &progress);
  std::fputs("gossamer-sim: --node is missing: of which node?\n", stderr);
  if (!outcomes.front().report) return ExitCode::kUsage;
  const sim::RunReport& report = *outcomes.front().report;
  const std::vector<NodeToExplain> nodes = WorthALook(report);
  if (nodes.empty()) {
    std::fprintf(stderr, "No node was hit in this run: any from 0 to %zu will do.\n",
                 static_cast<size_t>(request.scenario->node_count()) - 1);
  }
  for (size_t i = 0; i < std::min(nodes.size(), kMostSuggested); ++i) {
    std::fprintf(stderr, "  %s\n      %s\n", sim::ExplainCommand(report, nodes[i].node).c_str(),
                 report.names.Named(nodes[i].why).c_str());
  }
  return ExitCode::kUsage;
}

ExitCode RunExplain(const ExplainArguments& arguments) {
  std::vector<ScenarioFile> files;
  const ExitCode read =
      ReadScenarioFiles(arguments.files, WantsColor(arguments.color, STDERR_FILENO), &files,
                        arguments.cell(), arguments.programs);
  if (read != ExitCode::kPass) return read;
  const sim::Scenario& scenario = *files.front().scenario;
  if (scenario.group) {
    std::fputs(
        "gossamer-sim: explain needs a cluster; for a group, `run` explains each failover, "
        "and --node-log keeps the logs\n",
        stderr);
    return ExitCode::kUsage;
  }
  if (!CheckPrograms(arguments.programs, files.front(), scenario,
                     WantsColor(arguments.color, STDERR_FILENO)))
    return ExitCode::kUsage;
  RunRequest request;
  request.scenario = &scenario;
  request.options = OptionsFor(arguments, scenario, arguments.seed.value_or(scenario.seed));
  if (arguments.node.empty()) return SuggestNodes(arguments, request);
  const auto nodes = sim::ParseNodeList(arguments.node, scenario);
  if (!nodes.ok() || nodes.value().size() != 1) {
    const std::string why =
        nodes.ok() ? Quoted(arguments.node) + " are several nodes" : nodes.error().message;
    std::fprintf(stderr, "gossamer-sim: --node: %s\n", why.c_str());
    return ExitCode::kUsage;
  }
  const auto node = static_cast<uint32_t>(nodes.value().front());
  std::optional<Instant> until;
  if (arguments.at) until = Instant{} + *arguments.at;
  if (arguments.at && *arguments.at > scenario.duration) {
    std::fprintf(stderr, "gossamer-sim: --at: the run ends after %s\n",
                 sim::FormatDuration(scenario.duration).c_str());
    return ExitCode::kUsage;
  }
  sim::Explainer explainer(sim::NodeIndex{node}, until);
  request.extras = {&explainer};
  Progress progress(arguments.progress, arguments.quiet, 1, scenario.duration.us);
  const std::vector<RunOutcome> outcomes = RunAll({request}, 1, &progress);
  if (!outcomes.front().error.empty()) {
    std::fprintf(stderr, "gossamer-sim: a run failed: %s\n", outcomes.front().error.c_str());
    return outcomes.front().code;
  }
  std::printf("%s, seed %llu, node %u\n\n%s", files.front().path.c_str(),
              static_cast<unsigned long long>(request.options.seed),  // NOLINT(google-runtime-int)
              node, explainer.Text().c_str());
  return Interrupted() ? ExitCode::kInterrupted : ExitCode::kPass;
}

void CheckExplain(const Command& command, ExplainArguments* a) {
  CheckOneCell(*a);
  LoadPrograms(command, a);
}

}  // namespace

Command ExplainCommand() {
  Command command("explain", "Show what happened to one node, and why", R"(
  gossamer-sim explain scenarios/quickstart.yaml --node 1
  gossamer-sim explain scenarios/quickstart.yaml --seed 7 --node 4 --at 85s
)");
  command.common = "--node --at --seed --rules";
  ExplainArguments* const a = command.Calls(RunExplain, CheckExplain);
  command.AddFiles("FILE", "A scenario file", 1, 1);
  command.Add("--node NODE",
              "The node: its number from 0; in a cluster from a layout also its id, address or "
              "name; if omitted, relevant nodes are suggested",
              &a->node);
  AddDuration(&command, "--at TIME", "Explain what led to this virtual time; default: all", &a->at);
  AddSeed(&command, a);
  AddRules(&command, a, "Protocol rules instead of the scenario's");
  AddBugs(&command, a, "Bugs to inject in addition to the scenario's");
  AddCpu(&command, a, "CPU preset instead of the scenario's");
  command.Group("What runs");
  AddCell(&command, a);
  command.Group("Options");
  AddBinaryOptions(&command, a);
  AddAppOptions(&command, a);
  return command;
}

}  // namespace gossamer::tool
