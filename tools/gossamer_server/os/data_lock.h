// The DataLock is held by whoever uses the keys, or anything else that the threads of clients
// share.
//
// It is usually held for under a microsecond, so a waiter spins before it sleeps. Background work
// calls LetOthersFirst before locking, because a thread that relocks immediately would starve the
// sleepers. Thread safety: any thread; not recursive.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_DATA_LOCK_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_DATA_LOCK_H_

#include <pthread.h>

#include <atomic>
#include <thread>

#include "absl/base/thread_annotations.h"
#include "tools/os/server_clock.h"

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

  // A slow script's thread periodically lends the lock, so that clients can be served as far as
  // possible. Nothing else may touch the data, which is in the middle of a change.
  void Lend() ABSL_UNLOCK_FUNCTION(kDataLock) {
    lent_ = true;
    unlock();
  }
  void TakeBack() ABSL_EXCLUSIVE_LOCK_FUNCTION(kDataLock) {
    lock();
    lent_ = false;
  }
  bool lent() const GOSSAMER_WITH_DATA_LOCK { return lent_; }

  // Waits, for a bounded time, until no other thread is waiting for the lock.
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
