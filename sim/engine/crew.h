// A ThreadPool provides the threads of one run. The simulator starts no threads itself; the program
// that embeds it supplies the pool.
//
// Its lock guards the few tables that those threads share. Thread safety: one thread calls Run.
#ifndef GOSSAMER_SIM_ENGINE_CREW_H_
#define GOSSAMER_SIM_ENGINE_CREW_H_

#include <cstddef>

#include "absl/functional/function_ref.h"
#include "core/base/lock.h"

namespace gossamer::sim {

class ThreadPool : public Lock {
 public:
  virtual size_t size() const = 0;
  // Calls task(i) once for each i below size(), in any order or at the same time, and returns when
  // all have returned. A task sees all that was written before Run, and the caller all of theirs.
  virtual void Run(absl::FunctionRef<void(size_t)> task) = 0;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_ENGINE_CREW_H_
