#include "tools/guest/linux/machine.h"

#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "tools/guest/linux/calls/call.h"
#include "tools/guest/linux/calls/injected_errors.h"
#include "tools/guest/linux/calls/ready_sockets.h"
#include "tools/guest/linux/kernel/devices.h"

namespace gossamer::guest {
namespace {

bool WaitsForEvents(const Thread& thread) {
  return thread.channel->number == SYS_epoll_wait || thread.channel->number == SYS_epoll_pwait;
}

// Says whether a server's main event loop waits for something that takes its own time, such as the
// disk or a child. Its other threads may have to wait for it, and a copy would never get an answer.
bool IsHeldUp(const Kernel& kernel) {
  const Thread& first = kernel.threads.front();
  return !kernel.is_application && first.has_event_loop && !first.ended() && first.wait &&
         !WaitsForEvents(first) && !first.yields() && first.channel->number != SYS_futex;
}

// Returns for how long a thread that does not block lets others run. An application may also be
// waiting for the clock, which moves by 5 s in a million calls.
Duration PauseOf(const Thread& thread, bool is_application) {
  constexpr Duration kShortest = Micros(200);
  if (thread.polling_slices > 0) return std::min(kShortest * thread.polling_slices, Millis(5));
  return is_application ? std::max(kShortest, Micros(thread.calls_since_wait / 200)) : kShortest;
}

}  // namespace

Machine::Machine(const Options& options, Environment* environment)
    : options_(options),
      rng_(options.seed, "guest-machine", options.node),
      kernel_(options.node, options.seed, environment, [this] { Wake(); }) {}

// ---- The owner's side ----

absl::Status Machine::Start(const Executable& executable, std::span<const std::string> arguments) {
  GOSSAMER_CHECK(!running());
  auto host = HostProcess::Launch(executable, arguments, rng_.Next64());
  if (!host.ok()) return host.status();
  paused_ = hangs_ = false;
  kernel_.PrepareFor(executable);
  Process& process = kernel_.AddProcess({.host = *std::move(host)});
  const std::string directory =
      executable.is_application ? executable.directory : FileSystem::kHome;
  process.directory = kernel_.disk.Find(kernel_.disk.Canonical(directory, true).value_or(""));
  // As in a container. A program may close every descriptor up to the limit.
  if (executable.is_application) process.open_files = {1 << 16, 1 << 16};
  kernel_.NoteProgram(&process, executable.path);
  const FilePtr log = NewOutput();
  process.files = {NewNullDevice(), log, log};
  return absl::OkStatus();
}

bool Machine::StartCopyOf(const Machine& original, bool with_disk) {
  GOSSAMER_CHECK(!running());
  if (!kernel_.AddCopyOf(original.kernel_, with_disk)) return false;
  std::vector<FilePtr>& files = kernel_.processes.front().files;
  files[STDOUT_FILENO] = files[STDERR_FILENO] = NewOutput();
  return true;
}

FilePtr Machine::NewOutput() {
  const auto on_line = [this](std::string_view line) {
    if (takes_backtrace_) return absl::StrAppend(&failure_->text, "\n", std::string(line));
    kernel_.refusals.OnOutput(line, kernel_.now());
    kernel_.environment.OnLog(options_.node, line);
  };
  return kernel_.is_application ? NewTerminal(on_line) : NewLog(on_line);
}

void Machine::Signal(int signal) {
  GOSSAMER_CHECK(running());
  kernel_.Signal(&kernel_.processes.front(), {signal, SI_USER, /*sender=*/1});
}

void Machine::ReportAwaitedSockets() const {
  for (const Thread& thread : kernel_.threads) {
    if (thread.ended() || !thread.wait) continue;
    std::vector<const TcpSocket*> sockets;
    for (const auto& [file, changes] : thread.wait->files) {
      if (const auto* socket = dynamic_cast<const TcpSocket*>(file.get()))
        sockets.push_back(socket);
    }
    if (sockets.size() == 1 && sockets.front()->tap() != nullptr)
      sockets.front()->tap()->OnAwaited();
  }
}

std::vector<uint16_t> Machine::ListeningPorts() const {
  std::vector<uint16_t> ports;
  for (const auto& [port, socket] : kernel_.tcp.bound) {
    if (socket->listening() && (ports.empty() || ports.back() != port)) ports.push_back(port);
  }
  return ports;
}

sim::SocketPtr Machine::ConnectTo(uint16_t port) {
  TcpSocket* const listener = kernel_.tcp.ChooseListener(std::nullopt, port);
  return listener == nullptr ? nullptr : listener->ConnectFromHost();
}

void Machine::Kill() { kernel_.EndAll(); }

void Machine::LosePower() {
  kernel_.tcp.is_losing_power = true;
  Kill();
  kernel_.tcp.is_losing_power = false;
  kernel_.environment.streams().LoseMachine(options_.node);
  kernel_.disk.LosePower(&rng_);
  ++kernel_.reboots;
}

void Machine::SetPaused(bool paused) {
  paused_ = paused;
  Wake();
}

bool Machine::IsLate() const {
  return std::ranges::any_of(kernel_.threads, [](const Thread& thread) {
    return thread.is_late && !thread.ended() && thread.process->parent == 0;
  });
}

void Machine::WatchInstructions(std::span<const uint64_t> addresses) {
  GOSSAMER_CHECK(addresses.size() <= kMostBreakpoints && std::ranges::is_sorted(addresses));
  const std::shared_ptr<Breakpoints> shared = kernel_.processes.front().host->breakpoints();
  for (const uint64_t address : addresses) shared->all[shared->count++] = {address, 0, false};
  breakpoints_ = shared;
  watched_instructions_ = addresses.size();
}

std::vector<size_t> Machine::TakeExecutedInstructions() {
  std::vector<size_t> executed;
  for (size_t i = 0; i < watched_instructions_; ++i) {
    if (breakpoints_->all[i].hit) executed.push_back(i);
  }
  watched_instructions_ = 0;
  breakpoints_ = nullptr;
  return executed;
}

std::optional<Instant> Machine::SleepsUntil() const {
  if (IsHeldUp(kernel_)) return std::nullopt;
  std::optional<Instant> until;
  for (const Thread& thread : kernel_.threads) {
    if (thread.ended() || !thread.wait || thread.process != &kernel_.processes.front()) continue;
    if (!WaitsForEvents(thread)) continue;
    Instant due = thread.wait->deadline;
    for (const auto& [file, changes] : thread.wait->files) due = std::min(due, file->due_at());
    until = std::min(until.value_or(kNever), due);
  }
  return until;
}

std::string Machine::MemoryMap() const {
  if (!running() || kernel_.processes.front().host == nullptr) return {};
  return kernel_.processes.front().host->MemoryMap();
}

Instant Machine::BlockedUntil() const {
  const Thread& first = kernel_.threads.front();
  return first.wait ? first.wait->deadline : kernel_.now();
}

std::optional<Instant> Machine::EventLoopBlockedUntil() const {
  for (const Thread& thread : kernel_.threads) {
    if (thread.has_event_loop && !thread.ended() && thread.wait && !WaitsForEvents(thread))
      return thread.wait->deadline;
  }
  return std::nullopt;
}

// ---- Threads ----

void Machine::Wake() {
  if (std::exchange(wake_pending_, true)) return;
  kernel_.environment.scheduler().At(kernel_.now(), [this] {
    wake_pending_ = false;
    if (running()) RunThreads();
  });
}

void Machine::RunThreads() {
  const Process& program = kernel_.processes.front();
  for (Thread& thread : kernel_.threads) {
    if (paused_ || hangs_ || failure_ || program.host == nullptr) break;
    RunSlice(&thread);
  }
  if (failure_) {
    hangs_ = failure_->kind == Failure::Kind::kHang && program.host != nullptr;
    if (!hangs_) Kill();
    return kernel_.environment.OnFailure(options_.node, *std::exchange(failure_, std::nullopt));
  }
  if (program.host == nullptr) return OnProgramEnded(program.wait_status);
  kernel_.threads.remove_if([](const Thread& thread) { return thread.ended(); });
  kernel_.processes.remove_if([](const Process& one) { return one.is_reaped(); });
  if (!wake_pending_ && !hangs_ && std::exchange(has_run_, false))
    kernel_.environment.OnBlocked(options_.node);
}

void Machine::OnProgramEnded(int wait_status) {
  // As in a container, its child processes end with it.
  Kill();
  kernel_.environment.OnExit(options_.node, wait_status);
}

// A loop that makes calls may be waiting for another thread too. One that keeps getting EAGAIN
// polls for input, which an application may do forever, so its slices become short and rare. A
// server's thread gets such slices while the main event loop waits for the disk or a child.
void Machine::RunSlice(Thread* thread) {
  constexpr int64_t kSliceCalls = 500;
  constexpr int64_t kPollingSliceCalls = 50;
  if (kernel_.now() < thread->preempted_until || !thread->MayProceed(kernel_.now())) return;
  for (;;) {
    const int64_t calls = thread->polling_slices > 0 ? kPollingSliceCalls : kSliceCalls;
    thread->empty_polls = 0;
    if (Run(thread, calls)) break;
    const bool polls = kernel_.is_application
                           ? thread->empty_polls >= calls / 10
                           : thread->process == &kernel_.processes.front() && IsHeldUp(kernel_);
    thread->polling_slices = polls ? thread->polling_slices + 1 : 0;
    thread->calls_since_wait = polls ? 0 : thread->calls_since_wait + calls;
    if (thread->calls_since_wait >= options_.call_limit)
      return ReportHang(thread, "makes system calls but never blocks", /*in_call=*/true);
    if (!kernel_.is_application && !polls && !OthersCanRun(*thread)) continue;
    thread->preempted_until = kernel_.now() + PauseOf(*thread, kernel_.is_application);
    kernel_.environment.scheduler().At(*thread->preempted_until, kernel_.wake);
    return Wake();
  }
  thread->calls_since_wait = thread->polling_slices = 0;
}

bool Machine::Run(Thread* thread, int64_t most_calls) {
  // A server that only asks for events again and again has left them to another thread.
  constexpr int kMostPollsInARow = 8;
  int polls = 0;
  for (const int64_t limit = calls_ + most_calls; calls_ < limit;) {
    if (thread->ended() || (failure_ && !takes_backtrace_) || Delay(thread) || !Attempt(thread))
      return true;
    HostProcess::Resume(thread->channel);
    const int64_t before = calls_;
    Await(thread);
    polls = !thread->ended() && calls_ == before && WaitsForEvents(*thread) ? polls + 1 : 0;
    if (polls > kMostPollsInARow && !kernel_.is_application && OthersCanRun(*thread)) break;
  }
  return thread->ended() || failure_.has_value();
}

// Each thread has its own rate, so that some are nearly always behind and others never.
bool Machine::Delay(Thread* thread) {
  constexpr uint64_t kCallsPerDelay[] = {1, 8, 64, 4096};
  const Instant now = kernel_.now();
  if (std::exchange(thread->is_late, false) || kernel_.longest_delay.us == 0 || takes_backtrace_ ||
      now < thread->on_time_until || thread->channel->turn != Channel::kSimulatorRuns ||
      thread->channel->number >= kHello || thread->yields())
    return false;
  Rng& rng = kernel_.scheduling;
  if (thread->calls_per_delay == 0)
    thread->calls_per_delay = kCallsPerDelay[rng.Below(std::size(kCallsPerDelay))];
  if (!rng.Chance(1, thread->calls_per_delay)) return false;
  const Duration delay =
      Micros(rng.Between(1, std::max<int64_t>(kernel_.longest_delay.us >> rng.Below(4), 1)));
  thread->is_late = true;
  thread->preempted_until = now + delay;
  thread->on_time_until = now + delay * 2;
  kernel_.environment.scheduler().At(now + delay, kernel_.wake);
  return true;
}

std::optional<int64_t> Machine::Execute(Thread* thread) {
  const Channel& channel = *thread->channel;
  const SystemCall* const known = FindSystemCall(channel.number);
  Call call(&kernel_, thread);
  // An I/O thread may poll on behalf of the event loop.
  thread->has_event_loop |= WaitsForEvents(*thread) && call.Int(3) != 0;
  // A thread that is late may have been about to give up. Only replies show that an application
  // works.
  if (!kernel_.is_application && WaitsForEvents(*thread) && !IsLate()) kernel_.refusals.OnWork();
  Result result = InjectError(call);
  if (!result) result = known != nullptr ? known->run(call) : Missing(call);
  if (result == -ENOENT) result = call.missing_file_error;
  if (std::exchange(kernel_.has_torn_write, false)) call.Fail({Failure::Kind::kTornWrite, {}});
  if (call.failure() && !failure_) failure_ = call.failure();
  if (call.faulted()) result = -EFAULT;
  if (!result || thread->ended() || call.failure()) return std::nullopt;

  const uint64_t hash = CombineHash(
      CombineHash(call.hash(), call.records_result ? static_cast<uint64_t>(*result) : 0),
      CombineHash(static_cast<uint64_t>(channel.number), static_cast<uint64_t>(kernel_.now().us)));
  // Where a hang is interrupted depends on real time.
  if (!takes_backtrace_) kernel_.environment.OnCall(options_.node, {channel.number, hash});
  ++calls_;
  if (result == -EAGAIN) ++thread->empty_polls;
  return result;
}

void Machine::ExecuteBatch(Thread* thread) {
  Batch& batch = thread->process->host->batch();
  Channel& channel = *thread->channel;
  const size_t count = std::min<size_t>(std::exchange(batch.call_count, 0), std::size(batch.calls));
  for (Batch::Call call : std::span(batch.calls, count)) {
    std::swap(channel.number, call.request.number);
    std::swap(channel.arguments, call.request.arguments);
    if (Execute(thread) != call.result) {
      failure_ = {Failure::Kind::kHost, "a queued system call had an unexpected result"};
      return;
    }
    std::swap(channel.number, call.request.number);
    std::swap(channel.arguments, call.request.arguments);
  }
}

bool Machine::Attempt(Thread* thread) {
  Channel& channel = *thread->channel;
  // A signal handler can block between a clone call and the creation of its thread.
  if (channel.turn != Channel::kSimulatorRuns) return false;
  const Result result = Execute(thread);
  if (!result) return false;
  has_run_ = true;
  if (channel.number != kIdlePoll) kernel_.last_activity = ++kernel_.tickets;
  const Now now = last_clocks_ = kernel_.environment.NowOf(options_.node);
  channel.result = *result;
  channel.monotonic_ns = (now.mono + Kernel::kUptime).us * 1000;
  channel.wall_ns = now.wall.us * 1000;
  channel.pid = thread->process->pid;
  channel.signal = thread->TakeSignal(~channel.blocked_signals);
  thread->wait.reset();
  DescribeReadySockets(kernel_, *thread, &thread->process->host->batch());
  return true;
}

bool Machine::OthersCanRun(const Thread& thread) const {
  return std::ranges::any_of(kernel_.threads, [&](const Thread& other) {
    if (&other == &thread || other.ended()) return false;
    // The processes of an application can share memory.
    if (other.process != thread.process && !kernel_.is_application) return false;
    if (!other.wait || other.yields()) return true;
    if (other.channel->number == SYS_futex) return other.wait->futex == 0;
    if (!WaitsForEvents(other)) return false;
    const FilePtr poll = other.process->FileOf(other.epoll_fd);
    const bool only_polls = static_cast<int>(other.channel->arguments[3]) == 0;
    return only_polls || (poll != nullptr && poll->Ready() != 0);
  });
}

void Machine::Await(Thread* thread) {
  HostProcess& host = *thread->process->host;
  switch (host.Await(thread->channel, options_.cpu_limit, [&] { return OthersCanRun(*thread); })) {
    case HostProcess::Stop::kCall:
      thread->process->dispositions = thread->channel->dispositions;
      return ExecuteBatch(thread);
    case HostProcess::Stop::kEnded:
      return kernel_.End(thread->process, host.wait_status());
    case HostProcess::Stop::kWatchesClock:
      failure_ = {Failure::Kind::kUnsupported,
                  "a thread computes and watches the clock, as in a busy script; code takes no "
                  "virtual time"};
      return kernel_.End(thread->process, 0);
    case HostProcess::Stop::kSpins:
      if (takes_backtrace_) return kernel_.End(thread->process, 0);
      return ReportHang(thread, "loops without a system call", /*in_call=*/false);
  }
}

// Only the plainest busy waits are recognized, so this loop may still wait for another thread.
void Machine::ReportHang(Thread* thread, std::string_view how, bool in_call) {
  constexpr int64_t kBacktraceCalls = 1000;
  const bool others_wait = in_call || !OthersCanRun(*thread);
  failure_ = {
      others_wait ? Failure::Kind::kHang : Failure::Kind::kUnsupported,
      absl::StrCat("a thread ", std::string(how),
                   others_wait ? "" : " while another could run; preemption is not simulated")};
  // The unwinder of the C library cannot follow the stacks of most runtimes.
  if (kernel_.is_application) return kernel_.End(thread->process, 0);
  takes_backtrace_ = true;
  if (in_call) {
    thread->signals.push_front({kBacktraceSignal});
  } else {
    thread->process->host->RequestBacktrace(*thread->channel);
    Await(thread);
  }
  Run(thread, kBacktraceCalls);
  takes_backtrace_ = false;
}

}  // namespace gossamer::guest
