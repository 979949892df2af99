// A DataThread is what the parts of a simulated process need of its event loop. Thread safety:
// none.
#ifndef GOSSAMER_SIM_NODE_DATA_THREAD_H_
#define GOSSAMER_SIM_NODE_DATA_THREAD_H_

#include <functional>
#include <string>

#include "core/base/time.h"
#include "sim/node/thread_clock.h"

namespace gossamer::sim {

class DataThread {
 public:
  virtual ThreadClock& thread_clock() = 0;
  // Begins a turn as soon as the thread is free.
  virtual void Wake() = 0;
  // Runs `task` in the first turn from `at` on, unless the process has ended. Tasks keep their
  // order where their instants allow.
  virtual void PostAt(Instant at, std::function<void()> task) = 0;
  // The thread is about to wait for an fsync of that file or of its name.
  virtual void OnDiskWait(const std::string& path) = 0;
  // Ends the process before anything else leaves it.
  virtual void Halt() = 0;

 protected:
  ~DataThread() = default;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_DATA_THREAD_H_
