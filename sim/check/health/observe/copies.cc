#include "sim/check/health/observe/copies.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/check/health/common/enumeration.h"
#include "sim/check/health/observe/read_traits.h"
#include "sim/inventory/describe/node_contents.h"

namespace gossamer::sim::audit {
namespace {

// ---- Data ----

constexpr uint64_t kReplTimeoutS = 60;

uint64_t OffsetOf(const ObservedNode& node) { return node.InfoNumber("master_repl_offset"); }

bool HasSameId(const ObservedNode& replica, const ObservedNode& primary, const char* field) {
  return !primary.Info(field).empty() && replica.Info("master_replid") == primary.Info(field);
}

// The two were read at different times. Each key that was added or deleted in between takes some
// bytes of the replication stream, unless a flush deleted it.
CopyState CompareConnected(const ObservedNode& replica, const ObservedNode& primary, uint64_t keys,
                           uint64_t primary_keys) {
  constexpr uint64_t kShortestKeyBytes = 7;
  const auto distance = [](uint64_t a, uint64_t b) { return a > b ? a - b : b - a; };
  const uint64_t lag_bytes = distance(OffsetOf(replica), OffsetOf(primary));
  const bool comparable =
      HasSameId(replica, primary, "master_replid") && !primary.report.migrates_slots;
  if (!comparable) return CopyState::kContained;
  // Under heavy writes, that bound would explain any difference.
  if (const uint64_t apart = distance(keys, primary_keys); apart <= lag_bytes / kShortestKeyBytes)
    return apart <= primary_keys / 100 ? CopyState::kContained : CopyState::kUnknown;
  return keys > primary_keys ? CopyState::kAhead : CopyState::kIncomplete;
}

bool IsDisconnectedAhead(const ObservedNode& replica, const ObservedNode& primary, uint64_t keys,
                         uint64_t primary_keys) {
  if (keys == 0 || primary_keys == 0) return keys > 0;
  if (HasSameId(replica, primary, "master_replid")) return false;
  // The primary was promoted, or has loaded a snapshot, at this offset of the replica's history.
  if (HasSameId(replica, primary, "master_replid2"))
    return OffsetOf(replica) >= primary.InfoNumber("second_repl_offset");
  // It may have loaded outdated files, and clients can refill one that has returned empty.
  const std::optional<uint64_t> uptime_s = FieldNumber(primary.report.info, "uptime_in_seconds");
  const bool restarted =
      replica.traits.link == LinkState::kDown && uptime_s &&
      *uptime_s <= replica.InfoNumber("master_link_down_since_seconds") + kReplTimeoutS;
  return keys > primary_keys || restarted;
}

// ---- Settings ----

// These identify a node or its machine, or belong to its role.
constexpr std::string_view kMayDiffer[] = {"port",
                                           "*-port",
                                           "*bind*",
                                           "*-announce-*",
                                           "availability-zone",
                                           "unixsocket*",
                                           "dir",
                                           "*-dir",
                                           "*dirname",
                                           "*file",
                                           "*filename",
                                           "*-file-pass",
                                           "log*",
                                           "syslog-*",
                                           "*cpulist",
                                           "daemonize",
                                           "supervised",
                                           "*proc-title*",
                                           "replicaof",
                                           "replica-priority",
                                           "cluster-replica-no-failover",
                                           "cluster-replica-priority",
                                           "sync-eligible",
                                           "gossamer-record-inputs"};
// Former names of other settings, and the replica's login, which is checked against the users.
constexpr std::string_view kComparedElsewhere[] = {"*slave*",    "*ziplist*",  "lua-time-limit",
                                                   "masterauth", "masteruser", "primaryauth",
                                                   "primaryuser"};
constexpr std::string_view kTuningSettings[] = {"cluster-*",
                                                "repl-*",
                                                "dual-channel-*",

                                                "sync-*",
                                                "appendonly",
                                                "save",
                                                "maxmemory",
                                                "maxclients",
                                                "client-output-buffer-limit",
                                                "auto-aof-*",
                                                "active*",
                                                "*lazy*",
                                                "*-max-listpack-*",
                                                "*hz",
                                                "io-threads*",
                                                "slowlog-*",
                                                "commandlog-*",
                                                "latency-*",
                                                "tcp-*",
                                                "oom-score-*",
                                                "jemalloc-*",
                                                "rdbcompression"};

bool MatchesAny(std::span<const std::string_view> patterns, std::string_view name) {
  return std::ranges::any_of(patterns, [name](std::string_view pattern) {
    const bool open_start = pattern.starts_with('*');
    const bool open_end = pattern.ends_with('*');
    pattern.remove_prefix(open_start ? 1 : 0);
    pattern.remove_suffix(open_end ? 1 : 0);
    if (open_start && open_end) return name.find(pattern) != std::string_view::npos;
    if (open_start) return name.ends_with(pattern);
    return open_end ? name.starts_with(pattern) : name == pattern;
  });
}

std::vector<std::string> DifferentSettings(Aspect aspect, const ObservedNode& a,
                                           const ObservedNode& b) {
  std::vector<std::string> names;
  const ServerFields& others = SettingsOf(b);
  for (const auto& [name, value] : SettingsOf(a)) {
    // A setting that only one of them has follows from their versions or modules.
    const auto other = others.find(name);
    if (other == others.end() || other->second == value) continue;
    if (MatchesAny(kMayDiffer, name) || MatchesAny(kComparedElsewhere, name)) continue;
    // ACL rules can replace it, so the users are the better evidence.
    if (name == "requirepass" && a.report.users && b.report.users) continue;
    // A cluster ignores it, and older servers report 1 whatever is configured.
    if (name == "databases") continue;
    const bool tuning = MatchesAny(kTuningSettings, name) && name != "cluster-databases" &&
                        name != "cluster-preferred-endpoint-type";
    if (tuning == (aspect == Aspect::kTuning)) names.push_back(name);
  }
  return names;
}

// ---- Users, modules and functions ----

std::optional<ServerFields> DefinitionsOf(Aspect aspect, const ObservedNode& node) {
  if (aspect == Aspect::kModules) return ModulesIn(node.report.info);
  if (aspect == Aspect::kUsers)
    return node.traits.version.IsRedisBefore(600) ? ServerFields() : node.report.users;
  const bool none =
      node.traits.version.IsRedisBefore(700) || node.Info("number_of_libraries") == "0";
  return none ? ServerFields() : node.report.functions;
}

void RemoveCommandRules(ServerFields* users) {
  for (auto& [name, rules] : *users) {
    std::string kept;
    for (const std::string_view rule : SplitWords(rules)) {
      if (!rule.starts_with('+') && !rule.starts_with('-')) kept.append(rule).append(" ");
    }
    rules = kept;
  }
}

}  // namespace

std::optional<uint64_t> ForeignKeyCount(const ObservedNode& node) {
  if (KeyCountOf(node) == 0u) return 0;
  if (!node.report.foreign_keys) return std::nullopt;
  auto counts = *node.report.foreign_keys;
  for (const auto& [slot, source] : node.line.importing) counts.erase(slot);
  uint64_t total = 0;
  for (const auto& [slot, keys] : counts) total += keys;
  return total;
}

CopyState CompareData(const ObservedNode& replica, const ObservedNode& primary) {
  const std::optional<uint64_t> keys = KeyCountOf(replica);
  const std::optional<uint64_t> primary_keys = KeyCountOf(primary);
  const bool loading = replica.Info("loading") == "1" || primary.Info("loading") == "1";
  if (!keys || !primary_keys || loading) return CopyState::kUnknown;
  if (replica.traits.link == LinkState::kUp)
    return CompareConnected(replica, primary, *keys, *primary_keys);
  // A replica that has changed its shard keeps the old keys until it has synced.
  const uint64_t own_keys = *keys - std::min(*keys, ForeignKeyCount(replica).value_or(0));
  return IsDisconnectedAhead(replica, primary, own_keys, *primary_keys) ? CopyState::kAhead
                                                                        : CopyState::kContained;
}

Nodes NearlyEmptyPrimaries(const ObservedCluster& cluster) {
  constexpr double kManyKeys = 20;
  Nodes owners = cluster.Where([](const ObservedNode& n) { return n.slots > 0; });
  if (owners.empty()) return owners;
  std::vector<double> keys_per_slot;
  for (const size_t index : owners) {
    const ObservedNode& node = cluster.nodes[index];
    keys_per_slot.push_back(static_cast<double>(KeyCountOf(node).value_or(0)) /
                            static_cast<double>(node.slots));
  }
  // The median is the norm, because most shards are empty if there are few hash tags.
  std::ranges::sort(keys_per_slot);
  const double usual = keys_per_slot[keys_per_slot.size() / 2];
  std::erase_if(owners, [&](size_t index) {
    const ObservedNode& node = cluster.nodes[index];
    const std::optional<uint64_t> keys = KeyCountOf(node);
    // Clients refill a primary that has returned empty, so it may have a few keys.
    return !node.up || !keys ||
           usual * static_cast<double>(node.slots) <= kManyKeys + 10.0 * static_cast<double>(*keys);
  });
  return owners;
}

Nodes EmptiedPrimariesOf(const ObservedCluster& cluster, const Nodes& nearly_empty,
                         const ObservedNode& silent) {
  // The list does not show the shard of a former primary, or of a replica that still follows one.
  const bool knows_shard = silent.primary && cluster.nodes[*silent.primary].slots > 0;
  Nodes primaries = nearly_empty;
  std::erase_if(primaries, [&](size_t index) {
    if (knows_shard && index != silent.primary) return true;
    // A primary that ran long before the silence had the same keys, so its shard is just small.
    const ObservedNode& primary = cluster.nodes[index];
    const std::optional<uint64_t> uptime_s = FieldNumber(primary.report.info, "uptime_in_seconds");
    return KeyCountOf(primary) > 0u && uptime_s && silent.down_for &&
           std::cmp_greater(*uptime_s, silent.down_for->ms() / 1000 + kReplTimeoutS);
  });
  return primaries;
}

bool HasTooLowLimit(const ObservedNode& node, const ObservedNode& primary, const char* limit,
                    const char* usage) {
  const uint64_t own = node.InfoNumber(limit);
  const bool lower = primary.InfoNumber(limit) == 0 || own < primary.InfoNumber(limit);
  return own > 0 && lower && own < primary.InfoNumber(usage);
}

const ServerFields& SettingsOf(const ObservedNode& node) {
  return node.report.all_config ? *node.report.all_config : node.report.config;
}

bool IsKnown(Aspect aspect, const ObservedNode& node) {
  return aspect >= Aspect::kSettings ? node.report.all_config != nullptr
                                     : DefinitionsOf(aspect, node).has_value();
}

std::vector<std::string> Differences(Aspect aspect, const ObservedNode& a, const ObservedNode& b) {
  // Many defaults change between versions.
  if (aspect == Aspect::kTuning && a.traits.version.number != b.traits.version.number) return {};
  if (aspect >= Aspect::kSettings) return DifferentSettings(aspect, a, b);
  std::optional<ServerFields> first = DefinitionsOf(aspect, a);
  std::optional<ServerFields> second = DefinitionsOf(aspect, b);
  if (!first || !second) return {};
  // Before 7.2, a server derives the listed rules from its own set of commands.
  if (aspect == Aspect::kUsers &&
      (a.traits.version.IsRedisBefore(702) || b.traits.version.IsRedisBefore(702)) &&
      a.traits.version.number != b.traits.version.number) {
    RemoveCommandRules(&*first);
    RemoveCommandRules(&*second);
  }
  ServerFields different;
  std::ranges::set_symmetric_difference(*first, *second, std::inserter(different, different.end()));
  std::vector<std::string> names;
  for (const auto& [name, definition] : different) names.push_back(name);
  return names;
}

std::string DifferencesText(Aspect aspect, const std::vector<std::string>& names) {
  constexpr const char* kNouns[][2] = {{"ACL user", "ACL users"},
                                       {"module", "modules"},
                                       {"function library", "function libraries"},
                                       {"setting", "settings"},
                                       {"setting", "settings"}};
  return absl::StrCat("the ", kNouns[static_cast<size_t>(aspect)][names.size() > 1 ? 1 : 0], " ",
                      Enumeration(names, 6));
}

}  // namespace gossamer::sim::audit
