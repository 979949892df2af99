// The DataLock is held by whoever uses the keys, or anything else that the threads of clients
// share.
//
// As a rule it is held for less than a microsecond, so who waits spins before it sleeps. Whoever
// works in the background calls LetOthersFirst before: a thread that takes the lock again at once
// would keep sleepers out for as long as it likes. Thread safety: any thread; not recursive.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_DATA_LOCK_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_DATA_LOCK_H_

#include <pthread.h>

#include <atomic>
#include <thread>

#include "absl/base/thread_annotations.h"
#include "tools/gossamer_server/os/server_clock.h"

namespace gossamer::server {

// The name of the DataLock in clang's thread-safety analysis. The analysis compares expressions,
// and cannot know that the references of different objects all lead to a server's one lock.
struct ABSL_LOCKABLE DataLockName {};
inline constexpr DataLockName kDataLock;

// These state that the caller of a function holds the lock, or does not. A call through a base
// class or a std::function is not checked.
#define GOSSAMER_WITH_DATA_LOCK ABSL_EXCLUSIVE_LOCKS_REQUIRED(kDataLock)
#define GOSSAMER_WITHOUT_DATA_LOCK ABSL_LOCKS_EXCLUDED(kDataLock)

class DataLock {
 public:
  DataLock() {
    pthread_mutexattr_t attributes;
    pthread_mutexattr_init(&attributes);
#ifdef __GLIBC__
    pthread_mutexattr_settype(&attributes, PTHREAD_MUTEX_ADAPTIVE_NP);
#endif
    pthread_mutex_init(&mutex_, &attributes);
    pthread_mutexattr_destroy(&attributes);
  }
  ~DataLock() { pthread_mutex_destroy(&mutex_); }
  DataLock(const DataLock&) = delete;
  DataLock& operator=(const DataLock&) = delete;

  void lock() ABSL_EXCLUSIVE_LOCK_FUNCTION(kDataLock) ABSL_NO_THREAD_SAFETY_ANALYSIS {
    if (pthread_mutex_trylock(&mutex_) == 0) return;
    waiting_.fetch_add(1, std::memory_order_relaxed);
    pthread_mutex_lock(&mutex_);
    waiting_.fetch_sub(1, std::memory_order_relaxed);
  }
  void unlock() ABSL_UNLOCK_FUNCTION(kDataLock) ABSL_NO_THREAD_SAFETY_ANALYSIS {
    pthread_mutex_unlock(&mutex_);
  }

  // While a script is slow its thread lends the lock now and then. Clients are served then, as far
  // as they can be; nobody else may touch the data, which are in the middle of a change.
  void Lend() ABSL_UNLOCK_FUNCTION(kDataLock) {
    lent_ = true;
    unlock();
  }
  void TakeBack() ABSL_EXCLUSIVE_LOCK_FUNCTION(kDataLock) {
    lock();
    lent_ = false;
  }
  bool lent() const GOSSAMER_WITH_DATA_LOCK { return lent_; }

  // Waits until nobody waits for the lock any more, for a while at most.
  void LetOthersFirst() const GOSSAMER_WITHOUT_DATA_LOCK {
    if (waiting_.load(std::memory_order_relaxed) == 0) return;
    const Instant end = SampleClocks().mono + Micros(200);
    while (waiting_.load(std::memory_order_relaxed) > 0 && SampleClocks().mono < end) {
      std::this_thread::yield();
    }
  }

 private:
  pthread_mutex_t mutex_;
  std::atomic<int> waiting_{0};
  bool lent_ ABSL_GUARDED_BY(kDataLock) = false;
};

// Holds a DataLock until the end of the scope.
class ABSL_SCOPED_LOCKABLE DataLockGuard {
 public:
  explicit DataLockGuard(DataLock* lock) ABSL_EXCLUSIVE_LOCK_FUNCTION(kDataLock) : lock_(*lock) {
    lock_.lock();
  }
  ~DataLockGuard() ABSL_UNLOCK_FUNCTION() { lock_.unlock(); }
  DataLockGuard(const DataLockGuard&) = delete;
  DataLockGuard& operator=(const DataLockGuard&) = delete;

 private:
  DataLock& lock_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_DATA_LOCK_H_
