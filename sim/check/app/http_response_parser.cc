#include "sim/check/app/http_response_parser.h"

#include <algorithm>
#include <charconv>
#include <system_error>
#include <utility>

#include "absl/strings/ascii.h"
#include "core/base/strings.h"

namespace gossamer::sim::app {
namespace {

constexpr uint16_t kSwitchingProtocols = 101;

std::string_view WithoutBlanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t") + 1);
}

std::optional<uint64_t> HttpNumber(std::string_view digits, int base) {
  uint64_t value = 0;
  const auto [end, error] = std::from_chars(digits.begin(), digits.end(), value, base);
  if (error != std::errc() || end != digits.end()) return std::nullopt;
  return value;
}

}  // namespace

size_t HttpResponseParser::Feed(std::string_view bytes) {
  size_t used = 0;
  while (state_ == State::kIncomplete && used < bytes.size()) {
    const std::string_view rest = bytes.substr(used);
    if (part_ == Part::kBodyUntilClose) return bytes.size();
    if (part_ == Part::kBody || part_ == Part::kChunk) {
      used += SkipData(rest.size());
      continue;
    }
    const std::string_view piece = rest.substr(0, rest.find('\n'));
    if (line_.size() + piece.size() > kMaxLineBytes) {
      state_ = State::kMalformed;
      break;
    }
    line_ += piece;
    if (piece.size() == rest.size()) return bytes.size();
    used += piece.size() + 1;
    if (line_.ends_with('\r')) line_.pop_back();
    if (!OnLine(line_)) state_ = State::kMalformed;
    line_.clear();
  }
  return used;
}

void HttpResponseParser::OnClosed() {
  if (state_ == State::kIncomplete && part_ == Part::kBodyUntilClose) state_ = State::kComplete;
}

bool HttpResponseParser::keeps_alive() const {
  return head_.is_persistent && !head_.closes && part_ != Part::kBodyUntilClose &&
         head_.status != kSwitchingProtocols;
}

size_t HttpResponseParser::SkipData(size_t bytes) {
  const auto skipped = static_cast<size_t>(std::min<uint64_t>(bytes, left_bytes_));
  left_bytes_ -= skipped;
  if (left_bytes_ == 0 && part_ == Part::kBody) state_ = State::kComplete;
  if (left_bytes_ == 0 && part_ == Part::kChunk) part_ = Part::kChunkEnd;
  return skipped;
}

bool HttpResponseParser::OnLine(std::string_view line) {
  switch (part_) {
    case Part::kStatusLine:
      return OnStatusLine(line);
    case Part::kHeaders:
      if (!line.empty()) return OnHeader(line);
      BeginBody();
      return true;
    case Part::kChunkSize:
      return OnChunkSize(line);
    case Part::kChunkEnd:
      part_ = Part::kChunkSize;
      return line.empty();
    default:
      if (line.empty()) state_ = State::kComplete;
      return true;
  }
}

bool HttpResponseParser::OnStatusLine(std::string_view line) {
  constexpr size_t kVersionBytes = sizeof("HTTP/1.1");
  const bool is_persistent = line.starts_with("HTTP/1.1 ");
  if (!is_persistent && !line.starts_with("HTTP/1.0 ")) return false;
  line.remove_prefix(kVersionBytes);
  const std::string_view digits = line.substr(0, line.find(' '));
  const uint64_t status = HttpNumber(digits, 10).value_or(0);
  if (digits.size() != 3 || status < 100) return false;
  head_ = {.status = static_cast<uint16_t>(status), .is_persistent = is_persistent};
  part_ = Part::kHeaders;
  return true;
}

bool HttpResponseParser::OnHeader(std::string_view line) {
  // An obsolete continuation of the line before.
  if (line.front() == ' ' || line.front() == '\t') return true;
  const size_t colon = line.find(':');
  if (colon == std::string_view::npos || colon == 0) return false;
  const std::string lower = absl::AsciiStrToLower(std::string(line));
  const std::string_view name = std::string_view(lower).substr(0, colon);
  const std::string_view value = WithoutBlanks(std::string_view(lower).substr(colon + 1));
  if (name == "content-length") {
    const std::optional<uint64_t> bytes = HttpNumber(value, 10);
    return bytes && std::exchange(head_.length_bytes, bytes).value_or(*bytes) == *bytes;
  }
  for (const std::string_view word : SplitWords(value, ", \t")) {
    if (name == "transfer-encoding") {
      head_.has_coding = true;
      head_.is_chunked = word == "chunked";
    } else if (name == "connection") {
      head_.closes = head_.closes || word == "close";
      head_.is_persistent = head_.is_persistent || word == "keep-alive";
    }
  }
  return true;
}

bool HttpResponseParser::OnChunkSize(std::string_view line) {
  const std::optional<uint64_t> bytes =
      HttpNumber(WithoutBlanks(line.substr(0, line.find(';'))), 16);
  left_bytes_ = bytes.value_or(0);
  part_ = left_bytes_ == 0 ? Part::kTrailers : Part::kChunk;
  return bytes.has_value();
}

// SOURCE: https://www.rfc-editor.org/rfc/rfc9112#section-6.3
void HttpResponseParser::BeginBody() {
  const uint16_t status = head_.status;
  const bool has_no_body =
      answers_head_ || status == kSwitchingProtocols || status == 204 || status == 304;
  if (status < 200 && status != kSwitchingProtocols) {
    part_ = Part::kStatusLine;
  } else if (has_no_body || (!head_.has_coding && head_.length_bytes == uint64_t{0})) {
    state_ = State::kComplete;
  } else if (head_.is_chunked) {
    part_ = Part::kChunkSize;
  } else if (head_.has_coding || !head_.length_bytes) {
    part_ = Part::kBodyUntilClose;
  } else {
    part_ = Part::kBody;
    left_bytes_ = *head_.length_bytes;
  }
}

}  // namespace gossamer::sim::app
