// A ReplyScanner finds where the replies of RESP2 and RESP3 end in a server's byte stream. Unlike
// resp::ReplyParser it keeps no values, so a reply may have any size.
//
// Bytes are never trusted. An error is final. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_APP_WIRE_REPLY_SCANNER_H_
#define GOSSAMER_SIM_CHECK_APP_WIRE_REPLY_SCANNER_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace gossamer::sim::app {

struct ScannedReply {
  static constexpr size_t kMaxTextBytes = 200;

  bool is_error() const { return type == '-' || type == '!'; }

  const std::string& text() const { return texts.front(); }

  char type = 0;  // its first byte, after any attributes
  // These look at its strings, numbers and errors at any depth, but not at null values.
  std::array<std::string, 3> texts = {};  // the beginnings of the first ones
  uint64_t values = 0;
  bool has_error = false;
  bool is_null = false;  // as a whole
};

class ReplyScanner {
 public:
  enum class Result : uint8_t { kReply, kNeedMore, kError };

  // Consumes *bytes up to the end of the next reply.
  Result Scan(std::string_view* bytes);
  // REQUIRES: the last Scan returned kReply.
  const ScannedReply& reply() const { return reply_; }

 private:
  // Returns false if the line is malformed.
  bool TakeLine();
  void Keep(std::string_view text);

  ScannedReply reply_;
  std::string line_;  // the beginning of the current line
  bool failed_ = false;
  uint64_t values_left_ = 0;        // of the reply, at any depth; 0 between replies
  uint64_t string_bytes_left_ = 0;  // with its CRLF
};

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_WIRE_REPLY_SCANNER_H_
