// `audit` reads a cluster, runs the audit's scenarios on all cores, and writes its reports.
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/audit/audit.h"
#include "sim/audit/report/audit_report.h"
#include "sim/audit/report/finding_text.h"
#include "sim/scenario/generate/scenario_text.h"
#include "sim/scenario/layout/layout.h"
#include "tools/gossamer_sim/cli/command_files.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/input/read_cluster.h"
#include "tools/gossamer_sim/output/report_files.h"
#include "tools/gossamer_sim/run/build_info.h"
#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {
namespace {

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

audit::Runner RunnerFor(const Arguments& arguments) {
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

ExitCode FailWith(const absl::Status& status) {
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
void PrintPreview(const Arguments& arguments, const audit::ClusterFacts& facts) {
  constexpr size_t kMostNodesWithoutPreview = 100;
  audit::Options options = arguments.audit.options;
  if (arguments.quiet || !options.simulate ||
      facts.observed.nodes.size() <= kMostNodesWithoutPreview)
    return;
  options.simulate = options.advise = false;
  options.depth = 1;
  const auto preview = audit::RunAudit(facts, options, RunnerFor(arguments));
  if (!preview.ok()) return;
  std::FILE* const out = arguments.reports.json ? stderr : stdout;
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

}  // namespace

ExitCode AuditCommand(const Arguments& arguments) {
  const AuditArguments& wanted = arguments.audit;
  const ReportArguments& reports = arguments.reports;
  if (IsSamePath(reports.html, reports.markdown)) {
    return Fail(ExitCode::kUsage, "--html and --markdown name the same file; expected two");
  }
  audit::ClusterFacts facts;
  if (const ExitCode code = ReadCluster(wanted.cluster, wanted.given, &facts);
      code != ExitCode::kPass)
    return code;
  ReportFiles page;
  ReportFiles markdown;
  if (!page.OpenPage(reports.html) || !markdown.OpenPage(reports.markdown)) {
    return ExitCode::kEnvironment;
  }
  std::error_code error;
  if (!wanted.scenarios.empty()) std::filesystem::create_directories(wanted.scenarios, error);
  if (error) {
    return Fail(ExitCode::kEnvironment,
                "cannot create " + wanted.scenarios + ": " + error.message());
  }

  PrintPreview(arguments, facts);
  const auto result = audit::RunAudit(std::move(facts), wanted.options, RunnerFor(arguments));
  if (!result.ok()) return FailWith(result.status());
  const sim::Paint paint(WantsColor(arguments.color, STDOUT_FILENO));
  const std::string text = reports.json ? audit::AuditJson(*result, Version())
                                        : audit::AuditText(*result, reports.verbose, paint);
  std::fputs(text.c_str(), stdout);
  bool written = !page.has_page() || page.WritePage(audit::AuditHtml(*result, Version()));
  written &= !markdown.has_page() || markdown.WritePage(audit::AuditMarkdown(*result));
  written &= wanted.scenarios.empty() || WriteScenarios(*result, wanted.scenarios);
  if (!written) return ExitCode::kEnvironment;
  return wanted.fail_on ? GateOn(*result, *wanted.fail_on) : ExitCode::kPass;
}

}  // namespace gossamer::tool
