// An EventLoop notifies objects on one thread when their sockets are ready, and runs tasks posted
// by other threads.
//
// Edge-triggered: after a partial read, call Change() to rearm. A peer's close is reported even to
// objects that are not watching for input. Posted tasks run with the data lock, and so do objects
// that do not lock themselves. Thread safety: Post, Wake and Stop may be called from any thread;
// Watch, Change and Forget with the lock, or on the thread that runs the loop; everything else
// there.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_EVENT_LOOP_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_EVENT_LOOP_H_

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "absl/status/status.h"
#include "core/base/time.h"
#include "tools/gossamer_server/os/data_lock.h"

namespace gossamer::server {

struct Readiness {
  bool readable = false;
  bool writable = false;
  bool ended =
      false;  // the other side sends nothing more, so a read of 0 bytes follows the last ones
};

// The event handler for a file descriptor. It lives until the end of the turn in which it is passed
// to Retire.
class Watched {
 public:
  virtual ~Watched() = default;
  virtual void OnReady(Readiness ready) = 0;
  // Says that OnReady takes the loop's lock itself.
  virtual bool locks_itself() const { return false; }
  // Whether OnReady should run while the lock is lent. Other handlers' events are postponed.
  virtual bool serves_clients() const { return false; }
};

class EventLoop {
 public:
  // The lock outlives the loop.
  explicit EventLoop(DataLock* lock);
  ~EventLoop();
  EventLoop(const EventLoop&) = delete;
  EventLoop& operator=(const EventLoop&) = delete;

  // Returns an error when the system gave no descriptors.
  absl::Status status() const;

  // Fails if the kernel has no memory, or at fs.epoll.max_user_watches.
  absl::Status Watch(int descriptor, Watched* watched, bool readable, bool writable);
  void Change(int descriptor, Watched* watched, bool readable, bool writable);
  void Forget(int descriptor);
  // Deletes the object when the turn ends, as its events may still be on the way.
  void Retire(std::unique_ptr<Watched> watched) { retired_.push_back(std::move(watched)); }

  void Post(std::function<void()> task);
  // Makes a turn begin after this call, even if one is under way.
  void Wake();
  void Stop();
  // Has a turn take at most so many ready descriptors; the others come in later turns. Only for the
  // loop's thread.
  void LimitEvents(int most) { event_limit_ = most; }

  // Runs turns until Stop. Each begins with `begin`, once it is known that there is work, and ends
  // with `end`, which returns when the next turn is due at the latest.
  void Run(const std::function<void()>& begin,
           const std::function<Instant()>& end) GOSSAMER_WITHOUT_DATA_LOCK;
  // Runs a nested turn for the ready descriptors. REQUIRES: the lock is lent.
  void RunWithin(const std::function<void()>& begin,
                 const std::function<void()>& end) GOSSAMER_WITHOUT_DATA_LOCK;
  bool stopped() const { return stopped_; }

 private:
  struct News {
    Watched* watched = nullptr;  // null: something was posted
    Readiness ready;
  };

  void Tell(const News& news);
  // Waits for events and dispatches them. Returns false if the wait fails.
  bool TellSome(int timeout_ms, const std::function<void()>& begin);
  // Does what had to wait while the lock was lent.
  void TellPostponed();
  bool HasPostponed() const { return posted_waits_ || !postponed_.empty(); }
  void RunPosted();

  DataLock* lock_;
  int epoll_ = -1;
  int wake_ = -1;  // an eventfd
  std::atomic<bool> stopped_{false};
  int event_limit_ = INT32_MAX;
  std::mutex mutex_;  // guards posted_
  std::vector<std::function<void()>> posted_;
  std::vector<std::unique_ptr<Watched>> retired_;
  // Undispatched events of the current turn. A nested turn continues with them, as they are not
  // reported again.
  std::deque<News> news_;
  // Events postponed while the lock is lent.
  std::vector<News> postponed_;
  bool posted_waits_ = false;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_EVENT_LOOP_H_
