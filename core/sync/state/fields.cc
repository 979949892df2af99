#include "core/sync/state/fields.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "core/base/checksum_line.h"
#include "core/base/strings.h"

namespace gossamer::sync_replication {

bool IsName(std::string_view text) {
  constexpr size_t kMaxBytes = 64;
  const auto alphanumeric = [](unsigned char c) { return absl::ascii_isalnum(c); };
  return !text.empty() && text.size() <= kMaxBytes && std::ranges::all_of(text, alphanumeric);
}

bool Fields::Has(std::string_view key) const {
  return status_.ok() && rest_.starts_with(key) && rest_.substr(key.size()).starts_with('=');
}

std::optional<std::string_view> Fields::HintKey() const {
  if (!status_.ok() || !rest_.starts_with('+')) return std::nullopt;
  constexpr size_t kMaxKeyBytes = 64;
  return rest_.substr(0, std::min(rest_.find_first_of("= "), kMaxKeyBytes));
}

std::string_view Fields::Text(std::string_view key) {
  if (!Has(key)) {
    Fail(key, "at this place");
    return "";
  }
  const size_t end = std::min(rest_.find(' '), rest_.size());
  const std::string_view value = rest_.substr(key.size() + 1, end - key.size() - 1);
  rest_.remove_prefix(std::min(rest_.find_first_not_of(' ', end), rest_.size()));
  return value;
}

std::string Fields::Name(std::string_view key) {
  const std::string_view value = Text(key);
  if (IsName(value)) return std::string(value);
  Fail(key, "with 1 to 64 letters and digits");
  return "";
}

uint64_t Fields::Number(std::string_view key, uint64_t max) {
  uint64_t value = 0;
  if (ParseU64(Text(key), &value) && value <= max) return value;
  Fail(key, "with a number from 0 to " + std::to_string(max));
  return 0;
}

size_t Fields::Choice(std::string_view key, std::span<const std::string_view> choices) {
  const auto found = std::ranges::find(choices, Text(key));
  if (found != choices.end()) return static_cast<size_t>(found - choices.begin());
  std::string expected = "with one of:";
  for (const std::string_view choice : choices) expected.append(" ").append(choice);
  Fail(key, expected);
  return 0;
}

std::string_view Fields::TakeRest() { return std::exchange(rest_, {}); }

void Fields::Fail(std::string_view key, std::string_view expected) {
  if (!status_.ok()) return;
  status_ = absl::InvalidArgumentError("expected the field '" + std::string(key) + "' " +
                                       std::string(expected));
}

absl::Status Fields::status() const {
  if (!status_.ok() || rest_.empty()) return status_;
  return absl::InvalidArgumentError("expected the end of the line, but more fields follow");
}

constexpr std::string_view kChecksumLabel = "checksum=";

std::string WithChecksum(const std::string& text) {
  return ChecksumLine(kChecksumLabel, text) + text;
}

absl::Status ParseStateFile(std::string_view file,
                            absl::FunctionRef<absl::Status(std::string_view)> parse) {
  const std::optional<std::string_view> text = VerifiedText(kChecksumLabel, file);
  if (!text) return absl::DataLossError("it does not match its checksum");
  absl::Status parsed = parse(*text);
  return parsed.ok() || *text != file ? parsed : absl::DataLossError(parsed.message());
}

}  // namespace gossamer::sync_replication
