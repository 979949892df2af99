#include "tools/gossamer_sim/cli/audit_arguments.h"

#include <algorithm>
#include <string_view>

#include "CLI/App.hpp"
#include "CLI/Config.hpp"
#include "CLI/Formatter.hpp"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/check/health/observe/managed_service.h"
#include "sim/scenario/types/client_library.h"
#include "sim/scenario/types/units.h"
#include "tools/gossamer_sim/cli/arguments.h"
#include "tools/gossamer_sim/cli/command_line.h"

namespace gossamer::tool {
namespace {

Duration ReadAuditTime(const std::string& option, const std::string& text, Duration least,
                       Duration most) {
  const sim::Parsed<Duration> parsed = sim::ParseDuration(text);
  if (parsed.ok() && parsed.value() >= least && parsed.value() <= most) return parsed.value();
  throw UsageError(option + ": expected a duration from " + sim::FormatDuration(least) + " to " +
                   sim::FormatDuration(most) + " with its unit, such as 3s, not " + Quoted(text));
}

uint64_t ReadSeedCount(const std::string& text) {
  constexpr uint64_t kMostSeeds = 1000;
  const sim::Parsed<uint64_t> count = sim::ParseUnsigned(text);
  if (count.ok() && count.value() >= 1 && count.value() <= kMostSeeds) return count.value();
  throw UsageError("--seed-count: expected a number from 1 to 1000, not " + Quoted(text));
}

sim::audit::GivenFacts ReadGivenFacts(const AuditArguments::Typed& typed) {
  using enum sim::audit::Persistence;
  sim::audit::GivenFacts given;
  if (typed.persistence) {
    constexpr sim::audit::Persistence kKinds[] = {kAppendOnly, kSnapshots, kNone, kAppendOnly,
                                                  kNone};
    given.persistence =
        kKinds[OneOf("--persistence", *typed.persistence, {"aof", "rdb", "none", "yes", "no"})];
  }
  if (typed.min_replicas) {
    given.min_replicas_to_write =
        OneOf("--min-replicas-to-write", *typed.min_replicas, {"0", "1", "2", "3", "4", "5"});
  }
  if (typed.service) {
    std::vector<std::string_view> services = {"none"};
    for (const auto& service : sim::audit::ManagedServices()) services.push_back(service.option);
    given.service = services[OneOf("--service", *typed.service, services)];
  }
  return given;
}

}  // namespace

void AddAudit(CLI::App* app, Raw* raw, Arguments* out) {
  CLI::App* command = app->add_subcommand(
      "audit", "Find what is wrong with your cluster, what would hurt it, and what to change");
  AddClusterOptions(command, &out->audit.cluster);
  AuditArguments::Typed& typed = out->audit.typed;
  const auto given = [&](const char* name, auto& value, const char* about) {
    command->add_option(name, value, about)->group("The cluster");
  };
  given("--persistence", typed.persistence,
        "Append-only files, RDB snapshots or neither; default: as read, or rdb");
  given("--min-replicas-to-write", typed.min_replicas,
        "The nodes' min-replicas-to-write; default: as read, or 0");
  given("--service", typed.service,
        "A managed service: elasticache, memorydb, azure, memorystore or none; default: as "
        "recognized");
  const auto simulated = [&](const char* name, auto& value, const char* about) {
    return command->add_option(name, value, about)->group("What is simulated");
  };
  simulated("--depth", typed.depth, "1, or 2 to lose pairs of nodes, hosts and zones too");
  simulated("--library", typed.library, "Report what this client library sees, such as jedis-5");
  simulated("--tolerate-pause", typed.tolerate_pause,
            "Find the lowest node timeout at which pauses of this length cause no failover");
  simulated("--skip", typed.skip, "Leave out nodes, hosts, zones, restarts, settings or durability")
      ->allow_extra_args(false);
  simulated("--fault", typed.fault,
            "How nodes are lost: kill (connections are refused) or host-loss (no reply); default: "
            "host-loss, but kill for a node on a known host");
  simulated("--seed-count", typed.seeds, "Runs per loss; default: up to 10, by the cluster's size");
  simulated("--jobs", raw->jobs, "Number of parallel runs; default: all cores");
  command
      ->add_flag("--no-simulation", typed.no_simulation,
                 "Check only the current health and the placement")
      ->group("What is simulated");
  command
      ->add_option("--fail-on", typed.fail_on,
                   "Lowest risk level that causes exit code 1: critical, warning or never")
      ->group("Exit code");
  command->add_option("--max-outage", typed.max_outage, "Treat longer outages as critical")
      ->group("Exit code");
  command->add_flag("-v,--verbose", out->reports.verbose, "Print every finding, case and step")
      ->group("Output");
  command->add_flag("--json", out->reports.json, "Print JSON instead of text")->group("Output");
  command->add_option("--html", out->reports.html, "Write a self-contained page")->group("Output");
  command->add_option("--markdown", out->reports.markdown, "Write Markdown")->group("Output");
  command
      ->add_option("--scenarios", out->audit.scenarios,
                   "Write each finding into this directory as finding-RANK.yaml")
      ->group("Output");
}

void CheckAudit(Arguments* arguments) {
  AuditArguments& audit = arguments->audit;
  CheckCluster(&audit.cluster);
  if (!audit.cluster.given()) {
    throw UsageError(
        "audit needs a cluster: the HOST:PORT of any node, or a file with its CLUSTER NODES reply");
  }
  const AuditArguments::Typed& typed = audit.typed;
  sim::audit::Options& options = audit.options;
  audit.given = ReadGivenFacts(typed);
  options.simulate = !typed.no_simulation;
  if (!options.simulate &&
      (typed.library || typed.seeds || typed.fault || typed.tolerate_pause || typed.max_outage)) {
    throw UsageError(
        "--no-simulation cannot be combined with --library, --seed-count, --fault, "
        "--tolerate-pause or --max-outage");
  }
  options.depth = 1 + OneOf("--depth", typed.depth, {"1", "2"});
  if (typed.library) {
    if (std::ranges::count(sim::LibraryWords(), *typed.library) == 0) {
      throw UsageError("--library: unknown value " + Quoted(*typed.library) + "; expected " +
                       sim::UnknownLibraryHelp());
    }
    options.library = *typed.library;
  }
  if (typed.seeds) options.seeds = ReadSeedCount(*typed.seeds);
  const std::vector<std::string_view> topics = {"nodes",    "hosts",    "zones",
                                                "restarts", "settings", "durability"};
  for (const std::string& list : typed.skip) {
    for (const std::string_view word : SplitWords(list, ", ")) {
      options.skipped.insert(
          static_cast<sim::audit::Topic>(OneOf("--skip", std::string(word), topics)));
    }
  }
  // The comparison of replication modes yields no findings.
  const size_t skipped =
      options.skipped.size() - options.skipped.count(sim::audit::Topic::kDurability);
  if (skipped == topics.size() - 1) throw UsageError("--skip leaves nothing to audit");
  if (typed.fault) {
    const bool kill = OneOf("--fault", *typed.fault, {"kill", "host-loss"}) == 0;
    options.fault = kill ? sim::FaultKind::kKill : sim::FaultKind::kHostLoss;
  }
  if (typed.tolerate_pause) {
    options.tolerate_pause =
        ReadAuditTime("--tolerate-pause", *typed.tolerate_pause, Millis(200), Seconds(600));
  }
  if (typed.max_outage) {
    options.max_outage =
        ReadAuditTime("--max-outage", *typed.max_outage, Millis(1), Seconds(86'400));
  }
  constexpr std::optional<sim::audit::Risk> kThresholds[] = {
      sim::audit::Risk::kCritical, sim::audit::Risk::kWarning, std::nullopt};
  audit.fail_on = kThresholds[OneOf("--fail-on", typed.fail_on, {"critical", "warning", "never"})];
}

}  // namespace gossamer::tool
