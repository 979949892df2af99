// What the parts of the shim share. Thread safety: one thread of a guest runs at a time.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_SHIM_SHIM_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_SHIM_SHIM_H_

#include <cstddef>
#include <cstdint>
#include <optional>

#include "tools/guest/linux/shim/channel.h"

// Makes a real system call. It is the only one that passes the filter.
extern "C" [[gnu::visibility("hidden")]] int64_t HostCall(int64_t number, int64_t = 0, int64_t = 0,
                                                          int64_t = 0, int64_t = 0, int64_t = 0,
                                                          int64_t = 0);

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

// Traps the calls of this process and its children. `host_call` is the address that follows the
// instruction of HostCall. Returns false if the host refuses.
bool InstallFilter(int64_t host_call, bool traps_gettid);

// Maps a statically linked program and runs it. `stack` is the one with which the shim was started
// as a program, with its own name as the first argument.
[[noreturn]] void RunStaticProgram(const char* path, int64_t* stack);

// Returns the channel of this thread.
Channel* Own();
bool IsApplication();
// Passes the request to the simulator, delivers the signal that comes with the reply, and returns
// the result.
int64_t Ask(const Request& request);

// Both return a negative errno for an error. The first returns nothing, and has no effect, if the
// call needs the simulator now.
std::optional<int64_t> QueueCall(const Request& request);
int64_t SimulatedCall(Request request);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_SHIM_SHIM_H_
