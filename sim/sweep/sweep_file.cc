#include "sim/sweep/sweep_file.h"

#include <istream>
#include <optional>
#include <utility>

#include "absl/status/status.h"

namespace gossamer::tool {
namespace {

constexpr std::string_view kBegin = "{\"schema_version\":";

}  // namespace

absl::StatusOr<SweepFile> ReadSweepText(std::string_view text, const std::string& path) {
  SweepFile file;
  const size_t last = text.rfind('\n');
  const size_t whole = last == std::string_view::npos ? 0 : last + 1;
  const std::string_view torn = text.substr(whole);
  file.torn = !torn.empty();
  if (whole == 0 && !torn.starts_with(kBegin) && !kBegin.starts_with(torn)) {
    return absl::InvalidArgumentError(path + ":1: this is no file of a sweep");
  }
  text = text.substr(0, whole);
  file.whole_bytes = whole;
  while (!text.empty()) {
    const size_t end = text.find('\n');
    std::optional<SweepLine> line = ReadLine(text.substr(0, end));
    if (!line) {
      if (file.lines.empty() && !text.starts_with(kBegin)) {
        return absl::InvalidArgumentError(path + ":1: this is no file of a sweep");
      }
      return absl::DataLossError(path + ":" + std::to_string(file.lines.size() + 1) +
                                 ": this is no line of a sweep");
    }
    file.lines.push_back(*std::move(line));
    text.remove_prefix(end + 1);
  }
  return file;
}

bool MayBeSweepFile(std::istream* in) {
  std::string begin(kBegin.size(), '\0');
  in->read(begin.data(), static_cast<std::streamsize>(begin.size()));
  return in->gcount() == 0 || begin == kBegin;
}

}  // namespace gossamer::tool
