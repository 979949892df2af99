// The shim's side of Breakpoints. Like the rest of the shim, it does not call the C library.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_SHIM_BREAKPOINTS_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_SHIM_BREAKPOINTS_H_

#include <sys/mman.h>
#include <sys/syscall.h>
#include <ucontext.h>

#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>

#include "tools/guest/linux/shim/channel.h"
#include "tools/guest/linux/shim/shim.h"

namespace gossamer::guest {

// Returns false if the program's code cannot be made writable.
inline bool SetBreakpoints(Breakpoints* breakpoints) {
  constexpr uint8_t kInt3 = 0xcc;
  constexpr int64_t kPageBytes = 4096;
  int64_t writable_page = 0;
  for (Breakpoints::Instruction& one : std::span(breakpoints->all, breakpoints->count)) {
    const auto address = static_cast<int64_t>(one.address);
    const int64_t page = address & -kPageBytes;
    if (std::exchange(writable_page, page) != page &&
        HostCall(SYS_mprotect, page, kPageBytes, PROT_READ | PROT_WRITE | PROT_EXEC) != 0)
      return false;
    one.first_byte = std::exchange(*PointerTo<uint8_t>(address), kInt3);
  }
  return true;
}

// For the SIGTRAP of an int3. If it is one of the breakpoints, it has the thread execute the
// original instruction, and returns true.
inline bool PassBreakpoint(Breakpoints* breakpoints, ucontext_t* context) {
  greg_t& next = context->uc_mcontext.gregs[REG_RIP];
  const auto address = static_cast<uint64_t>(next - 1);
  const std::span all(breakpoints->all, breakpoints->count);
  const auto found = std::ranges::lower_bound(all, address, {}, &Breakpoints::Instruction::address);
  if (found == all.end() || found->address != address) return false;
  found->hit = true;
  *PointerTo<uint8_t>(--next) = found->first_byte;
  return true;
}

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_SHIM_BREAKPOINTS_H_
