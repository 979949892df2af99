#include "sim/report/text/text_report.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/base/strings.h"
#include "sim/check/evidence/program_report.h"
#include "sim/measure/outcome.h"
#include "sim/report/common/application_text.h"
#include "sim/report/common/client_report.h"
#include "sim/report/common/group_text.h"
#include "sim/report/common/headline.h"
#include "sim/report/common/impact_text.h"
#include "sim/report/common/processor_text.h"
#include "sim/report/common/run_command.h"
#include "sim/report/common/stage_text.h"
#include "sim/report/text/sections.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/schema/describe.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/text/escape.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

// When there are more victims than this, only the extremes are shown one by one.
constexpr size_t kVictimsShown = 12;

// Puts the slowest first: what never happened, then by cover (primaries) or by FAIL.
bool Slower(const VictimTimes& a, const VictimTimes& b) {
  const auto rank = [](const VictimTimes& v) {
    const std::optional<Instant> at = v.was_primary ? v.covered : v.fail_known.back();
    return std::make_pair(v.was_primary ? 0 : 1, -(at ? at->us : INT64_MAX));
  };
  return std::make_pair(rank(a), a.node) < std::make_pair(rank(b), b.node);
}

void AddVictimRow(const IncidentTimes& incident, const VictimTimes& v, TextTable* table) {
  const auto since = [&](std::optional<Instant> at) {
    return at ? SecondsText(*at - incident.at) : std::string("-");
  };
  const std::string role = absl::StrCat(v.was_primary ? "primary" : "replica",
                                        v.has_survivor ? "" : " lost", v.returned ? " back" : "");
  std::vector<std::string> row = {absl::StrCat(v.node.value), role,
                                  absl::StrCat(v.shard),      since(v.first_pfail),
                                  since(v.first_fail),        since(v.fail_known.back())};
  if (v.was_primary) {
    row.insert(row.end(),
               {since(v.election), absl::StrCat(v.elections), since(v.promoted),
                v.winner == NodeIndex{} ? "-" : absl::StrCat(v.winner.value), since(v.covered)});
  }
  table->Add(std::move(row));
}

// Returns the names of those nodes: " names: 1 is a3a5545f 10.0.0.7:6379; ...".
std::string NamesText(const std::set<NodeIndex>& nodes, const NodeNames& names) {
  std::vector<std::string> items;
  for (const NodeIndex node : nodes) {
    if (names.Of(node.value).empty()) continue;
    items.push_back(absl::StrCat(node.value, " is ", ToAbsl(names.Of(node.value))));
  }
  return items.empty() ? std::string() : WrapItems("names:", items, ";", 2);
}

std::string VictimTable(const IncidentTimes& incident, const NodeNames& names, const Paint& paint) {
  std::vector<VictimTimes> victims = incident.victims;
  std::sort(victims.begin(), victims.end(), Slower);
  const bool all = victims.size() <= kVictimsShown;
  TextTable table({"node", "role", "shard", "PFAIL", "FAIL", "all FAIL", "elect", "tries", "won",
                   "by node", "covered"});
  table.Left(1);
  const size_t primaries = incident.primaries();
  std::set<NodeIndex> shown;
  for (size_t i = 0; i < victims.size(); ++i) {
    // The slowest four and the fastest two primaries stand for the rest.
    const bool extreme = i < 4 || (i + 2 >= primaries && i < primaries);
    if (!all && !extreme) continue;
    AddVictimRow(incident, victims[i], &table);
    shown.insert({victims[i].node, victims[i].winner});
  }
  const std::string title = absl::StrCat("Victims of incident ", incident.number);
  const std::string head =
      title + ": " + Clip(incident.text, 50) + (all ? "" : " (slowest and fastest)");
  return paint.First(Tone::kTitle, title, Wrap(head, 0)) + table.Render(2) +
         NamesText(shown, names);
}

// Tells of actions, and faults that took nobody away; the others are incidents with times of their
// own.
std::string StepsText(const RunReport& report, const Paint& paint) {
  std::string out;
  size_t shown = 0;
  for (const TimelineStep& step : report.steps) {
    const bool incident =
        std::any_of(report.incidents.begin(), report.incidents.end(),
                    [&](const IncidentTimes& i) { return i.at == step.at && i.text == step.text; });
    if ((incident && step.refusals.empty()) || ++shown > kIncidentsShown) continue;
    out += Wrap(absl::StrCat(SecondsText(step.at - Instant{}), " s  ", step.text, ": ",
                             Plural(step.nodes.size(), "node"),
                             step.progress ? "; " + ProgressText(*step.progress) : ""),
                2);
    if (step.nodes.size() <= kVictimsShown) {
      out += NamesText({step.nodes.begin(), step.nodes.end()}, report.names);
    }
    for (size_t i = 0; i < step.refusals.size() && i < 3; ++i) {
      out += paint.First(Tone::kDoubt, "refused by", Wrap("refused by " + step.refusals[i], 4));
    }
  }
  if (out.empty()) return out;
  if (shown > kIncidentsShown) absl::StrAppend(&out, "  and ", shown - kIncidentsShown, " more\n");
  return paint(Tone::kTitle, "Other steps") + "\n" + out + "\n";
}

std::string MemoryLine(const RunReport& report) {
  // Real programs have processes of their own, which are not measured.
  if (report.programs != nullptr) return "";
  const MemoryByKind& m = report.result.memory;
  const std::pair<const char*, uint64_t> kinds[] = {{"peer tables", m.peer_tables},
                                                    {"failure reports", m.failure_reports},
                                                    {"slot maps", m.slot_maps},
                                                    {"connections", m.connections},
                                                    {"messages", m.messages},
                                                    {"shared facts", m.shared_facts},
                                                    {"names", m.names},
                                                    {"events", m.events}};
  std::vector<std::string> items;
  for (const auto& [name, bytes] : kinds) {
    if (bytes > 0) items.push_back(absl::StrCat(name, " ", MemoryText(bytes)));
  }
  if (report.environment.peak_rss_bytes > 0) {
    items.push_back("process " + MemoryText(report.environment.peak_rss_bytes));
  }
  return WrapItems("Peak memory:", items, ",", 0);
}

std::string NotSimulatedLine(const RunReport& report) {
  const auto& programs = report.result.programs;
  if (programs == nullptr || programs->not_simulated.empty()) return "";
  return WrapItems(
      "Not simulated:", {programs->not_simulated.begin(), programs->not_simulated.end()}, ",", 0);
}

std::string ProcessorParagraph(const RunReport& report, const Paint& paint) {
  const std::string text = ProcessorText(report);
  return text.empty() ? text : paint.First(Tone::kTitle, "Processors:", text) + "\n";
}

std::string ThreadsLine(const SharedWork& work) {
  if (work.in_lanes == 0) return "";
  const auto share = [](uint64_t part, uint64_t whole) {
    const uint64_t tenths = part * 1000 / whole;
    return absl::StrFormat("%d.%d %%", tenths / 10, tenths % 10);
  };
  return absl::StrFormat("Threads: %d shared %s of the events; the busiest of each moment had %s\n",
                         work.threads, share(work.in_lanes, work.in_lanes + work.alone),
                         share(work.in_busiest_lane, work.in_lanes));
}

std::string RunLine(const RunReport& report) {
  const uint64_t wall_us = std::max<uint64_t>(report.environment.wall_us, 1);
  const uint64_t tenths = report.virtual_us() * 10 / wall_us;
  return absl::StrFormat("Run: %s virtual s in %s s, %d.%d times real time, %s events\n",
                         SecondsText(Micros(static_cast<int64_t>(report.virtual_us()))),
                         SecondsText(Micros(static_cast<int64_t>(wall_us))), tenths / 10,
                         tenths % 10, CountText(report.result.traffic.events)) +
         (report.result.end == RunEnd::kSettled ? "Ended early: the cluster had settled\n" : "") +
         ThreadsLine(report.result.work);
}

std::string VerdictText(const RunReport& report, const Paint& paint) {
  std::string out = absl::StrCat(paint(Tone::kTitle, "Verdict:"), " ",
                                 paint(ToneOf(report.verdict), VerdictName(report.verdict)), "\n");
  out += WarningLines(report.warnings, paint);
  for (const std::string& reason : report.reasons) out += Wrap("- " + reason, 2);
  if (report.verdict != Verdict::kPass) {
    absl::StrAppend(&out, paint(Tone::kTitle, "To reproduce:"), "\n  ", ReproduceCommand(report),
                    "\n");
  }
  return out;
}

std::string InvariantsText(const RunReport& report, const Paint& paint) {
  std::vector<std::string> judged;
  std::vector<std::string> unjudged;
  std::vector<std::string> need_model;
  std::string exempt;
  for (const InvariantVerdict& invariant : report.invariants) {
    if (report.programs != nullptr && !InfoOf(invariant.invariant).on_binaries()) {
      need_model.push_back(invariant.name());
    } else if (invariant.judged == 0) {
      unjudged.push_back(invariant.name());
    } else {
      judged.push_back(absl::StrCat(invariant.name(), " ", CountText(invariant.judged)));
    }
    if (invariant.exemptions.empty()) continue;
    exempt += Wrap(
        absl::StrCat("exempt from ", invariant.name(), ": ", ExemptionsText(invariant.exemptions)),
        2);
    for (const auto& [reason, cause] : invariant.causes)
      exempt += Wrap((cause.event == reason ? "" : reason + ": ") + CauseText(cause), 4);
  }
  if (report.invariants.empty()) return {};
  return paint(Tone::kTitle, "Invariants") + "\n" +
         (judged.empty() ? "" : WrapItems("judged:", judged, ",", 2)) + exempt +
         (unjudged.empty() ? "" : WrapItems("no case judged:", unjudged, ",", 2)) +
         (need_model.empty() ? "" : WrapItems("cannot judge a binary:", need_model, ",", 2));
}

std::string ViolationsText(const RunReport& report, const Paint& paint) {
  if (report.violation_count == 0) return {};
  std::string out =
      absl::StrCat(paint(Tone::kBad, "Violations:"), " ", CountText(report.violation_count), "\n");
  for (const Violation& violation : report.violations) {
    out += Wrap(absl::StrCat(SecondsText(violation.at - Instant{}), " s  ", violation.name(), ": ",
                             violation.text),
                2);
  }
  return out + BacktraceText(report);
}

// Returns what the command line of the run set, but for how it was carried out and where it ended.
RunOptions OptionsOf(const RunReport& report) {
  RunOptions options;
  options.seed = report.seed;
  options.programs = report.programs;
  options.application = report.application;
  if (report.programs == nullptr && report.rules != report.scenario.rules)
    options.rules = report.rules;
  // The scenario's own bugs come first.
  const size_t own = std::min(report.scenario.bugs.size(), report.bugs.size());
  options.bugs.assign(report.bugs.begin() + static_cast<ptrdiff_t>(own), report.bugs.end());
  if (report.cpu.preset != report.scenario.cpu.preset) options.cpu = report.cpu;
  return options;
}

}  // namespace

Tone ToneOf(Verdict verdict) {
  switch (verdict) {
    case Verdict::kPass:
      return Tone::kGood;
    case Verdict::kFail:
      return Tone::kBad;
    case Verdict::kInconclusive:
      break;
  }
  return Tone::kDoubt;
}

std::string WarningLines(const std::vector<std::string>& warnings, const Paint& paint) {
  std::string out;
  for (const std::string& warning : warnings) {
    out += paint.First(Tone::kBad, "Warning:", Wrap("Warning: " + warning, 2));
  }
  return out;
}

std::string ExplainCommand(const RunReport& report, NodeIndex node) {
  std::string command =
      RunCommand("explain", report.scenario.file, report.scenario.cell, OptionsOf(report)) +
      " --node " + std::to_string(node.value);
  if (report.result.end == RunEnd::kDuration) return command;
  return command + " --at " + std::to_string((report.result.ended_at - Instant{}).us) + "us";
}

std::string ReproduceCommand(const RunReport& report) {
  RunOptions options = OptionsOf(report);
  options.transport = report.transport;
  // A run that needs a missing call stops there by itself.
  const bool needs_call = report.result.programs && !report.result.programs->needed_call.empty();
  if (report.result.end == RunEnd::kStopAt && !needs_call) {
    options.stop_at = report.result.ended_at - Instant{};
  } else if (report.result.end == RunEnd::kMaxEvents) {
    options.max_events = report.result.traffic.events;
  }
  return RunCommand("run", report.scenario.file, report.scenario.cell, options) +
         (report.result.end == RunEnd::kSettled ? " --end-when-settled" : "");
}

namespace {

// Returns " of 3", where all shards are alike.
std::string ShardSize(const Scenario& s) {
  if (s.layout == nullptr) return absl::StrCat(" of ", s.replicas_per_shard + 1);
  std::vector<int64_t> sizes(static_cast<size_t>(ShardCount(*s.layout)));
  for (const LayoutNode& node : RunningNodes(*s.layout)) ++sizes[static_cast<size_t>(node.shard)];
  const bool alike = !sizes.empty() && sizes.size() == ShardsWithSlots(s) &&
                     std::ranges::min(sizes) == std::ranges::max(sizes);
  return alike ? absl::StrCat(" of ", sizes.front()) : "";
}

std::string TransportText(const RunReport& report) {
  if (report.transport == Transport::kTyped) return {};
  return absl::StrCat(", transport ", ToAbsl(NameOf(report.transport)));
}

std::string ExpectationsText(const RunReport& report, const Paint& paint) {
  std::string out = paint(Tone::kTitle, "Expectations") + "\n";
  for (const ExpectationResult& result : report.expectations) {
    const std::string_view verdict = VerdictName(result.verdict);
    const std::string line = absl::StrCat(
        ToAbsl(verdict), "  ", DescribeResult(report.scenario.expect[result.index], result.reason));
    out += paint.First(ToneOf(result.verdict), verdict, Wrap(line, 2));
  }
  return out;
}

}  // namespace

std::string BacktraceText(const RunReport& report) { return BacktraceText(report, std::nullopt); }

std::string BacktraceText(const RunReport& report, std::optional<std::string_view> violation) {
  for (const ProgramFailure& failure : report.result.program_failures) {
    if (failure.backtrace.empty() || !failure.exemption.empty()) continue;
    if (violation && violation->find(absl::StrCat("node ", failure.node.value, " ",
                                                  failure.text)) == std::string_view::npos)
      continue;
    std::string out = absl::StrCat(
        "Backtrace of node ", failure.node.value,
        failure.at.us < 0 ? " during the warm-up" : absl::StrCat(" at ", failure.at.us, "us"),
        ":\n");
    for (const std::string& frame : failure.backtrace) absl::StrAppend(&out, "  ", frame, "\n");
    return out;
  }
  return {};
}

std::string RulesNote(const RunReport& report) {
  if (report.rules != "gossamer" || report.programs != nullptr) return {};
  return "Rules gossamer are those of gossamer-server, which fixes known bugs of Valkey and Redis. "
         "To simulate one of those, name its version, such as --rules valkey-9.1 (see gossamer-sim "
         "list rules).";
}

std::string ScenarioText(const RunReport& report, std::string_view impact, const Paint& paint) {
  const Scenario& s = report.scenario;
  std::string out = absl::StrCat(paint(Tone::kTitle, s.name), "\n", Wrap(impact, 2), "\n");
  if (!s.about.empty()) out += Wrap(s.about, 2);
  const std::string size =
      s.group ? GroupSizeText(s) + ", " + GroupControlText(*s.group)
              : absl::StrCat(CountText(static_cast<uint64_t>(s.node_count())), " nodes (",
                             Plural(ShardsWithSlots(s), "shard"), ToAbsl(ShardSize(s)),
                             "), node timeout ", SecondsText(report.node_timeout), " s");
  out += Wrap(absl::StrCat(size, ", ", NodesText(report), ", cpu ", CpuText(report.cpu),
                           TransportText(report)),
              2);
  const std::string rules = RulesNote(report);
  return rules.empty() ? out : out + Wrap(rules, 2);
}

std::string TextReport(const RunReport& report, const Paint& paint) {
  return TextReport(report, Internals::kShown, paint);
}

std::string TextReport(const RunReport& report, Internals internals, const Paint& paint) {
  const bool all = internals == Internals::kShown;
  std::string out = ScenarioText(report, ImpactText(OutcomeOf(report)), paint) + "\n";
  if (!report.incidents.empty()) {
    Document tables(paint);
    WritePhases(report, &tables);
    WriteIncidents(report, &tables);
    out += StageBars(report.incidents, paint) + "\n" + tables.str() + "\n";
    const size_t shown = std::min<size_t>(report.incidents.size(), 3);
    for (size_t i = 0; i < shown; ++i) {
      out += VictimTable(report.incidents[i], report.names, paint) + "\n";
    }
  }
  out += ClientSection(report, paint) + ApplicationSection(report, paint);
  Document totals(paint);
  WriteTotals(report, &totals);
  Document traffic(paint);
  WriteTraffic(report, &traffic);
  return out + StepsText(report, paint) + totals.str() + "\n" +
         paint.First(Tone::kTitle, "Traffic", traffic.str()) + "\n" +
         ProcessorParagraph(report, paint) + NotSimulatedLine(report) +
         (all ? MemoryLine(report) : "") + RunLine(report) +
         "Digest: " + DigestText(report.result.digest) + "\n\n" +
         (all ? InvariantsText(report, paint) : "") + ViolationsText(report, paint) +
         ExpectationsText(report, paint) + VerdictText(report, paint);
}

}  // namespace gossamer::sim
