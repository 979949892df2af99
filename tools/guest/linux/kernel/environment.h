// The Environment is the simulated world around the machines of guests. It supplies their clocks,
// disks and network, and is notified of what they do. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_ENVIRONMENT_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_ENVIRONMENT_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "sim/node/byte_streams.h"
#include "sim/node/scheduler.h"
#include "sim/node/servers.h"

namespace gossamer::guest {

// Why a program has stopped for good. One that hangs keeps its connections until it is killed.
struct Failure {
  enum class Kind : uint8_t {
    kHang,         // a fault of the guest; `text` ends with a backtrace
    kUnsupported,  // the guest has asked for something that is not simulated
    kHost,         // the real machine lacks resources
    kCrash,        // of the copy in a probe
    kTornWrite,    // see Environment::TearsWrite
  };

  Kind kind = Kind::kUnsupported;
  std::string text;
};

// A system call that has returned. Two runs are the same if their records are.
struct CallRecord {
  int64_t number = 0;
  uint64_t hash = 0;  // of the time, the result, and the bytes that the guest has written
};

// Sees the bytes that a guest writes to one connection and reads from it. It is destroyed when
// the guest closes the socket, and must not call into the Machine.
class StreamTap {
 public:
  virtual ~StreamTap() = default;
  virtual void OnWritten(std::string_view bytes) = 0;
  virtual void OnRead(std::string_view bytes) = 0;
  virtual void OnEstablished(const sim::Socket& /*socket*/) {}
  // The connection was refused, has timed out, was reset or was closed by the peer, and the guest
  // has read all that arrived before. It is called at most once.
  virtual void OnEnded() {}
  // See Machine::ReportAwaitedSockets.
  virtual void OnAwaited() {}
};

struct HostName {
  std::string name;  // is compared without regard to case
  std::vector<uint32_t> ips;
};

// What becomes of an application's attempt to connect.
enum class Route : uint8_t {
  kNetwork,  // the SYN is sent over the ByteStreams
  kRefused,  // ECONNREFUSED at once, as from a closed port
  // Nothing answers ARP for the address. The question is repeated after 1 and 2 s, and the connect
  // fails with EHOSTUNREACH after 3 s unless the answer has changed.
  kUnreachable,
};

class Environment {
 public:
  virtual ~Environment() = default;

  virtual sim::Scheduler& scheduler() = 0;
  virtual sim::ByteStreams& streams() = 0;
  // The monotonic clock must not be more than Kernel::kUptime before zero.
  virtual Now NowOf(uint32_t node) const = 0;
  // The default is a disk that is never full, slow or faulty.
  virtual bool disk_full(uint32_t /*node*/) const { return false; }
  virtual sim::ErrorRates error_rates(uint32_t /*node*/) const { return {}; }
  // Returns when an fsync ends that begins now. Any earlier instant means at once.
  virtual Instant SyncedAt(uint32_t /*node*/) const { return Instant{kLongAgo}; }
  // IPv4 addresses are in host byte order. The first also takes kNoServer, the clients' machine.
  // The second returns what ByteStreams::Connect takes.
  virtual uint32_t IpOf(uint32_t node) const = 0;
  virtual uint32_t Resolve(uint32_t ip, uint16_t port) const = 0;
  // Such a file can always grow, and is synced in no time.
  virtual bool IsOnIdealDisk(const std::string& /*path*/) const { return false; }
  // The names that a guest can resolve, besides localhost and its machine's. It is called
  // at each lookup. A name without addresses fails as an unknown one does.
  virtual std::vector<HostName> HostNames() const { return {}; }
  // It is called after OnConnect, whose tap sees a failure as OnEnded. A port of the application's
  // own machine that no node has is refused in any case.
  virtual Route RouteTo(uint32_t /*ip*/, uint16_t /*port*/) const { return Route::kNetwork; }

  // These must not call into the node's Machine.
  virtual void OnCall(uint32_t /*node*/, const CallRecord& /*call*/) {}
  // The guest connects over TCP, other than to a port on which an application itself listens.
  // Returns null if the connection is of no interest.
  virtual std::unique_ptr<StreamTap> OnConnect(uint32_t /*node*/, uint32_t /*ip*/,
                                               uint16_t /*port*/) {
    return nullptr;
  }
  // A server has established or accepted a connection that has no tap yet. It may return null too.
  virtual std::unique_ptr<StreamTap> NewTap(uint32_t /*node*/, const sim::Socket& /*socket*/) {
    return nullptr;
  }
  // A guest has looked up a name that HostNames does not list.
  virtual void OnUnknownName(uint32_t /*node*/, std::string_view /*name*/) {}
  // A call or an option was refused, or accepted without effect. `what` is a
  // short phrase such as "io_uring_setup" or "subprocess uname". It is called once for each.
  virtual void OnIgnoredCall(uint32_t /*node*/, std::string_view /*what*/) {}
  // The guest tries to write to a regular file. `path` is the absolute one with which the file was
  // opened, without symbolic links. See also Machine::WrittenFiles.
  virtual void OnFileWrite(uint32_t /*node*/, const std::string& /*path*/,
                           std::string_view /*bytes*/) {}
  // Says whether the guest is killed after a part of that write. OnFailure then follows.
  virtual bool TearsWrite(uint32_t /*node*/) const { return false; }
  // A line of standard output or standard error. Those of an application are a terminal, whose
  // lines have no escape sequences and also end at a carriage return.
  virtual void OnLog(uint32_t node, std::string_view line) = 0;
  // The program has ended by itself or by Machine::Signal. `wait_status` is as from waitpid.
  virtual void OnExit(uint32_t node, int wait_status) = 0;
  virtual void OnFailure(uint32_t node, const Failure& failure) = 0;

  // Threads have run, and now all are blocked. It may probe the machine.
  virtual void OnBlocked(uint32_t /*node*/) {}
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_ENVIRONMENT_H_
