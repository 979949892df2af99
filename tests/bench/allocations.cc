#include "tests/bench/allocations.h"

#include <cstddef>
#include <cstdlib>
#include <new>

namespace {

uint64_t allocation_count = 0;

}  // namespace

uint64_t gossamer::bench::Allocations() { return allocation_count; }

// Inlined, these would look like a malloc() that delete frees, and the other way round.
[[gnu::noinline]] void* operator new(size_t size) {
  ++allocation_count;
  void* p = std::malloc(size == 0 ? 1 : size);
  if (p == nullptr) std::abort();
  return p;
}
[[gnu::noinline]] void operator delete(void* p) noexcept { std::free(p); }
[[gnu::noinline]] void operator delete(void* p, size_t) noexcept { std::free(p); }
