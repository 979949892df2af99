#include "tools/gossamer_sim/cli/fuzz_arguments.h"

#include <utility>

#include "CLI/App.hpp"
#include "CLI/Config.hpp"
#include "CLI/Formatter.hpp"
#include "sim/scenario/types/releases.h"
#include "sim/scenario/types/units.h"
#include "tools/gossamer_sim/cli/arguments.h"
#include "tools/gossamer_sim/cli/command_line.h"

namespace gossamer::tool {
namespace {

constexpr int64_t kFewestNodes = 3;
constexpr int64_t kMostNodes = 1000;
constexpr int64_t kMostBlockSeeds = 100'000;  // their schedules are kept in memory

void ReadNodes(FuzzArguments* fuzz) {
  const size_t dots = fuzz->nodes_text.find("..");
  const sim::Parsed<int64_t> least = sim::ParseInteger(fuzz->nodes_text.substr(0, dots));
  const sim::Parsed<int64_t> most =
      dots == std::string::npos ? least : sim::ParseInteger(fuzz->nodes_text.substr(dots + 2));
  if (!least.ok() || !most.ok() || least.value() < kFewestNodes || most.value() > kMostNodes ||
      least.value() > most.value()) {
    throw UsageError("--nodes: " + sim::Quoted(fuzz->nodes_text) + " is no size, expected " +
                     std::to_string(kFewestNodes) + " to " + std::to_string(kMostNodes) +
                     " nodes, such as 6 or 3..50");
  }
  fuzz->min_nodes = least.value();
  fuzz->max_nodes = most.value();
}

void ReadAgainst(Arguments* arguments) {
  std::string& against = arguments->fuzz.against;
  if (against.empty()) return;
  const bool names_program = against.find('/') != std::string::npos ||
                             against.find("-server") != std::string::npos ||
                             !sim::ParseRules(against).ok();
  if (names_program && !arguments->binary.texts.empty()) {
    arguments->binary.base_text = std::exchange(against, {});
  } else {
    against = ReadRuleSet("--against", against);
  }
}

// An unset variable in a CI script must not turn the comparison off.
std::string RefuseEmptyBase(const std::string& base) {
  return base.empty() ? "is empty, expected a program or a rule set" : "";
}

// A comparison of rules draws its own kind of runs.
void RefuseProfiles(const FuzzArguments& fuzz) {
  const std::pair<const char*, bool> options[] = {
      {"--data", fuzz.data_only}, {"--sync", fuzz.sync_only}, {"--errors", fuzz.errors_only}};
  for (const auto& [name, given] : options) {
    if (given)
      throw UsageError(std::string(name) + " excludes --against, unless that is a program");
  }
}

void AddShrink(CLI::App* app, Raw* raw, Arguments* out) {
  FuzzArguments* fuzz = &out->fuzz;
  CLI::App* shrink = app->add_subcommand(
      "shrink", "Reduce a failing scenario to a minimal one that fails the same way");
  shrink->add_option("FILE", out->files, "A scenario that fails")->required()->expected(1);
  shrink->add_option("--seed", raw->seed, "A number or 0xHEX; default: the scenario's own")
      ->group("What runs");
  shrink->add_option("--rules", raw->rules, "Protocol rules instead of the scenario's (list rules)")
      ->group("What runs");
  shrink
      ->add_option("--bugs", raw->bugs, "Bugs to inject in addition to the scenario's (list bugs)")
      ->group("What runs");
  shrink
      ->add_option("--against", fuzz->against,
                   "Keep only scenarios that pass under these rules, or on this program")
      ->check(RefuseEmptyBase)
      ->group("What runs");
  shrink->add_option("--jobs", raw->jobs, "Number of parallel runs; default: all cores")
      ->group("What runs");
  shrink->add_option("--out", fuzz->shrunk, "The smaller scenario; default: NAME_small.yaml")
      ->group("Output");
}

void AddProfileOptions(CLI::App* command, FuzzArguments* fuzz) {
  command
      ->add_flag("--data", fuzz->data_only,
                 "Only runs with mixed clients, which test the data plane")
      ->group("What runs");
  command
      ->add_flag("--sync", fuzz->sync_only,
                 "Only runs with sync-replication, which must lose no acknowledged write")
      ->group("What runs");
  command
      ->add_flag("--protocol", fuzz->protocol_only,
                 "Only runs that test the cluster protocol, which are much faster")
      ->excludes("--data", "--sync")
      ->group("What runs");
  command
      ->add_option("--against", fuzz->against,
                   "A program: report only what --binary does and this base does not. Rules: run "
                   "incidents in "
                   "damaged clusters, and keep those that only these rules survive. 'model': keep "
                   "those in which "
                   "--binary and its model differ")
      ->check(RefuseEmptyBase)
      ->group("What runs");
  command
      ->add_option("--topology", fuzz->topology,
                   "Groups in place of clusters: sentinel, or standalone with a managed endpoint")
      ->check(CLI::IsMember({"sentinel", "standalone"}))
      ->excludes("--nodes")
      ->group("What runs");
  command
      ->add_flag("--procedures", fuzz->procedures_only,
                 "Only runs in which an operator follows the server's manual while faults occur")
      ->excludes("--protocol", "--against", "--rules")
      ->group("What runs");
  command
      ->add_flag("--errors", fuzz->errors_only,
                 "Only runs with disk errors or, with --binary, failing system calls")
      ->excludes("--procedures")
      ->group("What runs");
}

}  // namespace

void AddFuzz(CLI::App* app, Raw* raw, Arguments* out) {
  FuzzArguments* fuzz = &out->fuzz;
  CLI::App* command = app->add_subcommand(
      "fuzz", "Run random clusters and faults, and keep those that break an invariant");
  command->add_option("--budget", fuzz->budget_text, "Wall time, such as 10m; default: 1m")
      ->group("What runs");
  command->add_option("--seeds", raw->seeds, "Seed range; default: from 1 until time is up")
      ->group("What runs");
  command->add_option("--shard", raw->shard, "Run part I of N, to use many machines (see merge)")
      ->group("What runs");
  command
      ->add_option("--block", fuzz->block_text,
                   "Seeds that share coverage feedback and run on one machine; default: 16384")
      ->group("What runs");
  command->add_option("--jobs", raw->jobs, "Number of parallel runs; default: all cores")
      ->group("What runs");
  command
      ->add_option("--nodes", fuzz->nodes_text,
                   "Sizes of clusters; default: 3..50, or 3..12 with --binary or --app")
      ->group("What runs");
  command->add_option("--rules", raw->rules, "The rule set to test; default: gossamer")
      ->group("What runs");
  command->add_option("--bugs", raw->bugs, "Bugs to inject, to see whether they are found")
      ->group("What runs");
  command
      ->add_flag("--beyond", fuzz->beyond,
                 "Include faults that no cluster can survive, such as blank disks and flipped bits")
      ->group("What runs");
  AddProfileOptions(command, fuzz);
  command->add_flag("--fail-fast", out->fail_fast, "Stop at the first finding")->group("What runs");
  command->add_flag("-v,--verbose", out->reports.verbose, "Name the rare paths that no run reached")
      ->group("Output");
  command->add_option("--findings", fuzz->findings, "Directory for findings; default: findings")
      ->group("Output");
  command
      ->add_option("--out", fuzz->out,
                   "Results, a JSON line per block; stored blocks are not repeated")
      ->group("Output");
  AddShrink(app, raw, out);
}

void CheckFuzz(Arguments* arguments) {
  FuzzArguments* fuzz = &arguments->fuzz;
  if (fuzz->nodes_text.empty())
    fuzz->nodes_text =
        arguments->binary.texts.empty() && arguments->app.commands.empty() ? "3..50" : "3..12";
  ReadNodes(fuzz);
  if (fuzz->against != kAgainstModel) {
    ReadAgainst(arguments);
  } else if (arguments->binary.texts.empty()) {
    throw UsageError("--against model needs --binary");
  }
  if (!fuzz->against.empty()) RefuseProfiles(*fuzz);
  const std::string rules = arguments->simulation.rules.value_or("gossamer");
  if (fuzz->against == rules && arguments->simulation.bugs.empty() &&
      arguments->binary.texts.empty()) {
    throw UsageError("--against: " + rules +
                     " is also the rule set under test, expected another one");
  }
  if (!fuzz->budget_text.empty()) {
    const sim::Parsed<Duration> budget = sim::ParseDuration(fuzz->budget_text);
    if (!budget.ok()) {
      throw UsageError("--budget: " + budget.error().message + "; " + budget.error().help);
    }
    fuzz->budget = budget.value();
  }
  if (!fuzz->block_text.empty()) {
    const sim::Parsed<int64_t> block = sim::ParseInteger(fuzz->block_text);
    if (!block.ok() || block.value() < 1 || block.value() > kMostBlockSeeds) {
      throw UsageError("--block: expected 1 to " + std::to_string(kMostBlockSeeds) +
                       " seeds, not " + sim::Quoted(fuzz->block_text));
    }
    fuzz->block = static_cast<uint64_t>(block.value());
  }
  if (fuzz->out.empty() && arguments->shard) {
    fuzz->out = "fuzz." + FileWord(*arguments->shard) + ".jsonl";
  }
  if (arguments->simulation.seed_range) return;
  if (!fuzz->budget) fuzz->budget = Seconds(60);
  arguments->simulation.first_seed = 1;
  arguments->simulation.last_seed = UINT64_MAX;
}

void CheckShrink(Arguments* arguments) { ReadAgainst(arguments); }

}  // namespace gossamer::tool
