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
#include <vector>

#include "sim/fuzz/draw_application.h"
#include "sim/report/common/application_text.h"
#include "sim/report/common/run_command.h"
#include "sim/scenario/load/load_app.h"
#include "sim/scenario/types/units.h"
#include "sim/text/text_format.h"
#include "tools/gossamer_sim/cli/program_options.h"
#include "tools/gossamer_sim/cli/shared_options.h"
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

struct FuzzArguments : ProgramArguments {
  std::optional<Duration> budget;  // wall time; without it and --seeds a minute
  std::optional<Shard> shard;      // the part that this machine runs
  uint64_t block = kBlockSeeds;    // seeds that learn from each other, on one machine
  std::string nodes;
  std::string app_settings;
  sim::FuzzWishes wishes;  // only the kind of runs, the sizes and the application's settings
  bool verbose = false;
  std::string findings = "findings";  // a directory
  std::string out;                    // path of the results; empty: none, or a shard's
};

using Clock = std::chrono::steady_clock;

double SecondsSince(Clock::time_point begin) {
  return std::chrono::duration<double>(Clock::now() - begin).count();
}

// Says now and then how far the campaign is.
class FuzzProgress {
 public:
  explicit FuzzProgress(const FuzzArguments& arguments)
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

FuzzPlan PlanOf(const FuzzArguments& arguments) {
  FuzzPlan plan;
  plan.wishes = arguments.wishes;
  plan.wishes.rules = arguments.rules.value_or(plan.wishes.rules);
  plan.wishes.bugs = arguments.bugs;
  plan.wishes.against = arguments.against;
  plan.wishes.topology = arguments.topology;
  if (const sim::GuestPrograms* programs = arguments.programs.servers.get()) {
    plan.wishes.rules = programs->NearestRules();
    plan.wishes.for_programs = true;
    plan.programs = programs->Text();
    plan.binary = programs->Argument();
    plan.config_path = programs->ConfigPath();
    plan.diff_path = arguments.diff_path;
    plan.wishes.atomic_migration = programs->HaveCommand("migrateslots");
    sim::Scenario configured;
    programs->ApplyConfig(/*overrides=*/true, &configured);
    plan.wishes.fixed_options = configured.config;
  }
  if (const auto& application = arguments.programs.application) {
    plan.wishes.for_application = true;
    plan.application_settings = arguments.app_settings;
    plan.application = sim::ApplicationOptionsText(*application);
  }
  if (const auto& base = arguments.base) {
    plan.wishes.has_base = true;
    plan.base = base->Text();
    plan.base_binary = base->Argument();
  }
  plan.fail_fast = arguments.fail_fast;
  plan.first_seed = arguments.first_seed;
  plan.last_seed = arguments.last_seed;
  plan.block_seeds = arguments.block;
  return plan;
}

class Fuzz {
 public:
  explicit Fuzz(const FuzzArguments& arguments)
      : arguments_(arguments), plan_(PlanOf(arguments)), progress_(arguments) {
    // The model could not run the settings of a program.
    if (plan_.wishes.for_programs && plan_.wishes.against.empty() && plan_.application.empty() &&
        plan_.wishes.topology.empty())
      plan_.wishes.settings = arguments.programs.servers->DiscoverSettings(&crashes_);
    if (arguments.base) base_.emplace(arguments.base, plan_.wishes.settings);
  }

  ExitCode Run() {
    if (const ExitCode code = ReportCrashes(); code != ExitCode::kPass) return code;
    if (const ExitCode code = CheckApplication(); code != ExitCode::kPass) return code;
    if (!arguments_.out.empty()) {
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
    code = Worse(code, PrintFuzzReport(plan_, found, arguments_.findings, arguments_.quiet,
                                       complete, arguments_.verbose));
    return Interrupted() ? Worse(code, ExitCode::kInterrupted) : code;
  }

 private:
  // A program that fails without any fault would make a finding of every run.
  ExitCode CheckApplication() {
    if (plan_.application.empty()) return ExitCode::kPass;
    const Programs programs = arguments_.programs;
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
    const std::string& path = arguments_.out;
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
    if (!arguments_.programs.any() || plan_.wishes.against == kAgainstModel) return code;
    for (const bool is_shared : {false, true}) {
      const std::string& directory = arguments_.findings;
      for (const auto& [kind, finding] : is_shared ? found.shared_findings : found.findings) {
        const std::string path =
            WriteFinding(is_shared ? SharedDirectory(directory) : directory, finding);
        if (path.empty()) break;
        code =
            Worse(code, WriteFindingFolder(plan_, finding, path, arguments_.programs, is_shared));
      }
    }
    return code;
  }

  void Keep(uint64_t number, FuzzBlock block) {
    FuzzBlock& kept = blocks_[number];
    if (block.runs > kept.runs) kept = std::move(block);
  }

  bool InTime() const {
    return !arguments_.budget ||
           SecondsSince(begin_) * 1e6 < static_cast<double>(arguments_.budget->us);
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
      const std::string path = WriteFinding(arguments_.findings, finding);
      if (!path.empty()) progress_.ShowFinding(ShrinkCommandFor(plan_, path));
    }
  }

  // Runs a block until it ends or time is up. Only whole generations go to the file, as an
  // interruption leaves gaps in the last one.
  ExitCode RunBlock(uint64_t number, const FuzzBlock& before) {
    FuzzCampaign campaign(plan_.wishes, plan_.fail_fast, arguments_.programs,
                          base_ ? &*base_ : nullptr);
    if (const auto& budget = arguments_.budget)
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
    const bool write = !arguments_.out.empty() && line.block.runs > 0;
    if (write && !writer_.Add(WriteFuzzLine(line))) {
      return Fail(ExitCode::kEnvironment, "cannot write " + arguments_.out);
    }
    return campaign.error().empty() ? ExitCode::kPass
                                    : Fail(campaign.error_code(), campaign.error());
  }

  const FuzzArguments& arguments_;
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

ExitCode RunFuzz(const FuzzArguments& arguments) { return Fuzz(arguments).Run(); }

void ReadNodes(const std::string& text, sim::FuzzWishes* wishes) {
  constexpr int64_t kFewestNodes = 3;
  constexpr int64_t kMostNodes = 1000;
  const size_t dots = text.find("..");
  const sim::Parsed<int64_t> least = sim::ParseInteger(text.substr(0, dots));
  const sim::Parsed<int64_t> most =
      dots == std::string::npos ? least : sim::ParseInteger(text.substr(dots + 2));
  if (!least.ok() || !most.ok() || least.value() < kFewestNodes || most.value() > kMostNodes ||
      least.value() > most.value()) {
    throw UsageError("--nodes: " + sim::Quoted(text) + " is no size, expected " +
                     std::to_string(kFewestNodes) + " to " + std::to_string(kMostNodes) +
                     " nodes, such as 6 or 3..50");
  }
  wishes->min_nodes = least.value();
  wishes->max_nodes = most.value();
}

uint64_t ReadBlockSeeds(const std::string& text) {
  constexpr int64_t kMostBlockSeeds = 100'000;  // their schedules are kept in memory
  const sim::Parsed<int64_t> block = sim::ParseInteger(text);
  if (!block.ok() || block.value() < 1 || block.value() > kMostBlockSeeds) {
    throw UsageError("--block: expected 1 to " + std::to_string(kMostBlockSeeds) + " seeds, not " +
                     sim::Quoted(text));
  }
  return static_cast<uint64_t>(block.value());
}

sim::AppSpec ReadAppSettings(const std::string& text) {
  sim::AppSpec spec = sim::FuzzedAppSpec();
  std::vector<sim::Diagnostic> diagnostics;
  if (sim::LoadAppSettings(text, "--app-settings", &diagnostics, &spec)) return spec;
  const sim::Diagnostic& first = diagnostics.front();
  throw UsageError("--app-settings: " + first.message + (first.help.empty() ? "" : "; ") +
                   first.help);
}

void CheckAgainst(const Command& command, FuzzArguments* a) {
  if (a->against != kAgainstModel) {
    ReadAgainst(a);
  } else if (a->binaries.empty()) {
    throw UsageError("--against model needs --binary");
  }
  // A comparison of rules draws its own kind of runs.
  const std::string profile = command.FirstGiven({"--data", "--sync", "--errors"});
  if (!a->against.empty() && !profile.empty()) {
    throw UsageError(profile + " excludes --against, unless that is a program");
  }
  const std::string rules = a->rules.value_or("gossamer");
  if (a->against == rules && a->bugs.empty() && a->binaries.empty()) {
    throw UsageError("--against: " + rules +
                     " is also the rule set under test, expected another one");
  }
}

void CheckServers(const FuzzArguments& a, const sim::GuestPrograms& servers) {
  if (a.against == kAgainstModel && servers.Text().contains(',')) {
    throw UsageError("--against model takes one program, not " + servers.Text());
  }
  if (a.wishes.procedures_only) throw UsageError("--procedures is not supported with --binary");
  if (a.wishes.sync_only && servers.NearestRules() != "gossamer") {
    throw UsageError("--sync needs gossamer-server, not " + servers.Text());
  }
}

void CheckFuzz(const Command& command, FuzzArguments* a) {
  if (a->nodes.empty()) a->nodes = a->binaries.empty() && a->apps.empty() ? "3..50" : "3..12";
  ReadNodes(a->nodes, &a->wishes);
  CheckAgainst(command, a);
  const std::string profile = command.FirstGiven(
      {"--against", "--beyond", "--data", "--sync", "--protocol", "--procedures", "--errors"});
  if (!a->apps.empty()) command.Refuse({profile}, "--app");
  if (!a->topology.empty() && !profile.empty()) {
    throw UsageError("--topology has one kind of runs, and takes no option that selects another");
  }
  if (!a->app_settings.empty()) a->wishes.app = ReadAppSettings(a->app_settings);
  LoadPrograms(command, a);
  if (a->programs.servers != nullptr) CheckServers(*a, *a->programs.servers);
  if (a->out.empty() && a->shard) a->out = "fuzz." + FileWord(*a->shard) + ".jsonl";
  if (a->seed_range) return;
  if (!a->budget) a->budget = Seconds(60);
  a->first_seed = 1;
  a->last_seed = UINT64_MAX;
}

std::string RefuseUnknownTopology(const std::string& text) {
  return text == "sentinel" || text == "standalone" ? "" : text + " not in {sentinel,standalone}";
}

// Adds the options that select a kind of runs.
void AddProfileOptions(Command* command, FuzzArguments* a) {
  sim::FuzzWishes& wishes = a->wishes;
  command->Add("--beyond",
               "Include faults that no cluster can survive, such as blank disks and flipped bits",
               &wishes.beyond);
  command->Add("--data", "Only runs with mixed clients, which test the data plane",
               &wishes.data_only);
  command->Add("--sync", "Only runs with sync-replication, which must lose no acknowledged write",
               &wishes.sync_only);
  command
      ->Add("--protocol", "Only runs that test the cluster protocol, which are much faster",
            &wishes.protocol_only)
      .Excludes({"--data", "--sync"});
  AddAgainst(command, a,
             "A program: report only what --binary does and this base does not. Rules: run "
             "incidents in damaged clusters, and keep those that only these rules survive. "
             "'model': keep those in which --binary and its model differ");
  command
      ->Add("--topology KIND",
            "Groups in place of clusters: sentinel, or standalone with a managed endpoint",
            &a->topology)
      .Validate(RefuseUnknownTopology)
      .Excludes({"--nodes"});
  command
      ->Add("--procedures",
            "Only runs in which an operator follows the server's manual while faults occur",
            &wishes.procedures_only)
      .Excludes({"--protocol", "--against", "--rules"});
  command
      ->Add("--errors", "Only runs with disk errors or, with --binary, failing system calls",
            &wishes.errors_only)
      .Excludes({"--procedures"});
}

}  // namespace

Command FuzzCommand() {
  Command command("fuzz", "Run random clusters and faults, and keep those that break an invariant",
                  R"(
  gossamer-sim fuzz --binary valkey-server --budget 10m
  gossamer-sim fuzz --app '/usr/bin/python3 worker.py' --fail-fast
  gossamer-sim fuzz --budget 8h --rules valkey-9.1 --out night.jsonl
  gossamer-sim fuzz --bugs vote-twice --fail-fast
  gossamer-sim fuzz --budget 8h --shard 3/100    # on the third of 100 machines
)");
  command.common = "--budget --rules --binary --app --fail-fast --findings";
  FuzzArguments* const a = command.Calls(RunFuzz, CheckFuzz);
  command.Group("What runs");
  AddDuration(&command, "--budget TIME", "Wall time, such as 10m; default: 1m", &a->budget);
  AddSeeds(&command, a, "Seed range; default: from 1 until time is up");
  AddShard(&command, &a->shard);
  command.Add("--block N",
              "Seeds that share coverage feedback and run on one machine; default: 16384",
              [a](const std::string& text) { a->block = ReadBlockSeeds(text); });
  AddJobsForAllCores(&command, a);
  command.Add("--nodes A..B", "Sizes of clusters; default: 3..50, or 3..12 with --binary or --app",
              &a->nodes);
  AddRules(&command, a, "The rule set to test; default: gossamer");
  AddBugs(&command, a, "Bugs to inject, to see whether they are found");
  AddProfileOptions(&command, a);
  command.Add("--fail-fast", "Stop at the first finding", &a->fail_fast);
  command.Group("Output");
  command.Add("-v,--verbose", "Name the rare paths that no run reached", &a->verbose);
  command.Add("--findings DIRECTORY", "Directory for findings; default: findings", &a->findings);
  command.Add("--out FILE", "Results, a JSON line per block; stored blocks are not repeated",
              &a->out);
  command.Group("What runs");
  AddBinaryOptions(&command, a);
  command
      .Add("--diff FILE",
           "With --binary: the output of git diff; says which of its lines ran, and "
           "prefers the schedules that reach them",
           &a->diff_path)
      .Needs("--binary");
  AddAppOptions(&command, a);
  command
      .Add("--app-settings MAP",
           "The section 'app' of all scenarios, such as '{http: {port: 8080}}'", &a->app_settings)
      .Needs("--app");
  return command;
}

}  // namespace gossamer::tool
