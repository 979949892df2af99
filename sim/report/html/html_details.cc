#include "sim/report/html/html_details.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "sim/report/common/client_report.h"
#include "sim/report/common/impact_text.h"
#include "sim/report/common/processor_text.h"
#include "sim/report/common/rounded_text.h"
#include "sim/report/common/step_text.h"
#include "sim/report/html/html_charts.h"
#include "sim/report/html/html_plots.h"
#include "sim/report/html/markup.h"
#include "sim/report/text/text_report.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::html {
namespace {

constexpr size_t kIncidentsListed = 50;
constexpr size_t kFailuresShown = 20;
// A row per victim takes about 700 bytes, and the replay has the shards of larger incidents.
constexpr size_t kMaxVictimRows = 40;

std::string IncidentTable(const RunReport& run) {
  if (run.incidents.empty()) return {};
  Table table({"incident", "at", "victims", "primaries", "shards lost", "first PFAIL", "first FAIL",
               "FAIL known to all", "covered", "cluster ok"});
  for (size_t i = 0; i < run.incidents.size() && i < kIncidentsListed; ++i) {
    const IncidentTimes& incident = run.incidents[i];
    const auto since = [&](std::optional<Instant> at) {
      return at ? SecondsText(*at - incident.at) : std::string("-");
    };
    table.Add({absl::StrCat(incident.number, ": ", incident.text),
               SecondsText(incident.at - Instant{}), CountText(incident.victims.size()),
               CountText(incident.primaries()), CountText(incident.lost_shards.size()),
               since(incident.FirstPfail()), since(incident.FirstFail()),
               since(incident.AllFail(2)), since(incident.SlotsCovered()),
               since(incident.ClusterOk())});
  }
  std::string out = table.Markup();
  if (run.incidents.size() > kIncidentsListed) {
    out += Paragraph(absl::StrCat("and ", run.incidents.size() - kIncidentsListed, " more"));
  }
  for (const RollingRestart& restart : run.rolling_restarts) {
    out += Paragraph(absl::StrCat("Rolling restart: ", RollingText(restart), "."));
  }
  if (run.syncs) out += Paragraph("Replication: " + SyncText(*run.syncs) + ".");
  for (const IncidentTimes& incident : run.incidents) {
    const std::string quorum = QuorumText(incident);
    if (quorum.empty()) continue;
    out += Paragraph(absl::StrCat("No quorum after incident ", incident.number, ": ", quorum,
                                  ", so no node can be marked FAIL and no vote won."));
  }
  return out;
}

std::string StepsTable(const RunReport& run) {
  if (run.steps.empty()) return {};
  Table table({"at, s", "what", "nodes", "refused"}, "words");
  for (size_t i = 0; i < run.steps.size() && i < kIncidentsListed; ++i) {
    const TimelineStep& step = run.steps[i];
    const std::string progress = step.progress ? ": " + ProgressText(*step.progress) : "";
    table.Add({SecondsText(step.at - Instant{}), step.text + progress, CountText(step.nodes.size()),
               step.refusals.empty() ? std::string() : step.refusals.front()});
  }
  std::string out = table.Markup();
  if (run.steps.size() > kIncidentsListed) {
    out += Paragraph(absl::StrCat("and ", run.steps.size() - kIncidentsListed, " more"));
  }
  return out;
}

std::string ElectionsTable(const RunReport& run) {
  const ElectionTotals& e = run.elections;
  if (e.started == 0 && e.takeovers == 0) return {};
  Table table({"elections", "count"});
  const std::pair<const char*, uint64_t> rows[] = {{"started", e.started},
                                                   {"won", e.won},
                                                   {"lost", e.lost()},
                                                   {"expired", e.expired},
                                                   {"retried", e.retried},
                                                   {"started by an operator", e.manual},
                                                   {"takeovers without votes", e.takeovers},
                                                   {"votes granted", e.votes_granted}};
  for (const auto& [name, count] : rows) table.Add({name, CountText(count)});
  for (size_t i = 0; i < e.votes_refused.size(); ++i) {
    if (e.votes_refused[i] == 0) continue;
    table.Add(
        {absl::StrCat("votes refused: ", ToAbsl(VoteRefusalName(static_cast<VoteRefusal>(i)))),
         CountText(e.votes_refused[i])});
  }
  return table.Markup();
}

std::string TrafficTable(const RunReport& run) {
  const TrafficTotals& traffic = run.result.traffic;
  Table table({"type", "messages", "bytes", "gossip entries"});
  for (size_t i = 0; i <= kMessageTypes; ++i) {
    if (traffic.messages[i] == 0) continue;
    table.Add({i == kMessageTypes ? std::string("unknown")
                                  : std::string(MessageTypeName(static_cast<MessageType>(i))),
               CountText(traffic.messages[i]), BytesText(traffic.bytes[i]),
               CountText(traffic.entries[i])});
  }
  return table.Markup();
}

std::string ExpectationsTable(const SeedsReport& summary) {
  Table table({"seed", "expectation", "verdict", "measured"}, "words");
  size_t rows = 0;
  const bool many = summary.runs > 1;
  for (const RunReport& run : summary.whole) {
    for (const ExpectationResult& result : run.expectations) {
      // Of many seeds only what did not pass is worth a row.
      if (many && (result.verdict == Verdict::kPass || rows >= kFailuresShown)) continue;
      ++rows;
      table.Add({absl::StrCat(run.seed), run.scenario.expect[result.index].text,
                 std::string(VerdictName(result.verdict)), result.reason});
    }
  }
  if (rows == 0) return Paragraph(many ? "Met by every seed." : "None.");
  std::string out = table.Markup();
  size_t all = 0;
  for (const SeedVerdicts& seeds : summary.expectations) all += seeds.size();
  if (many && all > rows) out += Paragraph(absl::StrCat("and ", all - rows, " more"));
  return out;
}

std::string ComparisonsTable(const SeedsReport& summary) {
  if (summary.comparisons.empty()) return {};
  Table table({"figure", "verdict", "against " + summary.baseline}, "words");
  for (const SeedsComparison& comparison : summary.comparisons) {
    table.Add({comparison.name, std::string(VerdictName(comparison.verdict)), comparison.text});
  }
  return table.Markup();
}

std::string ViolationsTable(const SeedsReport& summary) {
  Table table({"seed", "invariant", "at, s", "what"}, "words");
  size_t rows = 0;
  for (const RunReport& run : summary.whole) {
    for (const Violation& v : run.violations) {
      if (++rows <= kFailuresShown) {
        table.Add({absl::StrCat(run.seed), v.invariant, SecondsText(v.at), v.text});
      }
    }
  }
  return rows == 0 ? std::string() : table.Markup();
}

std::string ClientsTable(const RunReport& run) {
  const std::vector<ClientLine> lines = ClientLines(run);
  if (lines.empty()) return {};
  Table table({"what", "of this run"}, "words");
  for (const ClientLine& line : lines) table.Add({line.name, line.text});
  return table.Markup();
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

std::string SummaryText(const SeedsReport& seeds, const RunReport& run) {
  std::string out = Paragraph(ImpactText(seeds.impacts));
  for (const std::string& text : {run.scenario.about, RulesNote(run)}) {
    if (!text.empty()) out += Paragraph(text, "soft");
  }
  return out + Paragraph(absl::StrCat("Scenario file ", run.scenario.file, " (",
                                      run.environment.scenario_hash, "), transport ",
                                      ToAbsl(TransportName(run.transport)), ", digest ",
                                      DigestText(run.result.digest)),
                         "soft");
}

std::string StoryTable(const RunReport& run, std::span<const StoryEntry> story) {
  Table table({"time", "event"}, "words");
  const Instant zero = ClockZero(run);
  for (const StoryEntry& entry : story) table.Add({ClockText(entry.at - zero), entry.text});
  return table.Markup();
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
      Folded("Summary", "the outcome in full, with exact figures", SummaryText(seeds, run)),
      Folded("Every event", CountText(story.size()) + " in the replay", StoryTable(run, story)),
      Folded("Checks", VerdictName(seeds.verdict), ExpectationsTable(seeds)),
      Folded("Baseline", seeds.baseline, ComparisonsTable(seeds)),
      Folded("Violations", "of invariants", ViolationsTable(seeds)),
      Folded("Clients", "requests, errors and latency", ClientsTable(run)),
      Folded("Faults and actions", "as the scenario has them",
             StepsTable(run) + IncidentTable(run)),
      Folded("Phases", "detect, agree, elect, spread",
             StageFigure(id, seeds) + VictimFigures(id, run) + DistributionFigures(id, seeds)),
      Folded("Failure detection", "PFAIL, FAIL and cluster state", ViewFigures(id, run)),
      Folded("Elections",
             absl::StrCat(CountText(run.elections.won), " of ", CountText(run.elections.started),
                          " won"),
             ElectionsTable(run)),
      Folded("Bus traffic", "messages and bytes",
             traffic.empty() ? traffic : traffic + TrafficTable(run)),
      Folded("CPU", CpuText(run.cpu), CpuSection(id, run))};
  std::string out;
  for (const std::string& section : sections) out += section;
  return Element("section", "card details", out) + "\n";
}

}  // namespace gossamer::sim::html
