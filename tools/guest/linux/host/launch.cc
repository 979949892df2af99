#include "tools/guest/linux/host/launch.h"

#include <elf.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstring>
#include <iterator>
#include <map>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "core/base/hash.h"
#include "tools/guest/linux/shim/channel.h"

// The shim is part of the program, so that no file has to be found or to match its version.
asm(".section .rodata\n"
    "gossamer_shim_begin: .incbin \"" GOSSAMER_SHIM_PATH
    "\"\n"
    "gossamer_shim_end:\n"
    ".previous\n");
extern "C" [[gnu::visibility("hidden")]] const char gossamer_shim_begin[], gossamer_shim_end[];

namespace gossamer::guest {
namespace {

// The leak checker needs ptrace, and the symbolizer another process.
constexpr char kAsanOptions[] =
    "ASAN_OPTIONS=verify_asan_link_order=0:detect_leaks=0:symbolize=0:abort_on_error=1";

// It runs the shim in place of a static program. The x86-64 ABI of Linux fixes its path.
constexpr char kLoader[] = "/lib64/ld-linux-x86-64.so.2";

constexpr char kPersonalityStep[] =
    "turn off address randomization (personality); in Docker, use --security-opt "
    "seccomp=unconfined";
// The child's exit code is the index of the step that failed.
constexpr const char* kSteps[] = {"prepare its descriptors",  "set its limits",    kPersonalityStep,
                                  "install a seccomp filter", "trace it (ptrace)", "execute it"};

std::string ShimPath() { return absl::StrCat("/proc/self/fd/", kShimFd); }

std::vector<std::string> VariablesOf(const Executable& executable) {
  // Restartable sequences would show the guest on which core it runs.
  constexpr char kTunables[] = "GLIBC_TUNABLES=glibc.pthread.rseq=0";
  const std::string preload = "LD_PRELOAD=" + ShimPath();
  std::vector<std::string> variables = executable.environment;
  if (!executable.is_static) variables.push_back(preload);
  if (!executable.is_application) {
    variables.insert(variables.end(),
                     {"TZ=UTC0", kTunables, kAsanOptions,
                      "UBSAN_OPTIONS=halt_on_error=1:abort_on_error=1:symbolize=0"});
    return variables;
  }
  variables.insert(variables.end(), {kTunables, kAsanOptions});
  std::map<std::string_view, std::string> last;
  for (const std::string& variable : variables) last[NameOfVariable(variable)] = variable;
  std::vector<std::string> unique;
  for (const auto& [name, variable] : last) unique.push_back(variable);
  return unique;
}

bool PrepareDescriptors(int channels_fd, int shim_fd, const std::string& directory) {
  // Either may have the number that the other needs.
  channels_fd = fcntl(channels_fd, F_DUPFD, kShimFd + 1);
  shim_fd = fcntl(shim_fd, F_DUPFD, kShimFd + 1);
  const int null = open("/dev/null", O_RDWR);
  for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) dup2(null, fd);
  if (dup2(channels_fd, kChannelsFd) < 0 || dup2(shim_fd, kShimFd) < 0) return false;
  close_range(kShimFd + 1, ~0U, 0);
  return chdir(directory.empty() ? "/" : directory.c_str()) == 0;
}

// The stack's limit decides where libraries are mapped.
bool SetLimits() {
  constexpr rlimit kNoCore = {0, 0};
  constexpr rlimit kStack = {8 << 20, 8 << 20};
  sigset_t none;
  sigemptyset(&none);
  for (int signal = 1; signal < NSIG; ++signal) std::signal(signal, SIG_DFL);
  // With Yama, a debugger that the simulator starts could not attach otherwise.
  prctl(PR_SET_PTRACER, getppid());
  // The terminal's Ctrl-C is for the simulator alone.
  return setpgid(0, 0) == 0 && sigprocmask(SIG_SETMASK, &none, nullptr) == 0 &&
         setrlimit(RLIMIT_CORE, &kNoCore) == 0 && setrlimit(RLIMIT_STACK, &kStack) == 0 &&
         prctl(PR_SET_PDEATHSIG, SIGKILL) == 0;
}

// Even a program that never loads the shim gets no real socket. The trap of the shim takes
// precedence.
bool ForbidSockets() {
  sock_filter filter[] = {{BPF_LD | BPF_W | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)},
                          {BPF_JMP | BPF_JEQ, 0, 1, SYS_socket},
                          {BPF_RET, 0, 0, SECCOMP_RET_ERRNO | EPERM},
                          {BPF_RET, 0, 0, SECCOMP_RET_ALLOW}};
  const sock_fprog program = {std::size(filter), filter};
  return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
         prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
}

// The process has stopped before its first instruction. Without the vDSO, clocks are system calls.
bool PatchAuxiliaryVector(pid_t pid, size_t variables, uint64_t seed) {
  constexpr uint64_t kWord = sizeof(uint64_t);
  user_regs_struct registers = {};
  if (ptrace(PTRACE_GETREGS, pid, nullptr, &registers) != 0) return false;
  const auto peek = [pid](uint64_t address) {
    return static_cast<uint64_t>(ptrace(PTRACE_PEEKDATA, pid, address, nullptr));
  };
  // The stack has argc, the arguments, null, the variables, null, and then pairs of words.
  uint64_t entry = registers.rsp + kWord * (peek(registers.rsp) + variables + 3);
  for (errno = 0; peek(entry) != AT_NULL && errno == 0; entry += 2 * kWord) {
    if (peek(entry) == AT_SYSINFO_EHDR) ptrace(PTRACE_POKEDATA, pid, entry, uint64_t{AT_IGNORE});
    // For a program with capabilities, the loader would ignore the shim.
    if (peek(entry) == AT_SECURE && peek(entry + kWord) != 0) return false;
    if (peek(entry) != AT_RANDOM) continue;
    for (const uint64_t offset : {uint64_t{0}, kWord}) {
      ptrace(PTRACE_POKEDATA, pid, peek(entry + kWord) + offset, CombineHash(seed, offset));
    }
  }
  return errno == 0 && ptrace(PTRACE_DETACH, pid, nullptr, nullptr) == 0;
}

absl::Status Refused(const Executable& executable, const char* step) {
  return absl::UnavailableError(absl::StrCat("cannot start ", executable.path, ": cannot ", step));
}

}  // namespace

std::vector<char*> PointersTo(std::vector<std::string>* texts) {
  std::vector<char*> pointers;
  for (std::string& text : *texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  return pointers;
}

int OpenShim() {
  const int fd = memfd_create("gossamer-shim", MFD_CLOEXEC);
  const ssize_t bytes = reinterpret_cast<intptr_t>(gossamer_shim_end) -
                        reinterpret_cast<intptr_t>(gossamer_shim_begin);
  if (write(fd, gossamer_shim_begin, static_cast<size_t>(bytes)) == bytes) return fd;
  close(fd);
  return -1;
}

absl::StatusOr<pid_t> LaunchWithShim(const Executable& executable,
                                     std::span<const std::string> arguments, int channels_fd,
                                     uint64_t seed) {
  std::vector<std::string> all_arguments = executable.arguments;
  all_arguments.insert(all_arguments.end(), arguments.begin(), arguments.end());
  all_arguments.insert(all_arguments.end(), executable.last_arguments.begin(),
                       executable.last_arguments.end());
  if (executable.is_static) all_arguments.insert(all_arguments.begin(), {kLoader, ShimPath()});
  const char* const path = executable.is_static ? kLoader : executable.path.c_str();
  std::vector<std::string> variables = VariablesOf(executable);
  const std::vector<char*> argv = PointersTo(&all_arguments);
  const std::vector<char*> envp = PointersTo(&variables);

  const int shim_fd = OpenShim();
  if (shim_fd < 0) return Refused(executable, "create a file in memory");
  const absl::Cleanup close_shim = [shim_fd] { close(shim_fd); };
  const pid_t pid = fork();
  if (pid == 0) {
    if (!PrepareDescriptors(channels_fd, shim_fd, executable.directory)) _exit(0);
    if (!SetLimits()) _exit(1);
    if (personality(ADDR_NO_RANDOMIZE) < 0) _exit(2);
    if (!ForbidSockets()) _exit(3);
    if (ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) != 0) _exit(4);
    execve(path, argv.data(), envp.data());
    _exit(5);
  }
  if (pid < 0) return Refused(executable, "create a process");
  int status = 0;
  while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  if (!WIFSTOPPED(status)) {
    const size_t step = WIFEXITED(status) ? WEXITSTATUS(status) : std::size(kSteps) - 1;
    return Refused(executable, kSteps[step]);
  }
  if (PatchAuxiliaryVector(pid, variables.size(), seed)) return pid;
  kill(pid, SIGKILL);
  waitpid(pid, nullptr, 0);
  return Refused(executable, "change its memory (ptrace), or it is privileged");
}

}  // namespace gossamer::guest
