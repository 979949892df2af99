// The seccomp filter of a guest.
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <cstddef>
#include <cstdint>
#include <iterator>

#include "tools/guest/linux/shim/shim.h"

namespace gossamer::guest {

bool InstallFilter(int64_t host_call, bool traps_gettid) {
  constexpr int kAllowed[] = {SYS_rt_sigreturn, SYS_munmap,  SYS_mremap,
                              SYS_mprotect,     SYS_madvise, SYS_brk,
                              SYS_sigaltstack,  SYS_gettid,  SYS_set_robust_list};
  constexpr uint32_t kPointer = offsetof(seccomp_data, instruction_pointer);
  sock_filter filter[16 + 2 * std::size(kAllowed)];
  uint16_t size = 0;
  const auto load = [&](uint32_t offset) {
    filter[size++] = {BPF_LD | BPF_W | BPF_ABS, 0, 0, offset};
  };
  const auto skip_unless = [&](uint16_t test, int64_t value, uint8_t instructions) {
    filter[size++] = {static_cast<uint16_t>(BPF_JMP | test), 0, instructions,
                      static_cast<uint32_t>(value)};
  };
  const auto end_with = [&](uint32_t action) { filter[size++] = {BPF_RET, 0, 0, action}; };
  load(kPointer + 4);
  skip_unless(BPF_JEQ, host_call >> 32, 3);
  load(kPointer);
  skip_unless(BPF_JEQ, host_call, 1);
  end_with(SECCOMP_RET_ALLOW);
  load(offsetof(seccomp_data, nr));
  for (const int number : kAllowed) {
    if (number == SYS_gettid && traps_gettid) continue;
    skip_unless(BPF_JEQ, number, 1);
    end_with(SECCOMP_RET_ALLOW);
  }
  skip_unless(BPF_JEQ, SYS_mmap, 3);
  load(offsetof(seccomp_data, args[3]));
  skip_unless(BPF_JSET, MAP_ANONYMOUS, 1);
  end_with(SECCOMP_RET_ALLOW);
  end_with(SECCOMP_RET_TRAP);
  const sock_fprog program = {size, filter};
  return HostCall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, AddressOf(&program)) == 0;
}

}  // namespace gossamer::guest
