#include "tools/gossamer_sim/run/huge_pages.h"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

namespace gossamer::tool {
namespace {

// MADV_COLLAPSE, which the headers of glibc 2.36 lack.
// SOURCE: https://man7.org/linux/man-pages/man2/madvise.2.html
constexpr int kCollapse = 25;
// Smaller processes gain nothing.
constexpr size_t kLeastBytes = size_t{96} << 20;
// A larger mapping is address space that a sanitizer has reserved.
constexpr uintptr_t kMostMappingBytes = uintptr_t{16} << 30;

size_t ResidentBytes() {
  size_t total_pages = 0;
  size_t resident_pages = 0;
  std::ifstream("/proc/self/statm") >> total_pages >> resident_pages;
  return resident_pages * static_cast<size_t>(::sysconf(_SC_PAGESIZE));
}

// Returns 0 if huge pages are turned off, which MADV_COLLAPSE would override.
size_t HugePageBytes() {
  const std::string folder = "/sys/kernel/mm/transparent_hugepage/";
  std::string modes;
  std::getline(std::ifstream(folder + "enabled"), modes);
  size_t bytes = 0;
  if (modes.find("[never]") == std::string::npos) std::ifstream(folder + "hpage_pmd_size") >> bytes;
  return bytes;
}

// A huge page with unused parts would take more memory than its small ones.
void CollapseIfUsed(uintptr_t address, size_t bytes) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel has named the address.
  void* const start = reinterpret_cast<void*>(address);
  std::vector<unsigned char> pages(bytes / static_cast<size_t>(::sysconf(_SC_PAGESIZE)));
  if (::mincore(start, bytes, pages.data()) != 0) return;
  const auto unused =
      std::ranges::count_if(pages, [](unsigned char page) { return (page & 1) == 0; });
  if (unused <= std::ssize(pages) / 16) ::madvise(start, bytes, kCollapse);
}

void CollapseHeaps(size_t huge_bytes) {
  std::ifstream mappings("/proc/self/maps");
  for (std::string line; std::getline(mappings, line);) {
    uintptr_t begin = 0;
    uintptr_t end = 0;
    char dash = 0;
    std::string access;
    std::string unused;
    std::string name;
    std::istringstream(line) >> std::hex >> begin >> dash >> end >> access >> unused >> unused >>
        unused >> name;
    const bool is_heap = access == "rw-p" && (name.empty() || name == "[heap]");
    if (!is_heap || end - begin > kMostMappingBytes) continue;
    for (uintptr_t at = (begin + huge_bytes - 1) / huge_bytes * huge_bytes; at + huge_bytes <= end;
         at += huge_bytes)
      CollapseIfUsed(at, huge_bytes);
  }
}

}  // namespace

void HugePages::Update() {
  const size_t resident_bytes = ResidentBytes();
  handled_bytes_ = std::min(handled_bytes_, resident_bytes);
  if (resident_bytes < std::max(kLeastBytes, handled_bytes_ + handled_bytes_ / 32)) return;
  handled_bytes_ = resident_bytes;
  if (const size_t huge_bytes = HugePageBytes(); huge_bytes > 0) CollapseHeaps(huge_bytes);
}

}  // namespace gossamer::tool
