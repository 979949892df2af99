#include "tools/gossamer_server/os/crash_report.h"

#include <execinfo.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <system_error>
#include <utility>

#include "absl/debugging/failure_signal_handler.h"
#include "absl/debugging/stacktrace.h"
#include "absl/debugging/symbolize.h"

namespace gossamer::server {
namespace {

constexpr std::string_view kStart =
    "\n=== GOSSAMER BUG REPORT START: please report everything down to END ===\n";
constexpr std::string_view kStack = "------ STACK TRACE ------\n";
constexpr std::string_view kEnd = "=== GOSSAMER BUG REPORT END ===\n";

// The Report holds what the signal handler needs, as nobody can give it arguments and it may not
// allocate memory.
struct Report {
  int descriptor = -1;
  std::array<char, 512> process{};
  size_t process_size = 0;
  bool begun = false;
  std::atomic<bool> enabled{true};
};
Report report;

void Put(std::string_view text) {
  while (!text.empty()) {
    const ssize_t put = ::write(report.descriptor, text.data(), text.size());
    if (put < 0 && errno == EINTR) continue;
    if (put <= 0) return;
    text.remove_prefix(static_cast<size_t>(put));
  }
}

constexpr size_t kHexDigits = 2 * sizeof(uintptr_t);

void PutAddress(uintptr_t address) {
  std::array<char, kHexDigits> digits{};
  for (size_t i = kHexDigits; i > 0; --i, address >>= 4) {
    digits[i - 1] = "0123456789abcdef"[address & 15];
  }
  Put("    @ 0x");
  Put({digits.data(), digits.size()});
}

// Writes the stack. The handler's own frames come first, then the signal's, then those that led to
// it.
void PutStack() {
  std::array<void*, 64> frames{};
  const int count = ::backtrace(frames.data(), static_cast<int>(frames.size()));
  for (int i = 0; i < count; ++i) {
    void* frame = frames[static_cast<size_t>(i)];
    std::array<char, 256> name{};
    // A return address stands behind its call. If the call is the last instruction of its function,
    // only the byte before the address is in that function.
    const bool known = absl::Symbolize(static_cast<char*>(frame) - 1, name.data(), name.size());
    PutAddress(reinterpret_cast<uintptr_t>(frame));
    Put(" ");
    Put(known ? name.data() : "(unknown)");
    Put("\n");
  }
}

// Replaces Abseil's unwinder. That follows frame pointers, which optimized code and the C library
// lack, and can crash on what it finds instead.
int Unwind(void** frames, int* sizes, int max_depth, int /*skipped*/, const void* /*context*/,
           int* dropped) {
  const int count = ::backtrace(frames, max_depth);
  if (sizes != nullptr) std::fill_n(sizes, count, 0);
  if (dropped != nullptr) *dropped = 0;
  return count;
}

// Abseil calls this with the pieces of its report, then with null. Its own stack is left out, and
// PutStack() writes a deeper one.
void Write(const char* piece) {
  if (!report.enabled) return;
  if (piece == nullptr) {
    Put(kStack);
    PutStack();
    return Put(kEnd);
  }
  if (!report.begun) {
    report.begun = true;
    Put(kStart);
    Put({report.process.data(), report.process_size});
  }
  const std::string_view text = piece;
  if (text.starts_with("***") || text.starts_with("PC:")) Put(text);
}

// A SignalStack is the alternate signal stack of the thread that holds it. Abseil makes one only
// for the thread that installs the handler. Without memory for it the thread runs without one.
class SignalStack {
 public:
  SignalStack() {
    stack_t stack{};
    // A sanitizer brings its own.
    if (::sigaltstack(nullptr, &stack) != 0 || (stack.ss_flags & SS_DISABLE) == 0) return;
    memory_ = ::mmap(nullptr, kGuardBytes + kStackBytes, PROT_READ | PROT_WRITE,
                     MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0);
    if (memory_ == MAP_FAILED) return;
    ::mprotect(memory_, kGuardBytes, PROT_NONE);
    stack.ss_sp = static_cast<char*>(memory_) + kGuardBytes;
    stack.ss_size = kStackBytes;
    stack.ss_flags = 0;
    ::sigaltstack(&stack, nullptr);
  }
  ~SignalStack() {
    if (memory_ == MAP_FAILED) return;
    stack_t none{};
    none.ss_flags = SS_DISABLE;
    ::sigaltstack(&none, nullptr);
    ::munmap(memory_, kGuardBytes + kStackBytes);
  }
  SignalStack(const SignalStack&) = delete;
  SignalStack& operator=(const SignalStack&) = delete;

 private:
  // Whole pages also where a page has 64 KiB. They take no memory before a signal arrives.
  static constexpr size_t kGuardBytes = size_t{64} << 10;
  static constexpr size_t kStackBytes = size_t{128} << 10;

  void* memory_ = MAP_FAILED;
};

}  // namespace

absl::Status StartThread(std::function<void()> body, std::thread* thread) {
  try {
    std::thread started([body = std::move(body)] {
      const SignalStack stack;
      body();
    });
    thread == nullptr ? started.detach() : thread->swap(started);
    return absl::OkStatus();
  } catch (const std::system_error& error) {
    return absl::ResourceExhaustedError("cannot start a thread: " + error.code().message());
  }
}

void InstallCrashReport(const char* program, const std::string& process, int descriptor) {
  report.descriptor = descriptor;
  const std::string line = process + "\n";
  report.process_size = std::min(line.size(), report.process.size());
  std::memcpy(report.process.data(), line.data(), report.process_size);
  absl::InitializeSymbolizer(program);
  // The first call of backtrace() loads a library, which a signal handler must not do.
  std::array<void*, 1> none{};
  ::backtrace(none.data(), static_cast<int>(none.size()));
  absl::SetStackUnwinder(Unwind);
  absl::FailureSignalHandlerOptions options;
  options.writerfn = Write;
  absl::InstallFailureSignalHandler(options);
  // Abseil counts SIGTERM among the failures, but here it asks for an orderly end.
  std::signal(SIGTERM, SIG_DFL);
}

void EnableCrashReport(bool on) { report.enabled = on; }

void Segfault() {
  const auto size = static_cast<size_t>(::sysconf(_SC_PAGESIZE));
  void* page = ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (page != MAP_FAILED) *static_cast<volatile char*>(page) = 'x';
  std::raise(SIGSEGV);
  std::abort();
}

}  // namespace gossamer::server
