// `audit` reads a cluster, runs the audit's scenarios on all cores, and writes its reports.
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/audit/audit.h"
#include "sim/audit/report/audit_report.h"
#include "sim/audit/report/finding_text.h"
#include "sim/check/health/observe/managed_service.h"
#include "sim/scenario/generate/scenario_text.h"
#include "sim/scenario/layout/layout.h"
#include "sim/scenario/types/client_library.h"
#include "sim/scenario/types/units.h"
#include "tools/gossamer_sim/cli/cluster_arguments.h"
#include "tools/gossamer_sim/cli/command_files.h"
#include "tools/gossamer_sim/cli/shared_options.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/input/read_cluster.h"
#include "tools/gossamer_sim/output/report_files.h"
#include "tools/gossamer_sim/run/build_info.h"
#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {
namespace {

struct AuditArguments : SimulationArguments {
  ClusterArguments cluster;
  sim::audit::GivenFacts given;
  sim::audit::Options options;
  std::vector<std::string> skip;
  bool no_simulation = false;
  std::optional<sim::audit::Risk> fail_on;  // the lowest risk that gives exit code 1
  bool verbose = false;
  bool json = false;
  std::string html;
  std::string markdown;
  std::string scenarios;  // a directory; empty: none are written
};

namespace audit = sim::audit;

// Keeps only the Harm of each run.
class AuditSeries : public RunSeries {
 public:
  explicit AuditSeries(std::span<const audit::Job> jobs) : jobs_(jobs), harms_(jobs.size()) {}

  size_t size() const override { return jobs_.size(); }
  RunRequest RequestOf(size_t index) override {
    RunRequest request;
    request.scenario = jobs_[index].scenario;
    request.options.seed = jobs_[index].seed;
    if (jobs_[index].may_end_early) request.early_end = EarlyEnd::kWhenRecovered;
    return request;
  }
  bool Wanted(size_t /*index*/) override { return error_.empty(); }
  void OnDone(size_t index, RunOutcome outcome) override {
    if (outcome.report != nullptr) {
      harms_[index] = audit::HarmOf(*outcome.report);
    } else if (error_.empty()) {
      error_ = outcome.error;
    }
  }

  absl::StatusOr<std::vector<audit::Harm>> TakeResult() {
    if (Interrupted()) return absl::CancelledError("interrupted; there is no result");
    if (!error_.empty()) return absl::UnavailableError(error_);
    return std::move(harms_);
  }

 private:
  std::span<const audit::Job> jobs_;
  std::vector<audit::Harm> harms_;
  std::string error_;
};

audit::Runner RunnerFor(const AuditArguments& arguments) {
  return [&arguments](std::span<const audit::Job> jobs,
                      std::string_view stage) -> absl::StatusOr<std::vector<audit::Harm>> {
    int64_t total_us = 0;
    for (const audit::Job& job : jobs) total_us += job.scenario->duration.us;
    Progress progress(arguments.progress, arguments.quiet, jobs.size(), total_us);
    progress.ShowAsBar("Simulating " + std::string(stage));
    AuditSeries series(jobs);
    if (!RunAll(&series, arguments.jobs, &progress)) return absl::UnavailableError("out of memory");
    return series.TakeResult();
  };
}

ExitCode FailWithStatus(const absl::Status& status) {
  const ExitCode code = absl::IsCancelled(status)     ? ExitCode::kInterrupted
                        : absl::IsUnavailable(status) ? ExitCode::kEnvironment
                                                      : ExitCode::kUsage;
  return Fail(code, sim::Printable(std::string(status.message())));
}

// The loader gives these nodes the same placeholders again.
void ClearInventedAddresses(const audit::ObservedCluster& cluster, sim::Scenario* scenario) {
  NodesConf layout = *scenario->layout;
  for (NodesConfNode& node : layout.nodes) {
    if (!sim::HasSpareIp(node)) continue;
    node.address.endpoint = cluster.nodes[cluster.index_of.at(node.name)].line.address.endpoint;
    node.address.endpoint.ip = {};
  }
  scenario->layout = std::make_shared<const NodesConf>(std::move(layout));
}

bool WriteScenarios(const audit::Audit& result, const std::string& directory) {
  const auto path_of = [&](size_t rank) {
    return directory + "/finding-" + std::to_string(rank) + ".yaml";
  };
  size_t rank = 0;
  for (const audit::Finding& finding : result.findings) {
    sim::Scenario scenario = finding.scenario;
    scenario.name = "finding-" + std::to_string(++rank);
    audit::Finding first_case = finding;
    if (first_case.group.cases.size() > 1) first_case.group.cases.resize(1);
    scenario.about = audit::TitleOf(result, first_case, 1) + ".";
    ClearInventedAddresses(result.facts.observed, &scenario);
    ReportFiles file;
    if (!file.OpenPage(path_of(rank)) || !file.WritePage(sim::ScenarioText(scenario))) return false;
  }
  // An earlier audit may have had more findings, which would pass for those of this one.
  std::error_code ignored;
  while (std::filesystem::remove(path_of(++rank), ignored)) {
  }
  return true;
}

// The simulation of a large cluster takes minutes, so what needs none is shown first.
void PrintPreview(const AuditArguments& arguments, const audit::ClusterFacts& facts) {
  constexpr size_t kMostNodesWithoutPreview = 100;
  audit::Options options = arguments.options;
  if (arguments.quiet || !options.simulate ||
      facts.observed.nodes.size() <= kMostNodesWithoutPreview)
    return;
  options.simulate = options.advise = false;
  options.depth = 1;
  const auto preview = audit::RunAudit(facts, options, RunnerFor(arguments));
  if (!preview.ok()) return;
  std::FILE* const out = arguments.json ? stderr : stdout;
  const sim::Paint paint(WantsColor(arguments.color, fileno(out)));
  std::fputs(audit::AuditPreviewText(*preview, paint).c_str(), out);
  std::fflush(out);
}

// A list that was cut does not pass, because what it lacks may be critical.
ExitCode GateOn(const audit::Audit& result, audit::Risk threshold) {
  if (result.risk() >= threshold) return ExitCode::kFinding;
  const audit::ObservedCluster& cluster = result.facts.observed;
  if (!cluster.partial && cluster.sources.damage.empty()) return ExitCode::kPass;
  std::fflush(stdout);
  return Fail(ExitCode::kFinding,
              "the node list is incomplete; expected the whole output, or --fail-on never");
}

ExitCode RunAudit(const AuditArguments& arguments) {
  if (IsSamePath(arguments.html, arguments.markdown)) {
    return Fail(ExitCode::kUsage, "--html and --markdown name the same file; expected two");
  }
  audit::ClusterFacts facts;
  if (const ExitCode code = ReadCluster(arguments.cluster, arguments.given, &facts);
      code != ExitCode::kPass)
    return code;
  ReportFiles page;
  ReportFiles markdown;
  if (!page.OpenPage(arguments.html) || !markdown.OpenPage(arguments.markdown)) {
    return ExitCode::kEnvironment;
  }
  std::error_code error;
  if (!arguments.scenarios.empty()) std::filesystem::create_directories(arguments.scenarios, error);
  if (error) {
    return Fail(ExitCode::kEnvironment,
                "cannot create " + arguments.scenarios + ": " + error.message());
  }

  PrintPreview(arguments, facts);
  const auto result = audit::RunAudit(std::move(facts), arguments.options, RunnerFor(arguments));
  if (!result.ok()) return FailWithStatus(result.status());
  const sim::Paint paint(WantsColor(arguments.color, STDOUT_FILENO));
  const std::string text = arguments.json ? audit::AuditJson(*result, Version())
                                          : audit::AuditText(*result, arguments.verbose, paint);
  std::fputs(text.c_str(), stdout);
  bool written = !page.has_page() || page.WritePage(audit::AuditHtml(*result, Version()));
  written &= !markdown.has_page() || markdown.WritePage(audit::AuditMarkdown(*result));
  written &= arguments.scenarios.empty() || WriteScenarios(*result, arguments.scenarios);
  if (!written) return ExitCode::kEnvironment;
  return arguments.fail_on ? GateOn(*result, *arguments.fail_on) : ExitCode::kPass;
}

Duration ReadAuditTime(const std::string& option, const std::string& text, Duration least,
                       Duration most) {
  const sim::Parsed<Duration> parsed = sim::ParseDuration(text);
  if (parsed.ok() && parsed.value() >= least && parsed.value() <= most) return parsed.value();
  throw UsageError(option + ": expected a duration from " + sim::FormatDuration(least) + " to " +
                   sim::FormatDuration(most) + " with its unit, such as 3s, not " + Quoted(text));
}

uint64_t ReadSeedCount(const std::string& text) {
  constexpr uint64_t kMostSeeds = 1000;
  const sim::Parsed<uint64_t> count = sim::ParseUnsigned(text);
  if (count.ok() && count.value() >= 1 && count.value() <= kMostSeeds) return count.value();
  throw UsageError("--seed-count: expected a number from 1 to 1000, not " + Quoted(text));
}

std::string ReadLibrary(const std::string& text) {
  if (std::ranges::contains(sim::LibraryWords(), text)) return text;
  throw UsageError("--library: unknown value " + Quoted(text) + "; expected " +
                   sim::UnknownLibraryHelp());
}

void CheckAudit(const Command& command, AuditArguments* a) {
  CheckCluster(&a->cluster);
  if (!a->cluster.given()) {
    throw UsageError(
        "audit needs a cluster: the HOST:PORT of any node, or a file with its CLUSTER NODES reply");
  }
  audit::Options& options = a->options;
  options.simulate = !a->no_simulation;
  const std::string simulated = command.FirstGiven(
      {"--library", "--seed-count", "--fault", "--tolerate-pause", "--max-outage"});
  if (a->no_simulation && !simulated.empty()) {
    throw UsageError(
        "--no-simulation cannot be combined with --library, --seed-count, --fault, "
        "--tolerate-pause or --max-outage");
  }
  const std::vector<std::string_view> topics = {"nodes",    "hosts",    "zones",
                                                "restarts", "settings", "durability"};
  for (const std::string& list : a->skip) {
    for (const std::string_view word : SplitWords(list, ", ")) {
      options.skipped.insert(static_cast<audit::Topic>(OneOf("--skip", std::string(word), topics)));
    }
  }
  // The comparison of replication modes yields no findings.
  const size_t skipped = options.skipped.size() - options.skipped.count(audit::Topic::kDurability);
  if (skipped == topics.size() - 1) throw UsageError("--skip leaves nothing to audit");
}

void AddFactOptions(Command* command, audit::GivenFacts* given) {
  command->Group("The cluster");
  const auto read_persistence = [given](const std::string& text) {
    using enum audit::Persistence;
    constexpr audit::Persistence kKinds[] = {kAppendOnly, kSnapshots, kNone, kAppendOnly, kNone};
    given->persistence = kKinds[OneOf("--persistence", text, {"aof", "rdb", "none", "yes", "no"})];
  };
  command
      ->Add("--persistence aof|rdb|none",
            "Append-only files, RDB snapshots or neither; default: as read, or rdb",
            read_persistence)
      .TakesEmpty();
  const auto read_replicas = [given](const std::string& text) {
    given->min_replicas_to_write =
        OneOf("--min-replicas-to-write", text, {"0", "1", "2", "3", "4", "5"});
  };
  command
      ->Add("--min-replicas-to-write N", "The nodes' min-replicas-to-write; default: as read, or 0",
            read_replicas)
      .TakesEmpty();
  const auto read_service = [given](const std::string& text) {
    std::vector<std::string_view> services = {"none"};
    for (const auto& service : audit::ManagedServices()) services.push_back(service.option);
    given->service = services[OneOf("--service", text, services)];
  };
  command
      ->Add("--service NAME",
            "A managed service: elasticache, memorydb, azure, memorystore or none; default: as "
            "recognized",
            read_service)
      .TakesEmpty();
}

void AddSimulatedOptions(Command* command, AuditArguments* a) {
  audit::Options* const options = &a->options;
  command->Group("What is simulated");
  const auto read_depth = [options](const std::string& text) {
    options->depth = 1 + OneOf("--depth", text, {"1", "2"});
  };
  command->Add("--depth 1|2", "1, or 2 to lose pairs of nodes, hosts and zones too", read_depth)
      .Default("1");
  command
      ->Add("--library LIBRARY", "Report what this client library sees, such as jedis-5",
            [options](const std::string& text) { options->library = ReadLibrary(text); })
      .TakesEmpty();
  const auto read_pause = [options](const std::string& text) {
    options->tolerate_pause = ReadAuditTime("--tolerate-pause", text, Millis(200), Seconds(600));
  };
  command
      ->Add("--tolerate-pause TIME",
            "Find the lowest node timeout at which pauses of this length cause no failover",
            read_pause)
      .TakesEmpty();
  command->Add("--skip TOPIC,...",
               "Leave out nodes, hosts, zones, restarts, settings or durability", &a->skip);
  const auto read_fault = [options](const std::string& text) {
    const bool kill = OneOf("--fault", text, {"kill", "host-loss"}) == 0;
    options->fault = kill ? sim::FaultKind::kKill : sim::FaultKind::kHostLoss;
  };
  command
      ->Add("--fault kill|host-loss",
            "How nodes are lost: kill (connections are refused) or host-loss (no reply); "
            "default: host-loss, but kill for a node on a known host",
            read_fault)
      .TakesEmpty();
  command
      ->Add("--seed-count N", "Runs per loss; default: up to 10, by the cluster's size",
            [options](const std::string& text) { options->seeds = ReadSeedCount(text); })
      .TakesEmpty();
  AddJobsForAllCores(command, a);
  command->Add("--no-simulation", "Check only the current health and the placement",
               &a->no_simulation);
}

}  // namespace

Command AuditCommand() {
  Command command(
      "audit", "Find what is wrong with your cluster, what would hurt it, and what to change", R"(
  gossamer-sim audit 10.0.0.1:6379 --html audit.html
  gossamer-sim audit 10.0.0.1:6379 --user ops --askpass --tls
  gossamer-sim audit nodes.txt --server-version valkey-8.1 --zones a=10.1.*,b=10.2.*,c=10.3.*
  kubectl get pods,nodes -o json > pods.json
  gossamer-sim audit nodes.txt --kubernetes pods.json --library jedis-5 --tolerate-pause 3s
  gossamer-sim audit 10.0.0.1:6379 --quiet --max-outage 30s --skip restarts --json > audit.json
)");
  command.common = "--server-version --zones --user --askpass --tls --html";
  AuditArguments* const a = command.Calls(RunAudit, CheckAudit);
  AddClusterOptions(&command, &a->cluster);
  AddFactOptions(&command, &a->given);
  AddSimulatedOptions(&command, a);
  command.Group("Exit code");
  const auto read_risk = [a](const std::string& text) {
    constexpr std::optional<audit::Risk> kThresholds[] = {audit::Risk::kCritical,
                                                          audit::Risk::kWarning, std::nullopt};
    a->fail_on = kThresholds[OneOf("--fail-on", text, {"critical", "warning", "never"})];
  };
  command
      .Add("--fail-on RISK",
           "Lowest risk level that causes exit code 1: critical, warning or never", read_risk)
      .Default("critical");
  command
      .Add("--max-outage TIME", "Treat longer outages as critical",
           [a](const std::string& text) {
             a->options.max_outage =
                 ReadAuditTime("--max-outage", text, Millis(1), Seconds(86'400));
           })
      .TakesEmpty();
  command.Group("Output");
  command.Add("-v,--verbose", "Print every finding, case and step", &a->verbose);
  command.Add("--json", "Print JSON instead of text", &a->json);
  command.Add("--html FILE", "Write a self-contained page", &a->html).Output();
  command.Add("--markdown FILE", "Write Markdown", &a->markdown).Output();
  command.Add("--scenarios DIRECTORY",
              "Write each finding into this directory as finding-RANK.yaml", &a->scenarios);
  return command;
}

}  // namespace gossamer::tool
