#include "tools/guest/server/changed_lines.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <filesystem>
#include <optional>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "tools/guest/server/process.h"

namespace gossamer::real {
namespace {

std::string_view TakeLine(std::string_view* text) {
  std::string_view line = text->substr(0, text->find('\n'));
  text->remove_prefix(std::min(line.size() + 1, text->size()));
  if (line.ends_with('\r')) line.remove_suffix(1);
  return line;
}

struct Range {
  int64_t first = 0;
  int64_t count = 1;
};

// Reads "-12,3" or "+12".
std::optional<Range> ParseRange(std::string_view word) {
  const std::vector<std::string_view> parts = SplitWords(word.substr(1), ",");
  if (parts.empty() || parts.size() > 2) return std::nullopt;
  const Range range = {ParseInteger(parts[0]).value_or(-1),
                       parts.size() == 1 ? 1 : ParseInteger(parts[1]).value_or(-1)};
  const bool valid = range.first >= 0 && range.first <= INT32_MAX && range.count >= 0;
  return valid ? std::optional(range) : std::nullopt;
}

// Takes the body of a hunk from *text. Returns false if it ends early.
bool ReadHunk(Range before, Range after, std::string_view* text, std::set<int64_t>* changed) {
  // An empty range names the line before it.
  int64_t next = after.first + (after.count == 0 ? 1 : 0);
  while (before.count > 0 || after.count > 0) {
    if (text->empty()) return false;
    const std::string_view line = TakeLine(text);
    // An editor may have removed the blank of an empty line.
    const char mark = line.empty() ? ' ' : line[0];
    if (mark == '\\') continue;
    if (mark != ' ' && mark != '+' && mark != '-') return false;
    if (mark != ' ') changed->insert(next);
    if (mark != '+') --before.count;
    if (mark != '-') --after.count, ++next;
  }
  return true;
}

// Returns how many components at the end of two paths are equal.
size_t CommonComponents(std::string_view a, std::string_view b) {
  const std::vector<std::string_view> first = SplitWords(a, "/");
  const std::vector<std::string_view> second = SplitWords(b, "/");
  return static_cast<size_t>(
      std::mismatch(first.rbegin(), first.rend(), second.rbegin(), second.rend()).first -
      first.rbegin());
}

// A diff and a compiler begin their paths in different directories, so either path may be the end
// of the other, or both may begin with a name for the whole tree.
LinesByFile::const_iterator FindFile(const std::string& compiled, const LinesByFile& lines) {
  const std::string path = std::filesystem::path(compiled).lexically_normal().string();
  const std::vector<std::string_view> parts = SplitWords(path, "/");
  const size_t length = parts.size() - static_cast<size_t>(std::ranges::count(parts, ".."));
  auto best = lines.end();
  size_t most = 0;
  for (auto file = lines.begin(); file != lines.end(); ++file) {
    const size_t common = CommonComponents(path, file->first);
    const size_t own = SplitWords(file->first, "/").size();
    const bool matches = common == length || common == own || common > 1;
    if (!matches || common <= most) continue;
    best = file;
    most = common;
  }
  return best;
}

// A diff has no hunk if only modes, names or binary files have changed.
bool NeedsNoHunk(std::string_view diff) {
  const auto has_line = [diff](std::string_view start) {
    return diff.starts_with(start) ||
           diff.find("\n" + std::string(start)) != std::string_view::npos;
  };
  if (has_line("< ") || has_line("> ") || has_line("*** ") || has_line("@@ -")) return false;
  return diff.find_first_not_of(" \r\n") == std::string_view::npos || has_line("diff ") ||
         has_line("Binary files ") || has_line("Only in ");
}

bool IsSourceFile(std::string_view path) {
  return path.ends_with(".c") || path.ends_with(".cc") || path.ends_with(".cpp");
}

}  // namespace

absl::StatusOr<LinesByFile> ParseDiff(std::string_view diff) {
  LinesByFile lines;
  std::string path;
  for (std::string_view rest = diff; !rest.empty();) {
    const std::string_view line = TakeLine(&rest);
    if (line.starts_with("+++ ")) {
      path = line.substr(4, line.find('\t') - 4);
      if (path.starts_with("b/")) path.erase(0, 2);
    }
    if (path.empty() || !line.starts_with("@@ -")) continue;
    const std::vector<std::string_view> words = SplitWords(line);
    const bool is_header = words.size() >= 4;
    const std::optional<Range> before = is_header ? ParseRange(words[1]) : std::nullopt;
    const std::optional<Range> after = is_header ? ParseRange(words[2]) : std::nullopt;
    if (before && after && ReadHunk(*before, *after, &rest, &lines[path])) continue;
    return absl::InvalidArgumentError(
        absl::StrCat("line ", std::count(diff.data(), line.data(), '\n') + 1,
                     ": a damaged hunk; expected the output of git diff or diff -u"));
  }
  if (lines.empty() && !NeedsNoHunk(diff)) {
    return absl::InvalidArgumentError(
        "it has no hunk; expected the output of git diff --no-color or diff -u");
  }
  lines.erase("/dev/null");
  return lines;
}

ProgramLines FindInLineTable(std::string_view table, const LinesByFile& lines) {
  // By line, the beginnings of its statements, and its other instructions.
  std::map<std::string, std::pair<std::set<uint64_t>, std::set<uint64_t>>> found;
  ProgramLines result;
  for (const auto& [path, numbers] : lines) {
    if (IsSourceFile(path)) result.absent_files.insert(path);
  }
  std::map<std::string, LinesByFile::const_iterator, std::less<>> files;
  const auto find_file = [&](std::string_view path) {
    if (const auto known = files.find(path); known != files.end()) return known->second;
    const auto file = files[std::string(path)] = FindFile(std::string(path), lines);
    if (file != lines.end()) result.absent_files.erase(file->first);
    return file;
  };
  auto file = lines.end();
  // After link-time optimization, only the rows name the first file of a unit.
  bool is_unnamed = false;
  while (!table.empty()) {
    std::string_view row = TakeLine(&table);
    if (row.ends_with(":[++]")) row.remove_suffix(4);
    if (row.ends_with(':')) {
      if (row.starts_with("CU: ")) row.remove_prefix(4);
      is_unnamed = row.ends_with("<artificial>:");
      file = find_file(row.substr(0, row.size() - 1));
      continue;
    }
    if (is_unnamed && !row.empty()) file = find_file(row.substr(0, row.find(' ')));
    if (file == lines.end()) continue;
    // The name, the line, the address, and optionally a view and "x" for a statement.
    const std::vector<std::string_view> words = SplitWords(row);
    if (words.size() < 3 || !words[2].starts_with("0x") ||
        CommonComponents(words[0], file->first) == 0 ||
        !file->second.contains(ParseInteger(words[1]).value_or(0)))
      continue;
    uint64_t address = 0;
    std::from_chars(words[2].data() + 2, words[2].data() + words[2].size(), address, 16);
    auto& [statements, others] = found[file->first + ":" + std::string(words[1])];
    (words.back() == "x" ? statements : others).insert(address);
  }
  for (const auto& [line, addresses] : found) {
    // The compiler moves other instructions out of their branches.
    for (const uint64_t address : addresses.first.empty() ? addresses.second : addresses.first)
      result.by_address[address].insert(line);
  }
  return result;
}

absl::StatusOr<ProgramLines> FindInProgram(const std::string& path, const LinesByFile& lines) {
  constexpr size_t kMostBytes = size_t{2} << 30;
  const absl::StatusOr<std::string> table = OutputOf(
      "/usr/bin/env", {"objdump", "--dwarf=decodedline", "--wide", path}, kMostBytes, Seconds(300));
  if (!table.ok()) return table.status();
  if (table->find("file format") == std::string::npos)
    return absl::UnavailableError("objdump cannot be run; install binutils");
  if (table->find("Starting address") == std::string::npos)
    return absl::InvalidArgumentError(path + " has no debug information; build it with -g");
  return FindInLineTable(*table, lines);
}

}  // namespace gossamer::real
