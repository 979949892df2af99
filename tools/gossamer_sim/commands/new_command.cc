// `new` writes a first scenario for a cluster that exists, or for one of any size.
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/inventory/describe/new_scenario.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/text/escape.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/input/cluster_sources.h"
#include "tools/gossamer_sim/replay/incident_scenario.h"
#include "tools/gossamer_sim/replay/input_ring.h"
#include "tools/gossamer_sim/run/scenario_file.h"
#include "tools/input_log/incident.h"

namespace gossamer::tool {
namespace {

constexpr size_t kLongestName = 100;  // of a scenario

// Writes the scenario to a file. It replaces an existing file only with --force.
ExitCode Write(const std::string& text, const NewArguments& wanted) {
  std::FILE* file = std::fopen(wanted.out.c_str(), wanted.force ? "wb" : "wbx");
  if (file == nullptr && errno == EEXIST) {
    return Fail(ExitCode::kUsage, wanted.out + " exists; --force replaces it");
  }
  bool good = file != nullptr && std::fwrite(text.data(), 1, text.size(), file) == text.size();
  if (file != nullptr) good = std::fclose(file) == 0 && good;
  if (good) return ExitCode::kPass;
  return Fail(ExitCode::kEnvironment, "cannot write " + wanted.out + ": " + std::strerror(errno));
}

std::string NameOf(const Arguments& arguments) {
  const std::string& path = arguments.new_scenario.out;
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

sim::NewScenario FromOptionsAlone(const NewArguments& wanted) {
  const ClusterArguments& cluster = wanted.cluster;
  sim::NewScenario scenario;
  scenario.shards = wanted.shards;
  scenario.replicas_per_shard = wanted.replicas;
  scenario.zones = cluster.zones;
  scenario.hosts = cluster.hosts;
  scenario.rules = cluster.rules.value_or("");
  sim::SetConfig(cluster.config, &scenario);
  if (cluster.shard_bytes > 0u) scenario.data.emplace().shard_bytes = *cluster.shard_bytes;
  scenario.write_bytes_per_s = cluster.write_bytes_per_s.value_or(0);
  return scenario;
}

void SayWhatIsNext(const Arguments& arguments) {
  const std::string& path = arguments.new_scenario.out;
  if (!path.empty()) {
    std::fprintf(stderr, "next: gossamer-sim run %s --seeds 1..20\n", sim::ShellWord(path).c_str());
    return;
  }
  std::fputs(
      "next: save this as first.yaml (or add --out first.yaml), then "
      "gossamer-sim run first.yaml --seeds 1..20\n",
      stderr);
}

}  // namespace

ExitCode NewCommand(const Arguments& arguments) {
  const NewArguments& wanted = arguments.new_scenario;
  sim::ClusterDescription description;
  sim::NewScenario& scenario = description.scenario;
  if (wanted.cluster.given()) {
    const ExitCode code = ReadDescription(wanted.cluster, &description);
    if (code != ExitCode::kPass) return code;
  } else {
    scenario = FromOptionsAlone(wanted);
  }
  scenario.name = NameOf(arguments);
  // The scenario of an incident passes if it reproduces what was seen, however harmful that was.
  if (wanted.inputs.empty()) scenario.version = sim::kLatestScenarioVersion;
  scenario.lose = wanted.lose;
  if (!wanted.inputs.empty()) {
    const ExitCode code = TakeIncident(wanted.inputs, &scenario);
    if (code != ExitCode::kPass) return code;
  }
  const auto made = sim::WriteNewScenario(scenario);
  if (!made.ok()) return FailWith(made.error());
  if (!CheckNewScenario(made.value())) return ExitCode::kUsage;
  if (wanted.out.empty()) {
    std::fputs(made.value().text.c_str(), stdout);
    std::fflush(stdout);
  } else if (const ExitCode code = Write(made.value().text, wanted); code != ExitCode::kPass) {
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

}  // namespace gossamer::tool
