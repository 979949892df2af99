// A FuzzBlock is what a campaign found in one block of seeds.
//
// A campaign's seeds are divided into blocks, each of which learns from its own runs alone. So a
// block gives the same on any machine, and those of many machines add up to what one finds. Thread
// safety: values, pure functions.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_FUZZ_BLOCK_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_FUZZ_BLOCK_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "sim/fuzz/classes.h"
#include "sim/fuzz/coverage.h"
#include "sim/fuzz/draw_scenario.h"
#include "sim/fuzz/symptom.h"
#include "sim/measure/outcome.h"

namespace gossamer::tool {

// Small blocks are easily shared out, but large ones find more: the same 16384 seeds reached 1819
// points of coverage as one block, and 1248 as four (clusters of 3 to 5 nodes).
inline constexpr uint64_t kBlockSeeds = 16384;

// The value of `fuzz --against` that compares a binary with its model.
inline constexpr char kAgainstModel[] = "model";

// A Finding is the shortest scenario that shows a symptom of its kind.
struct Finding {
  sim::Symptom symptom;
  uint64_t runs = 0;                                     // that showed it
  uint64_t runs_before = 0;                              // the first of them
  uint64_t seed = 0;                                     // of the scenario
  uint64_t items = 0;                                    // of its timeline
  std::string scenario;                                  // a file's text
  std::optional<sim::DamageKind> damage = std::nullopt;  // the worst severe one of its runs
};

// Returns the damage by which findings are ranked.
sim::Damage RankOf(const Finding& finding);

// The entry of FuzzBlock::judged that counts the runs with a verdict on the application.
inline constexpr char kJudgedApplication[] = "application";

struct FuzzBlock {
  uint64_t runs = 0;  // of its first seeds
  uint64_t virtual_us = 0;
  std::array<uint64_t, sim::kClasses> class_runs{};  // that had each class
  sim::CoverageSet points;                           // that were reached
  uint64_t kept = 0;                                 // schedules that reached something new
  std::map<std::string, Finding> findings;           // by Symptom::Kind
  uint64_t both_failed = 0;     // runs whose symptom the rules of --against did not avoid either
  sim::RarePathSet rare_paths;  // that were reached; none in the blocks of generator 1
  // The cases that each checker judged in `counted_runs` runs. Older files have no such counts.
  std::map<std::string, uint64_t> judged;
  uint64_t counted_runs = 0;
  // The runs that showed a bug of the catalog, by its name, and those with a symptom that the base
  // program showed too, by its rule. Neither is a finding.
  std::map<std::string, uint64_t> known_bugs;
  std::map<std::string, uint64_t> inherited;
  // The sums of sim::WriteCoverage, over the runs that have one. Older files have none.
  struct Coverage {
    uint64_t runs = 0;
    uint64_t runs_inside = 0;
    uint64_t judged = 0;
    uint64_t may_lose = 0;
    uint64_t outside = 0;
  } fault_model;
  // The rest concerns real programs. These are the findings that the base program has too.
  std::map<std::string, Finding> shared_findings;
  // The runs in which each checker judged the base with the branch's seed.
  std::map<std::string, uint64_t> judged_on_base;
  // The sim::ProgramReport::observations that the base has never shown, each with a seed.
  std::map<std::string, uint64_t> new_observations;
  // The runs that reached each line of --diff, including those that none has reached.
  std::map<std::string, uint64_t> changed_lines;
  // The runs with each of sim::ProgramReport::not_simulated.
  std::map<std::string, uint64_t> not_simulated;
  // The runs with each sim::ProgramReport::needed_call.
  std::map<std::string, uint64_t> needed_calls;

  // Adds the block that follows.
  void Add(const FuzzBlock& next);
};

// A FuzzPlan says what a campaign tries. Its shards have equal ones.
struct FuzzPlan {
  sim::FuzzWishes wishes;
  bool fail_fast = false;  // it ends with the first seed that shows something
  uint64_t first_seed = 1;
  uint64_t last_seed = UINT64_MAX;     // this: until time is up
  uint64_t block_seeds = kBlockSeeds;  // of a block but the last
  // Of real programs, their versions and hashes, and the argument of --binary.
  std::string programs;
  std::string binary;
  std::string config_path;
  // The same of --against, if that names programs.
  std::string base;
  std::string base_binary;
  std::string application;           // see sim::ApplicationOptionsText
  std::string application_files;     // the hash of those that it reads at its start
  std::string application_settings;  // the argument of --app-settings
  std::string diff_path;

  bool HasEnd() const { return last_seed != UINT64_MAX; }
  uint64_t blocks() const { return (last_seed - first_seed) / block_seeds + 1; }
  uint64_t FirstSeedOf(uint64_t block) const { return first_seed + block * block_seeds; }
  // Returns how many seeds the block has.
  uint64_t SeedsOf(uint64_t block) const;
  // Says whether nothing of the block is left to run.
  bool IsDone(uint64_t number, const FuzzBlock& block) const;
};

// The blocks stand by their number, from 0.
using FuzzBlocks = std::map<uint64_t, FuzzBlock>;

// Returns the number after the last block that counts: with fail_fast the first one with a finding
// is the last.
uint64_t EndOf(const FuzzPlan& plan, const FuzzBlocks& blocks);
// Returns what the blocks that count found together.
FuzzBlock SumOf(const FuzzPlan& plan, const FuzzBlocks& blocks);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_FUZZ_BLOCK_H_
