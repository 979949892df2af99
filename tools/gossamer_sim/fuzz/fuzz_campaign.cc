#include "tools/gossamer_sim/fuzz/fuzz_campaign.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include "core/base/rng.h"
#include "sim/fuzz/classes.h"
#include "sim/fuzz/shrink.h"
#include "sim/fuzz/symptom.h"
#include "sim/scenario/generate/scenario_text.h"
#include "sim/scenario/types/added_nodes.h"
#include "tools/gossamer_sim/cli/fuzz_arguments.h"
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

size_t CorpusOf(sim::Profile profile, bool procedures) {
  return static_cast<size_t>(profile) + (procedures ? sim::kProfiles : 0);
}

}  // namespace

class FuzzCampaign::Generation : public RunSeries {
 public:
  struct Run {
    sim::Scenario drawn;
    sim::Scenario scenario;
    sim::Coverage coverage;
    std::unique_ptr<sim::RunReport> report;
    ExitCode code = ExitCode::kInterrupted;
    std::string error;  // of a run that failed
  };

  Generation(const FuzzCampaign& campaign, uint64_t first_seed, uint64_t count, const OnRun& on_run)
      : campaign_(campaign), on_run_(on_run), first_seed_(first_seed), runs_(count) {}

  size_t size() const override { return runs_.size(); }
  bool Wanted(size_t index) override { return index < end_; }
  bool Abandoned(size_t index) override { return index >= end_; }
  RunRequest RequestOf(size_t index) override {
    runs_[index] = std::make_unique<Run>();
    Run& run = *runs_[index];
    run.scenario = run.drawn = campaign_.Invent(first_seed_ + index);
    if (campaign_.programs_ != nullptr) campaign_.programs_->RemoveUnsupported(&run.scenario);
    RunRequest request = SearchRequest(run.scenario, campaign_.programs_);
    request.extras = {&run.coverage};

    return request;
  }
  void OnDone(size_t index, RunOutcome outcome) override {
    runs_[index]->report = std::move(outcome.report);
    runs_[index]->code = outcome.code;
    runs_[index]->error = std::move(outcome.error);
    const sim::RunReport* report = runs_[index]->report.get();
    // A symptom that needs a second opinion may not be a finding.
    const bool ends = campaign_.fail_fast_ && campaign_.wishes_.against.empty();
    const bool goes_on = campaign_.programs_ == nullptr || on_run_(++done_);
    if (!goes_on || (ends && report != nullptr && sim::SymptomOf(*report))) {
      end_ = std::min(end_, index + 1);
    }
  }
  // Returns the runs that count. Which these are does not depend on the number of threads.
  std::span<const std::unique_ptr<Run>> runs() const {
    return std::span(runs_).first(std::min(end_, runs_.size()));
  }

 private:
  const FuzzCampaign& campaign_;
  const OnRun& on_run_;
  uint64_t first_seed_;
  std::vector<std::unique_ptr<Run>> runs_;
  uint64_t done_ = 0;
  size_t end_ = SIZE_MAX;  // what comes later is of no use any more
};

bool FuzzCampaign::Run(uint64_t first_seed, uint64_t count, size_t jobs, const OnRun& on_run) {
  Generation generation(*this, first_seed, count, on_run);
  if (!RunAll(&generation, jobs, nullptr)) {
    error_code_ = ExitCode::kEnvironment;
    error_ = "out of memory; fewer --jobs need less";
  }
  for (const auto& run : generation.runs()) {
    if (run == nullptr) continue;
    if (error_.empty() && !run->error.empty()) {
      error_code_ = run->code;
      error_ = "seed " + std::to_string(run->scenario.seed) + ": " + run->error +
               "\nThe campaign has stopped at this scenario:\n" + sim::ScenarioText(run->scenario);
    }
    if (run->report == nullptr || run->code == ExitCode::kInterrupted) continue;
    Take(run->drawn, run->coverage, *run->report, jobs);
    if (fail_fast_ && !found_.findings.empty()) break;
  }
  return error_.empty() && !Interrupted();
}

sim::Scenario FuzzCampaign::Invent(uint64_t seed) const {
  const auto& parents =
      corpus_[CorpusOf(sim::DrawProfile(seed, wishes_), sim::DrawsProcedures(seed, wishes_))];
  if (parents.empty() || seed % 2 == 0) return sim::DrawScenario(seed, wishes_);
  Rng rng(seed, "fuzz-parent");
  return sim::VaryScenario(parents[rng.Below(parents.size())], seed, wishes_);
}

void FuzzCampaign::Take(const sim::Scenario& drawn, const sim::Coverage& coverage,
                        const sim::RunReport& report, size_t jobs) {
  const sim::Scenario& scenario = report.scenario;
  const sim::ClassSet classes = sim::ClassesOf(scenario);
  FuzzBlock one;
  for (size_t i = 0; i < sim::kClasses; ++i) one.class_runs[i] = classes.test(i) ? 1 : 0;
  one.runs = 1;
  one.virtual_us = report.virtual_us();
  one.points = coverage.points();
  one.rare_paths = coverage.rare_paths();
  one.counted_runs = 1;
  for (const sim::InvariantCases& checker : report.invariants) {
    const uint64_t cases = std::max(checker.cases.judged, checker.violations);
    if (cases > 0) one.judged[checker.name] = cases;
  }
  if ((one.points & ~found_.points).any()) {
    one.kept = 1;
    corpus_[CorpusOf(sim::ProfileOf(drawn), sim::HasProcedure(drawn))].push_back(drawn);
  }
  std::optional<sim::Symptom> symptom = sim::SymptomOf(report);
  const std::string& against = wishes_.against;
  if (against == kAgainstModel) {
    sim::Scenario supported = drawn;
    programs_->RemoveUnsupported(&supported);
    const std::optional<ModelComparison> comparison = CompareWithModel(supported, report);
    if (!comparison) return;
    symptom = comparison->difference;
    one.both_failed = comparison->both_failed ? 1 : 0;
  } else if (symptom && !against.empty() && !OtherRulesPass(scenario, *symptom, against, jobs)) {
    if (Interrupted()) return;
    one.both_failed = 1;
  }
  if (symptom && one.both_failed == 0) {
    one.findings[symptom->Kind()] = {
        *symptom,
        1,
        0,
        scenario.seed,
        scenario.timeline.size(),
        ProgramsComment(programs_.get()) + FileOf(*symptom, report, drawn.duration),
        SevereDamageOf(report)};
    new_findings_.push_back(one.findings.begin()->second);
  }
  found_.Add(one);
}

}  // namespace gossamer::tool
