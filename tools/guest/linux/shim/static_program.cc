// A statically linked program loads no shim. The shim is therefore started in its place, and does
// what the kernel does in execve.
#include <elf.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cstdint>
#include <span>

#include "tools/guest/linux/shim/shim.h"

namespace gossamer::guest {
namespace {

constexpr int64_t kPageBytes = 4096;

// The program finds its segments here, through AT_PHDR, unless it maps them itself.
Elf64_Phdr all_segments[64];

int64_t Checked(int64_t result) {
  constexpr int kCannotExecute = 126;
  if (result < 0) HostCall(SYS_exit_group, kCannotExecute);
  return result;
}

int64_t Signed(uint64_t value) { return static_cast<int64_t>(value); }

// Reserves the program's addresses. Returns what has to be added to those in the file.
int64_t Reserve(const Elf64_Ehdr& header, std::span<const Elf64_Phdr> segments) {
  int64_t begin = INT64_MAX;
  int64_t end = 0;
  for (const Elf64_Phdr& segment : segments) {
    if (segment.p_type != PT_LOAD) continue;
    begin = std::min(begin, Signed(segment.p_vaddr) & -kPageBytes);
    end = std::max(end, Signed(segment.p_vaddr + segment.p_memsz));
  }
  const int64_t fixed = header.e_type == ET_EXEC ? MAP_FIXED_NOREPLACE : 0;
  return Checked(HostCall(SYS_mmap, begin, end - begin, PROT_NONE,
                          MAP_PRIVATE | MAP_ANONYMOUS | fixed, -1)) -
         begin;
}

void Map(const Elf64_Phdr& segment, int64_t fd, int64_t base) {
  const int64_t address = base + Signed(segment.p_vaddr);
  const int64_t page = address & -kPageBytes;
  const int64_t file_end = address + Signed(segment.p_filesz);
  const int64_t protection = PROT_READ | ((segment.p_flags & PF_W) != 0 ? PROT_WRITE : 0) |
                             ((segment.p_flags & PF_X) != 0 ? PROT_EXEC : 0);
  Checked(HostCall(SYS_mprotect, page, address + Signed(segment.p_memsz) - page, protection));
  if (segment.p_filesz == 0) return;
  Checked(HostCall(SYS_mmap, page, file_end - page, protection, MAP_PRIVATE | MAP_FIXED, fd,
                   Signed(segment.p_offset) & -kPageBytes));
  if (segment.p_memsz == segment.p_filesz || (protection & PROT_WRITE) == 0) return;
  for (int64_t at = file_end; at % kPageBytes != 0; ++at) *PointerTo<volatile char>(at) = 0;
}

// The stack has argc, the arguments, null, the variables, null, and then pairs of words.
void SetAuxiliary(int64_t* stack, int64_t type, int64_t value) {
  int64_t* entry = stack + stack[0] + 2;
  while (*entry != 0) ++entry;
  for (++entry; entry[0] != AT_NULL; entry += 2) {
    if (entry[0] == type) entry[1] = value;
  }
}

}  // namespace

void RunStaticProgram(const char* path, int64_t* stack) {
  const int64_t fd = Checked(HostCall(SYS_open, AddressOf(path), O_RDONLY));
  Elf64_Ehdr header = {};
  Checked(HostCall(SYS_pread64, fd, AddressOf(&header), sizeof header));
  Checked(std::ssize(all_segments) - header.e_phnum);
  Checked(HostCall(SYS_pread64, fd, AddressOf(all_segments), sizeof all_segments,
                   Signed(header.e_phoff)));
  const std::span<const Elf64_Phdr> segments(all_segments, header.e_phnum);
  const int64_t base = Reserve(header, segments);
  SetAuxiliary(stack, AT_PHDR, AddressOf(all_segments));
  for (const Elf64_Phdr& segment : segments) {
    if (segment.p_type != PT_LOAD) continue;
    Map(segment, fd, base);
    if (const uint64_t offset = header.e_phoff - segment.p_offset; offset < segment.p_filesz)
      SetAuxiliary(stack, AT_PHDR, base + Signed(segment.p_vaddr + offset));
  }
  HostCall(SYS_close, fd);
  const int64_t entry = base + Signed(header.e_entry);
  SetAuxiliary(stack, AT_PHNUM, header.e_phnum);
  SetAuxiliary(stack, AT_ENTRY, entry);
  SetAuxiliary(stack, AT_BASE, 0);
  stack[1] = stack[0] - 1;
  asm volatile("mov %0, %%rsp; xor %%edx, %%edx; jmp *%1"
               :
               : "a"(stack + 1), "c"(entry)
               : "memory");
  __builtin_unreachable();
}

}  // namespace gossamer::guest
