#include "tools/gossamer_sim/cli/help.h"

#include <unistd.h>

#include <algorithm>
#include <memory>
#include <span>
#include <utility>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/text/paint.h"
#include "sim/text/text_format.h"
#include "tools/gossamer_sim/cli/completion.h"
#include "tools/gossamer_sim/run/progress.h"

namespace gossamer::tool {
namespace {

constexpr size_t kNameColumns = 28;
constexpr size_t kMostWordsShown = 4;
constexpr size_t kFirstExamples = 3;
constexpr const char* kEverywhere = "Everywhere";

struct CommandGroup {
  std::string_view title;
  std::string_view commands;
};
// A test requires every command to be in one of the two tables.
constexpr CommandGroup kFirstCommands[] = {{"Simulate an outage", "new run explain"},
                                           {"Improve a cluster", "audit compare sweep"},
                                           {"Find bugs in a server or a client", "fuzz"}};
constexpr CommandGroup kFurtherCommands[] = {
    {"Write scenarios", "check list schema"},
    {"Work with results", "plot merge shrink replay diff replay-node"},
    {"Set up a shell", "completion man"},
    {"Develop Gossamer", "digests fidelity"}};

// The options that --help describes. A command that is not listed has few, and all are described.
constexpr std::pair<std::string_view, std::string_view> kCommonOptions[] = {
    {"audit", "--server-version --zones --user --askpass --tls --html"},
    {"compare", "--rules --config --seeds --jobs --html"},
    {"explain", "--node --at --seed --rules"},
    {"fuzz", "--budget --rules --binary --app --fail-fast --findings"},
    {"new", "--lose --out --server-version --zones --shards --user --askpass --tls"},
    {"plot", "--out --x --y --as --series"},
    {"run", "--html --seeds --rules --app --binary --json"},
    {"shrink", "--seed --rules --binary --out"},
    {"sweep", "--seeds --cell --figure --out --html"}};

// --help shows the first kFirstExamples lines of each.
struct Examples {
  std::string_view command;
  std::string_view lines;
};
constexpr Examples kExamples[] = {
    {"gossamer-sim", R"(  gossamer-sim new 10.0.0.1:6379 --out outage.yaml
  gossamer-sim run outage.yaml --html report.html
  gossamer-sim audit 10.0.0.1:6379
  gossamer-sim run outage.yaml --seeds 1..20
  gossamer-sim explain outage.yaml --seed 7 --node 1
  gossamer-sim check outage.yaml
  gossamer-sim list faults
)"},
    {"audit", R"(  gossamer-sim audit 10.0.0.1:6379 --html audit.html
  gossamer-sim audit 10.0.0.1:6379 --user ops --askpass --tls
  gossamer-sim audit nodes.txt --server-version valkey-8.1 --zones a=10.1.*,b=10.2.*,c=10.3.*
  kubectl get pods,nodes -o json > pods.json
  gossamer-sim audit nodes.txt --kubernetes pods.json --library jedis-5 --tolerate-pause 3s
  gossamer-sim audit 10.0.0.1:6379 --quiet --max-outage 30s --skip restarts --json > audit.json
)"},
    {"run", R"(  gossamer-sim run scenarios/quickstart.yaml --html report.html
  gossamer-sim run scenarios/quickstart.yaml --seeds 1..20 --rules valkey-9.1
  gossamer-sim run scenarios/apps/host_loss.yaml --app '/usr/bin/python3 scenarios/apps/worker.py'
  gossamer-sim run scenarios/storm/ten_percent_2000.yaml --seeds 1..20 --jobs 2 --json > storm.json
  gossamer-sim run scenarios/quickstart.yaml --seed 0x2a --events - --quiet | grep fail-set
  gossamer-sim run scenarios/quickstart.yaml --rules valkey-8.0 --cpu redis-7
  gossamer-sim run scenarios/quickstart.yaml --bugs no-fail-broadcast
  gossamer-sim run scenarios/quickstart.yaml --real redis-server --settle 10s
  gossamer-sim run scenarios/quickstart.yaml --perfetto r.pftrace --pcap r.pcapng --node-log logs
  gossamer-sim run scenarios/*/*.yaml --junit results.xml --annotations github
  gossamer-sim run scenarios/quickstart.yaml --seeds 1..50 --save-baseline base.jsonl
  gossamer-sim run scenarios/quickstart.yaml --seeds 1..50 --baseline base.jsonl
)"},
    {"new", R"(  gossamer-sim new 10.0.0.7:6379 --out primary.yaml
  gossamer-sim new nodes.txt --server-version redis-7.0.15 --lose host=10.0.0.7 --out host.yaml
  gossamer-sim new --shards 30 --replicas 1 --lose 10% --out storm.yaml
  redis-cli cluster nodes > nodes.txt
  gossamer-sim new nodes.txt --lose zone=a --zones a=10.1.0.0/16,b=10.2.0.0/16 --out zone_a.yaml
  gossamer-sim new 10.0.0.7:6379 --kubernetes pods.json --lose host=worker-2
  gossamer-sim new --from-inputs node.log --out incident.yaml
)"},
    {"check", R"(  gossamer-sim check my-scenario.yaml
  gossamer-sim check scenarios/*/*.yaml --format github
)"},
    {"list", R"(  gossamer-sim list faults
  gossamer-sim list metrics
)"},
    {"schema", R"(  gossamer-sim schema scenario > scenario.schema.json
)"},
    {"completion", R"(  bash: source <(gossamer-sim completion bash)
  zsh:  gossamer-sim completion zsh > a directory of $fpath/_gossamer-sim
  fish: gossamer-sim completion fish > ~/.config/fish/completions/gossamer-sim.fish
)"},
    {"man", R"(  gossamer-sim man | man -l -
)"},
    {"digests",
     R"(  gossamer-sim digests --check scenarios/digests.txt --transport wire --max-nodes 300
)"},
    {"replay",
     R"(  gossamer-sim run scenarios/quickstart.yaml --record run.rec && gossamer-sim replay run.rec
)"},
    {"replay-node", R"(  gossamer-server --port 7004 --gossamer-record-inputs node.log
  gossamer-sim replay-node node.log --events
)"},
    {"diff", R"(  gossamer-sim diff monday.rec tuesday.rec
  gossamer-sim diff run.rec scenarios/quickstart.yaml --seed 1
)"},
    {"fidelity", R"(  gossamer-sim fidelity --jobs 2
  gossamer-sim fidelity --rows valkey-30-5000 --runs 200
)"},
    {"sweep", R"(  gossamer-sim sweep study.yaml --seeds 1..30 --html study.html
  gossamer-sim sweep study.yaml --cell victims=100 --until "covered 5" --figure covered
  gossamer-sim sweep study.yaml --report --figure pfail_to_covered --figure false_fails
)"},
    {"compare", R"(  gossamer-sim compare scenarios/quickstart.yaml --rules valkey-8.0 valkey-9.1
  gossamer-sim compare scenarios/quickstart.yaml --rules valkey-9.1 gossamer --html compare.html
  gossamer-sim compare before.yaml after.yaml --seeds 1..100 --jobs 2 --json difference.json
  gossamer-sim compare results.jsonl --cell-a knob=default --cell-b knob=ring --figure promoted
  gossamer-sim compare before.jsonl after.jsonl
)"},
    {"plot",
     R"(  gossamer-sim plot results.jsonl --out plot.svg --x bytes_per_s_node --y covered --panel size
  gossamer-sim plot results.jsonl --out curve.svg --as lines --x victims --y pfail_to_covered
)"},
    {"fuzz", R"(  gossamer-sim fuzz --binary valkey-server --budget 10m
  gossamer-sim fuzz --app '/usr/bin/python3 worker.py' --fail-fast
  gossamer-sim fuzz --budget 8h --rules valkey-9.1 --out night.jsonl
  gossamer-sim fuzz --bugs vote-twice --fail-fast
  gossamer-sim fuzz --budget 8h --shard 3/100    # on the third of 100 machines
)"},
    {"shrink", R"(  gossamer-sim shrink findings/vote_once_102.yaml
)"},
    {"merge", R"(  gossamer-sim sweep study.yaml --shard 1/2 --out 1.jsonl    # on one machine
  gossamer-sim sweep study.yaml --shard 2/2 --out 2.jsonl    # on the other one
  gossamer-sim merge 1.jsonl 2.jsonl --out study.sweep.jsonl
)"},
    {"explain", R"(  gossamer-sim explain scenarios/quickstart.yaml --node 1
  gossamer-sim explain scenarios/quickstart.yaml --seed 7 --node 4 --at 85s
)"},
};

constexpr std::pair<std::string_view, std::string_view> kValueNames[] = {
    {"--seed", "SEED"},
    {"--seeds", "A..B"},
    {"--jobs", "N"},
    {"--threads", "N"},
    {"--rules", "RULES"},
    {"--against", "BASE"},
    {"--diff", "FILE"},
    {"--server-version", "VERSION"},
    {"--bugs", "BUG,..."},
    {"--cpu", "PRESET"},
    {"--cell", "AXIS=LABEL,..."},
    {"--figure", "FIGURE"},
    {"--until", "'FIGURE PERCENT'"},
    {"--min-seeds", "N"},
    {"--shard", "I/N"},
    {"--block", "N"},
    {"--budget", "TIME"},
    {"--nodes", "A..B"},
    {"--topology", "KIND"},
    {"--stop-at", "TIME"},
    {"--max-events", "N"},
    {"--node-log", "DIRECTORY"},
    {"--findings", "DIRECTORY"},
    {"--failures", "DIRECTORY"},
    {"--only-nodes", "NODES"},
    {"--only-types", "TYPE,..."},
    {"--window", "A..B"},
    {"--max-worse", "FIGURE=SHARE"},
    {"--node", "NODE"},
    {"--at", "TIME"},
    {"--runs", "N"},
    {"--settle", "TIME"},
    {"--simulated-seeds", "N"},
    {"--real-dir", "DIRECTORY"},
    {"--real", "PROGRAM,..."},
    {"--binary", "PROGRAM,..."},
    {"--app", "COMMAND"},
    {"--app-env", "NAME=VALUE"},
    {"--app-settings", "MAP"},
    {"--gdb", "NODE@TIME"},
    {"--rows", "TEXT"},
    {"--config", "NAME=VALUE"},
    {"--cell-a", "AXIS=LABEL,..."},
    {"--cell-b", "AXIS=LABEL,..."},
    {"--where", "AXIS=LABEL,..."},
    {"--x", "FIGURE"},
    {"--y", "FIGURE"},
    {"--panel", "AXIS"},
    {"--series", "AXIS"},
    {"--min-nodes", "N"},
    {"--max-nodes", "N"},
    {"--min-seed", "N"},
    {"--max-seed", "N"},
    {"--depth", "1|2"},
    {"--library", "LIBRARY"},
    {"--tolerate-pause", "TIME"},
    {"--skip", "TOPIC,..."},
    {"--fault", "kill|host-loss"},
    {"--seed-count", "N"},
    {"--fail-on", "RISK"},
    {"--max-outage", "TIME"},
    {"--scenarios", "DIRECTORY"},
    {"--lose", "WHAT"},
    {"--zones", "ZONE=WHO,..."},
    {"--hosts", "HOST=WHO,..."},
    {"--uri", "URI"},
    {"--user", "USER"},
    {"--pass", "PASSWORD"},
    {"--cacertdir", "DIRECTORY"},
    {"--sni", "NAME"},
    {"--data-size", "SIZE"},
    {"--write-rate", "RATE"},
    {"--persistence", "aof|rdb|none"},
    {"--service", "NAME"},
    {"--node-timeout", "TIME"},
    {"--shards", "N"},
    {"--replicas", "N"},
    {"--min-replicas-to-write", "N"},
    {"--annotations", "github|none"}};

constexpr std::string_view kFileOptions[] = {
    "--baseline",   "--cacert",      "--cert",    "--check",        "--config-file", "--csv",
    "--events",     "--from-inputs", "--html",    "--json",         "--junit",       "--key",
    "--kubernetes", "--markdown",    "--out",     "--pcap",         "--perfetto",    "--points",
    "--prometheus", "--record",      "--samples", "--save-baseline"};

std::vector<std::string> Spellings(const CLI::Option& option) {
  std::vector<std::string> out;
  for (const std::string& name : option.get_snames()) out.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) out.push_back("--" + name);
  return out;
}

std::string Names(const CLI::App& command, const CLI::Option& option) {
  if (option.get_positional()) return option.get_name(true);
  const std::string out = Joined(Spellings(option));
  const std::string value = ValueName(command, option);
  return value.empty() ? out : out + " " + value;
}

// Returns name and text in two columns. A long name has a line of its own.
std::string Row(const std::string& name, const std::string& text) {
  std::string lines = sim::Wrap(text, kNameColumns, 0);
  const std::string left = "  " + name;
  if (left.size() + 2 > kNameColumns) return left + "\n" + lines;
  return lines.replace(0, left.size(), left);
}

std::string OptionRow(const CLI::App& command, const CLI::Option& option) {
  const bool must = option.get_required() && !option.get_positional();
  return Row(Names(command, option), option.get_description() + (must ? " (required)" : ""));
}

// Returns the positionals of a command, and then the options that most of its users need.
std::vector<const CLI::Option*> CommonOptions(const CLI::App& command) {
  const auto* listed = std::ranges::find_if(
      kCommonOptions, [&](const auto& entry) { return entry.first == command.get_name(); });
  const bool all = listed == std::end(kCommonOptions);
  std::vector<const CLI::Option*> out = command.get_options([&](const CLI::Option* option) {
    return option->get_positional() || (all && option->get_group() != kEverywhere);
  });
  if (all) return out;
  for (const std::string_view name : SplitWords(listed->second)) {
    out.push_back(command.get_option(std::string(name)));
  }
  return out;
}

std::string FirstExamples(std::string_view command) {
  std::vector<std::string_view> lines = SplitWords(ExamplesOf(command), "\n");
  lines.resize(std::min(lines.size(), kFirstExamples));
  return Joined(lines, "\n") + "\n";
}

class HelpFormatter : public CLI::FormatterBase {
 public:
  explicit HelpFormatter(bool color) : paint_(color) {}

  std::string make_help(const CLI::App* app, std::string /*name*/,
                        CLI::AppFormatMode mode) const override {
    const std::string head = app->get_description() + ".\n\n" + Usage(*app);
    if (mode == CLI::AppFormatMode::All) return head + Everything(*app);
    return head + (app->get_parent() == nullptr ? FirstOfProgram(*app) : FirstOfCommand(*app));
  }

 private:
  std::string Title(std::string_view text) const { return paint_(sim::Tone::kTitle, text); }

  std::string Section(std::string_view title, std::string_view lines) const {
    return lines.empty() ? "" : "\n" + Title(std::string(title) + ":") + "\n" + std::string(lines);
  }

  std::string FirstOfProgram(const CLI::App& app) const {
    return Commands(app, kFirstCommands) + Section("Examples", FirstExamples(app.get_name())) +
           "\n" + Title("More:") +
           " gossamer-sim COMMAND --help, --version, or --help-all for the other commands\n";
  }

  // Every option is at least named, because scripts search this text to learn what is supported.
  std::string FirstOfCommand(const CLI::App& command) const {
    const std::vector<const CLI::Option*> common = CommonOptions(command);
    std::string rows;
    for (const CLI::Option* option : common) rows += OptionRow(command, *option);
    std::vector<std::string> others;
    for (const CLI::Option* option : OptionsOf(command)) {
      if (!std::ranges::contains(common, option)) others.push_back(Joined(Spellings(*option), " "));
    }
    return Section("Examples", FirstExamples(command.get_name())) +
           Section("Common options", rows) +
           Section("Other options, which --help-all describes",
                   sim::Wrap(Joined(others, " "), 2, 0));
  }

  std::string Everything(const CLI::App& app) const {
    std::string out;
    if (app.get_parent() == nullptr) {
      out = Commands(app, kFirstCommands) + Commands(app, kFurtherCommands);
    }
    out += Section("Examples", ExamplesOf(app.get_name())) + Options(app);
    std::string codes;
    for (const ExitCodeInfo& code : ExitCodes()) {
      codes += Row(std::string(code.code), std::string(code.about));
    }
    return out + Section("Exit codes", codes) + "\n" + Title("More:") +
           " gossamer-sim man | man -l -\n";
  }

  std::string Usage(const CLI::App& app) const {
    std::string out = Title("Usage:") + " gossamer-sim";
    if (app.get_parent() == nullptr) return out + " COMMAND [OPTION]... [FILE]...\n";
    out += " " + app.get_name() + " [OPTION]...";
    for (const CLI::Option* option : app.get_options({})) {
      if (!option->get_positional()) continue;
      const std::string name =
          option->get_name(true) + (option->get_expected_max() > 2 ? "..." : "");
      out += option->get_required() ? " " + name : " [" + name + "]";
      if (option->get_expected_max() != 2) continue;
      out += option->get_expected_min() == 2 ? " " + name : " [" + name + "]";
    }
    return out + "\n";
  }

  std::string Commands(const CLI::App& app, std::span<const CommandGroup> groups) const {
    std::string out;
    for (const CommandGroup& group : groups) {
      std::string rows;
      for (const std::string_view word : SplitWords(group.commands)) {
        const std::string name(word);
        rows += Row(name, app.get_subcommand(name)->get_description());
      }
      out += Section(group.title, rows);
    }
    return out;
  }

  std::string Options(const CLI::App& app) const {
    std::vector<std::string> groups;
    for (const CLI::Option* option : OptionsOf(app)) {
      const std::string group = GroupOf(*option);
      if (std::find(groups.begin(), groups.end(), group) == groups.end()) groups.push_back(group);
    }
    std::string out;
    for (const std::string& group : groups) {
      std::string rows;
      for (const CLI::Option* option : OptionsOf(app)) {
        if (GroupOf(*option) == group) rows += OptionRow(app, *option);
      }
      out += Section(group, rows);
    }
    return out;
  }

  static std::string GroupOf(const CLI::Option& option) {
    return option.get_positional() ? "Arguments" : option.get_group();
  }

  sim::Paint paint_;
};

}  // namespace

bool HelpInColor(int argc, const char* const* argv) {
  ColorMode mode = ColorMode::kAuto;
  for (int i = 1; i < argc; ++i) {
    const std::string_view word = argv[i];
    const std::string_view next = i + 1 < argc ? argv[i + 1] : "";
    if (word == "--color=always" || (word == "--color" && next == "always")) {
      mode = ColorMode::kAlways;
    }
    if (word == "--color=never" || (word == "--color" && next == "never")) mode = ColorMode::kNever;
  }
  return WantsColor(mode, STDOUT_FILENO);
}

void SetHelp(CLI::App* app, bool color) {
  const auto formatter = std::make_shared<HelpFormatter>(color);
  std::vector<CLI::App*> all = app->get_subcommands({});
  all.push_back(app);
  for (CLI::App* each : all) {
    each->formatter(formatter);
    each->get_help_ptr()->group(kEverywhere)->description("Print what is needed most often");
    each->set_help_all_flag("--help-all", "Print the complete help")->group(kEverywhere);
  }
}

std::vector<const CLI::Option*> OptionsOf(const CLI::App& command) {
  std::vector<const CLI::Option*> out;
  const auto add = [&](const CLI::App& app, auto wanted) {
    for (const CLI::Option* option : app.get_options({})) {
      if (wanted(*option)) out.push_back(option);
    }
  };
  const auto is_help = [](const CLI::Option& o) { return o.get_name().starts_with("--help"); };
  add(command, [](const CLI::Option& o) { return o.get_positional(); });
  add(command, [&](const CLI::Option& o) { return !o.get_positional() && !is_help(o); });
  add(command, is_help);
  if (command.get_parent() == nullptr) return out;
  add(*command.get_parent(),
      [&](const CLI::Option& o) { return !is_help(o) && o.get_name() != "--version"; });
  return out;
}

std::string ValueName(const CLI::App& command, const CLI::Option& option) {
  if (option.get_expected_max() == 0) return "";
  const std::vector<std::string_view> words = ValueWords(command.get_name(), option);
  if (!words.empty() && words.size() <= kMostWordsShown) {
    std::string out;
    for (const std::string_view word : words) out += (out.empty() ? "" : "|") + std::string(word);
    return out;
  }
  const std::string name = option.get_name();
  for (const auto& [known, value] : kValueNames) {
    if (known == name) return std::string(value);
  }
  // A test rejects VALUE, so that every new option gets a name in one of the tables.
  return std::ranges::count(kFileOptions, name) > 0 ? "FILE" : "VALUE";
}

std::string_view ExamplesOf(std::string_view command) {
  for (const Examples& examples : kExamples) {
    if (examples.command == command) return examples.lines;
  }
  return "";
}

const std::vector<ExitCodeInfo>& ExitCodes() {
  static const std::vector<ExitCodeInfo> kCodes = {
      {"0", "Pass."},
      {"1", "A finding: an expectation failed or an invariant was broken."},
      {"2", "Invalid command line or scenario."},
      {"3", "Inconclusive: the run ended before everything was decided."},
      {"4", "Not deterministic: the same scenario and seed gave a different digest."},
      {"5", "Environment error: a file cannot be read or written, or memory ran out."},
      {"70", "Internal error in the simulator."},
      {"130", "Interrupted; partial results were printed."}};
  return kCodes;
}

}  // namespace gossamer::tool
