#include "sim/check/app/judge_application.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/utf8.h"
#include "sim/check/app/circumstances.h"
#include "sim/check/app/evidence.h"
#include "sim/check/app/judge_process.h"
#include "sim/check/app/recovery.h"
#include "sim/clients/client_result.h"

namespace gossamer::sim::app {
namespace {

void CountTraffic(const CopyLog& log, const ServiceTimes& service, ApplicationReport* report) {
  ApplicationOutcome& outcome = report->outcome;
  RequestSeries& series = report->series;
  for (const SentCommand& command : log.commands) {
    const bool fails = Fails(command, log, service);
    if (command.result == SentCommand::Result::kRedirected && !fails) continue;
    const bool hangs = Hangs(command, log, service);
    const bool has_ended = command.ended != kNever;
    ++outcome.commands;
    ++series.At(command.sent).sent;
    outcome.failed += fails ? 1 : 0;
    outcome.hanging += hangs ? 1 : 0;
    if (has_ended) ++(fails ? series.At(command.ended).errors : series.At(command.ended).ok);
    const Instant hangs_from = command.sent + ClientResult::kHangsAfter;
    if (!hangs && (!has_ended || command.blocks || command.ended <= hangs_from)) continue;
    ++series.At(hangs_from).hanging_change;
    if (has_ended) --series.At(command.ended).hanging_change;
  }
  report->connections += log.connections.size();
  report->failed_connects +=
      static_cast<uint64_t>(std::ranges::count_if(log.connections, &Connection::failed));
  for (const ErrorKind& kind : log.errors)
    report->error_replies[EscapeBytes(kind.code)] += kind.count;
}

std::vector<ApplicationReport::Gap> Merged(std::vector<ApplicationReport::Gap> gaps) {
  std::ranges::sort(gaps, {}, &ApplicationReport::Gap::from);
  std::vector<ApplicationReport::Gap> merged;
  for (const ApplicationReport::Gap& gap : gaps) {
    if (merged.empty() || merged.back().until < gap.from) merged.push_back(gap);
    merged.back().until = std::max(merged.back().until, gap.until);
  }
  return merged;
}

}  // namespace

ApplicationReport JudgeApplication(const ApplicationLog& log, const ServiceTimes& service) {
  GOSSAMER_CHECK(!log.copies.empty());
  ApplicationReport report;
  ApplicationOutcome& outcome = report.outcome;
  std::vector<CopyVerdict> verdicts = JudgeRecovery(log.copies, service);
  for (size_t i = 0; i < verdicts.size(); ++i) JudgeProcess(log.copies[i], service, &verdicts[i]);
  outcome.recovery = Duration{};
  for (const CopyLog& copy : log.copies) CountTraffic(copy, service, &report);
  for (const CopyVerdict& verdict : verdicts) {
    outcome.stuck_copies += verdict.state == ApplicationState::kStuck ? 1 : 0;
    outcome.failed_copies += verdict.state == ApplicationState::kFailed ? 1 : 0;
    if (!verdict.recovery) outcome.recovery.reset();
    if (outcome.recovery) outcome.recovery = std::max(outcome.recovery, verdict.recovery);
    report.gaps.insert(report.gaps.end(), verdict.gaps.begin(), verdict.gaps.end());
    outcome.may_miss_more = outcome.may_miss_more || verdict.may_miss_more;
    for (const ConsumerReport& consumer : verdict.consumers) {
      outcome.missed_messages += consumer.missed;
      report.consumers.push_back(consumer);
    }
  }
  std::ranges::stable_sort(report.consumers, std::greater(), [](const ConsumerReport& one) {
    return std::pair(one.stopped, one.missed);
  });
  const auto worst = std::ranges::max_element(
      verdicts, {}, [](const CopyVerdict& one) { return std::pair(one.state, one.recovery); });
  report.shown_copy = static_cast<uint32_t>(worst - verdicts.begin());
  outcome.copies = static_cast<uint32_t>(log.copies.size());
  outcome.state = worst->state;
  if (!outcome.passes()) {
    outcome.problem = "the application " + worst->problem;
    if (outcome.copies > 1) absl::StrAppend(&outcome.problem, "; in copy ", report.shown_copy);
  }
  const CopyLog& shown = log.copies[report.shown_copy];
  if (shown.end) report.ended_at = shown.end->at;
  report.gaps = Merged(std::move(report.gaps));
  report.evidence = EvidenceOf(shown, service);
  report.last_output.assign(shown.last_output.begin(), shown.last_output.end());
  report.matches = log.matches;
  report.ignored_calls.assign(log.ignored_calls.begin(), log.ignored_calls.end());
  report.files = log.files;
  ReportProcesses(log, &report);
  return report;
}

}  // namespace gossamer::sim::app
