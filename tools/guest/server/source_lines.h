// Adds source files and lines to a backtrace, with addr2line. Thread safety: any thread.
#ifndef GOSSAMER_TOOLS_GUEST_SERVER_SOURCE_LINES_H_
#define GOSSAMER_TOOLS_GUEST_SERVER_SOURCE_LINES_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "tools/guest/server/crash_log.h"

namespace gossamer::real {

// Returns the text of each frame. `maps` is the /proc/PID/maps of the process. A frame stays as it
// is without debug information or addr2line.
std::vector<std::string> WithSourceLines(std::span<const Frame> frames, const std::string& maps);

// Returns what a process with these /proc/PID/maps adds to the addresses in that ELF file, or
// nothing if it has not mapped the file.
std::optional<uint64_t> LoadAddressOf(const std::string& path, const std::string& maps);

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_GUEST_SERVER_SOURCE_LINES_H_
