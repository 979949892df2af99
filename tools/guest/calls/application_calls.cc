// The system calls that only applications have.
#include <linux/capability.h>
#include <sys/syscall.h>
#include <sys/times.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "tools/guest/calls/call.h"
#include "tools/guest/kernel/system_files.h"

namespace gossamer::guest {
namespace {

// Libraries run these to describe the machine, and do without them in a minimal container.
constexpr std::string_view kOptionalPrograms[] = {
    "arp",      "cc",   "file", "gcc",      "getconf", "git",         "hostname",
    "ifconfig", "ip",   "ld",   "ldconfig", "ldd",     "lsb_release", "netstat",
    "objdump",  "stty", "tput", "uname",    "which"};

// Returns the name of the program that an execve starts, also through `sh -c`.
std::string ProgramOf(Call& call) {
  const auto argument = [&call](uint64_t i) {
    const auto address = call.Load<uint64_t>(call.Word(1) + i * sizeof(uint64_t));
    return address == 0 ? std::string() : call.LoadText(address);
  };
  std::filesystem::path path = call.LoadText(call.Word(0));
  if (path.filename() == "sh" && !argument(0).empty() && argument(1) == "-c") {
    const std::string script = argument(argument(2) == "--" ? 3 : 2);
    if (const auto words = SplitWords(script); !words.empty())
      path = absl::StrReplaceAll(std::string(words.front()), {{"'", ""}});
  }
  return path.filename();
}

Result ExecuteProgram(Call& call) {
  const std::string program = ProgramOf(call);
  const bool is_child = call.process.parent != 0;
  call.process.has_tried_exec = true;
  if (is_child && std::ranges::count(kOptionalPrograms, program) > 0) {
    call.kernel.ReportIgnored("subprocess " + program);
    return -ENOENT;
  }
  return call.Fail(
      {Failure::Kind::kUnsupported,
       absl::StrCat(is_child ? "it starts the subprocess " : "it executes ", Quoted(program),
                    "; an application has to be a single program, so start that one directly")});
}

template <size_t kArgument, class T>
Result StoreZero(Call& call) {
  if (call.Word(kArgument) != 0) call.Store(call.Word(kArgument), T{});
  return 0;
}

Result GetResolution(Call& call) {
  if (call.Word(1) != 0) call.Store(call.Word(1), timespec{0, 1});
  return 0;
}

Result GetTimes(Call& call) {
  constexpr int64_t kTickMs = 10;
  StoreZero<0, tms>(call);
  return (call.kernel.environment.NowOf(call.kernel.node).mono + Kernel::kUptime).us / 1000 /
         kTickMs;
}

Result GetCapabilities(Call& call) {
  const bool is_old = call.Load<uint32_t>(call.Word(0)) == _LINUX_CAPABILITY_VERSION_1;
  const size_t bytes = sizeof(__user_cap_data_struct) * (is_old ? 1 : 2);
  if (call.Word(1) != 0) call.StoreBytes(call.Word(1), std::string(bytes, '\0'));
  return 0;
}

Result GetAllIds(Call& call) {
  for (size_t i = 0; i < 3; ++i) call.Store(call.Word(i), kUser);
  return 0;
}

Result WithoutEffect(Call& call) {
  Missing(call);
  return 0;
}

Result NotSimulated(Call& call) {
  const std::string name(FindSystemCall(call.thread.channel->number)->name);
  return call.Fail({Failure::Kind::kUnsupported, "the system call " + name + " is not simulated"});
}

constexpr SystemCall kApplicationCalls[] = {
    {SYS_execve, "execve", ExecuteProgram},
    {SYS_clock_getres, "clock_getres", GetResolution},
    {SYS_times, "times", GetTimes},
    {SYS_capget, "capget", GetCapabilities},
    {SYS_getresuid, "getresuid", GetAllIds},
    {SYS_getresgid, "getresgid", GetAllIds},
    {SYS_getgroups, "getgroups", Always<0>},
    {SYS_getpgrp, "getpgrp", Always<1>},
    {SYS_getpgid, "getpgid", Always<1>},
    {SYS_getsid, "getsid", Always<1>},
    {SYS_getpriority, "getpriority", Always<20>},
    {SYS_sched_getscheduler, "sched_getscheduler", Always<0>},
    {SYS_sched_getparam, "sched_getparam", StoreZero<1, int>},
    {SYS_sched_get_priority_min, "sched_get_priority_min", Always<0>},
    {SYS_sched_get_priority_max, "sched_get_priority_max", Always<0>},
    {SYS_pkey_alloc, "pkey_alloc", Always<-ENOSPC>},  // as on a processor without the keys
    // These change nothing that a single process can see.
    {SYS_sched_setscheduler, "sched_setscheduler", Always<0>},
    {SYS_setsid, "setsid", Always<1>},
    {SYS_setpgid, "setpgid", Always<0>},
    {SYS_mlock, "mlock", Always<0>},
    {SYS_munlock, "munlock", Always<0>},
    {SYS_msync, "msync", Always<0>},
    // Files have no owners, times or attributes.
    {SYS_chown, "chown", WithoutEffect},
    {SYS_fchown, "fchown", WithoutEffect},
    {SYS_fchownat, "fchownat", WithoutEffect},
    {SYS_utimensat, "utimensat", WithoutEffect},
    {SYS_getxattr, "getxattr", Always<-ENODATA>},
    {SYS_lgetxattr, "lgetxattr", Always<-ENODATA>},
    {SYS_fgetxattr, "fgetxattr", Always<-ENODATA>},
    {SYS_listxattr, "listxattr", Always<0>},
    {SYS_llistxattr, "llistxattr", Always<0>},
    {SYS_flistxattr, "flistxattr", Always<0>},
    // A kernel may lack these, or a container forbid them.
    {SYS_epoll_pwait2, "epoll_pwait2", Missing},
    {SYS_faccessat2, "faccessat2", Missing},
    {SYS_fallocate, "fallocate", Missing},
    {SYS_get_mempolicy, "get_mempolicy", Missing},
    {SYS_inotify_init, "inotify_init", Missing},
    {SYS_inotify_init1, "inotify_init1", Missing},
    {SYS_io_uring_setup, "io_uring_setup", Missing},
    {SYS_mbind, "mbind", Missing},
    {SYS_membarrier, "membarrier", Missing},
    {SYS_memfd_create, "memfd_create", Missing},
    {SYS_mincore, "mincore", Missing},
    {SYS_openat2, "openat2", Missing},
    {SYS_perf_event_open, "perf_event_open", Missing},
    {SYS_pidfd_open, "pidfd_open", Missing},
    {SYS_recvmmsg, "recvmmsg", Missing},
    {SYS_renameat2, "renameat2", Missing},
    {SYS_splice, "splice", Missing},
    {SYS_timer_create, "timer_create", Missing},
    // These are here for their names.
    {SYS_chroot, "chroot", NotSimulated},
    {SYS_execveat, "execveat", NotSimulated},
    {SYS_mknodat, "mknodat", NotSimulated},
    {SYS_mq_open, "mq_open", NotSimulated},
    {SYS_msgget, "msgget", NotSimulated},
    {SYS_preadv, "preadv", NotSimulated},
    {SYS_ptrace, "ptrace", NotSimulated},
    {SYS_pwritev, "pwritev", NotSimulated},
    {SYS_rt_sigsuspend, "rt_sigsuspend", NotSimulated},
    {SYS_rt_sigtimedwait, "rt_sigtimedwait", NotSimulated},
    {SYS_semget, "semget", NotSimulated},
    {SYS_setgid, "setgid", NotSimulated},
    {SYS_setuid, "setuid", NotSimulated},
    {SYS_shmget, "shmget", NotSimulated},
    {SYS_signalfd4, "signalfd4", NotSimulated},
    {SYS_unshare, "unshare", NotSimulated},
    {SYS_waitid, "waitid", NotSimulated},
};

}  // namespace

std::span<const SystemCall> ApplicationCalls() { return kApplicationCalls; }

}  // namespace gossamer::guest
