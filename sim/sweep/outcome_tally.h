// An OutcomeTally counts, over stored runs, what a table of medians would hide: lasting damage,
// lost writes and needless failovers. Thread safety: values.
#ifndef GOSSAMER_SIM_SWEEP_OUTCOME_TALLY_H_
#define GOSSAMER_SIM_SWEEP_OUTCOME_TALLY_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/measure/outcome.h"
#include "sim/sweep/figures.h"
#include "sim/sweep/results.h"

namespace gossamer::tool {

// Returns the lasting part of sim::DamageOf() for a stored run. Files do not tell unstable service
// from service that stays down, and figures that an older file lacks count as 0.
sim::Damage StoredDamage(const FigureValues& figures);

class OutcomeTally {
 public:
  void Add(const FigureValues& figures, std::span<const int64_t> unserved_shards);

  // Returns a clause for each kind of harm, the worst first: "service never recovers in 3 of 10
  // seeds (shards 0 and 2)".
  std::vector<std::string> Clauses() const;
  // Returns the number of runs with each kind of lasting damage.
  const sim::Damage& damaged_runs() const { return damaged_runs_; }
  // Returns the clause of one kind.
  std::string Clause(sim::DamageKind kind) const;

 private:
  struct Count {
    size_t runs = 0;
    int64_t worst = 0;
  };

  std::string InSeeds(uint64_t count) const;

  size_t runs_ = 0;
  sim::Damage damaged_runs_;
  std::set<int64_t> shards_;                          // of the runs that never recover
  std::map<std::string, Count, std::less<>> counts_;  // by figure
};

// Says whether the run lacks `figure` because its service or its clients never recover.
bool IsNever(const SweepFigure& figure, const FigureValues& figures);
// The same, or the run ends too soon to tell.
bool HasNoEnd(const SweepFigure& figure, const FigureValues& figures);

// Says whether the run lacks `figure` because it could not be determined.
bool IsUnknown(const SweepFigure& figure, const FigureValues& figures);

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_OUTCOME_TALLY_H_
