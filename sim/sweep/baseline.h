// A Baseline holds the results of an earlier series of runs against a later one.
//
// Both are lines of a sweep's results (SweepSchema), so that `sweep`, `compare` and `plot` read and
// write them too. Runs of the same scenario, cell and seed are pairs, and regression.h decides
// whether a figure has become worse. Of every figure less is better. Downtime, lost writes and
// stale reads are gated even if no limit names them. New severe damage (sim::IsSevere) fails, and
// new doubt about it is inconclusive. Thread safety: none.
#ifndef GOSSAMER_SIM_SWEEP_BASELINE_H_
#define GOSSAMER_SIM_SWEEP_BASELINE_H_

#include <cstddef>
#include <cstdint>
#include <istream>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/measure/seeds_summary.h"
#include "sim/report/common/run_writer.h"
#include "sim/sweep/compare.h"
#include "sim/sweep/figures.h"
#include "sim/sweep/sweep_line.h"

namespace gossamer::tool {

// With fewer pairs no difference can be shown.
inline constexpr uint64_t kFewestBaselineSeeds = kFewestWorseSeeds;

// With the limit "covered=10%" that figure may be worse by so much.
struct WorseLimit {
  SweepFigure figure;
  std::string share_text;  // "10%"
  double share = 0;
};
absl::StatusOr<WorseLimit> ParseWorseLimit(std::string_view text);

// Judges B against A as its baseline. Returns an entry "outcome" for each kind of damage that keeps
// it from passing, one for each limit, one for each other harm that occurs, and one that lists the
// figures which cannot be compared.
std::vector<sim::SeedsComparison> JudgeGate(std::span<const RunPair> pairs,
                                            const std::vector<WorseLimit>& limits);

class Baseline {
 public:
  // `name` is that of the results, for messages.
  Baseline(std::string name, std::vector<WorseLimit> limits)
      : name_(std::move(name)), limits_(std::move(limits)) {}

  // Reads results. Returns the error with its line, or nothing. A last line that was cut off is
  // left out.
  std::string Read(std::istream* in);

  // Adds a new run; those of one scenario file stand together.
  void Add(const sim::RunReport& run);
  // Judges the runs since the last call.
  void Judge(sim::SeedsReport* file);

 private:
  // The key is scenario, cell and seed.
  using Key = std::tuple<std::string, std::map<std::string, std::string>, uint64_t>;

  static Key KeyOf(const SweepLine& line);

  std::string name_;
  std::vector<WorseLimit> limits_;
  // Several scenario files may have the same name. Their runs are kept in the baseline's order.
  struct OldRuns {
    std::vector<SweepRun> runs;
    size_t used = 0;
  };
  std::map<Key, OldRuns> old_;
  std::vector<RunPair> pairs_;
};

// A BaselineWriter writes a line per run.
class BaselineWriter : public sim::RunWriter {
 public:
  explicit BaselineWriter(sim::TextSink out) : out_(std::move(out)) {}
  void Add(const sim::RunReport& run) override;
  void EndFile(const sim::SeedsReport& /*file*/) override {}
  bool Finish(std::span<const sim::FailedRun> /*failed*/) override { return true; }

 private:
  sim::TextSink out_;
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_BASELINE_H_
