#include "tools/gossamer_sim/fuzz/gate_report.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <set>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/integer_text.h"
#include "core/base/utf8.h"
#include "sim/scenario/expect/invariants.h"
#include "sim/text/text_format.h"

namespace gossamer::tool {
namespace {

constexpr size_t kMostEntries = 8;

// Returns an indented line for each entry.
std::string ListText(const std::vector<std::string>& entries, bool verbose) {
  std::string text;
  const size_t shown = verbose ? entries.size() : std::min(entries.size(), kMostEntries);
  for (size_t i = 0; i < shown; ++i) text += sim::Wrap(entries[i], 2, 4);
  if (shown < entries.size())
    absl::StrAppend(&text, "  and ", entries.size() - shown, " more, which --verbose lists\n");
  return text;
}

// See sim::GuestPrograms::ChangedLines.
bool IsAbsentFile(std::string_view line) { return line.ends_with(":0"); }

// Returns "src/a.c: 3-7, 12" for each file with such lines. A range skips the lines without code.
std::vector<std::string> UnreachedLines(const FuzzBlock& found) {
  std::map<std::string, std::map<int64_t, bool>> files;  // whether each line was reached
  for (const auto& [line, runs] : found.changed_lines) {
    if (IsAbsentFile(line)) continue;
    const size_t colon = line.rfind(':');
    files[line.substr(0, colon)][ParseInteger(line.substr(colon + 1)).value_or(0)] = runs > 0;
  }
  constexpr int64_t kLongestGap = 3;
  std::vector<std::string> entries;
  for (const auto& [path, lines] : files) {
    std::string ranges;
    for (auto line = lines.begin(); line != lines.end(); ++line) {
      if (line->second) continue;
      const int64_t first = line->first;
      for (auto next = std::next(line);
           next != lines.end() && !next->second && next->first <= line->first + kLongestGap; ++next)
        ++line;
      absl::StrAppend(&ranges, ranges.empty() ? "" : ", ", first);
      if (line->first != first) absl::StrAppend(&ranges, "-", line->first);
    }
    if (!ranges.empty()) entries.push_back(EscapeBytes(path) + ": " + ranges);
  }
  return entries;
}

}  // namespace

bool MissesChange(const FuzzBlock& found) {
  const auto& lines = found.changed_lines;
  return std::ranges::any_of(lines, [](const auto& one) { return !IsAbsentFile(one.first); }) &&
         std::ranges::all_of(lines, [](const auto& one) { return one.second == 0; });
}

std::string ChangedLinesText(const FuzzPlan& plan, const FuzzBlock& found, bool verbose) {
  if (plan.diff_path.empty())
    return plan.base.empty() ? ""
                             : "\nWhether the change ran is unknown; --diff FILE would tell.\n";
  std::multiset<uint64_t> runs;
  std::vector<std::string> absent;
  for (const auto& [line, count] : found.changed_lines) {
    if (count > 0) runs.insert(count);
    if (IsAbsentFile(line)) absent.push_back(EscapeBytes(line.substr(0, line.rfind(':'))));
  }
  const size_t lines = found.changed_lines.size() - absent.size();
  std::string text = "\nNo line of " + EscapeBytes(plan.diff_path) + " has code in the program";
  if (lines > 0)
    text = absl::StrCat("\nOf ", sim::Plural(lines, "changed line"), " with code, ", runs.size(),
                        " ran");
  if (!runs.empty()) absl::StrAppend(&text, ", the rarest in ", sim::Plural(*runs.begin(), "run"));
  const std::vector<std::string> unreached = UnreachedLines(found);
  text += unreached.empty() ? ".\n" : ". These never ran:\n" + ListText(unreached, verbose);
  if (absent.empty()) return text;
  return text + "These changed files are not in the program, or were compiled without -g:\n" +
         ListText(absent, verbose);
}

std::string NewObservationsText(const FuzzBlock& found, bool verbose) {
  if (found.new_observations.empty()) return {};
  std::vector<std::string> entries;
  for (const auto& [text, seed] : found.new_observations)
    entries.push_back(absl::StrCat(text, " (seed ", seed, ")"));
  return "\nOnly the branch has shown these, which may be intended, or rare on both:\n" +
         ListText(entries, verbose);
}

std::string BlindCheckersText(const FuzzBlock& found) {
  // One run can differ by chance.
  const uint64_t enough = std::min<uint64_t>(found.runs, 2);
  std::vector<std::string> names;
  for (const auto& [name, runs] : found.judged_on_base) {
    const std::optional<sim::Invariant> invariant = sim::InvariantNamed(name);
    if (runs >= enough && (!invariant || sim::InfoOf(*invariant).in_all()) &&
        !found.judged.contains(name))
      names.push_back(name);
  }
  if (names.empty()) return {};
  return "\n" +
         sim::WrapItems(
             "The gate fails, as these checkers judged the base but nothing of the branch:", names,
             ",", 0);
}

}  // namespace gossamer::tool
