#include "tools/os/text_decoding.h"

#include <iconv.h>

#include <cstdint>
#include <string_view>

#include "absl/strings/str_cat.h"

namespace gossamer {
namespace {

absl::Status EncodingError(const std::string& cause) {
  return absl::InvalidArgumentError(cause + "; save it as UTF-8");
}

// Converts in place. iconv takes the byte order from the mark, and leaves the mark out.
absl::Status ConvertUtf16(std::string* bytes) {
  iconv_t converter = ::iconv_open("UTF-8", "UTF-16");
  if (reinterpret_cast<intptr_t>(converter) == -1) {
    return EncodingError("it is UTF-16, which this system's iconv cannot convert");
  }
  std::string text(bytes->size() / 2 * 3, '\0');
  char* in = bytes->data();
  char* out = text.data();
  size_t in_left = bytes->size();
  size_t out_left = text.size();
  ::iconv(converter, &in, &in_left, &out, &out_left);
  ::iconv_close(converter);
  if (in_left != 0) {
    return EncodingError(absl::StrCat("its UTF-16 is invalid at byte ", bytes->size() - in_left));
  }
  bytes->assign(text.data(), out);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::string> DecodeText(std::string bytes) {
  constexpr std::string_view kUtf8Mark = "\xef\xbb\xbf";
  if (bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff")) {
    if (absl::Status converted = ConvertUtf16(&bytes); !converted.ok()) return converted;
  } else if (bytes.starts_with(kUtf8Mark)) {
    bytes.erase(0, kUtf8Mark.size());
  }
  if (bytes.substr(0, 2).contains('\0')) {
    return EncodingError("it has zero bytes, like UTF-32 or UTF-16 without a byte order mark");
  }
  return bytes;
}

}  // namespace gossamer
