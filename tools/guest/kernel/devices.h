// The files of a guest that are neither on its disk nor on the network. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_KERNEL_DEVICES_H_
#define GOSSAMER_TOOLS_GUEST_KERNEL_DEVICES_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/rng.h"
#include "tools/guest/kernel/file.h"

namespace gossamer::guest {

FilePtr NewNullDevice();
// `rng` outlives it.
FilePtr NewRandomDevice(Rng* rng);
std::string RandomBytes(size_t bytes, Rng* rng);
// Passes on whole lines, without their ends. With `as_console`, it has the device number of a
// terminal without being one, so that glibc writes each line at once and nobody adds colors.
FilePtr NewLog(std::function<void(std::string_view line)> on_line, bool as_console);
FilePtr NewEventCounter(uint64_t value, File::Wake wake);
// Returns the reading and the writing end.
std::pair<FilePtr, FilePtr> NewPipe(const File::Wake& wake);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_KERNEL_DEVICES_H_
