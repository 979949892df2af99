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
#include "sim/check/evidence/program_report.h"
#include "sim/export/node_log.h"
#include "sim/report/common/application_text.h"
#include "sim/report/common/run_command.h"
#include "sim/report/common/story.h"
#include "sim/report/text/text_report.h"
#include "sim/text/text_format.h"
#include "tools/gossamer_sim/fuzz/fuzz_report.h"
#include "tools/gossamer_sim/fuzz/search_request.h"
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
    const Instant end = violation->at + Millis(1);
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

// The files of the nodes help only with a finding about their data.
bool IsAboutData(const sim::Symptom& symptom) {
  constexpr std::string_view kRules[] = {
      "complete_scan", "confirmed_writes", "consistent_info", "kept_writes",   "linearizable",
      "no_alarm",      "no_lost_write",    "replica_data",    "restored_data", "valid_replies"};
  return std::ranges::count(kRules, symptom.rule) > 0 ||
         symptom.text.find("has exited") != std::string::npos;
}

std::string FilesText(const sim::ProgramReport* programs) {
  if (programs == nullptr || programs->files.empty()) return {};
  std::string text =
      "\nBeside this page, `node-N/` has the files of each node at the end of the run.";
  for (const auto& [name, bytes] : programs->files) {
    if (!name.ends_with("-reloaded.log")) continue;
    absl::StrAppend(&text, "\n`", name.substr(0, name.rfind('.')),
                    "/` has the files that a copy of the node reloaded, and `", name, "` its log.");
  }
  if (programs->files.contains("mixed-clients.log"))
    text += "\n`mixed-clients.log` has the commands of the mixed clients, with their replies.";
  return text + "\n";
}

// `base` says what the base program does.
std::string FindingPage(const FuzzPlan& plan, const Finding& finding, const std::string& path,
                        const std::string& base, const RunRequest& request,
                        const sim::RunReport& report) {
  std::string page = absl::StrCat(
      "## ", finding.symptom.rule, ", seed ", finding.seed, "\n\n",
      CodeBlock(sim::Wrap(finding.symptom.text, 0) + "On " + sim::RulesText(report) + base),
      "\nWhat happened:\n\n", CodeBlock(StoryUpTo(report, finding.symptom)));
  if (report.app)
    absl::StrAppend(&page, "\n", CodeBlock(sim::ApplicationSection(report, sim::Paint(false))));
  if (const std::string stacks = sim::BacktraceText(report, finding.symptom.text); !stacks.empty())
    absl::StrAppend(&page, "\nStacks:\n\n", CodeBlock(stacks));
  return absl::StrCat(
      page, FilesText(report.result.programs.get()),
      "\nTo replay it with the same programs, and to make it smaller:\n\n",
      CodeBlock(sim::RunCommand("run", path, "", request.options) + "\n" +
                ShrinkCommandFor(plan, path)),
      "\nAfter a fix, the run can still fail with a violation that names a known bug.\n"
      "\nThe scenario:\n\n",
      CodeBlock(finding.scenario), "\n");
}

}  // namespace

ExitCode WriteFindingFolder(const FuzzPlan& plan, const Finding& finding, const std::string& path,
                            const Programs& programs, bool is_shared) {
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
  logs.set_keep_file(
      [&files](const std::string& name, std::string_view bytes) { files[name] = bytes; });
  RunRequest request = SearchRequest(*scenario, programs);
  request.early_end = EarlyEnd::kNever;
  request.extras = {&logs};
  request.options.keeps_files = IsAboutData(finding.symptom);
  const RunOutcome outcome = std::move(RunAll({request}, 1, nullptr).front());
  if (outcome.code == ExitCode::kInterrupted) return ExitCode::kPass;
  if (outcome.report == nullptr) return Fail(outcome.code, path + ": " + outcome.error);
  // What the base shares has to be shrunk without it.
  FuzzPlan replay = plan;
  if (is_shared) replay.base.clear();
  const std::string base =
      plan.base.empty() ? ""
                        : (is_shared ? "\nAlso on the base, " : "\nNot on the base, ") + plan.base;
  files["README.md"] = FindingPage(replay, finding, path, base, request, *outcome.report);
  if (const auto& report = outcome.report->result.programs)
    files.insert(report->files.begin(), report->files.end());
  const std::filesystem::path folder = std::filesystem::path(path).replace_extension();
  for (const auto& [name, text] : files) {
    std::error_code ignored;
    std::filesystem::create_directories((folder / name).parent_path(), ignored);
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
