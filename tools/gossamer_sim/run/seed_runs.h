// SeedRuns are the runs of every scenario file of `run` over all seeds. Of a finished run it keeps
// what the summaries need; its report goes to the writers and is gone.
//
// The runs are taken in the order of files and seeds, whatever the order in which they end, so that
// the number of threads changes no report. Thread safety: as RunSeries.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_SEED_RUNS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_SEED_RUNS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/hash.h"
#include "sim/measure/seeds_summary.h"
#include "sim/report/common/run_writer.h"
#include "tools/gossamer_sim/run/arguments.h"
#include "tools/gossamer_sim/run/exit_code.h"
#include "tools/gossamer_sim/run/run_pool.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {

class SeedRuns : public RunSeries {
 public:
  // Both outlive it.
  SeedRuns(const SimulationArguments& arguments, const std::vector<ScenarioFile>& files);

  // Returns the request of the first run, to be completed before any starts.
  RunRequest* first_request() { return &first_request_; }
  // Adds who is called with each report, then with the summary of each file, which may be added to.
  // Sinks are called in the order in which they were added.
  void AddSinks(std::function<void(const sim::RunReport&)> run,
                std::function<void(sim::SeedsReport*)> file);

  // Returns the seeds of the first file, and of the others but for seeds that are their own.
  std::vector<uint64_t> Seeds() const;

  size_t size() const override { return files_.size() * seeds_; }
  // Returns the virtual time of all runs together.
  int64_t virtual_us() const;
  RunRequest RequestOf(size_t index) override;
  bool Wanted(size_t index) override { return index < end_; }
  bool Abandoned(size_t index) override { return index >= end_; }
  void OnDone(size_t index, RunOutcome outcome) override;

  // Ends the series and returns the worst code of all runs. It is called once, after the last run.
  ExitCode Finish();
  // These are valid after Finish.
  const std::vector<sim::SeedsReport>& reports() const { return reports_; }  // by file
  const std::vector<sim::FailedRun>& failed() const { return failed_; }      // without a report
  size_t finished() const { return finished_; }                              // with one
  const std::optional<Digest>& first_digest() const { return first_digest_; }
  // Says whether --fail-fast ended the series.
  bool stopped() const { return end_ < size(); }

 private:
  uint64_t SeedOf(size_t index) const;
  void Take(size_t index, RunOutcome outcome);
  void EndFile();

  const SimulationArguments& arguments_;
  const std::vector<ScenarioFile>& files_;
  uint64_t seeds_ = 1;                  // of each file
  std::optional<uint64_t> first_seed_;  // empty: the scenario's
  RunRequest first_request_;
  std::vector<std::function<void(const sim::RunReport&)>> on_run_;
  std::vector<std::function<void(sim::SeedsReport*)>> on_file_;

  size_t end_;                            // runs from here on are not wanted
  size_t next_ = 0;                       // to be taken
  std::map<size_t, RunOutcome> waiting_;  // ended before others that come first
  sim::SeedsSummary summary_;             // of the file that next_ belongs to
  std::vector<sim::SeedsReport> reports_;
  std::vector<sim::FailedRun> failed_;
  ExitCode code_ = ExitCode::kPass;
  size_t finished_ = 0;
  std::optional<Digest> first_digest_;
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_SEED_RUNS_H_
