#include "sim/report/common/process_text.h"

#include <algorithm>
#include <cstddef>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/base/utf8.h"
#include "core/base/words.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

std::string WrittenFilesText(std::vector<std::string> names) {
  constexpr size_t kShown = 5;
  const size_t more = names.size() - std::min(names.size(), kShown);
  names.resize(names.size() - more);
  return EscapeBytes(Joined(names)) + (more == 0 ? "" : absl::StrCat(" and ", more, " more"));
}

void AddOutputLines(const std::vector<OutputLine>& output, std::vector<std::string>* lines) {
  for (const OutputLine& line : output) {
    lines->push_back(
        absl::StrFormat("%8s s  %s", SecondsText(line.at - Instant{}), EscapeBytes(line.text)));
    if (line.repeats == 0) continue;
    lines->push_back(absl::StrFormat("%8s s  (the same line %s more)",
                                     SecondsText(line.last_at - Instant{}),
                                     Plural(line.repeats, "time")));
  }
}

}  // namespace

std::string ProcessClause(const ApplicationOutcome& outcome) {
  std::vector<std::string> parts;
  if (outcome.http_errors > 0) parts.push_back(Plural(outcome.http_errors, "failed HTTP request"));
  if (outcome.restarts > 0) parts.push_back(Plural(outcome.restarts, "restart"));
  return parts.empty() ? "" : ", with " + Joined(parts, " and ");
}

void AddProcessLines(const ApplicationReport& app, std::vector<ClientLine>* lines) {
  const ProcessReport& process = app.process;
  if (process.gets_requests) {
    const std::string results = JoinedOf(process.http_results, [](const auto& one) {
      return absl::StrCat(one.first, ": ", CountText(one.second));
    });
    lines->push_back(
        {"HTTP requests", absl::StrCat(CountText(app.outcome.http_requests), ", of which ",
                                       CountText(app.outcome.http_errors), " failed",
                                       results.empty() ? "" : " (" + results + ")")});
  }
  if (app.outcome.restarts > 0) {
    lines->push_back({"restarts", absl::StrCat(CountText(app.outcome.restarts),
                                               "; before the last, it ", process.last_restart)});
  }
  if (!process.shutdown.empty()) lines->push_back({"at SIGTERM", "it " + process.shutdown});
  if (!process.written_files.empty())
    lines->push_back({"files written", WrittenFilesText(process.written_files)});
}

std::vector<std::string> ProcessOutput(const ApplicationReport& app) {
  std::vector<std::string> lines;
  AddOutputLines(app.last_output, &lines);
  if (!app.process.shutdown_output.empty()) lines.emplace_back("after SIGTERM:");
  AddOutputLines(app.process.shutdown_output, &lines);
  return lines;
}

}  // namespace gossamer::sim
