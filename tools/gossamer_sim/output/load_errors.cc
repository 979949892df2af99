#include "tools/gossamer_sim/output/load_errors.h"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "core/base/quoted_words.h"
#include "sim/report/formats/junit_report.h"
#include "sim/text/escape.h"
#include "tools/gossamer_sim/output/report_files.h"

namespace gossamer::tool {
namespace {

sim::FailedRun FailureOf(const std::string& path, const std::vector<ScenarioFile>& read) {
  sim::FailedRun run;
  run.file = run.scenario = path;
  run.command = "gossamer-sim check " + ShellWord(path);
  const auto file =
      std::find_if(read.begin(), read.end(), [&](const ScenarioFile& f) { return f.path == path; });
  if (file == read.end()) {
    run.error = "the file cannot be read";
  } else if (!file->scenario) {
    run.error = sim::Render(file->diagnostics);
  }
  return run;
}

}  // namespace

std::string GithubLines(const std::vector<sim::Diagnostic>& diagnostics) {
  std::string out;
  for (const sim::Diagnostic& d : diagnostics) {
    const bool note = d.severity == sim::Severity::kNote;
    out += note ? "::notice" : "::" + std::string(sim::SeverityName(d.severity));
    out += " file=" + sim::GithubProperty(d.file);
    if (d.line > 0) {
      out += ",line=" + std::to_string(d.line) + ",col=" + std::to_string(d.column);
      out += ",endColumn=" + std::to_string(d.column + std::max(d.length, 1));
    }
    out += "::" + sim::GithubMessage(d.message);
    if (!d.help.empty()) out += "%0Ahelp: " + sim::GithubMessage(d.help);
    out += "\n";
  }
  return out;
}

void ReportLoadErrors(const ReportArguments& reports, const std::vector<std::string>& paths,
                      const std::vector<ScenarioFile>& read) {
  std::vector<sim::FailedRun> failed;
  for (const std::string& path : paths) {
    failed.push_back(FailureOf(path, read));
    const bool unread = std::none_of(read.begin(), read.end(),
                                     [&](const ScenarioFile& f) { return f.path == path; });
    if (!reports.github_annotations || !unread) continue;
    std::fprintf(stderr, "::error file=%s::the file cannot be read\n",
                 sim::GithubProperty(path).c_str());
  }
  for (const ScenarioFile& file : read) {
    if (reports.github_annotations) {
      std::fputs(GithubLines(file.diagnostics).c_str(), stderr);
    }
  }
  if (reports.junit.empty()) return;
  ReportArguments only_junit;
  only_junit.junit = reports.junit;
  ReportFiles report;
  if (report.Open(only_junit, paths.front())) report.Write({}, failed);
}

}  // namespace gossamer::tool
