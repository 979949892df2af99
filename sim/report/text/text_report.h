// The text report tells of one run: what happened and how long it took first, then where the
// traffic and the memory went.
//
// It has at most kReportWidth columns. tools/manual/simulator/reports.md explains every line.
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_REPORT_TEXT_TEXT_REPORT_H_
#define GOSSAMER_SIM_REPORT_TEXT_TEXT_REPORT_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/measure/run_report.h"
#include "sim/text/paint.h"

namespace gossamer::sim {

std::string TextReport(const RunReport& report, const Paint& paint = Paint());
// Internals are the simulator's memory use, and the cases that each checker has judged.
enum class Internals : bool { kHidden, kShown };
std::string TextReport(const RunReport& report, Internals internals, const Paint& paint);

// Returns the command that repeats the run, for copying: "gossamer-sim run storm.yaml --seed 42
// --stop-at 43200000us".
std::string ReproduceCommand(const RunReport& report);
// Returns the command that tells what happened to one node in the same run: "gossamer-sim explain
// storm.yaml --seed 42 --node 7".
std::string ExplainCommand(const RunReport& report, NodeIndex node);

// Says what a reader who runs a release must know: "Rules gossamer are those of gossamer-server
// ...". There is no text for the rules of releases.
std::string RulesNote(const RunReport& report);
// Returns the backtrace of the first crash or hang of a real program, or nothing.
std::string BacktraceText(const RunReport& report);
// The same for the failure that the text of a violation names, if one is given.
std::string BacktraceText(const RunReport& report, std::optional<std::string_view> violation);

// These parts serve the summary over several seeds, too. `impact` is that of ImpactText.
std::string ScenarioText(const RunReport& report, std::string_view impact, const Paint& paint);
std::string WarningLines(const std::vector<std::string>& warnings, const Paint& paint);
Tone ToneOf(Verdict verdict);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_TEXT_TEXT_REPORT_H_
