#include "tools/gossamer_sim/fuzz/fuzz_campaign.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "core/base/rng.h"
#include "sim/check/evidence/program_report.h"
#include "sim/fuzz/classes.h"
#include "sim/fuzz/shrink.h"
#include "sim/fuzz/symptom.h"
#include "sim/scenario/generate/scenario_text.h"
#include "sim/scenario/types/added_nodes.h"
#include "tools/gossamer_sim/fuzz/second_opinion.h"
#include "tools/gossamer_sim/run/run_pool.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {
namespace {

// Returns the scenario as a file that fails as long as the symptom is there.
std::string FileOf(const sim::Symptom& symptom, const sim::RunReport& report, Duration duration) {
  sim::Scenario scenario = report.scenario;
  scenario.duration = duration;
  scenario.about = symptom.rule + ": " + symptom.text;
  sim::ExpectOnly(symptom, &scenario);
  sim::EndSoonAfter(report.result.ended_at, &scenario);
  return sim::ScenarioText(scenario);
}

// A run ends at its first violation, when lesser damage may still have been repaired.
std::optional<sim::DamageKind> SevereDamageOf(const sim::RunReport& report) {
  const std::optional<sim::DamageKind> kind = sim::DamageOf(sim::OutcomeOf(report)).Headline();
  return kind && sim::IsSevere(*kind) ? kind : std::nullopt;
}

// Says whether the symptom is a finding only if it is frequent and the base never shows it. An
// operation may fail by chance or by right.
bool NeedsBase(const sim::Symptom& symptom) {
  return symptom.rule == "operations_finish" || !symptom.known_bug.empty();
}

// Known bugs of data are recognized by their circumstances, in which a new bug can occur too.
bool MayHideNewBug(const sim::Symptom& symptom) {
  constexpr std::string_view kRules[] = {"replica_data", "restored_data", "kept_writes",
                                         "linearizable", "complete_scan", "no_alarm"};
  return std::ranges::count(kRules, symptom.rule) > 0;
}

Finding FindingOf(const sim::Symptom& symptom, const sim::RunReport& report, Duration duration) {
  return {symptom,
          1,
          0,
          report.scenario.seed,
          report.scenario.timeline.size(),
          ProgramsComment(report) + FileOf(symptom, report, duration),
          SevereDamageOf(report)};
}

size_t CorpusOf(sim::Profile profile, bool procedures) {
  return static_cast<size_t>(profile) + (procedures ? sim::kProfiles : 0);
}

}  // namespace

struct FuzzCampaign::Trial {
  sim::Scenario drawn;  // still has what the programs do not support
  sim::Scenario scenario;
  sim::Coverage coverage;
  std::unique_ptr<sim::RunReport> report;
  ExitCode code = ExitCode::kInterrupted;
  std::string error;          // of a run that failed
  BaseProgram::Case failure;  // has the symptoms that may be findings
  std::map<std::string, uint64_t> known_bugs;
};

class FuzzCampaign::Generation : public RunSeries {
 public:
  Generation(const FuzzCampaign& campaign, uint64_t first_seed, uint64_t count, const OnRun& on_run)
      : campaign_(campaign), on_run_(on_run), first_seed_(first_seed), runs_(count) {}

  size_t size() const override { return runs_.size(); }
  bool Wanted(size_t index) override { return index < end_; }
  bool Abandoned(size_t index) override { return index >= end_ || IsOverdue(); }
  RunRequest RequestOf(size_t index) override {
    Trial& run = *(runs_[index] = std::make_unique<Trial>());
    run.scenario = run.drawn = campaign_.Invent(first_seed_ + index);
    const Programs& programs = campaign_.programs_;
    programs.Adapt(&run.scenario);
    RunRequest request = AllSymptomsRequest(run.scenario, programs);
    request.extras = {&run.coverage};
    // A finding is repeated when its folder is written.
    request.checks_repeatability = request.options.seed % kRepeatedEvery == 0;
    return request;
  }
  void OnDone(size_t index, RunOutcome outcome) override {
    Trial& run = *runs_[index];
    run.report = std::move(outcome.report);
    run.code = outcome.code;
    run.error = std::move(outcome.error);
    run.failure.scenario = &run.scenario;
    if (run.code == ExitCode::kInterrupted && IsOverdue())
      Fail(ExitCode::kPass, "seed " + std::to_string(run.scenario.seed) +
                                " was stopped after the budget, and has no result");
    if (run.report != nullptr && run.code != ExitCode::kInterrupted)
      run.failure.symptoms = sim::SymptomsOf(*run.report);
    if (run.report != nullptr && run.report->result.programs != nullptr)
      run.failure.observations = run.report->result.programs->observations;
    std::erase_if(run.failure.symptoms, [&](const sim::Symptom& one) {
      if (one.known_bug.empty()) return false;
      run.known_bugs[one.known_bug] = 1;
      return campaign_.base_ == nullptr || !MayHideNewBug(one);
    });
    // A symptom that needs a second opinion may not be a finding.
    const bool ends =
        campaign_.fail_fast_ && campaign_.wishes_.against.empty() && campaign_.base_ == nullptr;
    const bool goes_on = !campaign_.programs_.any() || on_run_(++done_);
    if (!goes_on || (ends && !run.failure.symptoms.empty())) end_ = std::min(end_, index + 1);
  }
  // Returns the runs that count. Which these are does not depend on the number of threads.
  std::span<const std::unique_ptr<Trial>> runs() const {
    return std::span(runs_).first(std::min(end_, runs_.size()));
  }

 private:
  bool IsOverdue() const {
    return campaign_.programs_.any() && campaign_.deadline_ &&
           std::chrono::steady_clock::now() > *campaign_.deadline_;
  }

  const FuzzCampaign& campaign_;
  const OnRun& on_run_;
  uint64_t first_seed_;
  std::vector<std::unique_ptr<Trial>> runs_;
  uint64_t done_ = 0;
  size_t end_ = SIZE_MAX;  // what comes later is of no use any more
};

FuzzCampaign::FuzzCampaign(sim::FuzzWishes wishes, bool fail_fast, Programs programs,
                           const BaseProgram* base)
    : wishes_(std::move(wishes)),
      fail_fast_(fail_fast),
      programs_(std::move(programs)),
      base_(base) {
  if (programs_.servers == nullptr) return;
  for (const std::string& line : programs_.servers->ChangedLines()) found_.changed_lines[line] = 0;
}

bool FuzzCampaign::Run(uint64_t first_seed, uint64_t count, size_t jobs, const OnRun& on_run) {
  Generation generation(*this, first_seed, count, on_run);
  if (!RunAll(&generation, jobs, nullptr)) {
    error_code_ = ExitCode::kEnvironment;
    error_ = OutOfMemoryText();
  }
  std::vector<BaseProgram::Case*> cases;
  for (const auto& run : generation.runs()) {
    if (run != nullptr && run->report != nullptr && run->code != ExitCode::kInterrupted)
      cases.push_back(&run->failure);
  }
  // The first seed decides most symptoms, and these runs can go in parallel.
  const auto replay = [&](auto some, uint64_t seeds) { return ReplayOnBase(some, seeds, jobs); };
  if (base_ != nullptr && !base_observations_.Compare(cases, replay, &found_)) return false;
  for (const auto& run : generation.runs()) {
    if (run == nullptr) continue;
    if (error_.empty() && !run->error.empty()) {
      error_code_ = run->code;
      error_ = "seed " + std::to_string(run->scenario.seed) + ": " + run->error +
               "\nThe campaign has stopped at this scenario:\n" + sim::ScenarioText(run->scenario);
    }
    if (run->report == nullptr || run->code == ExitCode::kInterrupted) continue;
    Take(run.get(), jobs);
    if (fail_fast_ && !found_.findings.empty()) break;
  }
  return error_.empty() && !Interrupted();
}

sim::Scenario FuzzCampaign::Invent(uint64_t seed) const {
  if (seed % 2 == 0) return sim::DrawScenario(seed, wishes_);
  Rng rng(seed, "fuzz-parent");
  if (!change_corpus_.empty()) {
    // Each changed line has the same weight, which the schedules that have reached it share.
    constexpr uint64_t kWeightOfLine = 4096;
    std::vector<uint32_t> weights;
    for (const auto& [scenario, lines] : change_corpus_) {
      uint64_t weight = 1;
      for (const std::string& line : lines) {
        const uint64_t runs = found_.changed_lines.at(line);
        // A line that most runs reach needs no help.
        if (runs * 2 <= found_.runs) weight += kWeightOfLine / runs;
      }
      weights.push_back(static_cast<uint32_t>(weight));
    }
    return sim::VaryScenario(change_corpus_[rng.Weighted(weights)].first, seed, wishes_);
  }
  const auto& parents =
      corpus_[CorpusOf(sim::DrawProfile(seed, wishes_), sim::DrawsProcedures(seed, wishes_))];
  if (parents.empty()) return sim::DrawScenario(seed, wishes_);
  return sim::VaryScenario(parents[rng.Below(parents.size())], seed, wishes_);
}

// With any chance of failure that both programs have, fewer than one such run in 10,000 fails with
// all these seeds on the branch, and with none of BaseProgram::kSeeds on the base.
bool FuzzCampaign::Repeats(const Trial& trial, const sim::Symptom& symptom, size_t jobs) const {
  constexpr uint64_t kFurtherSeeds = 4;
  for (uint64_t done = 0; done < kFurtherSeeds;) {
    std::vector<RunRequest> requests;
    while (requests.size() < jobs && done < kFurtherSeeds)
      requests.emplace_back(AllSymptomsRequest(trial.scenario, programs_)).options.seed += ++done;
    for (const RunOutcome& outcome : RunAll(requests, jobs, nullptr)) {
      if (outcome.report == nullptr || std::ranges::count(sim::SymptomsOf(*outcome.report),
                                                          symptom.Kind(), &sim::Symptom::Kind) == 0)
        return false;
    }
  }
  return true;
}

bool FuzzCampaign::ReplayOnBase(std::span<BaseProgram::Case* const> cases, uint64_t seeds,
                                size_t jobs) {
  RunOutcome outcome = base_->Replay(cases, seeds, jobs);
  if (!outcome.error.empty()) {
    error_code_ = outcome.code;
    error_ = std::move(outcome.error);
  }
  return outcome.code == ExitCode::kPass;
}

std::optional<sim::Symptom> FuzzCampaign::Judge(Trial* trial, size_t jobs, FuzzBlock* block) {
  BaseProgram::Case* const failure = &trial->failure;
  std::vector<sim::Symptom>& symptoms = failure->symptoms;
  const std::string& against = wishes_.against;
  block->known_bugs = trial->known_bugs;
  if (against == kAgainstModel) {
    const auto comparison = CompareWithModel(trial->scenario, *trial->report);
    block->both_failed = comparison && comparison->both_failed ? 1 : 0;
    return comparison ? comparison->difference : std::nullopt;
  }
  std::erase_if(symptoms, [&](const sim::Symptom& one) {
    return NeedsBase(one) && (found_.findings.contains(one.Kind()) || !Repeats(*trial, one, jobs));
  });
  // A campaign of real programs has too few runs to let a frequent finding hide a rare one.
  std::stable_partition(symptoms.begin(), symptoms.end(), [this](const sim::Symptom& one) {
    return !programs_.any() || !found_.findings.contains(one.Kind());
  });
  if (base_ != nullptr && !symptoms.empty()) {
    // One scenario of a kind is reported, so only a much shorter one is worth more evidence.
    const auto known = found_.findings.find(symptoms.front().Kind());
    const bool reported =
        known == found_.findings.end() || trial->scenario.timeline.size() * 2 < known->second.items;
    if (reported && !ReplayOnBase({&failure, 1}, BaseProgram::kSeeds, jobs)) return std::nullopt;
  }
  for (const sim::Symptom& symptom : failure->inherited) {
    if (NeedsBase(symptom)) continue;
    block->inherited[symptom.rule] = 1;
    block->shared_findings[symptom.Kind()] =
        FindingOf(symptom, *trial->report, trial->drawn.duration);
  }
  if (symptoms.empty()) return std::nullopt;
  if (against.empty() || OtherRulesPass(trial->report->scenario, symptoms.front(), against, jobs))
    return symptoms.front();
  block->both_failed = Interrupted() ? 0 : 1;
  return std::nullopt;
}

void FuzzCampaign::Take(Trial* trial, size_t jobs) {
  const sim::Scenario& drawn = trial->drawn;
  const sim::Coverage& coverage = trial->coverage;
  const sim::RunReport& report = *trial->report;
  const sim::Scenario& scenario = report.scenario;
  const sim::ClassSet classes = sim::ClassesOf(scenario);
  FuzzBlock one;
  for (size_t i = 0; i < sim::kClasses; ++i) one.class_runs[i] = classes.test(i) ? 1 : 0;
  one.runs = 1;
  one.virtual_us = report.virtual_us();
  one.points = coverage.points();
  one.rare_paths = coverage.rare_paths();
  one.counted_runs = 1;
  for (const sim::InvariantVerdict& checker : report.invariants) {
    const uint64_t cases = std::max(checker.judged, checker.violation_count());
    if (cases > 0) one.judged[checker.name()] = cases;
  }
  if (report.result.clients && report.result.clients->coverage) {
    const sim::WriteCoverage& writes = *report.result.clients->coverage;
    one.fault_model = {1, writes.run_is_inside ? 1U : 0U, writes.judged, writes.may_lose,
                       writes.outside};
  }
  if (report.app && report.app->outcome.state != sim::ApplicationState::kUndecided)
    one.judged[kJudgedApplication] = 1;
  if (wishes_.can_be_varied() && (one.points & ~found_.points).any()) {
    one.kept = 1;
    corpus_[CorpusOf(sim::ProfileOf(drawn), sim::HasProcedure(drawn))].push_back(drawn);
  }
  if (const auto& programs = report.result.programs) {
    for (const std::string& call : programs->not_simulated) one.not_simulated[call] = 1;
    if (!programs->needed_call.empty()) one.needed_calls[programs->needed_call] = 1;
  }
  if (const auto& programs = report.result.programs; programs && !programs->changed_lines.empty()) {
    for (const std::string& line : programs->changed_lines) one.changed_lines[line] = 1;
    if (wishes_.can_be_varied()) change_corpus_.emplace_back(drawn, programs->changed_lines);
  }
  if (const std::optional<sim::Symptom> symptom = Judge(trial, jobs, &one)) {
    one.findings[symptom->Kind()] = FindingOf(*symptom, report, drawn.duration);
    if (base_ == nullptr || trial->failure.tried_seeds == BaseProgram::kSeeds) {
      new_findings_.push_back(one.findings.begin()->second);
    } else {
      one.findings.begin()->second.items = SIZE_MAX;
    }
  }
  found_.Add(one);
}

}  // namespace gossamer::tool
