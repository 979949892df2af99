#include "sim/judge/guarantees.h"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "sim/scenario/expect/durable_promise.h"
#include "sim/scenario/expect/run_length.h"
#include "sim/scenario/types/directive_values.h"
#include "sim/scenario/types/node_options.h"

namespace gossamer::sim::judge {
namespace {

using Aof = Persistence::Aof;

// Any value of these can stall replication, a failover or a migration.
constexpr std::string_view kLimitingDirectives[] = {
    "buffer-limit",      "repl-timeout",      "load-delay",        "save-delay",
    "sync-delay",        "maxmemory-clients", "maxclients",        "sync-eligible",
    "min-sync-replicas", "rename-command",    "proto-max-bulk-len"};

// Configuration files often repeat the defaults, which limit nothing.
bool IsHarmless(const std::string& name, const std::string& value) {
  constexpr int64_t kValkeySyncDelaySeconds = 5;
  if (name == "repl-diskless-sync-delay")
    return ParseInteger(value).value_or(INT64_MAX) <= kValkeySyncDelaySeconds;
  return IsDefaultValue(name, value);
}

// Returns the server's directives and the commands of the timeline, in lower case and without those
// that set no limit.
std::string SettingsText(const Scenario& scenario) {
  std::string text;
  const auto add = [&text](const std::map<std::string, std::string>& directives) {
    for (const auto& [name, value] : directives) {
      if (!IsHarmless(name, value)) text.append(name).append(" ").append(value).append("\n");
    }
  };
  add(scenario.workload->server);
  for (const TimelineItem& item : scenario.timeline) {
    text.append(item.command).append("\n");
    add(item.server);
  }
  return absl::StrReplaceAll(Lower(text), {{"min-sync-replicas 0\n", "\n"},
                                           {"sync-witnesses 5\n", "\n"},
                                           {"sync-eligible yes\n", "\n"},
                                           {"repl-diskless-sync-delay 0\n", "\n"},
                                           {"maxmemory 0\n", "\n"}});
}

// A limit in gigabytes is out of reach of a small workload.
bool MayReachMemoryLimit(const Scenario& scenario) {
  const WorkloadSpec& spec = *scenario.workload;
  const bool small = spec.rate * spec.value_bytes < 100'000;
  const std::vector<std::string> lines = absl::StrSplit(SettingsText(scenario), '\n');
  return std::ranges::any_of(lines, [small](const std::string& line) {
    return line.find("maxmemory ") != std::string::npos && !(small && line.ends_with("gb"));
  });
}

// Returns every set of cluster options that some node has at some time.
std::vector<ClusterOptions> AllOptions(const Scenario& scenario) {
  std::vector<ClusterOptions> all = {OptionsOf(scenario.config)};
  const auto add = [&](std::map<std::string, std::string> config) {
    if (config.empty()) return;
    config.insert(scenario.config.begin(), scenario.config.end());
    all.push_back(OptionsOf(config));
  };
  for (const NodeOverride& entry : scenario.overrides) add(entry.config);
  for (const TimelineItem& item : scenario.timeline) add(item.config);
  return all;
}

Aof AofOf(std::string_view appendfsync) {
  if (appendfsync == "always") return Aof::kAlways;
  return appendfsync == "everysec" ? Aof::kEverySecond : Aof::kNoFsync;
}

void Weaken(std::string_view name, std::string_view value, Persistence* persistence) {
  Aof& aof = persistence->aof;
  if (name == "appendfsync") aof = std::min(aof, AofOf(value));
  if (name == "appendonly" && value == "no") aof = Aof::kOff;
  if (name == "no-appendfsync-on-rewrite" && value == "yes") persistence->skips_fsync = true;
  if (persistence->skips_fsync) aof = std::min(aof, Aof::kNoFsync);
  const bool no_save_points =
      name == "save" && value.find_first_of("123456789") == std::string_view::npos;
  if (no_save_points || value.find("nosave") != std::string_view::npos)
    persistence->saves_at_shutdown = false;
  if (name == "dir" || name == "dbfilename") *persistence = {};
}

Persistence ConfiguredPersistence(const WorkloadSpec& spec) {
  using enum WorkloadSpec::Persistence;
  const auto value = [&spec](const std::string& name, const char* preset) {
    return spec.server.contains(name) ? Lower(spec.server.at(name)) : preset;
  };
  const WorkloadSpec::Persistence preset = spec.persistence;
  const char* fsync = preset == kAofNo ? "no" : "everysec";
  if (preset == kAll || preset == kAofAlways) fsync = "always";
  Persistence persistence;
  if (value("appendonly", preset == kDumps || preset == kNone ? "no" : "yes") == "yes") {
    persistence.aof = AofOf(value("appendfsync", fsync));
  } else if (preset == kDumps || spec.server.contains("save")) {
    persistence.loads_snapshot = persistence.saves_at_shutdown = true;
  }
  for (const auto& [name, text] : spec.server) Weaken(name, Lower(text), &persistence);
  return persistence;
}

bool StartsBetween(const RunLog& log, uint32_t node, Instant from, Instant to) {
  return std::ranges::any_of(log.changes(), [&](const LogEntry& entry) {
    return entry.kind == LogEntry::Kind::kStart && entry.node == node && from <= entry.at &&
           entry.at < to;
  });
}

bool HasBrokenLink(const Scenario& s) {
  return std::ranges::any_of(s.overrides,
                             [](const NodeOverride& one) { return one.link_down_for.has_value(); });
}

bool HasReliableMachines(const Scenario& s) {
  return s.start == StartKind::kFormed && s.cpu.preset == "none" && s.loss.value == 0 &&
         s.bandwidth_bytes_per_s == 0 && !HasBrokenLink(s) &&
         s.workload->socket_buffer_bytes >= WorkloadSpec().socket_buffer_bytes;
}

}  // namespace

Guarantees::Guarantees(const Scenario& scenario)
    : persistence(ConfiguredPersistence(*scenario.workload)),
      synchronous(StartsWithSyncReplication(scenario)),
      may_be_synchronous(UsesSyncReplication(scenario)),
      strict(PromisesDurability(scenario)),
      wait_replicas(scenario.workload->wait_replicas),
      step((LongestWay(scenario) + scenario.fsync) * 2 + scenario.replication.lag) {
  const auto mentions = [text = SettingsText(scenario)](std::string_view part) {
    return text.find(part) != std::string::npos;
  };
  evicts = mentions("allkeys-") && mentions("maxmemory ");
  needs_replicas = mentions("min-sync-replicas");
  has_witnesses = !mentions("sync-witnesses");
  flushes_before_load = mentions("flush-before-load");
  shutdown_waits = !mentions("shutdown-timeout") && !mentions(" now");
  checks_data = !mentions("cluster-data-check-timeout");
  const WorkloadSpec& spec = *scenario.workload;
  // A round trip carries one socket buffer.
  const bool keeps_up = spec.rate * spec.value_bytes <
                        spec.socket_buffer_bytes / std::max<int64_t>(step.ms(), 1) * 500;
  reliable = HasReliableMachines(scenario) && keeps_up && !MayReachMemoryLimit(scenario) &&
             !mentions("set cluster-") && std::ranges::none_of(kLimitingDirectives, mentions);
  connects = !HasBrokenLink(scenario) && step < Seconds(1) &&
             scenario.start == StartKind::kFormed && scenario.loss.value == 0;
  replicates = connects && !MayReachMemoryLimit(scenario) &&
               std::ranges::none_of(kLimitingDirectives, mentions);
  for (const ClusterOptions& options : AllOptions(scenario)) {
    node_timeout = std::max(node_timeout, options.node_timeout);
    failover_timeout = std::max(failover_timeout, options.manual_failover_timeout);
    checks_data = checks_data && options.data_check_timeout >= ClusterOptions().data_check_timeout;
    const Duration shortest = std::min(options.node_timeout, options.manual_failover_timeout);
    reliable = reliable && step * 5 + Millis(500) < shortest;
  }
}

Persistence Guarantees::PersistenceOf(const RunLog& log, uint32_t node, Instant at,
                                      Instant since) const {
  Persistence weakest = persistence;
  for (const ConfigChange& change : log.config_changes()) {
    if (change.node != node) continue;
    if (change.in_file) {
      // The edit also decides what the next start loads.
      if (StartsBetween(log, node, at, change.at)) continue;
      // A server that starts with a new append-only file ignores its snapshot.
      if (change.name == "appendonly" && change.value == "yes")
        weakest.loads_snapshot = weakest.saves_at_shutdown = false;
    } else if (change.at > at + step) {
      continue;  // the reply to the command arrives after it has taken effect
    } else if (change.name == "appendfsync" && change.at < since && weakest.aof != Aof::kOff &&
               !StartsBetween(log, node, change.at, at)) {
      weakest.aof = AofOf(change.value);
    }
    Weaken(change.name, change.value, &weakest);
  }
  return weakest;
}

}  // namespace gossamer::sim::judge
