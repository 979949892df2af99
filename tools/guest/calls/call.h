// A Call is one attempt of a system call. One that blocks is attempted again whenever something on
// its machine has changed, until it has a result. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CALLS_CALL_H_
#define GOSSAMER_TOOLS_GUEST_CALLS_CALL_H_

#include <sys/uio.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "tools/guest/kernel/kernel.h"

namespace gossamer::guest {

// What the call returns, with a negative errno for an error. Nothing while it blocks.
using Result = std::optional<int64_t>;

class Call {
 public:
  Call(Kernel* the_kernel, Thread* the_thread)
      : kernel(*the_kernel), thread(*the_thread), process(*the_thread->process) {}

  // The arguments, as the kernel's prototype declares them.
  uint64_t Word(size_t i) const { return static_cast<uint64_t>(thread.channel->arguments[i]); }
  int64_t Long(size_t i) const { return thread.channel->arguments[i]; }
  int Int(size_t i) const { return static_cast<int>(thread.channel->arguments[i]); }
  // Returns null if the descriptor is not open or of another kind.
  template <class Kind = File>
  std::shared_ptr<Kind> FileAt(size_t i) const {
    return std::dynamic_pointer_cast<Kind>(process.FileOf(Int(i)));
  }

  // These copy from and to the guest's memory. After a bad address the result is EFAULT, whatever
  // the handler returns.
  std::string LoadBytes(uint64_t address, size_t bytes);
  std::string LoadText(uint64_t address);
  template <class T>
  T Load(uint64_t address) {
    T value = {};
    faulted_ =
        !process.host->Read(address, {reinterpret_cast<char*>(&value), sizeof value}) || faulted_;
    return value;
  }
  void StoreBytes(uint64_t address, std::string_view bytes);
  template <class T>
  void Store(uint64_t address, std::span<const T> values) {
    StoreBytes(address, {reinterpret_cast<const char*>(values.data()), values.size_bytes()});
  }
  template <class T>
  void Store(uint64_t address, const T& value) {
    Store(address, std::span<const T>(&value, 1));
  }

  // Blocks. Returns `expired` once the timeout has passed since the first attempt, and EINTR for a
  // signal.
  Result Block(std::optional<Duration> timeout = std::nullopt, int64_t expired = 0);
  // Blocks until the deadline of the first attempt, whatever signals come. Returns 0 then.
  Result BlockUntil(Instant deadline);
  // Stops the machine. `what` follows the call's name in the message.
  Result Unsupported(const std::string& what);
  Result Fail(Failure failure);
  // Makes bytes that leave the guest part of the call's record.
  void Record(std::string_view bytes);

  bool faulted() const { return faulted_; }
  const std::optional<Failure>& failure() const { return failure_; }
  uint64_t hash() const { return hash_; }

  Kernel& kernel;
  Thread& thread;
  Process& process;
  bool writes_short = false;  // a write transfers only some of its bytes

 private:
  bool faulted_ = false;
  std::optional<Failure> failure_;
  uint64_t hash_ = 0;
};

Duration DurationOf(const timespec& time);

struct SystemCall {
  int64_t number = 0;
  std::string_view name;
  Result (*run)(Call&) = nullptr;
};

// A new call needs a row in one of these tables.
std::span<const SystemCall> DescriptorCalls();
std::span<const SystemCall> FileCalls();
std::span<const SystemCall> ProcessCalls();
std::span<const SystemCall> SocketCalls();
std::span<const SystemCall> SystemInfoCalls();

// Returns null if it is not simulated.
const SystemCall* FindSystemCall(int64_t number);

// For calls whose result never changes.
template <int64_t kResult>
Result Always(Call& /*call*/) {
  return kResult;
}

// What read and write share with the socket calls. `dont_wait` is MSG_DONTWAIT, and without
// `signals` a broken pipe raises no SIGPIPE.
struct Transfer {
  bool dont_wait = false;
  bool signals = true;
};
Result ReadInto(Call& call, File* file, uint64_t address, size_t bytes, Transfer how);
Result WriteFrom(Call& call, File* file, std::span<const iovec> parts, Transfer how);
// Loads an array of iovec. Returns nothing if it is too long.
std::optional<std::vector<iovec>> LoadParts(Call& call, uint64_t address, uint64_t count);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CALLS_CALL_H_
