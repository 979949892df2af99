#include "tools/guest/linux/calls/call.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "core/base/hash.h"

namespace gossamer::guest {

std::string Call::LoadBytes(uint64_t address, size_t bytes) {
  std::string loaded(bytes, '\0');
  if (process.host->Read(address, loaded)) return loaded;
  faulted_ = true;
  return "";
}

// It reads by pages, since the one after the text may not be mapped.
std::string Call::LoadText(uint64_t address, size_t most_bytes) {
  constexpr size_t kPageBytes = 4096;
  std::string text;
  while (!faulted_ && text.find('\0') == std::string::npos && text.size() < most_bytes) {
    const uint64_t next = address + text.size();
    text += LoadBytes(next, kPageBytes - next % kPageBytes);
  }
  return text.substr(0, text.find('\0'));
}

void Call::StoreBytes(uint64_t address, std::string_view bytes) {
  if (!process.host->Write(address, bytes)) faulted_ = true;
}

int Call::Open(FilePtr file, int flags, int lowest) {
  file->flags |= flags & O_NONBLOCK;
  const int fd = process.Open(std::move(file), lowest);
  if (fd >= 0) process.SetClosesOnExec(fd, (flags & O_CLOEXEC) != 0);
  return fd;
}

void Call::Record(std::string_view bytes) { hash_ = HashText(bytes, hash_); }

// Timers fire late, as in Linux, which also lets time pass in a loop that polls. The delay depends
// only on the instant, so that one thread's waits do not shift another's.
Result Call::Block(std::optional<Duration> timeout, int64_t expired) {
  if (thread.has_signal()) return -EINTR;
  const uint64_t draw =
      CombineHash(kernel.seed + kernel.node, static_cast<uint64_t>(kernel.now().us));
  const Duration slack = Micros(50 + static_cast<int64_t>(draw % 100));
  const Instant deadline = timeout ? kernel.now() + std::max(*timeout, Duration{}) + slack : kNever;
  return BlockUntil(deadline) ? Result(expired) : std::nullopt;
}

Result Call::BlockOnFile(std::optional<Duration> timeout, int64_t expired) {
  const FilePtr file = FileAt(0);
  const Result result = Block(timeout, expired);
  if (result) return result;
  thread.wait->files = {{file, file->changes()}};
  thread.wait->on_first_argument = true;
  return result;
}

Result Call::BlockOnFiles(std::span<const FilePtr> files, std::optional<Duration> timeout) {
  const Result result = Block(timeout);
  if (result) return result;
  thread.wait->files.clear();
  for (const FilePtr& file : files) thread.wait->files.emplace_back(file, file->changes());
  return result;
}

Result Call::Polling(Result result) {
  if (!result) thread.wait->on_anything = true;
  return result;
}

Result Call::BlockUntil(Instant deadline) {
  if (!thread.wait) thread.wait = {.deadline = deadline, .ticket = ++kernel.tickets};
  deadline = thread.wait->deadline;
  if (kernel.now() >= deadline) return 0;
  if (deadline != kNever && (thread.alarm <= kernel.now() || deadline < thread.alarm)) {
    thread.alarm = deadline;
    kernel.environment.scheduler().At(deadline, kernel.wake);
  }
  return std::nullopt;
}

std::string Call::Describe(const std::string& what) const {
  const SystemCall* const known = FindSystemCall(thread.channel->number);
  if (known == nullptr) return absl::StrCat("system call ", thread.channel->number);
  return absl::StrCat(std::string(known->name), what.empty() ? "" : " ", what);
}

Result Call::Ignored(const std::string& what, int64_t result) {
  kernel.ReportIgnored(Describe(what), result < 0 ? static_cast<int>(-result) : 0);
  return result;
}

Result Call::Unsupported(const std::string& what) {
  return Fail({Failure::Kind::kUnsupported, Describe(what) + " is not simulated"});
}

Result Call::Fail(Failure failure) {
  failure_ = std::move(failure);
  return std::nullopt;
}

Duration DurationOf(const timespec& time) {
  constexpr int64_t kLongestS = int64_t{1} << 32;
  return Seconds(std::clamp(time.tv_sec, -kLongestS, kLongestS)) +
         Micros((time.tv_nsec + 999) / 1000);
}

timespec TimespecOf(Duration length) {
  return {length.us / 1'000'000, length.us % 1'000'000 * 1000};
}

Duration TimeUntil(Call& call, bool wall_clock, const timespec& time) {
  const Now now = call.kernel.environment.NowOf(call.kernel.node);
  return DurationOf(time) - Micros(wall_clock ? now.wall.us : (now.mono + Kernel::kUptime).us);
}

const SystemCall* FindSystemCall(int64_t number) {
  static const auto* const kByNumber = [] {
    auto* const all = new std::map<int64_t, const SystemCall*>;
    for (const auto table : {CopyCalls(), DescriptorCalls(), FileCalls(), FileStatusCalls(),
                             ProcessCalls(), SignalCalls(), TimerCalls(), SocketCalls(),
                             SocketOptionCalls(), SystemInfoCalls(), OptionalCalls()}) {
      for (const SystemCall& call : table) all->emplace(call.number, &call);
    }
    return all;
  }();
  const auto found = kByNumber->find(number);
  return found == kByNumber->end() ? nullptr : found->second;
}

}  // namespace gossamer::guest
