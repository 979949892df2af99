#include "tools/gossamer_server/os/background_thread.h"

#include <sys/resource.h>
#include <unistd.h>

#include <utility>

#include "tools/gossamer_server/os/call_filter.h"
#include "tools/gossamer_server/os/crash_report.h"

namespace gossamer::server {
namespace {

void LowerPriority() {
  constexpr int kNice = 10;
  // Linux keeps a priority for each thread.
  ::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), kNice);
}

bool MayLowerPriority() {
  static const bool kAllowed = SurvivesCall(LowerPriority);
  return kAllowed;
}

}  // namespace

BackgroundThread::BackgroundThread() {
  // The first call may fork, which has to happen before the data is loaded.
  MayLowerPriority();
  StartThread([this] { Run(); }, &thread_).IgnoreError();
}

BackgroundThread::~BackgroundThread() {
  {
    const std::scoped_lock lock(mutex_);
    ends_ = true;
  }
  changed_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void BackgroundThread::Do(std::function<void()> job) {
  if (!thread_.joinable()) return job();
  const std::scoped_lock lock(mutex_);
  jobs_.push_back(std::move(job));
  changed_.notify_one();
}

size_t BackgroundThread::pending() {
  const std::scoped_lock lock(mutex_);
  return jobs_.size();
}

void GoBehindOthers() {
  if (MayLowerPriority()) LowerPriority();
}

void BackgroundThread::Run() {
  GoBehindOthers();
  std::unique_lock<std::mutex> lock(mutex_);
  while (true) {
    changed_.wait(lock, [this] { return ends_ || !jobs_.empty(); });
    if (jobs_.empty()) return;
    const std::function<void()>& job = jobs_.front();
    lock.unlock();
    job();
    lock.lock();
    jobs_.pop_front();
  }
}

}  // namespace gossamer::server
