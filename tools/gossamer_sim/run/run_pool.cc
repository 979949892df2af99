#include "tools/gossamer_sim/run/run_pool.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdio>
#include <exception>
#include <memory>
#include <mutex>
#include <new>
#include <optional>
#include <thread>
#include <utility>

#include "sim/measure/run_recorder.h"
#include "sim/measure/settled.h"
#include "sim/scenario/generate/scenario_text.h"
#include "tools/gossamer_sim/run/build_info.h"
#include "tools/gossamer_sim/run/huge_pages.h"
#include "tools/gossamer_sim/run/repeat_check.h"
#include "tools/gossamer_sim/run/thread_crew.h"

namespace gossamer::tool {
namespace {

using Clock = std::chrono::steady_clock;

volatile std::sig_atomic_t interrupted = 0;
std::atomic<bool> runs_in_parallel = false;

thread_local std::string_view current_run;
thread_local std::string_view current_scenario_text;

// Sets what CurrentRun and CurrentScenarioText return on this thread, for as long as it lives.
class RunLabel {
 public:
  explicit RunLabel(const RunRequest& request)
      : text_("scenario " + request.scenario->name + " with seed " +
              std::to_string(request.options.seed)),
        scenario_text_(request.generated ? sim::ScenarioText(*request.scenario) : "") {
    current_run = text_;
    current_scenario_text = scenario_text_;
  }
  ~RunLabel() { current_run = current_scenario_text = {}; }
  RunLabel(const RunLabel&) = delete;
  RunLabel& operator=(const RunLabel&) = delete;

 private:
  const std::string text_;
  const std::string scenario_text_;
};

void OnSignal(int /*signal*/) { interrupted = 1; }

// Returns the highest resident set of the process so far, or 0 where /proc does not tell.
uint64_t PeakResidentBytes() {
  std::FILE* file = std::fopen("/proc/self/status", "r");
  if (file == nullptr) return 0;
  char line[256];
  unsigned long kib = 0;  // NOLINT(google-runtime-int): what scanf reads
  while (std::fgets(line, sizeof(line), file) != nullptr) {
    if (std::sscanf(line, "VmHWM: %lu kB", &kib) == 1) break;
  }
  std::fclose(file);
  return static_cast<uint64_t>(kib) * 1024;
}

class ProgressObserver : public sim::Observer {
 public:
  explicit ProgressObserver(Progress* progress) : progress_(progress) {}
  bool WatchesLinks() const override { return false; }
  void OnSecond(Instant at) override {
    if (progress_ != nullptr) progress_->Advance((at - last_).us);
    last_ = at;
  }
  Instant last() const { return last_; }

 private:
  Progress* progress_;
  Instant last_;
};

// Ends a run for RunRequest::early_end.
class EndWatch : public sim::Observer {
 public:
  EndWatch(const RunRequest& request, const sim::RunRecorder* recorder)
      : request_(request), recorder_(recorder) {}
  void Watch(sim::World* world) { world_ = world; }
  bool WatchesLinks() const override { return false; }
  void OnSecond(Instant at) override {
    ended_ = Holds(world_->scenario(), at);
    if (ended_) world_->EndEarly();
  }
  bool ended() const { return ended_; }

 private:
  bool Holds(const sim::Scenario& scenario, Instant at) const {
    switch (request_.early_end) {
      case EarlyEnd::kWhenCovered:
        return sim::IsCovered(scenario, recorder_->timeline(), at);
      case EarlyEnd::kWhenRecovered:
        return sim::HasSettled(scenario, recorder_->timeline(), at);
      case EarlyEnd::kWhenSettled:
        return recorder_->Settled(scenario, at) ||
               (request_.is_decided != nullptr && request_.is_decided(scenario, *recorder_));
      case EarlyEnd::kNever:
        break;
    }
    return false;
  }

  const RunRequest& request_;
  const sim::RunRecorder* recorder_;
  sim::World* world_ = nullptr;
  bool ended_ = false;
};

size_t ThreadsOf(const RunRequest& request) {
  // With fewer nodes a window has too little work to be worth a thread.
  constexpr size_t kNodesPerThread = 100;
  constexpr size_t kLeastNodes = 1000;
  if (!request.extras.empty()) return 1;
  if (request.threads != 0) return request.threads;
  const auto nodes = static_cast<size_t>(request.scenario->node_count());
  return nodes < kLeastNodes ? 1 : std::min(UsableCores(), nodes / kNodesPerThread);
}

class Pool {
 public:
  Pool(RunSeries* series, Progress* progress) : series_(series), progress_(progress) {}

  bool Run(size_t jobs) {
    jobs = std::min(jobs, series_->size());
    running_ = jobs;
    runs_in_parallel = jobs > 1;
    std::vector<std::thread> workers;
    for (size_t i = 0; i < jobs; ++i) workers.emplace_back([this] { Work(); });
    Watch();
    for (std::thread& worker : workers) worker.join();
    if (progress_ != nullptr) progress_->Clear();
    return !exhausted_;
  }

 private:
  struct Running {
    size_t index = 0;
    sim::World* world = nullptr;
  };

  void Watch() {
    std::unique_lock<std::mutex> lock(mutex_);
    bool told = false;
    HugePages huge_pages;
    while (running_ > 0) {
      ended_.wait_for(lock, std::chrono::milliseconds(200));
      if (interrupted != 0 && !told) {
        told = true;
        for (const Running& run : worlds_) run.world->Interrupt();
      }
      if (progress_ != nullptr) progress_->Show();
      // The kernel may take its time, and the workers need the lock.
      lock.unlock();
      huge_pages.Update();
      lock.lock();
      // Workers take the two locks in the other order.
      const std::unique_lock<std::mutex> series_lock(series_mutex_, std::try_to_lock);
      if (series_lock) InterruptAbandoned();
    }
  }

  void Work() {
    for (;;) {
      const size_t index = next_++;
      if (index >= series_->size() || interrupted != 0 || exhausted_) break;
      RunOutcome outcome;
      try {
        const std::optional<RunRequest> request = Next(index);
        if (!request) continue;
        const bool has_programs = request->options.programs || request->options.application;
        outcome = has_programs ? RunPrograms(index, *request) : RunOne(index, *request);
      } catch (const std::bad_alloc&) {
        outcome.code = ExitCode::kEnvironment;
        outcome.error = OutOfMemoryText();
      } catch (const std::exception& error) {
        outcome.code = ExitCode::kInternal;
        outcome.error = error.what();
      }
      HandOver(index, std::move(outcome));
    }
    const std::scoped_lock lock(mutex_);
    --running_;
    ended_.notify_one();
  }

  // Returns the request of the run, or nothing when the run is not wanted.
  std::optional<RunRequest> Next(size_t index) {
    const std::scoped_lock lock(series_mutex_);
    RunRequest request = series_->RequestOf(index);
    if (series_->Wanted(index)) return request;
    if (progress_ != nullptr) progress_->Finish(request.scenario->duration.us);
    return std::nullopt;
  }

  void HandOver(size_t index, RunOutcome outcome) {
    const std::scoped_lock series_lock(series_mutex_);
    try {
      series_->OnDone(index, std::move(outcome));
    } catch (const std::bad_alloc&) {
      exhausted_ = true;
    }
    const std::scoped_lock lock(mutex_);
    InterruptAbandoned();
  }

  // REQUIRES: both mutexes are held.
  void InterruptAbandoned() {
    for (const Running& run : worlds_) {
      if (exhausted_ || series_->Abandoned(run.index)) run.world->Interrupt();
    }
  }

  RunOutcome RunPrograms(size_t index, RunRequest request) {
    RepeatCheck check;
    request.options.digest = true;
    request.options.sink = &check;
    RunOutcome outcome = RunOne(index, request);
    const bool chosen =
        outcome.code == ExitCode::kFinding || request.options.seed % kRepeatedEvery == 0;
    const bool ended = outcome.report != nullptr && outcome.code != ExitCode::kInterrupted;
    if (!chosen || !ended || !request.checks_repeatability) return outcome;
    const std::string difference =
        check.Repeat(*request.scenario, request.options, outcome.report->result.ended_at);
    if (difference.empty()) return outcome;
    return {nullptr, ExitCode::kNonDeterminism,
            std::string(request.options.application ? "the programs" : "the binary") +
                " did not run the same way twice: " + difference};
  }

  RunOutcome RunOne(size_t index, const RunRequest& request) {
    const RunLabel label(request);
    const auto start = Clock::now();
    sim::RunRecorder recorder;
    ProgressObserver progress(progress_);
    std::vector<sim::Observer*> observers = recorder.observers();
    observers.push_back(&progress);
    EndWatch early_end(request, &recorder);
    if (request.early_end != EarlyEnd::kNever) observers.push_back(&early_end);
    observers.insert(observers.end(), request.extras.begin(), request.extras.end());
    sim::RunResult result;
    {
      sim::RunOptions options = request.options;
      options.final_read = true;
      std::optional<ThreadCrew> crew;
      if (const size_t threads = ThreadsOf(request); threads > 1)
        options.crew = &crew.emplace(threads);
      sim::World world(*request.scenario, options, std::move(observers));
      early_end.Watch(&world);
      Enter({index, &world});
      result = world.Run();
      Leave(&world);
    }
    if (!result.error.ok()) {
      const ExitCode code =
          absl::IsUnavailable(result.error) ? ExitCode::kEnvironment : ExitCode::kUsage;
      return {nullptr, code, std::string(result.error.message())};
    }
    std::optional<sim::Scenario> shortened;
    if (early_end.ended() && request.early_end == EarlyEnd::kWhenSettled) {
      result.end = sim::RunEnd::kSettled;
    } else if (early_end.ended()) {
      shortened.emplace(*request.scenario).duration = result.ended_at - Instant{};
      result.end = sim::RunEnd::kDuration;
    }
    sim::RunEnvironment environment;
    environment.version = Version();
    environment.build = BuildId();
    environment.scenario_hash = request.scenario_hash;
    environment.wall_us = static_cast<uint64_t>(
        std::chrono::duration_cast<std::chrono::microseconds>(Clock::now() - start).count());
    environment.peak_rss_bytes = PeakResidentBytes();
    if (progress_ != nullptr) {
      progress_->Finish((request.scenario->duration - (progress.last() - Instant{})).us);
    }
    RunOutcome outcome;
    outcome.report = std::make_unique<sim::RunReport>(recorder.Finish(
        shortened ? *shortened : *request.scenario, request.options, result, environment));
    outcome.code = CodeOf(*outcome.report);
    return outcome;
  }

  void Enter(const Running& run) {
    const std::scoped_lock lock(mutex_);
    worlds_.push_back(run);
    if (interrupted != 0) run.world->Interrupt();
  }
  void Leave(const sim::World* world) {
    const std::scoped_lock lock(mutex_);
    worlds_.erase(std::find_if(worlds_.begin(), worlds_.end(),
                               [&](const Running& run) { return run.world == world; }));
  }

  RunSeries* series_;
  Progress* progress_;
  std::mutex series_mutex_;  // taken before mutex_
  std::atomic<size_t> next_{0};
  std::atomic<bool> exhausted_{false};  // no memory is left for outcomes
  std::mutex mutex_;
  std::condition_variable ended_;
  size_t running_ = 0;           // guarded by mutex_
  std::vector<Running> worlds_;  // guarded by mutex_
};

// A KeptSeries has requests and outcomes that are all kept in memory.
class KeptSeries : public RunSeries {
 public:
  KeptSeries(const std::vector<RunRequest>& requests, RunListener* listener)
      : requests_(requests), listener_(listener), outcomes_(requests.size()) {}

  size_t size() const override { return requests_.size(); }
  RunRequest RequestOf(size_t index) override { return requests_[index]; }
  bool Wanted(size_t index) override {
    const bool wanted = listener_ == nullptr || listener_->Wanted(index);
    if (!wanted) outcomes_[index].code = ExitCode::kPass;
    return wanted;
  }
  void OnDone(size_t index, RunOutcome outcome) override {
    outcomes_[index] = std::move(outcome);
    if (listener_ != nullptr) listener_->OnDone(index, &outcomes_[index]);
  }
  std::vector<RunOutcome> Take() { return std::move(outcomes_); }

 private:
  const std::vector<RunRequest>& requests_;
  RunListener* listener_;
  std::vector<RunOutcome> outcomes_;
};

}  // namespace

void CatchInterrupts() {
  struct sigaction action = {};
  action.sa_handler = OnSignal;
  // The same signal again finds the default action, which ends the process at once.
  action.sa_flags = static_cast<int>(SA_RESETHAND | SA_RESTART);
  sigaction(SIGINT, &action, nullptr);
  sigaction(SIGTERM, &action, nullptr);
}

std::string_view CurrentRun() { return current_run; }

std::string_view CurrentScenarioText() { return current_scenario_text; }

const char* OutOfMemoryText() {
  return runs_in_parallel ? "out of memory; fewer --jobs need less" : "out of memory";
}

bool Interrupted() { return interrupted != 0; }

ExitCode CodeOf(const sim::RunReport& report) {
  return report.result.end == sim::RunEnd::kInterrupted ? ExitCode::kInterrupted
                                                        : CodeOf(report.verdict);
}

ExitCode CodeOf(sim::Verdict verdict) {
  switch (verdict) {
    case sim::Verdict::kPass:
      return ExitCode::kPass;
    case sim::Verdict::kFail:
      return ExitCode::kFinding;
    case sim::Verdict::kInconclusive:
      break;
  }
  return ExitCode::kInconclusive;
}

bool RunAll(RunSeries* series, size_t jobs, Progress* progress) {
  return Pool(series, progress).Run(jobs);
}

std::vector<RunOutcome> RunAll(const std::vector<RunRequest>& requests, size_t jobs,
                               Progress* progress, RunListener* listener) {
  KeptSeries series(requests, listener);
  RunAll(&series, jobs, progress);
  return series.Take();
}

}  // namespace gossamer::tool
