#include "tools/gossamer_sim/cli/real_arguments.h"

#include <utility>

#include "CLI/App.hpp"
#include "CLI/Config.hpp"
#include "CLI/Formatter.hpp"
#include "sim/scenario/types/units.h"
#include "tools/gossamer_sim/cli/arguments.h"

namespace gossamer::tool {
namespace {

constexpr uint64_t kMostRealSeeds = 1000;
constexpr uint64_t kMostSimulatedSeeds = 100'000;

// Returns an option that was given and concerns simulated runs alone, or null when there is none.
const char* OnlySimulated(const Arguments& a) {
  const std::pair<const char*, bool> options[] = {
      {"--events", !a.trace.events.empty()},
      {"--record", !a.trace.record.empty()},
      {"--perfetto", !a.trace.perfetto.empty()},
      {"--pcap", !a.trace.pcap.empty()},
      {"--node-log", !a.trace.node_log.empty()},
      {"--junit", !a.reports.junit.empty()},
      {"--markdown", !a.reports.markdown.empty()},
      {"--csv", !a.reports.csv.empty()},
      {"--html", !a.reports.html.empty()},
      {"--prometheus", !a.reports.prometheus.empty()},
      {"--verbose", a.reports.verbose},
      {"--brief", a.reports.brief},
      {"--digest-only", a.reports.digest_only},
      {"--fail-fast", a.fail_fast},
      {"--save-baseline", !a.baseline.save.empty()},
      {"--baseline", !a.baseline.file.empty()},
      {"--annotations", a.reports.github_annotations},
      {"--max-events", a.simulation.max_events != 0},
      {"--end-when-settled", a.simulation.end_when_settled},
      {"--bugs", !a.simulation.bugs.empty()},
      {"--transport", a.simulation.transport != sim::Transport::kTyped}};
  for (const auto& [name, given] : options) {
    if (given) return name;
  }
  return nullptr;
}

std::string CheckUnused(const RealArguments& real) {
  const std::pair<const char*, bool> options[] = {
      {"--settle", !real.settle_text.empty()},
      {"--real-dir", !real.directory.empty()},
      {"--simulated-seeds", real.simulated_seeds_text != "200"}};
  for (const auto& [name, given] : options) {
    if (given) return std::string(name) + " without --real";
  }
  return {};
}

}  // namespace

void AddRealOptions(CLI::App* run, RealArguments* out) {
  run->add_option(
         "--real", out->programs,
         "Run the timeline against real processes too, and compare: redis-server, "
         "valkey-server, gossamer-server or paths; A,B: alternating by shard; A+B: primaries "
         "run A, replicas B")
      ->group("Real servers");
  run->add_option("--settle", out->settle_text,
                  "With --real: time from readiness to the first fault; default: the scenario's")
      ->group("Real servers");
  run->add_option("--simulated-seeds", out->simulated_seeds_text,
                  "With --real: compare with seeds 1 to N; default: 200")
      ->group("Real servers");
  run->add_option("--real-dir", out->directory,
                  "With --real: a directory for the nodes' files and logs, which are kept")
      ->group("Real servers");
}

std::string CheckRealArguments(Arguments* arguments) {
  RealArguments& real = arguments->real;
  if (real.programs.empty()) return CheckUnused(real);
  if (arguments->files.size() > 1) return "--real takes one scenario";
  if (const char* option = OnlySimulated(*arguments)) {
    return std::string(option) + " beside --real: it concerns simulated runs alone";
  }
  if (arguments->simulation.seed_range &&
      arguments->simulation.last_seed - arguments->simulation.first_seed >= kMostRealSeeds) {
    return "--seeds: with --real at most " + std::to_string(kMostRealSeeds);
  }
  if (!real.settle_text.empty()) {
    const sim::Parsed<Duration> settle = sim::ParseDuration(real.settle_text);
    if (!settle.ok()) return "--settle: " + settle.error().message;
    real.settle = settle.value();
  }
  const sim::Parsed<uint64_t> seeds = sim::ParseUnsigned(real.simulated_seeds_text);
  if (!seeds.ok()) return "--simulated-seeds: " + seeds.error().message;
  if (seeds.value() == 0 || seeds.value() > kMostSimulatedSeeds) {
    return "--simulated-seeds: expected 1 to " + std::to_string(kMostSimulatedSeeds);
  }
  real.simulated_seeds = seeds.value();
  return {};
}

}  // namespace gossamer::tool
