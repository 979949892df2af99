// The files of a guest that are neither on its disk nor on the network. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_DEVICES_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_DEVICES_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "core/base/rng.h"
#include "tools/guest/linux/kernel/file.h"

namespace gossamer::guest {

FilePtr NewNullDevice();
FilePtr NewZeroDevice();
// `rng` outlives it.
FilePtr NewRandomDevice(Rng* rng);
std::string RandomBytes(size_t bytes, Rng* rng);
using LineHandler = std::function<void(std::string_view line)>;
// Passes on whole lines, without their ends.
FilePtr NewLog(LineHandler on_line);
// The same as a terminal, to which runtimes write each line at once. It drops escape sequences,
// such as colors, and a carriage return also ends a line.
FilePtr NewTerminal(LineHandler on_line);
FilePtr NewEventCounter(uint64_t value, bool is_semaphore, File::Wake wake);
// Returns a file that never has input, for a watch on files that reports nothing.
FilePtr NewSilentFile();

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_DEVICES_H_
