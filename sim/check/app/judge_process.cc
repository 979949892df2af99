#include "sim/check/app/judge_process.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/check/app/circumstances.h"
#include "sim/check/app/http_failures.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::app {
namespace {

std::string ExitText(const ProgramEnd& end) {
  return (end.failure.empty() ? "exits with code 0" : end.failure) + " at " + TimeText(end.at);
}

std::string ShutdownText(const Shutdown& shutdown) {
  if (shutdown.took < Millis(1)) return shutdown.how;
  return shutdown.how + " after " + SecondsText(shutdown.took) + " s";
}

void JudgeRestarts(const Circumstances& run, CopyVerdict* verdict) {
  const ProcessLog& process = run.log.process;
  std::vector<Instant> crashes;
  const ProgramEnd* last = nullptr;
  for (const ProgramEnd& end : process.restarts) {
    if (end.failure.empty() || end.at < run.quiet_since) continue;
    crashes.push_back(end.at);
    last = &end;
  }
  if (last == nullptr) return;
  const std::optional<Instant> since = RecurringSince(crashes, run.quiet_since, run.end);
  if (!since && (!process.awaits_restart || last != &process.restarts.back())) return;
  const bool has_had_time =
      run.first_fault == kNever || run.end - run.quiet_since >= run.service.grace;
  if (since && has_had_time && !run.is_down) {
    return verdict->Worsen(
        ApplicationState::kFailed,
        absl::StrCat("keeps crashing; ", Plural(crashes.size(), "time"), " since ",
                     TimeText(*since), ", and last it ", ExitText(*last)));
  }
  verdict->Worsen(ApplicationState::kUndecided,
                  "cannot be judged: it is restarting at the end; it " + ExitText(*last));
}

void JudgeShutdown(const ProcessLog& process, CopyVerdict* verdict) {
  if (!process.checks_exit || !process.shutdown) return;
  const std::string text = "it " + ShutdownText(*process.shutdown);
  if (process.shutdown->result == Shutdown::Result::kFailed) {
    verdict->Worsen(ApplicationState::kFailed, "fails at SIGTERM; " + text);
  } else if (process.shutdown->result == Shutdown::Result::kUnknown) {
    verdict->Worsen(ApplicationState::kUndecided,
                    "cannot be judged: its exit code after SIGTERM is unknown; " + text);
  }
}

void ExcuseForNeededCall(const CopyLog& log, CopyVerdict* verdict) {
  const ApplicationState blame = log.end ? ApplicationState::kFailed : ApplicationState::kStuck;
  if (!log.process.needed_call || verdict->state != blame) return;
  verdict->state = ApplicationState::kUndecided;
  verdict->problem = absl::StrCat("cannot be judged: it may need ", *log.process.needed_call,
                                  ", which is not simulated; it ", verdict->problem);
}

}  // namespace

void JudgeProcess(const CopyLog& log, const ServiceTimes& service, CopyVerdict* verdict) {
  if (!log.process.restarts.empty() || log.process.http) {
    const Circumstances run(log, service);
    JudgeRestarts(run, verdict);
    if (log.process.http) JudgeHttp(*log.process.http, run, verdict);
  }
  ExcuseForNeededCall(log, verdict);
  JudgeShutdown(log.process, verdict);
}

void ReportProcesses(const ApplicationLog& log, ApplicationReport* report) {
  ApplicationOutcome& outcome = report->outcome;
  ProcessReport& out = report->process;
  const ProgramEnd* last_restart = nullptr;
  for (const CopyLog& copy : log.copies) {
    const ProcessLog& process = copy.process;
    out.has_output = out.has_output || process.has_output;
    outcome.restarts += process.restarts.size();
    for (const ProgramEnd& end : process.restarts) {
      if (last_restart == nullptr || last_restart->at < end.at) last_restart = &end;
    }
    if (!process.http) continue;
    for (const HttpRequest& request : process.http->requests) {
      if (request.result == HttpRequest::Result::kPending) continue;
      ++outcome.http_requests;
      outcome.http_errors += request.failed() ? 1 : 0;
      ++out.http_results[HttpResultText(request)];
    }
  }
  if (last_restart != nullptr) out.last_restart = ExitText(*last_restart);
  const ProcessLog& shown = log.copies[report->shown_copy].process;
  out.is_supervised = shown.is_supervised;
  out.gets_requests = shown.http.has_value();
  if (shown.shutdown) out.shutdown = ShutdownText(*shown.shutdown);
  out.shutdown_output.assign(shown.shutdown_output.begin(), shown.shutdown_output.end());
  out.written_files = shown.written_files;
}

}  // namespace gossamer::sim::app
