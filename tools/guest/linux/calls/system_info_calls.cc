// The system calls that describe the machine. Every machine has one core and 16 GiB, its code takes
// no time, and its processes belong to one ordinary user.
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include <algorithm>
#include <csignal>
#include <utility>

#include "absl/strings/str_cat.h"
#include "tools/guest/linux/calls/call.h"
#include "tools/guest/linux/kernel/devices.h"
#include "tools/guest/linux/kernel/system_files.h"

namespace gossamer::guest {
namespace {

Result GetRandom(Call& call) {
  constexpr size_t kMostBytes = size_t{1} << 20;
  const std::string bytes = RandomBytes(std::min(call.Word(1), kMostBytes), &call.kernel.entropy);
  call.StoreBytes(call.Word(0), bytes);
  return std::ssize(bytes);
}

Result GetName(Call& call) {
  utsname name = {"Linux", "", "6.5.0", "#1", "x86_64", ""};
  std::ranges::copy(kMachineName, name.nodename);
  call.Store(call.Word(0), name);
  return 0;
}

Result GetMemory(Call& call) {
  struct sysinfo info = {};
  info.totalram = info.freeram = uint64_t{16} << 30;
  info.mem_unit = 1;
  call.Store(call.Word(0), info);
  return 0;
}

Result GetUsage(Call& call) {
  call.Store(call.Word(1), rusage{});
  return 0;
}

Result GetAffinity(Call& call) {
  if (call.Word(1) < sizeof(uint64_t)) return -EINVAL;
  call.Store(call.Word(2), uint64_t{1});
  return sizeof(uint64_t);
}

Result GetCore(Call& call) {
  for (const uint64_t address : {call.Word(0), call.Word(1)}) {
    if (address != 0) call.Store(address, uint32_t{0});
  }
  return 0;
}

Result ChangeLimit(Call& call, int resource, uint64_t new_address, uint64_t old_address) {
  rlimit old = {RLIM_INFINITY, RLIM_INFINITY};
  if (resource == RLIMIT_NOFILE) old = call.process.open_files;
  if (resource == RLIMIT_STACK) old = {8 << 20, 8 << 20};
  if (resource == RLIMIT_CORE) old = {0, 0};
  if (new_address != 0) {
    const auto wanted = call.Load<rlimit>(new_address);
    if (wanted.rlim_cur > wanted.rlim_max) return -EINVAL;
    if (wanted.rlim_max > old.rlim_max) return -EPERM;
    if (resource == RLIMIT_NOFILE) {
      call.process.open_files = wanted;
    } else if (wanted.rlim_cur != old.rlim_cur) {
      return call.Ignored(absl::StrCat("to change limit ", resource), 0);
    }
  }
  if (old_address != 0) call.Store(old_address, old);
  return 0;
}

// The name of the first thread is that of its process.
Result AccessName(Call& call) {
  const bool is_first = call.thread.channel == call.process.host->first_channel();
  std::string& own = is_first ? call.process.name : call.thread.name;
  if (call.Int(0) == PR_SET_NAME) {
    own = call.LoadText(call.Word(1), Process::kLongestName).substr(0, Process::kLongestName);
    return 0;
  }
  std::string name = own.empty() ? call.process.name : own;
  name.resize(Process::kLongestName + 1);
  call.StoreBytes(call.Word(1), name);
  return 0;
}

Result ControlProcess(Call& call) {
  switch (call.Int(0)) {
    case PR_SET_NAME:
    case PR_GET_NAME:
      return AccessName(call);
    // The names of mappings and huge pages change nothing that a guest can see.
    case PR_SET_VMA:
    case PR_SET_THP_DISABLE:
      return 0;
    case PR_SET_PDEATHSIG:
      if (call.Word(1) >= NSIG) return -EINVAL;
      call.process.parent_death_signal = call.Int(1);
      return 0;
    // The filter that traps a guest's calls is not the guest's own.
    case PR_GET_SECCOMP:
      return 0;
    // This is how a kernel without capabilities answers.
    case PR_CAPBSET_READ:
      return -EINVAL;
    default:
      return call.Ignored(absl::StrCat("with option ", call.Int(0)), -EINVAL);
  }
}

Result SetFileMask(Call& call) {
  return std::exchange(call.process.umask, static_cast<mode_t>(call.Int(0) & 0777));
}

constexpr SystemCall kSystemInfoCalls[] = {
    {SYS_getrandom, "getrandom", GetRandom},
    {SYS_uname, "uname", GetName},
    {SYS_sysinfo, "sysinfo", GetMemory},
    {SYS_getrusage, "getrusage", GetUsage},
    {SYS_sched_getaffinity, "sched_getaffinity", GetAffinity},
    {SYS_getcpu, "getcpu", GetCore},
    {SYS_prlimit64, "prlimit64",
     [](Call& c) { return ChangeLimit(c, c.Int(1), c.Word(2), c.Word(3)); }},
    {SYS_getrlimit, "getrlimit", [](Call& c) { return ChangeLimit(c, c.Int(0), 0, c.Word(1)); }},
    {SYS_setrlimit, "setrlimit", [](Call& c) { return ChangeLimit(c, c.Int(0), c.Word(1), 0); }},
    {SYS_prctl, "prctl", ControlProcess},
    {SYS_umask, "umask", SetFileMask},
    {SYS_getuid, "getuid", Always<kUser>},
    {SYS_geteuid, "geteuid", Always<kUser>},
    {SYS_getgid, "getgid", Always<kUser>},
    {SYS_getegid, "getegid", Always<kUser>},
    // One thread runs at a time, until it blocks, so these have no effect.
    {SYS_sched_setaffinity, "sched_setaffinity", Always<0>},
    {SYS_setpriority, "setpriority", Always<0>},
};

}  // namespace

std::span<const SystemCall> SystemInfoCalls() { return kSystemInfoCalls; }

}  // namespace gossamer::guest
