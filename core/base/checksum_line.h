// A small text file proves its contents by a first line `<label><CRC-64 of the rest, in hex>`. In
// that place it survives a truncation. Files of other programs and of releases up to 0.6.0 have no
// such line. Thread safety: pure functions.
#ifndef GOSSAMER_CORE_BASE_CHECKSUM_LINE_H_
#define GOSSAMER_CORE_BASE_CHECKSUM_LINE_H_

#include <optional>
#include <string>
#include <string_view>

namespace gossamer {

// Returns the first line for a file that goes on with `text`.
std::string ChecksumLine(std::string_view label, std::string_view text);

// Returns `file` without that line, or nothing if the checksum is wrong. A file without the line is
// returned as it is.
std::optional<std::string_view> VerifiedText(std::string_view label, std::string_view file);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_CHECKSUM_LINE_H_
