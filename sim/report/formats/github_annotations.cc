#include "sim/report/formats/github_annotations.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "sim/report/text/text_report.h"
#include "sim/text/escape.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

// A Finding is one thing that may have gone wrong, and the runs in which it did.
struct Finding {
  bool error = false;
  int line = 0;
  std::string title;
  const std::vector<uint64_t>* seeds = nullptr;
  const RunReport* first = nullptr;
  std::string reason;  // of the first
};

// Adds a finding, unless an earlier run had it.
void Note(Finding finding, std::vector<Finding>* findings) {
  const bool known = std::any_of(findings->begin(), findings->end(), [&](const Finding& f) {
    return f.error == finding.error && f.line == finding.line && f.title == finding.title;
  });
  if (!known) findings->push_back(std::move(finding));
}

const std::vector<uint64_t>* SeedsOf(const SeedVerdicts& seeds, bool failed) {
  return failed ? &seeds.failed : &seeds.inconclusive;
}

void NoteRun(const RunReport& run, const SeedsReport& file, std::vector<Finding>* findings) {
  for (size_t i = 0; i < run.expectations.size() && i < file.expectations.size(); ++i) {
    const ExpectationResult& result = run.expectations[i];
    if (result.verdict == Verdict::kPass) continue;
    const Expectation& expectation = run.scenario.expect[result.index];
    const bool failed = result.verdict == Verdict::kFail;
    Note({failed, expectation.place.line,
          absl::StrCat(run.scenario.name,
                       failed ? ": not met: " : ": undecided: ", expectation.text),
          SeedsOf(file.expectations[i], failed), &run, result.reason},
         findings);
  }
  const RunCheck check = CheckRun(run);
  if (check.verdict != Verdict::kPass) {
    const bool failed = check.verdict == Verdict::kFail;
    Note({failed, 0, run.scenario.name, SeedsOf(file.checks, failed), &run,
          check.reasons.empty() ? std::string() : check.reasons.front()},
         findings);
  }
  if (!run.warnings.empty()) {
    Note({false, 0, absl::StrCat(run.scenario.name, ": warning"), &file.warned, &run,
          run.warnings.front()},
         findings);
  }
  for (const Violation& violation : run.violations) {
    Note({true, 0, absl::StrCat(run.scenario.name, ": violated: ", violation.name()),
          &file.violated.at(violation.name()), &run,
          absl::StrCat(SecondsText(violation.at - Instant{}), " s: ", violation.text)},
         findings);
  }
}

std::string Command(const Finding& finding, size_t runs) {
  const RunReport& run = *finding.first;
  std::string properties = absl::StrCat("title=", GithubProperty(finding.title));
  if (run.scenario.file != "-") {
    std::string place = absl::StrCat("file=", GithubProperty(run.scenario.file));
    if (finding.line > 0) absl::StrAppend(&place, ",line=", finding.line);
    properties = absl::StrCat(place, ",", properties);
  }
  std::string message = absl::StrCat("seed ", run.seed, ": ", finding.reason);
  if (runs > 1) {
    absl::StrAppend(&message, "\n", finding.seeds->size(), " of ", runs,
                    " seeds: ", RangesText(*finding.seeds));
  }
  absl::StrAppend(&message, "\nTo reproduce: ", ReproduceCommand(run));
  return absl::StrCat("::", finding.error ? "error " : "warning ", properties,
                      "::", GithubMessage(message), "\n");
}

std::string Command(const SeedsComparison& comparison, const SeedsReport& file) {
  const Scenario& scenario = file.first().scenario;
  const std::string place =
      scenario.file == "-" ? "" : absl::StrCat("file=", GithubProperty(scenario.file), ",");
  return absl::StrCat(comparison.verdict == Verdict::kFail ? "::error " : "::warning ", place,
                      "title=",
                      GithubProperty(absl::StrCat(scenario.name, ": ", comparison.name, " against ",
                                                  file.baseline)),
                      "::", GithubMessage(comparison.text), "\n");
}

}  // namespace

std::string GithubAnnotations(std::span<const SeedsReport> files) {
  std::string out;
  for (const SeedsReport& file : files) {
    std::vector<Finding> findings;
    for (const RunReport& run : file.whole) NoteRun(run, file, &findings);
    std::stable_sort(findings.begin(), findings.end(),
                     [](const Finding& a, const Finding& b) { return a.error && !b.error; });
    for (const Finding& finding : findings) out += Command(finding, file.runs);
    for (const SeedsComparison& comparison : file.comparisons) {
      if (comparison.verdict != Verdict::kPass) out += Command(comparison, file);
    }
  }
  return out;
}

}  // namespace gossamer::sim
