#include "tools/guest/linux/kernel/kernel.h"

#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "core/base/strings.h"
#include "tools/guest/linux/kernel/file_copies.h"
#include "tools/guest/linux/kernel/system_files.h"

namespace gossamer::guest {

FilePtr Process::FileOf(int fd) const {
  return fd < 0 || fd >= std::ssize(files) ? nullptr : files[static_cast<size_t>(fd)];
}

int Process::Open(FilePtr file, int lowest) {
  auto fd = static_cast<size_t>(lowest);
  while (fd < files.size() && files[fd] != nullptr) ++fd;
  if (fd >= open_files.rlim_cur) return -EMFILE;
  files.resize(std::max(files.size(), fd + 1));
  files[fd] = std::move(file);
  return static_cast<int>(fd);
}

void Process::Close(int fd) {
  if (FileOf(fd) == nullptr) return;
  closed_on_exec.erase(fd);
  std::exchange(files[static_cast<size_t>(fd)], nullptr)->OnClosedBy(pid);
}

void Process::SetClosesOnExec(int fd, bool closes) {
  closed_on_exec.erase(fd);
  if (closes) closed_on_exec.insert(fd);
}

PendingSignal SignalOfEnd(const Process& child) {
  const int status = child.wait_status;
  if (WIFSIGNALED(status)) return {SIGCHLD, CLD_KILLED, child.pid, WTERMSIG(status)};
  return {SIGCHLD, CLD_EXITED, child.pid, WEXITSTATUS(status)};
}

uint64_t Thread::pending_signals() const {
  uint64_t pending = 0;
  for (const PendingSignal& signal : signals) pending |= BitOf(signal.number);
  for (const PendingSignal& signal : process->signals) pending |= BitOf(signal.number);
  return pending;
}

PendingSignal Thread::TakeSignal(uint64_t wanted) {
  for (std::deque<PendingSignal>* pending : {&signals, &process->signals}) {
    for (auto signal = pending->begin(); signal != pending->end(); ++signal) {
      if ((wanted & BitOf(signal->number)) == 0) continue;
      const PendingSignal taken = *signal;
      pending->erase(signal);
      return taken;
    }
  }
  return {};
}

bool Thread::MayProceed(Instant now) const {
  if (!wait || wait->on_anything || (wait->on_futex && wait->futex == 0)) return true;
  // After an earlier alarm, the attempt sets the next one.
  if (wait->deadline != kNever && now >= std::min(alarm, wait->deadline)) return true;
  return has_signal() || std::ranges::any_of(wait->files, [](const auto& file) {
           return file.first->changes() != file.second;
         });
}

Kernel::Kernel(uint32_t the_node, uint64_t the_seed, Environment* the_environment,
               const File::Wake& the_wake)
    : node(the_node),
      seed(the_seed),
      environment(*the_environment),
      wake(the_wake),
      entropy(seed, "guest-entropy", node),
      errors(seed, node),
      scheduling(seed, "guest-scheduling", node),
      tcp{node, &environment, wake} {}

void Kernel::PrepareFor(const Executable& program) {
  is_application = tcp.of_application = program.is_application;
  if (is_application) disk.ShowHostFiles();
  std::string home = "/tmp";
  for (const std::string& variable : program.environment) {
    if (NameOfVariable(variable) == "HOME") home = variable.substr(variable.find('=') + 1);
  }
  ShowSystemFiles(home, this);
  refusals = {};
}

void Kernel::NoteProgram(Process* process, const std::string& path) {
  process->program = path;
  process->name = path.substr(path.rfind('/') + 1, Process::kLongestName);
  if (!disk.shows_host()) return;
  host_files_read.insert(path);
  // The dynamic loader has mapped these before the shim could see it.
  const std::string map = process->host->MemoryMap();
  for (const std::string_view line : SplitWords(map, "\n")) {
    const std::string file(line.substr(std::min(line.find('/'), line.size())));
    if (FindHostFile(file)) host_files_read.insert(file);
  }
}

void Kernel::ReplaceProgram(Process* process, std::unique_ptr<HostProcess> host,
                            const std::string& path) {
  EndThreads(process);
  process->host = std::move(host);
  process->has_executed = true;
  process->dispositions = {.ignored = process->dispositions.ignored};
  for (const int fd : std::exchange(process->closed_on_exec, {})) process->Close(fd);
  std::erase_if(process->timers, [](const auto& one) { return one.first != Process::kAlarm; });
  NoteProgram(process, path);
  AddThread(process, process->host->first_channel(), 0);
}

std::expected<std::string, int> Kernel::Resolve(const Inode* base, const std::string& name,
                                                bool follows) {
  std::string path = name;
  if (!name.starts_with('/')) {
    const std::string directory = disk.PathOf(base);
    if (directory.empty()) return std::unexpected(-ENOENT);
    path = directory + "/" + name;
  }
  if (path.contains("/proc")) ShowProcesses(*caller, this);
  return disk.Canonical(path, follows);
}

void Kernel::ReportIgnored(const std::string& what, int error) {
  const bool is_new = ignored_.insert(what).second;
  // An application may also depend on what a call without effect should have done.
  if (error != 0 || (is_application && is_new))
    refusals.Add(what, Refusals::TextsOf(error), now(),
                 is_application && Refusals::IsRoutine(what));
  if (is_new) environment.OnIgnoredCall(node, what);
}

timespec Kernel::FileTime() const {
  const int64_t us = environment.NowOf(node).wall.us;
  return {us / 1'000'000, us % 1'000'000 * 1000};
}

Process& Kernel::AddProcess(Process process) {
  Process& added = processes.emplace_back(std::move(process));
  added.pid = ++last_pid_;
  if (added.parent == 0) added.group = added.session = added.pid;
  AddThread(&added, added.host->first_channel(), 0);
  return added;
}

void Kernel::AddThread(Process* process, Channel* channel, uint64_t exit_futex) {
  if (is_application)
    channel->tid = channel == process->host->first_channel() ? process->pid : ++last_pid_;
  threads.push_back({process, channel, exit_futex});
  wake();
}

bool Kernel::AddCopyOf(const Kernel& original, bool with_disk) {
  const Process& from = original.processes.front();
  std::unique_ptr<HostProcess> host = from.host->Copy();
  if (host == nullptr) return false;
  if (with_disk) disk = original.disk.Clone();
  ShowSystemFiles("/tmp", this);
  Process& copy = processes.emplace_back(Process{.pid = from.pid,
                                                 .host = std::move(host),
                                                 .directory = disk.Find(FileSystem::kHome),
                                                 .open_files = from.open_files,
                                                 .dispositions = from.dispositions,
                                                 .program = from.program,
                                                 .name = from.name});
  FileCopies copies(wake, &tcp, with_disk ? this : nullptr);
  for (const FilePtr& file : from.files) copy.files.push_back(file ? copies.Of(*file) : nullptr);
  auto channel = copy.host->channels().begin();
  for (const Thread& thread : original.threads) {
    if (thread.process != &from || thread.ended()) continue;
    // Its file is not part of the copy, and neither success nor an error would be true.
    const bool syncs =
        thread.channel->number == SYS_fsync || thread.channel->number == SYS_fdatasync;
    if (syncs) (*channel)->number = SYS_pause;
    threads.push_back({&copy, *channel++, thread.exit_futex, thread.wait});
    std::optional<Thread::Wait>& wait = threads.back().wait;
    if (!wait) continue;
    wait->deadline = thread.yields() ? now() : kNever;
    wait->files.clear();
    wait->on_first_argument = false;
    wait->on_anything = true;
  }
  tickets = original.tickets;
  return true;
}

void Kernel::EndThreads(Process* process) {
  for (Thread& thread : threads) {
    if (thread.process != process) continue;
    thread.channel = nullptr;
    thread.wait.reset();
  }
}

void Kernel::End(Process* process, int wait_status) {
  if (process->host == nullptr) return;
  EndThreads(process);
  process->host = nullptr;
  process->wait_status = wait_status;
  process->timers.clear();
  for (int fd = 0; fd < std::ssize(process->files); ++fd) process->Close(fd);
  for (Process& other : processes) {
    if (other.pid == process->parent) NotifyParent(&other, process);
    if (other.parent != process->pid) continue;
    other.parent = 0;
    if (other.parent_death_signal != 0)
      Signal(&other, {other.parent_death_signal, SI_USER, process->pid});
  }
  wake();
}

// SOURCE: https://man7.org/linux/man-pages/man2/wait.2.html#NOTES
void Kernel::NotifyParent(Process* parent, Process* child) {
  const bool ignores = (parent->dispositions.ignored & BitOf(SIGCHLD)) != 0;
  if (!ignores) Signal(parent, SignalOfEnd(*child));
  if (ignores || parent->dispositions.wants_no_zombies) child->parent = 0;
}

void Kernel::EndAll() {
  for (Process& process : processes) End(&process, SIGKILL);
  threads.clear();
  processes.clear();
}

void Kernel::Signal(Process* process, const PendingSignal& signal) {
  if (process->host == nullptr) return;
  if (signal.number == SIGKILL) return End(process, SIGKILL);
  for (Thread& thread : threads) {
    if (thread.process == process && !thread.ended() && !thread.Blocks(signal.number))
      return Signal(&thread, signal);
  }
  Hold(&process->signals, signal);
}

void Kernel::Signal(Thread* thread, const PendingSignal& signal) {
  if (signal.number == SIGKILL) return End(thread->process, SIGKILL);
  if (thread->Blocks(signal.number)) return Hold(&thread->signals, signal);
  if (thread->process->dispositions.Discards(signal.number)) return;
  thread->signals.push_back(signal);
  wake();
}

// A blocked signal is kept even if it is ignored, and only real-time signals queue up.
void Kernel::Hold(std::deque<PendingSignal>* signals, const PendingSignal& signal) const {
  constexpr int kFirstRealTimeSignal = 32;
  if (signal.number >= kFirstRealTimeSignal ||
      std::ranges::count(*signals, signal.number, &PendingSignal::number) == 0) {
    signals->push_back(signal);
  }
  wake();
}

int Kernel::WakeSharedFutex(const Process& process, uint64_t address) {
  constexpr uint64_t kPageBytes = 4096;
  int woken = 0;
  for (Thread& thread : threads) {
    if (thread.process == &process || !thread.wait || !thread.wait->is_shared) continue;
    if (thread.wait->futex == 0 || (thread.wait->futex - address) % kPageBytes != 0) continue;
    thread.wait->futex = 0;
    ++woken;
    wake();
  }
  return woken;
}

int Kernel::WakeFutex(const Process& process, uint64_t address, int most) {
  std::map<uint64_t, Thread*> waiting;
  for (Thread& thread : threads) {
    if (thread.process == &process && thread.wait && thread.wait->futex == address) {
      waiting[thread.wait->ticket] = &thread;
    }
  }
  int woken = 0;
  for (const auto& [ticket, thread] : waiting) {
    if (woken >= most) break;
    thread->wait->futex = 0;
    ++woken;
    wake();
  }
  return woken;
}

}  // namespace gossamer::guest
