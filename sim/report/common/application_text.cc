#include "sim/report/common/application_text.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>

#include "absl/strings/str_cat.h"
#include "core/base/utf8.h"
#include "core/base/words.h"
#include "sim/measure/outcome_text.h"
#include "sim/model/common/application.h"
#include "sim/report/common/process_text.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

void AddDataLines(const RunReport& report, std::vector<ClientLine>* lines) {
  constexpr size_t kConsumersShown = 3;
  const ApplicationWrites& writes = report.app->outcome.writes;
  if (writes.acknowledged > 0) {
    std::string text = absl::StrCat(CountText(writes.acknowledged), " acknowledged, of which ",
                                    writes.unknown > 0 ? "at least " : "", CountText(writes.lost),
                                    writes.lost == 1 ? " is lost" : " are lost");
    if (writes.unknown > 0)
      absl::StrAppend(&text, "; ", CountText(writes.unknown),
                      " cannot be followed, and may be lost");
    lines->push_back({"writes", text});
  }
  if (std::string text = RepeatedWritesText(writes.repeated); !text.empty()) {
    if (!writes.repeated.example.empty()) text += "; for example " + writes.repeated.example;
    lines->push_back({"retries", text});
  }
  const std::vector<ConsumerReport>& consumers = report.app->consumers;
  if (consumers.empty()) return;
  const auto describe = [](const ConsumerReport& one) {
    return absl::StrCat(CountText(one.missed), " of ", one.source, one.stopped ? " (stopped)" : "");
  };
  const size_t shown = std::min(consumers.size(), kConsumersShown);
  lines->push_back({"missed messages", JoinedOf(std::span(consumers).first(shown), describe)});
  if (consumers.size() > shown)
    absl::StrAppend(&lines->back().text, ", and those of ", consumers.size() - shown, " more");
}

}  // namespace

std::string RepeatedWritesText(const RepeatedWrites& repeated) {
  std::vector<std::string> parts;
  if (const uint64_t n = repeated.duplicates; n > 0)
    parts.push_back(Plural(n, "command") + (n == 1 ? " is" : " are") + " applied twice");
  if (const uint64_t n = repeated.possible_duplicates; n > 0)
    parts.push_back(Plural(n, "command") + " may have been applied twice");
  if (const uint64_t n = repeated.undelivered; n > 0)
    parts.push_back(Plural(n, "popped message") + " never reached the application");
  return Joined(parts, ", ");
}

std::string ApplicationClause(const ApplicationOutcome& outcome, const Terms& terms) {
  const Duration recovery = outcome.recovery.value_or(Duration{});
  switch (outcome.state) {
    case ApplicationState::kUnaffected:
      return "the application is not affected" + ProcessClause(outcome);
    case ApplicationState::kRecovered:
      return (recovery == Duration{}
                  ? absl::StrCat("the application recovers with ", terms.system)
                  : "the application recovers " + LengthText(recovery) + " after " + terms.system) +
             ProcessClause(outcome);
    case ApplicationState::kFinished:
      return "the application exits with code 0";
    case ApplicationState::kWorksInPart:
      return "the application keeps working with the shards that are served";
    default:
      return outcome.problem;
  }
}

std::vector<ClientLine> ApplicationLines(const RunReport& report) {
  if (!report.app) return {};
  const ApplicationReport& app = *report.app;
  const ApplicationOutcome& outcome = app.outcome;
  std::vector<ClientLine> lines = {
      {"application",
       EscapeBytes(report.application->command()) +
           (outcome.copies > 1 ? absl::StrCat(", ", outcome.copies, " copies") : "")},
      {"result", ApplicationClause(outcome, TermsOf(report.group != nullptr))},
      {"commands", absl::StrCat(CountText(outcome.commands), ", of which ",
                                CountText(outcome.failed), " failed on the wire and ",
                                CountText(outcome.hanging), " have no reply at the end")},
      {"connects", absl::StrCat(CountText(app.connections), ", of which ",
                                CountText(app.failed_connects), " failed")}};
  if (!app.error_replies.empty()) {
    lines.push_back({"error replies", JoinedOf(app.error_replies, [](const auto& one) {
                       return absl::StrCat(one.first, " ", CountText(one.second));
                     })});
  }
  AddDataLines(report, &lines);
  AddProcessLines(app, &lines);
  for (const std::string& text : app.evidence) {
    if (!outcome.passes() || text.starts_with("it keeps")) lines.push_back({"evidence", text});
  }
  if (!app.ignored_calls.empty())
    lines.push_back({"not simulated", EscapeBytes(Joined(app.ignored_calls))});
  lines.push_back(
      {"files read", absl::StrCat(CountText(app.files.count), ", hash ", app.files.hash)});
  return lines;
}

std::vector<std::string> ApplicationOutput(const RunReport& report) {
  return report.app ? ProcessOutput(*report.app) : std::vector<std::string>();
}

std::string ApplicationSection(const RunReport& report, const Paint& paint) {
  if (!report.app) return {};
  std::string out;
  for (const ClientLine& line : ApplicationLines(report)) {
    out += out.empty()
               ? paint.First(Tone::kTitle, "Application", Wrap("Application: " + line.text, 0))
               : Wrap(absl::StrCat(line.name, ": ", line.text), 2);
  }
  if (report.app->outcome.passes() || ApplicationOutput(report).empty()) return out + "\n";
  out += "  last output:\n";
  for (const std::string& line : ApplicationOutput(report)) absl::StrAppend(&out, "  ", line, "\n");
  return out + "\n";
}

}  // namespace gossamer::sim
