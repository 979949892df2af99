#include "tools/gossamer_sim/fuzz/base_program.h"

#include <algorithm>
#include <deque>
#include <utility>

#include "sim/check/evidence/program_report.h"
#include "tools/gossamer_sim/fuzz/search_request.h"

namespace gossamer::tool {
namespace {

// Hands each outcome to its case, and starts no run for a case that is decided.
class ReplayListener : public RunListener {
 public:
  // The case of a run, and whether it has the scenario's own seed.
  using Run = std::pair<BaseProgram::Case*, bool>;

  explicit ReplayListener(std::vector<Run> runs) : runs_(std::move(runs)) {}

  bool Wanted(size_t index) override {
    const auto& [one, is_own_seed] = runs_[index];
    return !failed_ && (is_own_seed || !one->symptoms.empty() || !one->observations.empty());
  }
  void OnDone(size_t index, RunOutcome* outcome) override {
    failed_ = failed_ || outcome->report == nullptr;
    if (outcome->report == nullptr) return;
    BaseProgram::Case& one = *runs_[index].first;
    if (const auto& programs = outcome->report->result.programs) {
      for (const std::string& shown : programs->observations) one.observations.erase(shown);
      if (runs_[index].second) one.base_observations = programs->observations;
    }
    for (const sim::InvariantVerdict& checker : outcome->report->invariants) {
      if (runs_[index].second && checker.judged > 0) one.judging_checkers.push_back(checker.name());
    }
    for (const sim::Symptom& shown : sim::SymptomsOf(*outcome->report)) {
      const auto same = std::ranges::find(one.symptoms, shown.Kind(), &sim::Symptom::Kind);
      if (same == one.symptoms.end()) continue;
      one.inherited.push_back(*same);
      one.symptoms.erase(same);
    }
    outcome->report = nullptr;
  }

 private:
  const std::vector<Run> runs_;
  bool failed_ = false;
};

}  // namespace

RunRequest AllSymptomsRequest(const sim::Scenario& scenario, const Programs& programs) {
  RunRequest request = SearchRequest(scenario, programs);
  request.is_decided = nullptr;
  request.checks_repeatability = false;
  return request;
}

BaseProgram::BaseProgram(std::shared_ptr<const sim::GuestPrograms> base,
                         std::map<std::string, std::vector<std::string>> branch_settings)
    : base_(std::move(base)), new_values_(std::move(branch_settings)) {
  for (const auto& [name, values] : base_->DiscoverSettings(&crashes_)) {
    for (const std::string& value : values) std::erase(new_values_[name], value);
  }
}

sim::Scenario BaseProgram::Adapted(sim::Scenario scenario) const {
  const auto is_new = [this](const auto& setting) {
    return new_values_.contains(setting.first) &&
           std::ranges::count(new_values_.at(setting.first), setting.second) > 0;
  };
  std::erase_if(scenario.config, is_new);
  if (scenario.workload) std::erase_if(scenario.workload->server, is_new);
  base_->RemoveUnsupported(&scenario);
  return scenario;
}

RunOutcome BaseProgram::Replay(std::span<Case* const> cases, uint64_t seeds, size_t jobs) const {
  std::deque<sim::Scenario> scenarios;
  std::vector<RunRequest> requests;
  std::vector<ReplayListener::Run> owners;
  for (Case* one : cases) {
    const sim::Scenario& scenario = scenarios.emplace_back(Adapted(*one->scenario));
    for (; one->tried_seeds < seeds; ++one->tried_seeds) {
      requests.emplace_back(AllSymptomsRequest(scenario, {base_})).options.seed += one->tried_seeds;
      owners.emplace_back(one, one->tried_seeds == 0);
    }
  }
  ReplayListener listener(std::move(owners));
  for (RunOutcome& outcome : RunAll(requests, jobs, nullptr, &listener)) {
    if (!outcome.error.empty()) return {nullptr, outcome.code, "--against: " + outcome.error};
  }
  return {nullptr, Interrupted() ? ExitCode::kInterrupted : ExitCode::kPass, {}};
}

}  // namespace gossamer::tool
