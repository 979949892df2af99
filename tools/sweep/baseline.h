// A Baseline holds the results of an earlier series of runs against a later one.
//
// Both are lines of a sweep's results (SweepSchema), so that `sweep`, `compare` and `plot` read and
// write them too. Runs of the same scenario, cell and seed are pairs, judged as compare.h says. A
// figure fails when the median of its differences is above the limit's share of the baseline's
// median and shown not to be chance, or when it happens in fewer runs than before; it is
// inconclusive when too few pairs differ to tell. Of every figure less is better. Whatever the
// limits are, new severe damage (sim::IsSevere) fails, and new doubt about it is inconclusive.
// Thread safety: none.
#ifndef GOSSAMER_TOOLS_SWEEP_BASELINE_H_
#define GOSSAMER_TOOLS_SWEEP_BASELINE_H_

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
#include "tools/sweep/compare.h"
#include "tools/sweep/figures.h"
#include "tools/sweep/sweep_line.h"

namespace gossamer::tool {

// With fewer pairs no difference can be shown.
inline constexpr uint64_t kFewestBaselineSeeds = 6;

// With the limit "covered=10%" that figure may be worse by so much.
struct WorseLimit {
  SweepFigure figure;
  std::string share_text;  // "10%"
  double share = 0;
};
absl::StatusOr<WorseLimit> ParseWorseLimit(std::string_view text);

// Judges B against A as its baseline. Returns an entry "outcome" for each kind of damage that keeps
// it from passing, and then one for each limit.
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
  struct Old {
    FigureValues figures;
    std::string verdict;
  };
  // The key is scenario, cell and seed.
  using Key = std::tuple<std::string, std::map<std::string, std::string>, uint64_t>;

  static Key KeyOf(const SweepLine& line);
  // Returns what the gate needs.
  FigureValues Keep(const FigureValues& all) const;

  std::string name_;
  std::vector<WorseLimit> limits_;
  std::map<Key, Old> old_;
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

#endif  // GOSSAMER_TOOLS_SWEEP_BASELINE_H_
