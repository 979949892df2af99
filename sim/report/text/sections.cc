#include "sim/report/text/sections.h"

#include <algorithm>
#include <array>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/base/strings.h"
#include "sim/measure/phases.h"
#include "sim/report/common/group_text.h"
#include "sim/report/text/seeds_report.h"
#include "sim/report/text/text_report.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

// Returns "3 primaries, 5 replicas".
std::string VictimsText(const IncidentTimes& incident) {
  const size_t primaries = incident.primaries();
  const size_t replicas = incident.victims.size() - primaries;
  std::string text;
  if (primaries > 0) text = Plural(primaries, "primary");
  if (replicas > 0) absl::StrAppend(&text, text.empty() ? "" : ", ", Plural(replicas, "replica"));
  return text;
}

std::string RefusalsText(const ElectionTotals& elections) {
  std::string text;
  for (size_t i = 0; i < elections.votes_refused.size(); ++i) {
    if (elections.votes_refused[i] == 0) continue;
    absl::StrAppend(&text, text.empty() ? " (" : ", ", CountText(elections.votes_refused[i]), " ",
                    ToAbsl(NameOf(static_cast<VoteRefusal>(i))));
  }
  return text.empty() ? text : text + ")";
}

// Says how long a won election waited for its votes.
std::string VotesText(const ElectionTotals& elections) {
  const std::optional<int64_t> median_us = elections.VotesUs(500);
  if (!median_us) return "";
  return absl::StrCat(" in ", ThousandthsText(static_cast<uint64_t>(*median_us)),
                      " (median; at most ",
                      ThousandthsText(static_cast<uint64_t>(*elections.VotesUs(1000))), ")");
}

// Returns "60.000 s", or "31.204 to 45.870 s" where the seeds drew the moment.
std::string InjectedText(const SeedIncident& incident) {
  const std::string from = SecondsText(incident.first_at - Instant{});
  if (incident.first_at == incident.last_at) return from + " s";
  return absl::StrCat(from, " to ", SecondsText(incident.last_at - Instant{}), " s");
}

// Returns a victim of the incident that was not taken care of, or any.
NodeIndex WorstVictim(const IncidentTimes& incident) {
  const auto rank = [](const VictimTimes& v) {
    const bool stayed = !v.returned;
    return std::tuple(v.first_fail.has_value() + (v.covered || !v.was_primary) + !stayed,
                      !v.was_primary);
  };
  return std::min_element(
             incident.victims.begin(), incident.victims.end(),
             [&](const VictimTimes& a, const VictimTimes& b) { return rank(a) < rank(b); })
      ->node;
}

// Returns "7: covered 31 s after ...": what was measured by the first seed that did not meet it.
std::string FirstOther(const SeedsReport& summary, size_t expectation) {
  for (const RunReport& run : summary.whole) {
    if (expectation >= run.expectations.size()) continue;
    const ExpectationResult& result = run.expectations[expectation];
    if (result.verdict == Verdict::kPass) continue;
    return absl::StrCat(run.seed, ": ", result.reason);
  }
  return {};
}

Phrase VerdictCell(Verdict verdict) {
  return {std::string(VerdictName(verdict)), "fail", Tone::kBad};
}

}  // namespace

void WritePhases(const RunReport& report, Document* out) {
  if (report.incidents.empty()) return;
  std::vector<std::pair<const Phase*, PhaseSamples>> rows;
  size_t most = 0;
  for (const Phase& phase : Phases()) {
    PhaseSamples samples = SamplesOf(phase, report.incidents);
    if (samples.expected == 0) continue;
    most = std::max(most, samples.expected);
    rows.emplace_back(&phase, std::move(samples));
  }
  Document::Row head = {
      "from the injection, seconds", "samples", "min", "p50", "p90", "p99", "max"};
  if (most == 1) head = {"from the injection", "seconds"};
  Document::Rows table = {head};
  for (const auto& [phase, samples] : rows) {
    Document::Row row = {std::string(phase->label)};
    if (most > 1) {
      row.emplace_back(CountText(samples.values.size()));
      if (samples.values.size() < samples.expected) {
        absl::StrAppend(&row.back().text, " of ", CountText(samples.expected));
      }
    }
    for (const uint32_t percent : {0, 50, 90, 99, 100}) {
      row.emplace_back(samples.values.empty() ? "-"
                                              : SecondsText(Quantile(samples.values, percent)));
      if (most == 1) break;
    }
    table.push_back(std::move(row));
  }
  out->Heading("Detection and failover");
  out->Table(table);
}

void WriteIncidents(const RunReport& report, Document* out) {
  if (report.incidents.empty()) return;
  Document::Rows table = {
      {"incident", "victims", "at", "lost", "PFAIL", "FAIL", "all FAIL", "covered", "cluster ok"}};
  for (const IncidentTimes& incident : report.incidents) {
    if (table.size() > kIncidentsShown) break;
    const auto since = [&](std::optional<Instant> at) {
      return at ? SecondsText(*at - incident.at) : std::string("-");
    };
    table.push_back({absl::StrCat(incident.number, " ", ToAbsl(FaultName(incident.fault))),
                     VictimsText(incident), SecondsText(incident.at - Instant{}),
                     absl::StrCat(incident.lost_shards.size()), since(incident.FirstPfail()),
                     since(incident.FirstFail()), since(incident.AllFail(2)),
                     since(incident.SlotsCovered()), since(incident.ClusterOk())});
  }
  out->Heading("Incidents");
  out->Table(table, 2);
  for (const IncidentTimes& incident : report.incidents) {
    const size_t lost = incident.lost_shards.size();
    if (lost == 0) continue;
    const std::string text =
        absl::StrCat("incident ", incident.number, " took every node of ", Plural(lost, "shard"),
                     ": their slots are not served until a node of theirs is back");
    out->Paragraph({text, "every node", Tone::kBad});
  }
  if (report.incidents.size() > kIncidentsShown) {
    out->Paragraph(absl::StrCat("and ", report.incidents.size() - kIncidentsShown, " more"));
  }
}

void WriteTotals(const RunReport& report, Document* out) {
  const auto line = [&](const auto&... parts) { out->Paragraph(absl::StrCat(parts...)); };
  if (report.group != nullptr) {
    for (const std::string& text : FailoverLines(report)) line(text);
    return;
  }
  const ElectionTotals& e = report.elections;
  uint64_t refused = 0;
  for (const uint64_t count : e.votes_refused) refused += count;
  line("Elections: ", CountText(e.started), " started, ", CountText(e.won), " won", VotesText(e),
       ", ", CountText(e.lost()), " lost, ", CountText(e.retried),
       " retried; votes: ", CountText(e.votes_granted), " granted, ", CountText(refused),
       " refused", RefusalsText(e));
  const Unavailability& down = report.unavailability;
  line("Slots without a server: ", CountText(down.survivors / 1000000), " slot-seconds",
       down.lost > 0 ? ", and " + CountText(down.lost / 1000000) + " of shards lost as a whole"
                     : "");
  for (const RollingRestart& restart : report.rolling_restarts) {
    line("Rolling restart: ", RollingText(restart));
  }
  if (report.syncs) line("Replication: ", SyncText(*report.syncs));
  line("False FAILs: ", CountText(report.false_fails),
       ", false PFAILs: ", CountText(report.false_pfails));
  for (const IncidentTimes& incident : report.incidents) {
    if (incident.observers == 0) {
      line("Incident ", incident.number,
           " hit every live node: no node is left to observe its phases and its costs");
    }
    const std::string quorum = QuorumText(incident);
    if (quorum.empty()) continue;
    out->Paragraph({absl::StrCat("No quorum after incident ", incident.number, ": ", quorum,
                                 ", so no node can be marked FAIL and no vote won"),
                    "No quorum", Tone::kDoubt});
  }
}

void WriteTraffic(const RunReport& report, Document* out) {
  if (report.group != nullptr) return;
  const TrafficTotals& traffic = report.result.traffic;
  const uint64_t seconds = std::max<uint64_t>(report.virtual_us() / 1000000, 1);
  const uint64_t nodes = static_cast<uint64_t>(report.scenario.node_count());
  Document::Rows table = {
      {"Traffic", "messages", "bytes", "gossip entries", "messages/s per node"}};
  std::array<uint64_t, 3> total{};
  const auto row = [&](std::string name, uint64_t messages, uint64_t bytes, uint64_t entries) {
    const uint64_t tenths = messages * 10 / seconds / std::max<uint64_t>(nodes, 1);
    table.push_back({std::move(name), CountText(messages), BytesText(bytes), CountText(entries),
                     absl::StrFormat("%d.%d", tenths / 10, tenths % 10)});
  };
  for (size_t i = 0; i <= kMessageTypes; ++i) {
    total[0] += traffic.messages[i];
    total[1] += traffic.bytes[i];
    total[2] += traffic.entries[i];
    if (traffic.messages[i] == 0) continue;
    const MessageType type = static_cast<MessageType>(i);
    row(i == kMessageTypes ? "unknown" : std::string(MessageTypeName(type)), traffic.messages[i],
        traffic.bytes[i], traffic.entries[i]);
  }
  row("all", total[0], total[1], total[2]);
  out->Table(table);
}

void WriteSeedPhases(const SeedsReport& summary, size_t index, Document* out) {
  const SeedIncident& incident = summary.incidents[index];
  out->Heading(absl::StrCat("Incident ", incident.number, " at ", InjectedText(incident), ": ",
                            incident.text));
  Document::Rows table = {{"from the injection, seconds", absl::StrCat("of ", summary.runs), "min",
                           "p50", "p90", "p99", "max", "min at", "max at"}};
  for (const SeedPhase& phase : summary.phases) {
    if (phase.incident != index) continue;
    Document::Row row = {std::string(phase.label), absl::StrCat(phase.values.size())};
    for (const uint32_t percent : {0, 50, 90, 99, 100}) {
      row.emplace_back(phase.values.empty() ? "-" : SecondsText(Quantile(phase.values, percent)));
    }
    if (!phase.values.empty()) {
      row.emplace_back(absl::StrCat(phase.min_seed));
      row.emplace_back(absl::StrCat(phase.max_seed));
    }
    table.push_back(std::move(row));
  }
  out->Table(table);
}

void WriteMissingPhases(const SeedsReport& summary, size_t index, Document* out) {
  if (const SeedIncident& incident = summary.incidents[index]; incident.without_quorum > 0) {
    out->Paragraph({absl::StrCat("No quorum in ", incident.without_quorum, " of ",
                                 Plural(summary.runs, "seed"), ": ", incident.quorum),
                    "No quorum", Tone::kDoubt});
  }
  const std::vector<LackingPhases> all = LackingOf(summary, index);
  if (all.empty()) return;
  for (const LackingPhases& phases : all) {
    const std::vector<uint64_t>& seeds = phases.first->lacking;
    std::string text = absl::StrCat(seeds.size(), " of ", Plural(summary.runs, "seed"),
                                    " without \"", ToAbsl(phases.first->label), "\"");
    if (phases.more > 0) absl::StrAppend(&text, " and ", Plural(phases.more, "later phase"));
    absl::StrAppend(&text, ": ", RangesText(seeds));
    out->Paragraph({text, "without", Tone::kDoubt});
  }
  const RunReport& run = summary.WholeOf(all.front().first->lacking.front());
  out->Paragraph("To look at one:");
  out->Commands(std::vector{ExplainCommand(run, WorstVictim(run.incidents[index]))});
}

void WriteExpectations(const SeedsReport& summary, Document* out) {
  const RunReport& first = summary.first();
  Document::Rows table = {{"expectation", "verdict", "measured"}};
  if (summary.runs > 1) table = {{"expectation", "passed", "first other seed"}};
  for (size_t i = 0; i < first.expectations.size(); ++i) {
    const ExpectationResult& result = first.expectations[i];
    const std::string& text = first.scenario.expect[result.index].text;
    const size_t passed = summary.runs - summary.expectations[i].size();
    if (summary.runs == 1) {
      table.push_back({text, VerdictCell(result.verdict), result.reason});
    } else {
      table.push_back({text, absl::StrCat(passed, " of ", summary.runs), FirstOther(summary, i)});
    }
  }
  out->Table(table, Document::kAllText);
}

void WriteBaseline(const SeedsReport& summary, Document* out) {
  Document::Rows table = {{"against " + summary.baseline, "verdict", "measured"}};
  for (const SeedsComparison& comparison : summary.comparisons) {
    table.push_back({comparison.name, VerdictCell(comparison.verdict), comparison.text});
  }
  out->Table(table, Document::kAllText);
}

}  // namespace gossamer::sim
