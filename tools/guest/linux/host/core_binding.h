// A CoreBinding keeps the calling thread, and the guests that it starts, on one core. They take
// turns, and handing over is several times faster within a core. Thread safety: threads of one
// process get different cores while there are enough.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_HOST_CORE_BINDING_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_HOST_CORE_BINDING_H_

#include <sched.h>

namespace gossamer::guest {

class CoreBinding {
 public:
  // Does nothing where the host does not allow it.
  CoreBinding();
  ~CoreBinding();
  CoreBinding(const CoreBinding&) = delete;
  CoreBinding& operator=(const CoreBinding&) = delete;

 private:
  cpu_set_t allowed_ = {};
  int core_ = -1;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_HOST_CORE_BINDING_H_
