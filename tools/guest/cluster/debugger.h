// A Debugger is a gdb on the terminal, attached to a guest. While it holds the guest, virtual time
// waits. Thread safety: one per process.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_DEBUGGER_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_DEBUGGER_H_

#include <sys/types.h>

#include "absl/status/status.h"
#include "tools/guest/cluster/binary.h"

namespace gossamer::guest {

class Debugger {
 public:
  Debugger() = default;
  Debugger(const Debugger&) = delete;
  Debugger& operator=(const Debugger&) = delete;
  // Waits until the user has left gdb.
  ~Debugger();

  // Returns when gdb has stopped the process. REQUIRES: it is called once.
  absl::Status Attach(pid_t process, const Binary& binary);

 private:
  pid_t gdb_ = 0;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_DEBUGGER_H_
