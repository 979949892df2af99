// Turns the bytes of a text file into UTF-8. The programs pass every text file that a user supplies
// through here, so their parsers know nothing of encodings. Thread safety: any thread.
#ifndef GOSSAMER_TOOLS_OS_TEXT_DECODING_H_
#define GOSSAMER_TOOLS_OS_TEXT_DECODING_H_

#include <string>

#include "absl/status/statusor.h"

namespace gossamer {

// Converts UTF-16 that has a byte order mark, and removes the mark of UTF-8. Other bytes stay as
// they are, because a password or a key need not be UTF-8. Returns InvalidArgument for damaged
// UTF-16, and for a text that begins with zero bytes, as other wide encodings do.
absl::StatusOr<std::string> DecodeText(std::string bytes);

}  // namespace gossamer

#endif  // GOSSAMER_TOOLS_OS_TEXT_DECODING_H_
