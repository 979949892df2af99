#include "tools/gossamer_sim/cli/study_arguments.h"

#include <algorithm>
#include <filesystem>

#include "CLI/App.hpp"
#include "CLI/Config.hpp"
#include "CLI/Formatter.hpp"
#include "tools/gossamer_sim/cli/arguments.h"
#include "tools/gossamer_sim/cli/command_line.h"
#include "tools/gossamer_sim/cli/completion.h"

namespace gossamer::tool {
namespace {

void AddCompare(CLI::App* app, Raw* raw, Arguments* out) {
  StudyArguments* study = &out->study;
  CLI::App* compare = app->add_subcommand("compare", "Compare two settings over the same seeds");
  compare
      ->add_option("FILE", out->files,
                   "One or two scenario files, or one or two sweep results (.jsonl)")
      ->required()
      ->expected(1, 2);
  const std::pair<const char*, std::pair<std::vector<std::string>*, const char*>> pairs[] = {
      {"--rules", {&study->rules, "The protocol rules of A and of B"}},
      {"--cpu", {&study->cpus, "The CPU presets of A and of B"}},
      {"--config",
       {&study->configs, "The cluster-* options of A and of B, each as NAME=VALUE,..."}}};
  for (const auto& [name, target] : pairs) {
    compare->add_option(name, *target.first, target.second)->expected(2)->group("What differs");
  }
  compare
      ->add_option("--cell-a", study->cell_a,
                   "With results: the cells of A, which have all these labels: a=1,b=2")
      ->expected(1)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll)
      ->group("What differs");
  compare
      ->add_option("--cell-b", study->cell_b,
                   "With results: the cells of B, which have all these labels: a=1,b=2")
      ->expected(1)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll)
      ->group("What differs");
  compare->add_option("--seeds", raw->seeds, "Seed range; default: 1..20")->group("What runs");
  compare->add_option("--jobs", raw->jobs, "Number of parallel runs")->group("What runs");
  compare
      ->add_option("--figure,--figures", study->figures,
                   "Only this figure, or a difference of two: covered-first_fail; may be repeated; "
                   "all: every one")
      ->expected(1)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll)
      ->group("Output");
  compare
      ->add_option("--max-worse", out->baseline.max_worse,
                   "Gate B against A as `run --baseline` does, with this limit: covered=10%")
      ->allow_extra_args(false)
      ->group("Output");
  compare->add_option("--json", study->json, "Write the comparison as JSON")->group("Output");
  compare
      ->add_option("--html", out->reports.html,
                   "Write a page that says which is better, with plots")
      ->group("Output");
}

void AddPlot(CLI::App* app, Arguments* out) {
  StudyArguments* study = &out->study;
  CLI::App* plot = app->add_subcommand("plot", "Draw the results of a sweep as an SVG picture");
  plot->add_option("RESULTS", out->files, "A results file from sweep")->required()->expected(1);
  plot->add_option("--out", study->out, "The picture")->required();
  plot->add_option("--x", study->x, "A figure or, with --as lines, a numeric axis of the matrix")
      ->required();
  plot->add_option("--y", study->y, "A figure, or a difference of two: covered-first_fail")
      ->required();
  plot->add_option("--as", study->as, "Plot type: a point per cell, or lines over an axis");
  plot->add_option("--panel", study->panel, "A panel for each label of this axis");
  plot->add_option("--series", study->series,
                   "A mark or line for each label of this axis; default: for each cell");
  plot->add_option("--where", study->where, "Only cells that have all these labels: a=1,b=2")
      ->expected(1)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
  plot->add_flag("--trace", study->trace, "Join the marks of a panel in the order of the results");
  plot->add_option("--points", study->points,
                   "With --as lines: measured points to add, one x,y per line");
}

void AddMerge(CLI::App* app, Arguments* out) {
  CLI::App* merge =
      app->add_subcommand("merge", "Merge the results of shards and print the report");
  merge->add_option("RESULTS", out->files, "Files from sweep or fuzz with --shard")->required();
  merge->add_option("--out", out->sweep.file, "The merged results")->required();
  merge->add_option("--figure", out->sweep.figures, "For a sweep: a figure to show")
      ->allow_extra_args(false);
  merge->add_flag("-v,--verbose", out->reports.verbose,
                  "Add a sweep's spreads and protocol figures, or the rare paths that fuzz missed");
  merge->add_option("--findings", out->fuzz.findings,
                    "For fuzz: the directory for findings; default: findings");
}

}  // namespace

void AddStudies(CLI::App* app, Raw* raw, Arguments* out) {
  AddCompare(app, raw, out);
  AddPlot(app, out);
  AddMerge(app, out);
}

bool IsResultsFile(const std::string& path) { return path.ends_with(".jsonl"); }

void CheckCompare(const Arguments& arguments) {
  const StudyArguments& study = arguments.study;
  for (const std::string& word : study.rules) ReadRuleSet("--rules", word);
  for (const std::string& word : study.cpus) OneOf("--cpu", word, CpuWords());
  const bool settings = !study.rules.empty() || !study.cpus.empty() || !study.configs.empty() ||
                        !arguments.binary.texts.empty() || arguments.app.commands.size() > 1;
  const bool cells = !study.cell_a.empty() || !study.cell_b.empty();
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
  if (cells && study.cell_a.empty()) throw UsageError("--cell-b without --cell-a");
  if (cells && study.cell_b.empty()) throw UsageError("--cell-a without --cell-b");
  if (cells && arguments.files.size() == 2 && results == 0) {
    throw UsageError("--cell-a and --cell-b take cells of results (.jsonl), not of scenarios");
  }
  if (settings || !arguments.app.commands.empty() || arguments.simulation.seed_range) {
    throw UsageError(
        "compare: results of a sweep run nothing; expected no --rules, --cpu, "
        "--config or --seeds");
  }
}

void CheckPlot(const Arguments& arguments) {
  const StudyArguments& study = arguments.study;
  OneOf("--as", study.as, {"scatter", "lines"});
  const std::string ending = std::filesystem::path(study.out).extension();
  if (!ending.empty() && ending != ".svg") {
    throw UsageError("--out: the picture is an SVG file, expected a name that ends in .svg, not " +
                     ending);
  }
  if (!study.points.empty() && study.as != "lines") throw UsageError("--points without --as lines");
  if (study.trace && study.as == "lines") throw UsageError("--trace beside --as lines");
}

}  // namespace gossamer::tool
