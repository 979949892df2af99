// The slab allocator beside the heap of the process, which LD_PRELOAD can replace by jemalloc or
// mimalloc. Run one case at a time, as each leaves the heap in a state of its own.
//
// A case allocates a million entries, frees nine tenths at random, and then frees all but one.
// After each phase it has the allocator return what it can, and notes the resident bytes for each
// of the million entries.
#include <benchmark/benchmark.h>
#include <malloc.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>
#include <fstream>
#include <vector>

#include "core/base/rng.h"
#include "core/keyspace/slab.h"
#include "tools/gossamer_server/os/heap.h"

// NOLINTNEXTLINE(readability-identifier-naming) mimalloc's name; null without it
extern "C" [[gnu::weak]] void mi_collect(bool force);

namespace gossamer {
namespace {

struct HeapAlone {
  static void* Allocate(size_t bytes) { return std::malloc(bytes); }
  static void Free(void* memory, size_t /*bytes*/) { std::free(memory); }
  static bool ReleasePages(bool /*all*/, void (* /*release*/)(std::span<char>)) { return false; }
};

template <class Allocator>
double ResidentBytes(Allocator* allocator) {
  while (allocator->ReleasePages(/*all=*/true, server::DiscardPages)) {
  }
  server::PurgeHeapNow();
  if (mi_collect != nullptr) mi_collect(/*force=*/true);
  ::malloc_trim(0);
  double total = 0;
  double resident = 0;
  std::ifstream("/proc/self/statm") >> total >> resident;
  return resident * static_cast<double>(::sysconf(_SC_PAGESIZE));
}

template <class Allocator>
void Entries(benchmark::State& state) {
  constexpr size_t kEntries = 1'000'000;
  const auto bytes = static_cast<size_t>(state.range(0));
  std::vector<void*> entries(kEntries);
  for (auto _ : state) {
    Allocator allocator;
    const double before = ResidentBytes(&allocator);
    const auto note = [&](const char* phase) {
      state.PauseTiming();
      state.counters[phase] = (ResidentBytes(&allocator) - before) / kEntries;
      state.ResumeTiming();
    };
    for (void*& entry : entries) entry = std::memset(allocator.Allocate(bytes), 1, bytes);
    note("full");
    Rng(1).Shuffle(&entries);
    for (size_t i = kEntries / 10; i < kEntries; ++i) allocator.Free(entries[i], bytes);
    note("a_tenth");
    for (size_t i = 1; i < kEntries / 10; ++i) allocator.Free(entries[i], bytes);
    note("one");
    allocator.Free(entries[0], bytes);
  }
}
BENCHMARK(Entries<Slab>)->Arg(88)->Arg(328)->Iterations(1)->Unit(benchmark::kMillisecond);
BENCHMARK(Entries<HeapAlone>)->Arg(88)->Arg(328)->Iterations(1)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace gossamer
