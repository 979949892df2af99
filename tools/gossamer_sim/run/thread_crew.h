// A ThreadCrew runs tasks on the calling thread and size() - 1 worker threads.
//
// A run hands out thousands of small tasks a second, so its threads spin between them. Each task
// has a thread of its own, whose cache holds its memory, but the caller takes those that have not
// begun. While other processes compete for the cores, it takes all of them (contention.h). What a
// task throws is thrown by Run.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_THREAD_CREW_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_THREAD_CREW_H_

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <mutex>
#include <thread>
#include <vector>

#include "core/base/cache_line.h"
#include "sim/engine/crew.h"
#include "tools/gossamer_sim/run/contention.h"

namespace gossamer::tool {

// Returns how many cores the process may use, by its affinity and its control group's quota.
size_t UsableCores();

class ThreadCrew final : public sim::ThreadPool {
 public:
  // REQUIRES: size > 0.
  explicit ThreadCrew(size_t size);
  ~ThreadCrew() override;

  size_t size() const override { return seats_.size(); }
  void Run(absl::FunctionRef<void(size_t)> task) override;
  void Acquire() override { mutex_.lock(); }
  void Release() override { mutex_.unlock(); }

 private:
  // These are the last rounds in which a task was begun and ended.
  struct alignas(kCacheLineBytes) Seat {
    std::atomic<uint32_t> begun = 0;
    std::atomic<uint32_t> ended = 0;
    std::exception_ptr error;
    std::atomic<int> thread_id = 0;  // in the kernel, once the thread runs
  };

  bool ShouldWorkAlone();
  Contention::Duration WaitedForCores() const;
  void RunShared(absl::FunctionRef<void(size_t)> task);
  // Keeps what the task throws for RethrowError.
  void Attempt(absl::FunctionRef<void(size_t)> task, size_t seat);
  void RethrowError();
  void Work(size_t seat);
  void TryTask(size_t seat, uint32_t round);

  std::vector<Seat> seats_;
  std::mutex mutex_;
  Contention contention_;
  std::chrono::steady_clock::time_point period_began_;
  Contention::Duration waited_before_{};  // the current period
  alignas(kCacheLineBytes) std::atomic<uint32_t> round_ = 0;
  const absl::FunctionRef<void(size_t)>* task_ = nullptr;
  std::atomic<bool> dismissed_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_THREAD_CREW_H_
