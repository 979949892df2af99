// A RequestReader finds requests in a client's bytes without copying them.
//
// A request is an array of bulk strings or a line of text. Its words are views into the caller's
// bytes. Lengths are checked before they are used. While a request is incomplete the reader
// remembers how far it came, so that a large one that arrives in thousands of pieces is looked at
// once. An error is final. SOURCE: Valkey 9.1, networking.c parseInlineBuffer() and
// parseMultibulkBuffer(). Thread safety: none.
#ifndef GOSSAMER_CORE_RESP_REQUEST_READER_H_
#define GOSSAMER_CORE_RESP_REQUEST_READER_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace gossamer {

class RequestReader {
 public:
  struct Limits {
    size_t inline_bytes = size_t{64} << 10;  // of a line: an inline request or a length
    int64_t bulk_bytes = int64_t{512} << 20;
    int64_t words = INT32_MAX;
    // While the client has to authenticate itself and has not.
    int64_t unauthenticated_words = 10;
    int64_t unauthenticated_bulk_bytes = 16384;
  };
  enum class Result : uint8_t {
    kRequest,
    kNeedMore,  // all bytes are used up and no request is complete
    kError,     // error() says why
  };

  // Parses the first request in `bytes` and appends its arguments to *words, skipping empty
  // requests. *used is the number of bytes consumed; after kNeedMore it covers only empty requests.
  // The next call must start after those bytes and, after kNeedMore, include more input. If
  // `authenticated` is false, tighter size limits apply.
  //
  // The arguments are views into `bytes` or, for an inline request, into the reader, where they are
  // valid until the next call.
  Result Next(std::string_view bytes, bool authenticated, const Limits& limits,
              std::vector<std::string_view>* words, size_t* used);

  // The last request was a line of text, not an array.
  bool was_inline() const { return was_inline_; }
  // After kNeedMore: with fewer bytes than that the next call would not get further.
  size_t wanted_bytes() const { return wanted_bytes_; }
  // After kNeedMore: the number of request bytes before the incomplete argument.
  size_t parsed_bytes() const { return at_ + head_bytes_; }
  // The memory that remembers the words of an incomplete request.
  size_t memory_bytes() const { return pieces_.size() * sizeof(Piece); }
  // The text of the protocol error, without its prefix "ERR Protocol error: ".
  const std::string& error() const { return error_; }

 private:
  // An argument as an offset and size, because the buffer may move before the request is complete.
  struct Piece {
    size_t at;
    size_t size;
  };

  Result Fail(std::string text);
  Result ReadLine(std::string_view bytes, const Limits& limits,
                  std::vector<std::string_view>* words);
  Result ReadCount(std::string_view bytes, bool authenticated, const Limits& limits);
  Result ReadWords(std::string_view bytes, bool authenticated, const Limits& limits);
  Result ReadLength(std::string_view bytes, bool authenticated, const Limits& limits,
                    size_t* length);

  size_t at_ = 0;            // parse offset in the current request
  int64_t words_left_ = -1;  // arguments left in the current array; -1: not in one
  size_t wanted_bytes_ = 0;
  size_t head_bytes_ = 0;  // size of the incomplete argument's length line
  bool was_inline_ = false;
  std::vector<Piece> pieces_;
  std::vector<std::string> line_words_;
  std::string error_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_RESP_REQUEST_READER_H_
