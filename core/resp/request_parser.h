// RequestParser: a RequestReader with a buffer of its own, for streams that arrive in pieces and
// whose words are to be kept.
//
// Memory grows with the bytes that arrived, not with promised lengths. An error is final; the
// connection is to be closed after the error was sent. Thread safety: none.
#ifndef GOSSAMER_CORE_RESP_REQUEST_PARSER_H_
#define GOSSAMER_CORE_RESP_REQUEST_PARSER_H_

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/quoted_words.h"
#include "core/resp/request_reader.h"

namespace gossamer {

class RequestParser {
 public:
  using Limits = RequestReader::Limits;
  using Result = RequestReader::Result;

  RequestParser() : RequestParser(Limits()) {}
  explicit RequestParser(const Limits& limits) : limits_(limits) {}

  void Feed(std::string_view bytes) { buffer_.append(bytes); }
  // The next request. Empty ones are passed over. `authenticated`: false keeps requests short.
  Result Next(bool authenticated);
  // REQUIRES: the last Next returned kRequest. They may be moved from.
  std::vector<std::string>& words() { return words_; }
  // The text of the protocol error, without its prefix "ERR Protocol error: ".
  const std::string& error() const { return reader_.error(); }
  // Bytes that wait, and the memory held.
  size_t buffered() const { return buffer_.size() - at_; }
  size_t memory_bytes() const { return buffer_.capacity(); }

 private:
  void Compact();

  Limits limits_;
  RequestReader reader_;
  std::string buffer_;
  size_t at_ = 0;
  std::vector<std::string_view> views_;
  std::vector<std::string> words_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_RESP_REQUEST_PARSER_H_
