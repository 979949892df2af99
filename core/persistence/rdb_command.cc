#include "core/persistence/rdb_command.h"

namespace gossamer {
namespace {

constexpr std::string_view kMalformedCommand = "a command that is not an array of bulk strings";

// Reads a line such as "$12".
uint64_t ReadCountLine(uint8_t prefix, RdbCursor* at) {
  constexpr int kMaxDigits = 12;
  if (at->Byte() != prefix) at->Fail(kMalformedCommand);
  uint64_t count = 0;
  int digits = 0;
  uint8_t next = at->Byte();
  for (; next >= '0' && next <= '9' && digits < kMaxDigits; next = at->Byte(), ++digits) {
    count = (10 * count) + next - '0';
  }
  if (digits == 0 || next != '\r' || at->Byte() != '\n') at->Fail(kMalformedCommand);
  return count;
}

}  // namespace

std::vector<std::string_view> ReadRdbCommand(RdbCursor* at) {
  std::vector<std::string_view> words;
  const uint64_t count = ReadCountLine('*', at);
  if (count == 0) at->Fail(kMalformedCommand);
  while (at->ok() && words.size() < count) {
    words.push_back(at->Take(ReadCountLine('$', at)));
    if (at->Take(2) != "\r\n") at->Fail(kMalformedCommand);
  }
  return words;
}

}  // namespace gossamer
