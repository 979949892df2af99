// The system calls that take any descriptor, and those for pipes, event counters and epoll.
#include <asm/termbits.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <climits>
#include <csignal>
#include <cstring>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tools/guest/linux/calls/call.h"
#include "tools/guest/linux/kernel/devices.h"
#include "tools/guest/linux/kernel/event_poll.h"
#include "tools/guest/linux/kernel/pipe.h"

namespace gossamer::guest {
namespace {

// So much is copied at a time.
constexpr size_t kChunkBytes = size_t{1} << 20;

// Returns the next chunk of the parts, after the first `skipped` bytes.
std::string LoadChunk(Call& call, std::span<const iovec> parts, size_t skipped) {
  std::string chunk;
  for (const iovec& part : parts) {
    const size_t from = std::min(skipped, part.iov_len);
    skipped -= from;
    chunk += call.LoadBytes(reinterpret_cast<uint64_t>(part.iov_base) + from,
                            std::min(part.iov_len - from, kChunkBytes - chunk.size()));
  }
  return chunk;
}

Result Read(Call& call) {
  const FilePtr file = call.FileAt(0);
  const iovec part = {reinterpret_cast<void*>(call.Word(1)), call.Word(2)};
  return file == nullptr ? -EBADF : ReadInto(call, file.get(), {&part, 1}, {});
}

Result ReadParts(Call& call) {
  const FilePtr file = call.FileAt(0);
  if (file == nullptr) return -EBADF;
  const auto parts = LoadParts(call, call.Word(1), static_cast<uint64_t>(call.Int(2)));
  return parts ? ReadInto(call, file.get(), *parts, {}) : -EINVAL;
}

Result Write(Call& call) {
  const FilePtr file = call.FileAt(0);
  const iovec part = {reinterpret_cast<void*>(call.Word(1)), call.Word(2)};
  return file == nullptr ? -EBADF : WriteFrom(call, file.get(), {&part, 1}, {});
}

Result WriteParts(Call& call) {
  const FilePtr file = call.FileAt(0);
  if (file == nullptr) return -EBADF;
  const auto parts = LoadParts(call, call.Word(1), static_cast<uint64_t>(call.Int(2)));
  return parts ? WriteFrom(call, file.get(), *parts, {}) : -EINVAL;
}

// With SO_LINGER, close waits for the acknowledgement, also if the socket does not block.
Result Linger(Call& call, const std::shared_ptr<TcpSocket>& socket) {
  if (!call.thread.wait) socket->Shutdown(SHUT_WR);
  if (!socket->has_unacknowledged_output()) return 0;
  if (call.Polling(call.BlockOnFile(Seconds(socket->options().linger_s.value_or(0)), 0))) return 0;
  // No event marks an acknowledgement.
  if (const Instant next = call.kernel.now() + Millis(1); next < call.thread.alarm)
    call.kernel.environment.scheduler().At(call.thread.alarm = next, call.kernel.wake);
  return std::nullopt;
}

Result Close(Call& call) {
  if (call.FileAt(0) == nullptr) return -EBADF;
  const auto socket = call.FileAt<TcpSocket>(0);
  if (call.thread.wait) return Linger(call, socket);
  const bool lingers = socket.use_count() == 2 && socket->options().linger_s > 0;
  const Result result = lingers ? Linger(call, socket) : 0;
  call.process.Close(call.Int(0));
  return result;
}

Result CloseRange(Call& call) {
  Process& process = call.process;
  const int64_t last =
      std::min<int64_t>(static_cast<uint32_t>(call.Int(1)), std::ssize(process.files) - 1);
  for (int fd = call.Int(0); fd >= 0 && fd <= last; ++fd) {
    if ((call.Word(2) & CLOSE_RANGE_CLOEXEC) == 0) process.Close(fd);
    if (process.FileOf(fd) != nullptr) process.SetClosesOnExec(fd, true);
  }
  return 0;
}

Result Duplicate(Call& call) {
  const FilePtr file = call.FileAt(0);
  return file == nullptr ? -EBADF : call.Open(file, 0);
}

Result DuplicateTo(Call& call, int flags) {
  const FilePtr file = call.FileAt(0);
  if (file == nullptr || call.Int(1) < 0) return -EBADF;
  if (call.Int(0) == call.Int(1)) return call.Int(1);
  call.process.Close(call.Int(1));
  return call.Open(file, flags & O_CLOEXEC, call.Int(1));
}

Result ControlFile(Call& call) {
  constexpr int kSettable = O_NONBLOCK | O_APPEND;
  const FilePtr file = call.FileAt(0);
  if (file == nullptr) return -EBADF;
  switch (call.Int(1)) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
      if (call.Int(2) < 0) return -EINVAL;
      return call.Open(file, call.Int(1) == F_DUPFD ? 0 : O_CLOEXEC, call.Int(2));
    case F_GETFD:
      return call.process.closed_on_exec.contains(call.Int(0)) ? FD_CLOEXEC : 0;
    case F_SETFD:
      call.process.SetClosesOnExec(call.Int(0), (call.Int(2) & FD_CLOEXEC) != 0);
      return 0;
    case F_GETFL:
      return file->flags;
    case F_SETFL:
      file->flags = (file->flags & ~kSettable) | (call.Int(2) & kSettable);
      return 0;
    case F_GETLK:
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_GETLK:
    case F_OFD_SETLK:
    case F_OFD_SETLKW:
      return LockRecord(call);
    default:
      return call.Ignored(absl::StrCat("with command ", call.Int(1)), -EINVAL);
  }
}

// Returns nothing for a request that does not concern terminals. Settings have no effect.
// SOURCE: https://man7.org/linux/man-pages/man2/ioctl_tty.2.html
Result ControlTerminal(Call& call, const File& file, uint32_t request) {
  constexpr uint32_t kInert[] = {TCSETS,   TCSETSW, TCSETSF, TCSETS2, TCSETSW2,
                                 TCSETSF2, TCSBRK,  TCXONC,  TCFLSH,  TIOCSWINSZ};
  // It is the slave's end, and not the controlling terminal.
  constexpr uint32_t kRefused[] = {TIOCGPTN, TIOCGPGRP, TIOCSPGRP, TIOCGSID};
  constexpr tcflag_t kInput = ICRNL | IXON;
  constexpr tcflag_t kOutput = OPOST | ONLCR;
  constexpr tcflag_t kControl = B38400 | CS8 | CREAD;
  constexpr tcflag_t kLocal = ISIG | ICANON | ECHO | IEXTEN;
  const bool is_inert = std::ranges::count(kInert, request) > 0;
  if (std::ranges::count(kRefused, request) > 0) return -ENOTTY;
  if (!is_inert && request != TCGETS && request != TCGETS2 && request != TIOCGWINSZ)
    return std::nullopt;
  if (!file.is_terminal()) return -ENOTTY;
  if (request == TCGETS)
    call.Store(call.Word(2), termios{kInput, kOutput, kControl, kLocal, 0, {}});
  if (request == TCGETS2)
    call.Store(call.Word(2), termios2{kInput, kOutput, kControl, kLocal, 0, {}, 38400, 38400});
  // It is wide, since a line that a program wraps no longer matches an expectation.
  if (request == TIOCGWINSZ) call.Store(call.Word(2), winsize{24, 200, 0, 0});
  return 0;
}

Result ControlDevice(Call& call) {
  const FilePtr file = call.FileAt(0);
  if (file == nullptr) return -EBADF;
  const auto request = static_cast<uint32_t>(call.Int(1));
  if (const Result result = ControlTerminal(call, *file, request)) return result;
  if (request == FIOCLEX || request == FIONCLEX) {
    call.process.SetClosesOnExec(call.Int(0), request == FIOCLEX);
    return 0;
  }
  if (request == FIONREAD) {
    call.Store(call.Word(2), static_cast<int>(std::min<size_t>(file->unread_bytes(), INT_MAX)));
    return 0;
  }
  if (request != FIONBIO) return call.Ignored(absl::StrCat("0x", absl::Hex(request)), -ENOTTY);
  file->flags = (file->flags & ~O_NONBLOCK) | (call.Load<int>(call.Word(2)) != 0 ? O_NONBLOCK : 0);
  return 0;
}

Result MakePipe(Call& call, int flags) {
  if ((flags & ~(O_NONBLOCK | O_CLOEXEC)) != 0) return call.Ignored("in packet mode", -EINVAL);
  const auto pipe = std::make_shared<Pipe>();
  const FilePtr reader = std::make_shared<PipeEnd>(pipe, O_RDONLY, call.kernel.wake);
  const FilePtr writer = std::make_shared<PipeEnd>(pipe, O_WRONLY, call.kernel.wake);
  return OpenPair(call, reader, writer, flags, call.Word(0));
}

Result MakeEventCounter(Call& call, int flags) {
  const auto value = static_cast<uint32_t>(call.Int(0));
  return call.Open(NewEventCounter(value, (flags & EFD_SEMAPHORE) != 0, call.kernel.wake), flags);
}

// ---- Waiting. The shim applies the signal mask of a call. ----

std::optional<Duration> TimeoutOf(int ms) {
  return ms < 0 ? std::nullopt : std::optional(Millis(ms));
}

Result MakeEventPoll(Call& call, int flags) {
  return call.Open(std::make_shared<EventPoll>(call.kernel.wake), flags);
}

Result ControlEventPoll(Call& call) {
  const auto poll = call.FileAt<EventPoll>(0);
  const FilePtr file = call.FileAt(2);
  if (call.FileAt(0) == nullptr || file == nullptr) return -EBADF;
  if (poll == nullptr) return -EINVAL;
  const bool removes = call.Int(1) == EPOLL_CTL_DEL;
  return poll->Control(call.Int(1), call.Int(2), file.get(),
                       removes ? epoll_event{} : call.Load<epoll_event>(call.Word(3)));
}

Result AwaitEvents(Call& call) {
  const auto poll = call.FileAt<EventPoll>(0);
  if (poll == nullptr || call.Int(2) <= 0) return call.FileAt(0) == nullptr ? -EBADF : -EINVAL;
  call.thread.epoll_fd = call.Int(0);
  std::vector<epoll_event> events =
      poll->TakeEvents(static_cast<size_t>(call.Int(2)), &call.thread.ready_fds);
  if (events.empty()) return call.BlockOnFile(TimeoutOf(call.Int(3)), 0);
  if (call.kernel.longest_delay.us > 0) call.kernel.scheduling.Shuffle(&events);
  call.Store<epoll_event>(call.Word(1), events);
  return std::ssize(events);
}

Result Poll(Call& call, std::optional<Duration> timeout) {
  if (call.Word(1) > call.process.open_files.rlim_cur) return -EINVAL;
  std::vector<pollfd> entries(call.Word(1));
  std::vector<FilePtr> files;
  int64_t count = 0;
  for (size_t i = 0; i < entries.size(); ++i) {
    pollfd& entry = entries[i] = call.Load<pollfd>(call.Word(0) + i * sizeof(pollfd));
    const FilePtr file = call.process.FileOf(entry.fd);
    if (file != nullptr) files.push_back(file);
    // The bits of poll are those of epoll.
    const auto ready = static_cast<int>(file == nullptr ? POLLNVAL : file->Ready());
    const int wanted = entry.fd < 0 ? 0 : entry.events | POLLERR | POLLHUP | POLLNVAL;
    entry.revents = static_cast<int16_t>(ready & wanted);
    if (entry.revents != 0) ++count;
  }
  const Result result = count != 0 ? count : call.BlockOnFiles(files, timeout);
  if (result >= 0) call.Store<pollfd>(call.Word(0), entries);
  return result;
}

Result PollWithTimespec(Call& call) {
  if (call.Word(2) == 0) return Poll(call, std::nullopt);
  return Poll(call, DurationOf(call.Load<timespec>(call.Word(2))));
}

Result AwaitSets(Call& call, std::optional<Duration> timeout) {
  // SOURCE: https://man7.org/linux/man-pages/man2/select.2.html#NOTES
  constexpr uint32_t kEvents[] = {EPOLLIN | EPOLLHUP | EPOLLERR, EPOLLOUT | EPOLLERR, EPOLLPRI};
  if (call.Int(0) < 0) return -EINVAL;
  const size_t fds = std::min<size_t>(call.Word(0) & INT_MAX, call.process.open_files.rlim_max);
  std::string sets[std::size(kEvents)];
  std::vector<FilePtr> files;
  int64_t count = 0;
  for (size_t i = 0; i < std::size(sets); ++i) {
    if (call.Word(i + 1) != 0) sets[i] = call.LoadBytes(call.Word(i + 1), (fds + 7) / 8);
    for (size_t fd = 0; fd < sets[i].size() * 8; ++fd) {
      char& byte = sets[i][fd / 8];
      const int bit = 1 << fd % 8;
      if ((byte & bit) == 0) continue;
      if (fd < fds && files.emplace_back(call.process.FileOf(static_cast<int>(fd))) == nullptr)
        return -EBADF;
      const bool is_ready = fd < fds && (files.back()->Ready() & kEvents[i]) != 0;
      count += is_ready ? 1 : 0;
      if (!is_ready) byte = static_cast<char>(byte & ~bit);
    }
  }
  const Result result = count != 0 ? count : call.BlockOnFiles(files, timeout);
  for (size_t i = 0; result >= 0 && i < std::size(sets); ++i)
    call.StoreBytes(call.Word(i + 1), sets[i]);
  return result;
}

// The timeout is a timeval or a timespec, and gets the time that is left.
template <int64_t kUnitNs>
Result Select(Call& call) {
  if (call.Word(4) == 0) return AwaitSets(call, std::nullopt);
  const auto time = call.Load<timespec>(call.Word(4));
  if (time.tv_sec < 0 || time.tv_nsec < 0 || time.tv_nsec > INT32_MAX) return -EINVAL;
  const Duration timeout = DurationOf({time.tv_sec, time.tv_nsec * kUnitNs});
  const Result result = AwaitSets(call, timeout);
  if (!result || !call.thread.wait) return result;
  const int64_t us =
      std::clamp<int64_t>((call.thread.wait->deadline - call.kernel.now()).us, 0, timeout.us);
  call.Store(call.Word(4), timespec{us / 1'000'000, us % 1'000'000 * 1000 / kUnitNs});
  return result;
}

constexpr SystemCall kDescriptorCalls[] = {
    {SYS_read, "read", Read},
    {SYS_readv, "readv", ReadParts},
    {SYS_write, "write", Write},
    {SYS_writev, "writev", WriteParts},
    {SYS_close, "close", Close},
    {SYS_close_range, "close_range", CloseRange},
    {SYS_dup, "dup", Duplicate},
    {SYS_dup2, "dup2", [](Call& call) { return DuplicateTo(call, 0); }},
    {SYS_dup3, "dup3", [](Call& call) { return DuplicateTo(call, call.Int(2)); }},
    {SYS_fcntl, "fcntl", ControlFile},
    {SYS_ioctl, "ioctl", ControlDevice},
    {SYS_pipe, "pipe", [](Call& call) { return MakePipe(call, 0); }},
    {SYS_pipe2, "pipe2", [](Call& call) { return MakePipe(call, call.Int(1)); }},
    {SYS_eventfd, "eventfd", [](Call& call) { return MakeEventCounter(call, 0); }},
    {SYS_eventfd2, "eventfd2", [](Call& call) { return MakeEventCounter(call, call.Int(1)); }},
    {SYS_epoll_create, "epoll_create", [](Call& call) { return MakeEventPoll(call, 0); }},
    {SYS_epoll_create1, "epoll_create1",
     [](Call& call) { return MakeEventPoll(call, call.Int(0)); }},
    {SYS_epoll_ctl, "epoll_ctl", ControlEventPoll},
    {SYS_epoll_wait, "epoll_wait", AwaitEvents},
    {SYS_epoll_pwait, "epoll_pwait", AwaitEvents},
    {SYS_poll, "poll", [](Call& call) { return Poll(call, TimeoutOf(call.Int(2))); }},
    {SYS_ppoll, "ppoll", PollWithTimespec},
    {SYS_select, "select", Select<1000>},
    {SYS_pselect6, "pselect6", Select<1>},
};

}  // namespace

std::span<const SystemCall> DescriptorCalls() { return kDescriptorCalls; }

Result OpenPair(Call& call, FilePtr first, FilePtr second, int flags, uint64_t address) {
  const int fds[] = {call.Open(std::move(first), flags), call.Open(std::move(second), flags)};
  if (fds[1] < 0) {
    call.process.Close(fds[0]);
    return fds[1];
  }
  call.Store(address, fds);
  return 0;
}

void StoreParts(Call& call, std::span<const iovec> parts, size_t skipped, std::string_view bytes) {
  for (const iovec& part : parts) {
    const size_t from = std::min(skipped, part.iov_len);
    const std::string_view stored = bytes.substr(0, part.iov_len - from);
    call.StoreBytes(reinterpret_cast<uint64_t>(part.iov_base) + from, stored);
    skipped -= from;
    bytes.remove_prefix(stored.size());
  }
}

Result ReadInto(Call& call, File* file, std::span<const iovec> parts, Transfer how) {
  const bool may_block = file->blocks() && !how.dont_wait;
  size_t wanted = 0;
  for (const iovec& part : parts) wanted += std::min<size_t>(part.iov_len, INT_MAX);
  size_t done = call.thread.wait && !how.peeks ? call.thread.wait->bytes : 0;
  Result result;
  do {
    const size_t bytes = std::min(wanted - done, file->type() == S_IFREG ? SIZE_MAX : kChunkBytes);
    std::string read;
    result =
        how.peeks ? static_cast<SocketFile*>(file)->Peek(bytes, &read) : file->Read(bytes, &read);
    StoreParts(call, parts, done, read);
    done += read.size();
  } while (how.waits_for_all && !how.peeks && result > 0 && done < wanted);
  const bool peeks_too_little = how.waits_for_all && how.peeks && result > 0 && done < wanted &&
                                (file->Ready() & EPOLLRDHUP) == 0;
  if (may_block && (result == -EAGAIN || peeks_too_little)) {
    result = call.BlockOnFile(file->read_timeout, -EAGAIN);
    if (!result) {
      call.thread.wait->bytes = done;
      return result;
    }
  }
  return done != 0 ? static_cast<int64_t>(done) : result;
}

// A write that blocks returns only when it has written everything.
Result WriteFrom(Call& call, File* file, std::span<const iovec> parts, Transfer how) {
  size_t written = call.thread.wait ? call.thread.wait->bytes : 0;
  Result result = 0;
  for (std::string chunk; !(chunk = LoadChunk(call, parts, written)).empty() && !call.faulted();) {
    if (call.writes_short) chunk.resize(1 + call.kernel.errors.rng().Below(chunk.size()));
    result = file->Write(chunk);
    if (result <= 0) break;
    call.Record(std::string_view(chunk).substr(0, static_cast<size_t>(*result)));
    written += static_cast<size_t>(*result);
    if (call.writes_short) break;
  }
  if (result == -EAGAIN && file->blocks() && !how.dont_wait) {
    result = call.BlockOnFile(file->write_timeout, -EAGAIN);
    if (!result) {
      call.thread.wait->bytes = written;
      return result;
    }
  }
  if (written != 0) return static_cast<int64_t>(written);
  if (result == -EPIPE && how.signals) call.kernel.Signal(&call.thread, {SIGPIPE});
  return result;
}

std::optional<std::vector<iovec>> LoadParts(Call& call, uint64_t address, uint64_t count) {
  if (count > IOV_MAX) return std::nullopt;
  const std::string bytes = call.LoadBytes(address, count * sizeof(iovec));
  std::vector<iovec> parts(bytes.size() / sizeof(iovec));
  std::ranges::copy(bytes, reinterpret_cast<char*>(parts.data()));
  return parts;
}

}  // namespace gossamer::guest
