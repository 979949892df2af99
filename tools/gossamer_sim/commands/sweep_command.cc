// `sweep` runs every cell of a study over many seeds, writes a line per run to a file, and prints a
// table of them.

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "core/base/hash.h"
#include "sim/model/start/start.h"
#include "sim/report/common/run_command.h"
#include "sim/scenario/generate/scenario_text.h"
#include "sim/scenario/load/study.h"
#include "sim/sweep/shard.h"
#include "sim/sweep/sweep_cell.h"
#include "sim/sweep/sweep_file.h"
#include "sim/text/text_format.h"
#include "tools/gossamer_sim/cli/command_files.h"
#include "tools/gossamer_sim/cli/program_options.h"
#include "tools/gossamer_sim/cli/shared_options.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/output/report_files.h"
#include "tools/gossamer_sim/output/sweep_report.h"
#include "tools/gossamer_sim/run/build_info.h"
#include "tools/gossamer_sim/run/progress.h"
#include "tools/gossamer_sim/run/run_pool.h"
#include "tools/gossamer_sim/run/scenario_file.h"
#include "tools/gossamer_sim/run/trial_start.h"
#include "tools/os/line_writer.h"

namespace gossamer::tool {
namespace {

struct SweepArguments : ProgramArguments {
  std::string until;
  uint64_t min_seeds = 5;
  bool end_when_covered = false;
  std::optional<Shard> shard;  // the part that this machine runs
  std::string file;            // empty: <name>.sweep.jsonl
  std::string html;
  bool verbose = false;
  std::string failures;  // a directory; empty: none
  bool fresh = false;
  bool report_only = false;
  std::vector<std::string> figures;
};

constexpr size_t kMaxSweepBytes = size_t{1} << 30;

// Returns by cell its place among the chosen ones, the longest runs first. Shards that are dealt
// runs in this order differ by no more than one of the longest.
std::vector<size_t> RankCells(const sim::Study& study, const std::vector<bool>& chosen) {
  std::vector<size_t> order;
  for (size_t c = 0; c < study.cells.size(); ++c) {
    if (chosen[c]) order.push_back(c);
  }
  const auto work = [&](size_t cell) {
    const sim::Scenario& scenario = study.cells[cell].scenario;
    return static_cast<double>(scenario.node_count()) * static_cast<double>(scenario.duration.us);
  };
  std::stable_sort(order.begin(), order.end(),
                   [&](size_t a, size_t b) { return work(a) > work(b); });
  std::vector<size_t> ranks(study.cells.size());
  for (size_t i = 0; i < order.size(); ++i) ranks[order[i]] = i;
  return ranks;
}

class Sweep : public RunListener {
 public:
  explicit Sweep(const SweepArguments& arguments) : arguments_(arguments) {}

  ExitCode Run() {
    for (const auto step : {&Sweep::ReadOptions, &Sweep::ReadStudy, &Sweep::IdentifyApplication,
                            &Sweep::OpenPage, &Sweep::ReadLines}) {
      const ExitCode code = (this->*step)();
      if (code != ExitCode::kPass) return code;
    }
    const ExitCode ran = arguments_.report_only ? ExitCode::kPass : RunMissing();
    return Worse(ran, Report());
  }

  bool Wanted(size_t index) override {
    const auto& [cell, seed] = planned_[index];
    return !broken_ && cells_[cell].Wanted(seed);
  }

  void OnDone(size_t index, RunOutcome* outcome) override {
    const auto& [cell, seed] = planned_[index];
    const bool ended = outcome->report && outcome->code != ExitCode::kInterrupted;
    if (ended) {
      SweepLine line = LineOf(study_, cell, hashes_[cell], *outcome->report);
      line.mark = mark_;
      cells_[cell].Add(seed, std::move(line));
      Write(cells_[cell].TakeSettled());
    }
    // The report is large, and the run's line has all that is needed of it.
    outcome->report.reset();
  }

 private:
  const sim::StudyCell& CellOf(size_t cell) const { return study_.cells[cell]; }

  ExitCode ReadOptions() {
    const std::string error = ReadTableFigures(arguments_.figures, &figures_);
    if (!error.empty()) return Fail(ExitCode::kUsage, error);
    if (arguments_.until.empty()) return ExitCode::kPass;
    absl::StatusOr<UntilRule> rule = ParseUntil(arguments_.until);
    if (!rule.ok()) {
      return Fail(ExitCode::kUsage, "--until: " + std::string(rule.status().message()));
    }
    rule_ = *std::move(rule);
    rule_->min_seeds = static_cast<size_t>(arguments_.min_seeds);
    return ExitCode::kPass;
  }

  ExitCode ReadStudy() {
    const std::string& path = arguments_.files.front();
    const std::optional<std::string> text = ReadScenarioText(path);
    if (!text) return ExitCode::kEnvironment;
    std::vector<sim::Diagnostic> diagnostics;
    std::optional<sim::Study> study = ParseStudy(*text, path, &diagnostics, arguments_.programs);
    std::fputs(sim::Render(diagnostics, WantsColor(arguments_.color, STDERR_FILENO)).c_str(),
               stderr);
    if (!study) return ExitCode::kUsage;
    study_ = *std::move(study);
    if (const ExitCode code = KeepChosen(); code != ExitCode::kPass) return code;
    for (const sim::StudyCell& cell : study_.cells) {
      if (cell.scenario.start == sim::StartKind::kNodesConf) {
        const auto conf = sim::ReadStartConf(cell.scenario);
        if (!conf.ok()) return Fail(ExitCode::kUsage, std::string(conf.status().message()));
      }
      const sim::GuestPrograms* const programs = arguments_.programs.servers.get();
      if (chosen_[hashes_.size()] &&
          !CheckPrograms(arguments_.programs, {path, *text, "", {}, {}}, cell.scenario,
                         WantsColor(arguments_.color, STDERR_FILENO))) {
        return ExitCode::kUsage;
      }
      const auto rules = programs != nullptr ? programs->Text() : arguments_.rules;
      const bool early = arguments_.end_when_covered;
      const uint64_t hash = early ? HashText("end when covered", cell.hash) : cell.hash;
      hashes_.push_back(SweepHash(hash, rules, arguments_.cpu));
    }
    const auto& shard = arguments_.shard;
    path_ = arguments_.file;
    if (path_.empty()) {
      path_ = FileNameOf(study_.name) + ".sweep" + (shard ? "." + FileWord(*shard) : "") + ".jsonl";
    }
    return ExitCode::kPass;
  }

  // Stored runs say nothing about a program that has been edited since.
  ExitCode IdentifyApplication() {
    const Programs programs = arguments_.programs;
    if (programs.application == nullptr) return ExitCode::kPass;
    const RunOutcome trial = TryApplication(study_.cells.front().scenario, programs);
    if (trial.report == nullptr) return trial.code;
    const uint64_t identity = HashText(sim::ApplicationOptionsText(*programs.application) +
                                       trial.report->app->files.hash);
    for (std::string& hash : hashes_) hash = absl::StrFormat("%016x", HashText(hash, identity));
    return ExitCode::kPass;
  }

  // Chooses the cells that --cell asks for. The others stay in the study, because the file may have
  // lines of them.
  ExitCode KeepChosen() {
    std::vector<sim::CellFilter> filters;
    for (const std::string& text : arguments_.cells) {
      const auto filter = sim::ParseCellFilter(study_.axes, text);
      if (!filter.ok()) {
        return Fail(ExitCode::kUsage, "--cell: " + std::string(filter.status().message()));
      }
      filters.push_back(*filter);
    }
    bool any = false;
    for (const sim::StudyCell& cell : study_.cells) {
      const bool chosen = filters.empty() || std::any_of(filters.begin(), filters.end(),
                                                         [&](const sim::CellFilter& filter) {
                                                           return sim::Matches(filter, cell.labels);
                                                         });
      chosen_.push_back(chosen);
      any = any || chosen;
    }
    return any ? ExitCode::kPass : Fail(ExitCode::kUsage, "--cell: every such cell is excluded");
  }

  void SetSeeds(const std::vector<SweepLine>& lines) {
    std::optional<sim::SeedRange> range;
    if (!arguments_.report_only) range = study_.seeds;
    if (arguments_.seed_range) {
      range = {arguments_.first_seed, arguments_.last_seed};
    }
    if (range) {
      for (uint64_t seed = range->first;; ++seed) {
        seeds_.push_back(seed);
        if (seed == range->last) break;
      }
    } else if (arguments_.report_only) {
      for (const SweepLine& line : lines) seeds_.push_back(line.seed);
      std::sort(seeds_.begin(), seeds_.end());
      seeds_.erase(std::unique(seeds_.begin(), seeds_.end()), seeds_.end());
    } else {
      seeds_.push_back(study_.cells.front().scenario.seed);
    }
  }

  ExitCode OpenPage() {
    if (IsSamePath(arguments_.html, path_)) {
      return Fail(ExitCode::kUsage, "--html would overwrite the results in " + path_);
    }
    return page_.OpenPage(arguments_.html) ? ExitCode::kPass : ExitCode::kEnvironment;
  }

  ExitCode ReadLines() {
    struct stat status = {};
    if (stat(path_.c_str(), &status) == 0 && !S_ISREG(status.st_mode)) {
      return Fail(ExitCode::kUsage, path_ + " is no regular file, which a sweep could go on with");
    }
    if (!arguments_.report_only && !writer_.Lock(path_)) {
      return Fail(ExitCode::kEnvironment,
                  "cannot write " + path_ + ", or another sweep does; --out names another file");
    }
    const bool there = stat(path_.c_str(), &status) == 0;
    if (std::ifstream old(path_); there && arguments_.fresh && !MayBeSweepFile(&old)) {
      return Fail(ExitCode::kUsage,
                  path_ + " is no file of a sweep, --fresh lets it be; --out names another file");
    }
    SweepFile file;
    if (there && !arguments_.fresh) {
      const std::optional<std::string> text =
          (arguments_.report_only ? ReadWholeFile : ReadFileBytes)(path_, kMaxSweepBytes);
      if (!text) return ExitCode::kEnvironment;
      absl::StatusOr<SweepFile> read = ReadSweepText(*text, path_);
      if (!read.ok()) {
        const bool foreign = read.status().code() == absl::StatusCode::kInvalidArgument;
        return Fail(ExitCode::kUsage, std::string(read.status().message()) +
                                          (foreign ? "; --out names another file"
                                                   : "; --fresh starts the file anew"));
      }
      file = *std::move(read);
    } else if (arguments_.report_only) {
      return Fail(ExitCode::kEnvironment, "cannot read " + path_);
    }
    keep_bytes_ = file.whole_bytes;
    WarnOfOtherBuilds(file.lines);
    SetSeeds(file.lines);
    cells_.assign(study_.cells.size(), SweepCell(seeds_.size(), rule_ ? &*rule_ : nullptr));
    if (arguments_.shard) DealOut();
    return TakeLines(std::move(file.lines));
  }

  // Says on stderr when not all runs are of one build.
  void WarnOfOtherBuilds(const std::vector<SweepLine>& lines) const {
    const bool only_report = arguments_.report_only;
    std::map<std::string, uint64_t> runs = BuildsOf(lines);
    if (!only_report) runs.try_emplace(BuildId(), 0);
    const std::string builds = BuildsText(runs);
    if (arguments_.quiet || builds.empty()) return;
    std::fprintf(stderr, "gossamer-sim: %s has %s%s\n", path_.c_str(), builds.c_str(),
                 only_report ? "" : (", this is " + BuildId()).c_str());
  }

  // Finds out what the shard has of all runs that are planned: with --until whole cells, because a
  // cell's first runs decide how many it needs.
  void DealOut() {
    const Shard& shard = *arguments_.shard;
    ranks_ = RankCells(study_, chosen_);
    uint64_t dealt = 0;
    std::string plan = arguments_.until + " " + std::to_string(arguments_.min_seeds) + " " +
                       std::to_string(seeds_.front()) + " " + std::to_string(seeds_.back());
    for (size_t c = 0; c < cells_.size(); ++c) {
      if (!chosen_[c]) continue;
      plan += " " + hashes_[c];
      dealt += rule_ ? 1 : seeds_.size();
      if (rule_) chosen_[c] = shard.Has(ranks_[c]);
    }
    mark_ = ShardMark{};
    mark_->shard = shard.Among(dealt);
    mark_->plan = absl::StrFormat("%016x", HashText(plan));
    if (rule_) {
      mark_->until = arguments_.until;
      mark_->min_seeds = rule_->min_seeds;
    } else {
      mark_->runs = dealt;
    }
  }

  // Says whether the run belongs to this machine. REQUIRES: the cell is chosen.
  bool IsMine(size_t cell, size_t seed) const {
    return !arguments_.shard || rule_ || arguments_.shard->Has(ranks_[cell] * seeds_.size() + seed);
  }

  ExitCode TakeLines(std::vector<SweepLine> lines) {
    std::map<std::vector<std::pair<std::string, std::string>>, size_t> by_cell;
    for (size_t c = 0; c < study_.cells.size(); ++c) {
      std::vector<std::pair<std::string, std::string>> key;
      for (size_t a = 0; a < study_.axes.size(); ++a) {
        key.emplace_back(study_.axes[a].name, CellOf(c).labels[a]);
      }
      by_cell[std::move(key)] = c;
    }
    for (size_t i = 0; i < lines.size(); ++i) {
      const auto cell = by_cell.find(lines[i].cell);
      if (cell == by_cell.end() || lines[i].hash != hashes_[cell->second]) {
        return Fail(
            ExitCode::kUsage,
            path_ + ":" + std::to_string(i + 1) + ": a run of seed " +
                std::to_string(lines[i].seed) +
                (cell == by_cell.end() ? " of a cell that the study has not"
                                       : " of another scenario, other rules or another cpu, or "
                                         "with another end or another application, "
                                         "or before its files changed") +
                "; --out names another file, --fresh starts this one anew");
      }
      const auto seed = std::lower_bound(seeds_.begin(), seeds_.end(), lines[i].seed);
      if (seed == seeds_.end() || *seed != lines[i].seed) continue;
      const auto index = static_cast<size_t>(seed - seeds_.begin());
      cells_[cell->second].MarkWritten(index);
      cells_[cell->second].Add(index, std::move(lines[i]));
    }
    return ExitCode::kPass;
  }

  ExitCode RunMissing() {
    if (!writer_.Open(path_, keep_bytes_)) {
      return Fail(ExitCode::kEnvironment, "cannot write " + path_);
    }
    std::vector<RunRequest> requests;
    int64_t total_us = 0;
    for (size_t s = 0; s < seeds_.size(); ++s) {
      for (size_t c = 0; c < cells_.size(); ++c) {
        if (!chosen_[c] || !IsMine(c, s) || !cells_[c].Wanted(s)) continue;
        RunRequest& request = requests.emplace_back();
        request.scenario = &CellOf(c).scenario;
        request.options = OptionsFor(arguments_, *request.scenario, seeds_[s]);
        request.scenario_hash = hashes_[c];
        if (arguments_.end_when_covered) request.early_end = EarlyEnd::kWhenCovered;
        planned_.emplace_back(c, s);
        total_us += request.scenario->duration.us;
      }
    }
    Progress progress(arguments_.progress, arguments_.quiet, requests.size(), total_us);
    const std::vector<RunOutcome> outcomes =
        RunAll(requests, static_cast<size_t>(arguments_.jobs), &progress, this);
    for (SweepCell& cell : cells_) Write(cell.TakeRest());
    ExitCode code =
        broken_ ? Fail(ExitCode::kEnvironment, "cannot write " + path_) : ExitCode::kPass;
    for (const RunOutcome& outcome : outcomes) {
      // Such a run ended and has a line, from which Report takes its verdict.
      if (outcome.code == ExitCode::kFinding || outcome.code == ExitCode::kInconclusive) continue;
      code = Worse(code, outcome.code);
      if (!outcome.error.empty()) {
        std::fprintf(stderr, "gossamer-sim: a run failed: %s\n", outcome.error.c_str());
      }
    }
    return code;
  }

  void Write(const std::vector<const SweepLine*>& lines) {
    for (const SweepLine* line : lines) broken_ = broken_ || !writer_.Add(WriteLine(*line));
  }

  ExitCode Report() {
    SweepReport report = {study_.name, path_, study_.axes, {}, figures_, arguments_.until};
    report.verbose = arguments_.verbose;
    for (size_t c = 0; c < cells_.size(); ++c) {
      if (chosen_[c]) report.cells.push_back({CellOf(c).labels, &cells_[c]});
    }
    ExitCode code = PrintSweepTable(report);
    if (!arguments_.failures.empty()) code = Worse(code, WriteFailures());
    if (page_.has_page() && !page_.WritePage(SweepPageOf(report))) {
      code = Worse(code, ExitCode::kEnvironment);
    }
    const size_t missing = Missing();
    if (Interrupted() && missing > 0) {
      std::fprintf(stderr, "gossamer-sim: interrupted, %s%s missing; the same command goes on\n",
                   rule_ ? "at most " : "",
                   missing == 1 ? "one run is" : (std::to_string(missing) + " runs are").c_str());
    } else {
      PrintOpenCells(report);
    }
    return code;
  }

  ExitCode WriteFailures() const {
    const std::string& directory = arguments_.failures;
    std::error_code error;
    std::filesystem::create_directories(directory, error);
    uint64_t files = 0;
    std::set<std::string> names;
    for (size_t c = 0; c < cells_.size(); ++c) {
      for (const SweepLine* line : cells_[c].Lines()) {
        if (!chosen_[c] || line->verdict != "fail") continue;
        sim::Scenario scenario = CellOf(c).scenario;
        scenario.seed = line->seed;
        scenario.rules = arguments_.rules.value_or(scenario.rules);
        scenario.cpu.preset = arguments_.cpu.value_or(scenario.cpu.preset);
        scenario.about = sim::CellText(study_.axes, CellOf(c).labels);
        std::vector<std::string> parts = CellOf(c).labels;
        if (parts.empty()) parts.push_back(study_.name);
        std::string name = absl::StrCat(FileNameOf(absl::StrJoin(parts, "-")), "_", line->seed);
        // Different labels can give the same name.
        if (!names.insert(name).second) absl::StrAppend(&name, "_cell", c);
        const std::string path = absl::StrCat(directory, "/", name, ".yaml");
        std::ofstream out(path, std::ios::trunc);
        if (!(out << sim::ScenarioText(scenario)).flush())
          return Fail(ExitCode::kEnvironment, "cannot write " + path);
        ++files;
      }
    }
    if (files > 0)
      std::printf("\nThe failures are in %s, as %s.\n", directory.c_str(),
                  sim::Plural(files, "scenario file").c_str());
    if (files > 0 &&
        (arguments_.programs.servers != nullptr || arguments_.programs.application != nullptr))
      std::printf("Run them with the --binary, --config-file and --app options of this sweep.\n");
    return ExitCode::kPass;
  }

  // Counts the planned runs that did not end and are still wanted.
  size_t Missing() const {
    return static_cast<size_t>(std::count_if(
        planned_.begin(), planned_.end(),
        [&](const auto& planned) { return cells_[planned.first].Wanted(planned.second); }));
  }

  const SweepArguments& arguments_;
  std::vector<SweepFigure> figures_;
  std::optional<UntilRule> rule_;
  sim::Study study_;
  std::vector<bool> chosen_;         // by cell
  std::vector<std::string> hashes_;  // by cell
  std::vector<uint64_t> seeds_;
  std::string path_;
  uint64_t keep_bytes_ = 0;
  std::vector<SweepCell> cells_;
  std::vector<std::pair<size_t, size_t>> planned_;  // by request: cell, seed
  std::vector<size_t> ranks_;                       // by cell, with a shard
  std::optional<ShardMark> mark_;                   // for lines of a shard
  LineWriter writer_;
  ReportFiles page_;
  bool broken_ = false;  // the file cannot be written any more
};

ExitCode RunSweep(const SweepArguments& arguments) { return Sweep(arguments).Run(); }

void CheckSweep(const Command& command, SweepArguments* a) {
  CheckReportFiles(command, {"--html"});
  if (a->shard && a->report_only) {
    throw UsageError("--shard beside --report, which shows all that the file has");
  }
  if (command.Find("--min-seeds")->Given() && a->until.empty())
    throw UsageError("--min-seeds without --until");
  if (a->min_seeds == 0) throw UsageError("--min-seeds: expected at least 1");
  LoadPrograms(command, a);
}

}  // namespace

Command SweepCommand() {
  Command command("sweep", "Run every cell of a study over many seeds", R"(
  gossamer-sim sweep study.yaml --seeds 1..30 --html study.html
  gossamer-sim sweep study.yaml --cell victims=100 --until "covered 5" --figure covered
  gossamer-sim sweep study.yaml --report --figure pfail_to_covered --figure false_fails
)");
  command.common = "--seeds --cell --figure --out --html";
  SweepArguments* const a = command.Calls(RunSweep, CheckSweep);
  command.AddFiles("FILE", "A scenario file, with or without a matrix", 1, 1);
  command.Group("What runs");
  AddSeeds(&command, a, "Seed range; default: the file's own");
  AddCell(&command, a, "Only cells with these labels: victims=100; repeat it to add cells");
  AddJobsForAllCores(&command, a);
  AddRules(&command, a);
  AddCpu(&command, a);
  command.Add("--until 'FIGURE PERCENT'",
              "Stop a cell once a figure's median is known within a percentage: covered 5",
              &a->until);
  command.Add("--end-when-covered", "Stop each run once its victims' slots are served again",
              &a->end_when_covered);
  AddShard(&command, &a->shard);
  AddNumber(&command, "--min-seeds N", "With --until: run at least this many seeds; default: 5",
            &a->min_seeds);
  command.Group("Output");
  command
      .Add("--out FILE",
           "Results, a JSON line per run; stored runs are not repeated; default: NAME.sweep.jsonl",
           &a->file)
      .Output();
  command.Add("--html FILE", "Write a page that ranks and plots the cells", &a->html).Output();
  command.Add("-v,--verbose", "Add the spread of each figure, and figures of the protocol",
              &a->verbose);
  command.Add("--failures DIRECTORY",
              "Write each run that fails into this directory, as a scenario file", &a->failures);
  command.Add("--fresh", "Discard the stored results and start again", &a->fresh);
  command.Add("--report", "Run nothing; report the stored results", &a->report_only);
  command.Add("--figure FIGURE", "A figure to show: covered, or a difference: covered-first_fail",
              &a->figures);
  command.Group("What runs");
  AddBinaryOptions(&command, a);
  AddAppOptions(&command, a);
  return command;
}

}  // namespace gossamer::tool
