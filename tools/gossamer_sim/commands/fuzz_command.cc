// `fuzz` invents clusters and faults, runs them by the thousand and keeps what breaks a rule.

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "sim/report/common/application_text.h"
#include "sim/report/common/run_command.h"
#include "sim/text/text_format.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/fuzz/finding_folder.h"
#include "tools/gossamer_sim/fuzz/fuzz_block.h"
#include "tools/gossamer_sim/fuzz/fuzz_campaign.h"
#include "tools/gossamer_sim/fuzz/fuzz_file.h"
#include "tools/gossamer_sim/fuzz/fuzz_report.h"
#include "tools/gossamer_sim/output/sweep_report.h"
#include "tools/gossamer_sim/run/build_info.h"
#include "tools/gossamer_sim/run/progress.h"
#include "tools/gossamer_sim/run/run_pool.h"
#include "tools/gossamer_sim/run/scenario_file.h"
#include "tools/gossamer_sim/run/trial_start.h"
#include "tools/os/line_writer.h"

namespace gossamer::tool {
namespace {

using Clock = std::chrono::steady_clock;

double SecondsSince(Clock::time_point begin) {
  return std::chrono::duration<double>(Clock::now() - begin).count();
}

// Says now and then how far the campaign is.
class FuzzProgress {
 public:
  explicit FuzzProgress(const Arguments& arguments)
      : line_(IsTerminal(STDERR_FILENO) && arguments.progress == ProgressMode::kAuto),
        none_(arguments.quiet || arguments.progress == ProgressMode::kNone) {}

  // `before`: what earlier blocks found, `now`: this one.
  void Show(const FuzzBlock& before, const FuzzBlock& now, uint64_t new_runs) {
    const double seconds = SecondsSince(begin_);
    if (none_ || seconds - shown_ < (line_ ? 0.5 : 10)) return;
    shown_ = seconds;
    FuzzBlock all = before;
    all.Add(now);
    std::fprintf(stderr, "%s%s, %.1f a second, %zu points reached, %s%s", line_ ? "\r\x1b[K" : "",
                 sim::Plural(all.runs, "run").c_str(), static_cast<double>(new_runs) / seconds,
                 all.points.count(), sim::Plural(all.findings.size(), "finding").c_str(),
                 line_ ? "" : "\n");
  }
  void ShowFinding(const std::string& command) {
    if (none_) return;
    Clear();
    std::fprintf(stderr, "Found: %s\n", command.c_str());
  }
  void Clear() {
    if (line_ && shown_ > 0) std::fputs("\r\x1b[K", stderr);
  }

 private:
  const Clock::time_point begin_ = Clock::now();
  double shown_ = 0;
  bool line_;
  bool none_;
};

FuzzPlan PlanOf(const Arguments& arguments) {
  FuzzPlan plan;
  plan.wishes.rules = arguments.simulation.rules.value_or(plan.wishes.rules);
  plan.wishes.bugs = arguments.simulation.bugs;
  plan.wishes.beyond = arguments.fuzz.beyond;
  plan.wishes.data_only = arguments.fuzz.data_only;
  plan.wishes.sync_only = arguments.fuzz.sync_only;
  plan.wishes.procedures_only = arguments.fuzz.procedures_only;
  plan.wishes.errors_only = arguments.fuzz.errors_only;
  plan.wishes.protocol_only = arguments.fuzz.protocol_only;
  plan.wishes.against = arguments.fuzz.against;
  plan.wishes.topology = arguments.fuzz.topology;
  plan.wishes.min_nodes = arguments.fuzz.min_nodes;
  plan.wishes.max_nodes = arguments.fuzz.max_nodes;
  if (const sim::GuestPrograms* programs = arguments.binary.programs()) {
    plan.wishes.rules = programs->NearestRules();
    plan.wishes.for_programs = true;
    plan.programs = programs->Text();
    plan.binary = programs->Argument();
    plan.config_path = programs->ConfigPath();
    plan.diff_path = arguments.binary.diff_path;
    plan.wishes.atomic_migration = programs->HaveCommand("migrateslots");
    sim::Scenario configured;
    programs->ApplyConfig(/*overrides=*/true, &configured);
    plan.wishes.fixed_options = configured.config;
  }
  if (const auto& application = arguments.app.loaded[0]) {
    plan.wishes.for_application = true;
    plan.wishes.app = arguments.app.settings;
    plan.application_settings = arguments.app.settings_text;
    plan.application = sim::ApplicationOptionsText(*application);
  }
  if (const auto& base = arguments.binary.base) {
    plan.wishes.has_base = true;
    plan.base = base->Text();
    plan.base_binary = base->Argument();
  }
  plan.fail_fast = arguments.fail_fast;
  plan.first_seed = arguments.simulation.first_seed;
  plan.last_seed = arguments.simulation.last_seed;
  if (arguments.fuzz.block > 0) plan.block_seeds = arguments.fuzz.block;
  return plan;
}

class Fuzz {
 public:
  explicit Fuzz(const Arguments& arguments)
      : arguments_(arguments), plan_(PlanOf(arguments)), progress_(arguments) {
    // The model could not run the settings of a program.
    if (plan_.wishes.for_programs && plan_.wishes.against.empty() && plan_.application.empty() &&
        plan_.wishes.topology.empty())
      plan_.wishes.settings = arguments.binary.programs()->DiscoverSettings(&crashes_);
    if (arguments.binary.base) base_.emplace(arguments.binary.base, plan_.wishes.settings);
  }

  ExitCode Run() {
    if (const ExitCode code = ReportCrashes(); code != ExitCode::kPass) return code;
    if (const ExitCode code = CheckApplication(); code != ExitCode::kPass) return code;
    if (!arguments_.fuzz.out.empty()) {
      const ExitCode code = OpenFile();
      if (code != ExitCode::kPass) return code;
    }
    ExitCode code = RunBlocks();
    progress_.Clear();
    const FuzzBlock found = SumOf(plan_, blocks_);
    // A gate that has tested nothing must not pass.
    if (!plan_.programs.empty() && found.runs == 0 && !InTime())
      code = Worse(code, ExitCode::kInconclusive);
    if (!plan_.application.empty() && !found.judged.contains(kJudgedApplication))
      code = Worse(code, ExitCode::kInconclusive);
    const bool complete = code == ExitCode::kPass && (found.runs > 0 || !Interrupted());
    code = Worse(code, WriteFolders(found));
    code = Worse(code, PrintFuzzReport(plan_, found, arguments_.fuzz.findings, arguments_.quiet,
                                       complete, arguments_.reports.verbose));
    return Interrupted() ? Worse(code, ExitCode::kInterrupted) : code;
  }

 private:
  // A program that fails without any fault would make a finding of every run.
  ExitCode CheckApplication() {
    if (plan_.application.empty()) return ExitCode::kPass;
    const Programs programs = arguments_.programs();
    sim::Scenario scenario = sim::DrawScenario(0, plan_.wishes);
    programs.Adapt(&scenario);
    const RunOutcome trial = TryApplication(std::move(scenario), programs);
    if (trial.report == nullptr) return trial.code;
    const sim::ApplicationReport& app = *trial.report->app;
    plan_.application_files = app.files.hash;
    if (app.outcome.state != sim::ApplicationState::kFailed) return ExitCode::kPass;
    std::string text = "without any fault, " + app.outcome.problem;
    for (const std::string& line : sim::ApplicationOutput(*trial.report)) text += "\n" + line;
    return Fail(ExitCode::kFinding, text);
  }

  ExitCode ReportCrashes() {
    for (const std::string& command : base_ ? base_->crashes() : std::vector<std::string>()) {
      Fail(ExitCode::kPass, "warning: the base crashes or hangs at " + command);
      std::erase(crashes_, command);
    }
    for (const std::string& command : crashes_)
      std::printf("no_crash: a new, single server crashes or hangs at %s\n", command.c_str());
    if (crashes_.empty()) return ExitCode::kPass;
    std::printf("A setting that --config-file has is not tried.\n");
    return ExitCode::kFinding;
  }

  // Reads the blocks that the file has, and opens it for more.
  ExitCode OpenFile() {
    const std::string& path = arguments_.fuzz.out;
    struct stat status = {};
    if (stat(path.c_str(), &status) == 0 && !S_ISREG(status.st_mode)) {
      return Fail(ExitCode::kUsage, "--out " + path + " is no regular file, expected one for the " +
                                        "results; --findings names the directory");
    }
    if (!writer_.Lock(path)) {
      return Fail(ExitCode::kEnvironment,
                  "cannot write " + path + ", or another campaign does; --out names another file");
    }
    const std::optional<std::string> text = ReadFileBytes(path, kMaxResultsBytes);
    if (!text) return ExitCode::kEnvironment;
    absl::StatusOr<FuzzFile> file = ReadFuzzText(*text, path);
    if (!file.ok()) {
      return Fail(ExitCode::kUsage,
                  std::string(file.status().message()) + "; --out names another file");
    }
    std::map<std::string, uint64_t> builds = {{BuildId(), 0}};
    std::optional<int> other_generator;
    for (size_t i = 0; i < file->lines.size(); ++i) {
      FuzzLine& line = file->lines[i];
      if (const std::string other = Difference(line.plan, plan_); !other.empty()) {
        return Fail(ExitCode::kUsage, path + ":" + std::to_string(i + 1) +
                                          ": a block of another campaign: " + other +
                                          "; --out names another file");
      }
      builds[line.build] += line.block.runs;
      if (line.generator != sim::kGeneratorVersion) other_generator = line.generator;
      Keep(line.number, std::move(line.block));
    }
    if (const std::string text_of = BuildsText(builds); !text_of.empty() && !arguments_.quiet) {
      Fail(ExitCode::kPass, path + " has " + text_of + ", this is " + BuildId());
    }
    if (other_generator && !arguments_.quiet) {
      Fail(ExitCode::kPass, path + " has blocks of generator " + std::to_string(*other_generator) +
                                "; they count, but their seeds now give other scenarios");
    }
    if (writer_.Open(path, file->whole_bytes)) return ExitCode::kPass;
    return Fail(ExitCode::kEnvironment, "cannot write " + path);
  }

  ExitCode WriteFolders(const FuzzBlock& found) const {
    ExitCode code = ExitCode::kPass;
    if (!arguments_.programs().any() || plan_.wishes.against == kAgainstModel) return code;
    for (const bool is_shared : {false, true}) {
      const std::string& directory = arguments_.fuzz.findings;
      for (const auto& [kind, finding] : is_shared ? found.shared_findings : found.findings) {
        const std::string path =
            WriteFinding(is_shared ? SharedDirectory(directory) : directory, finding);
        if (path.empty()) break;
        code =
            Worse(code, WriteFindingFolder(plan_, finding, path, arguments_.programs(), is_shared));
      }
    }
    return code;
  }

  void Keep(uint64_t number, FuzzBlock block) {
    FuzzBlock& kept = blocks_[number];
    if (block.runs > kept.runs) kept = std::move(block);
  }

  bool InTime() const {
    return !arguments_.fuzz.budget ||
           SecondsSince(begin_) * 1e6 < static_cast<double>(arguments_.fuzz.budget->us);
  }

  // Runs the blocks of this machine that the file has not.
  ExitCode RunBlocks() {
    const Shard shard = arguments_.shard.value_or(Shard{});
    if (shard.number > plan_.blocks()) {
      Fail(ExitCode::kPass, "nothing is left for this shard, as these seeds make " +
                                sim::Plural(plan_.blocks(), "block") + "; --block makes more");
    }
    FuzzBlock before;
    for (uint64_t number = shard.number - 1; number < EndOf(plan_, blocks_); number += shard.of) {
      const auto known = blocks_.find(number);
      if (known == blocks_.end() || !plan_.IsDone(number, known->second)) {
        if (!InTime()) break;
        const ExitCode code = RunBlock(number, before);
        if (code != ExitCode::kPass) return code;
        if (Interrupted()) break;
      }
      before.Add(blocks_[number]);
    }
    return ExitCode::kPass;
  }

  // Writes findings at once, as the end may be hours away or never come.
  void HandOver(const std::vector<Finding>& findings) {
    // One symptom can have several causes.
    constexpr uint64_t kFilesPerKind = 5;
    for (const Finding& finding : findings) {
      if (++handed_over_[finding.symptom.Kind()] > kFilesPerKind) continue;
      const std::string path = WriteFinding(arguments_.fuzz.findings, finding);
      if (!path.empty()) progress_.ShowFinding(ShrinkCommandFor(plan_, path));
    }
  }

  // Runs a block until it ends or time is up. Only whole generations go to the file, as an
  // interruption leaves gaps in the last one.
  ExitCode RunBlock(uint64_t number, const FuzzBlock& before) {
    FuzzCampaign campaign(plan_.wishes, plan_.fail_fast, arguments_.programs(),
                          base_ ? &*base_ : nullptr);
    if (const auto& budget = arguments_.fuzz.budget)
      campaign.set_deadline(begin_ + std::chrono::microseconds(budget->us) +
                            std::chrono::minutes(1));
    FuzzLine line = {plan_, BuildId(), {}, number, {}};
    if (arguments_.shard) line.shard = arguments_.shard->Among(plan_.blocks());
    bool whole = true;
    while (whole && InTime() && !plan_.IsDone(number, campaign.found())) {
      const uint64_t done = campaign.found().runs;
      const auto on_run = [&](uint64_t runs) {
        FuzzBlock now = campaign.found();
        now.runs += runs;
        progress_.Show(before, now, new_runs_ + runs);
        return InTime();
      };
      whole = campaign.Run(plan_.FirstSeedOf(number) + done,
                           std::min(plan_.SeedsOf(number) - done, campaign.generation()),
                           static_cast<size_t>(arguments_.jobs), on_run);
      if (whole) line.block = campaign.found();
      new_runs_ += campaign.found().runs - done;
      if (!plan_.fail_fast) HandOver(campaign.TakeNewFindings());
      progress_.Show(before, campaign.found(), new_runs_);
    }
    Keep(number, campaign.found());
    const bool write = !arguments_.fuzz.out.empty() && line.block.runs > 0;
    if (write && !writer_.Add(WriteFuzzLine(line))) {
      return Fail(ExitCode::kEnvironment, "cannot write " + arguments_.fuzz.out);
    }
    return campaign.error().empty() ? ExitCode::kPass
                                    : Fail(campaign.error_code(), campaign.error());
  }

  const Arguments& arguments_;
  FuzzPlan plan_;
  std::vector<std::string> crashes_;  // while its settings were tried
  const Clock::time_point begin_ = Clock::now();
  FuzzProgress progress_;
  std::optional<BaseProgram> base_;
  FuzzBlocks blocks_;
  std::map<std::string, uint64_t> handed_over_;  // by kind of finding
  uint64_t new_runs_ = 0;                        // of this process
  LineWriter writer_;
};

}  // namespace

ExitCode FuzzCommand(const Arguments& arguments) { return Fuzz(arguments).Run(); }

}  // namespace gossamer::tool
