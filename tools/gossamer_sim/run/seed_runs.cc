#include "tools/gossamer_sim/run/seed_runs.h"

#include <algorithm>
#include <random>
#include <utility>

#include "sim/measure/run_recorder.h"
#include "sim/report/text/text_report.h"

namespace gossamer::tool {
namespace {

uint64_t RandomSeed() {
  std::random_device device;
  const uint64_t high = device();
  return (high << 32) | device();
}

}  // namespace

SeedRuns::SeedRuns(const SimulationArguments& arguments, const std::vector<ScenarioFile>& files)
    : arguments_(arguments), files_(files) {
  if (arguments.seed_range) {
    first_seed_ = arguments.first_seed;
    seeds_ = arguments.last_seed - arguments.first_seed + 1;
  } else {
    first_seed_ = arguments.random_seed ? RandomSeed() : arguments.seed;
  }
  end_ = size();
  first_request_ = RequestOf(0);
}

void SeedRuns::AddSinks(std::function<void(const sim::RunReport&)> run,
                        std::function<void(sim::SeedsReport*)> file) {
  on_run_.push_back(std::move(run));
  on_file_.push_back(std::move(file));
}

int64_t SeedRuns::virtual_us() const {
  int64_t us = 0;
  for (const ScenarioFile& file : files_) {
    us += file.scenario->duration.us * static_cast<int64_t>(seeds_);
  }
  return us;
}

std::vector<uint64_t> SeedRuns::Seeds() const {
  std::vector<uint64_t> seeds;
  for (size_t i = 0; i < seeds_; ++i) seeds.push_back(SeedOf(i));
  return seeds;
}

uint64_t SeedRuns::SeedOf(size_t index) const {
  return first_seed_.value_or(files_[index / seeds_].scenario->seed) + index % seeds_;
}

RunRequest SeedRuns::RequestOf(size_t index) {
  if (index == 0 && first_request_.scenario != nullptr) return first_request_;
  const ScenarioFile& file = files_[index / seeds_];
  RunRequest request;
  request.scenario = &*file.scenario;
  request.options = OptionsFor(arguments_, *file.scenario, SeedOf(index));
  request.scenario_hash = file.hash;
  if (arguments_.end_when_settled) request.early_end = EarlyEnd::kWhenSettled;
  request.checks_repeatability = !arguments_.gdb_at;
  request.threads = arguments_.threads.value_or(size() == 1 ? 0 : 1);
  return request;
}

void SeedRuns::OnDone(size_t index, RunOutcome outcome) {
  const bool failed = !outcome.report || outcome.code == ExitCode::kFinding;
  // What a binary cannot do in one run, it cannot do in the others.
  const bool stops = (arguments_.fail_fast && failed) || outcome.code == ExitCode::kUsage;
  if (stops && index < end_) end_ = index + 1;
  waiting_.emplace(index, std::move(outcome));
  while (!waiting_.empty() && waiting_.begin()->first == next_ && next_ < end_) {
    RunOutcome next = std::move(waiting_.begin()->second);
    waiting_.erase(waiting_.begin());
    Take(next_++, std::move(next));
  }
}

void SeedRuns::Take(size_t index, RunOutcome outcome) {
  code_ = Worse(code_, outcome.code);
  if (outcome.report) {
    if (index == 0) first_digest_ = outcome.report->result.digest;
    ++finished_;
    for (const auto& sink : on_run_) sink(*outcome.report);
    summary_.Add(std::move(*outcome.report));
  } else {
    const RunRequest request = RequestOf(index);
    const sim::RunReport head = sim::ReportHead(*request.scenario, request.options);
    failed_.push_back({head.scenario.file, head.scenario.name, head.seed,
                       sim::ReproduceCommand(head), std::move(outcome.error)});
  }
  if ((index + 1) % seeds_ == 0) EndFile();
}

void SeedRuns::EndFile() {
  if (summary_.runs() == 0) return;
  reports_.push_back(std::exchange(summary_, {}).Finish());
  for (const auto& sink : on_file_) sink(&reports_.back());
}

ExitCode SeedRuns::Finish() {
  for (; next_ < end_; ++next_) {
    RunOutcome outcome;
    if (const auto found = waiting_.find(next_); found != waiting_.end()) {
      outcome = std::move(found->second);
    } else if (!Interrupted()) {
      outcome.code = ExitCode::kEnvironment;
      outcome.error = "out of memory";
    }
    Take(next_, std::move(outcome));
  }
  EndFile();
  for (const sim::SeedsReport& report : reports_) {
    for (const sim::SeedsComparison& comparison : report.comparisons) {
      code_ = Worse(code_, CodeOf(comparison.verdict));
    }
  }
  return code_;
}

}  // namespace gossamer::tool
