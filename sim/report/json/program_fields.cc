#include "sim/report/json/program_fields.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/utf8.h"
#include "sim/check/evidence/program_report.h"
#include "sim/model/common/application.h"
#include "sim/model/common/group_report.h"
#include "sim/report/common/application_text.h"
#include "sim/scenario/expect/run_values.h"

namespace gossamer::sim {
namespace {

void ProgramFailureFields(const ProgramFailure& failure, JsonFields& out) {
  out.Add("node", failure.node, "index of the node");
  out.Add("at_us", failure.at, "time from the start of the run");
  out.Add("text", failure.text, "description of the failure");
  out.Add("exemption", failure.exemption, "why it does not count as a violation, or empty");
  out.Add("backtrace", failure.backtrace, "stack frames, innermost first");
}

void OutputLineFields(const OutputLine& line, JsonFields& out) {
  out.Add("at_us", line.at, "time from the start of the run");
  out.Add("text", EscapeBytes(line.text), "one line");
  out.Add("repeats", line.repeats, "how often the same line followed");
}

void ProcessFields(const ApplicationReport& app, JsonFields& out) {
  const ProcessReport& process = app.process;
  out.Add("restarts", app.outcome.restarts, RunValueNamed("app-restarts").about);
  out.Add("http_requests", app.outcome.http_requests, "requests of app.http that have ended");
  out.Add("http_errors", app.outcome.http_errors, RunValueNamed("app-http-errors").about);
  const std::vector<std::pair<std::string, uint64_t>> results(process.http_results.begin(),
                                                              process.http_results.end());
  out.List("http_results", results, "how they ended", [](const auto& kind, JsonFields& one) {
    one.Add("result", kind.first, "a status, or timeout, refused, closed or malformed");
    one.Add("count", kind.second, "number of requests");
  });
  out.Add("shutdown", process.shutdown, "how the worst copy ended after SIGTERM, if it got one");
  out.List("shutdown_output", process.shutdown_output, "its last lines after SIGTERM",
           OutputLineFields);
  std::vector<std::string> files = process.written_files;
  for (std::string& name : files) name = EscapeBytes(name);
  out.Add("files_written", files, "by the worst copy, without caches");
}

void DataFields(const ApplicationReport& app, JsonFields& out) {
  const ApplicationWrites& writes = app.outcome.writes;
  out.Add("acknowledged_writes", writes.acknowledged, "commands that have changed a key");
  out.Add("lost_writes",
          writes.lost > 0 || writes.unknown == 0 ? std::optional(writes.lost) : std::nullopt,
          "those that are gone; null if only unknown ones may be");
  out.Add("unknown_writes", writes.unknown, "those that may be lost, and could not be followed");
  out.Add("duplicates", writes.repeated.duplicates, RunValueNamed("app-duplicates").about);
  out.Add("possible_duplicates", writes.repeated.possible_duplicates,
          "commands that ran without a reply, and were followed by an equal one");
  out.Add("undelivered_pops", writes.repeated.undelivered,
          "pops that removed something, and whose reply the application never read");
  out.List("consumers", app.consumers, "queues and subscriptions that stopped or missed messages",
           [](const ConsumerReport& consumer, JsonFields& one) {
             one.Add("source", consumer.source, "its kind and name");
             one.Add("missed", consumer.missed, "messages that it has not got");
             one.Add("stopped", consumer.stopped, "whether it is not consumed at the end");
           });
}

void ApplicationFields(const RunReport& run, JsonFields& out) {
  const ApplicationReport app = run.app.value_or(ApplicationReport());
  const ApplicationOutcome& outcome = app.outcome;
  const auto about = [](std::string_view name) { return RunValueNamed(name).about; };
  out.Add("command", run.application ? EscapeBytes(run.application->command()) : "",
          "argument of --app");
  out.Add("state", kApplicationStateNames[static_cast<size_t>(outcome.state)],
          "how the worst copy came through the run", Words(kApplicationStateNames));
  out.Add("text", ApplicationClause(outcome, TermsOf(run.group != nullptr)), "the same in words");
  out.Add("recovery_us", outcome.recovery, about("app-recovery"));
  out.Add("copies", outcome.copies, "processes that ran the command");
  out.Add("unrecovered", outcome.stuck_copies, about("app-unrecovered"));
  out.Add("failures", outcome.failed_copies, about("app-failures"));
  out.Add("commands", outcome.commands,
          "commands on data and Pub/Sub messages, without redirections that were followed");
  out.Add("errors", outcome.failed, about("app-errors"));
  out.Add("hanging", outcome.hanging, about("app-waiting"));
  out.Add("connects", app.connections, "attempts to connect");
  out.Add("failed_connects", app.failed_connects, "attempts that failed or were given up");
  const std::vector<std::pair<std::string, uint64_t>> replies(app.error_replies.begin(),
                                                              app.error_replies.end());
  out.List("error_replies", replies, "to any command", [](const auto& kind, JsonFields& one) {
    one.Add("code", kind.first, "first word of the reply");
    one.Add("count", kind.second, "number of replies");
  });
  out.Add("ended_at_us", app.ended_at, "when the worst copy ended; null if it ran to the end");
  out.Add("evidence", app.evidence, "what the worst copy was doing at the end");
  out.List("last_output", app.last_output, "of the worst copy", OutputLineFields);
  out.Add("not_simulated", app.ignored_calls,
          "system calls and options that failed or had no effect");
  out.Add("files", app.files.count, "files of the real machine that it has read");
  out.Add("files_hash", app.files.hash, "of their paths and contents");
  ProcessFields(app, out);
  DataFields(app, out);
}

void FailoverFields(const GroupFailover& one, JsonFields& out) {
  out.Add("primary", one.primary, "the node to be replaced");
  out.Add("down_at_us", one.down_at, "when its process stopped or was paused");
  out.Add("requested_at_us", one.requested_at, "when an operator asked for the failover");
  out.Add("sdown_at_us", one.suspected_at, "when the first Sentinel saw it down");
  out.Add("odown_at_us", one.agreed_at, "when a quorum did");
  out.Add("elected_at_us", one.elected_at, "when a Sentinel won the election");
  out.Add("promoted_at_us", one.promoted_at, "when the successor was promoted");
  out.Add("successor", one.promoted_at ? std::optional(one.successor) : std::nullopt, "that node");
  out.Add("attempts", one.attempts, "elections that Sentinels have started");
  out.Add("obstacle", one.promoted_at ? "" : one.obstacle, "why there was no failover");
  out.Add("delays", one.delays, "what held the failover up for 2 s or more");
  out.Add("successor_had_synced",
          one.promoted_at ? std::optional(one.successor_had_synced) : std::nullopt,
          "whether the successor had synchronized since its start");
}

void GroupFields(const RunReport& run, JsonFields& out) {
  const GroupReport group = run.group != nullptr ? *run.group : GroupReport();
  out.List("failovers", group.failovers, "the occasions for replacing the primary", FailoverFields);
  out.Add("two_primaries_us", group.two_primaries, RunValueNamed("two-primaries").about);
}

}  // namespace

void ProgramFields(const RunReport& run, JsonFields& out) {
  if (out.Optional(run.programs != nullptr)) {
    out.Object("binary", "only with --binary", [&](JsonFields& binary) {
      binary.Add("programs", RulesText(run), "versions and hashes of the binaries");
      binary.List("failures", run.result.program_failures, "crashes, error exits and hangs",
                  ProgramFailureFields);
      std::vector<std::string> calls;
      if (const auto& found = run.result.programs)
        calls.assign(found->not_simulated.begin(), found->not_simulated.end());
      binary.Add("not_simulated", calls, "system calls and options that failed or had no effect");
    });
  }
  if (out.Optional(run.app.has_value()))
    out.Object("application", run, "only with --app", ApplicationFields);
  if (out.Optional(run.group != nullptr))
    out.Object("group", run, "only with `sentinel` or `standalone`", GroupFields);
}

}  // namespace gossamer::sim
