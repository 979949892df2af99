#include "sim/report/text/terminal_report.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/base/strings.h"
#include "sim/measure/phases.h"
#include "sim/measure/stages.h"
#include "sim/report/common/application_text.h"
#include "sim/report/common/brief.h"
#include "sim/report/common/group_text.h"
#include "sim/report/common/rounded_text.h"
#include "sim/report/text/text_report.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

constexpr size_t kTitleColumns = 26;

std::string TileLines(const Tile& tile, const Paint& paint) {
  const std::string figure =
      absl::StrCat(tile.value, tile.value.empty() || tile.unit.empty() ? "" : " ", tile.unit);
  const size_t indent = 2 + kTitleColumns;
  std::string text = figure;
  for (const std::string& more : {tile.note, tile.spread}) text += more.empty() ? "" : ". " + more;
  std::string lines = Wrap(text + ".", indent, 0);
  lines = paint.First(tile.lasting ? Tone::kBad : Tone::kTitle, figure, lines);
  return lines.replace(2, tile.title.size(), tile.title);
}

// Draws a bar per stage, from its median begin to its median end.
std::string PhaseLines(const RunReport& run, const Paint& paint) {
  const int64_t columns = BarColumns(30);
  constexpr const char* kTitles[] = {"Detection", "FAIL propagation", "Election",
                                     "Slot map propagation"};
  std::vector<StageSamples> stages;
  Duration widest = Micros(1);
  for (const Stage stage : kStages) {
    stages.push_back(SamplesOf(stage, run.incidents));
    if (!stages.back().ends.empty()) widest = std::max(widest, Quantile(stages.back().ends, 50));
  }
  std::string out;
  for (size_t i = 0; i < stages.size(); ++i) {
    const StageSamples& samples = stages[i];
    if (samples.expected == 0) continue;
    absl::StrAppendFormat(&out, "  %-*s", static_cast<int>(kTitleColumns), kTitles[i]);
    if (samples.lengths.empty()) {
      out += "did not happen\n";
      continue;
    }
    const auto column = [&](const std::vector<Duration>& times) {
      return static_cast<size_t>(Quantile(times, 50).us * (columns - 1) / widest.us);
    };
    std::string bar(column(samples.begins), ' ');
    bar.resize(column(samples.ends) + 1, '#');
    bar.resize(static_cast<size_t>(columns), ' ');
    const std::string median = RoundedLength(Quantile(samples.lengths, 50));
    const std::string longest = RoundedLength(samples.lengths.back());
    absl::StrAppend(&out, "|", paint(Tone::kBar, bar), "| ", median,
                    longest == median ? "" : ", at most " + longest);
    if (samples.lengths.size() < samples.expected) {
      absl::StrAppend(&out, " (", samples.lengths.size(), " of ", samples.expected, ")");
    }
    out += "\n";
  }
  if (const auto replicas = ReplicaDetectionTimes(run.incidents); !replicas.empty()) {
    out += Wrap("Replicas are marked FAIL after " + RoundedLength(Quantile(replicas, 50)) + ".", 2);
  }
  return out.empty() ? out : out + "\n";
}

std::string BaselineLines(const SeedsReport& seeds) {
  std::vector<std::string> passed;
  std::string out;
  for (const SeedsComparison& one : seeds.comparisons) {
    if (one.verdict != Verdict::kPass) continue;
    if (one.comparable) {
      passed.push_back(one.name);
    } else {
      out += Wrap(absl::StrCat(one.name, ": ", one.text), 2);
    }
  }
  return passed.empty() ? out
                        : WrapItems("No worse than " + seeds.baseline + ":", passed, ",", 2) + out;
}

std::string ClosingLines(const SeedsReport& seeds, const Paint& paint) {
  const bool one = seeds.runs == 1;
  std::string out = absl::StrCat(one ? "Digest: " : "Digest of digests: ",
                                 DigestText(one ? seeds.first().result.digest : seeds.digest), "\n",
                                 paint(Tone::kTitle, "Verdict:"), " ",
                                 paint(ToneOf(seeds.verdict), VerdictName(seeds.verdict)));
  if (!one) absl::StrAppend(&out, " (", SeedCountsText(seeds), ")");
  out += "\n" + WarningLines(seeds.Warnings(), paint) + BaselineLines(seeds);
  for (const std::string& line : FailuresOf(seeds, SIZE_MAX)) {
    out += Wrap("- " + line, 2);
  }
  if (seeds.FirstNotPassed() == nullptr) return out;
  const RunReport& shown = ShownRun(seeds);
  const RunReport& failed = shown.verdict == Verdict::kPass ? *seeds.FirstNotPassed() : shown;
  return absl::StrCat(out, BacktraceText(failed), paint(Tone::kTitle, "To reproduce:"), "\n  ",
                      ReproduceCommand(failed), "\n");
}

}  // namespace

std::string SummaryText(const SeedsReport& seeds, const Paint& paint) {
  const Brief brief = BriefOf(seeds);
  std::string out = WrapItems(seeds.first().scenario.name + ":", SetupOf(seeds), ",", 0) + "\n";
  out += paint.First(brief.tone, brief.status, Wrap(brief.status + ": " + brief.verdict, 0)) + "\n";
  for (const Tile& tile : brief.tiles) out += TileLines(tile, paint);
  const std::vector<std::string> failovers = FailoverLines(ShownRun(seeds));
  if (!failovers.empty()) out += "\n";
  for (const std::string& line : failovers) out += Wrap(line, 2);
  return out + "\n";
}

std::string TerminalReport(const SeedsReport& seeds, const Paint& paint) {
  const RunReport& run = ShownRun(seeds);
  return absl::StrCat(
      SummaryText(seeds, paint), PhaseLines(run, paint), ApplicationSection(run, paint),
      paint(Tone::kNote, "--verbose prints all tables; --html FILE writes a replay."), "\n",
      ClosingLines(seeds, paint));
}

}  // namespace gossamer::sim
