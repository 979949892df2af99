#include "sim/report/formats/markdown_report.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "sim/report/common/brief.h"
#include "sim/report/common/group_text.h"
#include "sim/report/common/impact_text.h"
#include "sim/report/common/processor_text.h"
#include "sim/report/text/sections.h"
#include "sim/report/text/text_report.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

constexpr size_t kIncidentsInTables = 10;
constexpr size_t kReasonsShown = 5;
constexpr size_t kCommandsShown = 3;
constexpr size_t kMaxVictimsListed = 12;
constexpr size_t kRangesInTables = 100;

// Returns "1, 4" or "1 (a3a5545f 10.0.0.7:6379), ...", the first few.
std::string VictimsText(const RunReport& run, const IncidentTimes& incident) {
  std::string out;
  for (size_t i = 0; i < incident.victims.size() && i < kMaxVictimsListed; ++i) {
    const size_t node = incident.victims[i].node.value;
    absl::StrAppend(&out, i == 0 ? "" : ", ", run.names.Text(node));
  }
  if (incident.victims.size() > kMaxVictimsListed) {
    absl::StrAppend(&out, " and ", incident.victims.size() - kMaxVictimsListed, " more");
  }
  return out;
}

// Lists the victims if the nodes have names.
void WriteVictims(const RunReport& run, Document* out) {
  if (run.names.empty()) return;
  std::vector<std::string> items;
  for (size_t i = 0; i < run.incidents.size() && i < kIncidentsInTables; ++i) {
    const IncidentTimes& incident = run.incidents[i];
    items.push_back(absl::StrCat("incident ", incident.number, " at ",
                                 SecondsText(incident.at - Instant{}), " s, ", incident.text, ": ",
                                 VictimsText(run, incident)));
  }
  out->List(items);
}

void WriteSeedIncidents(const SeedsReport& summary, Document* out) {
  const size_t shown = std::min(summary.incidents.size(), kIncidentsInTables);
  if (shown > 0) out->Paragraph("The columns \"min at\" and \"max at\" name seeds.");
  for (size_t i = 0; i < shown; ++i) {
    WriteSeedPhases(summary, i, out);
    WriteMissingPhases(summary, i, out);
  }
  if (summary.incidents.size() > shown) {
    out->Paragraph(absl::StrCat("and ", summary.incidents.size() - shown, " more incidents"));
  }
}

void WriteFailures(const SeedsReport& summary, Document* out) {
  for (const auto& [what, seeds] :
       {std::pair{"Failed", &summary.failed}, std::pair{"Inconclusive", &summary.inconclusive}}) {
    if (seeds->empty() || summary.runs == 1) continue;
    out->Paragraph(absl::StrCat(what, ": ", seeds->size() == 1 ? "seed " : "seeds ",
                                RangesText(*seeds, kRangesInTables)));
  }
  size_t commands = 0;
  for (const RunReport& run : summary.whole) {
    if (run.verdict == Verdict::kPass || ++commands > kCommandsShown) continue;
    out->Paragraph(absl::StrCat("Seed ", run.seed, ": ", ToAbsl(VerdictName(run.verdict))));
    std::vector<std::string> items = run.reasons;
    items.resize(std::min(items.size(), kReasonsShown));
    for (size_t i = 0; i < run.violations.size() && i < kReasonsShown; ++i) {
      const Violation& v = run.violations[i];
      items.push_back(absl::StrCat(SecondsText(v.at - Instant{}), " s, ", v.name(), ": ", v.text));
    }
    out->List(items);
    out->Commands(std::vector{ReproduceCommand(run)});
  }
  const size_t others = summary.runs - summary.passed() - std::min(commands, kCommandsShown);
  if (others == 0) return;
  out->Paragraph("The other " + Plural(others, "seed") + ": the same command with their number.");
}

std::string SetupLine(const SeedsReport& summary) {
  const RunReport& first = summary.first();
  const Scenario& scenario = first.scenario;
  const std::string nodes =
      scenario.group ? GroupSizeText(scenario) + ", " + GroupControlText(*scenario.group)
                     : absl::StrCat(CountText(static_cast<uint64_t>(scenario.node_count())),
                                    " nodes, node timeout ", SecondsText(first.node_timeout), " s");
  const std::string setup =
      absl::StrCat(scenario.file, ", ", nodes, ", rules ", RulesText(first), ", ");
  if (summary.runs == 1) {
    return absl::StrCat(setup, "seed ", first.seed, ", digest ", DigestText(first.result.digest));
  }
  return absl::StrCat(setup, summary.runs, " seeds, ", first.seed, " to ", summary.last_seed, ": ",
                      SeedCountsText(summary));
}

void WriteScenario(const SeedsReport& summary, Document* out) {
  const RunReport& first = summary.first();
  out->Heading(absl::StrCat(first.scenario.name, ": ", ToAbsl(VerdictName(summary.verdict))), 2);
  for (const std::string& warning : summary.Warnings()) {
    out->Paragraph({"Warning: " + warning, "Warning:"});
  }
  const std::string impact = ImpactText(summary.impacts);
  out->Paragraph({impact, impact});
  out->Paragraph(first.scenario.about);
  out->Paragraph(SetupLine(summary));
  out->Paragraph(RulesNote(first));
  if (const std::string line = ProcessorLine(first); !line.empty()) {
    out->Paragraph(summary.runs == 1 ? line : absl::StrCat("Seed ", first.seed, ": ", line));
  }
  if (summary.runs == 1) {
    for (const std::string& line : FailoverLines(first)) out->Paragraph(line);
    WriteVictims(first, out);
    WritePhases(first, out);
  } else {
    WriteSeedIncidents(summary, out);
  }
  out->Heading("Checks");
  WriteExpectations(summary, out);
  WriteBaseline(summary, out);
  WriteFailures(summary, out);
}

}  // namespace

std::string MarkdownReport(std::span<const SeedsReport> files) {
  Document out(Document::Format::kMarkdown);
  for (const SeedsReport& file : files) WriteScenario(file, &out);
  return out.str();
}

}  // namespace gossamer::sim
