// A Process is the program around a data node: its life cycle, its threads, and the settings that
// only the host can apply. Thread safety: the data lock is held.
#ifndef GOSSAMER_CORE_NODE_ENVIRONMENT_PROCESS_H_
#define GOSSAMER_CORE_NODE_ENVIRONMENT_PROCESS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "core/base/time.h"
#include "core/config/server_config.h"
#include "core/keyspace/keyspace.h"
#include "core/keyspace/relocator.h"
#include "core/node/environment/links.h"

namespace gossamer::server {

struct CpuTime {
  Duration system;
  Duration user;
};

// What INFO shows of the process.
class ProcessInfo {
 public:
  struct Cpu {
    CpuTime process;
    CpuTime children;
    CpuTime thread;  // the calling one
  };

  // All are 0 where the heap does not report them.
  struct Heap {
    uint64_t allocated_bytes = 0;
    uint64_t active_bytes = 0;  // in pages that hold an allocation
    uint64_t resident_bytes = 0;
  };

  virtual ~ProcessInfo() = default;

  virtual int64_t id() const = 0;
  virtual std::string OperatingSystem() const = 0;
  // Returns 0 where that is not known.
  virtual uint64_t ResidentBytes() const = 0;
  virtual uint64_t SystemMemoryBytes() const { return 0; }
  virtual Heap HeapBytes() const { return {}; }
  // Returns a text without blanks that changes when the kernel starts, or nothing if there is none.
  virtual std::string BootId() const { return ""; }
  virtual std::string Executable() const { return ""; }
  virtual Cpu CpuTimes() const = 0;
  virtual TlsFacts Certificates() const = 0;
};

// Why CONFIG SET is refused.
struct ConfigRefusal {
  std::string directive;
  std::string why;
};

class Process {
 public:
  enum class CrashKind : uint8_t { kAbort, kSegfault };

  virtual ~Process() = default;

  virtual const ProcessInfo& info() const = 0;
  // In a real server these bits come from the system's entropy, as passwords are made of them.
  virtual uint64_t Random() = 0;
  // Frees keys that are no longer used, in the background if it can.
  virtual void Free(std::unique_ptr<Keyspace> keys) = 0;
  // Returns memory whose contents are no longer needed to the operating system. The addresses stay
  // usable.
  virtual void ReleasePages(std::span<char> /*pages*/) {}
  // Has the heap return what it does not use.
  virtual void PurgeHeap() {}
  // Returns an advisor for one cycle of defragmentation on this thread, or null if there is none.
  virtual std::unique_ptr<HeapAdvisor> NewHeapAdvisor() { return nullptr; }

  // Reports that the files are loaded, or why they cannot be. After a success the host starts the
  // cluster member, and then calls DataNode::Open. A second call, with an error, ends a node that
  // has found no other to repair its damaged files from.
  virtual void OnLoaded(const absl::Status& status) = 0;
  // The final save of a shutdown begins, or has failed. After a failure the server may go on.
  virtual void OnFinalSave() {}
  virtual void OnFinalSaveFailed() {}
  // Has the host call DataNode::Disconnect and Stop after this turn, and end.
  virtual void Exit() = 0;
  virtual bool exiting() const = 0;
  // Ends the process before another reply leaves it. The call may return.
  virtual void Crash(CrashKind kind) = 0;

  // Serves all clients but `busy`, whose slow script is running, for a moment. This is the only
  // call from which the host enters the node again, and it may only accept and serve clients.
  virtual void ServeOthers(ClientSocket* busy) = 0;
  // Calls `run` while the member's thread does nothing else. `run` may use the MemberPort.
  virtual void RunExclusively(absl::FunctionRef<void()> run) = 0;
  // Calls `run` in a later turn, once DataNode::Apply has had every update that the member has made
  // so far.
  virtual void AfterUpdates(std::function<void()> run) = 0;

  // Applies what can fail of a new configuration: listeners, threads, certificates. `changed` names
  // the directives that were given.
  virtual std::optional<ConfigRefusal> PrepareConfig(const ServerConfig& next,
                                                     const std::set<std::string>& changed) = 0;
  // The prepared configuration is now in effect. Is called within RunExclusively.
  virtual void CommitConfig() = 0;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_ENVIRONMENT_PROCESS_H_
