#include "tools/gossamer_sim/cli/arguments.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <string>
#include <system_error>
#include <thread>
#include <utility>

#include "CLI/App.hpp"
#include "absl/strings/str_replace.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/settings/bugs.h"
#include "sim/report/common/output_filter.h"
#include "sim/scenario/types/units.h"
#include "sim/sweep/baseline.h"
#include "sim/text/escape.h"
#include "tools/gossamer_sim/cli/command_files.h"
#include "tools/gossamer_sim/cli/command_line.h"
#include "tools/gossamer_sim/cli/completion.h"
#include "tools/gossamer_sim/cli/help.h"
#include "tools/gossamer_sim/cli/man_page.h"

namespace gossamer::tool {
namespace {

std::string TextOf(const sim::UnitError& error) {
  return error.help.empty() ? error.message : error.message + "; " + error.help;
}

uint64_t Number(std::string_view option, const std::string& text) {
  const sim::Parsed<uint64_t> number = sim::ParseUnsigned(text);
  if (!number.ok()) throw UsageError(std::string(option) + ": " + number.error().message);
  return number.value();
}

uint64_t SeedNumber(std::string_view option, const std::string& text) {
  if (text.rfind("0x", 0) != 0 && text.rfind("0X", 0) != 0) return Number(option, text);
  const std::string digits = text.substr(2);
  const bool hex = !digits.empty() && digits.size() <= 16 &&
                   digits.find_first_not_of("0123456789abcdefABCDEF") == std::string::npos;
  if (!hex) {
    throw UsageError(std::string(option) + ": " + Quoted(text) +
                     " is no seed, expected a number, 0x and up to 16 hex digits, or random");
  }
  return std::strtoull(digits.c_str(), nullptr, 16);
}

void ReadSeeds(const Raw& raw, Arguments* out) {
  if (!raw.seed.empty() && !raw.seeds.empty()) throw UsageError("--seed beside --seeds");
  if (raw.seed == "random") {
    out->simulation.random_seed = true;
  } else if (!raw.seed.empty()) {
    out->simulation.seed = SeedNumber("--seed", raw.seed);
  }
  if (raw.seeds.empty()) return;
  const size_t dots = raw.seeds.find("..");
  if (dots == std::string::npos) {
    throw UsageError("--seeds: '" + raw.seeds + "' is no range, expected one like 1..20; of one " +
                     "seed " + raw.seeds + ".." + raw.seeds);
  }
  out->simulation.seed_range = true;
  out->simulation.first_seed = SeedNumber("--seeds", raw.seeds.substr(0, dots));
  out->simulation.last_seed = SeedNumber("--seeds", raw.seeds.substr(dots + 2));
  if (out->simulation.first_seed > out->simulation.last_seed) {
    throw UsageError("--seeds: the first is above the last");
  }
  if (out->simulation.last_seed - out->simulation.first_seed >= 1000000) {
    throw UsageError("--seeds: more than a million");
  }
}

void ReadRules(const Raw& raw, Arguments* out) {
  if (!raw.rules.empty()) out->simulation.rules = ReadRuleSet("--rules", raw.rules);
  if (raw.bugs.empty()) return;
  for (const std::string_view name : SplitWords(raw.bugs, ",")) {
    out->simulation.bugs.push_back(
        static_cast<Bug>(OneOf("--bugs", std::string(name), BugNames())));
  }
}

// Each report needs a file of its own. Only --events may name stdout.
void CheckReportFiles(const Arguments& arguments) {
  const auto files = ReportsOf(arguments);
  for (const auto& [option, path] : files) {
    if (*path == "-" && path != &arguments.trace.events) {
      throw UsageError(std::string(option) + ": expected a file; stdout holds the report");
    }
    for (const auto& [other, other_path] : files) {
      if (path == other_path) break;
      if (!path->empty() && *path == *other_path) {
        throw UsageError(std::string(other) + " and " + option + " name the same file");
      }
    }
  }
}

void CheckWorseLimits(const Arguments& arguments) {
  for (const std::string& text : arguments.baseline.max_worse) {
    const auto limit = ParseWorseLimit(text);
    if (!limit.ok()) throw UsageError("--max-worse: " + std::string(limit.status().message()));
  }
}

void CheckBaseline(const Arguments& arguments) {
  if (arguments.baseline.file.empty() && !arguments.baseline.max_worse.empty()) {
    throw UsageError(
        "--max-worse needs --baseline, as in: --baseline base.jsonl --max-worse covered=10%");
  }
  CheckWorseLimits(arguments);
  const uint64_t seeds = arguments.simulation.last_seed - arguments.simulation.first_seed + 1;
  if (!arguments.baseline.file.empty() &&
      (!arguments.simulation.seed_range || seeds < kFewestBaselineSeeds)) {
    throw UsageError("--baseline: expected --seeds A..B with at least " +
                     std::to_string(kFewestBaselineSeeds) +
                     " seeds; fewer cannot distinguish a difference from random variation");
  }
}

void ReadWindow(const Raw& raw, Arguments* out) {
  if (raw.window.empty()) return;
  const size_t dots = raw.window.find("..");
  if (dots == std::string::npos) {
    throw UsageError("--window: '" + raw.window + "' is no range, expected one like 20s..30s");
  }
  const std::string ends[] = {raw.window.substr(0, dots), raw.window.substr(dots + 2)};
  std::pair<Duration, Duration> window{Duration{}, kNever - Instant{}};
  for (const size_t i : {0, 1}) {
    if (ends[i].empty()) continue;
    const sim::Parsed<Duration> time = sim::ParseDuration(ends[i]);
    if (!time.ok()) throw UsageError("--window: " + TextOf(time.error()));
    (i == 0 ? window.first : window.second) = time.value();
  }
  if (window.first > window.second) throw UsageError("--window: the first is after the last");
  out->trace.window = window;
}

// Reads the types that traces are to show. A type is an event or a message, and each output shows
// only one of these kinds; a type that no output shows is a mistake.
void ReadTypes(const Raw& raw, Arguments* out) {
  const bool events =
      !out->trace.events.empty() || !out->trace.perfetto.empty() || !out->trace.node_log.empty();
  for (const std::string_view word : SplitWords(raw.only_types, ",")) {
    sim::OutputFilter filter;
    const std::string type(word);
    if (!filter.AddType(word)) {
      throw UsageError("--only-types: unknown type '" + type + "'" + Suggestion(word, TypeWords()));
    }
    if (filter.some_events() && !events) {
      throw UsageError("--only-types: '" + type + "' is an event, which --pcap does not show");
    }
    if (filter.some_packets() && out->trace.pcap.empty()) {
      throw UsageError("--only-types: '" + type + "' is a message, which only --pcap shows");
    }
    out->trace.only_types.push_back(type);
  }
}

// Checks the options for outputs that are written while a run goes on, and for what they show.
void CheckTraces(const Raw& raw, Arguments* out) {
  const std::pair<const char*, const std::string&> traces[] = {{"--events", out->trace.events},
                                                               {"--record", out->trace.record},
                                                               {"--perfetto", out->trace.perfetto},
                                                               {"--pcap", out->trace.pcap},
                                                               {"--node-log", out->trace.node_log}};
  bool filtered = false;
  for (const auto& [option, path] : traces) {
    if (path.empty()) continue;
    if (out->simulation.seed_range || out->files.size() > 1) {
      throw UsageError(std::string(option) + " takes one scenario and one seed");
    }
    filtered = filtered || &path != &out->trace.record;
  }
  const std::pair<const char*, bool> filters[] = {{"--only-nodes", !out->trace.only_nodes.empty()},
                                                  {"--only-types", !raw.only_types.empty()},
                                                  {"--window", !raw.window.empty()}};
  for (const auto& [option, given] : filters) {
    if (!given || filtered) continue;
    throw UsageError(std::string(option) +
                     " without --events, --perfetto, --pcap or --node-log shows nothing");
  }
  ReadTypes(raw, out);
  ReadWindow(raw, out);
}

// Says whether a command that runs many seeds takes all cores unless --jobs says otherwise.
bool UsesAllCores(Command command) {
  return command == Command::kSweep || command == Command::kFuzz || command == Command::kShrink ||
         command == Command::kAudit;
}

void ReadJobs(const Raw& raw, Arguments* out) {
  const bool all_cores = raw.jobs.empty() && UsesAllCores(out->command);
  if (all_cores) out->jobs = std::max(std::thread::hardware_concurrency(), 1u);
  if (!raw.jobs.empty()) out->jobs = Number("--jobs", raw.jobs);
  if (out->jobs == 0 || out->jobs > 1024) throw UsageError("--jobs: expected 1 to 1024");
  if (raw.threads.empty()) return;
  out->threads = Number("--threads", raw.threads);
  if (*out->threads == 0 || *out->threads > 256) throw UsageError("--threads: expected 1 to 256");
}

void CheckRun(const Raw& raw, Arguments* out) {
  ReadSeeds(raw, out);
  ReadJobs(raw, out);
  out->simulation.transport =
      static_cast<sim::Transport>(OneOf("--transport", raw.transport, {"typed", "wire", "shadow"}));
  ReadRules(raw, out);
  if (!raw.cpu.empty()) {
    OneOf("--cpu", raw.cpu, CpuWords());
    out->simulation.cpu = raw.cpu;
  }
  if (!raw.stop_at.empty()) {
    const sim::Parsed<Duration> stop = sim::ParseDuration(raw.stop_at);
    if (!stop.ok()) throw UsageError("--stop-at: " + TextOf(stop.error()));
    out->simulation.stop_at = stop.value();
  }
  out->simulation.max_events = Number("--max-events", raw.max_events);
  if (out->simulation.end_when_settled && !out->trace.record.empty()) {
    throw UsageError(
        "--record needs to know the end in advance: replace --end-when-settled by --stop-at");
  }
  CheckTraces(raw, out);
  if (out->trace.record_full && out->trace.record.empty()) {
    throw UsageError("--record-full without --record");
  }
  if (out->trace.events == "-" && out->reports.json) {
    throw UsageError("--events - beside --json: both want stdout");
  }
  if (!raw.annotations.empty()) {
    OneOf("--annotations", raw.annotations, {"github", "none"});
    out->reports.github_annotations = raw.annotations == "github";
  }
  CheckReportFiles(*out);
  CheckBaseline(*out);
  if (out->reports.digest_only && out->reports.json) {
    throw UsageError("--digest-only beside --json");
  }
  if (out->reports.verbose && (out->reports.json || out->reports.digest_only)) {
    throw UsageError("--verbose cannot be combined with --json or --digest-only");
  }
  if (out->reports.brief &&
      (out->reports.verbose || out->reports.json || out->reports.digest_only)) {
    throw UsageError("--brief cannot be combined with --verbose, --json or --digest-only");
  }
  if (out->cells.size() > 1 && out->command != Command::kSweep) {
    throw UsageError("--cell: more than one; name all axes in one, such as a=1,b=2");
  }
  if (std::string wrong = CheckRealArguments(out); !wrong.empty()) throw UsageError(wrong);
}

void CheckDigests(const Raw& raw, Arguments* out) {
  if (!raw.min_nodes.empty()) {
    out->digests.min_nodes = static_cast<int64_t>(Number("--min-nodes", raw.min_nodes));
  }
  if (!raw.max_nodes.empty()) {
    out->digests.max_nodes = static_cast<int64_t>(Number("--max-nodes", raw.max_nodes));
  }
  if (!raw.min_seed.empty()) out->digests.min_seed = Number("--min-seed", raw.min_seed);
  if (!raw.max_seed.empty()) out->digests.max_seed = Number("--max-seed", raw.max_seed);
}

void CheckExplain(const Raw& raw, Arguments* out) {
  out->explain.node = raw.node;
  if (raw.at.empty()) return;
  const sim::Parsed<Duration> at = sim::ParseDuration(raw.at);
  if (!at.ok()) throw UsageError("--at: " + TextOf(at.error()));
  out->explain.at = at.value();
}

void ReadShard(const Raw& raw, Arguments* out) {
  if (raw.shard.empty()) return;
  const absl::StatusOr<Shard> shard = ParseShard(raw.shard);
  if (!shard.ok()) throw UsageError("--shard: " + std::string(shard.status().message()));
  out->shard = *shard;
}

void CheckSweep(const Raw& raw, Arguments* out) {
  CheckRun(raw, out);
  ReadShard(raw, out);
  if (out->shard && out->sweep.report_only) {
    throw UsageError("--shard beside --report, which shows all that the file has");
  }
  if (!raw.min_seeds.empty()) {
    if (out->sweep.until.empty()) throw UsageError("--min-seeds without --until");
    out->sweep.min_seeds = Number("--min-seeds", raw.min_seeds);
  }
  if (out->sweep.min_seeds == 0) throw UsageError("--min-seeds: expected at least 1");
}

// Returns the directory of the measurements: below the working directory, or else where a package,
// the archive or a clone has it, seen from this program.
std::string MeasurementsDirectory() {
  constexpr const char* kInSources = "tests/fidelity";
  std::error_code ignored;
  const std::filesystem::path prefix =
      std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path().parent_path();
  for (const std::filesystem::path& directory :
       {std::filesystem::path(kInSources), prefix / "share/gossamer/fidelity", prefix / kInSources,
        prefix.parent_path().parent_path() / kInSources}) {
    if (std::filesystem::exists(directory / "runs.csv", ignored)) return directory;
  }
  return kInSources;
}

void CheckFidelity(const Raw& raw, Arguments* out) {
  if (out->files.empty()) out->files = {MeasurementsDirectory()};
  out->fidelity.runs = Number("--runs", raw.runs);
  if (out->fidelity.runs == 0 || out->fidelity.runs > 100000) {
    throw UsageError("--runs: expected 1 to 100000");
  }
}

// Reads what commands that run many seeds of one protocol have in common.
void ReadSeries(const Raw& raw, Arguments* out) {
  ReadSeeds(raw, out);
  ReadShard(raw, out);
  ReadJobs(raw, out);
  ReadRules(raw, out);
}

void ReadCompare(const Raw& raw, Arguments* out) {
  ReadSeeds(raw, out);
  ReadJobs(raw, out);
  CheckReportFiles(*out);
  CheckCompare(*out);
  CheckWorseLimits(*out);
}

// Takes the one word that says what a command prints.
void CheckWord(std::string_view command, const std::vector<std::string_view>& words, const Raw& raw,
               Arguments* out) {
  OneOf(command, raw.word, words);
  out->files = {raw.word};
}

void CheckTerminal(const Raw& raw, Arguments* out) {
  out->progress =
      static_cast<ProgressMode>(OneOf("--progress", raw.progress, {"auto", "plain", "none"}));
  out->color = static_cast<ColorMode>(OneOf("--color", raw.color, {"auto", "always", "never"}));
}

void ReadAudit(const Raw& raw, Arguments* out) {
  ReadJobs(raw, out);
  CheckAudit(out);
}

CheckFormat ReadCheckFormat(const Raw& raw) {
  return static_cast<CheckFormat>(OneOf("--format", raw.format, {"text", "json", "github"}));
}

void Check(const Raw& raw, Arguments* out) {
  CheckTerminal(raw, out);
  switch (out->command) {
    case Command::kRun:
      CheckRun(raw, out);
      break;
    case Command::kDigests:
      CheckRun(raw, out);
      CheckDigests(raw, out);
      break;
    case Command::kSweep:
      CheckSweep(raw, out);
      break;
    case Command::kFidelity:
      CheckRun(raw, out);
      CheckFidelity(raw, out);
      break;
    case Command::kFuzz:
      ReadSeries(raw, out);
      CheckFuzz(out);
      break;
    case Command::kShrink:
      ReadSeries(raw, out);
      return CheckShrink(out);
    case Command::kAudit:
      ReadAudit(raw, out);
      break;
    case Command::kNew:
      CheckNew(out);
      break;
    case Command::kCompare:
      ReadCompare(raw, out);
      break;
    case Command::kPlot:
      CheckPlot(*out);
      break;
    case Command::kList:
      CheckWord("list", ListWords(), raw, out);
      break;
    case Command::kDiff:
      ReadSeeds(raw, out);
      ReadRules(raw, out);
      break;
    case Command::kExplain:
      CheckRun(raw, out);
      CheckExplain(raw, out);
      break;
    case Command::kSchema:
      CheckWord("schema", SchemaWords(), raw, out);
      break;
    case Command::kCheck:
      out->check_format = ReadCheckFormat(raw);
      break;
    case Command::kMerge:
    case Command::kReplay:
    case Command::kReplayNode:
    case Command::kPrint:
      break;
  }
}

// Returns the command line as one would type it into a shell.
std::string TypedText(int argc, const char* const* argv) {
  std::string out = "gossamer-sim";
  for (const std::string& word : WithoutPasswords({argv + 1, argv + argc})) {
    out += " " + sim::ShellWord(word);
  }
  return out;
}

// Returns what `completion` and `man` print.
std::string GeneratedText(const CLI::App& app, const Raw& raw) {
  if (app.got_subcommand("man")) return ManPage(app);
  OneOf("completion", raw.word, CompletionShells());
  return CompletionScript(app, raw.word);
}

}  // namespace

sim::RunOptions OptionsFor(const Arguments& arguments, const sim::Scenario& scenario,
                           uint64_t seed) {
  sim::RunOptions options;
  options.seed = seed;
  options.transport = arguments.simulation.transport;
  options.rules = arguments.simulation.rules;
  options.bugs = arguments.simulation.bugs;
  if (arguments.simulation.cpu) {
    options.cpu = scenario.cpu;
    options.cpu->preset = *arguments.simulation.cpu;
  }
  arguments.programs().AddTo(&options);
  options.stop_at = arguments.simulation.stop_at;
  options.max_events = arguments.simulation.max_events;
  return options;
}

const std::vector<std::string_view>& ListWords() {
  static const std::vector<std::string_view> kWords = {
      "rules",        "bugs",   "faults",  "actions", "targets",
      "expectations", "events", "metrics", "figures", "states",
      "invariants",   "starts", "options", "cpus",    "reference"};
  return kWords;
}

const std::vector<std::string_view>& SchemaWords() {
  static const std::vector<std::string_view> kWords = {"scenario", "report", "events", "real",
                                                       "sweep"};
  return kWords;
}

std::vector<std::string_view> TypeWords() {
  std::vector<std::string_view> words = sim::EventWords();
  const std::vector<std::string_view> packets = sim::PacketWords();
  words.insert(words.end(), packets.begin(), packets.end());
  return words;
}

std::optional<Arguments> ReadArguments(int argc, const char* const* argv, ExitCode* exit_code) {
  std::vector<const char*> words(argv, argv + argc);
  // `help run` means `run --help`.
  if (argc > 1 && std::string_view(argv[1]) == "help") {
    words.erase(words.begin() + 1);
    words.push_back("--help");
    argv = words.data();
  }
  Arguments out;
  Raw raw;
  CLI::App app("Simulates outages of Valkey and Redis clusters, and reports what they cost",
               "gossamer-sim");
  AddCommands(&app, &raw, &out);
  AddBinaryOptions(&app, &out.binary);
  AddAppOptions(&app, &out.app);
  SetHelp(&app, HelpInColor(argc, argv));
  *exit_code = ExitCode::kUsage;
  std::string help = "gossamer-sim";
  try {
    const CLI::App& command = CheckWords(app, argc, argv);
    if (&command != &app) help += " " + command.get_name();
    app.parse(argc, const_cast<char**>(argv));
    out.command = CommandOf(app);
    out.typed = TypedText(argc, argv);
    if (out.command == Command::kPrint) out.text = GeneratedText(app, raw);
    Check(raw, &out);
    ReadApplications(&out);
    ReadBinaries(&out);
    return out;
  } catch (const CLI::Success& success) {
    app.exit(success);
    *exit_code = ExitCode::kPass;
  } catch (const CLI::ParseError& error) {
    std::string what = help == "gossamer-sim" ? "a command is required" : error.what();
    if (const size_t type = what.find(" TEXT "); type != std::string::npos) {
      what.replace(type, 6, " value ");
    }
    // CLI11 repeats the arguments that it did not expect.
    const std::vector<std::string> typed(argv, argv + argc);
    const std::vector<std::string> safe = WithoutPasswords(typed);
    for (size_t i = 0; i < typed.size(); ++i) {
      if (typed[i] != safe[i]) absl::StrReplaceAll({{typed[i], safe[i]}}, &what);
    }
    std::fprintf(stderr, "gossamer-sim: %s; see %s --help\n", what.c_str(), help.c_str());
  } catch (const UsageError& error) {
    std::fprintf(stderr, "gossamer-sim: %s\n", error.text().c_str());
  }
  return std::nullopt;
}

}  // namespace gossamer::tool
