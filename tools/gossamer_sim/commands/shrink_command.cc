// `shrink` looks for the smallest scenario that still shows what is wrong with one, and says why it
// happens.

#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/quoted_words.h"
#include "core/base/strings.h"
#include "sim/fuzz/shrink.h"
#include "sim/fuzz/symptom.h"
#include "sim/report/common/run_command.h"
#include "sim/report/text/explain.h"
#include "sim/scenario/generate/scenario_text.h"
#include "sim/text/text_format.h"
#include "tools/gossamer_sim/cli/program_options.h"
#include "tools/gossamer_sim/cli/shared_options.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/fuzz/base_program.h"
#include "tools/gossamer_sim/fuzz/search_request.h"
#include "tools/gossamer_sim/fuzz/second_opinion.h"
#include "tools/gossamer_sim/run/progress.h"
#include "tools/gossamer_sim/run/run_pool.h"
#include "tools/gossamer_sim/run/scenario_file.h"

namespace gossamer::tool {
namespace {

struct ShrinkArguments : ProgramArguments {
  std::string out;  // empty: <name>_small.yaml
};

// A smaller cluster draws other names and times, so that a symptom may need another seed.
constexpr uint64_t kSeedsTried = 4;

RunOutcome RunWithOwnSeed(const ShrinkArguments& arguments, const sim::Scenario& scenario,
                          std::vector<sim::Observer*> extras = {}) {
  RunRequest request;
  request.scenario = &scenario;
  request.options.seed = scenario.seed;
  arguments.programs.AddTo(&request.options);
  request.extras = std::move(extras);
  return std::move(RunAll({request}, 1, nullptr).front());
}

// On a binary, a fault of the base may come before the symptom.
std::optional<sim::Symptom> FindSymptom(const sim::RunReport& report, const std::string& kind) {
  for (sim::Symptom& symptom : sim::SymptomsOf(report)) {
    if (symptom.Kind() == kind) return std::move(symptom);
    if (report.programs == nullptr) break;
  }
  return std::nullopt;
}

// Starts no run after the first that has the symptom.
class UntilSymptom : public RunListener {
 public:
  explicit UntilSymptom(const sim::Symptom& symptom) : kind_(symptom.Kind()) {}
  bool Wanted(size_t index) override { return index < first_; }
  void OnDone(size_t index, RunOutcome* outcome) override {
    if (outcome->report == nullptr) return;
    if (FindSymptom(*outcome->report, kind_)) first_ = std::min(first_, index);
  }

 private:
  const std::string kind_;
  size_t first_ = SIZE_MAX;
};

// Returns those of the symptoms that the base does not show with so many seeds.
std::vector<sim::Symptom> NotOnBase(const BaseProgram& base, const sim::Scenario& scenario,
                                    std::vector<sim::Symptom> symptoms, uint64_t seeds,
                                    size_t jobs) {
  BaseProgram::Case failure{&scenario, std::move(symptoms)};
  BaseProgram::Case* const cases[] = {&failure};
  const RunOutcome outcome = base.Replay(cases, seeds, jobs);
  if (!outcome.error.empty()) Fail(outcome.code, outcome.error);
  return outcome.code == ExitCode::kPass ? failure.symptoms : std::vector<sim::Symptom>();
}

class Search {
 public:
  Search(const ShrinkArguments& arguments, const BaseProgram* base, sim::Scenario scenario,
         sim::Symptom symptom, std::string comment)
      : arguments_(arguments),
        base_(base),
        best_(std::move(scenario)),
        symptom_(std::move(symptom)),
        comment_(std::move(comment)) {
    sim::ExpectOnly(symptom_, &best_);
    controlled_ = ControlPasses(best_);
  }

  // Goes from each scenario to a smaller one that still shows the symptom.
  void Run() {
    for (bool smaller = true; smaller && !Interrupted();) {
      smaller = Step(sim::SmallerScenarios(best_, controlled_));
      Show();
    }
    if (shows_) std::fputs("\n", stderr);
  }
  const sim::Scenario& best() const { return best_; }
  const sim::Symptom& symptom() const { return symptom_; }
  // Returns the ProgramsComment of best().
  const std::string& comment() const { return comment_; }
  uint64_t runs() const { return runs_; }
  bool controlled() const { return controlled_; }
  // Says whether size is a part of the cause: clusters of fewer shards were tried, in vain.
  bool NeedsItsSize() const {
    const std::vector<sim::Scenario> tried = sim::SmallerScenarios(best_, controlled_);
    return !Interrupted() &&
           std::any_of(tried.begin(), tried.end(),
                       [this](const sim::Scenario& s) { return s.shards < best_.shards; });
  }
  // Says whether the timeline was left alone, as nothing tells a bug from a rightful miss.
  bool KeptTimeline() const { return sim::HasLivenessTest(best_) && !controlled_; }

 private:
  // Says whether the scenario has a control that breaks nothing.
  bool ControlPasses(const sim::Scenario& scenario) const {
    if (base_ != nullptr)
      return !NotOnBase(*base_, scenario, {symptom_}, 1, arguments_.jobs).empty();
    const std::string& against = arguments_.against;
    if (!against.empty()) return OtherRulesPass(scenario, symptom_, against, arguments_.jobs);
    const std::optional<sim::Scenario> control = sim::ControlOf(scenario);
    if (!control || arguments_.programs.any()) return false;
    const RunOutcome outcome = RunWithOwnSeed(arguments_, *control);
    return outcome.report != nullptr && !sim::SymptomOf(*outcome.report);
  }

  // Begins where the last step succeeded, as what failed before it will mostly fail again.
  bool Step(const std::vector<sim::Scenario>& candidates) {
    const size_t resume = std::min(taken_, candidates.size());
    return TakeFrom(candidates, resume, candidates.size()) || TakeFrom(candidates, 0, resume);
  }

  bool TakeFrom(const std::vector<sim::Scenario>& candidates, size_t begin, size_t end) {
    const size_t chunk = (arguments_.jobs + seeds_ - 1) / seeds_;
    for (; begin < end && !Interrupted(); begin += chunk) {
      if (TakeFirst(candidates, begin, std::min(begin + chunk, end))) return true;
    }
    return false;
  }

  // Runs some candidates and goes on from the first that shows the symptom, if there is one.
  bool TakeFirst(const std::vector<sim::Scenario>& candidates, size_t begin, size_t end) {
    std::vector<RunRequest> requests;
    for (size_t i = begin; i < end; ++i) {
      for (uint64_t more = 0; more < seeds_; ++more) {
        RunRequest request = SearchRequest(candidates[i], arguments_.programs);
        request.options.seed += more;
        request.checks_repeatability = false;
        requests.push_back(std::move(request));
      }
    }
    UntilSymptom until(symptom_);
    const std::vector<RunOutcome> outcomes = RunAll(requests, static_cast<size_t>(arguments_.jobs),
                                                    nullptr, controlled_ ? nullptr : &until);
    for (size_t i = 0; i < outcomes.size(); ++i) {
      if (outcomes[i].report == nullptr) continue;
      ++runs_;
      std::optional<sim::Symptom> symptom = FindSymptom(*outcomes[i].report, symptom_.Kind());
      if (!symptom) continue;
      sim::Scenario smaller = *requests[i].scenario;
      smaller.seed = requests[i].options.seed;
      sim::EndSoonAfter(outcomes[i].report->result.ended_at, &smaller);
      if (controlled_ && !ControlPasses(smaller)) continue;
      // Fewer nodes or items change the whole list, and make every further run cheaper.
      const bool bold = smaller.node_count() < best_.node_count() ||
                        smaller.timeline.size() < best_.timeline.size();
      taken_ = bold && seeds_ > 1 ? 0 : begin + i / seeds_;
      best_ = std::move(smaller);
      symptom_ = std::move(*symptom);
      comment_ = ProgramsComment(*outcomes[i].report);
      return true;
    }
    return false;
  }

  void Show() const {
    if (!shows_) return;
    std::fprintf(stderr, "\r%s, %s left after %s ",
                 sim::Plural(static_cast<uint64_t>(best_.node_count()), "node").c_str(),
                 sim::Plural(best_.timeline.size(), "event").c_str(),
                 sim::Plural(runs_, "run").c_str());
  }

  const ShrinkArguments& arguments_;
  // A line that is rewritten would clutter a log.
  const bool shows_ = !arguments_.quiet && IsTerminal(STDERR_FILENO);
  // A run of real programs is too costly to be repeated for luck.
  const uint64_t seeds_ = arguments_.programs.any() ? 1 : kSeedsTried;
  const BaseProgram* const base_;
  sim::Scenario best_;
  sim::Symptom symptom_;
  std::string comment_;
  bool controlled_ = false;  // each step must keep a control that passes
  size_t taken_ = 0;         // the candidate with which the next step begins
  uint64_t runs_ = 0;
};

// Returns the first node that a text names, as in "node 3 has ...".
std::optional<sim::NodeIndex> NodeIn(const std::string& text) {
  const size_t at = text.find("node ");
  if (at == std::string::npos) return std::nullopt;
  const char* digits = text.c_str() + at + 5;
  if (std::isdigit(static_cast<unsigned char>(*digits)) == 0) return std::nullopt;
  return sim::NodeIndex{static_cast<uint32_t>(std::strtoul(digits, nullptr, 10))};
}

// Returns what happened to the node that the symptom names.
std::string Causes(const ShrinkArguments& arguments, const sim::Scenario& scenario,
                   const sim::Symptom& symptom) {
  const std::optional<sim::NodeIndex> node = NodeIn(symptom.text);
  if (!node || node->value >= static_cast<uint64_t>(scenario.node_count())) return "";
  sim::Explainer explainer(*node, std::nullopt);
  if (RunWithOwnSeed(arguments, scenario, {&explainer}).code != ExitCode::kFinding) return "";
  return "What happened to node " + std::to_string(node->value) + ":\n" + explainer.Text();
}

std::string Remarks(const Search& search, const std::string& against) {
  std::string text;
  if (search.NeedsItsSize()) {
    text += "It needs " + std::to_string(search.best().node_count()) +
            " nodes: no smaller cluster that was tried shows it.\n";
  }
  if (search.KeptTimeline()) {
    text += "The timeline stays: with another one a sound cluster may miss this limit too.\n";
  }
  if (!against.empty()) text += "It passes under the rules " + against + ".\n";
  return text;
}

std::string Commented(const std::string& text) {
  std::string out;
  for (const std::string_view line : SplitWords(text, "\n")) {
    out += "# " + std::string(line) + "\n";
  }
  return out;
}

ExitCode WriteResult(const ShrinkArguments& arguments, const sim::Scenario& scenario,
                     const Search& search) {
  const sim::GuestPrograms* const programs = arguments.programs.servers.get();
  sim::Scenario best = search.best();
  best.about = search.symptom().rule + ": " + search.symptom().text;
  const std::string path =
      arguments.out.empty()
          ? std::filesystem::path(arguments.files.front()).stem().string() + "_small.yaml"
          : arguments.out;
  std::ofstream out(path, std::ios::trunc);
  const std::string text = sim::ScenarioText(best);
  const std::string causes =
      Causes(arguments, best, search.symptom()) + Remarks(search, arguments.against);
  out << search.comment() << Commented(causes) << text;
  if (!out.flush()) {
    std::fprintf(stderr, "gossamer-sim: cannot write %s\n", path.c_str());
    return ExitCode::kEnvironment;
  }
  std::string command = ShellWord(path);
  if (programs != nullptr) command += " --binary " + ShellWord(programs->Argument());
  if (!arguments.config_path.empty())
    command += " --config-file " + ShellWord(arguments.config_path);
  if (const auto& application = arguments.programs.application)
    command += sim::ApplicationOptionsText(*application);
  std::printf("%s\n%s\nFrom %s and %s to %s and %s, in %s.\n  gossamer-sim run %s\n", text.c_str(),
              causes.c_str(),
              sim::Plural(static_cast<uint64_t>(scenario.node_count()), "node").c_str(),
              sim::Plural(scenario.timeline.size(), "event").c_str(),
              sim::Plural(static_cast<uint64_t>(best.node_count()), "node").c_str(),
              sim::Plural(best.timeline.size(), "event").c_str(),
              sim::Plural(search.runs(), "run").c_str(), command.c_str());
  return Interrupted() ? ExitCode::kInterrupted : ExitCode::kFinding;
}

ExitCode RunShrink(const ShrinkArguments& arguments) {
  std::vector<ScenarioFile> files;
  const ExitCode read =
      ReadScenarioFiles(arguments.files, WantsColor(arguments.color, STDERR_FILENO), &files,
                        arguments.cell(), arguments.programs);
  if (read != ExitCode::kPass) return read;
  sim::Scenario scenario = *files.front().scenario;
  scenario.seed = arguments.seed.value_or(scenario.seed);
  if (arguments.rules) scenario.rules = *arguments.rules;
  scenario.bugs.insert(scenario.bugs.end(), arguments.bugs.begin(), arguments.bugs.end());
  const sim::GuestPrograms* const programs = arguments.programs.servers.get();
  if (!CheckPrograms(arguments.programs, files.front(), scenario,
                     WantsColor(arguments.color, STDERR_FILENO)))
    return ExitCode::kUsage;
  const RunOutcome first = RunWithOwnSeed(arguments, scenario);
  if (first.report == nullptr)
    return first.error.empty() ? first.code : Fail(first.code, first.error);
  std::vector<sim::Symptom> symptoms = sim::SymptomsOf(*first.report);
  if (symptoms.empty()) {
    std::fprintf(stderr, "gossamer-sim: seed %llu breaks no rule and fails no expectation\n",
                 static_cast<unsigned long long>(scenario.seed));
    return ExitCode::kInconclusive;
  }
  const std::string rule = symptoms.front().rule;
  std::optional<BaseProgram> base;
  if (arguments.base) {
    std::vector<std::string> crashes;
    base.emplace(arguments.base, programs->DiscoverSettings(&crashes));
    symptoms = NotOnBase(*base, scenario, symptoms, kSeedsTried, arguments.jobs);
    if (symptoms.empty())
      return Fail(ExitCode::kInconclusive,
                  rule + " does not pass on " + arguments.base_text + " either");
  }
  Search search(arguments, base ? &*base : nullptr, scenario, symptoms.front(),
                ProgramsComment(*first.report));
  const std::string& against = arguments.against;
  if (!against.empty() && !search.controlled()) {
    return Fail(ExitCode::kInconclusive, rule + " also fails under " + against);
  }
  search.Run();
  return WriteResult(arguments, scenario, search);
}

void CheckShrink(const Command& command, ShrinkArguments* a) {
  ReadAgainst(a);
  LoadPrograms(command, a);
}

}  // namespace

Command ShrinkCommand() {
  Command command("shrink", "Reduce a failing scenario to a minimal one that fails the same way",
                  R"(
  gossamer-sim shrink findings/vote_once_102.yaml
)");
  command.common = "--seed --rules --binary --out";
  ShrinkArguments* const a = command.Calls(RunShrink, CheckShrink);
  command.AddFiles("FILE", "A scenario that fails", 1, 1);
  command.Group("What runs");
  AddSeed(&command, a);
  AddRules(&command, a, "Protocol rules instead of the scenario's (list rules)");
  AddBugs(&command, a);
  AddAgainst(&command, a, "Keep only scenarios that pass under these rules, or on this program");
  AddJobsForAllCores(&command, a);
  command.Group("Output");
  command.Add("--out FILE", "The smaller scenario; default: NAME_small.yaml", &a->out);
  command.Group("What runs");
  AddBinaryOptions(&command, a);
  AddAppOptions(&command, a);
  return command;
}

}  // namespace gossamer::tool
