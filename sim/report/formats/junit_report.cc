#include "sim/report/formats/junit_report.h"

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "sim/report/common/impact_text.h"
#include "sim/report/text/text_report.h"
#include "sim/scenario/expect/default_limits.h"
#include "sim/text/escape.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

constexpr size_t kRangesShown = 100;

std::string WallText(uint64_t wall_us) {
  return SecondsText(Micros(static_cast<int64_t>(wall_us)));
}

std::string RunOutput(const RunReport& run) {
  std::string out =
      absl::StrCat("digest ", DigestText(run.result.digest), "\n", ImpactText(OutcomeOf(run)));
  for (const std::string& warning : run.warnings) absl::StrAppend(&out, "\nWarning: ", warning);
  for (const Violation& violation : run.violations) {
    absl::StrAppend(&out, "\n", violation.name(), " violated at ",
                    SecondsText(violation.at - Instant{}), " s: ", violation.text);
  }
  return out;
}

}  // namespace

// ---- Totals ----

void JunitWriter::Totals::Add(const Totals& other) {
  tests += other.tests;
  failures += other.failures;
  errors += other.errors;
  skipped += other.skipped;
  wall_us += other.wall_us;
}

std::string JunitWriter::Totals::Text() const {
  return absl::StrCat(" tests=\"", tests, "\" failures=\"", failures, "\" errors=\"", errors,
                      "\" skipped=\"", skipped, "\" time=\"", WallText(wall_us), "\"");
}

// ---- Testcases ----

struct JunitWriter::TestCase {
  std::string name;
  std::string command;  // that repeats it; empty: none
  int line = 0;         // 0: unknown
  Verdict verdict = Verdict::kPass;
  std::string type;    // of a failure
  std::string reason;  // empty: none
  std::string output;
  uint64_t wall_us = 0;
};

JunitWriter::JunitWriter(TextSink out, std::unique_ptr<TextSpool> cases)
    : out_(std::move(out)), cases_(std::move(cases)) {}

void JunitWriter::Append(const RunReport& run, const TestCase& test) {
  ++suite_.tests;
  suite_.wall_us += test.wall_us;
  std::string out =
      absl::StrCat("    <testcase classname=\"", XmlEscape(run.scenario.name), "\" name=\"",
                   XmlEscape(test.name), "\" file=\"", XmlEscape(run.scenario.file), "\"");
  if (test.line > 0) absl::StrAppend(&out, " line=\"", test.line, "\"");
  absl::StrAppend(&out, " time=\"", WallText(test.wall_us), "\"");
  if (test.verdict == Verdict::kPass && test.output.empty()) {
    cases_->Append(out + "/>\n");
    return;
  }
  absl::StrAppend(&out, ">\n");
  const std::string message = XmlEscape(
      test.command.empty() ? test.reason : absl::StrCat(test.command, "  # ", test.reason));
  if (test.verdict == Verdict::kFail) {
    ++suite_.failures;
    absl::StrAppend(&out, "      <failure message=\"", message, "\" type=\"", test.type, "\">",
                    XmlEscape(test.reason), "</failure>\n");
  } else if (test.verdict == Verdict::kInconclusive) {
    ++suite_.skipped;
    absl::StrAppend(&out, "      <skipped message=\"", message, "\"/>\n");
  }
  if (!test.output.empty()) {
    absl::StrAppend(&out, "      <system-out>", XmlEscape(test.output), "</system-out>\n");
  }
  cases_->Append(out + "    </testcase>\n");
}

void JunitWriter::Add(const RunReport& run) {
  const RunCheck check = CheckRun(run);
  TestCase whole;
  whole.name = absl::StrCat("seed ", run.seed, ": run");
  whole.command = ReproduceCommand(run);
  whole.verdict = check.verdict;
  whole.type = "run";
  for (const std::string& reason : check.reasons) {
    absl::StrAppend(&whole.reason, whole.reason.empty() ? "" : "\n", reason);
  }
  whole.output = RunOutput(run);
  whole.wall_us = run.environment.wall_us;
  Append(run, whole);
  for (const ExpectationResult& result : run.expectations) {
    const Expectation& expectation = run.scenario.expect[result.index];
    TestCase test;
    test.name = absl::StrCat("seed ", run.seed, ": ", expectation.text);
    test.command = whole.command;
    test.line = expectation.place.line;
    test.verdict = result.verdict;
    test.type = "expectation";
    test.reason = result.reason;
    if (result.over_default)
      absl::StrAppend(&test.reason, "; ", kAcceptHint,
                      AcceptingExpectation(expectation.name, *result.over_default));
    Append(run, test);
  }
}

void JunitWriter::EndFile(const SeedsReport& file) {
  const RunReport& first = file.first();
  for (const SeedsComparison& comparison : file.comparisons) {
    TestCase test;
    test.name = absl::StrCat("all seeds: ", comparison.name, " against ", file.baseline);
    test.verdict = comparison.verdict;
    test.type = "baseline";
    test.reason = comparison.text;
    Append(first, test);
  }
  std::string out = absl::StrCat("  <testsuite name=\"", XmlEscape(first.scenario.file), "\"",
                                 suite_.Text(), ">\n    <properties>\n");
  const auto property = [&](std::string_view name, std::string_view value) {
    absl::StrAppend(&out, "      <property name=\"", ToAbsl(name), "\" value=\"", XmlEscape(value),
                    "\"/>\n");
  };
  property("scenario", first.scenario.name);
  property("scenario_hash", first.environment.scenario_hash);
  property("rules", RulesText(first));
  property("cpu", CpuText(first.cpu));
  property("transport", NameOf(first.transport));
  property("version", first.environment.version);
  property("build", first.environment.build);
  property("outcome", ImpactText(file.impacts));
  if (!file.failed.empty()) property("failed_seeds", RangesText(file.failed, kRangesShown));
  if (!file.inconclusive.empty()) {
    property("inconclusive_seeds", RangesText(file.inconclusive, kRangesShown));
  }
  suites_.push_back({out + "    </properties>\n", cases_->size()});
  all_.Add(std::exchange(suite_, {}));
}

// Returns the testsuite of runs without a report.
std::string JunitWriter::FailedSuite(std::span<const FailedRun> failed) {
  Totals totals;
  std::string cases;
  for (const FailedRun& run : failed) {
    ++totals.tests;
    ++(run.error.empty() ? totals.skipped : totals.errors);
    absl::StrAppend(&cases, "    <testcase classname=\"", XmlEscape(run.scenario),
                    "\" name=\"seed ", run.seed, ": run\" file=\"", XmlEscape(run.file),
                    "\" time=\"0.000\">\n");
    if (run.error.empty()) {
      absl::StrAppend(&cases, "      <skipped message=\"", XmlEscape(run.command),
                      "  # not started: interrupted\"/>\n");
    } else {
      absl::StrAppend(&cases, "      <error message=\"", XmlEscape(run.command), "  # ",
                      XmlEscape(run.error), "\" type=\"run\">", XmlEscape(run.error), "</error>\n");
    }
    absl::StrAppend(&cases, "    </testcase>\n");
  }
  all_.Add(totals);
  return absl::StrCat("  <testsuite name=\"runs without a report\"", totals.Text(), ">\n", cases,
                      "  </testsuite>\n");
}

bool JunitWriter::Finish(std::span<const FailedRun> failed) {
  const std::string last = failed.empty() ? std::string() : FailedSuite(failed);
  out_(absl::StrCat("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"gossamer-sim\"",
                    all_.Text(), ">\n"));
  uint64_t begin = 0;
  bool whole = true;
  for (const Suite& suite : suites_) {
    out_(suite.head);
    whole = cases_->Copy(begin, suite.end, out_) && whole;
    out_("  </testsuite>\n");
    begin = suite.end;
  }
  out_(last + "</testsuites>\n");
  return whole;
}

}  // namespace gossamer::sim
