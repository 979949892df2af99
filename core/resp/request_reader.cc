#include "core/resp/request_reader.h"

#include <algorithm>
#include <charconv>
#include <cstring>
#include <utility>

#include "core/base/quoted_words.h"

namespace gossamer {
namespace {

// Finds the line at `at` and moves *next behind its end. Returns false while it has none.
bool FindLine(std::string_view bytes, size_t at, std::string_view* line, size_t* next) {
  const auto* end =
      static_cast<const char*>(std::memchr(bytes.data() + at, '\n', bytes.size() - at));
  if (end == nullptr) return false;
  const auto found = static_cast<size_t>(end - bytes.data());
  *line = bytes.substr(at, found - at);
  if (!line->empty() && line->back() == '\r') line->remove_suffix(1);
  *next = found + 1;
  return true;
}

bool ParseNumber(std::string_view text, int64_t* number) {
  if (text != "0" && (text.starts_with('0') || text.starts_with("-0"))) return false;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), *number);
  return error == std::errc() && end == text.data() + text.size();
}

// Empties a vector. An idle client does not keep the memory of a wide request.
template <class Word>
void ClearWords(std::vector<Word>* words) {
  constexpr size_t kKeptWords = 256;
  words->clear();
  if (words->capacity() > kKeptWords) *words = std::vector<Word>();
}

// The error of a line whose number cannot be read.
std::string NumberError(std::string_view line, const char* otherwise) {
  return line.find('\r') != std::string_view::npos ? "invalid CRLF in request" : otherwise;
}

// Removes a line of the form <mark><up to 9 digits>CRLF from *bytes and returns its number. Returns
// -1 for anything else, such as a leading zero.
[[gnu::always_inline]] inline int64_t TakePlainNumber(char mark, std::string_view* bytes) {
  constexpr size_t kMaxDigits = 9;
  const std::string_view line = *bytes;
  if (line.size() < 4 || line[0] != mark) return -1;
  const size_t end = std::min(line.size() - 2, 1 + kMaxDigits);
  int64_t number = line[1] - '0';
  size_t at = 2;
  if (number >= 1 && number <= 9) {
    for (; at < end && line[at] >= '0' && line[at] <= '9'; ++at)
      number = number * 10 + (line[at] - '0');
  } else if (number != 0) {
    return -1;
  }
  if (line[at] != '\r' || line[at + 1] != '\n') return -1;
  bytes->remove_prefix(at + 2);
  return number;
}

// The fast path for a request that is complete and well-formed. Returns its size; 0 leaves it to
// the incremental parser.
size_t ReadPlainRequest(std::string_view bytes, const RequestReader::Limits& limits,
                        std::vector<std::string_view>* words) {
  std::string_view rest = bytes;
  int64_t left = TakePlainNumber('*', &rest);
  if (left <= 0 || left > limits.words) return 0;
  const size_t words_before = words->size();
  for (; left > 0; --left) {
    const int64_t length = TakePlainNumber('$', &rest);
    if (length < 0 || length > limits.bulk_bytes || length + 2 > std::ssize(rest)) break;
    const auto size = static_cast<size_t>(length);
    if (rest[size] != '\r' || rest[size + 1] != '\n') break;
    words->emplace_back(rest.data(), size);
    rest.remove_prefix(size + 2);
  }
  if (left == 0) return bytes.size() - rest.size();
  words->resize(words_before);
  return 0;
}

}  // namespace

RequestReader::Result RequestReader::Fail(std::string text) {
  error_ = std::move(text);
  return Result::kError;
}

RequestReader::Result RequestReader::Next(std::string_view bytes, bool authenticated,
                                          const Limits& limits,
                                          std::vector<std::string_view>* words, size_t* used) {
  *used = 0;
  if (!error_.empty()) return Result::kError;
  if (was_inline_) ClearWords(&line_words_);
  if (words_left_ < 0 && authenticated) *used = ReadPlainRequest(bytes, limits, words);
  if (*used != 0) {
    was_inline_ = false;
    head_bytes_ = 0;
    return Result::kRequest;
  }
  while (true) {
    if (words_left_ < 0 && bytes.empty()) {
      wanted_bytes_ = 1;
      return Result::kNeedMore;
    }
    const size_t words_before = words->size();
    was_inline_ = words_left_ < 0 && bytes[0] != '*';
    Result result = Result::kRequest;
    if (was_inline_) {
      result = ReadLine(bytes, limits, words);
    } else {
      if (words_left_ < 0) result = ReadCount(bytes, authenticated, limits);
      if (result == Result::kRequest) result = ReadWords(bytes, authenticated, limits);
      if (result == Result::kRequest) {
        for (const Piece& piece : pieces_) words->push_back(bytes.substr(piece.at, piece.size));
      }
    }
    if (result != Result::kRequest) return result;
    bytes.remove_prefix(at_);
    *used += at_;
    at_ = 0;
    words_left_ = -1;
    ClearWords(&pieces_);
    // An empty request has no answer.
    if (words->size() != words_before) return Result::kRequest;
  }
}

RequestReader::Result RequestReader::ReadLine(std::string_view bytes, const Limits& limits,
                                              std::vector<std::string_view>* words) {
  std::string_view line;
  if (!FindLine(bytes, 0, &line, &at_)) {
    wanted_bytes_ = bytes.size() + 1;
    return bytes.size() > limits.inline_bytes ? Fail("too big inline request") : Result::kNeedMore;
  }
  if (line.contains('\0')) return Fail("embedded NUL byte in inline request");
  line_words_.clear();
  if (!SplitQuotedWords(line, &line_words_)) return Fail("unbalanced quotes in request");
  words->insert(words->end(), line_words_.begin(), line_words_.end());
  return Result::kRequest;
}

RequestReader::Result RequestReader::ReadCount(std::string_view bytes, bool authenticated,
                                               const Limits& limits) {
  std::string_view line;
  size_t next = 0;
  if (!FindLine(bytes, 0, &line, &next)) {
    wanted_bytes_ = bytes.size() + 1;
    return bytes.size() > limits.inline_bytes ? Fail("too big mbulk count string")
                                              : Result::kNeedMore;
  }
  int64_t count = 0;
  if (!ParseNumber(line.substr(1), &count) || count > limits.words) {
    return Fail(NumberError(line, "invalid multibulk length"));
  }
  if (!authenticated && count > limits.unauthenticated_words) {
    return Fail("unauthenticated multibulk length");
  }
  at_ = next;
  words_left_ = count > 0 ? count : 0;
  return Result::kRequest;
}

RequestReader::Result RequestReader::ReadWords(std::string_view bytes, bool authenticated,
                                               const Limits& limits) {
  head_bytes_ = 0;
  while (words_left_ > 0) {
    const size_t begin = at_;
    size_t length = 0;
    const Result result = ReadLength(bytes, authenticated, limits, &length);
    if (result != Result::kRequest) return result;
    if (bytes.size() - at_ < length + 2) {
      wanted_bytes_ = at_ + length + 2;
      head_bytes_ = at_ - begin;
      at_ = begin;
      return Result::kNeedMore;
    }
    if (bytes.substr(at_ + length, 2) != "\r\n") return Fail("invalid CRLF in request");
    pieces_.push_back({at_, length});
    at_ += length + 2;
    --words_left_;
  }
  return Result::kRequest;
}

// Reads `$<length>` and moves behind it.
RequestReader::Result RequestReader::ReadLength(std::string_view bytes, bool authenticated,
                                                const Limits& limits, size_t* length) {
  if (at_ == bytes.size()) {
    wanted_bytes_ = at_ + 1;
    return Result::kNeedMore;
  }
  if (bytes[at_] != '$') return Fail(std::string("expected '$', got '") + bytes[at_] + "'");
  std::string_view line;
  size_t next = 0;
  if (!FindLine(bytes, at_, &line, &next)) {
    wanted_bytes_ = bytes.size() + 1;
    return bytes.size() - at_ > limits.inline_bytes ? Fail("too big bulk count string")
                                                    : Result::kNeedMore;
  }
  int64_t number = 0;
  if (!ParseNumber(line.substr(1), &number) || number < 0 || number > limits.bulk_bytes) {
    return Fail(NumberError(line, "invalid bulk length"));
  }
  if (!authenticated && number > limits.unauthenticated_bulk_bytes) {
    return Fail("unauthenticated bulk length");
  }
  at_ = next;
  *length = static_cast<size_t>(number);
  return Result::kRequest;
}

}  // namespace gossamer
