// A BackgroundThread runs slow jobs in order, such as disk I/O and freeing memory.
//
// Thread safety: one owner.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_BACKGROUND_THREAD_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_BACKGROUND_THREAD_H_

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>

namespace gossamer::server {

class BackgroundThread {
 public:
  BackgroundThread();
  // Finishes the pending jobs first.
  ~BackgroundThread();
  BackgroundThread(const BackgroundThread&) = delete;
  BackgroundThread& operator=(const BackgroundThread&) = delete;

  // Runs the job at once if the system has refused the thread.
  void Do(std::function<void()> job);
  // Counts the jobs that have not ended.
  size_t pending();

 private:
  void Run();

  std::mutex mutex_;  // guards the following
  std::condition_variable changed_;
  std::deque<std::function<void()>> jobs_;  // the first one is under way
  bool ends_ = false;
  std::thread thread_;
};

// Lowers the calling thread's scheduling priority below that of the server's other threads, unless
// a system call filter forbids it.
void GoBehindOthers();

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_BACKGROUND_THREAD_H_
