#include "tools/gossamer_sim/fuzz/fuzz_report.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/base/quoted_words.h"
#include "sim/measure/outcome_text.h"
#include "sim/scenario/expect/invariants.h"
#include "sim/text/text_format.h"
#include "tools/gossamer_sim/cli/command_files.h"
#include "tools/gossamer_sim/fuzz/gate_report.h"

namespace gossamer::tool {
namespace {

void PrintShares(const FuzzPlan& plan, const FuzzBlock& found) {
  std::printf("\nShare of the runs that had each kind of thing:\n");
  const size_t columns = sim::ReportWidth() / 28;
  const size_t count = plan.programs.empty() ? sim::ClassOf(sim::Feature::kUsers) : sim::kClasses;
  for (size_t i = 0; i < count; ++i) {
    const double share = 100.0 * static_cast<double>(found.class_runs[i]) /
                         static_cast<double>(std::max<uint64_t>(found.runs, 1));
    std::printf("%s%-18s %4.1f %%", i % columns == 0 ? "  " : "   ",
                std::string(sim::ClassName(i)).c_str(), share);
    if (i % columns == columns - 1 || i + 1 == count) std::printf("\n");
  }
}

void PrintUnreachedPaths(const FuzzBlock& found, bool verbose) {
  if (found.rare_paths.none()) return;
  std::printf("\n%zu of %zu rare paths were reached.", found.rare_paths.count(), kCount<RarePath>);
  if (!found.rare_paths.all())
    std::printf(" %s", verbose ? "No run reached these:" : "--verbose lists the others.");
  size_t listed = 0;
  const size_t columns = sim::ReportWidth() / 46;
  for (size_t i = 0; verbose && i < kCount<RarePath>; ++i) {
    if (found.rare_paths.test(i)) continue;
    std::printf("%s  %-*s", listed % columns == 0 ? "\n" : "",
                listed % columns + 1 < columns ? 44 : 0,
                std::string(NameOf(static_cast<RarePath>(i))).c_str());
    ++listed;
  }
  std::printf("\n");
}

void PrintIdleCheckers(const FuzzPlan& plan, const FuzzBlock& found) {
  if (found.counted_runs == 0) return;
  const bool binary = !plan.programs.empty();
  std::vector<std::string> idle;
  std::vector<std::string> unable;
  for (const sim::InvariantInfo& info : sim::Invariants()) {
    const std::string name = sim::InvariantName(info.id);
    // An invariant of quality only counts events, and has no cases.
    if (info.kind == sim::InvariantKind::kQuality || found.judged.contains(name)) continue;
    if (!binary && !info.on_model()) continue;
    if (!(plan.wishes.topology.empty() ? info.on_clusters() : info.on_groups())) continue;
    if (info.id == sim::Invariant::kOperationsFinish && plan.base.empty()) continue;
    (binary && !info.on_binaries() ? unable : idle).push_back(name);
  }
  const std::string head =
      "Checkers that judged nothing in " + sim::Plural(found.counted_runs, "run") + ":";
  if (!idle.empty()) std::printf("\n%s", sim::WrapItems(head, idle, ",", 0).c_str());
  if (unable.empty()) return;
  std::printf("\n%s",
              sim::WrapItems("Checkers that cannot judge a binary:", unable, ",", 0).c_str());
}

void PrintFaultModel(const FuzzBlock::Coverage& model) {
  const uint64_t writes = model.judged + model.may_lose + model.outside;
  if (writes == 0) return;
  const auto share = [](uint64_t part, uint64_t whole) {
    return absl::StrFormat("%.1f %%",
                           100.0 * static_cast<double>(part) / static_cast<double>(whole));
  };
  const std::string text = absl::StrCat(
      "Of ", sim::Plural(model.runs, "run"), " with keys, ", share(model.runs_inside, model.runs),
      " stayed inside the fault model. Of ", sim::Plural(writes, "acknowledged write"), ", ",
      share(model.judged, writes), " were judged; the model permits the loss of ",
      share(model.may_lose, writes), ", and ", share(model.outside, writes), " were outside it.");
  std::printf("\n%s", sim::Wrap(text, 0, 0).c_str());
}

void PrintJudgedApplication(const FuzzBlock& found) {
  const auto judged = found.judged.find(kJudgedApplication);
  const uint64_t runs = judged == found.judged.end() ? 0 : judged->second;
  std::string text = "The application was judged in " + sim::CountText(runs) + " of " +
                     sim::Plural(found.runs, "run") + ".";
  if (runs < found.runs)
    text +=
        " In the others it sent too few commands, ended early, needed a call that is not "
        "simulated, or the cluster stayed down.";
  std::printf("\n%s", sim::Wrap(text, 0, 0).c_str());
}

void PrintRunCounts(const char* head, const std::map<std::string, uint64_t>& counts) {
  if (!counts.empty()) std::printf("\n%s\n", head);
  for (const auto& [name, runs] : counts)
    std::printf("  %s, in %s\n", name.c_str(), sim::Plural(runs, "run").c_str());
}

ExitCode PrintFindings(const FuzzPlan& plan, const FuzzBlock& found, const std::string& directory) {
  std::vector<const Finding*> findings;
  for (const auto& [kind, finding] : found.findings) findings.push_back(&finding);
  std::stable_sort(findings.begin(), findings.end(), [](const Finding* a, const Finding* b) {
    return std::pair(RankOf(*a), a->runs) > std::pair(RankOf(*b), b->runs);
  });
  ExitCode code = ExitCode::kPass;
  for (const Finding* finding : findings) {
    const std::string path = WriteFinding(directory, *finding);
    code = Worse(code, path.empty() ? ExitCode::kEnvironment : ExitCode::kFinding);
    std::printf("\n%s  in %s, the first after %llu without it; the shortest is seed %llu\n",
                sim::Wrap(finding->symptom.rule + ": " + finding->symptom.text, 0, 4).c_str(),
                sim::Plural(finding->runs, "run").c_str(),
                static_cast<unsigned long long>(finding->runs_before),
                static_cast<unsigned long long>(finding->seed));
    if (finding->damage) std::printf("  at worst, %s\n", sim::WordsOf(finding->damage).clause);
    const auto page = std::filesystem::path(path).replace_extension() / "README.md";
    if (std::error_code error; !path.empty() && std::filesystem::exists(page, error))
      std::printf("  its story, stacks and logs: %s\n", page.c_str());
    if (!path.empty()) std::printf("  %s\n", ShrinkCommandFor(plan, path).c_str());
  }
  return code;
}

}  // namespace

std::string WriteFinding(const std::string& directory, const Finding& finding) {
  std::string path = directory + "/" + FileNameOf(finding.symptom.rule) + "_" +
                     std::to_string(finding.seed) + ".yaml";
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  std::ofstream out(path, std::ios::trunc);
  out << finding.scenario;
  if (out.flush()) return path;
  std::fprintf(stderr, "gossamer-sim: cannot write %s\n", path.c_str());
  return "";
}

std::string ShrinkCommandFor(const FuzzPlan& plan, const std::string& path) {
  const std::string& against = plan.base.empty() ? plan.wishes.against : plan.base_binary;
  if (against == kAgainstModel) {
    return "gossamer-sim compare " + ShellWord(path) + " --binary model " + ShellWord(plan.binary);
  }
  return "gossamer-sim shrink " + ShellWord(path) +
         (against.empty() ? "" : " --against " + ShellWord(against)) +
         (plan.binary.empty() ? "" : " --binary " + ShellWord(plan.binary)) +
         (plan.config_path.empty() ? "" : " --config-file " + ShellWord(plan.config_path)) +
         plan.application;
}

ExitCode PrintFuzzReport(const FuzzPlan& plan, const FuzzBlock& found, const std::string& directory,
                         bool brief, bool complete, bool verbose) {
  std::printf("%s of %.0f virtual seconds; %zu points reached, %s kept\n",
              sim::Plural(found.runs, "run").c_str(), static_cast<double>(found.virtual_us) / 1e6,
              found.points.count(), sim::Plural(found.kept, "schedule").c_str());
  if (!brief && plan.application.empty()) PrintShares(plan, found);
  if (!brief && plan.programs.empty() && plan.application.empty())
    PrintUnreachedPaths(found, verbose);
  PrintFaultModel(found.fault_model);
  plan.application.empty() ? PrintIdleCheckers(plan, found) : PrintJudgedApplication(found);
  PrintRunCounts("Not simulated, so these calls have failed or had no effect:",
                 found.not_simulated);
  PrintRunCounts("Inconclusive, because a server has failed just after one of these calls:",
                 found.needed_calls);
  PrintRunCounts("Known bugs, which are no findings (see evidence/bugs.md in the manual):",
                 found.known_bugs);
  PrintRunCounts("Violated by the base too (without --against, these are findings):",
                 found.inherited);
  for (const auto& [kind, finding] : found.shared_findings)
    std::printf("  %s\n", WriteFinding(SharedDirectory(directory), finding).c_str());
  std::fputs(NewObservationsText(found, verbose).c_str(), stdout);
  std::fputs(ChangedLinesText(plan, found, verbose).c_str(), stdout);
  const std::string blind_checkers = BlindCheckersText(found);
  std::fputs(blind_checkers.c_str(), stdout);
  const ExitCode code = Worse(PrintFindings(plan, found, directory),
                              blind_checkers.empty() ? ExitCode::kPass : ExitCode::kFinding);
  const std::string& against = plan.wishes.against;
  uint64_t differing = 0;
  for (const auto& [kind, finding] : found.findings) differing += finding.runs;
  if (against == kAgainstModel) {
    std::printf("\nThe binary and its model differ in %s; %llu passed and %llu failed on both.\n",
                sim::Plural(differing, "run").c_str(),
                static_cast<unsigned long long>(found.runs - differing - found.both_failed),
                static_cast<unsigned long long>(found.both_failed));
  } else if (!against.empty()) {
    std::printf("\nOf the runs that failed, %llu passed under %s, and %llu failed there too.\n",
                static_cast<unsigned long long>(differing), against.c_str(),
                static_cast<unsigned long long>(found.both_failed));
  } else if (code == ExitCode::kPass && complete && found.needed_calls.empty()) {
    const bool clean = found.known_bugs.empty() && found.inherited.empty();
    std::printf("\n%s%s.\n", clean ? "Nothing broke" : "Nothing new broke",
                MissesChange(found) ? ", but the change was never executed" : "");
  }
  if (!complete) std::printf("\nThe campaign is incomplete.\n");
  return found.needed_calls.empty() ? code : Worse(code, ExitCode::kInconclusive);
}

}  // namespace gossamer::tool
