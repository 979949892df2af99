// A SeedsReport says what many runs of one scenario say together. SeedsSummary makes it run by run
// and keeps a few numbers of each, so that 100 000 seeds fit into memory.
//
// The value of a seed is the incident's own figure (see failover_timeline.h). A seed whose phase
// did not happen has no value and is counted as missing; it is named where the incident called for
// that phase. The digest of digests covers the seeds and their digests, by rising seed. Reports of
// single runs are kept whole for the few that a reader is shown: see SeedsReport::whole. Thread
// safety: values.
#ifndef GOSSAMER_SIM_MEASURE_SEEDS_SUMMARY_H_
#define GOSSAMER_SIM_MEASURE_SEEDS_SUMMARY_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/hash.h"
#include "sim/measure/outcome.h"
#include "sim/measure/run_report.h"
#include "sim/measure/stages.h"

namespace gossamer::sim {

struct SeedPhase {
  size_t incident = 0;   // position in the timeline's incidents
  std::string_view key;  // of the phase
  std::string_view label;
  std::vector<Duration> values;  // rising
  size_t missing = 0;
  std::vector<uint64_t> lacking;  // of those, the seeds whose incident called for the phase; rising
  uint64_t min_seed = 0;          // the first seed that had the least, the greatest value
  uint64_t max_seed = 0;
};

// A SeedIncident is one incident of the timeline over all seeds.
struct SeedIncident {
  uint32_t number = 0;
  std::string text;
  Instant first_at;  // between these the seeds drew its moment
  Instant last_at;
  std::array<StageSamples, kStages.size()> stages;  // over seeds and victims
  size_t without_quorum = 0;                        // seeds whose voters left were too few
  std::string quorum;  // the first of them told how many were left; see QuorumText
};

// SeedVerdicts are the seeds that did not pass in one respect, rising.
struct SeedVerdicts {
  std::vector<uint64_t> failed;
  std::vector<uint64_t> inconclusive;
  std::optional<int64_t> over_default = std::nullopt;  // the greatest; see ExpectationResult

  size_t size() const { return failed.size() + inconclusive.size(); }
  Verdict verdict() const;
  // Returns true when no seed before had that verdict, but for a pass.
  bool Add(uint64_t seed, Verdict verdict);
};

// A SeedsComparison holds a figure of all seeds against an earlier series of runs. The host makes
// it.
struct SeedsComparison {
  std::string name;  // of the figure: "covered"
  Verdict verdict = Verdict::kPass;
  std::string text;        // both medians, the difference, the seeds
  bool comparable = true;  // false: the entry names figures or seeds that were left out
};

// A SeedImpact is the outcome of one seed's run.
struct SeedImpact {
  uint64_t seed = 0;
  Outcome impact;
};

struct SeedsReport {
  // These are the reports of the first run, of the first runs that did not pass or broke an
  // invariant, and of every run that is the first in what `lacking`, `expectations`, `checks`,
  // `violated` and `warned` name, or the first with its kind of lasting damage.
  std::vector<RunReport> whole;
  size_t runs = 0;
  uint64_t last_seed = 0;
  std::vector<SeedImpact> impacts;  // by seed
  std::vector<SeedIncident> incidents;
  std::vector<SeedPhase> phases;  // by incident
  Digest digest;
  Verdict verdict = Verdict::kInconclusive;
  std::vector<uint64_t> failed;  // seeds, rising
  std::vector<uint64_t> inconclusive;
  std::vector<SeedVerdicts> expectations;                 // by position in the first run
  SeedVerdicts checks;                                    // see CheckRun
  std::map<std::string, std::vector<uint64_t>> violated;  // by invariant the seeds, rising
  uint64_t wall_us = 0;                                   // of all runs together
  uint64_t virtual_us = 0;
  uint64_t peak_rss_bytes = 0;  // when the last run ended

  std::string baseline;  // what the comparisons are made with; empty: none
  std::vector<SeedsComparison> comparisons;
  std::vector<uint64_t> warned;  // the sorted seeds whose runs have warnings
  // Of the first kTypicalCandidates runs, the one whose recovery time is nearest to the median of
  // all runs. It is empty if there is only one run, or if none of those recovers.
  std::optional<RunReport> typical;

  const RunReport& first() const { return whole.front(); }
  size_t passed() const { return runs - failed.size() - inconclusive.size(); }
  // Returns the first run that did not pass, or null when all did.
  const RunReport* FirstNotPassed() const;
  // Returns what is to be shown beside the verdict: the warnings of the first seed that has any,
  // and how many seeds do.
  std::vector<std::string> Warnings() const;
  // Compares with `baseline`; the verdict becomes the worst of all.
  void SetComparisons(std::string name, std::vector<SeedsComparison> all);
  // REQUIRES: the run of `seed` is one of `whole`.
  const RunReport& WholeOf(uint64_t seed) const;
};

// The whole reports of so many runs that did not pass are kept.
inline constexpr size_t kWholeFailures = 20;
// The typical run is chosen among so many, so that it need not be simulated again.
inline constexpr size_t kTypicalCandidates = 20;

class SeedsSummary {
 public:
  // REQUIRES: the run is of the same scenario as all before, with a greater seed.
  void Add(RunReport run);
  size_t runs() const { return report_.runs; }
  // REQUIRES: one run was added, and none is added afterwards.
  SeedsReport Finish();

 private:
  // Each of these returns true when the run is the first of its kind in something.
  bool AddIncidents(const RunReport& run);
  bool AddPhases(size_t incident, const RunReport& run);
  bool AddVerdicts(const RunReport& run);
  void ChooseTypical();

  struct Extremes {
    Duration least;
    Duration greatest;
  };
  SeedsReport report_;
  std::vector<Extremes> extremes_;  // by phase of report_
  size_t whole_failures_ = 0;
  std::vector<RunReport> candidates_;  // the first runs
  Damage seen_damage_;                 // counts runs by their headline
};

// REQUIRES: `runs` are of one scenario, by rising seed, and at least one.
SeedsReport SummarizeSeeds(std::span<const RunReport> runs);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_SEEDS_SUMMARY_H_
