#include "tools/gossamer_server/os/heap.h"

#include <sys/mman.h>
#include <unistd.h>

#include <cstddef>
#include <cstdint>

// These are jemalloc's names. Without jemalloc, mallctl is null.
// NOLINTBEGIN(readability-identifier-naming)
extern "C" {
[[gnu::weak]] int mallctl(const char* name, void* old_value, size_t* old_bytes, void* new_value,
                          size_t new_bytes);
// Free pages go back after 2 s instead of 10 s.
const char* malloc_conf = "dirty_decay_ms:2000";
}
// NOLINTEND(readability-identifier-naming)

namespace gossamer::server {
namespace {

size_t HeapCounter(const char* name) {
  size_t value = 0;
  size_t bytes = sizeof(value);
  ::mallctl(name, &value, &bytes, nullptr, 0);
  return value;
}

}  // namespace

void PurgeHeapInBackground(bool on) {
  if (::mallctl != nullptr) ::mallctl("background_thread", nullptr, nullptr, &on, sizeof(on));
}

void PurgeHeapNow() {
  // 4096 stands for all arenas.
  if (::mallctl != nullptr) ::mallctl("arena.4096.purge", nullptr, nullptr, nullptr, 0);
}

void DiscardPages(std::span<char> range) {
  const auto page_bytes = static_cast<size_t>(::sysconf(_SC_PAGESIZE));
  const size_t skipped = -reinterpret_cast<uintptr_t>(range.data()) % page_bytes;
  if (range.size() < skipped + page_bytes) return;
  const size_t bytes = (range.size() - skipped) / page_bytes * page_bytes;
  ::madvise(range.data() + skipped, bytes, MADV_DONTNEED);
}

ProcessInfo::Heap HeapStatistics() {
  if (::mallctl == nullptr) return {};
  // Writing the epoch refreshes the statistics.
  uint64_t epoch = 1;
  ::mallctl("epoch", nullptr, nullptr, &epoch, sizeof(epoch));
  return {HeapCounter("stats.allocated"), HeapCounter("stats.active"),
          HeapCounter("stats.resident")};
}

}  // namespace gossamer::server
