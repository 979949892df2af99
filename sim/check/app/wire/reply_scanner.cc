#include "sim/check/app/wire/reply_scanner.h"

#include <algorithm>
#include <optional>

#include "core/base/integer_text.h"

namespace gossamer::sim::app {
namespace {

// No sum of such lengths overflows before the bytes that announce them would fill a disk.
constexpr int64_t kMaxLength = int64_t{1} << 31;

using std::literals::string_view_literals::operator""sv;

}  // namespace

ReplyScanner::Result ReplyScanner::Scan(std::string_view* bytes) {
  while (!failed_ && !bytes->empty()) {
    if (values_left_ == 0) {
      reply_ = {};
      values_left_ = 1;
    }
    if (string_bytes_left_ > 0) {
      const size_t count = std::min<uint64_t>(bytes->size(), string_bytes_left_);
      Keep(bytes->substr(0,
                         std::min<uint64_t>(count, std::max<uint64_t>(string_bytes_left_, 2) - 2)));
      bytes->remove_prefix(count);
      string_bytes_left_ -= count;
      if (string_bytes_left_ > 0) break;
      ++reply_.values;
      --values_left_;
    } else {
      const size_t end = bytes->find('\n');
      line_.append(bytes->substr(0, std::min(end, ScannedReply::kMaxTextBytes + 1 - line_.size())));
      bytes->remove_prefix(end == std::string_view::npos ? bytes->size() : end + 1);
      if (end == std::string_view::npos) break;
      failed_ = !TakeLine();
      line_.clear();
    }
    if (!failed_ && values_left_ == 0) return Result::kReply;
  }
  return failed_ ? Result::kError : Result::kNeedMore;
}

bool ReplyScanner::TakeLine() {
  if (line_.ends_with('\r')) line_.pop_back();
  if (line_.empty()) return false;
  const char type = line_.front();
  const std::string_view rest = std::string_view(line_).substr(1);
  // Only the value that follows the attributes is left.
  if (reply_.type == 0 || (reply_.type == '|' && values_left_ == 1))
    reply_ = {.type = type, .is_null = type == '_' || ("$*"sv.contains(type) && rest == "-1")};
  reply_.has_error = reply_.has_error || "-!"sv.contains(type);
  if ("+-:_#,("sv.contains(type)) {
    Keep(rest);
    if (type != '_') ++reply_.values;
    --values_left_;
    return true;
  }
  const std::optional<int64_t> length = ParseInteger(rest);
  if (!"$=!*~>%|"sv.contains(type) || !length || *length < -1 || *length > kMaxLength) return false;
  const auto count = static_cast<uint64_t>(std::max<int64_t>(*length, 0));
  if ("$=!"sv.contains(type) && *length >= 0) {
    string_bytes_left_ = count + 2;
    return true;
  }
  values_left_ += "%|"sv.contains(type) ? 2 * count : count;
  // Attributes are no value of their own.
  if (type != '|') --values_left_;
  return true;
}

void ReplyScanner::Keep(std::string_view text) {
  if (reply_.values >= reply_.texts.size()) return;
  std::string& kept = reply_.texts[reply_.values];
  kept.append(text.substr(0, ScannedReply::kMaxTextBytes - kept.size()));
}

}  // namespace gossamer::sim::app
