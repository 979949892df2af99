#include "tools/guest/kernel/kernel.h"

#include <sys/syscall.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "tools/guest/kernel/file_copies.h"
#include "tools/guest/kernel/system_files.h"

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

bool Thread::has_signal() const {
  return !std::ranges::all_of(signals, [this](int signal) { return Blocks(signal); });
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

void Kernel::PrepareFor(const Executable& application) {
  is_application = tcp.of_application = true;
  disk.ShowHostFiles();
  InstallSystemFiles(application, last_pid_ + 1, environment.IpOf(node), &disk);
}

void Kernel::ReportIgnored(const std::string& what) {
  if (is_application && ignored_.insert(what).second) environment.OnIgnoredCall(node, what);
}

Process& Kernel::AddProcess(Process process) {
  Process& added = processes.emplace_back(std::move(process));
  added.pid = ++last_pid_;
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
  Process& copy = processes.emplace_back(
      Process{.pid = from.pid, .host = std::move(host), .open_files = from.open_files});
  if (with_disk) disk = original.disk.Clone();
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

void Kernel::End(Process* process, int wait_status) {
  if (process->host == nullptr) return;
  for (Thread& thread : threads) {
    if (thread.process != process) continue;
    thread.channel = nullptr;
    thread.wait.reset();
  }
  process->host = nullptr;
  process->wait_status = wait_status;
  for (FilePtr& file : process->files) file = nullptr;
  const auto parent = std::ranges::find(processes, process->parent, &Process::pid);
  if (parent != processes.end()) Signal(&*parent, SIGCHLD);
  wake();
}

void Kernel::EndAll() {
  for (Process& process : processes) End(&process, SIGKILL);
  threads.clear();
  processes.clear();
}

void Kernel::Signal(Process* process, int signal) {
  if (signal == SIGKILL) return End(process, signal);
  Thread* chosen = nullptr;
  for (Thread& thread : threads) {
    if (thread.process != process || thread.ended()) continue;
    if (!thread.Blocks(signal)) return Signal(&thread, signal);
    if (chosen == nullptr) chosen = &thread;
  }
  if (chosen != nullptr) Signal(chosen, signal);
}

void Kernel::Signal(Thread* thread, int signal) const {
  if ((thread->process->ignored_signals & BitOf(signal)) != 0) return;
  thread->signals.push_back(signal);
  wake();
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
