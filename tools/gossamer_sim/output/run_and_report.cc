#include "tools/gossamer_sim/output/run_and_report.h"

#include <unistd.h>

#include <cstdio>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "nlohmann/json.hpp"
#include "sim/report/formats/github_annotations.h"
#include "sim/report/json/json_report.h"
#include "sim/report/text/seeds_report.h"
#include "sim/report/text/terminal_report.h"
#include "sim/report/text/text_report.h"
#include "sim/text/text_format.h"
#include "tools/gossamer_sim/output/file_spool.h"
#include "tools/gossamer_sim/run/build_info.h"
#include "tools/gossamer_sim/run/progress.h"
#include "tools/gossamer_sim/run/run_pool.h"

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

bool ShowsSummary(const SimulationArguments& arguments) {
  return arguments.seed_range && arguments.first_seed != arguments.last_seed;
}

// Returns the writer of what stdout shows of every run, or null when PrintResults prints
// everything.
std::unique_ptr<sim::RunWriter> WriterOf(const SimulationArguments& arguments,
                                         const ReportArguments& reports, std::FILE* out) {
  const auto put = [out](std::string_view text) { std::fwrite(text.data(), 1, text.size(), out); };
  if (reports.json && ShowsSummary(arguments)) {
    return std::make_unique<sim::SeedsJsonWriter>(arguments.files.size() > 1, put,
                                                  std::make_unique<FileSpool>());
  }
  if (reports.digest_only && !reports.json) {
    return std::make_unique<DigestWriter>(put);
  }
  return nullptr;
}

std::string TablesText(const SimulationArguments& arguments, const ReportArguments& reports,
                       const sim::SeedsReport& file, const sim::Paint& paint) {
  if (ShowsSummary(arguments)) return sim::SeedsText(file, paint);
  const auto internals = reports.verbose ? sim::Internals::kShown : sim::Internals::kHidden;
  return sim::TextReport(file.first(), internals, paint);
}

void PrintResults(const SimulationArguments& arguments, const ReportArguments& reports,
                  std::FILE* out, const std::vector<sim::SeedsReport>& files) {
  if (reports.json) {
    nlohmann::ordered_json all = nlohmann::ordered_json::array();
    for (const sim::SeedsReport& file : files) all.push_back(sim::JsonReport(file.first()));
    const bool one = arguments.files.size() == 1 && all.size() == 1;
    std::puts((one ? all.front() : all).dump(2).c_str());
    return;
  }
  const sim::Paint paint(WantsColor(arguments.color, fileno(out)));
  // Scripts read the tables, so by default only a terminal goes without them.
  const bool brief = reports.brief || (!reports.verbose && isatty(fileno(out)) != 0);
  for (const sim::SeedsReport& file : files) {
    if (&file != &files.front()) std::fputs("\n", out);
    const std::string text =
        brief ? sim::TerminalReport(file, paint)
              : sim::SummaryText(file, paint) + TablesText(arguments, reports, file, paint);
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

}  // namespace

ExitCode RunAndReport(const SimulationArguments& arguments, const ReportArguments& reports,
                      SeedRuns* runs, ReportFiles* report_files,
                      const std::function<bool()>& after_runs) {
  if (!arguments.quiet && !reports.digest_only) {
    std::FILE* out = reports.json || reports.stdout_is_taken ? stderr : stdout;
    std::fputs(FirstLine(*runs->first_request(), runs->size()).c_str(), out);
    std::fflush(out);
  }
  std::FILE* const out = reports.stdout_is_taken && !reports.json ? stderr : stdout;
  const std::unique_ptr<sim::RunWriter> writer = WriterOf(arguments, reports, out);
  runs->AddSinks(
      [&](const sim::RunReport& run) {
        report_files->Add(run);
        if (writer) writer->Add(run);
      },
      [&](sim::SeedsReport* file) {
        report_files->EndFile(*file);
        if (writer) writer->EndFile(*file);
      });
  Progress progress(arguments.progress, arguments.quiet, runs->size(), runs->virtual_us());
  const bool exhausted = !RunAll(runs, static_cast<size_t>(arguments.jobs), &progress);
  ExitCode code = runs->Finish();
  if (exhausted || (after_runs && !after_runs())) code = Worse(code, ExitCode::kEnvironment);
  TellFailures(runs->failed());
  if (writer) {
    if (!writer->Finish(runs->failed())) code = Worse(code, ExitCode::kEnvironment);
  } else {
    PrintResults(arguments, reports, out, runs->reports());
  }
  if (!report_files->Write(runs->reports(), runs->failed())) {
    code = Worse(code, ExitCode::kEnvironment);
  }
  if (reports.github_annotations) {
    std::fflush(stdout);
    std::fputs(sim::GithubAnnotations(runs->reports()).c_str(), stderr);
  }
  TellEnd(*runs, exhausted);
  return code;
}

}  // namespace gossamer::tool
