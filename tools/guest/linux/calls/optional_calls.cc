// The system calls that have a fixed result or no effect, and the names of some that are missing.
#include <linux/capability.h>
#include <sys/syscall.h>
#include <sys/times.h>

#include <string>

#include "tools/guest/linux/calls/call.h"
#include "tools/guest/linux/calls/paths.h"
#include "tools/guest/linux/kernel/devices.h"
#include "tools/guest/linux/kernel/system_files.h"

namespace gossamer::guest {
namespace {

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

// An ordinary user can only keep the IDs that it has.
template <size_t kArguments>
Result SetIds(Call& call) {
  for (size_t i = 0; i < kArguments; ++i) {
    if (call.Int(i) != -1 && call.Word(i) != kUser) return -EPERM;
  }
  return 0;
}

Result WithoutEffect(Call& call) { return call.Ignored("", 0); }

// Each watch gets its own ID, and none ever reports a change.
Result AddWatch(Call& call) {
  if (call.kernel.disk.Find(PathIn(call, 1)) == nullptr) return -ENOENT;
  WithoutEffect(call);
  return ++call.kernel.watches;
}

constexpr int64_t kFchmodat2 = 452;  // older headers lack it

constexpr SystemCall kOptionalCalls[] = {
    {SYS_clock_getres, "clock_getres", GetResolution},
    {SYS_times, "times", GetTimes},
    {SYS_capget, "capget", GetCapabilities},
    {SYS_getresuid, "getresuid", GetAllIds},
    {SYS_getresgid, "getresgid", GetAllIds},
    {SYS_getgroups, "getgroups", Always<0>},
    {SYS_getpriority, "getpriority", Always<20>},
    {SYS_sched_getscheduler, "sched_getscheduler", Always<0>},
    {SYS_sched_getparam, "sched_getparam", StoreZero<1, int>},
    {SYS_sched_get_priority_min, "sched_get_priority_min", Always<0>},
    {SYS_sched_get_priority_max, "sched_get_priority_max", Always<0>},
    {SYS_pkey_alloc, "pkey_alloc", Always<-ENOSPC>},  // as on a processor without the keys
    // These change nothing that a program can see.
    {SYS_sched_setscheduler, "sched_setscheduler", Always<0>},
    {SYS_mlock, "mlock", Always<0>},
    {SYS_munlock, "munlock", Always<0>},
    {SYS_msync, "msync", Always<0>},
    {SYS_setuid, "setuid", SetIds<1>},
    {SYS_setgid, "setgid", SetIds<1>},
    {SYS_setreuid, "setreuid", SetIds<2>},
    {SYS_setregid, "setregid", SetIds<2>},
    {SYS_setresuid, "setresuid", SetIds<3>},
    {SYS_setresgid, "setresgid", SetIds<3>},
    {SYS_setgroups, "setgroups", Always<-EPERM>},
    {SYS_inotify_init, "inotify_init",
     [](Call& c) -> Result { return c.Open(NewSilentFile(), 0); }},
    {SYS_inotify_init1, "inotify_init1",
     [](Call& c) -> Result { return c.Open(NewSilentFile(), c.Int(0)); }},
    {SYS_inotify_add_watch, "inotify_add_watch", AddWatch},
    {SYS_inotify_rm_watch, "inotify_rm_watch", Always<0>},
    // Files have no owners or extended attributes.
    {SYS_lchown, "lchown", WithoutEffect},
    {SYS_setxattr, "setxattr", Always<-EOPNOTSUPP>},
    {SYS_lsetxattr, "lsetxattr", Always<-EOPNOTSUPP>},
    {SYS_fsetxattr, "fsetxattr", Always<-EOPNOTSUPP>},
    {SYS_chown, "chown", WithoutEffect},
    {SYS_fchown, "fchown", WithoutEffect},
    {SYS_fchownat, "fchownat", WithoutEffect},
    {SYS_getxattr, "getxattr", Always<-ENODATA>},
    {SYS_lgetxattr, "lgetxattr", Always<-ENODATA>},
    {SYS_fgetxattr, "fgetxattr", Always<-ENODATA>},
    {SYS_listxattr, "listxattr", Always<0>},
    {SYS_llistxattr, "llistxattr", Always<0>},
    {SYS_flistxattr, "flistxattr", Always<0>},
    // Go falls back to read and write only after the error of a file that cannot be spliced.
    {SYS_splice, "splice", [](Call& c) { return c.Ignored("", -EINVAL); }},
    // A call without a row is missing too, but the report has only its number.
    {SYS_chroot, "chroot", Missing},
    {SYS_epoll_pwait2, "epoll_pwait2", Missing},
    {SYS_execveat, "execveat", Missing},
    {kFchmodat2, "fchmodat2", Missing},
    {SYS_get_mempolicy, "get_mempolicy", Missing},
    {SYS_io_setup, "io_setup", Missing},
    {SYS_io_uring_setup, "io_uring_setup", Missing},
    {SYS_ioprio_get, "ioprio_get", Missing},
    {SYS_ioprio_set, "ioprio_set", Missing},
    {SYS_mbind, "mbind", Missing},
    {SYS_membarrier, "membarrier", Missing},
    {SYS_memfd_create, "memfd_create", Missing},
    {SYS_mincore, "mincore", Missing},
    {SYS_mlock2, "mlock2", Missing},
    {SYS_mlockall, "mlockall", Missing},
    {SYS_mq_open, "mq_open", Missing},
    {SYS_msgget, "msgget", Missing},
    {SYS_munlockall, "munlockall", Missing},
    {SYS_openat2, "openat2", Missing},
    {SYS_perf_event_open, "perf_event_open", Missing},
    {SYS_pidfd_open, "pidfd_open", Missing},
    {SYS_preadv2, "preadv2", Missing},
    {SYS_ptrace, "ptrace", Missing},
    {SYS_pwritev2, "pwritev2", Missing},
    {SYS_readahead, "readahead", Missing},
    {SYS_recvmmsg, "recvmmsg", Missing},
    {SYS_renameat2, "renameat2", Missing},
    {SYS_sched_getattr, "sched_getattr", Missing},
    {SYS_sched_setattr, "sched_setattr", Missing},
    {SYS_seccomp, "seccomp", Missing},
    {SYS_semget, "semget", Missing},
    {SYS_set_mempolicy, "set_mempolicy", Missing},
    {SYS_shmget, "shmget", Missing},
    {SYS_signalfd4, "signalfd4", Missing},
    {SYS_tee, "tee", Missing},
    {SYS_unshare, "unshare", Missing},
    {SYS_userfaultfd, "userfaultfd", Missing},
    {SYS_vmsplice, "vmsplice", Missing},
};

}  // namespace

std::span<const SystemCall> OptionalCalls() { return kOptionalCalls; }

}  // namespace gossamer::guest
