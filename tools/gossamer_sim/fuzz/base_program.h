// A BaseProgram is the build that a branch is compared with, for `--against PROGRAM`. It replays
// scenarios to find out which of their symptoms and observations are new.
//
// Thread safety: none; it uses threads of its own.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_BASE_PROGRAM_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_BASE_PROGRAM_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/fuzz/symptom.h"
#include "sim/model/common/guest_programs.h"
#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {

class BaseProgram {
 public:
  // The same seed gives the same run until the branch makes a difference. After that, the base may
  // need several tries to meet a race that both have.
  static constexpr uint64_t kSeeds = 16;

  struct Case {
    const sim::Scenario* scenario = nullptr;
    std::vector<sim::Symptom> symptoms;        // that the base has not shown so far
    std::vector<sim::Symptom> inherited = {};  // that it has
    uint64_t tried_seeds = 0;
    std::set<std::string> observations = {};  // that the base has not shown so far
    // Of the base's run with the scenario's own seed.
    std::set<std::string> base_observations = {};
    std::vector<std::string> judging_checkers = {};
  };

  BaseProgram(std::shared_ptr<const sim::GuestPrograms> base,
              std::map<std::string, std::vector<std::string>> branch_settings);

  // See sim::GuestPrograms::DiscoverSettings.
  const std::vector<std::string>& crashes() const { return crashes_; }

  // Runs the scenario of each case with its own seed and the following ones, until the base has
  // shown all its symptoms and observations, or `seeds` have been tried. Returns the outcome of a
  // run that could not be completed, or else one with the code kPass.
  RunOutcome Replay(std::span<Case* const> cases, uint64_t seeds, size_t jobs) const;

 private:
  // Leaves out what only the branch supports.
  sim::Scenario Adapted(sim::Scenario scenario) const;

  std::shared_ptr<const sim::GuestPrograms> base_;
  std::map<std::string, std::vector<std::string>> new_values_;  // by setting
  std::vector<std::string> crashes_;
};

// Returns the request for a run that has to show all its symptoms, and is not repeated.
RunRequest AllSymptomsRequest(const sim::Scenario& scenario, const Programs& programs);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_BASE_PROGRAM_H_
