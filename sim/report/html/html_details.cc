#include "sim/report/html/html_details.h"

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "sim/report/common/application_text.h"
#include "sim/report/common/client_report.h"
#include "sim/report/common/impact_text.h"
#include "sim/report/common/processor_text.h"
#include "sim/report/common/rounded_text.h"
#include "sim/report/common/step_text.h"
#include "sim/report/html/html_charts.h"
#include "sim/report/html/html_plots.h"
#include "sim/report/html/markup.h"
#include "sim/report/text/sections.h"
#include "sim/report/text/text_report.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::html {
namespace {

constexpr size_t kIncidentsListed = 50;
constexpr size_t kFailuresShown = 20;
// A row per victim takes about 700 bytes, and the replay has the shards of larger incidents.
constexpr size_t kMaxVictimRows = 40;

template <class Report>
std::string Rendered(void (*write)(const Report&, Document*), const Report& report) {
  Document out(Document::Format::kHtml);
  write(report, &out);
  return out.str();
}

std::string StepsTable(const RunReport& run) {
  Document::Rows table = {{"at, s", "what", "nodes", "refused"}};
  for (size_t i = 0; i < run.steps.size() && i < kIncidentsListed; ++i) {
    const TimelineStep& step = run.steps[i];
    const std::string progress = step.progress ? ": " + ProgressText(*step.progress) : "";
    table.push_back({SecondsText(step.at - Instant{}), step.text + progress,
                     CountText(step.nodes.size()),
                     step.refusals.empty() ? std::string() : step.refusals.front()});
  }
  std::string out = Table(table, Document::kAllText);
  if (run.steps.size() > kIncidentsListed) {
    out += Paragraph(absl::StrCat("and ", run.steps.size() - kIncidentsListed, " more"));
  }
  return out;
}

std::string ElectionsTable(const RunReport& run) {
  const ElectionTotals& e = run.elections;
  if (e.started == 0 && e.takeovers == 0) return {};
  Document::Rows table = {{"elections", "count"}};
  const std::pair<const char*, uint64_t> rows[] = {{"started", e.started},
                                                   {"won", e.won},
                                                   {"lost", e.lost()},
                                                   {"expired", e.expired},
                                                   {"retried", e.retried},
                                                   {"started by an operator", e.manual},
                                                   {"takeovers without votes", e.takeovers},
                                                   {"votes granted", e.votes_granted}};
  for (const auto& [name, count] : rows) table.push_back({name, CountText(count)});
  for (size_t i = 0; i < e.votes_refused.size(); ++i) {
    if (e.votes_refused[i] == 0) continue;
    table.push_back({absl::StrCat("votes refused: ", ToAbsl(NameOf(static_cast<VoteRefusal>(i)))),
                     CountText(e.votes_refused[i])});
  }
  return Table(table);
}

std::string ViolationsTable(const SeedsReport& summary) {
  Document::Rows table = {{"seed", "invariant", "at, s", "what"}};
  size_t rows = 0;
  for (const RunReport& run : summary.whole) {
    for (const Violation& v : run.violations) {
      if (++rows <= kFailuresShown) {
        table.push_back({absl::StrCat(run.seed), v.name(), SecondsText(v.at - Instant{}), v.text});
      }
    }
  }
  return Table(table, Document::kAllText);
}

std::string ClientsTable(const RunReport& run) {
  Document::Rows table = {{"what", "of this run"}};
  for (const ClientLine& line : ClientLines(run)) table.push_back({line.name, line.text});
  return Table(table, Document::kAllText);
}

std::string ApplicationTables(const RunReport& run) {
  Document::Rows facts = {{"what", "of this run"}};
  for (const ClientLine& line : ApplicationLines(run)) facts.push_back({line.name, line.text});
  Document::Rows output = {{"its last output, with the time since the start"}};
  for (const std::string& line : ApplicationOutput(run)) output.push_back({line});
  return Table(facts, Document::kAllText) + Table(output, Document::kAllText);
}

std::string CpuSection(const std::string& id, const RunReport& run) {
  const std::string figure = CpuFigure(id, run);
  if (!figure.empty()) {
    return Paragraph(ProcessorLine(run) + ".") + CpuOverTimeFigure(id, run) + figure;
  }
  return Paragraph(
      absl::StrCat("CPU model: ", CpuText(run.cpu),
                   ". Work takes no time in this run; --cpu redis-7 models its cost."));
}

std::string SummaryParagraphs(const SeedsReport& seeds, const RunReport& run) {
  std::string out = Paragraph(ImpactText(seeds.impacts));
  for (const std::string& text : {run.scenario.about, RulesNote(run)}) {
    if (!text.empty()) out += Paragraph(text, "soft");
  }
  return out + Paragraph(absl::StrCat("Scenario file ", run.scenario.file, " (",
                                      run.environment.scenario_hash, "), transport ",
                                      ToAbsl(NameOf(run.transport)), ", digest ",
                                      DigestText(run.result.digest)),
                         "soft");
}

std::string StoryTable(const RunReport& run, std::span<const StoryEntry> story) {
  Document::Rows table = {{"time", "event"}};
  const Instant zero = ClockZero(run);
  for (const StoryEntry& entry : story) table.push_back({ClockText(entry.at - zero), entry.text});
  return Table(table, Document::kAllText);
}

std::string VictimFigures(const std::string& id, const RunReport& run) {
  size_t victims = 0;
  for (const IncidentTimes& incident : run.incidents) victims += incident.victims.size();
  return victims > kMaxVictimRows ? std::string() : ShardFigures(id, run);
}

}  // namespace

std::string Details(const std::string& id, const SeedsReport& seeds, const RunReport& run,
                    std::span<const StoryEntry> story) {
  const std::string traffic = TrafficFigures(id, run);
  const std::string sections[] = {
      Folded("Summary", "the outcome in full, with exact figures",
             SummaryParagraphs(seeds, run) + Rendered(WriteTotals, run)),
      Folded("Every event", CountText(story.size()) + " in the replay", StoryTable(run, story)),
      Folded("Checks", VerdictName(seeds.verdict), Rendered(WriteExpectations, seeds)),
      Folded("Baseline", seeds.baseline, Rendered(WriteBaseline, seeds)),
      Folded("Violations", "of invariants", ViolationsTable(seeds)),
      Folded("Application", "its commands, connections and output", ApplicationTables(run)),
      Folded("Clients", "requests, errors and latency", ClientsTable(run)),
      Folded("Faults and actions", "as the scenario has them",
             StepsTable(run) + Rendered(WriteIncidents, run)),
      Folded("Phases", "detect, agree, elect, spread",
             StageFigure(id, seeds) + VictimFigures(id, run) + DistributionFigures(id, seeds)),
      Folded("Failure detection", "PFAIL, FAIL and cluster state", ViewFigures(id, run)),
      Folded("Elections",
             absl::StrCat(CountText(run.elections.won), " of ", CountText(run.elections.started),
                          " won"),
             ElectionsTable(run)),
      Folded("Bus traffic", "messages and bytes",
             traffic.empty() ? traffic : traffic + Rendered(WriteTraffic, run)),
      Folded("CPU", CpuText(run.cpu), CpuSection(id, run))};
  std::string out;
  for (const std::string& section : sections) out += section;
  return Element("section", "card details", out) + "\n";
}

}  // namespace gossamer::sim::html
