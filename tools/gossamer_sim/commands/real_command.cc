// `run --real` runs one scenario on real servers and in the simulator, and puts both into one
// table.
#include "tools/gossamer_sim/commands/real_command.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <set>
#include <thread>
#include <utility>

#include "core/base/words.h"
#include "core/cluster/settings/rules.h"
#include "nlohmann/json.hpp"
#include "sim/text/text_format.h"
#include "tools/gossamer_sim/cli/shared_options.h"
#include "tools/gossamer_sim/run/build_info.h"
#include "tools/gossamer_sim/run/progress.h"
#include "tools/gossamer_sim/run/run_pool.h"
#include "tools/guest/server/program.h"
#include "tools/real_cluster/check_scenario.h"
#include "tools/real_cluster/comparison.h"
#include "tools/real_cluster/machine.h"
#include "tools/real_cluster/real_run.h"

namespace gossamer::tool {
namespace {

using real::CoresShareCache;
using real::Program;

// A message takes so long between two processes of one machine, as measured on loopback.
constexpr Duration kLoopback = Micros(50);
// Returns the CPU preset that fits the programs. The phases of Redis and Valkey are read from what
// they log at loglevel debug, which can cost them as much again as their work.
std::string DefaultCpu(const std::vector<Program>& programs) {
  const bool all_ours =
      std::all_of(programs.begin(), programs.end(), [](const Program& p) { return p.ours(); });
  return all_ours ? "gossamer" : "redis-7-debug";
}

// ---- Where the nodes' files are ----

class RealDirectory {
 public:
  explicit RealDirectory(std::string wanted) : path_(std::move(wanted)), keep_(!path_.empty()) {}
  ~RealDirectory() {
    std::error_code ignored;
    if (!keep_ && !path_.empty()) std::filesystem::remove_all(path_, ignored);
  }
  RealDirectory(const RealDirectory&) = delete;
  RealDirectory& operator=(const RealDirectory&) = delete;

  // Makes the directory if need be. Returns false, with a line on stderr, when that fails or when
  // it is not empty.
  bool Open() {
    std::error_code failure;
    if (path_.empty()) {
      const char* base = std::getenv("TMPDIR");
      std::string name = std::string(base != nullptr ? base : "/tmp") + "/gossamer-real-XXXXXX";
      if (mkdtemp(name.data()) == nullptr) return Fail(name, std::strerror(errno));
      path_ = name;
      return true;
    }
    std::filesystem::create_directories(path_, failure);
    if (failure) return Fail(path_, failure.message());
    // Redis changes to its own directory, from which a relative path would lead elsewhere.
    path_ = std::filesystem::absolute(path_).string();
    if (!std::filesystem::is_empty(path_, failure)) return Fail(path_, "is not empty");
    return true;
  }
  // Makes the directory of one run and returns its path.
  std::string Make(uint64_t seed) const {
    std::string path = path_ + "/seed-" + std::to_string(seed);
    std::error_code ignored;
    std::filesystem::create_directories(path, ignored);
    return path;
  }
  void Keep() { keep_ = true; }
  const std::string& path() const { return path_; }

 private:
  static bool Fail(const std::string& path, const std::string& why) {
    std::fprintf(stderr, "gossamer-sim: --real-dir %s: %s\n", path.c_str(), why.c_str());
    return false;
  }

  std::string path_;
  bool keep_;
};

// ---- The simulated side ----

// Returns the scenario as real servers run it on one machine: loopback without losses, all nodes on
// the machine's cores, no `write_rate`, and each node by the rules nearest to its program.
sim::Scenario Twin(const sim::Scenario& scenario, const std::vector<Program>& programs,
                   const RealArguments& arguments) {
  sim::Scenario twin = scenario;
  twin.latency.quantiles = {{500'000, kLoopback}};
  twin.between_zones.reset();
  twin.loss = sim::Ppm{};
  twin.bandwidth_bytes_per_s = 0;
  twin.replication.write_bytes_per_s = 0;
  if (twin.workload) {
    twin.replication.lag = kLoopback;
    twin.workload->server.emplace("repl-diskless-sync-delay", "0");
  }
  if (twin.cpu.preset == "none") twin.cpu.preset = DefaultCpu(real::WithReplicas(programs));
  if (arguments.cpu) twin.cpu.preset = *arguments.cpu;
  if (twin.cpu.preset != "none") {
    twin.cpu.cores_per_machine = std::max(1u, std::thread::hardware_concurrency());
    twin.cpu.nodes_per_machine = static_cast<uint32_t>(twin.node_count());
    twin.cpu.shared_cache = CoresShareCache();
  }
  for (int64_t shard = 0; shard < twin.shards; ++shard) {
    for (const bool primary : {true, false}) {
      const Program& program = real::ProgramOfNode(programs, shard, primary);
      if (program.ours() || arguments.rules) continue;
      sim::NodeOverride& entry = twin.overrides.emplace_back();
      entry.target.shards = {shard};
      entry.target.role = primary ? sim::Target::Role::kPrimary : sim::Target::Role::kReplica;
      entry.rules = std::string(program.NearestRules());
    }
  }
  return twin;
}

// Returns "redis-7 (nearest to redis-server 7.0.15), gossamer (the scenario's, for gossamer-server
// 0.3.0)".
std::string RulesText(const sim::Scenario& scenario, const std::vector<Program>& programs,
                      const RealArguments& arguments) {
  if (arguments.rules) return *arguments.rules + " (--rules)";
  std::string text;
  std::set<std::string> told;
  for (const Program& program : real::WithReplicas(programs)) {
    const std::string of_program =
        program.ours()
            ? scenario.rules + " (the scenario's, for " + program.Text() + ")"
            : std::string(program.NearestRules()) + " (nearest to " + program.Text() + ")";
    if (told.insert(of_program).second) text += (text.empty() ? "" : ", ") + of_program;
  }
  return text;
}

real::ComparisonHead HeadOf(const sim::Scenario& scenario, const sim::Scenario& twin,
                            const std::vector<Program>& programs, const RealArguments& arguments) {
  real::ComparisonHead head;
  for (const Program& program : programs) {
    head.programs.push_back(program.Text());
    if (program.replicas) head.programs.back() += " with replicas of " + program.replicas->Text();
  }
  std::string names = Joined(head.programs);
  if (programs.size() > 1) names += " in turn by shard";
  head.real = names + ", " + std::to_string(scenario.node_count()) + " processes on this machine";
  head.rules = RulesText(scenario, programs, arguments);
  head.cpu = sim::CpuText(twin.cpu);
  head.simulated = "rules " + head.rules + "; cpu " + head.cpu +
                   "; latency 50 us as on loopback; " + "seeds 1 to " +
                   std::to_string(arguments.simulated_seeds);
  head.settle = arguments.settle;
  head.passed_over = real::PassedOver(scenario);
  return head;
}

std::vector<sim::RunReport> Simulate(const sim::Scenario& twin, const RealArguments& arguments) {
  std::vector<RunRequest> requests;
  for (uint64_t seed = 1; seed <= arguments.simulated_seeds; ++seed) {
    RunRequest& request = requests.emplace_back();
    request.scenario = &twin;
    request.options.seed = seed;
    request.options.rules = arguments.rules;
    request.options.stop_at = arguments.stop_at;
  }
  const auto total = static_cast<int64_t>(requests.size()) * twin.duration.us;
  Progress progress(arguments.progress, arguments.quiet, requests.size(), total);
  std::vector<sim::RunReport> reports;
  for (RunOutcome& outcome : RunAll(requests, static_cast<size_t>(arguments.jobs), &progress)) {
    if (outcome.report) reports.push_back(std::move(*outcome.report));
  }
  return reports;
}

// ---- The real side ----

bool CanRun(const ScenarioFile& file, bool color) {
  sim::DiagnosticSink sink(file.text, file.path);
  real::CheckScenario(*file.scenario, &sink);
  std::vector<sim::Diagnostic> diagnostics;
  sink.Finish(&diagnostics);
  std::fputs(sim::Render(diagnostics, color).c_str(), stderr);
  return !sim::HasErrors(diagnostics);
}

ExitCode RunAllReal(const sim::Scenario& scenario, const std::vector<Program>& programs,
                    const std::vector<uint64_t>& seeds, const RealArguments& arguments,
                    RealDirectory* directory, std::vector<real::RealResult>* results) {
  for (const uint64_t seed : seeds) {
    real::RealSpec spec;
    spec.scenario = &scenario;
    spec.programs = &programs;
    spec.rules = arguments.rules;
    spec.seed = seed;
    spec.settle = arguments.settle;
    spec.stop_at = arguments.stop_at;
    spec.directory = directory->Make(seed);
    spec.interrupted = Interrupted;
    const bool tells = !arguments.quiet && arguments.progress != ProgressMode::kNone;
    spec.say = [seed, tells](const std::string& line) {
      if (tells) {
        std::fprintf(stderr, "real, seed %s: %s\n", std::to_string(seed).c_str(), line.c_str());
      }
    };
    auto result = real::RunReal(spec);
    if (!result.ok() && Interrupted()) return ExitCode::kInterrupted;
    if (!result.ok()) {
      directory->Keep();
      std::fprintf(stderr, "gossamer-sim: %s\ngossamer-sim: logs are kept in %s\n",
                   std::string(result.status().message()).c_str(), spec.directory.c_str());
      return ExitCode::kEnvironment;
    }
    results->push_back(*std::move(result));
    if (Interrupted()) return ExitCode::kInterrupted;
  }
  return ExitCode::kPass;
}

}  // namespace

void AddRealOptions(Command* run, RealArguments* out) {
  run->Group("Real servers");
  run->Add("--real",
           "Run the timeline against real processes too, and compare: redis-server, "
           "valkey-server, gossamer-server or paths; A,B: alternating by shard; A+B: primaries "
           "run A, replicas B",
           &out->real_programs)
      .Words({"redis-server", "valkey-server", "gossamer-server"});
  const auto read_settle = [out](const std::string& text) {
    const sim::Parsed<Duration> settle = sim::ParseDuration(text);
    if (!settle.ok()) throw UsageError("--settle: " + settle.error().message);
    out->settle = settle.value();
  };
  run->Add("--settle TIME",
           "With --real: time from readiness to the first fault; default: the scenario's",
           read_settle);
  const auto read_seeds = [out](const std::string& text) {
    out->simulated_seeds = ReadCount("--simulated-seeds", text, 100'000);
  };
  run->Add("--simulated-seeds N", "With --real: compare with seeds 1 to N; default: 200",
           read_seeds)
      .Default("200");
  run->Add("--real-dir DIRECTORY",
           "With --real: a directory for the nodes' files and logs, which are kept",
           &out->real_directory);
}

void CheckRealOptions(const Command& run, const RealArguments& arguments) {
  constexpr uint64_t kMostRealSeeds = 1000;
  if (arguments.real_programs.empty()) {
    const std::string unused = run.FirstGiven({"--settle", "--real-dir", "--simulated-seeds"});
    if (!unused.empty()) throw UsageError(unused + " without --real");
    return;
  }
  if (arguments.files.size() > 1) throw UsageError("--real takes one scenario");
  std::string simulated = run.FirstGiven({"--events",      "--record",     "--perfetto",
                                          "--pcap",        "--node-log",   "--junit",
                                          "--markdown",    "--csv",        "--html",
                                          "--prometheus",  "--verbose",    "--brief",
                                          "--digest-only", "--fail-fast",  "--save-baseline",
                                          "--baseline",    "--max-events", "--end-when-settled",
                                          "--bugs",        "--transport"});
  if (*run.Find("--annotations")->text == "github") simulated = "--annotations";
  if (!simulated.empty())
    throw UsageError(simulated + " beside --real: it concerns simulated runs alone");
  if (arguments.seed_range && arguments.last_seed - arguments.first_seed >= kMostRealSeeds) {
    throw UsageError("--seeds: with --real at most " + std::to_string(kMostRealSeeds));
  }
}

ExitCode RunOnRealServers(const RealArguments& arguments, const ScenarioFile& file,
                          const std::vector<uint64_t>& seeds, bool json) {
  const sim::Scenario& scenario = *file.scenario;
  if (!CanRun(file, WantsColor(arguments.color, STDERR_FILENO))) return ExitCode::kUsage;
  const auto programs = real::FindPrograms(arguments.real_programs);
  if (!programs.ok()) {
    std::fprintf(stderr, "gossamer-sim: --real: %s\n",
                 std::string(programs.status().message()).c_str());
    return ExitCode::kUsage;
  }
  RealDirectory directory(arguments.real_directory);
  if (!directory.Open()) return ExitCode::kEnvironment;
  std::vector<real::RealResult> results;
  ExitCode code = RunAllReal(scenario, *programs, seeds, arguments, &directory, &results);
  if (results.empty()) return code;
  // The simulated runs come after the real ones, because both would want the same processors.
  const sim::Scenario twin = Twin(scenario, *programs, arguments);
  const std::vector<sim::RunReport> simulated = Simulate(twin, arguments);
  if (Interrupted()) code = ExitCode::kInterrupted;
  const real::ComparisonHead head = HeadOf(scenario, twin, *programs, arguments);
  if (json) {
    std::puts(real::ComparisonJson(head, results, simulated).dump(2).c_str());
  } else {
    std::fputs(real::ComparisonText(head, results, simulated).c_str(), stdout);
  }
  return Worse(code, CodeOf(real::VerdictOf(results)));
}

}  // namespace gossamer::tool
