#include "core/persistence/aof_manifest.h"

#include <algorithm>
#include <charconv>

#include "core/base/checksum_line.h"
#include "core/base/quoted_words.h"

namespace gossamer {
namespace {

constexpr size_t kLongestLine = 1024;
constexpr std::string_view kManifestChecksum = "# checksum ";

std::string LineOf(const AofFile& file, char type) {
  const bool plain = std::all_of(file.name.begin(), file.name.end(), [](char c) {
    return c > ' ' && c < 0x7f && c != '"' && c != '\'' && c != '\\';
  });
  return "file " + (plain ? file.name : QuoteWord(file.name)) + " seq " +
         std::to_string(file.number) + " type " + type + (file.summed ? " summed yes\n" : "\n");
}

bool IsInDirectory(std::string_view name) {
  return !name.empty() && name != "." && name != ".." &&
         name.find_first_of(std::string_view("/\0", 2)) == std::string_view::npos;
}

// Adds the file of one line. Returns what is wrong with it, or nothing. Newer releases add pairs of
// words that say nothing about what to load.
std::string AddFile(const std::vector<std::string>& words, AofManifest* manifest) {
  AofFile file;
  std::string type;
  if (words.size() % 2 != 0) return "an odd number of fields";
  for (size_t i = 0; i < words.size(); i += 2) {
    const std::string& value = words[i + 1];
    if (words[i] == "file") file.name = value;
    if (words[i] == "type") type = value;
    if (words[i] == "summed") file.summed = value == "yes";
    if (words[i] != "seq") continue;
    const char* end = value.data() + value.size();
    const auto [at, error] = std::from_chars(value.data(), end, file.number);
    if (error != std::errc() || at != end) file.number = 0;
  }
  if (!IsInDirectory(file.name)) return "not the name of a file in the manifest's directory";
  if (file.number <= 0) return "the sequence number is not positive";
  if (type == "b") {
    if (manifest->base) return "a second base";
    manifest->base = std::move(file);
  } else if (type == "i") {
    if (!manifest->increments.empty() && manifest->increments.back().number >= file.number) {
      return "the sequence number does not increase";
    }
    manifest->increments.push_back(std::move(file));
  } else if (type == "h") {
    manifest->obsolete.push_back(std::move(file));
  } else {
    return "no type";
  }
  return "";
}

}  // namespace

std::string AofManifest::Text(bool with_checksum) const {
  std::string text;
  if (base) text += LineOf(*base, 'b');
  for (const AofFile& file : obsolete) text += LineOf(file, 'h');
  for (const AofFile& file : increments) text += LineOf(file, 'i');
  return with_checksum ? ChecksumLine(kManifestChecksum, text) + text : text;
}

absl::Status ParseAofManifest(std::string_view text, AofManifest* manifest) {
  *manifest = {};
  if (!VerifiedText(kManifestChecksum, text)) {
    return absl::DataLossError(
        "line 1: the checksum does not match; if you have edited the file, delete that line");
  }
  for (size_t number = 1; !text.empty(); ++number) {
    const size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.starts_with('#')) continue;
    std::vector<std::string> words;
    std::string error;
    if (line.size() > kLongestLine) {
      error = "a line of " + std::to_string(line.size()) + " bytes";
    } else if (!SplitQuotedWords(line, &words)) {
      error = "an unclosed quote";
    } else if (!words.empty()) {
      error = AddFile(words, manifest);
    }
    if (error.empty()) continue;
    return absl::DataLossError("line " + std::to_string(number) + ": " + error +
                               ", expected `file NAME seq NUMBER type b|i|h`");
  }
  if (manifest->base || !manifest->increments.empty()) return absl::OkStatus();
  return absl::DataLossError("no file is listed, expected a base or an incremental file");
}

}  // namespace gossamer
