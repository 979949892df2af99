#include "tools/guest/linux/host/host_process.h"

#include <linux/futex.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <ctime>
#include <fstream>
#include <iterator>
#include <new>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "tools/guest/linux/host/launch.h"

namespace gossamer::guest {
namespace {

constexpr size_t kChannelsBytes = sizeof(SharedMemory);
// The dynamic loader takes much less.
constexpr std::chrono::seconds kLoadCpuLimit{10};

std::chrono::nanoseconds CpuTimeOf(pid_t pid) {
  clockid_t clock = 0;
  timespec used = {};
  if (clock_getcpuclockid(pid, &clock) == 0) clock_gettime(clock, &used);
  return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
}

}  // namespace

// The channels of a launched process and its descendants.
class HostProcess::SharedChannels {
 public:
  explicit SharedChannels(void* memory) : memory_(static_cast<SharedMemory*>(memory)) {
    for (size_t i = kChannels; i-- > 0;) free_.push_back(all_ + i);
  }
  ~SharedChannels() { munmap(memory_, kChannelsBytes); }

  SharedMemory& memory() const { return *memory_; }
  // Returns null unless this range of the guest's addresses is shared.
  char* Find(uint64_t address, size_t bytes) const {
    const uint64_t offset = address - memory_->address_in_guest;
    const bool shared = offset < kChannelsBytes && bytes <= kChannelsBytes - offset;
    return shared ? reinterpret_cast<char*>(memory_) + offset : nullptr;
  }

  Channel* Take() {
    if (free_.empty()) return nullptr;
    auto* const channel = new (free_.back()) Channel{};
    free_.pop_back();
    return channel;
  }
  size_t free() const { return free_.size(); }
  void Return(Channel* channel) { free_.push_back(channel); }
  int32_t NumberOf(const Channel* channel) const { return static_cast<int32_t>(channel - all_); }

 private:
  SharedMemory* const memory_;
  Channel* const all_ = memory_->channels;
  std::vector<Channel*> free_;
};

HostProcess::HostProcess(std::shared_ptr<SharedChannels> shared, Channel* first)
    : shared_(std::move(shared)), channels_{first} {}

HostProcess::~HostProcess() {
  if (!wait_status_ && pid() != 0) {
    kill(pid(), SIGKILL);
    while (waitpid(pid(), nullptr, 0) < 0 && errno == EINTR) {
    }
  }
  for (Channel* channel : channels_) shared_->Return(channel);
}

absl::StatusOr<std::unique_ptr<HostProcess>> HostProcess::Launch(
    const Executable& executable, std::span<const std::string> arguments, uint64_t seed) {
  const int fd = memfd_create("gossamer-channels", MFD_CLOEXEC);
  const absl::Cleanup close_fd = [fd] { close(fd); };
  void* const memory =
      fd < 0 || ftruncate(fd, kChannelsBytes) != 0
          ? MAP_FAILED
          : mmap(nullptr, kChannelsBytes, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (memory == MAP_FAILED) {
    return absl::UnavailableError(absl::StrCat("no shared memory: ", std::strerror(errno)));
  }
  auto shared = std::make_shared<SharedChannels>(memory);
  Channel* const channel = shared->Take();
  channel->simulator_pid = getpid();
  channel->blocked_signals = executable.blocked_signals;
  channel->dispositions.ignored = executable.ignored_signals;
  shared->memory().is_application = executable.is_application;
  const absl::StatusOr<pid_t> pid = LaunchWithShim(executable, arguments, fd, seed);
  if (!pid.ok()) return pid.status();
  std::unique_ptr<HostProcess> process(new HostProcess(std::move(shared), channel));
  process->pid_ = *pid;
  process->SharePath(executable.path);
  if (process->Await(channel, kLoadCpuLimit) != Stop::kCall) {
    return absl::FailedPreconditionError(absl::StrCat(
        executable.path, " ended before its first instruction; check its libraries with ldd"));
  }
  char byte = 0;
  if (!process->Read(0, {&byte, 1}) && errno != EFAULT) {
    return absl::UnavailableError(
        absl::StrCat("process_vm_readv is not permitted here: ", std::strerror(errno)));
  }
  return process;
}

std::unique_ptr<HostProcess> HostProcess::ExpectChild(Channel* channel) const {
  return std::unique_ptr<HostProcess>(new HostProcess(shared_, channel));
}

std::unique_ptr<HostProcess> HostProcess::Copy() {
  if (shared_->free() < channels_.size()) return nullptr;
  std::unique_ptr<HostProcess> copy = ExpectChild(shared_->Take());
  while (copy->channels_.size() < channels_.size()) copy->channels_.push_back(shared_->Take());
  for (size_t i = 0; i < channels_.size(); ++i) {
    Channel* const channel = copy->channels_[i];
    std::memcpy(static_cast<void*>(channel), channels_[i], sizeof(Channel));
    channel->turn = Channel::kGuestRuns;
    channel->host_pid = 0;
    if (i > 0) copy->channels_[i - 1]->next_copy_channel = shared_->NumberOf(channel);
  }
  Channel* const own = first_channel();
  own->copy_channel = shared_->NumberOf(copy->first_channel());
  Resume(own);
  if (Await(own, kLoadCpuLimit) != Stop::kCall || own->result < 0) return nullptr;
  copy->pid_ = static_cast<pid_t>(own->result);
  for (Channel* channel : copy->channels_) {
    if (copy->Await(channel, kLoadCpuLimit) != Stop::kCall) return nullptr;
  }
  return copy;
}

Channel* HostProcess::NewChannel(Channel* parent) {
  Channel* const channel = shared_->Take();
  if (channel == nullptr) return nullptr;
  parent->child_channel = shared_->NumberOf(channel);
  if ((parent->arguments[0] & CLONE_THREAD) != 0) channels_.push_back(channel);
  return channel;
}

Batch& HostProcess::batch() const { return shared_->memory().batch; }

std::shared_ptr<Breakpoints> HostProcess::breakpoints() const {
  return {shared_, &shared_->memory().breakpoints};
}

void HostProcess::SharePath(std::string_view path) const {
  auto& to = shared_->memory().path;
  to[path.copy(to, sizeof to - 1)] = '\0';
}

std::string HostProcess::MemoryMap() const {
  std::ifstream file(absl::StrCat("/proc/", pid(), "/maps"));
  return {std::istreambuf_iterator<char>(file), {}};
}

void HostProcess::Resume(Channel* channel) {
  channel->turn = Channel::kGuestRuns;
  syscall(SYS_futex, &channel->turn, FUTEX_WAKE, 1);
}

bool HostProcess::HasEnded() {
  int status = 0;
  if (!wait_status_ && waitpid(pid(), &status, WNOHANG) > 0) wait_status_ = status & ~WCOREFLAG;
  return wait_status_.has_value();
}

HostProcess::Stop HostProcess::Await(Channel* channel, std::chrono::milliseconds cpu_limit,
                                     absl::FunctionRef<bool()> others_can_run) {
  // Runtimes often compute for long, also with an eye on the clock, and hardly ever busy-wait.
  const bool is_server = !shared_->memory().is_application;
  const std::chrono::microseconds least_spin{is_server ? 200 : 100'000};
  const timespec patience = {.tv_sec = 0,
                             .tv_nsec = is_server && others_can_run() ? 500'000 : 20'000'000};
  constexpr uint32_t kFewClockReads = 100;
  std::optional<std::chrono::nanoseconds> began;
  std::chrono::nanoseconds checked{};  // since `began`
  uint32_t first_reads = 0;
  while (channel->turn != Channel::kSimulatorRuns) {
    const bool late =
        syscall(SYS_futex, &channel->turn, FUTEX_WAIT, Channel::kGuestRuns, &patience) != 0 &&
        errno == ETIMEDOUT;
    if (!late) continue;
    if (HasEnded()) return Stop::kEnded;
    const std::chrono::nanoseconds used = CpuTimeOf(pid());
    if (!began) {
      began = used;
      first_reads = channel->clock_reads;
    }
    if (is_server && used - *began > cpu_limit / 6 &&
        channel->clock_reads > first_reads + kFewClockReads)
      return Stop::kWatchesClock;
    if (used - *began > cpu_limit) return Stop::kSpins;
    if (used - *began > checked * 2 + least_spin && others_can_run()) {
      checked = used - *began;
      syscall(SYS_tgkill, pid(), channel->host_tid, kSpinCheckSignal);
    }
  }
  return Stop::kCall;
}

// The host's kernel clears the thread's ID, for which pthread_join waits, just before it is gone.
void HostProcess::EndThread(Channel* channel) {
  channel->signal = {};
  Resume(channel);
  while (syscall(SYS_tgkill, pid(), channel->host_tid, 0) == 0) sched_yield();
  std::erase(channels_, channel);
  shared_->Return(channel);
}

void HostProcess::RequestBacktrace(const Channel& channel) const {
  syscall(SYS_tgkill, pid(), channel.host_tid, kBacktraceSignal);
}

bool HostProcess::Read(uint64_t address, std::span<char> to) const {
  if (const char* shared = shared_->Find(address, to.size())) {
    std::copy_n(shared, to.size(), to.data());
    return true;
  }
  const iovec local = {to.data(), to.size()};
  const iovec remote = {reinterpret_cast<void*>(address), to.size()};
  return to.empty() || process_vm_readv(pid(), &local, 1, &remote, 1, 0) == std::ssize(to);
}

bool HostProcess::Write(uint64_t address, std::string_view bytes) const {
  if (char* shared = shared_->Find(address, bytes.size())) {
    bytes.copy(shared, bytes.size());
    return true;
  }
  const iovec local = {const_cast<char*>(bytes.data()), bytes.size()};
  const iovec remote = {reinterpret_cast<void*>(address), bytes.size()};
  return bytes.empty() || process_vm_writev(pid(), &local, 1, &remote, 1, 0) == std::ssize(bytes);
}

}  // namespace gossamer::guest
