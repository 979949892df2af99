#include "core/base/checksum_line.h"

#include "absl/strings/str_cat.h"
#include "core/base/crc64.h"
#include "core/base/strings.h"

namespace gossamer {

std::string ChecksumLine(std::string_view label, std::string_view text) {
  return absl::StrCat(ToAbsl(label), absl::Hex(Crc64(0, text), absl::kZeroPad16), "\n");
}

std::optional<std::string_view> VerifiedText(std::string_view label, std::string_view file) {
  if (!file.starts_with(label)) return file;
  const size_t end = file.find('\n');
  if (end == std::string_view::npos) return std::nullopt;
  const std::string_view text = file.substr(end + 1);
  if (file.substr(0, end + 1) != ChecksumLine(label, text)) return std::nullopt;
  return text;
}

}  // namespace gossamer
