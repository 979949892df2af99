#include "sim/report/text/seeds_report.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "nlohmann/json.hpp"
#include "sim/report/common/brief.h"
#include "sim/report/common/impact_text.h"
#include "sim/report/common/processor_text.h"
#include "sim/report/common/stage_text.h"
#include "sim/report/json/json_report.h"
#include "sim/report/text/sections.h"
#include "sim/report/text/text_report.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

using Json = nlohmann::ordered_json;

// Says how many runs met each expectation, and whatever else the verdict asks for.
std::string ExpectationTable(const SeedsReport& summary, const Paint& paint) {
  std::string out = paint(Tone::kTitle, "Expectations") + "\n";
  const auto line = [&](const std::string& text, const std::vector<uint64_t>& missed,
                        const std::vector<uint64_t>& open) {
    const size_t met = summary.runs - missed.size() - open.size();
    const Verdict verdict = SeedVerdicts{missed, open}.verdict();
    const std::string word(VerdictName(verdict));
    std::string row =
        absl::StrCat(word, " ", text, ": met by ", met, " of ", Plural(summary.runs, "seed"));
    if (!missed.empty()) absl::StrAppend(&row, "; not by ", RangesText(missed));
    if (!open.empty()) absl::StrAppend(&row, "; not decided: ", RangesText(open));
    out += paint.First(ToneOf(verdict), word, Wrap(row, 2));
  };
  for (size_t i = 0; i < summary.expectations.size(); ++i) {
    const SeedVerdicts& seeds = summary.expectations[i];
    line(summary.first().scenario.expect[i].text, seeds.failed, seeds.inconclusive);
  }
  const std::vector<uint64_t>& incomplete = summary.checks.failed;
  if (!incomplete.empty()) line("every phase of every incident happened", incomplete, {});
  return out + "\n";
}

std::string ComparisonsText(const SeedsReport& summary, const Paint& paint) {
  if (summary.comparisons.empty()) return {};
  std::string out = paint(Tone::kTitle, "Against " + summary.baseline) + "\n";
  for (const SeedsComparison& comparison : summary.comparisons) {
    const std::string word(VerdictName(comparison.verdict));
    out += paint.First(ToneOf(comparison.verdict), word,
                       Wrap(absl::StrCat(word, " ", comparison.name, ": ", comparison.text), 2));
  }
  return out + "\n";
}

// Says the verdict, the seeds that did not pass, and how to repeat the first of them.
std::string SeedsVerdict(const SeedsReport& summary, const Paint& paint) {
  std::string out = absl::StrCat(paint(Tone::kTitle, "Verdict:"), " ",
                                 paint(ToneOf(summary.verdict), VerdictName(summary.verdict)), " (",
                                 SeedCountsText(summary), ")\n");
  out += WarningLines(summary.Warnings(), paint);
  for (const auto& [what, seeds] :
       {std::pair{"failed", &summary.failed}, std::pair{"inconclusive", &summary.inconclusive}}) {
    if (!seeds->empty()) out += Wrap(absl::StrCat(what, ": seeds ", RangesText(*seeds)), 2);
  }
  const RunReport* const run = summary.FirstNotPassed();
  if (run == nullptr) return out;
  for (const std::string& reason : ReasonsOf(summary, *run)) out += Wrap(reason, 2);
  return absl::StrCat(out, paint(Tone::kTitle, "To reproduce:"), "\n  ", ReproduceCommand(*run),
                      "\n");
}

// Moves each line to the right, as a part of a larger value has it.
std::string Indented(const Json& json, size_t columns) {
  const std::string space(columns, ' ');
  std::string out = space;
  for (const char c : json.dump(2)) {
    out += c;
    if (c == '\n') out += space;
  }
  return out;
}

}  // namespace

std::vector<LackingPhases> LackingOf(const SeedsReport& report, size_t incident) {
  std::vector<LackingPhases> out;
  const SeedPhase* last = nullptr;
  for (const SeedPhase& phase : report.phases) {
    if (phase.incident != incident || phase.lacking.empty()) continue;
    if (last != nullptr && last->lacking == phase.lacking) {
      ++out.back().more;
    } else {
      out.push_back({&phase, 0});
    }
    last = &phase;
  }
  return out;
}

std::string SeedsText(const SeedsReport& summary, const Paint& paint) {
  const RunReport& first = summary.first();
  std::string out = ScenarioText(first, ImpactText(summary.impacts), paint);
  absl::StrAppend(&out, "  ", Plural(summary.runs, "seed"), ", ", first.seed, " to ",
                  summary.last_seed, "; min at, max at: the seed that has it\n\n");
  for (size_t i = 0; i < summary.incidents.size(); ++i) {
    Document incident(paint);
    WriteSeedPhases(summary, i, &incident);
    WriteMissingPhases(summary, i, &incident);
    out += incident.str() + StageBoxes(summary, i, paint) + "\n";
  }
  const std::string processors = ProcessorLine(first);
  if (!processors.empty()) {
    out += Wrap(absl::StrCat("Seed ", first.seed, ": ", processors), 0) + "\n";
  }
  out += ExpectationTable(summary, paint) + ComparisonsText(summary, paint);
  absl::StrAppend(&out, "Runs: ", SecondsText(Micros(static_cast<int64_t>(summary.virtual_us))),
                  " virtual s in ", SecondsText(Micros(static_cast<int64_t>(summary.wall_us))),
                  " s of computing\nDigest of digests: ", DigestText(summary.digest), "\n");
  return out + SeedsVerdict(summary, paint);
}

// ---- SeedsJsonWriter ----

SeedsJsonWriter::SeedsJsonWriter(bool array, TextSink out, std::unique_ptr<TextSpool> runs)
    : array_(array), out_(std::move(out)), runs_(std::move(runs)) {}

void SeedsJsonWriter::Add(const RunReport& run) {
  if (!first_) runs_->Append(",\n");
  first_ = false;
  runs_->Append(Indented(JsonReport(run), array_ ? 6 : 4));
}

void SeedsJsonWriter::EndFile(const SeedsReport& file) {
  std::string head = Indented(SeedsJson(file), array_ ? 2 : 0);
  // The object stays open for the runs.
  head.resize(head.rfind('\n'));
  files_.push_back({std::move(head), runs_->size()});
  first_ = true;
}

bool SeedsJsonWriter::Finish(std::span<const FailedRun> /*failed*/) {
  if (files_.empty()) {
    out_("[]\n");
    return true;
  }
  const std::string space = array_ ? "  " : "";
  if (array_) out_("[\n");
  uint64_t begin = 0;
  bool whole = true;
  for (const File& file : files_) {
    if (begin > 0) out_(",\n");
    out_(file.head + ",\n" + space + "  \"runs\": [\n");
    whole = runs_->Copy(begin, file.end, out_) && whole;
    out_(absl::StrCat("\n", space, "  ]\n", space, "}"));
    begin = file.end;
  }
  out_(array_ ? "\n]\n" : "\n");
  return whole;
}

}  // namespace gossamer::sim
