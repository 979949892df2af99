// The Environment is the simulated world around the machines of guests. It supplies their clocks,
// disks and network, and is notified of what they do. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_KERNEL_ENVIRONMENT_H_
#define GOSSAMER_TOOLS_GUEST_KERNEL_ENVIRONMENT_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/time.h"
#include "sim/node/byte_streams.h"
#include "sim/node/scheduler.h"
#include "sim/node/servers.h"

namespace gossamer::guest {

// Why a machine has stopped for good.
struct Failure {
  enum class Kind : uint8_t {
    kHang,         // a fault of the guest; `text` ends with a backtrace
    kUnsupported,  // the guest has asked for something that is not simulated
    kHost,         // the real machine lacks resources
  };

  Kind kind = Kind::kUnsupported;
  std::string text;
};

// A system call that has returned. Two runs are the same if their records are.
struct CallRecord {
  std::string_view name;
  int64_t result = 0;
  uint64_t hash = 0;  // of the time, the result, and the bytes that the guest has written
};

class Environment {
 public:
  virtual ~Environment() = default;

  virtual sim::Scheduler& scheduler() = 0;
  virtual sim::ByteStreams& streams() = 0;
  // Only its clocks, disks and latencies are used.
  virtual const sim::Servers& servers() const = 0;
  // IPv4 addresses are in host byte order. The first also takes kNoServer, the clients' machine.
  // The second returns what ByteStreams::Connect takes.
  virtual uint32_t IpOf(uint32_t node) const = 0;
  virtual uint32_t AddressOfIp(uint32_t ip) const = 0;

  // These must not call into the node's Machine.
  virtual void OnCall(uint32_t /*node*/, const CallRecord& /*call*/) {}
  // A line of standard output or standard error.
  virtual void OnLog(uint32_t node, std::string_view line) = 0;
  // The program has ended by itself or by Machine::Signal. `wait_status` is as from waitpid.
  virtual void OnExit(uint32_t node, int wait_status) = 0;
  virtual void OnFailure(uint32_t node, const Failure& failure) = 0;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_KERNEL_ENVIRONMENT_H_
