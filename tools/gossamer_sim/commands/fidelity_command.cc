// `fidelity` simulates measured rows of real clusters many times, and says how well they fit.

#include <algorithm>
#include <cinttypes>
#include <cstdio>
#include <deque>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/strings.h"
#include "sim/measure/phases.h"
#include "tools/fidelity/fidelity.h"
#include "tools/fidelity/measured.h"
#include "tools/fidelity/rates.h"
#include "tools/gossamer_sim/cli/command_files.h"
#include "tools/gossamer_sim/cli/shared_options.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/run/progress.h"
#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {
namespace {

struct FidelityArguments : SimulationArguments {
  uint64_t runs = 0;      // simulated, a row
  std::string only_rows;  // part of a row's name, empty: all
  std::string samples;    // path, empty: none
  bool saturated = false;
};

// With fewer runs a row the simulated distributions are too coarse for verdicts.
constexpr uint64_t kFewestRuns = 100;

// Returns whole milliseconds. The rest is cut off, as in the timestamps of real logs.
int64_t MillisOf(Duration length) { return length.us / 1000; }

Figures FiguresOf(const sim::IncidentTimes& incident) {
  Figures run;
  for (size_t f = 0; f < kFigures.size(); ++f) {
    const auto phases = sim::Phases();
    const auto phase = std::find_if(phases.begin(), phases.end(), [&](const sim::Phase& p) {
      return p.key == kFigures[f].phase;
    });
    const auto value = phase->of_incident(incident);
    if (value) run[f] = MillisOf(*value);
  }
  return run;
}

// Returns the row's name, such as "valkey-30-5000-single".
std::string NameOf(const MeasuredRow& row) {
  return row.server + "-" + std::to_string(row.nodes) + "-" + std::to_string(row.timeout_ms) + "-" +
         row.kind;
}

// Returns the share of the machine that other processes took: its measured utilisation without the
// cluster's own part, which the simulated run `alone` tells.
sim::Ppm BackgroundOf(const sim::RunReport& alone, const sim::CpuSpec& cpu, int64_t util_percent) {
  uint64_t busy_us = 0;
  for (const sim::NodeCpu& node : alone.load.cpu) busy_us += node.busy_us;
  const uint64_t cores_us = alone.virtual_us() * cpu.cores_per_machine;
  const auto own = static_cast<int64_t>(busy_us * 1'000'000 / std::max<uint64_t>(cores_us, 1));
  const int64_t others = util_percent * 10'000 - own;
  return {static_cast<uint32_t>(std::clamp<int64_t>(others, 0, 950'000))};
}

// A Study simulates each measured cluster once for all of its rows.
class Study {
 public:
  Study(const FidelityArguments& arguments, std::vector<MeasuredRow> rows)
      : arguments_(arguments),
        rows_(std::move(rows)),
        series_((arguments.runs + kTurns - 1) / kTurns),
        samples_(rows_.size()) {
    for (const MeasuredRow& row : rows_) {
      const bool counts = !RunsOf(row).empty();
      const MeasuredCluster cluster = ClusterOf(row);
      const bool known = std::find(clusters_.begin(), clusters_.end(), cluster) != clusters_.end();
      if (counts && !known) clusters_.push_back(cluster);
    }
  }

  const std::vector<MeasuredRow>& rows() const { return rows_; }
  // Returns the simulated runs by row. A row has none when no measured run of its cluster is
  // judged.
  const std::vector<Samples>& samples() const { return samples_; }

  // Simulates all clusters. Returns false when that was interrupted, when a run failed, or when a
  // figure happened in no run.
  bool Simulate(const Calibration& machine) {
    int64_t total_us = 0;
    for (const MeasuredCluster& cluster : clusters_) {
      total_us += SeriesOf(cluster, {}, 1).duration.us * static_cast<int64_t>(series_);
    }
    Progress progress(arguments_.progress, arguments_.quiet, clusters_.size() * series_, total_us);
    for (const MeasuredCluster& cluster : clusters_) {
      sim::CpuSpec cpu = machine.CpuOf(cluster.server, cluster.nodes, cluster.timeout_ms);
      if (cpu.preset != "none" && !AddBackground(cluster, &cpu)) return false;
      if (!SimulateCluster(cluster, cpu, &progress)) return false;
    }
    for (size_t r = 0; r < rows_.size(); ++r) {
      for (size_t f = 0; f < kFigures.size(); ++f) {
        if (RunsOf(rows_[r]).empty() || !ValuesOf(samples_[r], f).empty()) continue;
        return Failed(NameOf(rows_[r]),
                      std::string(kFigures[f].column) + " happened in no simulated run");
      }
    }
    return true;
  }

 private:
  const MeasuredRuns& RunsOf(const MeasuredRow& row) const {
    return arguments_.saturated ? row.saturated : row.runs;
  }

  bool AddBackground(const MeasuredCluster& cluster, sim::CpuSpec* cpu) const {
    int64_t util_sum = 0;
    size_t count = 0;
    for (const MeasuredRow& row : rows_) {
      if (!(ClusterOf(row) == cluster)) continue;
      const MeasuredRuns& runs = RunsOf(row);
      util_sum += runs.util_sum;
      count += runs.figures.size();
    }
    const sim::Scenario scenario = SeriesOf(cluster, *cpu, 1);
    const std::vector<RunOutcome> alone = RunAll({{&scenario, {}, "", {}}}, 1, nullptr);
    if (!alone[0].report) return Failed(scenario.name, alone[0].error);
    cpu->background =
        BackgroundOf(*alone[0].report, scenario.cpu, util_sum / static_cast<int64_t>(count));
    return true;
  }

  bool SimulateCluster(const MeasuredCluster& cluster, const sim::CpuSpec& cpu,
                       Progress* progress) {
    std::deque<sim::Scenario> scenarios;
    std::vector<RunRequest> requests;
    for (uint64_t seed = 1; seed <= series_; ++seed) {
      RunRequest& request = requests.emplace_back();
      request.scenario = &scenarios.emplace_back(SeriesOf(cluster, cpu, seed));
      request.options.seed = seed;
      request.options.digest = false;
    }
    for (const RunOutcome& outcome :
         RunAll(requests, static_cast<size_t>(arguments_.jobs), progress)) {
      if (Interrupted()) return false;
      if (!outcome.report) return Failed(scenarios.front().name, outcome.error);
      for (const sim::IncidentTimes& incident : outcome.report->incidents) {
        AddSample(cluster, incident);
      }
    }
    return true;
  }

  void AddSample(const MeasuredCluster& cluster, const sim::IncidentTimes& incident) {
    for (size_t r = 0; r < rows_.size(); ++r) {
      if (rows_[r].kind == incident.text && ClusterOf(rows_[r]) == cluster) {
        samples_[r].push_back(FiguresOf(incident));
      }
    }
  }

  static bool Failed(const std::string& name, const std::string& why) {
    std::fprintf(stderr, "gossamer-sim: %s: %s\n", name.c_str(), why.c_str());
    return false;
  }

  const FidelityArguments& arguments_;
  std::vector<MeasuredRow> rows_;
  std::vector<MeasuredCluster> clusters_;
  uint64_t series_;  // of each cluster
  std::vector<Samples> samples_;
};

bool WriteSamples(const std::string& path, const std::vector<MeasuredRow>& rows,
                  const std::vector<Samples>& samples) {
  std::ofstream out(path);
  out << "row,figure,values_ms\n";
  for (size_t r = 0; r < rows.size(); ++r) {
    for (size_t f = 0; f < kFigures.size(); ++f) {
      out << NameOf(rows[r]) << ',' << kFigures[f].column << ',';
      const char* separator = "";
      for (const int64_t value : ValuesOf(samples[r], f)) {
        out << separator << value;
        separator = " ";
      }
      out << '\n';
    }
  }
  return out.flush().good();
}

ExitCode Ended() { return Interrupted() ? ExitCode::kInterrupted : ExitCode::kInternal; }

// Simulates each row's cluster at rest, in one run. Returns false when that was interrupted or a
// run failed.
bool SimulateRates(const FidelityArguments& arguments, const Calibration& machine,
                   std::vector<Rates>* rates) {
  std::deque<sim::Scenario> scenarios;
  std::vector<RunRequest> requests;
  int64_t total_us = 0;
  for (const RateRow& row : machine.rows) {
    const sim::CpuSpec cpu = machine.CpuOf(row.server, row.nodes, row.timeout_ms);
    RunRequest& request = requests.emplace_back();
    request.scenario = &scenarios.emplace_back(RestOf(row, cpu));
    request.options.digest = false;
    total_us += request.scenario->duration.us;
  }
  Progress progress(arguments.progress, arguments.quiet, requests.size(), total_us);
  for (const RunOutcome& outcome :
       RunAll(requests, static_cast<size_t>(arguments.jobs), &progress)) {
    if (!outcome.report || Interrupted()) return false;
    rates->push_back(RatesOf(*outcome.report));
  }
  return true;
}

ExitCode CompareRates(const FidelityArguments& arguments, const Calibration& machine) {
  std::vector<Rates> simulated;
  if (!SimulateRates(arguments, machine, &simulated)) return Ended();
  std::printf("\nTraffic at rest, one simulated run a row\n\n%s",
              RatesText(machine, simulated).c_str());
  return RatesOff(machine.rows, simulated) == 0 ? ExitCode::kPass : ExitCode::kFinding;
}

// Returns the rows of the file whose names have `only` in them. It is an error if there are none.
absl::StatusOr<std::vector<MeasuredRow>> ReadRows(const std::string& path,
                                                  const std::string& only) {
  auto rows = ReadMeasured(path);
  if (!rows.ok()) {
    return absl::InvalidArgumentError(std::string(rows.status().message()) +
                                      "; DIR is tests/fidelity of the sources");
  }
  std::erase_if(
      *rows, [&](const MeasuredRow& row) { return NameOf(row).find(only) == std::string::npos; });
  if (!rows->empty()) return rows;
  return absl::InvalidArgumentError(
      "no row of " + path + " has '" + only +
      "' in its name, expected a part of one such as valkey-30-5000-single");
}

// Compares detection and failover times with the measured ones and prints the result. `path` says
// where the rows are from.
ExitCode CompareTimes(const FidelityArguments& arguments, const std::string& path,
                      std::vector<MeasuredRow> rows, const Calibration& machine) {
  Study study(arguments, std::move(rows));
  if (!study.Simulate(machine)) return Ended();
  if (!arguments.samples.empty() &&
      !WriteSamples(arguments.samples, study.rows(), study.samples())) {
    std::fprintf(stderr, "gossamer-sim: cannot write %s\n", arguments.samples.c_str());
    return ExitCode::kEnvironment;
  }
  const Fit fit = Judge(study.rows(), arguments.saturated, study.samples());
  std::printf("%" PRIu64
              " simulated runs a row, rules by server, cpu %s, %s runs of %s\n"
              "The preset's costs are scaled to each cluster's measured processor time at rest.\n"
              "\n%s",
              arguments.runs, machine.preset.preset.c_str(),
              arguments.saturated ? "saturated" : "unsaturated", path.c_str(),
              FitText(fit).c_str());
  if (arguments.runs < kFewestRuns) {
    std::printf("%" PRIu64 " runs a row are too few to decide anything; the default is 1000.\n",
                arguments.runs);
    return ExitCode::kInconclusive;
  }
  if (fit.runs == 0) {
    std::printf("No row has such runs%s.\n",
                arguments.saturated ? "" : "; --saturated takes the others");
    return ExitCode::kInconclusive;
  }
  return fit.fits() ? ExitCode::kPass : ExitCode::kFinding;
}

// Returns the directory of the measurements: below the working directory, or else where a package,
// the archive or a clone has it, seen from this program.
std::string MeasurementsDirectory() {
  constexpr const char* kInSources = "tests/fidelity";
  std::error_code ignored;
  const std::filesystem::path prefix =
      std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path().parent_path();
  for (const std::filesystem::path& directory :
       {std::filesystem::path(kInSources), prefix / "share/gossamer/fidelity", prefix / kInSources,
        prefix.parent_path().parent_path() / kInSources}) {
    if (std::filesystem::exists(directory / "runs.csv", ignored)) return directory;
  }
  return kInSources;
}

ExitCode RunFidelity(const FidelityArguments& arguments) {
  const std::string directory =
      arguments.files.empty() ? MeasurementsDirectory() : arguments.files[0];
  const std::string path = directory + "/runs.csv";
  ExitCode files = ExitCode::kPass;
  for (const std::string& input : {path, directory + "/rates.csv"}) {
    files = Worse(files, CheckReadable(input));
    files = Worse(files, CheckNotOverwritten(input, "--samples", arguments.samples));
  }
  if (files != ExitCode::kPass) return files;
  auto rows = ReadRows(path, arguments.only_rows);
  if (!rows.ok()) return Fail(ExitCode::kUsage, std::string(rows.status().message()));
  auto rates = ReadRates(directory + "/rates.csv");
  if (!rates.ok()) return Fail(ExitCode::kUsage, std::string(rates.status().message()));
  Calibration machine;
  machine.preset.preset = arguments.cpu.value_or("redis-7-debug");
  machine.rows = std::move(*rates);
  std::vector<Rates> unscaled;
  if (!SimulateRates(arguments, machine, &unscaled)) return Ended();
  machine.unscaled = std::move(unscaled);
  const ExitCode times = CompareTimes(arguments, path, std::move(*rows), machine);
  const bool all = arguments.only_rows.empty() && !arguments.saturated;
  const bool ran =
      times == ExitCode::kPass || times == ExitCode::kFinding || times == ExitCode::kInconclusive;
  if (!all || !ran) return times;
  return Worse(times, CompareRates(arguments, machine));
}

}  // namespace

Command FidelityCommand() {
  Command command("fidelity", "Compare simulated times with those of real clusters", R"(
  gossamer-sim fidelity --jobs 2
  gossamer-sim fidelity --rows valkey-30-5000 --runs 200
)");
  FidelityArguments* const a = command.Calls(RunFidelity);
  command
      .Add("DIR", "Directory with runs.csv and rates.csv; default: the shipped measurements",
           &a->files)
      .Count(0, 1)
      .Greedy();
  const auto read_runs = [a](const std::string& text) {
    a->runs = ReadCount("--runs", text, 100000);
  };
  command.Add("--runs N", "Simulated runs per row; default: 1000", read_runs).Default("1000");
  command.Add("--rows TEXT", "Only rows whose name contains this: 30-5000", &a->only_rows);
  command.Add("--saturated", "Use the measurements from a saturated machine", &a->saturated);
  AddJobs(&command, a);
  AddCpu(&command, a, "CPU preset; default: redis-7-debug");
  command.Group("Output");
  command.Add("--samples FILE", "Write every simulated value as CSV", &a->samples);
  return command;
}

}  // namespace gossamer::tool
