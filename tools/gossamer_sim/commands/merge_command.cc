// `merge` puts the results of shards together and prints what one machine would have printed.

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/words.h"
#include "sim/sweep/sweep_merge.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/fuzz/fuzz_merge.h"
#include "tools/gossamer_sim/fuzz/fuzz_report.h"
#include "tools/gossamer_sim/output/sweep_report.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {
namespace {

struct MergeArguments : CommonArguments {
  std::string out;
  std::vector<std::string> figures;
  bool verbose = false;
  std::string findings = "findings";  // a directory
};

// Says whether the file has the results of a shard, which are not to be overwritten: an --out
// before a pattern of names takes the first of them.
bool HoldsShard(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  std::string line;
  return std::getline(in, line) && line.find("\"shard\":{\"number\":") != std::string::npos;
}

bool WriteLines(const std::string& path, const std::vector<std::string>& lines) {
  std::ofstream out(path, std::ios::binary | std::ios::trunc);
  for (const std::string& line : lines) out << line << '\n';
  return out.flush().good();
}

std::vector<sim::StudyAxis> AxesOf(const SweepLine& line) {
  std::vector<sim::StudyAxis> axes;
  for (const auto& [axis, label] : line.cell) axes.push_back({axis, {}});
  return axes;
}

// Prints the report that `sweep` prints of the same runs.
ExitCode ReportSweep(const std::string& path, const MergedSweep& merged,
                     const std::vector<SweepFigure>& figures, bool verbose) {
  std::optional<UntilRule> rule;
  if (!merged.until.empty()) {
    const absl::StatusOr<UntilRule> read = ParseUntil(merged.until);
    if (!read.ok()) return Fail(ExitCode::kUsage, std::string(read.status().message()));
    rule = *read;
    rule->min_seeds = merged.min_seeds;
  }
  std::vector<uint64_t> seeds;
  for (const SweepLine& line : merged.lines) seeds.push_back(line.seed);
  std::sort(seeds.begin(), seeds.end());
  seeds.erase(std::unique(seeds.begin(), seeds.end()), seeds.end());
  std::vector<std::pair<const SweepLine*, SweepCell>> cells;  // the line is the first
  for (const SweepLine& line : merged.lines) {
    if (cells.empty() || cells.back().first->cell != line.cell) {
      cells.emplace_back(&line, SweepCell(seeds.size(), rule ? &*rule : nullptr));
    }
    const auto seed = std::lower_bound(seeds.begin(), seeds.end(), line.seed);
    cells.back().second.Add(static_cast<size_t>(seed - seeds.begin()), line);
  }
  const SweepLine& first = merged.lines.front();
  SweepReport report = {first.sweep, path, AxesOf(first), {}, figures, merged.until, verbose};
  for (const auto& [line, runs] : cells) {
    SweepReport::Cell& cell = report.cells.emplace_back(SweepReport::Cell{{}, &runs});
    for (const auto& [axis, label] : line->cell) cell.labels.push_back(label);
  }
  const ExitCode code = PrintSweepTable(report);
  PrintOpenCells(report);
  return code;
}

// Says what was wrong, or twice. A result that one build gave differently is a bug.
ExitCode Refuse(const absl::Status& status) {
  const bool bug = status.code() == absl::StatusCode::kDataLoss;
  return Fail(bug ? ExitCode::kNonDeterminism : ExitCode::kUsage, std::string(status.message()));
}

void TellTorn(const std::string& path, bool torn) {
  if (torn) Fail(ExitCode::kPass, path + ": the last line is cut off, left out");
}

// Writes the merged results, and says what holds for them.
ExitCode Write(const std::string& path, const std::vector<std::string>& lines,
               const std::vector<std::string>& twice, const std::string& builds) {
  if (!WriteLines(path, lines)) return Fail(ExitCode::kEnvironment, "cannot write " + path);
  for (const std::string& text : twice) Fail(ExitCode::kPass, text);
  if (!builds.empty()) Fail(ExitCode::kPass, path + " has " + builds);
  return ExitCode::kPass;
}

ExitCode MergeSweepTexts(const MergeArguments& arguments, const std::vector<std::string>& texts) {
  std::vector<SweepFigure> figures;
  const std::string error = ReadTableFigures(arguments.figures, &figures);
  if (!error.empty()) return Fail(ExitCode::kUsage, error);
  std::vector<NamedSweepFile> files;
  for (size_t i = 0; i < texts.size(); ++i) {
    const std::string& path = arguments.files[i];
    absl::StatusOr<SweepFile> file = ReadSweepText(texts[i], path);
    if (!file.ok()) return Fail(ExitCode::kUsage, std::string(file.status().message()));
    TellTorn(path, file->torn);
    files.push_back({path, *std::move(file)});
  }
  const absl::StatusOr<MergedSweep> merged = MergeSweeps(std::move(files));
  if (!merged.ok()) return Refuse(merged.status());
  if (merged->lines.empty()) {
    return Fail(ExitCode::kUsage, "there is no run in " + Joined(arguments.files));
  }
  std::vector<std::string> lines;
  for (const SweepLine& line : merged->lines) lines.push_back(WriteLine(line));
  const std::string& path = arguments.out;
  ExitCode code = Write(path, lines, merged->twice, BuildsText(BuildsOf(merged->lines)));
  code = Worse(code, ReportSweep(path, *merged, figures, arguments.verbose));
  if (merged->missing.empty()) return code;
  return Worse(code, Fail(ExitCode::kInconclusive, merged->missing));
}

ExitCode MergeFuzzTexts(const MergeArguments& arguments, const std::vector<std::string>& texts) {
  std::vector<NamedFuzzFile> files;
  for (size_t i = 0; i < texts.size(); ++i) {
    const std::string& path = arguments.files[i];
    absl::StatusOr<FuzzFile> file = ReadFuzzText(texts[i], path);
    if (!file.ok()) return Fail(ExitCode::kUsage, std::string(file.status().message()));
    TellTorn(path, file->torn);
    files.push_back({path, *std::move(file)});
  }
  const absl::StatusOr<MergedFuzz> merged = MergeFuzz(std::move(files));
  if (!merged.ok()) return Refuse(merged.status());
  if (merged->lines.empty()) {
    return Fail(ExitCode::kUsage, "there is no run in " + Joined(arguments.files));
  }
  std::vector<std::string> lines;
  std::map<std::string, uint64_t> builds;
  FuzzBlock found;
  for (const FuzzLine& line : merged->lines) {
    lines.push_back(WriteFuzzLine(line));
    builds[line.build] += line.block.runs;
    found.Add(line.block);
  }
  ExitCode code = Write(arguments.out, lines, merged->twice, BuildsText(builds));
  code = Worse(
      code, PrintFuzzReport(merged->lines.front().plan, found, arguments.findings, arguments.quiet,
                            /*complete=*/merged->missing.empty(), arguments.verbose));
  if (merged->missing.empty()) return code;
  return Worse(code, Fail(ExitCode::kInconclusive, merged->missing));
}

ExitCode RunMerge(const MergeArguments& arguments) {
  const std::string& path = arguments.out;
  if (HoldsShard(path)) {
    return Fail(ExitCode::kUsage, "--out " + path +
                                      " has the results of a shard, which would be lost; " +
                                      "expected another file");
  }
  std::vector<std::string> texts;
  bool fuzz = false;
  for (const std::string& file : arguments.files) {
    std::optional<std::string> text = ReadWholeFile(file, kMaxResultsBytes);
    if (!text) return ExitCode::kEnvironment;
    fuzz = fuzz || IsFuzzText(*text);
    texts.push_back(*std::move(text));
  }
  return fuzz ? MergeFuzzTexts(arguments, texts) : MergeSweepTexts(arguments, texts);
}

}  // namespace

Command MergeCommand() {
  Command command("merge", "Merge the results of shards and print the report", R"(
  gossamer-sim sweep study.yaml --shard 1/2 --out 1.jsonl    # on one machine
  gossamer-sim sweep study.yaml --shard 2/2 --out 2.jsonl    # on the other one
  gossamer-sim merge 1.jsonl 2.jsonl --out study.sweep.jsonl
)");
  MergeArguments* const a = command.Calls(RunMerge);
  command.AddFiles("RESULTS", "Files from sweep or fuzz with --shard", 1, Option::kMany);
  command.Add("--out FILE", "The merged results", &a->out).Required().Output();
  command.Add("--figure FIGURE", "For a sweep: a figure to show", &a->figures);
  command.Add("-v,--verbose",
              "Add a sweep's spreads and protocol figures, or the rare paths that fuzz missed",
              &a->verbose);
  command.Add("--findings DIRECTORY", "For fuzz: the directory for findings; default: findings",
              &a->findings);
  return command;
}

}  // namespace gossamer::tool
