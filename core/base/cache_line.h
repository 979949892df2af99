// Memory by cache lines: for tables whose layout decides the speed. Pure.
#ifndef GOSSAMER_CORE_BASE_CACHE_LINE_H_
#define GOSSAMER_CORE_BASE_CACHE_LINE_H_

#include <cstddef>
#include <new>
#include <vector>

namespace gossamer {

inline constexpr size_t kCacheLineBytes = 64;

// These have the processor fetch memory into its cache, without waiting for it. Any address will
// do.
inline void PrefetchLine(const void* memory) {
  __builtin_prefetch(memory);
  // Without this g++ takes a function that only fetches for one without effect, and drops its
  // calls.
  asm volatile("");
}
// Does the same for memory that is not needed at once, and leaves the first-level cache alone.
inline void PrefetchForLater(const void* memory) {
  __builtin_prefetch(memory, 0, 2);
  asm volatile("");
}
inline void PrefetchBytes(const void* memory, size_t bytes) {
  for (size_t at = 0; at < bytes; at += kCacheLineBytes) {
    PrefetchLine(static_cast<const char*>(memory) + at);
  }
}
// Fetches an object without some large members, which are given in the order of their addresses.
template <class Object, class... Member>
void PrefetchExcept(const Object& object, const Member&... skipped) {
  const void* from = &object;
  const auto fetch_until = [&from](const void* end, const void* next) {
    const auto bytes = static_cast<const char*>(end) - static_cast<const char*>(from);
    if (bytes > 0) PrefetchBytes(from, static_cast<size_t>(bytes));
    from = next;
  };
  (fetch_until(&skipped, &skipped + 1), ...);
  fetch_until(&object + 1, nullptr);
}

// An allocator whose memory begins at a cache line.
template <class T>
struct LineAllocator {
  using value_type = T;

  LineAllocator() = default;
  template <class U>
  explicit LineAllocator(const LineAllocator<U>&) {}

  T* allocate(size_t n) {
    return static_cast<T*>(::operator new(n * sizeof(T), std::align_val_t{kCacheLineBytes}));
  }
  void deallocate(T* p, size_t /*n*/) { ::operator delete(p, std::align_val_t{kCacheLineBytes}); }
  bool operator==(const LineAllocator&) const { return true; }
};

template <class T>
using LineAlignedVector = std::vector<T, LineAllocator<T>>;

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_CACHE_LINE_H_
