// `compare` holds two settings against each other over the same seeds, run now or taken from the
// results of a sweep.

#include <unistd.h>

#include <algorithm>
#include <cinttypes>
#include <cstdio>
#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "core/base/utf8.h"
#include "core/base/words.h"
#include "nlohmann/json.hpp"
#include "sim/scenario/expect/default_limits.h"
#include "sim/scenario/types/diagnostics.h"
#include "sim/scenario/types/releases.h"
#include "sim/sweep/baseline.h"
#include "sim/sweep/compare.h"
#include "sim/sweep/compare_page.h"
#include "sim/sweep/figures.h"
#include "sim/sweep/results.h"
#include "sim/sweep/run_figures.h"
#include "sim/sweep/sweep_line.h"
#include "sim/text/paint.h"
#include "tools/gossamer_sim/cli/command_files.h"
#include "tools/gossamer_sim/cli/program_options.h"
#include "tools/gossamer_sim/cli/shared_options.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/output/report_files.h"
#include "tools/gossamer_sim/run/build_info.h"
#include "tools/gossamer_sim/run/progress.h"
#include "tools/gossamer_sim/run/run_pool.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {
namespace {

struct CompareArguments : ProgramArguments {
  // Each has two words, of A and of B, or none.
  std::vector<std::string> rule_sets;
  std::vector<std::string> cpus;
  std::vector<std::string> configs;  // "name=value,..."

  std::vector<std::string> cell_a;  // AXIS=LABEL
  std::vector<std::string> cell_b;
  std::vector<std::string> figures;  // empty: the default ones; {"all"}
  std::vector<std::string> max_worse;
  std::vector<WorseLimit> limits;  // of max_worse
  std::string json;                // path, empty: none
  std::string html;
};

constexpr uint64_t kDefaultSeeds = 20;

// Returns those of the known figures that tell most, or all of them when none of these is known.
std::vector<std::string> DefaultsAmong(const std::vector<std::string>& known) {
  std::vector<std::string> out;
  for (const char* name :
       {"first_pfail_us", "all_fail_us", "covered_us", "cluster_ok_us", "false_fails",
        "bytes_per_s_node", "client_error_time_us", "client_lost_writes"}) {
    if (std::find(known.begin(), known.end(), name) != known.end()) out.emplace_back(name);
  }
  return out.empty() ? known : out;
}

// Adds the figures that were asked for, or the default ones, to *out. Returns the error, or
// nothing.
std::string ReadFigures(const CompareArguments& arguments, const std::vector<std::string>& known,
                        std::vector<SweepFigure>* out) {
  const std::vector<std::string>& asked = arguments.figures;
  const bool all = asked == std::vector<std::string>{"all"};
  const bool named = !asked.empty() && !all;
  for (const std::string& text : all ? known : named ? asked : DefaultsAmong(known)) {
    auto figure = ResolveFigure(text, known);
    if (!figure.ok()) return "--figure: " + std::string(figure.status().message());
    out->push_back(*std::move(figure));
  }
  return "";
}

// Compares the figures that were asked for. To the default ones it adds those of harm that a run
// has; adding all of them would weaken the test of each.
Comparison CompareWithHarms(const CompareArguments& arguments, const std::vector<RunPair>& pairs,
                            std::vector<SweepFigure> figures) {
  for (const char* name : {"emptied_shards", "needless_failovers", "client_waiting",
                           "app_recovery_us", "app_waiting", "app_unrecovered", "app_failures"}) {
    const bool any = std::any_of(pairs.begin(), pairs.end(), [&](const RunPair& pair) {
      return HasAny(pair.a, name) || HasAny(pair.b, name);
    });
    if (any && arguments.figures.empty()) figures.push_back(*ResolveFigure(name, FigureKeys()));
  }
  return Compare(pairs, figures);
}

// Writes --json, and returns the exit code of the comparison.
ExitCode FinishComparison(const CompareArguments& arguments, const Comparison& comparison,
                          const std::vector<sim::SeedsComparison>& gate) {
  const std::string& path = arguments.json;
  ExitCode code = ExitCode::kPass;
  for (const NotPassed& runs : {comparison.not_passed_a, comparison.not_passed_b}) {
    if (runs.failed > 0) code = Worse(code, ExitCode::kFinding);
    if (runs.inconclusive > 0) code = Worse(code, ExitCode::kInconclusive);
  }
  nlohmann::ordered_json json = CompareJson(comparison);
  for (const sim::SeedsComparison& one : gate) {
    if (one.verdict == sim::Verdict::kFail) code = Worse(code, ExitCode::kFinding);
    if (one.verdict == sim::Verdict::kInconclusive) code = Worse(code, ExitCode::kInconclusive);
    json["gate"].push_back(
        {{"name", one.name}, {"verdict", sim::VerdictName(one.verdict)}, {"text", one.text}});
  }
  if (path.empty()) return code;
  std::ofstream out(path);
  out << json.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) << '\n';
  if (out.flush().good()) return code;
  std::fprintf(stderr, "gossamer-sim: cannot write %s\n", path.c_str());
  return ExitCode::kEnvironment;
}

// Prints the comparison, and writes its page if one was asked for.
ExitCode ReportComparison(const CompareArguments& arguments, const Comparison& comparison,
                          const std::vector<RunPair>& pairs, ComparePageOptions options,
                          ReportFiles* page) {
  const std::vector<std::string>& figures = arguments.figures;
  options.chosen_figures = !figures.empty() && figures != std::vector<std::string>{"all"};
  if (!arguments.limits.empty()) options.gate = JudgeGate(pairs, arguments.limits);
  const sim::Paint paint(WantsColor(arguments.color, STDOUT_FILENO));
  std::fputs(CompareText(comparison, pairs, options, paint).c_str(), stdout);
  const ExitCode code = FinishComparison(arguments, comparison, options.gate);
  if (!page->has_page()) return code;
  options.version = Version() + " (" + BuildId() + ")";
  const bool written = page->WritePage(ComparePage(comparison, pairs, options));
  return written ? code : Worse(code, ExitCode::kEnvironment);
}

// Reads a file of results. Returns what is wrong with its text, or nothing. *out stays empty when
// the file cannot be read, which stderr says already.
std::string ReadResults(const std::string& path, std::optional<SweepResults>* out) {
  const auto text = ReadWholeFile(path, kMaxResultsBytes);
  if (!text) return "";
  auto results = ParseResults(*text, path);
  if (!results.ok()) return std::string(results.status().message());
  if (results->torn) {
    std::fprintf(stderr, "gossamer-sim: %s: the last line is cut off, left out\n", path.c_str());
  }
  *out = *std::move(results);
  return "";
}

// Returns the figures that both have. Files of two builds may have different ones, so those that
// only one has are named on stderr.
std::vector<std::string> FiguresOfBoth(const SweepResults& a, const SweepResults& b) {
  std::vector<std::string> both;
  std::vector<std::string> one;
  const auto has = [](const SweepResults& results, const std::string& figure) {
    const auto& known = results.figures;
    return std::find(known.begin(), known.end(), figure) != known.end();
  };
  for (const std::string& figure : a.figures) (has(b, figure) ? both : one).push_back(figure);
  for (const std::string& figure : b.figures) {
    if (!has(a, figure)) one.push_back(figure);
  }
  if (!one.empty()) {
    std::fprintf(stderr, "gossamer-sim: only one of the files has %s\n", Joined(one, " ").c_str());
  }
  return both;
}

// Compares cells of one file of results, or equal cells of two.
ExitCode CompareResults(const CompareArguments& arguments, ReportFiles* page) {
  std::optional<SweepResults> read[2];
  std::string error;
  for (size_t i = 0; i < arguments.files.size(); ++i) {
    error = ReadResults(arguments.files[i], &read[i]);
    if (!read[i]) return error.empty() ? ExitCode::kEnvironment : Fail(ExitCode::kUsage, error);
  }
  const SweepResults& a = *read[0];
  const SweepResults& b = read[1] ? *read[1] : a;
  CellFilter filters[2];
  for (const auto& [option, words, results, filter] :
       {std::tuple{"--cell-a: ", &arguments.cell_a, &a, &filters[0]},
        std::tuple{"--cell-b: ", &arguments.cell_b, &b, &filters[1]}}) {
    for (const std::string& word : *words) {
      if (error = AddToFilter(word, *results, filter); !error.empty())
        return Fail(ExitCode::kUsage, option + error);
    }
  }
  if (!NameTheSameAxes(filters[0], filters[1])) {
    return Fail(ExitCode::kUsage,
                "--cell-a and --cell-b name different axes, expected one label each of the same");
  }
  std::vector<SweepFigure> figures;
  if (error = ReadFigures(arguments, FiguresOfBoth(a, b), &figures); !error.empty()) {
    return Fail(ExitCode::kUsage, error);
  }
  if (a.sweep != b.sweep) {
    std::fprintf(stderr, "gossamer-sim: A is of '%s', B of '%s'\n", a.sweep.c_str(),
                 b.sweep.c_str());
  }
  size_t unpaired = 0;
  const std::vector<RunPair> pairs = PairCells({a, filters[0]}, {b, filters[1]}, &unpaired);
  if (pairs.empty()) {
    return Fail(ExitCode::kUsage,
                Joined(arguments.files, " ") + ": no two runs have equal seeds and equal cells" +
                    (filters[0].empty() ? "" : " but for the axes of --cell-a and --cell-b"));
  }
  Comparison comparison = CompareWithHarms(arguments, pairs, figures);
  const auto name = [](const std::string& path, const std::vector<std::string>& cells) {
    return cells.empty() ? path : path + ", " + Joined(cells, " ");
  };
  comparison.name_a = name(arguments.files.front(), arguments.cell_a);
  comparison.name_b = name(arguments.files.back(), arguments.cell_b);
  comparison.unpaired = unpaired;
  return ReportComparison(arguments, comparison, pairs, {}, page);
}

// A Side is one of the two settings that are run and compared.
struct Side {
  std::string name;
  sim::Scenario scenario;
  std::string hash;
  std::optional<std::string> rules;
  std::optional<std::string> cpu;
  Programs programs;
};

// Adds options to the `config` of the scenario. The reader of scenario files reads them, so that it
// takes the same options as there. Returns the error, or nothing.
std::string AddConfig(const std::string& text, sim::Scenario* scenario) {
  std::string options = text;
  for (char& c : options) {
    if (c == '=') c = ':';
  }
  std::string yaml = "version: 1\nname: options\ncluster:\n  shards: 3\n  config:\n";
  for (size_t at = 0; at <= options.size();) {
    const size_t end = std::min(options.find(',', at), options.size());
    const std::string one = options.substr(at, end - at);
    const size_t colon = one.find(':');
    if (colon == std::string::npos) {
      return "--config: '" + one + "' is no option, expected NAME=VALUE";
    }
    yaml += "    " + one.substr(0, colon) + ": " + one.substr(colon + 1) + "\n";
    at = end + 1;
  }
  std::vector<sim::Diagnostic> diagnostics;
  const auto read = ParseScenario(yaml, "options.yaml", &diagnostics);
  if (!read) {
    if (diagnostics.empty()) return "--config: " + Quoted(text) + " cannot be read";
    const sim::Diagnostic& first = diagnostics.front();
    return "--config: " + first.message + (first.help.empty() ? "" : "; " + first.help);
  }
  for (const auto& [name, value] : read->config) scenario->config[name] = value;
  sim::SetDefaultLimits(scenario);
  return "";
}

std::string MakeSide(const CompareArguments& arguments, const std::vector<ScenarioFile>& files,
                     size_t index, Side* side) {
  const ScenarioFile& file = files.size() == 1 ? files.front() : files[index];
  side->name = file.path;
  side->scenario = *file.scenario;
  side->hash = file.hash;
  if (!arguments.rule_sets.empty()) {
    const std::string& typed = arguments.rule_sets[index];
    side->rules = sim::ParseRules(typed).value().rules;  // CheckCompare has read it
    side->name += ", rules " + *side->rules + (typed == *side->rules ? "" : " for " + typed);
  }
  side->programs = arguments.side(index);
  if (side->programs.servers != nullptr) {
    side->name += ", binary " + side->programs.servers->Text();
  } else if (const auto& other = arguments.side(1 - index).servers) {
    side->rules = other->NearestRules();
    side->name += ", rules " + *side->rules;
  }
  if (const auto& application = side->programs.application)
    side->name += ", app " + EscapeBytes(application->command());
  if (!arguments.cpus.empty()) {
    side->cpu = arguments.cpus[index];
    side->name += ", cpu " + *side->cpu;
  }
  if (arguments.configs.empty()) return "";
  side->name += ", " + arguments.configs[index];
  return AddConfig(arguments.configs[index], &side->scenario);
}

std::vector<RunRequest> RequestsOf(const CompareArguments& arguments, const Side (&sides)[2],
                                   std::vector<std::string>* seeds) {
  std::vector<RunRequest> requests;
  const uint64_t first = arguments.seed_range ? arguments.first_seed : 1;
  const uint64_t last = arguments.seed_range ? arguments.last_seed : kDefaultSeeds;
  for (uint64_t seed = first;; ++seed) {
    for (const Side& side : sides) {
      RunRequest& request = requests.emplace_back();
      request.scenario = &side.scenario;
      request.options.seed = seed;
      request.options.digest = false;
      request.options.rules = side.rules;
      side.programs.AddTo(&request.options);
      if (side.cpu) {
        request.options.cpu = side.scenario.cpu;
        request.options.cpu->preset = *side.cpu;
      }
      request.scenario_hash = side.hash;
    }
    seeds->push_back(std::to_string(seed));
    if (seed == last) return requests;
  }
}

// A FigureListener keeps the line of each run, but not its report, which is large.
class FigureListener : public RunListener {
 public:
  explicit FigureListener(size_t runs) : lines_(runs) {}
  bool Wanted(size_t) override { return true; }
  void OnDone(size_t index, RunOutcome* outcome) override {
    const bool ended = outcome->report && outcome->code != ExitCode::kInterrupted;
    if (ended) lines_[index] = LineOf(*outcome->report, "");
    if (ended && index / 2 < sim::kTypicalCandidates) {
      served_[outcome->report->seed][index % 2] = sim::html::ServedLineOf(*outcome->report);
    }
    outcome->report.reset();
  }
  // Returns the line of the run with that index, or nothing if it did not end.
  const std::optional<SweepLine>& Of(size_t index) const { return lines_[index]; }
  // Returns the slots served in the first pairs. Only pairs in which both runs ended are valid.
  const ServedBySeed& served() const { return served_; }

 private:
  ServedBySeed served_;
  std::vector<std::optional<SweepLine>> lines_;
};

ExitCode CompareRuns(const CompareArguments& arguments, ReportFiles* page) {
  std::vector<ScenarioFile> files;
  Programs of_both = arguments.programs;
  if (arguments.programs_b.servers == nullptr) of_both.servers = nullptr;
  const ExitCode read = ReadScenarioFiles(
      arguments.files, WantsColor(arguments.color, STDERR_FILENO), &files, "", of_both);
  if (read != ExitCode::kPass) return read;
  Side sides[2];
  for (const size_t i : {0, 1}) {
    const std::string error = MakeSide(arguments, files, i, &sides[i]);
    if (!error.empty()) return Fail(ExitCode::kUsage, error);
    if (!CheckPrograms(sides[i].programs, files[i % files.size()], sides[i].scenario,
                       WantsColor(arguments.color, STDERR_FILENO)))
      return ExitCode::kUsage;
  }
  std::vector<SweepFigure> figures;
  const std::string error = ReadFigures(arguments, FigureKeys(), &figures);
  if (!error.empty()) return Fail(ExitCode::kUsage, error);
  std::vector<std::string> seeds;
  const std::vector<RunRequest> requests = RequestsOf(arguments, sides, &seeds);
  const int64_t pair_us = sides[0].scenario.duration.us + sides[1].scenario.duration.us;
  Progress progress(arguments.progress, arguments.quiet, requests.size(),
                    pair_us * static_cast<int64_t>(seeds.size()));
  FigureListener listener(requests.size());
  const std::vector<RunOutcome> outcomes =
      RunAll(requests, static_cast<size_t>(arguments.jobs), &progress, &listener);
  std::vector<RunPair> pairs;
  for (size_t i = 0; i + 1 < outcomes.size(); i += 2) {
    if (listener.Of(i) && listener.Of(i + 1)) {
      pairs.push_back(PairOf(RunOf(*listener.Of(i)), RunOf(*listener.Of(i + 1))));
      continue;
    }
    if (Interrupted()) continue;
    const RunOutcome& failed = outcomes[listener.Of(i) ? i + 1 : i];
    std::fprintf(stderr, "gossamer-sim: a run with seed %s failed: %s\n", seeds[i / 2].c_str(),
                 failed.error.c_str());
    return failed.code;
  }
  if (Interrupted()) {
    std::fprintf(stderr, "gossamer-sim: interrupted, %zu of %zu pairs are done\n", pairs.size(),
                 seeds.size());
  }
  if (pairs.empty()) return ExitCode::kInterrupted;
  Comparison comparison = CompareWithHarms(arguments, pairs, figures);
  comparison.name_a = sides[0].name;
  comparison.name_b = sides[1].name;
  const ExitCode printed =
      ReportComparison(arguments, comparison, pairs, {.served = listener.served()}, page);
  return Interrupted() ? ExitCode::kInterrupted : printed;
}

// Decides by the name: results of `sweep` end in .jsonl.
bool IsResultsFile(const std::string& path) { return path.ends_with(".jsonl"); }

ExitCode RunCompare(const CompareArguments& arguments) {
  const bool results = !arguments.cell_a.empty() || IsResultsFile(arguments.files.front());
  if (IsSamePath(arguments.html, arguments.json)) {
    return Fail(ExitCode::kUsage, "--html and --json name the same file");
  }
  ReportFiles page;
  if (!page.OpenPage(arguments.html)) return ExitCode::kEnvironment;
  return results ? CompareResults(arguments, &page) : CompareRuns(arguments, &page);
}

void CheckWhatDiffers(const CompareArguments& arguments) {
  for (const std::string& word : arguments.rule_sets) ReadRuleSet("--rules", word);
  for (const std::string& word : arguments.cpus) OneOf("--cpu", word, CpuWords());
  const bool settings = !arguments.rule_sets.empty() || !arguments.cpus.empty() ||
                        !arguments.configs.empty() || !arguments.binaries.empty() ||
                        arguments.apps.size() > 1;
  const bool cells = !arguments.cell_a.empty() || !arguments.cell_b.empty();
  if (!cells && !settings && arguments.files.size() == 1) {
    throw UsageError(
        "compare: one file and nothing that differs; expected a second file, --rules A B, --cpu A "
        "B, --config A B, --app A B, or --cell-a and --cell-b of results");
  }
  const auto results = std::count_if(arguments.files.begin(), arguments.files.end(), IsResultsFile);
  if (arguments.files.size() == 2 && results == 1) {
    throw UsageError(
        "compare: one file is results (.jsonl) and the other is not; expected two of a kind");
  }
  if (!cells && results == 0) return;
  if (cells && arguments.cell_a.empty()) throw UsageError("--cell-b without --cell-a");
  if (cells && arguments.cell_b.empty()) throw UsageError("--cell-a without --cell-b");
  if (cells && arguments.files.size() == 2 && results == 0) {
    throw UsageError("--cell-a and --cell-b take cells of results (.jsonl), not of scenarios");
  }
  if (settings || !arguments.apps.empty() || arguments.seed_range) {
    throw UsageError(
        "compare: results of a sweep run nothing; expected no --rules, --cpu, "
        "--config or --seeds");
  }
}

void CheckCompare(const Command& command, CompareArguments* a) {
  CheckReportFiles(command, {"--html"});
  CheckWhatDiffers(*a);
  a->limits = ReadWorseLimits(a->max_worse);
  LoadPrograms(command, a);
}

}  // namespace

Command CompareCommand() {
  Command command("compare", "Compare two settings over the same seeds", R"(
  gossamer-sim compare scenarios/quickstart.yaml --rules valkey-8.0 valkey-9.1
  gossamer-sim compare scenarios/quickstart.yaml --rules valkey-9.1 gossamer --html compare.html
  gossamer-sim compare before.yaml after.yaml --seeds 1..100 --jobs 2 --json difference.json
  gossamer-sim compare results.jsonl --cell-a knob=default --cell-b knob=ring --figure promoted
  gossamer-sim compare before.jsonl after.jsonl
)");
  command.common = "--rules --config --seeds --jobs --html";
  CompareArguments* const a = command.Calls(RunCompare, CheckCompare);
  a->sides = 2;
  command.AddFiles("FILE", "One or two scenario files, or one or two sweep results (.jsonl)", 1, 2);
  command.Group("What differs");
  command.Add("--rules RULES", "The protocol rules of A and of B", &a->rule_sets)
      .Count(2, 2)
      .Greedy()
      .Words(sim::ReleaseNames());
  command.Add("--cpu PRESET", "The CPU presets of A and of B", &a->cpus)
      .Count(2, 2)
      .Greedy()
      .Words(CpuWords());
  command
      .Add("--config NAME=VALUE", "The cluster-* options of A and of B, each as NAME=VALUE,...",
           &a->configs)
      .Count(2, 2)
      .Greedy();
  command
      .Add("--cell-a AXIS=LABEL,...",
           "With results: the cells of A, which have all these labels: a=1,b=2", &a->cell_a)
      .Greedy();
  command
      .Add("--cell-b AXIS=LABEL,...",
           "With results: the cells of B, which have all these labels: a=1,b=2", &a->cell_b)
      .Greedy();
  command.Group("What runs");
  AddSeeds(&command, a, "Seed range; default: 1..20");
  AddJobs(&command, a);
  command.Group("Output");
  command
      .Add("--figure,--figures FIGURE",
           "Only this figure, or a difference of two: covered-first_fail; may be repeated; "
           "all: every one",
           &a->figures)
      .Greedy();
  command.Add("--max-worse FIGURE=SHARE",
              "Gate B against A as `run --baseline` does, with this limit: covered=10%",
              &a->max_worse);
  command.Add("--json FILE", "Write the comparison as JSON", &a->json).Output();
  command.Add("--html FILE", "Write a page that says which is better, with plots", &a->html)
      .Output();
  command.Group("What differs");
  AddBinaryOptions(&command, a);
  AddAppOptions(&command, a);
  return command;
}

}  // namespace gossamer::tool
