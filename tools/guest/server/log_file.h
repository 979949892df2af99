// ReadLogFile() finds the events of a server's log file. It reads line by line, so that the file's
// size does not matter.
#ifndef GOSSAMER_TOOLS_GUEST_SERVER_LOG_FILE_H_
#define GOSSAMER_TOOLS_GUEST_SERVER_LOG_FILE_H_

#include <string>
#include <vector>

#include "tools/guest/server/log_line.h"

namespace gossamer::real {

// Returns the events in the order of the file. There are none, too, for a file that cannot be read.
std::vector<LogEvent> ReadLogFile(const std::string& path);

// Returns the last lines of a file, for messages; at most so many bytes.
std::string TailOfFile(const std::string& path, size_t most_bytes);

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_GUEST_SERVER_LOG_FILE_H_
