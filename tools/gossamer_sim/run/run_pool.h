// RunAll() carries out simulation runs on threads, one world per run.
//
// Worlds share nothing, so that the number of threads changes no result. SIGINT and SIGTERM end all
// worlds cleanly: those that ran report what they saw, those that waited never start; a second
// signal ends the process.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_RUN_POOL_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_RUN_POOL_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/measure/run_recorder.h"
#include "sim/measure/run_report.h"
#include "sim/model/world.h"
#include "sim/scenario/types/scenario.h"
#include "tools/gossamer_sim/run/exit_code.h"
#include "tools/gossamer_sim/run/programs.h"
#include "tools/gossamer_sim/run/progress.h"

namespace gossamer::tool {

// A run can end with the first second in which a condition holds. It is then judged as if that were
// its duration.
enum class EarlyEnd : uint8_t {
  kNever,
  kWhenCovered,    // sim::IsCovered
  kWhenRecovered,  // sim::HasSettled
  kWhenSettled,    // sim::RunRecorder::Settled; the report says that the run ended early
};

inline constexpr uint64_t kRepeatedEvery = 50;

struct RunRequest {
  const sim::Scenario* scenario = nullptr;  // must outlive the run
  sim::RunOptions options;
  std::string scenario_hash;
  std::vector<sim::Observer*> extras;  // called after all others
  EarlyEnd early_end = EarlyEnd::kNever;
  // With kWhenSettled, the run also ends as soon as this holds. May be null.
  bool (*is_decided)(const sim::Scenario&, const sim::RunRecorder&) = nullptr;
  // Threads within the run; 0: as many as pay. Extras may look at any node, so with them there is
  // one.
  size_t threads = 1;
  // With real programs, every finding and one seed in kRepeatedEvery are run twice. A difference is
  // an error.
  bool checks_repeatability = true;
  bool generated = false;  // no file has the scenario
};

struct RunOutcome {
  std::unique_ptr<sim::RunReport> report;  // null: not started, or it failed
  ExitCode code = ExitCode::kInterrupted;
  std::string error;  // of a run that failed
};

// Makes the signals set Interrupted(). It is called once, before any thread exists.
void CatchInterrupts();
bool Interrupted();
// Names the scenario and the seed that the calling thread is running; empty if there are none. A
// signal handler may call it.
std::string_view CurrentRun();
// Returns the text of that scenario if it is generated, or nothing. A signal handler may call it.
std::string_view CurrentScenarioText();
// Suggests fewer jobs if several runs were under way. It allocates nothing.
const char* OutOfMemoryText();

// A RunSeries has too many runs to be kept: each request is made when its turn comes, each outcome
// is handed over at once. One thread at a time calls it.
class RunSeries {
 public:
  virtual ~RunSeries() = default;
  virtual size_t size() const = 0;
  virtual RunRequest RequestOf(size_t index) = 0;
  // Says whether the run is still wanted. It is asked just before the run starts.
  virtual bool Wanted(size_t index) = 0;
  // Says whether a run that goes on is of no use any more. It is asked several times a second; the
  // run then ends as interrupted.
  virtual bool Abandoned(size_t /*index*/) { return false; }
  // Takes the outcomes in the order in which the runs end.
  virtual void OnDone(size_t index, RunOutcome outcome) = 0;
};

// Returns false when memory ran out while an outcome was handed over; it is lost, and no run
// started afterwards. `progress` may be null. REQUIRES: jobs > 0.
bool RunAll(RunSeries* series, size_t jobs, Progress* progress);

// A RunListener does what a long series does as its runs end. One thread at a time calls it.
class RunListener {
 public:
  virtual ~RunListener() = default;
  // Says whether the run is still wanted. It is asked just before the run starts.
  virtual bool Wanted(size_t index) = 0;
  // Is told of each outcome, and may take the report, to save memory.
  virtual void OnDone(size_t index, RunOutcome* outcome) = 0;
};

// Returns the outcomes in the order of the requests. `progress` and `listener` may be null.
// REQUIRES: jobs > 0.
std::vector<RunOutcome> RunAll(const std::vector<RunRequest>& requests, size_t jobs,
                               Progress* progress, RunListener* listener = nullptr);

// Returns the code of a report by itself: its verdict.
ExitCode CodeOf(const sim::RunReport& report);
ExitCode CodeOf(sim::Verdict verdict);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_RUN_POOL_H_
