#include "tests/bench/allocations.h"

#include <malloc.h>

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <new>
#include <utility>

namespace {

uint64_t allocation_count = 0;
uint64_t used_bytes = 0;
uint64_t peak_bytes = 0;

}  // namespace

uint64_t gossamer::bench::Allocations() { return allocation_count; }
uint64_t gossamer::bench::TakePeakBytes() { return std::exchange(peak_bytes, used_bytes); }

// Inlined, these would look like a malloc() that delete frees, and the other way round.
[[gnu::noinline]] void* operator new(size_t size) {
  ++allocation_count;
  void* p = std::malloc(size == 0 ? 1 : size);
  if (p == nullptr) std::abort();
  used_bytes += malloc_usable_size(p);
  peak_bytes = std::max(peak_bytes, used_bytes);
  return p;
}
[[gnu::noinline]] void operator delete(void* p) noexcept {
  used_bytes -= malloc_usable_size(p);
  std::free(p);
}
[[gnu::noinline]] void operator delete(void* p, size_t) noexcept { operator delete(p); }
