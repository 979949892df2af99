// `replay` carries out a recorded run again and says whether it was the same, or where it was not.
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/measure/run_report.h"
#include "sim/model/world.h"
#include "sim/record/comparer.h"
#include "sim/record/recording.h"
#include "sim/report/common/run_command.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/replay/rerun.h"
#include "tools/gossamer_sim/run/build_info.h"
#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {
namespace {

using Count = unsigned long long;  // NOLINT(google-runtime-int): what printf takes

std::string TimeText(Instant at) {
  char text[32];
  std::snprintf(text, sizeof(text), "%.6fs", static_cast<double>(at.us) / 1e6);
  return text;
}

// Prints how to record the time around the difference with both programs. Of long runs a recording
// tells only the millisecond in which they part, not the record.
void PrintWindow(const sim::RecordedRun& run, const sim::TraceRecord& record) {
  sim::RunOptions options = run.options;
  options.stop_at = Millis(record.at.us / 1000 + 1);
  const std::string command = sim::RunCommand("run", run.scenario_path, run.cell, options);
  std::printf(
      "  somewhere in the millisecond before. Both programs find the record with\n"
      "    %s --record-full --record FILE\n"
      "    gossamer-sim diff FILE FILE\n",
      command.c_str());
}

void PrintDifference(const sim::Recording& recording, const sim::Difference& difference) {
  std::printf("different from record %llu on\n", static_cast<Count>(difference.number));
  if (difference.here) {
    std::printf("  this run:  %s\n", sim::DescribeRecord(*difference.here).c_str());
  } else {
    std::puts("  this run:  ends");
  }
  if (difference.recorded) {
    std::printf("  recorded:  %s\n", sim::DescribeRecord(*difference.recorded).c_str());
  } else if (difference.recording_ended) {
    std::puts("  recorded:  ends");
  }
  if (!difference.exact) PrintWindow(recording.run, *difference.here);
}

// Returns the exit code for a run that differs. Another build may have other rules, so a difference
// from its recording need not be a fault, and a line says so.
ExitCode Different(const sim::RecordedRun& run) {
  if (run.build != BuildId()) {
    std::puts("recorded by another build: rules and models may have changed since");
  }
  return ExitCode::kNonDeterminism;
}

ExitCode RunReplay(const CommonArguments& arguments) {
  const std::string& path = arguments.files.front();
  const std::optional<sim::Recording> recording = ReadRecordingFile(path, false);
  if (!recording) return ExitCode::kUsage;
  const sim::RecordedRun& run = recording->run;
  if (run.digest_version != sim::kDigestVersion) {
    std::fprintf(stderr,
                 "gossamer-sim: %s cannot be compared: it has digest version %u, this program "
                 "makes version %u\n",
                 path.c_str(), run.digest_version, sim::kDigestVersion);
    return ExitCode::kUsage;
  }
  const std::optional<sim::Scenario> scenario = ScenarioOf(run);
  if (!scenario) return ExitCode::kUsage;
  if (!arguments.quiet) std::printf("%s\n", DescribeRun(run).c_str());

  std::unique_ptr<sim::World> world;
  Witness witness([&world] { world->Interrupt(); });
  sim::Comparer comparer(&*recording, [&witness] { witness.Mark(); });
  sim::RunOptions options = OptionsOf(run, *scenario);
  options.sink = &comparer;
  world = std::make_unique<sim::World>(*scenario, options,
                                       std::vector<sim::Observer*>{witness.observer()});
  const sim::RunResult result = world->Run();
  comparer.Finish();
  if (comparer.difference()) {
    PrintDifference(*recording, *comparer.difference());
    PrintWitness(witness);
    return Different(run);
  }
  if (!recording->complete) {
    std::printf("the recording breaks off after %llu records; as far as it goes, the same\n",
                static_cast<Count>(recording->digests.size()));
    return ExitCode::kInconclusive;
  }
  const std::string digest = sim::DigestText(result.digest);
  if (digest != recording->digest) {
    std::printf("different digests: %s, recorded %s\n", digest.c_str(), recording->digest.c_str());
    return Different(run);
  }
  std::printf("the same: %llu records until %s, digest %s\n",
              static_cast<Count>(comparer.compared()), TimeText(result.ended_at).c_str(),
              digest.c_str());
  return ExitCode::kPass;
}

}  // namespace

Command ReplayCommand() {
  Command command("replay", "Replay a recording and check that the run is identical", R"(
  gossamer-sim run scenarios/quickstart.yaml --record run.rec && gossamer-sim replay run.rec
)");
  command.Calls(RunReplay);
  command.AddFiles("FILE", "A file from run --record", 1, 1);
  return command;
}

}  // namespace gossamer::tool
