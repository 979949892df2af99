// What the parts of the shim share. Thread safety: one thread of a guest runs at a time.
#ifndef GOSSAMER_TOOLS_GUEST_SHIM_SHIM_H_
#define GOSSAMER_TOOLS_GUEST_SHIM_SHIM_H_

#include <cstddef>
#include <cstdint>
#include <optional>

#include "tools/guest/shim/channel.h"

namespace gossamer::guest {

template <class T>
int64_t AddressOf(T* pointer) {
  return reinterpret_cast<int64_t>(pointer);
}

template <class T>
T* PointerTo(int64_t address) {
  return reinterpret_cast<T*>(address);
}

// memcpy may be a sanitizer's, or not ready yet.
inline void CopyBytes(int64_t to, int64_t from, size_t bytes) {
  asm volatile("rep movsb" : "+D"(to), "+S"(from), "+c"(bytes) : : "memory");
}

// Both return a negative errno for an error. The first returns nothing, and has no effect, if the
// call needs the simulator now.
std::optional<int64_t> QueueCall(const Request& request);
int64_t SimulatedCall(Request request);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_SHIM_SHIM_H_
