#include "tools/gossamer_sim/run/thread_crew.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <string>
#include <system_error>
#include <utility>

namespace gossamer::tool {
namespace {

// Waking a thread that sleeps takes longer than most tasks.
constexpr std::chrono::microseconds kSpinning{2000};
// Most waits are shorter than this, and a thread that is in a system call is late for its task.
constexpr std::chrono::microseconds kSpinningWithoutYield{100};

// Waits until `word` is not `old`, and returns it. A thread that yields may lose its core to
// another process for milliseconds, which only one that nobody waits for can afford.
uint32_t AwaitChange(const std::atomic<uint32_t>& word, uint32_t old, bool yields) {
  constexpr int kLooksAtOnce = 2000;
  const auto began = std::chrono::steady_clock::now();
  for (;;) {
    for (int i = 0; i < kLooksAtOnce; ++i) {
      const uint32_t now = word.load(std::memory_order_acquire);
      if (now != old) return now;
    }
    const auto waited = std::chrono::steady_clock::now() - began;
    if (waited > kSpinning) {
      word.wait(old, std::memory_order_acquire);
    } else if (yields && waited > kSpinningWithoutYield) {
      std::this_thread::yield();
    }
  }
}

}  // namespace

// SOURCE: https://docs.kernel.org/admin-guide/cgroup-v2.html#cpu-interface-files
size_t UsableCores() {
  size_t cores = std::thread::hardware_concurrency();
  cpu_set_t allowed;
  if (sched_getaffinity(0, sizeof(allowed), &allowed) == 0) {
    cores = static_cast<size_t>(CPU_COUNT(&allowed));
  }
  size_t quota_us = 0;
  size_t period_us = 0;
  if (std::ifstream("/sys/fs/cgroup/cpu.max") >> quota_us >> period_us && period_us > 0) {
    cores = std::min(cores, quota_us / period_us);
  }
  return std::max<size_t>(cores, 1);
}

ThreadCrew::ThreadCrew(size_t size) : seats_(size) {
  seats_[0].thread_id = gettid();
  period_began_ = std::chrono::steady_clock::now();
  waited_before_ = WaitedForCores();
  threads_.reserve(size);
  try {
    for (size_t seat = 1; seat < size; ++seat) threads_.emplace_back([this, seat] { Work(seat); });
  } catch (const std::system_error&) {
    // The caller does the tasks of threads that the system refuses.
  }
}

ThreadCrew::~ThreadCrew() {
  dismissed_ = true;
  ++round_;
  round_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

// Zero if the kernel does not report it. SOURCE: https://docs.kernel.org/scheduler/sched-stats.html
Contention::Duration ThreadCrew::WaitedForCores() const {
  int64_t sum_ns = 0;
  for (const Seat& seat : seats_) {
    std::ifstream stats("/proc/self/task/" + std::to_string(seat.thread_id) + "/schedstat");
    int64_t ran_ns = 0;
    int64_t waited_ns = 0;
    if (stats >> ran_ns >> waited_ns) sum_ns += waited_ns;
  }
  return Contention::Duration(sum_ns);
}

bool ThreadCrew::ShouldWorkAlone() {
  const auto now = std::chrono::steady_clock::now();
  if (now - period_began_ >= contention_.period()) {
    const Contention::Duration waited = WaitedForCores();
    contention_.EndPeriod(now - period_began_, waited - waited_before_);
    period_began_ = now;
    waited_before_ = waited;
  }
  return contention_.alone();
}

void ThreadCrew::Run(absl::FunctionRef<void(size_t)> task) {
  if (!ShouldWorkAlone()) return RunShared(task);
  for (size_t seat = 0; seat < seats_.size(); ++seat) Attempt(task, seat);
  RethrowError();
}

void ThreadCrew::RunShared(absl::FunctionRef<void(size_t)> task) {
  task_ = &task;
  const uint32_t round = ++round_;
  round_.notify_all();
  for (size_t seat = 0; seat < seats_.size(); ++seat) TryTask(seat, round);
  for (Seat& seat : seats_) {
    if (seat.ended.load(std::memory_order_acquire) != round)
      AwaitChange(seat.ended, round - 1, false);
  }
  RethrowError();
}

void ThreadCrew::Attempt(absl::FunctionRef<void(size_t)> task, size_t seat) {
  try {
    task(seat);
  } catch (...) {
    seats_[seat].error = std::current_exception();
  }
}

void ThreadCrew::RethrowError() {
  std::exception_ptr error;
  for (Seat& seat : seats_) {
    if (seat.error) error = std::exchange(seat.error, nullptr);
  }
  if (error) std::rethrow_exception(error);
}

void ThreadCrew::Work(size_t seat) {
  seats_[seat].thread_id = gettid();
  for (uint32_t round = 0;;) {
    round = AwaitChange(round_, round, true);
    if (dismissed_) return;
    TryTask(seat, round);
  }
}

// A thread that comes late finds the round's task begun, or that of a later one.
void ThreadCrew::TryTask(size_t seat, uint32_t round) {
  Seat& mine = seats_[seat];
  uint32_t before = round - 1;
  if (mine.begun.load(std::memory_order_relaxed) != before) return;
  if (!mine.begun.compare_exchange_strong(before, round)) return;
  Attempt(*task_, seat);
  mine.ended = round;
  mine.ended.notify_one();
}

}  // namespace gossamer::tool
