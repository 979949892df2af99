// `diff` says where two runs part, and what followed in each.
#include <algorithm>
#include <cstdio>
#include <memory>
#include <optional>
#include <sstream>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "sim/measure/run_report.h"
#include "sim/model/world.h"
#include "sim/record/comparer.h"
#include "sim/record/recording.h"
#include "tools/gossamer_sim/cli/program_options.h"
#include "tools/gossamer_sim/cli/shared_options.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/replay/rerun.h"
#include "tools/gossamer_sim/run/build_info.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {
namespace {

using Count = unsigned long long;  // NOLINT(google-runtime-int): what printf takes

// A RecordAt waits for one record of a run, keeps it, and tells the witness that this is the
// moment.
class RecordAt : public sim::TraceSink {
 public:
  RecordAt(uint64_t number, Witness* witness) : number_(number), witness_(witness) {}
  void OnRecord(const sim::TraceRecord& record) override {
    if (count_++ != number_) return;
    record_ = record;
    witness_->Mark();
  }
  const std::optional<sim::TraceRecord>& record() const { return record_; }

 private:
  uint64_t number_;
  Witness* witness_;
  uint64_t count_ = 0;
  std::optional<sim::TraceRecord> record_;
};

// Runs the scenario in the file and returns the recording, which stays in memory.
std::optional<sim::Recording> Record(const std::string& path, const ProgramArguments& arguments) {
  const std::optional<ScenarioFile> file = ReadScenarioFile(path, arguments.cell());
  if (!file) return std::nullopt;
  std::fputs(sim::Render(file->diagnostics, false).c_str(), stderr);
  if (!file->scenario) return std::nullopt;
  sim::RecordedRun run;
  run.version = Version();
  run.build = BuildId();
  run.scenario_path = path;
  run.scenario_text = file->text;
  run.cell = file->scenario->cell;
  run.options =
      OptionsFor(arguments, *file->scenario, arguments.seed.value_or(file->scenario->seed));
  std::stringstream stream;
  sim::Recorder recorder(run, &stream);
  sim::RunOptions options = run.options;
  options.sink = &recorder;
  sim::World world(*file->scenario, options, {});
  recorder.Finish(sim::DigestText(world.Run().digest));
  absl::StatusOr<sim::Recording> recording = sim::ReadRecording(&stream);
  if (!recording.ok()) return std::nullopt;
  return *std::move(recording);
}

// Reads a recording, or makes one if the file is a scenario.
std::optional<sim::Recording> Obtain(const std::string& path, const ProgramArguments& arguments) {
  const bool scenario =
      path.ends_with(".yaml") || path.ends_with(".yml") || path.ends_with(".json");
  return scenario ? Record(path, arguments) : ReadRecordingFile(path, false);
}

// Returns the first place where the digests differ, or nothing when they agree as far as both go. A
// recording that is complete and ends earlier differs at its end.
template <class Digests>
std::optional<size_t> FirstDifference(const Digests& a, bool a_complete, const Digests& b,
                                      bool b_complete) {
  const auto [at, other] = std::mismatch(a.begin(), a.end(), b.begin(), b.end());
  const bool a_ended = at == a.end();
  const bool b_ended = other == b.end();
  if (a_ended && (b_ended || !a_complete)) return std::nullopt;
  if (b_ended && !b_complete) return std::nullopt;
  return static_cast<size_t>(at - a.begin());
}

// Carries the run out again as far as record `number` and a little further, and prints what
// happened there.
void ShowFrom(const char* title, const sim::RecordedRun& run, uint64_t number) {
  std::printf("%s: %s\n", title, DescribeRun(run).c_str());
  const std::optional<sim::Scenario> scenario = ScenarioOf(run);
  if (!scenario) return;
  std::unique_ptr<sim::World> world;
  Witness witness([&world] { world->Interrupt(); });
  RecordAt record(number, &witness);
  sim::RunOptions options = OptionsOf(run, *scenario);
  options.sink = &record;
  world = std::make_unique<sim::World>(*scenario, options,
                                       std::vector<sim::Observer*>{witness.observer()});
  world->Run();
  if (record.record()) {
    std::printf("  record %llu: %s\n", static_cast<Count>(number),
                sim::DescribeRecord(*record.record()).c_str());
  } else {
    std::printf("  ends before record %llu\n", static_cast<Count>(number));
  }
  PrintWitness(witness);
}

// The later records of a long run have one digest per millisecond instead of one each. Returns the
// first of these milliseconds in which the recordings differ, or nothing.
std::optional<int64_t> FirstMillisecond(const sim::Recording& a, const sim::Recording& b) {
  const auto& [of_a, of_b] = std::tie(a.by_millisecond, b.by_millisecond);
  const std::optional<size_t> at = FirstDifference(of_a, a.complete, of_b, b.complete);
  if (!at) return std::nullopt;
  return *at < of_a.size() ? of_a[*at].first : of_b[*at].first;
}

// Returns in words how the runs were asked for differently: by seed, scenario, cell, rules, bugs,
// processors or end. Returns nothing when these are the same.
std::string AskedDifferently(const sim::RecordedRun& a, const sim::RecordedRun& b) {
  std::string text;
  const auto add = [&text](const std::string& what) { text += (text.empty() ? "" : ", ") + what; };
  if (a.options.seed != b.options.seed) {
    add("seeds " + std::to_string(a.options.seed) + " and " + std::to_string(b.options.seed));
  }
  if (a.scenario_text != b.scenario_text) add("other scenarios");
  if (a.cell != b.cell) add("cells " + a.cell + " and " + b.cell);
  if (a.options.rules != b.options.rules || a.options.bugs != b.options.bugs) add("other rules");
  if (a.options.cpu.has_value() != b.options.cpu.has_value() ||
      (a.options.cpu && a.options.cpu->preset != b.options.cpu->preset)) {
    add("other processors");
  }
  if (a.options.stop_at != b.options.stop_at || a.options.max_events != b.options.max_events) {
    add("other ends");
  }
  return text;
}

ExitCode RunDiff(const ProgramArguments& arguments) {
  if (arguments.files[0] == arguments.files[1]) {
    std::fprintf(stderr,
                 "gossamer-sim: both sides are %s, with the same options\n"
                 "  = help: record each side with its own: run %s --rules R --record a.rec\n",
                 arguments.files[0].c_str(), arguments.files[0].c_str());
    return ExitCode::kUsage;
  }
  const std::optional<sim::Recording> a = Obtain(arguments.files[0], arguments);
  const std::optional<sim::Recording> b = a ? Obtain(arguments.files[1], arguments) : std::nullopt;
  if (!a || !b) return ExitCode::kUsage;
  if (a->run.digest_version != b->run.digest_version ||
      a->run.digest_version != sim::kDigestVersion) {
    std::fprintf(stderr,
                 "gossamer-sim: cannot be compared: digest versions %u and %u, this program "
                 "makes %u\n",
                 a->run.digest_version, b->run.digest_version, sim::kDigestVersion);
    return ExitCode::kUsage;
  }
  const std::string asked = AskedDifferently(a->run, b->run);
  const ExitCode parted = asked.empty() ? ExitCode::kNonDeterminism : ExitCode::kFinding;
  if (!asked.empty()) std::printf("the runs were asked for differently: %s\n", asked.c_str());
  if (const std::optional<size_t> number =
          FirstDifference(a->digests, a->complete, b->digests, b->complete)) {
    std::printf("the runs part at record %llu\n", static_cast<Count>(*number));
    ShowFrom("A", a->run, *number);
    ShowFrom("B", b->run, *number);
    return parted;
  }
  if (const std::optional<int64_t> millisecond = FirstMillisecond(*a, *b)) {
    std::printf("the runs part in the millisecond before %.3fs\n",
                static_cast<double>(*millisecond + 1) / 1e3);
    return parted;
  }
  std::printf("the same: %llu records\n",
              static_cast<Count>(std::min(a->digests.size(), b->digests.size())));
  return ExitCode::kPass;
}

}  // namespace

Command DiffCommand() {
  Command command("diff", "Show where two runs diverge, and what followed in each", R"(
  gossamer-sim diff monday.rec tuesday.rec
  gossamer-sim diff run.rec scenarios/quickstart.yaml --seed 1
)");
  ProgramArguments* const a = command.Calls(RunDiff, LoadPrograms);
  command.AddFiles("FILE", "Two recordings or scenario files", 2, 2);
  command.Group("What runs");
  AddCell(&command, a, "For scenario files with a matrix: victims=100,knob=ping_2s");
  command.Group("Options");
  AddSeed(&command, a, "Seed for scenario files; default: the scenario's own");
  AddRules(&command, a, "Rule set for scenario files");
  AddBugs(&command, a, "Bugs to inject, for scenario files");
  return command;
}

}  // namespace gossamer::tool
