// FuzzCampaign invents scenarios, runs them on threads and collects what is wrong with them: the
// work of one block of seeds.
//
// Seeds come in generations. Half of a generation is new, the other half varies schedules that
// reached something new in earlier ones; so a campaign's result does not depend on the number of
// threads. Thread safety: none; Run uses threads of its own.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_FUZZ_CAMPAIGN_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_FUZZ_CAMPAIGN_H_

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/fuzz/coverage.h"
#include "sim/fuzz/draw_scenario.h"
#include "sim/fuzz/profile.h"
#include "sim/scenario/types/scenario.h"
#include "tools/gossamer_sim/fuzz/base_observations.h"
#include "tools/gossamer_sim/fuzz/base_program.h"
#include "tools/gossamer_sim/fuzz/fuzz_block.h"
#include "tools/gossamer_sim/run/exit_code.h"
#include "tools/gossamer_sim/run/programs.h"

namespace gossamer::tool {

class FuzzCampaign {
 public:
  // With `fail_fast` a generation ends with the first of its seeds that shows something.
  // `base` may be null, and outlives the campaign.
  FuzzCampaign(sim::FuzzWishes wishes, bool fail_fast, Programs programs, const BaseProgram* base);

  // Returns the number of seeds in a generation. A run of real programs takes seconds.
  uint64_t generation() const { return programs_.any() ? 32 : 256; }

  // Is called after each run of real programs, with the number of runs in the generation so far.
  // Returns false to cut the generation short.
  using OnRun = std::function<bool(uint64_t runs)>;

  // Runs of real programs that have not ended by then are stopped, and do not count.
  void set_deadline(std::chrono::steady_clock::time_point at) { deadline_ = at; }

  // Runs the seeds of a generation. Returns false when it was interrupted or a run could not be
  // carried out, which error() tells; what ended before counts nevertheless.
  // REQUIRES: 0 < count <= generation(), jobs > 0.
  bool Run(uint64_t first_seed, uint64_t count, size_t jobs, const OnRun& on_run);

  // Returns what the runs so far found.
  const FuzzBlock& found() const { return found_; }
  // Returns a finding for each run that has failed since the last call.
  std::vector<Finding> TakeNewFindings() { return std::exchange(new_findings_, {}); }
  // Returns why a run could not be carried out, or nothing.
  const std::string& error() const { return error_; }
  ExitCode error_code() const { return error_code_; }

 private:
  class Generation;
  struct Trial;

  sim::Scenario Invent(uint64_t seed) const;
  // Returns false if a run of the base could not be completed.
  bool ReplayOnBase(std::span<BaseProgram::Case* const> cases, uint64_t seeds, size_t jobs);
  // Returns the symptom that makes the run a finding, if any, and counts the others in *block.
  std::optional<sim::Symptom> Judge(Trial* trial, size_t jobs, FuzzBlock* block);
  // Says whether the branch shows the symptom with other seeds too.
  bool Repeats(const Trial& trial, const sim::Symptom& symptom, size_t jobs) const;
  void Take(Trial* trial, size_t jobs);

  sim::FuzzWishes wishes_;
  bool fail_fast_;
  Programs programs_;
  const BaseProgram* base_;
  std::optional<std::chrono::steady_clock::time_point> deadline_;
  FuzzBlock found_;
  std::vector<Finding> new_findings_;
  std::string error_;
  ExitCode error_code_ = ExitCode::kPass;
  // Schedules that reached something new. Each profile keeps its share of the runs.
  std::array<std::vector<sim::Scenario>, 2 * sim::kProfiles> corpus_;
  // Schedules that reached lines of --diff, with those lines.
  std::vector<std::pair<sim::Scenario, std::set<std::string>>> change_corpus_;
  BaseObservations base_observations_;
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_FUZZ_CAMPAIGN_H_
