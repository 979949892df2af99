#include <unistd.h>

#include <cstdio>
#include <fstream>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "nlohmann/json.hpp"
#include "sim/model/start/start.h"
#include "sim/report/formats/github_annotations.h"
#include "sim/report/json/json_report.h"
#include "sim/report/text/seeds_report.h"
#include "sim/report/text/terminal_report.h"
#include "sim/report/text/text_report.h"
#include "sim/sweep/baseline.h"
#include "sim/text/text_format.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/commands/seed_runs.h"
#include "tools/gossamer_sim/output/file_spool.h"
#include "tools/gossamer_sim/output/load_errors.h"
#include "tools/gossamer_sim/output/report_files.h"
#include "tools/gossamer_sim/output/run_outputs.h"
#include "tools/gossamer_sim/run/build_info.h"
#include "tools/gossamer_sim/run/progress.h"
#include "tools/gossamer_sim/run/run_pool.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {
namespace {

// So many failed runs are told one by one. Of the others only the number is told.
constexpr size_t kFailuresTold = 20;

std::string FirstLine(const RunRequest& first, size_t runs) {
  const std::string head =
      "gossamer-sim " + Version() + " (" + BuildId() + ")  scenario " + first.scenario_hash;
  std::string seeds = "  seed " + std::to_string(first.options.seed);
  if (runs > 1) seeds += " and " + std::to_string(runs - 1) + " more";
  const bool wrap = isatty(STDOUT_FILENO) != 0 && head.size() + seeds.size() > sim::ReportWidth();
  return head + (wrap ? "\n" : "") + seeds + "\n";
}

// A DigestWriter writes a line per run, with its file, seed and digest.
class DigestWriter : public sim::RunWriter {
 public:
  explicit DigestWriter(sim::TextSink out) : out_(std::move(out)) {}
  void Add(const sim::RunReport& run) override {
    lines_.Append(run.scenario.file + " " + std::to_string(run.seed) + " " +
                  sim::DigestText(run.result.digest) + "\n");
  }
  void EndFile(const sim::SeedsReport& /*file*/) override {}
  bool Finish(std::span<const sim::FailedRun> /*failed*/) override {
    return lines_.Copy(0, lines_.size(), out_);
  }

 private:
  sim::TextSink out_;
  FileSpool lines_;
};

bool ShowsSummary(const Arguments& arguments) {
  return arguments.simulation.seed_range &&
         arguments.simulation.first_seed != arguments.simulation.last_seed;
}

// Returns the writer of what stdout shows of every run, or null when PrintResults prints
// everything.
std::unique_ptr<sim::RunWriter> WriterOf(const Arguments& arguments, std::FILE* out) {
  const auto put = [out](std::string_view text) { std::fwrite(text.data(), 1, text.size(), out); };
  if (arguments.reports.json && ShowsSummary(arguments)) {
    return std::make_unique<sim::SeedsJsonWriter>(arguments.files.size() > 1, put,
                                                  std::make_unique<FileSpool>());
  }
  if (arguments.reports.digest_only && !arguments.reports.json) {
    return std::make_unique<DigestWriter>(put);
  }
  return nullptr;
}

std::string TablesText(const Arguments& arguments, const sim::SeedsReport& file,
                       const sim::Paint& paint) {
  if (ShowsSummary(arguments)) return sim::SeedsText(file, paint);
  const auto internals =
      arguments.reports.verbose ? sim::Internals::kShown : sim::Internals::kHidden;
  return sim::TextReport(file.first(), internals, paint);
}

void PrintResults(const Arguments& arguments, std::FILE* out,
                  const std::vector<sim::SeedsReport>& files) {
  if (arguments.reports.json) {
    nlohmann::ordered_json all = nlohmann::ordered_json::array();
    for (const sim::SeedsReport& file : files) all.push_back(sim::JsonReport(file.first()));
    const bool one = arguments.files.size() == 1 && all.size() == 1;
    std::puts((one ? all.front() : all).dump(2).c_str());
    return;
  }
  const sim::Paint paint(WantsColor(arguments.color, fileno(out)));
  // Scripts read the tables, so by default only a terminal goes without them.
  const bool brief =
      arguments.reports.brief || (!arguments.reports.verbose && isatty(fileno(out)) != 0);
  for (const sim::SeedsReport& file : files) {
    if (&file != &files.front()) std::fputs("\n", out);
    const std::string text =
        brief ? sim::TerminalReport(file, paint)
              : sim::SummaryText(file, paint) + TablesText(arguments, file, paint);
    std::fputs(text.c_str(), out);
  }
}

void TellFailures(const std::vector<sim::FailedRun>& failed) {
  size_t told = 0;
  for (const sim::FailedRun& run : failed) {
    if (run.error.empty() || ++told > kFailuresTold) continue;
    std::fprintf(stderr, "gossamer-sim: a run failed: %s\n  to reproduce: %s\n", run.error.c_str(),
                 run.command.c_str());
  }
  if (told > kFailuresTold) {
    std::fprintf(stderr, "gossamer-sim: and %s more\n",
                 sim::Plural(told - kFailuresTold, "run").c_str());
  }
}

// Says on stderr why not all runs were made, if that is so.
void TellEnd(const SeedRuns& runs, bool exhausted) {
  const char* const why = Interrupted()    ? "interrupted"
                          : exhausted      ? "out of memory"
                          : runs.stopped() ? "stopped at the first failure"
                                           : nullptr;
  if (why == nullptr) return;
  std::fprintf(stderr, "gossamer-sim: %s, %zu of %s begun\n", why, runs.finished(),
               sim::Plural(runs.size(), "run").c_str());
}

// Reads the baseline that --baseline names, if it is given. Returns another code than kPass, with a
// line on stderr, when it cannot be read.
ExitCode ReadBaseline(const Arguments& arguments, std::optional<Baseline>* out) {
  if (arguments.baseline.file.empty()) return ExitCode::kPass;
  std::vector<WorseLimit> limits;
  for (const std::string& text : arguments.baseline.max_worse) {
    limits.push_back(*ParseWorseLimit(text));
  }
  std::ifstream in(arguments.baseline.file);
  const std::string error = out->emplace(arguments.baseline.file, std::move(limits)).Read(&in);
  if (error.empty()) return ExitCode::kPass;
  std::fprintf(stderr, "gossamer-sim: %s\n", error.c_str());
  return ExitCode::kUsage;
}

// Runs everything and writes all that was asked for.
ExitCode RunAndReport(const Arguments& arguments, const ScenarioFile& first, SeedRuns* runs) {
  std::optional<Baseline> baseline;
  if (const ExitCode read = ReadBaseline(arguments, &baseline); read != ExitCode::kPass) {
    return read;
  }
  RunOutputs outputs;
  const ExitCode opened = outputs.Open(arguments, first, runs->first_request());
  if (opened != ExitCode::kPass) return opened;
  ReportFiles report_files;
  if (!report_files.Open(arguments)) return ExitCode::kEnvironment;
  if (!arguments.quiet && !arguments.reports.digest_only) {
    std::FILE* out = arguments.reports.json || arguments.trace.events == "-" ? stderr : stdout;
    std::fputs(FirstLine(*runs->first_request(), runs->size()).c_str(), out);
    std::fflush(out);
  }
  std::FILE* const out = arguments.trace.events == "-" && !arguments.reports.json ? stderr : stdout;
  const std::unique_ptr<sim::RunWriter> writer = WriterOf(arguments, out);
  runs->SetSinks(
      [&](const sim::RunReport& run) {
        if (baseline) baseline->Add(run);
        report_files.Add(run);
        if (writer) writer->Add(run);
      },
      [&](sim::SeedsReport* file) {
        if (baseline) baseline->Judge(file);
        report_files.EndFile(*file);
        if (writer) writer->EndFile(*file);
      });
  Progress progress(arguments.progress, arguments.quiet, runs->size(), runs->virtual_us());
  const bool exhausted = !RunAll(runs, static_cast<size_t>(arguments.jobs), &progress);
  ExitCode code = runs->Finish();
  if (exhausted || !outputs.Close(runs->first_digest())) code = Worse(code, ExitCode::kEnvironment);
  TellFailures(runs->failed());
  if (writer) {
    if (!writer->Finish(runs->failed())) code = Worse(code, ExitCode::kEnvironment);
  } else {
    PrintResults(arguments, out, runs->reports());
  }
  if (!report_files.Write(runs->reports(), runs->failed())) {
    code = Worse(code, ExitCode::kEnvironment);
  }
  if (arguments.reports.github_annotations) {
    std::fflush(stdout);
    std::fputs(sim::GithubAnnotations(runs->reports()).c_str(), stderr);
  }
  TellEnd(*runs, exhausted);
  return code;
}

}  // namespace

ExitCode RunCommand(const Arguments& arguments) {
  std::vector<ScenarioFile> files;
  const ExitCode read =
      ReadScenarioFiles(arguments.files, WantsColor(arguments.color, STDERR_FILENO), &files,
                        arguments.cell(), arguments.programs());
  if (read != ExitCode::kPass) {
    ReportLoadErrors(arguments, files);
    return read;
  }
  for (const ScenarioFile& file : files) {
    if (!CheckPrograms(arguments.programs(), file, *file.scenario,
                       WantsColor(arguments.color, STDERR_FILENO)))
      return ExitCode::kUsage;
    if (arguments.binary.gdb_at >= arguments.simulation.stop_at.value_or(file.scenario->duration)) {
      return Fail(ExitCode::kUsage, "--gdb: the run has ended by then");
    }
    if (arguments.simulation.end_when_settled && file.scenario->workload) {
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
  if (!arguments.real.programs.empty()) return RealCommand(arguments, files.front(), runs.Seeds());
  return RunAndReport(arguments, files.front(), &runs);
}

}  // namespace gossamer::tool
