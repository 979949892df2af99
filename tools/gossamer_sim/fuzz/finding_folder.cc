#include "tools/gossamer_sim/fuzz/finding_folder.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "sim/export/node_log.h"
#include "sim/report/common/application_text.h"
#include "sim/report/common/run_command.h"
#include "sim/report/common/story.h"
#include "sim/report/text/text_report.h"
#include "sim/text/text_format.h"
#include "tools/gossamer_sim/fuzz/fuzz_report.h"
#include "tools/gossamer_sim/run/run_pool.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {
namespace {

// Indented lines are literal in Markdown, whatever a server has written.
std::string CodeBlock(const std::string& text) {
  std::string block;
  for (const std::string_view line : SplitWords(text, "\r\n"))
    block.append("    ").append(line).append("\n");
  return block;
}

std::string StoryUpTo(const sim::RunReport& report, const sim::Symptom& symptom) {
  constexpr ptrdiff_t kMostLines = 15;
  std::vector<sim::StoryEntry> story = sim::StoryOf(report, sim::OutcomeOf(report));
  const auto violation = std::ranges::find(report.violations, symptom.text, &sim::Violation::text);
  if (violation != report.violations.end()) {
    const Instant end = Instant{} + violation->at + Millis(1);
    std::erase_if(story, [end](const sim::StoryEntry& entry) { return entry.at > end; });
  }
  if (std::ssize(story) > kMostLines) {
    story.erase(story.begin() + 2, story.end() - (kMostLines - 2));
    story[1].text = "(Earlier events are left out.)";
  }
  std::string text;
  for (const sim::StoryEntry& entry : story)
    text += sim::Wrap(sim::SecondsText(entry.at - Instant{}) + " s  " + entry.text, 0, 4);
  return text;
}

std::string FindingPage(const FuzzPlan& plan, const Finding& finding, const std::string& path,
                        const RunRequest& request, const sim::RunReport& report) {
  const std::string base = plan.base.empty() ? "" : "\nNot on the base, " + plan.base;
  std::string page = absl::StrCat(
      "## ", finding.symptom.rule, ", seed ", finding.seed, "\n\n",
      CodeBlock(sim::Wrap(finding.symptom.text, 0) + "On " + sim::RulesText(report) + base),
      "\nWhat happened:\n\n", CodeBlock(StoryUpTo(report, finding.symptom)));
  if (report.app)
    absl::StrAppend(&page, "\n", CodeBlock(sim::ApplicationSection(report, sim::Paint(false))));
  if (const std::string stacks = sim::BacktraceText(report); !stacks.empty())
    absl::StrAppend(&page, "\nStacks:\n\n", CodeBlock(stacks));
  return absl::StrCat(
      page, "\nTo replay it with the same programs, and to make it smaller:\n\n",
      CodeBlock(sim::RunCommand("run", path, "", request.options) + "\n" +
                ShrinkCommandFor(plan, path)),
      "\nAfter a fix, the run can still fail with a violation that names a known bug.\n"
      "\nThe scenario:\n\n",
      CodeBlock(finding.scenario), "\n");
}

}  // namespace

ExitCode WriteFindingFolder(const FuzzPlan& plan, const Finding& finding, const std::string& path,
                            const Programs& programs) {
  std::vector<sim::Diagnostic> diagnostics;
  const auto scenario = ParseScenario(finding.scenario, path, &diagnostics, "", programs);
  if (!scenario) return Fail(ExitCode::kInternal, sim::Render(diagnostics, /*color=*/false));
  std::map<std::string, std::string> files = {{"scenario.yaml", finding.scenario}};
  sim::NodeLog logs(
      {},
      [&files](sim::NodeIndex node, std::string_view text) {
        files[absl::StrCat("node-", node.value, ".log")] += text;
      },
      [&files](uint32_t copy, std::string_view text) {
        files[absl::StrCat("app-", copy, ".log")] += text;
      });
  RunRequest request = SearchRequest(*scenario, programs);
  request.early_end = EarlyEnd::kNever;
  request.extras = {&logs};
  const RunOutcome outcome = std::move(RunAll({request}, 1, nullptr).front());
  if (outcome.code == ExitCode::kInterrupted) return ExitCode::kPass;
  if (outcome.report == nullptr) return Fail(outcome.code, path + ": " + outcome.error);
  files["README.md"] = FindingPage(plan, finding, path, request, *outcome.report);
  const std::filesystem::path folder = std::filesystem::path(path).replace_extension();
  std::error_code ignored;
  std::filesystem::create_directories(folder, ignored);
  for (const auto& [name, text] : files) {
    std::ofstream out(folder / name, std::ios::binary);
    if (!(out << text).flush())
      return Fail(ExitCode::kEnvironment, "cannot write " + (folder / name).string());
  }
  if (std::ranges::count(sim::SymptomsOf(*outcome.report), finding.symptom.Kind(),
                         &sim::Symptom::Kind) > 0)
    return ExitCode::kPass;
  return Fail(ExitCode::kNonDeterminism,
              path + " does not fail in the same way when it is replayed");
}

}  // namespace gossamer::tool
