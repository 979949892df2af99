// `new` writes a first scenario for a cluster that exists, or for one of any size.
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/quoted_words.h"
#include "core/base/words.h"
#include "sim/inventory/describe/new_scenario.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/units.h"
#include "tools/gossamer_sim/cli/cluster_arguments.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/input/cluster_sources.h"
#include "tools/gossamer_sim/replay/incident_scenario.h"
#include "tools/gossamer_sim/replay/input_ring.h"
#include "tools/gossamer_sim/run/scenario_file.h"
#include "tools/input_log/incident.h"

namespace gossamer::tool {
namespace {

struct NewArguments : CommonArguments {
  ClusterArguments cluster;
  std::string lose;
  std::string inputs;  // path of a server's input log
  std::string out;     // path, empty: stdout
  bool force = false;
  int64_t shards = 3;
  int64_t replicas = 1;
};

constexpr size_t kLongestName = 100;  // of a scenario

// Writes the scenario to a file. It replaces an existing file only with --force.
ExitCode Write(const std::string& text, const NewArguments& arguments) {
  std::FILE* file = std::fopen(arguments.out.c_str(), arguments.force ? "wb" : "wbx");
  if (file == nullptr && errno == EEXIST) {
    return Fail(ExitCode::kUsage, arguments.out + " exists; --force replaces it");
  }
  bool good = file != nullptr && std::fwrite(text.data(), 1, text.size(), file) == text.size();
  if (file != nullptr) good = std::fclose(file) == 0 && good;
  if (good) return ExitCode::kPass;
  return Fail(ExitCode::kEnvironment,
              "cannot write " + arguments.out + ": " + std::strerror(errno));
}

std::string NameOf(const NewArguments& arguments) {
  const std::string& path = arguments.out;
  const std::string stem = std::filesystem::path(path).stem().string();
  const bool usable =
      !stem.empty() && stem.size() <= kLongestName && stem.find("${") == std::string::npos;
  return usable ? sim::Printable(stem) : "my-cluster";
}

// Reports what the loader finds in the new scenario. The user has not seen that text, so each
// message names the option or file that the line comes from. Returns whether the scenario loads.
bool CheckNewScenario(const sim::NewScenarioText& made) {
  std::vector<sim::Diagnostic> diagnostics;
  const bool loads = ParseScenario(made.text, "", &diagnostics).has_value();
  for (const sim::Diagnostic& d : diagnostics) {
    const std::string& source = sim::SourceOfLine(made, d.line);
    const std::string text =
        sim::Printable(source + ": " + d.message + (d.help.empty() ? "" : "; " + d.help));
    if (d.severity == sim::Severity::kError) {
      Fail(ExitCode::kUsage, text);
    } else if (loads) {  // beside an error, a warning is often only its consequence
      std::fprintf(stderr, "%s: %s\n", std::string(sim::SeverityName(d.severity)).c_str(),
                   text.c_str());
    }
  }
  return loads;
}

ExitCode TakeIncident(const std::string& path, sim::NewScenario* scenario) {
  const std::optional<InputRing> ring = ReadInputRing(path);
  if (!ring) return ExitCode::kEnvironment;
  const auto incident = ReadIncident(ring->previous, ring->segment);
  if (!incident.ok()) {
    return Fail(ExitCode::kUsage, path + ": " + std::string(incident.status().message()));
  }
  scenario->nodes_file = path;
  for (const std::string& note : TellIncident(*incident, scenario)) {
    std::fprintf(stderr, "note: %s\n", note.c_str());
  }
  return ExitCode::kPass;
}

sim::NewScenario FromOptionsAlone(const NewArguments& arguments) {
  const ClusterArguments& cluster = arguments.cluster;
  sim::NewScenario scenario;
  scenario.shards = arguments.shards;
  scenario.replicas_per_shard = arguments.replicas;
  scenario.zones = cluster.zones;
  scenario.hosts = cluster.hosts;
  scenario.rules = cluster.rules.value_or("");
  sim::SetConfig(cluster.config, &scenario);
  if (cluster.shard_bytes > 0u) scenario.data.emplace().shard_bytes = *cluster.shard_bytes;
  scenario.write_bytes_per_s = cluster.write_bytes_per_s.value_or(0);
  return scenario;
}

void SayWhatIsNext(const NewArguments& arguments) {
  const std::string& path = arguments.out;
  if (!path.empty()) {
    std::fprintf(stderr, "next: gossamer-sim run %s --seeds 1..20\n", ShellWord(path).c_str());
    return;
  }
  std::fputs(
      "next: save this as first.yaml (or add --out first.yaml), then "
      "gossamer-sim run first.yaml --seeds 1..20\n",
      stderr);
}

ExitCode RunNew(const NewArguments& arguments) {
  sim::ClusterDescription description;
  sim::NewScenario& scenario = description.scenario;
  if (arguments.cluster.given()) {
    const ExitCode code = ReadDescription(arguments.cluster, &description);
    if (code != ExitCode::kPass) return code;
  } else {
    scenario = FromOptionsAlone(arguments);
  }
  scenario.name = NameOf(arguments);
  // The scenario of an incident passes if it reproduces what was seen, however harmful that was.
  if (arguments.inputs.empty()) scenario.version = sim::kLatestScenarioVersion;
  scenario.lose = arguments.lose;
  if (!arguments.inputs.empty()) {
    const ExitCode code = TakeIncident(arguments.inputs, &scenario);
    if (code != ExitCode::kPass) return code;
  }
  const auto made = sim::WriteNewScenario(scenario);
  if (!made.ok()) return FailWith(made.error());
  if (!CheckNewScenario(made.value())) return ExitCode::kUsage;
  if (arguments.out.empty()) {
    std::fputs(made.value().text.c_str(), stdout);
    std::fflush(stdout);
  } else if (const ExitCode code = Write(made.value().text, arguments); code != ExitCode::kPass) {
    return code;
  }
  for (const std::string& assumption : description.assumptions) {
    if (!arguments.quiet) std::fprintf(stderr, "note: %s\n", assumption.c_str());
  }
  if (!made.value().note.empty()) std::fprintf(stderr, "note: %s\n", made.value().note.c_str());
  if (!made.value().warning.empty())
    std::fprintf(stderr, "warning: %s\n", made.value().warning.c_str());
  if (!arguments.quiet) SayWhatIsNext(arguments);
  return ExitCode::kPass;
}

int64_t ReadSize(std::string_view option, const std::string& text, int64_t least) {
  const sim::Parsed<int64_t> count = sim::ParseInteger(text);
  if (!count.ok() || count.value() < least) {
    throw UsageError(std::string(option) + ": " + Quoted(text) + " is no number from " +
                     std::to_string(least));
  }
  return count.value();
}

void CheckNew(const Command& command, NewArguments* a) {
  CheckCluster(&a->cluster);
  if (a->cluster.given() && !command.FirstGiven({"--shards", "--replicas"}).empty()) {
    throw UsageError("--shards and --replicas beside " + a->cluster.file + a->cluster.host +
                     ", which says how many nodes there are");
  }
}

}  // namespace

Command NewCommand() {
  Command command("new", "Write a first scenario, for your own cluster or one of any size", R"(
  gossamer-sim new 10.0.0.7:6379 --out primary.yaml
  gossamer-sim new nodes.txt --server-version redis-7.0.15 --lose host=10.0.0.7 --out host.yaml
  gossamer-sim new --shards 30 --replicas 1 --lose 10% --out storm.yaml
  redis-cli cluster nodes > nodes.txt
  gossamer-sim new nodes.txt --lose zone=a --zones a=10.1.0.0/16,b=10.2.0.0/16 --out zone_a.yaml
  gossamer-sim new 10.0.0.7:6379 --kubernetes pods.json --lose host=worker-2
  gossamer-sim new --from-inputs node.log --out incident.yaml
)");
  command.common = "--lose --out --server-version --zones --shards --user --askpass --tls";
  NewArguments* const a = command.Calls(RunNew, CheckNew);
  AddClusterOptions(&command, &a->cluster);
  command.Group("What happens");
  command.Add("--lose WHAT",
              "The nodes to lose: zone=a, host=NAME or IP, node=10.0.0.7:6379, shard=3, 10% or a "
              "number of nodes; default: one primary",
              &a->lose);
  command.Group("The cluster");
  command.Add("--shards N", "Without CLUSTER: the number of shards, in --zones a,b,c; default: 3",
              [a](const std::string& text) { a->shards = ReadSize("--shards", text, 1); });
  command.Add("--replicas N", "Replicas per shard; default: 1",
              [a](const std::string& text) { a->replicas = ReadSize("--replicas", text, 0); });
  command.Group("What happens");
  command
      .Add("--from-inputs FILE",
           "Take the cluster and its faults from a server's --gossamer-record-inputs file",
           &a->inputs)
      .Input()
      .Excludes(
          {"CLUSTER", "--uri", "--lose", "--node-timeout", "--config", "--shards", "--replicas"});
  command.Group("Output");
  command.Add("--out FILE", "Write to this file instead of stdout", &a->out).Output();
  command.Add("--force", "Replace the file if it exists", &a->force);
  return command;
}

}  // namespace gossamer::tool
