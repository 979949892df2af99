#include "tools/guest/linux/host/wrappers.h"

#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstring>
#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tools/guest/linux/host/launch.h"

namespace gossamer::guest {
namespace {

constexpr unsigned kTimeoutS = 30;
constexpr std::string_view kLaunchers[] = {"sh",  "ash", "bash", "dash",  "ksh",
                                           "zsh", "env", "nice", "nohup", "timeout"};
// With these, version managers and start scripts find their program.
constexpr std::string_view kUtilities[] = {
    "[",        "awk",      "basename", "cat",     "cut",  "dirname", "echo",  "expr",
    "false",    "find",     "gawk",     "getconf", "grep", "head",    "id",    "ls",
    "mawk",     "printf",   "pwd",      "sed",     "sort", "tail",    "test",  "tr",
    "readlink", "realpath", "true",     "uniq",    "wc",   "uname",   "which", "xargs"};

constexpr uint32_t kForbiddenCalls[] = {SYS_socket, SYS_setsid, SYS_setpgid, SYS_kill};
constexpr uint32_t kChangingCalls[] = {SYS_creat,    SYS_openat2, SYS_truncate, SYS_unlink,
                                       SYS_unlinkat, SYS_rename,  SYS_renameat, SYS_renameat2,
                                       SYS_mkdir,    SYS_mkdirat, SYS_rmdir,    SYS_link,
                                       SYS_linkat,   SYS_symlink, SYS_symlinkat};

// The tracer gets the calls that may change a file.
std::vector<sock_filter> Filter() {
  std::vector<sock_filter> filter = {{BPF_LD | BPF_W | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)}};
  const auto add = [&filter](std::span<const uint32_t> numbers, uint32_t action) {
    for (const uint32_t number : numbers)
      filter.insert(filter.end(), {{BPF_JMP | BPF_JEQ, 0, 1, number}, {BPF_RET, 0, 0, action}});
  };
  constexpr uint32_t kOpeningCalls[] = {SYS_open, SYS_openat};
  add(kForbiddenCalls, SECCOMP_RET_ERRNO | EPERM);
  add(kChangingCalls, SECCOMP_RET_TRACE);
  add(kOpeningCalls, SECCOMP_RET_TRACE);
  filter.push_back({BPF_RET, 0, 0, SECCOMP_RET_ALLOW});
  return filter;
}

// The process leads a new group, and stops before it executes the command. Its exit code is errno.
pid_t StartTraced(Executable command) {
  std::vector<sock_filter> filter = Filter();
  const sock_fprog program = {static_cast<uint16_t>(filter.size()), filter.data()};
  const std::vector<char*> argv = PointersTo(&command.arguments);
  const std::vector<char*> envp = PointersTo(&command.environment);
  const pid_t pid = fork();
  if (pid != 0) return pid;
  const int null = open("/dev/null", O_RDWR);
  for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) dup2(null, fd);
  close_range(STDERR_FILENO + 1, ~0U, 0);
  alarm(kTimeoutS);
  if (setpgid(0, 0) == 0 && prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 &&
      prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
      prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0 &&
      ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) == 0 && raise(SIGSTOP) == 0) {
    // As a shell does, it gives a script without `#!` to sh.
    execvpe(command.path.c_str(), argv.data(), envp.data());
  }
  _exit(errno);
}

pid_t Await(pid_t which, int* status) {
  for (;;) {
    const pid_t pid = waitpid(which, status, __WALL);
    if (pid >= 0 || errno != EINTR) return pid;
  }
}

// Says whether the call at which the process has stopped would change a file.
bool ChangesFile(pid_t pid) {
  user_regs_struct registers = {};
  if (ptrace(PTRACE_GETREGS, pid, nullptr, &registers) != 0) return true;
  const bool is_openat = registers.orig_rax == SYS_openat;
  if (!is_openat && registers.orig_rax != SYS_open) return true;
  if (((is_openat ? registers.rdx : registers.rsi) & (O_ACCMODE | O_CREAT | O_TRUNC)) == 0)
    return false;
  int64_t words[3] = {};
  for (size_t i = 0; i < 2; ++i) {
    const uint64_t address = (is_openat ? registers.rsi : registers.rdi) + i * sizeof(int64_t);
    words[i] = ptrace(PTRACE_PEEKDATA, pid, address, nullptr);
  }
  const std::string_view path = reinterpret_cast<const char*>(words);
  return path != "/dev/null" && path != "/dev/tty" && path != "/dev/stdout" &&
         path != "/dev/stderr";
}

absl::Status Refuse(const Executable& command, const std::string& why) {
  return absl::InvalidArgumentError(absl::StrCat(
      command.path, " ", why, "; pass the program itself, or a script that starts it"));
}

// Returns the program that the process has just executed.
Executable ProgramOf(pid_t pid) {
  Executable found = ExecutableOf(pid);
  std::error_code error;
  found.directory = std::filesystem::read_symlink(absl::StrCat("/proc/", pid, "/cwd"), error);
  std::erase_if(found.environment, [](std::string_view variable) {
    const std::string_view set = NameOfVariable(variable);
    return set == "OLDPWD" || set == "SHLVL" || set == "_";
  });
  return found;
}

bool IsOneOf(std::span<const std::string_view> names, const Executable& program) {
  const std::filesystem::path path =
      program.arguments.empty() ? program.path : program.arguments[0];
  return std::ranges::count(names, path.filename().string()) > 0;
}

absl::Status Ended(const Executable& command, bool was_executed, int status) {
  if (WIFSIGNALED(status))
    return Refuse(command, WTERMSIG(status) == SIGALRM ? "does not end" : "has crashed");
  const int code = WEXITSTATUS(status);
  constexpr int kNotFound = 127;
  if (was_executed && code != kNotFound)
    return Refuse(command, absl::StrCat("exits with code ", code, " and starts no program"));
  const bool is_missing = was_executed || code == ENOENT;
  return absl::InvalidArgumentError(absl::StrCat(
      command.path, ": ",
      is_missing ? "its interpreter, or a program that it starts, was not found" : strerror(code)));
}

absl::StatusOr<Executable> Trace(const Executable& command, pid_t first) {
  std::optional<Executable> wrapper;  // the last program of the first process
  int children = 0;                   // that have not ended
  int status = 0;
  for (pid_t pid = 0; (pid = Await(-first, &status)) > 0;) {
    if (!WIFSTOPPED(status)) {
      if (pid == first) break;
      --children;
      continue;
    }
    const int event = status >> 16;
    if (event == PTRACE_EVENT_SECCOMP && wrapper && ChangesFile(pid)) return *std::move(wrapper);
    children +=
        event == PTRACE_EVENT_FORK || event == PTRACE_EVENT_VFORK || event == PTRACE_EVENT_CLONE
            ? 1
            : 0;
    if (event == PTRACE_EVENT_EXEC) {
      // A child in the background may be about to start a program.
      if (pid == first && wrapper && children > 0) return *std::move(wrapper);
      Executable program = ProgramOf(pid);
      const bool launches = IsOneOf(kLaunchers, program);
      if (pid == first) wrapper = program;
      if (!launches && (pid == first || !IsOneOf(kUtilities, program))) return *std::move(wrapper);
    }
    const intptr_t signal = WSTOPSIG(status);
    ptrace(PTRACE_CONT, pid, nullptr, event != 0 || signal == SIGSTOP ? 0 : signal);
  }
  return Ended(command, wrapper.has_value(), status);
}

}  // namespace

absl::StatusOr<Executable> FollowWrappers(const Executable& command) {
  constexpr intptr_t kOptions = PTRACE_O_EXITKILL | PTRACE_O_TRACEEXEC | PTRACE_O_TRACESECCOMP |
                                PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACECLONE;
  const pid_t pid = StartTraced(command);
  int status = 0;
  absl::StatusOr<Executable> found = absl::UnavailableError(
      absl::StrCat("cannot start ", command.path, ": cannot trace it (ptrace, seccomp)"));
  if (pid < 0 || Await(pid, &status) != pid || !WIFSTOPPED(status)) return found;
  if (ptrace(PTRACE_SETOPTIONS, pid, nullptr, kOptions) == 0 &&
      ptrace(PTRACE_CONT, pid, nullptr, nullptr) == 0) {
    found = Trace(command, pid);
  }
  kill(-pid, SIGKILL);
  while (Await(-pid, &status) > 0) {
  }
  return found;
}

}  // namespace gossamer::guest
