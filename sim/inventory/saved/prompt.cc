#include "sim/inventory/saved/prompt.h"

#include <algorithm>

#include "core/base/strings.h"

namespace gossamer::sim::saved {
namespace {

constexpr size_t kLongestPrompt = 500;
constexpr size_t kMaxNoticeLines = 4;

bool IsNotice(std::string_view line) {
  return line.starts_with("Warning:") || line.starts_with("Default") || IsInfoHeading(line);
}

bool TakeAddress(std::string_view word, Prompt* prompt) {
  const AddressParts parts = SplitAddress(Trim(word, ":>"));
  // The test of the host rules out times of day and the fields of INFO.
  const bool named = word.ends_with('>') || word.ends_with(':') || parts.host.contains(".");
  if (!named || !IsNumber(parts.port) || Trim(parts.host, "0123456789:").empty()) return false;
  prompt->host = parts.host;
  prompt->port = parts.port;
  prompt->session = prompt->host + ":" + prompt->port;
  return true;
}

Prompt ReadCommandLine(const Words& words) {
  Prompt prompt;
  prompt.port = "6379";
  std::string_view previous;
  for (const std::string_view word : words) {
    // One such command line is followed by the replies of several nodes.
    if (IsOneOf(word, {"do", "xargs", "--cluster"})) break;
    if (IsWord(word, "cluster") || IsWord(word, "info")) return prompt;
    if (previous == "-h") prompt.host = word;
    if (previous == "-p") prompt.port = word;
    if (word != "-c") prompt.session += std::string(word) + " ";
    previous = word;
  }
  return {};
}

Prompt ReadPrompt(std::string_view line) {
  constexpr size_t kMaxHeadingWords = 2;
  Prompt prompt;
  const Words words = SplitWords(line, " =#*|");
  if (line.contains("-cli ")) {
    prompt = ReadCommandLine(words);
  } else if (!words.empty() && words[0].ends_with('>')) {
    TakeAddress(words[0], &prompt);
  } else if (!words.empty() && words.size() <= kMaxHeadingWords && !line.contains("_")) {
    TakeAddress(words.back(), &prompt);
  }
  const size_t command = std::min(Lower(line).rfind("nodes"), line.size());
  for (const std::string_view word : SplitWords(line.substr(command), " |")) {
    prompt.filtered |= IsOneOf(word, {"grep", "egrep", "head", "tail"});
  }
  return prompt;
}

}  // namespace

bool IsInfoHeading(std::string_view line) {
  return line.size() > 2 && line.starts_with("# ") && line[2] >= 'A' && line[2] <= 'Z' &&
         line.find_first_of("0123456789:-") == line.npos;
}

Prompt FindPrompt(const Lines& lines, size_t index) {
  for (size_t back = 0; back <= std::min(index, kMaxNoticeLines); ++back) {
    const std::string_view line =
        std::string_view{lines[index - back].text}.substr(0, kLongestPrompt);
    const std::string_view first = line.substr(0, line.find(' '));
    if (Prompt prompt; first.ends_with(':') && TakeAddress(first, &prompt)) return prompt;
    if (back > 0 && !IsNotice(line)) return ReadPrompt(line);
  }
  return {};
}

}  // namespace gossamer::sim::saved
