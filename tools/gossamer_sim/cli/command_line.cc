#include "tools/gossamer_sim/cli/command_line.h"

#include <algorithm>
#include <cstdio>

#include "CLI/Config.hpp"
#include "CLI/Formatter.hpp"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/scenario/types/releases.h"
#include "tools/gossamer_sim/cli/completion.h"
#include "tools/gossamer_sim/cli/fuzz_arguments.h"
#include "tools/gossamer_sim/cli/help.h"
#include "tools/gossamer_sim/cli/real_arguments.h"
#include "tools/gossamer_sim/cli/study_arguments.h"
#include "tools/gossamer_sim/run/build_info.h"

namespace gossamer::tool {
namespace {

// Adds the options that every command takes, before or after its name.
void AddGlobal(CLI::App* app, Raw* raw, Arguments* out) {
  app->set_version_flag("--version", VersionText(), "Print version, build and digest version")
      ->group("Everywhere");
  app->add_flag("-q,--quiet", out->quiet, "Print no progress and no header line")
      ->group("Everywhere");
  app->add_option("--progress", raw->progress,
                  "auto: a status line on a terminal, else plain; plain: a line every 10 s")
      ->group("Everywhere");
  app->add_option("--color", raw->color,
                  "auto: on a terminal unless NO_COLOR is set, or if CLICOLOR_FORCE is set")
      ->group("Everywhere");
}

void AddReportFiles(CLI::App* run, Raw* raw, Arguments* out) {
  run->add_option("--html", out->reports.html,
                  "Write a self-contained page with a replay of the run")
      ->group("Reports");
  run->add_option("--junit", out->reports.junit, "Write JUnit XML")->group("Reports");
  run->add_option("--markdown", out->reports.markdown, "Write a Markdown summary")
      ->group("Reports");
  run->add_option("--csv", out->reports.csv, "Write a row per run and incident")->group("Reports");
  run->add_option("--prometheus", out->reports.prometheus,
                  "Write metrics in Prometheus's text format")
      ->group("Reports");
  run->add_option("--annotations", raw->annotations,
                  "github: print failures as workflow commands on stderr")
      ->group("Reports");
}

void AddBaseline(CLI::App* run, Arguments* out) {
  run->add_option("--save-baseline", out->baseline.save,
                  "Write the figures of every run, for a later --baseline")
      ->group("Against an earlier run");
  run->add_option("--baseline", out->baseline.file,
                  "Fail if seeds have more downtime, lost writes or stale reads than in this file")
      ->group("Against an earlier run");
  run->add_option("--max-worse", out->baseline.max_worse,
                  "Fail if a figure (list figures) gets worse by more than this: covered=10%")
      ->allow_extra_args(false)
      ->group("Against an earlier run");
}

void AddTraces(CLI::App* run, Raw* raw, Arguments* out) {
  run->add_option("--events", out->trace.events, "Write every event as a JSON line; - is stdout")
      ->group("Traces of one run");
  run->add_option("--perfetto", out->trace.perfetto, "Write a trace for ui.perfetto.dev")
      ->group("Traces of one run");
  run->add_option("--pcap", out->trace.pcap, "Write the bus messages as a capture for Wireshark")
      ->group("Traces of one run");
  run->add_option("--node-log", out->trace.node_log, "Write a Valkey-style log for each node")
      ->group("Traces of one run");
  run->add_option("--only-nodes", out->trace.only_nodes,
                  "Limit these traces to some nodes: 0-9,17, or names from the scenario")
      ->group("Traces of one run");
  run->add_option(
         "--only-types", raw->only_types,
         "Limit the traces to some events (list events) or message types, such as auth-req")
      ->group("Traces of one run");
  run->add_option("--window", raw->window,
                  "Limit the traces to a range of virtual time: A..B, A.. or ..B")
      ->group("Traces of one run");
}

void AddRunOptions(CLI::App* run, Raw* raw) {
  const std::pair<const char*, std::pair<std::string*, const char*>> options[] = {
      {"--seed", {&raw->seed, "A number, 0xHEX or random; default: the scenario's own"}},
      {"--seeds", {&raw->seeds, "Run every seed from A to B and summarize them"}},
      {"--jobs", {&raw->jobs, "Number of parallel runs, with --seeds or several files"}},
      {"--threads",
       {&raw->threads, "Threads per run; default: all cores for one large run, else 1"}},
      {"--rules",
       {&raw->rules, "Rule set or server version instead of the scenario's (list rules)"}},
      {"--bugs", {&raw->bugs, "Bugs to inject in addition to the scenario's (list bugs)"}},
      {"--cpu", {&raw->cpu, "CPU preset instead of the scenario's (list cpus)"}},
      {"--transport",
       {&raw->transport, "Pass messages as objects, as bytes, or as both and compare them"}},
      {"--stop-at", {&raw->stop_at, "Stop at this virtual time, such as 90s"}},
      {"--max-events", {&raw->max_events, "Stop after this many simulator events"}}};
  for (const auto& [name, target] : options) {
    run->add_option(name, *target.first, target.second)->group("What runs");
  }
}

void AddCell(CLI::App* command, Arguments* out, const char* about) {
  command->add_option("--cell", out->cells, about)->allow_extra_args(false)->group("What runs");
}

void AddRun(CLI::App* app, Raw* raw, Arguments* out) {
  CLI::App* run = app->add_subcommand("run", "Run scenarios and report what happened");
  run->add_option("FILE", out->files, "Scenario files (YAML or JSON; - is standard input)")
      ->required();
  AddRunOptions(run, raw);
  AddCell(run, out, "The cell of a file with a matrix: victims=100,knob=ping_2s");
  run->add_flag("--end-when-settled", out->simulation.end_when_settled,
                "End each run once the cluster has recovered and all nodes agree")
      ->group("What runs");
  run->add_flag("--fail-fast", out->fail_fast, "Stop at the first run that fails")
      ->group("What runs");
  run->add_flag("--json", out->reports.json, "Print the report as JSON, and nothing else")
      ->group("Reports");
  run->add_flag("-v,--verbose", out->reports.verbose,
                "Print all tables and checker counts; a pipe gets the tables by default")
      ->group("Reports");
  run->add_flag("--brief", out->reports.brief, "Print only the summary; the default in a terminal")
      ->group("Reports");
  AddTraces(run, raw, out);
  run->add_option("--record", out->trace.record, "Write a recording for replay and diff")
      ->group("Traces of one run");
  run->add_flag("--record-full", out->trace.record_full,
                "Store every record in the recording, which makes the file larger")
      ->group("Traces of one run");
  AddReportFiles(run, raw, out);
  AddBaseline(run, out);
  AddRealOptions(run, &out->real);
  run->add_flag("--digest-only", out->reports.digest_only, "Print file, seed and digest only")
      ->group("Reports");
}

void AddOthers(CLI::App* app, Raw* raw, Arguments* out) {
  CLI::App* check = app->add_subcommand("check", "Validate scenario files");
  check->add_option("FILE", out->files, "Scenario files")->required();
  check->add_option("--format", raw->format, "Compiler-style text, JSON, or GitHub annotations")
      ->group("Output");

  CLI::App* list = app->add_subcommand("list", "List the names that scenarios and options accept");
  list->add_option("WHAT", raw->word, Joined(ListWords()))->required();

  CLI::App* schema = app->add_subcommand("schema", "Print the JSON Schema of a file format");
  schema->add_option("WHAT", raw->word, Joined(SchemaWords()))->required();

  CLI::App* completion = app->add_subcommand("completion", "Print a shell's completion script");
  completion->add_option("SHELL", raw->word, Joined(CompletionShells()))->required();
  app->add_subcommand("man", "Print the manual page: gossamer-sim man | man -l -");

  CLI::App* digests =
      app->add_subcommand("digests", "Check the stored digests of the shipped scenarios");
  digests
      ->add_option("--check", out->digests.file,
                   "The file, with a scenario, a seed and a digest per line")
      ->required();
  digests->add_flag(
      "--update", out->digests.update,
      "Rewrite the file: seeds 1 to 3 of each scenario in its tree, seed 1 above 1000 nodes");
  digests->add_option("--transport", raw->transport, "typed, wire or shadow");
  digests->add_option("--jobs", raw->jobs, "Number of parallel runs");
  digests->add_option("--threads", raw->threads, "Threads per run; default: 1");
  digests->add_option("--min-nodes", raw->min_nodes,
                      "Only scenarios with at least this many nodes");
  digests->add_option("--max-nodes", raw->max_nodes, "Only scenarios with at most this many nodes");
  digests->add_option("--min-seed", raw->min_seed, "Only seeds from this one on");
  digests->add_option("--max-seed", raw->max_seed, "Only seeds up to this one");
}

void AddFidelity(CLI::App* app, Raw* raw, Arguments* out) {
  CLI::App* fidelity =
      app->add_subcommand("fidelity", "Compare simulated times with those of real clusters");
  fidelity
      ->add_option("DIR", out->files,
                   "Directory with runs.csv and rates.csv; default: the shipped measurements")
      ->expected(0, 1);
  fidelity->add_option("--runs", raw->runs, "Simulated runs per row; default: 1000");
  fidelity->add_option("--rows", out->fidelity.only_rows,
                       "Only rows whose name contains this: 30-5000");
  fidelity->add_flag("--saturated", out->fidelity.saturated,
                     "Use the measurements from a saturated machine");
  fidelity->add_option("--jobs", raw->jobs, "Number of parallel runs");
  fidelity->add_option("--cpu", raw->cpu, "CPU preset; default: redis-7-debug");
  fidelity->add_option("--samples", out->fidelity.samples, "Write every simulated value as CSV")
      ->group("Output");
}

void AddComparisons(CLI::App* app, Raw* raw, Arguments* out) {
  CLI::App* replay =
      app->add_subcommand("replay", "Replay a recording and check that the run is identical");
  replay->add_option("FILE", out->files, "A file from run --record")->required()->expected(1);

  CLI::App* node = app->add_subcommand(
      "replay-node", "Replay a server's input log and check that the node behaves the same");
  node->add_option("FILE", out->files, "A file from gossamer-server --gossamer-record-inputs")
      ->required()
      ->expected(1);
  node->add_flag("--events", out->show_events, "Print the node's events with their times");

  CLI::App* diff =
      app->add_subcommand("diff", "Show where two runs diverge, and what followed in each");
  diff->add_option("FILE", out->files, "Two recordings or scenario files")->required()->expected(2);
  AddCell(diff, out, "For scenario files with a matrix: victims=100,knob=ping_2s");
  diff->add_option("--seed", raw->seed, "Seed for scenario files; default: the scenario's own");
  diff->add_option("--rules", raw->rules, "Rule set for scenario files");
  diff->add_option("--bugs", raw->bugs, "Bugs to inject, for scenario files");
}

void AddExplain(CLI::App* app, Raw* raw, Arguments* out) {
  CLI::App* explain = app->add_subcommand("explain", "Show what happened to one node, and why");
  explain->add_option("FILE", out->files, "A scenario file")->required()->expected(1);
  explain->add_option(
      "--node", raw->node,
      "The node: its number from 0; in a cluster from a layout also its id, address or name; "
      "if omitted, relevant nodes are suggested");
  explain->add_option("--at", raw->at, "Explain what led to this virtual time; default: all");
  explain->add_option("--seed", raw->seed, "A number or 0xHEX; default: the scenario's own");
  explain->add_option("--rules", raw->rules, "Protocol rules instead of the scenario's");
  explain->add_option("--bugs", raw->bugs, "Bugs to inject in addition to the scenario's");
  explain->add_option("--cpu", raw->cpu, "CPU preset instead of the scenario's");
  AddCell(explain, out, "The cell of a file with a matrix: victims=100,knob=ping_2s");
}

void AddSweep(CLI::App* app, Raw* raw, Arguments* out) {
  CLI::App* sweep = app->add_subcommand("sweep", "Run every cell of a study over many seeds");
  sweep->add_option("FILE", out->files, "A scenario file, with or without a matrix")
      ->required()
      ->expected(1);
  sweep->add_option("--seeds", raw->seeds, "Seed range; default: the file's own")
      ->group("What runs");
  AddCell(sweep, out, "Only cells with these labels: victims=100; repeat it to add cells");
  sweep->add_option("--jobs", raw->jobs, "Number of parallel runs; default: all cores")
      ->group("What runs");
  sweep
      ->add_option("--rules", raw->rules,
                   "Rule set or server version instead of the scenario's (list rules)")
      ->group("What runs");
  sweep->add_option("--cpu", raw->cpu, "CPU preset instead of the scenario's (list cpus)")
      ->group("What runs");
  sweep
      ->add_option("--until", out->sweep.until,
                   "Stop a cell once a figure's median is known within a percentage: covered 5")
      ->group("What runs");
  sweep
      ->add_flag("--end-when-covered", out->sweep.end_when_covered,
                 "Stop each run once its victims' slots are served again")
      ->group("What runs");
  sweep->add_option("--shard", raw->shard, "Run part I of N, to use many machines (see merge)")
      ->group("What runs");
  sweep
      ->add_option("--min-seeds", raw->min_seeds,
                   "With --until: run at least this many seeds; default: 5")
      ->group("What runs");
  sweep
      ->add_option("--out", out->sweep.file,
                   "Results, a JSON line per run; stored runs are not repeated; default: "
                   "NAME.sweep.jsonl")
      ->group("Output");
  sweep->add_option("--html", out->reports.html, "Write a page that ranks and plots the cells")
      ->group("Output");
  sweep
      ->add_flag("-v,--verbose", out->reports.verbose,
                 "Add the spread of each figure, and figures of the protocol")
      ->group("Output");
  sweep
      ->add_option("--failures", out->sweep.failures,
                   "Write each run that fails into this directory, as a scenario file")
      ->group("Output");
  sweep->add_flag("--fresh", out->sweep.fresh, "Discard the stored results and start again")
      ->group("Output");
  sweep->add_flag("--report", out->sweep.report_only, "Run nothing; report the stored results")
      ->group("Output");
  sweep
      ->add_option("--figure", out->sweep.figures,
                   "A figure to show: covered, or a difference: covered-first_fail")
      ->allow_extra_args(false)
      ->group("Output");
}

}  // namespace

size_t OneOf(std::string_view option, const std::string& text,
             const std::vector<std::string_view>& words) {
  const auto found = std::find(words.begin(), words.end(), text);
  if (found == words.end()) {
    throw UsageError(std::string(option) + ": unknown value " + Quoted(text) +
                     Suggestion(text, words));
  }
  return static_cast<size_t>(found - words.begin());
}

std::string ReadRuleSet(std::string_view option, const std::string& text) {
  const sim::Parsed<sim::RulesChoice> choice = sim::ParseRules(text);
  if (!choice.ok()) {
    throw UsageError(std::string(option) + ": " + choice.error().message + "; " +
                     choice.error().help);
  }
  const std::string& note = choice.value().note;
  if (!note.empty()) std::fprintf(stderr, "note: %s\n", note.c_str());
  return choice.value().rules;
}

void AddCommands(CLI::App* app, Raw* raw, Arguments* out) {
  app->require_subcommand(1);
  AddGlobal(app, raw, out);
  AddAudit(app, raw, out);
  AddRun(app, raw, out);
  AddNew(app, out);
  AddOthers(app, raw, out);
  AddSweep(app, raw, out);
  AddFidelity(app, raw, out);
  AddStudies(app, raw, out);
  AddFuzz(app, raw, out);
  AddComparisons(app, raw, out);
  AddExplain(app, raw, out);
  for (CLI::App* command : app->get_subcommands({})) command->fallthrough();
}

namespace {

const CLI::App& CommandNamed(const CLI::App& app, std::string_view word) {
  std::vector<std::string> names;
  for (const CLI::App* sub : app.get_subcommands({})) names.push_back(sub->get_name());
  const std::vector<std::string_view> known(names.begin(), names.end());
  if (std::find(known.begin(), known.end(), word) == known.end()) {
    throw UsageError("unknown command " + Quoted(WithoutPasswords({std::string(word)}).front()) +
                     Suggestion(word, known));
  }
  return *app.get_subcommand(std::string(word));
}

// Says whether `word` is an option of `command` as it may be typed.
bool IsOption(const CLI::App& command, std::string_view word) {
  if (word.size() < 2 || word.front() != '-') return false;
  const bool is_long = word.starts_with("--");
  const std::string name(is_long ? word.substr(2, word.find('=') - 2) : word.substr(1));
  const std::vector<const CLI::Option*> options = OptionsOf(command);
  return std::any_of(options.begin(), options.end(), [&](const CLI::Option* option) {
    const auto& names = is_long ? option->get_lnames() : option->get_snames();
    return std::find(names.begin(), names.end(), name) != names.end();
  });
}

// Returns the option of `command` that `word` ("--seed", "--seed=3", "-q") names. Throws UsageError
// when there is none.
const CLI::Option& OptionNamed(const CLI::App& command, std::string_view word) {
  const bool is_long = word.starts_with("--");
  const std::string_view name = is_long ? word.substr(2, word.find('=') - 2) : word.substr(1, 1);
  std::vector<std::string> names;
  for (const CLI::Option* option : OptionsOf(command)) {
    for (const std::string& known : is_long ? option->get_lnames() : option->get_snames()) {
      if (known == name) return *option;
      names.push_back(known);
    }
  }
  const std::vector<std::string_view> known(names.begin(), names.end());
  const std::string_view nearest = is_long ? NearestWord(name, known) : "";
  const std::string_view of = command.get_parent() == nullptr ? "" : " ";
  throw UsageError("unknown option " + Quoted((is_long ? "--" : "-") + std::string(name)) +
                   (nearest.empty() ? "; see gossamer-sim" + std::string(of) +
                                          (of.empty() ? "" : command.get_name()) + " --help"
                                    : "; did you mean '--" + std::string(nearest) + "'?"));
}

}  // namespace

const CLI::App& CheckWords(const CLI::App& app, int argc, const char* const* argv) {
  const CLI::App* scope = &app;
  for (int i = 1; i < argc; ++i) {
    const std::string_view word = argv[i];
    if (word == "--") break;
    if (word.size() < 2 || word.front() != '-') {
      if (scope == &app) scope = &CommandNamed(app, word);
      continue;
    }
    if (word == "--version") continue;
    const CLI::Option& option = OptionNamed(*scope, word);
    const bool takes_next =
        option.get_expected_max() > 0 && word.find('=') == std::string_view::npos;
    if (!takes_next) continue;
    ++i;
    if (i < argc && IsOption(*scope, argv[i])) {
      throw UsageError(std::string(word) + " needs a value, but the next word is the option " +
                       argv[i] + "; write " + std::string(word) + "=" + argv[i] +
                       " if it is meant as one");
    }
  }
  return *scope;
}

Command CommandOf(const CLI::App& app) {
  if (app.got_subcommand("completion") || app.got_subcommand("man")) return Command::kPrint;
  if (app.got_subcommand("audit")) return Command::kAudit;
  if (app.got_subcommand("new")) return Command::kNew;
  if (app.got_subcommand("check")) return Command::kCheck;
  if (app.got_subcommand("list")) return Command::kList;
  if (app.got_subcommand("schema")) return Command::kSchema;
  if (app.got_subcommand("digests")) return Command::kDigests;
  if (app.got_subcommand("sweep")) return Command::kSweep;
  if (app.got_subcommand("fidelity")) return Command::kFidelity;
  if (app.got_subcommand("fuzz")) return Command::kFuzz;
  if (app.got_subcommand("shrink")) return Command::kShrink;
  if (app.got_subcommand("compare")) return Command::kCompare;
  if (app.got_subcommand("plot")) return Command::kPlot;
  if (app.got_subcommand("merge")) return Command::kMerge;
  if (app.got_subcommand("replay")) return Command::kReplay;
  if (app.got_subcommand("replay-node")) return Command::kReplayNode;
  if (app.got_subcommand("diff")) return Command::kDiff;
  if (app.got_subcommand("explain")) return Command::kExplain;
  return Command::kRun;
}

}  // namespace gossamer::tool
