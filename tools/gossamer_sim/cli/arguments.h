// These functions read and check the command line of gossamer-sim. CLI11 stays inside
// command_line.h and its users.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_ARGUMENTS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_ARGUMENTS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/cluster/settings/bugs.h"
#include "sim/model/world.h"
#include "sim/sweep/shard.h"
#include "tools/gossamer_sim/cli/app_arguments.h"
#include "tools/gossamer_sim/cli/audit_arguments.h"
#include "tools/gossamer_sim/cli/binary_arguments.h"
#include "tools/gossamer_sim/cli/fuzz_arguments.h"
#include "tools/gossamer_sim/cli/new_arguments.h"
#include "tools/gossamer_sim/cli/real_arguments.h"
#include "tools/gossamer_sim/cli/study_arguments.h"
#include "tools/gossamer_sim/run/exit_code.h"
#include "tools/gossamer_sim/run/programs.h"
#include "tools/gossamer_sim/run/progress.h"

namespace gossamer::tool {

enum class Command {
  kRun,
  kCheck,
  kList,
  kSchema,
  kDigests,
  kReplay,
  kReplayNode,
  kDiff,
  kExplain,
  kFidelity,
  kFuzz,
  kShrink,
  kSweep,
  kCompare,
  kPlot,
  kMerge,
  kPrint,
  kNew,
  kAudit
};
enum class CheckFormat { kText, kJson, kGithub };

// How scenarios are run: of run, sweep, explain, digests and others.
struct SimulationArguments {
  std::optional<uint64_t> seed;  // unset: the scenario's
  bool random_seed = false;
  bool seed_range = false;  // --seeds: from first_seed to last_seed
  uint64_t first_seed = 0;
  uint64_t last_seed = 0;
  sim::Transport transport = sim::Transport::kTyped;
  std::optional<std::string> rules;
  std::vector<Bug> bugs;  // beside the scenario's
  std::optional<std::string> cpu;
  std::optional<Duration> stop_at;
  uint64_t max_events = 0;
  bool end_when_settled = false;
};

// What is written while a run goes on. Texts are paths; empty: none.
struct TraceArguments {
  std::string events;  // "-" for stdout
  std::string record;
  bool record_full = false;
  // These are for other programs.
  std::string perfetto;
  std::string pcap;
  std::string node_log;  // a directory
  // What events and these show. Empty: everything.
  std::string only_nodes;  // as ParseNodeList takes it
  std::vector<std::string> only_types;
  std::optional<std::pair<Duration, Duration>> window;
};

// What is said of finished runs. Texts are paths of reports besides the one on stdout; empty: none.
struct ReportArguments {
  bool json = false;
  bool digest_only = false;
  std::string junit;
  std::string markdown;
  std::string csv;
  std::string prometheus;
  std::string html;
  bool github_annotations = false;
  bool verbose = false;
  bool brief = false;
};

// The results of an earlier series: paths, empty: none.
struct BaselineArguments {
  std::string save;
  std::string file;
  std::vector<std::string> max_worse;  // limits as ParseWorseLimit takes them
};

struct SweepArguments {
  std::string file;                  // empty: <name>.sweep.jsonl
  std::vector<std::string> figures;  // of merge, too
  std::string until;
  uint64_t min_seeds = 5;
  bool end_when_covered = false;
  bool fresh = false;
  bool report_only = false;
  std::string failures;  // a directory; empty: none
};

struct ExplainArguments {
  std::string node;  // as ParseNodeList takes it
  std::optional<Duration> at;
};

struct DigestsArguments {
  std::string file;
  bool update = false;
  int64_t min_nodes = 0;
  int64_t max_nodes = INT64_MAX;
  uint64_t min_seed = 1;
  uint64_t max_seed = UINT64_MAX;
};

struct FidelityArguments {
  uint64_t runs = 1000;   // simulated, a row
  std::string only_rows;  // part of a row's name, empty: all
  std::string samples;    // path, empty: none
  bool saturated = false;
};

struct Arguments {
  Command command = Command::kRun;
  std::vector<std::string> files;  // of run, check, replay ...; for list and schema: the one word
  std::string text;                // completion, man: what to print
  std::string typed;               // the whole command line

  // Of several commands.
  uint64_t jobs = 1;
  std::optional<size_t> threads;  // within each run
  bool quiet = false;
  ProgressMode progress = ProgressMode::kAuto;
  ColorMode color = ColorMode::kAuto;
  std::vector<std::string> cells;  // run, explain: at most one; sweep
  std::string cell() const { return cells.empty() ? "" : cells.front(); }
  std::optional<Shard> shard;  // sweep, fuzz: the part that this machine runs
  SimulationArguments simulation;
  BinaryArguments binary;
  AppArguments app;
  // Only `compare` has a second side.
  Programs programs(size_t side = 0) const { return {binary.loaded.at(side), app.loaded.at(side)}; }
  TraceArguments trace;
  ReportArguments reports;

  // Of one command each, or two.
  bool fail_fast = false;  // run
  BaselineArguments baseline;
  RealArguments real;
  bool show_events = false;  // replay-node
  SweepArguments sweep;
  ExplainArguments explain;
  CheckFormat check_format = CheckFormat::kText;
  DigestsArguments digests;
  FidelityArguments fidelity;
  FuzzArguments fuzz;    // fuzz, shrink
  StudyArguments study;  // compare, plot
  NewArguments new_scenario;
  AuditArguments audit;
};

// Returns the options of a run of `scenario` that the command line asks for.
sim::RunOptions OptionsFor(const Arguments& arguments, const sim::Scenario& scenario,
                           uint64_t seed);

// Returns the words that `list` takes.
const std::vector<std::string_view>& ListWords();

// Returns the words that `schema` takes.
const std::vector<std::string_view>& SchemaWords();

// Returns the words that --only-types takes.
std::vector<std::string_view> TypeWords();

// Reads the command line. Returns nothing when there is nothing to do after it: --help and
// --version were printed to stdout, or an error to stderr; *exit_code says which.
std::optional<Arguments> ReadArguments(int argc, const char* const* argv, ExitCode* exit_code);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_ARGUMENTS_H_
