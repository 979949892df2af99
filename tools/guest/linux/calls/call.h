// A Call is one attempt of a system call. One that blocks is attempted again whenever what it
// waits for has changed, until it has a result. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_CALLS_CALL_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_CALLS_CALL_H_

#include <sys/uio.h>

#include <cerrno>
#include <climits>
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
#include "tools/guest/linux/kernel/kernel.h"

namespace gossamer::guest {

// What the call returns, with a negative errno for an error. Nothing while it blocks.
using Result = std::optional<int64_t>;

class Call {
 public:
  Call(Kernel* the_kernel, Thread* the_thread)
      : kernel(*the_kernel), thread(*the_thread), process(*the_thread->process) {
    kernel.caller = &process;
  }

  // The arguments, as the kernel's prototype declares them.
  uint64_t Word(size_t i) const { return static_cast<uint64_t>(thread.channel->arguments[i]); }
  int64_t Long(size_t i) const { return thread.channel->arguments[i]; }
  int Int(size_t i) const { return static_cast<int>(thread.channel->arguments[i]); }
  // Returns null if the descriptor is not open or of another kind.
  template <class Kind = File>
  std::shared_ptr<Kind> FileAt(size_t i) const {
    const bool is_held = i == 0 && thread.wait && thread.wait->on_first_argument;
    return std::dynamic_pointer_cast<Kind>(is_held ? thread.wait->files[0].first
                                                   : process.FileOf(Int(i)));
  }

  // These copy from and to the guest's memory. After a bad address the result is EFAULT, whatever
  // the handler returns.
  std::string LoadBytes(uint64_t address, size_t bytes);
  std::string LoadText(uint64_t address, size_t most_bytes = PATH_MAX);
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

  // Returns a new descriptor for the file, or -EMFILE. Of `flags`, it applies O_NONBLOCK and
  // O_CLOEXEC, which every call that opens a file spells with the same bits.
  int Open(FilePtr file, int flags, int lowest = 0);

  // Blocks. Returns `expired` once the timeout has passed since the first attempt, and EINTR for a
  // signal.
  Result Block(std::optional<Duration> timeout = std::nullopt, int64_t expired = 0);
  // The same, until the file of the first argument changes, or one of these.
  Result BlockOnFile(std::optional<Duration> timeout, int64_t expired);
  Result BlockOnFiles(std::span<const FilePtr> files, std::optional<Duration> timeout);
  // Has a call that blocks attempted whenever the machine wakes. Returns `result`.
  Result Polling(Result result);
  // Blocks until the deadline of the first attempt, whatever signals come. Returns 0 then.
  Result BlockUntil(Instant deadline);
  // Lists the call as not simulated, and returns `result`, which Linux must allow. `what` follows
  // the call's name in the list, and may be empty.
  Result Ignored(const std::string& what, int64_t result);
  // Stops the machine. It is only for what a program cannot expect to fail.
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
  bool records_result = true;
  int missing_file_error = -ENOENT;  // replaces that result; see ResolvePath

 private:
  std::string Describe(const std::string& what) const;

  bool faulted_ = false;
  std::optional<Failure> failure_;
  uint64_t hash_ = 0;
};

Duration DurationOf(const timespec& time);
timespec TimespecOf(Duration length);
// Returns how long it is until a clock shows that time.
Duration TimeUntil(Call& call, bool wall_clock, const timespec& time);

struct SystemCall {
  int64_t number = 0;
  std::string_view name;
  Result (*run)(Call&) = nullptr;
};

// A new call needs a row in one of these tables.
std::span<const SystemCall> CopyCalls();
std::span<const SystemCall> DescriptorCalls();
std::span<const SystemCall> FileCalls();
std::span<const SystemCall> FileStatusCalls();
std::span<const SystemCall> ProcessCalls();
std::span<const SystemCall> SignalCalls();
std::span<const SystemCall> TimerCalls();
std::span<const SystemCall> SocketCalls();
std::span<const SystemCall> SocketOptionCalls();
std::span<const SystemCall> SystemInfoCalls();
std::span<const SystemCall> OptionalCalls();

// These have their rows in the tables of other files.
Result ExecuteProgram(Call& call);
Result LockWholeFile(Call& call);
Result LockRecord(Call& call);  // for the commands of fcntl

// Returns null if it has no row. Such a call is Missing.
const SystemCall* FindSystemCall(int64_t number);

// For calls whose result never changes.
template <int64_t kResult>
Result Always(Call& /*call*/) {
  return kResult;
}

// For calls that a kernel may lack, so that their callers fall back.
inline Result Missing(Call& call) { return call.Ignored("", -ENOSYS); }

// Runs `kRun` if the first argument is a socket.
template <Result (*kRun)(Call&, SocketFile&)>
Result OnSocket(Call& call) {
  const auto socket = call.FileAt<SocketFile>(0);
  if (socket != nullptr) return kRun(call, *socket);
  return call.FileAt(0) == nullptr ? -EBADF : -ENOTSOCK;
}
// Stores as much of the value as the length at the second address allows, and then its full length.
Result StoreSized(Call& call, uint64_t address, uint64_t length_address, std::string_view value);
// Opens both files, or neither, and stores their descriptors.
Result OpenPair(Call& call, FilePtr first, FilePtr second, int flags, uint64_t address);

// What read and write share with the socket calls. `dont_wait` is MSG_DONTWAIT, and without
// `signals` a broken pipe raises no SIGPIPE.
struct Transfer {
  bool dont_wait = false;
  bool signals = true;
  bool peeks = false;          // only for a socket
  bool waits_for_all = false;  // MSG_WAITALL
};
Result ReadInto(Call& call, File* file, std::span<const iovec> parts, Transfer how);
Result WriteFrom(Call& call, File* file, std::span<const iovec> parts, Transfer how);
// Stores the bytes in the parts, after the first `skipped` bytes of those.
void StoreParts(Call& call, std::span<const iovec> parts, size_t skipped, std::string_view bytes);
// Loads an array of iovec. Returns nothing if it is too long.
std::optional<std::vector<iovec>> LoadParts(Call& call, uint64_t address, uint64_t count);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_CALLS_CALL_H_
