// An HttpResponseParser finds the status and the end of one HTTP/1.x response. It keeps no body.
//
// Bytes are never trusted: they may come in any pieces, and memory is bounded. SOURCE:
// https://www.rfc-editor.org/rfc/rfc9112. Thread safety: none. Errors: the state kMalformed.
#ifndef GOSSAMER_SIM_CHECK_APP_HTTP_RESPONSE_PARSER_H_
#define GOSSAMER_SIM_CHECK_APP_HTTP_RESPONSE_PARSER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace gossamer::sim::app {

class HttpResponseParser {
 public:
  enum class State : uint8_t { kIncomplete, kComplete, kMalformed };

  static constexpr size_t kMaxLineBytes = size_t{64} << 10;

  // The response to HEAD has no body, whatever its headers say.
  explicit HttpResponseParser(bool answers_head = false) : answers_head_(answers_head) {}

  // Returns how many bytes it has used: all of them while the response is incomplete.
  size_t Feed(std::string_view bytes);
  // The server has closed the connection, which completes a body without a length.
  void OnClosed();

  State state() const { return state_; }
  // REQUIRES for these two: the response is complete.
  uint16_t status() const { return head_.status; }
  // Says whether the connection can take another request.
  bool keeps_alive() const;

 private:
  enum class Part : uint8_t {
    kStatusLine,
    kHeaders,
    kBody,
    kBodyUntilClose,
    kChunkSize,
    kChunk,
    kChunkEnd,
    kTrailers,
  };

  struct Head {
    uint16_t status = 0;
    bool is_persistent = false;
    bool closes = false;
    bool has_coding = false;
    bool is_chunked = false;
    std::optional<uint64_t> length_bytes = std::nullopt;
  };

  size_t SkipData(size_t bytes);
  // These return false if the line is malformed.
  bool OnLine(std::string_view line);
  bool OnStatusLine(std::string_view line);
  bool OnHeader(std::string_view line);
  bool OnChunkSize(std::string_view line);
  void BeginBody();

  bool answers_head_;
  State state_ = State::kIncomplete;
  Part part_ = Part::kStatusLine;
  Head head_;
  std::string line_;
  uint64_t left_bytes_ = 0;  // of the body or the chunk
};

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_HTTP_RESPONSE_PARSER_H_
