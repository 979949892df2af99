// `new` writes a first scenario for a cluster that exists, or for one of any size.
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/new_scenario.h"
#include "sim/text/escape.h"
#include "tools/gossamer_sim/commands.h"
#include "tools/gossamer_sim/incident_scenario.h"
#include "tools/gossamer_sim/input_ring.h"
#include "tools/gossamer_sim/progress.h"
#include "tools/gossamer_sim/scenario_file.h"
#include "tools/input_log/incident.h"

namespace gossamer::tool {
namespace {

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
  return stem.empty() ? "my-cluster" : stem;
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
  sim::NewScenario scenario;
  scenario.name = NameOf(arguments);
  if (!arguments.files.empty()) {
    std::optional<std::string> text = ReadWholeFile(arguments.files.front(), kMaxScenarioBytes);
    if (!text) return ExitCode::kEnvironment;
    scenario.nodes = *std::move(text);
    scenario.nodes_file = arguments.files.front();
  }
  scenario.shards = wanted.shards;
  scenario.replicas_per_shard = wanted.replicas;
  scenario.zones = wanted.zones;
  scenario.node_timeout = wanted.node_timeout;
  scenario.rules = arguments.simulation.rules.value_or("");
  scenario.lose = wanted.lose;
  if (!wanted.inputs.empty()) {
    const ExitCode code = TakeIncident(wanted.inputs, &scenario);
    if (code != ExitCode::kPass) return code;
  }
  const auto made = sim::WriteNewScenario(scenario);
  if (!made.ok()) {
    const sim::UnitError& error = made.error();
    return Fail(ExitCode::kUsage, error.message + (error.help.empty() ? "" : "; " + error.help));
  }
  std::vector<sim::Diagnostic> diagnostics;
  const bool runs =
      ParseScenario(made.value().text, wanted.out.empty() ? "first.yaml" : wanted.out, &diagnostics)
          .has_value();
  std::fputs(sim::Render(diagnostics, WantsColor(arguments.color, STDERR_FILENO)).c_str(), stderr);
  if (!runs) return ExitCode::kUsage;
  if (wanted.out.empty()) {
    std::fputs(made.value().text.c_str(), stdout);
    std::fflush(stdout);
  } else if (const ExitCode code = Write(made.value().text, wanted); code != ExitCode::kPass) {
    return code;
  }
  if (!made.value().note.empty()) std::fprintf(stderr, "note: %s\n", made.value().note.c_str());
  if (!arguments.quiet) SayWhatIsNext(arguments);
  return ExitCode::kPass;
}

}  // namespace gossamer::tool
