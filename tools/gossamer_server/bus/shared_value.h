// A SharedValue hands a small struct from one thread to another without a lock.
//
// A reader may see fields of two successive stores, but each field of at most 8 bytes is whole.
// Thread safety: one thread at a time stores, and any may load.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_SHARED_VALUE_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_SHARED_VALUE_H_

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <type_traits>

namespace gossamer::server {

template <class T>
class SharedValue {
  static_assert(std::is_trivially_copyable_v<T> && alignof(T) <= sizeof(uint64_t));

 public:
  SharedValue() { Store(T{}); }

  void Store(const T& value) {
    std::array<uint64_t, kWords> words{};
    std::memcpy(words.data(), &value, sizeof(T));
    for (size_t i = 0; i < kWords; ++i) words_[i].store(words[i], std::memory_order_relaxed);
  }

  T Load() const {
    std::array<uint64_t, kWords> words;
    for (size_t i = 0; i < kWords; ++i) words[i] = words_[i].load(std::memory_order_relaxed);
    T value;
    std::memcpy(static_cast<void*>(&value), words.data(), sizeof(T));
    return value;
  }

 private:
  static constexpr size_t kWords = (sizeof(T) + sizeof(uint64_t) - 1) / sizeof(uint64_t);

  std::array<std::atomic<uint64_t>, kWords> words_;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_SHARED_VALUE_H_
