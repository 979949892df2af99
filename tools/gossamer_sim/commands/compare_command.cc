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
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/output/report_files.h"
#include "tools/gossamer_sim/run/build_info.h"
#include "tools/gossamer_sim/run/progress.h"
#include "tools/gossamer_sim/run/run_pool.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {
namespace {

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
std::string ReadFigures(const Arguments& arguments, const std::vector<std::string>& known,
                        std::vector<SweepFigure>* out) {
  const std::vector<std::string>& asked = arguments.study.figures;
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
Comparison CompareWithHarms(const Arguments& arguments, const std::vector<RunPair>& pairs,
                            std::vector<SweepFigure> figures) {
  for (const char* name : {"emptied_shards", "needless_failovers", "client_waiting",
                           "app_recovery_us", "app_waiting", "app_unrecovered", "app_failures"}) {
    const bool any = std::any_of(pairs.begin(), pairs.end(), [&](const RunPair& pair) {
      return HasAny(pair.a, name) || HasAny(pair.b, name);
    });
    if (any && arguments.study.figures.empty())
      figures.push_back(*ResolveFigure(name, FigureKeys()));
  }
  return Compare(pairs, figures);
}

// Writes --json, and returns the exit code of the comparison.
ExitCode FinishComparison(const Arguments& arguments, const Comparison& comparison,
                          const std::vector<sim::SeedsComparison>& gate) {
  const std::string& path = arguments.study.json;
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
ExitCode ReportComparison(const Arguments& arguments, const Comparison& comparison,
                          const std::vector<RunPair>& pairs, ComparePageOptions options,
                          ReportFiles* page) {
  const std::vector<std::string>& figures = arguments.study.figures;
  options.chosen_figures = !figures.empty() && figures != std::vector<std::string>{"all"};
  std::vector<WorseLimit> limits;
  limits.reserve(arguments.baseline.max_worse.size());
  for (const std::string& text : arguments.baseline.max_worse)
    limits.push_back(*ParseWorseLimit(text));
  if (!limits.empty()) options.gate = JudgeGate(pairs, limits);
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
ExitCode CompareResults(const Arguments& arguments, ReportFiles* page) {
  const StudyArguments& study = arguments.study;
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
       {std::tuple{"--cell-a: ", &study.cell_a, &a, &filters[0]},
        std::tuple{"--cell-b: ", &study.cell_b, &b, &filters[1]}}) {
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
  comparison.name_a = name(arguments.files.front(), study.cell_a);
  comparison.name_b = name(arguments.files.back(), study.cell_b);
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

std::string MakeSide(const Arguments& arguments, const std::vector<ScenarioFile>& files,
                     size_t index, Side* side) {
  const StudyArguments& study = arguments.study;
  const ScenarioFile& file = files.size() == 1 ? files.front() : files[index];
  side->name = file.path;
  side->scenario = *file.scenario;
  side->hash = file.hash;
  if (!study.rules.empty()) {
    const std::string& typed = study.rules[index];
    side->rules = sim::ParseRules(typed).value().rules;  // CheckCompare has read it
    side->name += ", rules " + *side->rules + (typed == *side->rules ? "" : " for " + typed);
  }
  side->programs = arguments.programs(index);
  if (side->programs.servers != nullptr) {
    side->name += ", binary " + side->programs.servers->Text();
  } else if (const auto& other = arguments.binary.loaded[1 - index]) {
    side->rules = other->NearestRules();
    side->name += ", rules " + *side->rules;
  }
  if (const auto& application = side->programs.application)
    side->name += ", app " + EscapeBytes(application->command());
  if (!study.cpus.empty()) {
    side->cpu = study.cpus[index];
    side->name += ", cpu " + *side->cpu;
  }
  if (study.configs.empty()) return "";
  side->name += ", " + study.configs[index];
  return AddConfig(study.configs[index], &side->scenario);
}

std::vector<RunRequest> RequestsOf(const Arguments& arguments, const Side (&sides)[2],
                                   std::vector<std::string>* seeds) {
  std::vector<RunRequest> requests;
  const uint64_t first = arguments.simulation.seed_range ? arguments.simulation.first_seed : 1;
  const uint64_t last =
      arguments.simulation.seed_range ? arguments.simulation.last_seed : kDefaultSeeds;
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

ExitCode CompareRuns(const Arguments& arguments, ReportFiles* page) {
  std::vector<ScenarioFile> files;
  Programs of_both = arguments.programs();
  if (arguments.binary.loaded[1] == nullptr) of_both.servers = nullptr;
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

}  // namespace

ExitCode CompareCommand(const Arguments& arguments) {
  const bool results = !arguments.study.cell_a.empty() || IsResultsFile(arguments.files.front());
  if (IsSamePath(arguments.reports.html, arguments.study.json)) {
    return Fail(ExitCode::kUsage, "--html and --json name the same file");
  }
  ReportFiles page;
  if (!page.OpenPage(arguments.reports.html)) return ExitCode::kEnvironment;
  return results ? CompareResults(arguments, &page) : CompareRuns(arguments, &page);
}

}  // namespace gossamer::tool
