// `run` runs scenarios over one seed or many, and reports what happened.
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/inventory/describe/cluster_address.h"
#include "sim/model/start/start.h"
#include "sim/report/common/output_filter.h"
#include "sim/scenario/types/units.h"
#include "sim/sweep/baseline.h"
#include "tools/gossamer_sim/cli/command_files.h"
#include "tools/gossamer_sim/cli/program_options.h"
#include "tools/gossamer_sim/cli/shared_options.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/commands/real_command.h"
#include "tools/gossamer_sim/output/load_errors.h"
#include "tools/gossamer_sim/output/report_files.h"
#include "tools/gossamer_sim/output/run_and_report.h"
#include "tools/gossamer_sim/output/run_outputs.h"
#include "tools/gossamer_sim/run/scenario_file.h"
#include "tools/gossamer_sim/run/seed_runs.h"

namespace gossamer::tool {
namespace {

struct RunArguments : RealArguments {
  ReportArguments reports;
  TraceArguments trace;
  std::string only_types;
  std::string save_baseline;  // a path; empty: none
  std::string baseline;       // the same
  std::vector<std::string> max_worse;
  std::vector<WorseLimit> limits;  // of max_worse
};

// Adds the baseline and the traces to the runs, and makes them.
ExitCode RunSimulated(const RunArguments& arguments, const ScenarioFile& first, SeedRuns* runs) {
  std::optional<Baseline> baseline;
  if (!arguments.baseline.empty()) {
    std::optional<std::string> text = ReadWholeFile(arguments.baseline, SIZE_MAX);
    if (!text) return ExitCode::kUsage;
    std::istringstream in(*std::move(text));
    const std::string error = baseline.emplace(arguments.baseline, arguments.limits).Read(&in);
    if (!error.empty()) return Fail(ExitCode::kUsage, error);
    runs->AddSinks([&](const sim::RunReport& run) { baseline->Add(run); },
                   [&](sim::SeedsReport* file) { baseline->Judge(file); });
  }
  RunOutputs outputs;
  const ExitCode opened = outputs.Open(arguments.trace, first, runs->first_request());
  if (opened != ExitCode::kPass) return opened;
  ReportFiles files;
  if (!files.Open(arguments.reports, arguments.files.front()) ||
      !files.OpenWriter<BaselineWriter>(arguments.save_baseline)) {
    return ExitCode::kEnvironment;
  }
  return RunAndReport(arguments, arguments.reports, runs, &files,
                      [&] { return outputs.Close(runs->first_digest()); });
}

ExitCode RunScenarios(const RunArguments& arguments) {
  std::vector<ScenarioFile> files;
  const ExitCode read =
      ReadScenarioFiles(arguments.files, WantsColor(arguments.color, STDERR_FILENO), &files,
                        arguments.cell(), arguments.programs);
  if (read != ExitCode::kPass) {
    for (const std::string& path : arguments.files) {
      if (!sim::LooksLikeAddress(path) || std::ranges::contains(files, path, &ScenarioFile::path))
        continue;
      std::fputs("help: `gossamer-sim new HOST:PORT --out FILE` writes a cluster's scenario\n",
                 stderr);
    }
    ReportLoadErrors(arguments.reports, arguments.files, files);
    return read;
  }
  for (const ScenarioFile& file : files) {
    if (!CheckPrograms(arguments.programs, file, *file.scenario,
                       WantsColor(arguments.color, STDERR_FILENO)))
      return ExitCode::kUsage;
    if (arguments.gdb_at >= arguments.stop_at.value_or(file.scenario->duration)) {
      return Fail(ExitCode::kUsage, "--gdb: the run has ended by then");
    }
    if (arguments.end_when_settled && file.scenario->workload) {
      std::fprintf(stderr,
                   "%s: error: --end-when-settled does not work with a workload, because clients "
                   "recover later than the cluster; shorten `duration` instead\n",
                   file.path.c_str());
      return ExitCode::kUsage;
    }
    if (file.scenario->start != sim::StartKind::kNodesConf) continue;
    if (const auto conf = sim::ReadStartConf(*file.scenario); !conf.ok()) {
      std::fprintf(stderr, "%s: error: %s\n", file.path.c_str(),
                   std::string(conf.status().message()).c_str());
      return ExitCode::kUsage;
    }
  }
  SeedRuns runs(arguments, files);
  if (!arguments.real_programs.empty())
    return RunOnRealServers(arguments, files.front(), runs.Seeds(), arguments.reports.json);
  return RunSimulated(arguments, files.front(), &runs);
}

// ---- The command line ----

std::vector<std::string_view> TypeWords() {
  std::vector<std::string_view> words = sim::EventWords();
  const std::vector<std::string_view> packets = sim::PacketWords();
  words.insert(words.end(), packets.begin(), packets.end());
  return words;
}

// Reads the types that traces are to show. A type is an event or a message, and each output shows
// only one of these kinds; a type that no output shows is a mistake.
void ReadTypes(const std::string& text, TraceArguments* trace) {
  const bool events =
      !trace->events.empty() || !trace->perfetto.empty() || !trace->node_log.empty();
  for (const std::string_view word : SplitWords(text, ",")) {
    sim::OutputFilter filter;
    const std::string type(word);
    if (!filter.AddType(word)) {
      throw UsageError("--only-types: unknown type '" + type + "'" + Suggestion(word, TypeWords()));
    }
    if (filter.some_events() && !events) {
      throw UsageError("--only-types: '" + type + "' is an event, which --pcap does not show");
    }
    if (filter.some_packets() && trace->pcap.empty()) {
      throw UsageError("--only-types: '" + type + "' is a message, which only --pcap shows");
    }
    trace->only_types.push_back(type);
  }
}

void ReadWindow(const std::string& text, TraceArguments* trace) {
  const size_t dots = text.find("..");
  if (dots == std::string::npos) {
    throw UsageError("--window: '" + text + "' is no range, expected one like 20s..30s");
  }
  const std::string ends[] = {text.substr(0, dots), text.substr(dots + 2)};
  std::pair<Duration, Duration> window{Duration{}, kNever - Instant{}};
  for (const size_t i : {0, 1}) {
    if (ends[i].empty()) continue;
    (i == 0 ? window.first : window.second) =
        ValueOrUsageError("--window", sim::ParseDuration(ends[i]));
  }
  if (window.first > window.second) throw UsageError("--window: the first is after the last");
  trace->window = window;
}

void ReadBreakpoint(const std::string& text, RunArguments* a) {
  if (a->seed_range || a->files.size() > 1)
    throw UsageError("--gdb takes one scenario and one seed");
  const size_t at = text.find('@');
  const auto node = sim::ParseUnsigned(text.substr(0, at));
  const auto time = sim::ParseDuration(text.substr(at + 1));
  if (at == std::string::npos || !node.ok() || !time.ok() || node.value() > UINT16_MAX) {
    throw UsageError("--gdb: expected NODE@TIME, such as 2@8.2s, not " + Quoted(text));
  }
  a->breakpoint = {static_cast<uint32_t>(node.value()), Instant{} + time.value()};
  a->gdb_at = time.value();
  a->progress = ProgressMode::kNone;
}

// Checks the options for outputs that are written while a run goes on, and for what they show.
void CheckTraces(const Command& command, RunArguments* a) {
  if (a->end_when_settled && !a->trace.record.empty()) {
    throw UsageError(
        "--record needs to know the end in advance: replace --end-when-settled by --stop-at");
  }
  const std::string trace =
      command.FirstGiven({"--events", "--record", "--perfetto", "--pcap", "--node-log"});
  if (!trace.empty() && (a->seed_range || a->files.size() > 1)) {
    throw UsageError(trace + " takes one scenario and one seed");
  }
  const std::string filter = command.FirstGiven({"--only-nodes", "--only-types", "--window"});
  if (!filter.empty() &&
      command.FirstGiven({"--events", "--perfetto", "--pcap", "--node-log"}).empty()) {
    throw UsageError(filter + " without --events, --perfetto, --pcap or --node-log shows nothing");
  }
  ReadTypes(a->only_types, &a->trace);
  if (a->trace.record_full && a->trace.record.empty())
    throw UsageError("--record-full without --record");
  a->reports.stdout_is_taken = a->trace.events == "-";
}

void CheckBaseline(RunArguments* a) {
  if (a->baseline.empty() && !a->max_worse.empty()) {
    throw UsageError(
        "--max-worse needs --baseline, as in: --baseline base.jsonl --max-worse covered=10%");
  }
  a->limits = ReadWorseLimits(a->max_worse);
  const uint64_t seeds = a->last_seed - a->first_seed + 1;
  if (!a->baseline.empty() && (!a->seed_range || seeds < kFewestBaselineSeeds)) {
    throw UsageError("--baseline: expected --seeds A..B with at least " +
                     std::to_string(kFewestBaselineSeeds) +
                     " seeds; fewer cannot distinguish a difference from random variation");
  }
}

void CheckReports(const Command& command, const ReportArguments& reports) {
  if (reports.stdout_is_taken && reports.json)
    throw UsageError("--events - beside --json: both want stdout");
  CheckReportFiles(command, {"--events", "--junit", "--markdown", "--csv", "--prometheus", "--html",
                             "--save-baseline", "--perfetto", "--pcap"});
  if (reports.digest_only && reports.json) throw UsageError("--digest-only beside --json");
  if (reports.verbose && (reports.json || reports.digest_only)) {
    throw UsageError("--verbose cannot be combined with --json or --digest-only");
  }
  if (reports.brief && (reports.verbose || reports.json || reports.digest_only)) {
    throw UsageError("--brief cannot be combined with --verbose, --json or --digest-only");
  }
}

void CheckRun(const Command& command, RunArguments* a) {
  if ((a->seed || a->random_seed) && a->seed_range) throw UsageError("--seed beside --seeds");
  CheckTraces(command, a);
  CheckReports(command, a->reports);
  CheckBaseline(a);
  CheckOneCell(*a);
  CheckRealOptions(command, *a);
  LoadPrograms(command, a);
}

void AddWhatRuns(Command* command, RunArguments* a) {
  command->Group("What runs");
  AddSeed(command, a, "A number, 0xHEX or random; default: the scenario's own");
  AddSeeds(command, a, "Run every seed from A to B and summarize them");
  AddJobs(command, a, "Number of parallel runs, with --seeds or several files");
  AddThreads(command, a, "Threads per run; default: all cores for one large run, else 1");
  AddRules(command, a);
  AddBugs(command, a);
  AddCpu(command, a);
  AddTransport(command, a, "Pass messages as objects, as bytes, or as both and compare them");
  AddDuration(command, "--stop-at TIME", "Stop at this virtual time, such as 90s", &a->stop_at);
  AddNumber(command, "--max-events N", "Stop after this many simulator events", &a->max_events)
      .Default("0");
  AddCell(command, a);
  command->Add("--end-when-settled",
               "End each run once the cluster has recovered and all nodes agree",
               &a->end_when_settled);
  command->Add("--fail-fast", "Stop at the first run that fails", &a->fail_fast);
}

void AddTraces(Command* command, RunArguments* a) {
  TraceArguments* const trace = &a->trace;
  command->Group("Traces of one run");
  command->Add("--events FILE", "Write every event as a JSON line; - is stdout", &trace->events)
      .Output();
  command->Add("--perfetto FILE", "Write a trace for ui.perfetto.dev", &trace->perfetto).Output();
  command->Add("--pcap FILE", "Write the bus messages as a capture for Wireshark", &trace->pcap)
      .Output();
  command->Add("--node-log DIRECTORY", "Write a Valkey-style log for each node", &trace->node_log)
      .Output();
  command->Add("--only-nodes NODES",
               "Limit these traces to some nodes: 0-9,17, or names from the scenario",
               &trace->only_nodes);
  command
      ->Add("--only-types TYPE,...",
            "Limit the traces to some events (list events) or message types, such as auth-req",
            &a->only_types)
      .Words(TypeWords());
  command->Add("--window A..B", "Limit the traces to a range of virtual time: A..B, A.. or ..B",
               [trace](const std::string& text) { ReadWindow(text, trace); });
  command->Add("--record FILE", "Write a recording for replay and diff", &trace->record).Output();
  command->Add("--record-full", "Store every record in the recording, which makes the file larger",
               &trace->record_full);
}

void AddReportFiles(Command* command, ReportArguments* reports) {
  command->Group("Reports");
  command
      ->Add("--html FILE", "Write a self-contained page with a replay of the run", &reports->html)
      .Output();
  command->Add("--junit FILE", "Write JUnit XML", &reports->junit).Output();
  command->Add("--markdown FILE", "Write a Markdown summary", &reports->markdown).Output();
  command->Add("--csv FILE", "Write a row per run and incident", &reports->csv).Output();
  command
      ->Add("--prometheus FILE", "Write metrics in Prometheus's text format", &reports->prometheus)
      .Output();
  const std::vector<std::string_view> words = {"github", "none"};
  const auto read = [=](const std::string& text) {
    reports->github_annotations = OneOf("--annotations", text, words) == 0;
  };
  command->Add("--annotations", "github: print failures as workflow commands on stderr", read)
      .Words(words);
}

void AddBaseline(Command* command, RunArguments* a) {
  command->Group("Against an earlier run");
  command
      ->Add("--save-baseline FILE", "Write the figures of every run, for a later --baseline",
            &a->save_baseline)
      .Output();
  command
      ->Add("--baseline FILE",
            "Fail if seeds have more downtime, lost writes or stale reads than in this file",
            &a->baseline)
      .Input();
  command->Add("--max-worse FIGURE=SHARE",
               "Fail if a figure (list figures) gets worse by more than this: covered=10%",
               &a->max_worse);
}

}  // namespace

Command RunCommand() {
  Command command("run", "Run scenarios and report what happened", R"(
  gossamer-sim run scenarios/quickstart.yaml --html report.html
  gossamer-sim run scenarios/quickstart.yaml --seeds 1..20 --rules valkey-9.1
  gossamer-sim run scenarios/apps/host_loss.yaml --app '/usr/bin/python3 scenarios/apps/worker.py'
  gossamer-sim run scenarios/storm/ten_percent_2000.yaml --seeds 1..20 --jobs 2 --json > storm.json
  gossamer-sim run scenarios/quickstart.yaml --seed 0x2a --events - --quiet | grep fail-set
  gossamer-sim run scenarios/quickstart.yaml --rules valkey-8.0 --cpu redis-7
  gossamer-sim run scenarios/quickstart.yaml --bugs no-fail-broadcast
  gossamer-sim run scenarios/quickstart.yaml --real redis-server --settle 10s
  gossamer-sim run scenarios/quickstart.yaml --perfetto r.pftrace --pcap r.pcapng --node-log logs
  gossamer-sim run scenarios/*/*.yaml --junit results.xml --annotations github
  gossamer-sim run scenarios/quickstart.yaml --seeds 1..50 --save-baseline base.jsonl
  gossamer-sim run scenarios/quickstart.yaml --seeds 1..50 --baseline base.jsonl
)");
  command.common = "--html --seeds --rules --app --binary --json";
  RunArguments* const a = command.Calls(RunScenarios, CheckRun);
  // Scenarios that cannot be read are named in the reports too.
  command.AddFiles("FILE", "Scenario files (YAML or JSON; - is standard input)", 1, Option::kMany)
      .LateInput();
  AddWhatRuns(&command, a);
  command.Group("Reports");
  command.Add("--json", "Print the report as JSON, and nothing else", &a->reports.json);
  command.Add("-v,--verbose",
              "Print all tables and checker counts; a pipe gets the tables by default",
              &a->reports.verbose);
  command.Add("--brief", "Print only the summary; the default in a terminal", &a->reports.brief);
  AddTraces(&command, a);
  AddReportFiles(&command, &a->reports);
  AddBaseline(&command, a);
  AddRealOptions(&command, a);
  command.Group("Reports");
  command.Add("--digest-only", "Print file, seed and digest only", &a->reports.digest_only);
  command.Group("What runs");
  AddBinaryOptions(&command, a);
  command
      .Add("--gdb NODE@TIME",
           "With --binary: attach gdb to a node at a virtual time, such as 2@8.2s",
           [a](const std::string& text) { ReadBreakpoint(text, a); })
      .Needs("--binary");
  AddAppOptions(&command, a);
  return command;
}

}  // namespace gossamer::tool
