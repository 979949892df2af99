#include "sim/check/health/observe/read_traits.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/inventory/describe/cluster_address.h"
#include "sim/inventory/describe/node_contents.h"
#include "sim/inventory/describe/node_values.h"
#include "sim/scenario/schema/schema_table.h"

namespace gossamer::sim::audit {
namespace {

ServerVersion VersionOf(const ObservedNode& node) {
  using enum ServerVersion::Product;
  const bool valkey = !node.Info("valkey_version").empty();
  const std::vector<std::string_view> parts =
      SplitWords(node.Info(valkey ? "valkey_version" : "redis_version"), ".");
  uint64_t major = 0;
  uint64_t minor = 0;
  if (parts.size() < 2 || !ParseU64(parts[0], &major) || !ParseU64(parts[1], &minor)) return {};
  const bool gossamer = node.Info("server_name") == "gossamer";
  return {gossamer ? kGossamer : valkey ? kValkey : kRedis, major * 100 + minor};
}

std::optional<Persistence> PersistenceOf(const NodeReport& report) {
  if (HasAppendOnlyFile(report)) return Persistence::kAppendOnly;
  const std::optional<bool> saves = HasPersistence(report);
  if (!saves) return std::nullopt;
  return *saves ? Persistence::kSnapshots : Persistence::kNone;
}

LinkState OwnLinkState(const ObservedNode& node) {
  if (node.Info("master_link_status") == "up") return LinkState::kUp;
  if (node.Info("master_sync_in_progress") == "1") return LinkState::kSyncing;
  // Redis 6.0 and older count from 1970 where newer servers report -1.
  const auto down_s = FieldNumber(node.report.info, "master_link_down_since_seconds");
  return down_s && *down_s < 1'000'000'000 ? LinkState::kDown : LinkState::kNeverUp;
}

// A replica acknowledges every second, but its link counts as up until repl-timeout.
bool IsStalled(const ObservedNode& replica, const ObservedNode& primary) {
  constexpr uint64_t kLongestLagS = 10;
  if (replica.Info("master_link_status") == "down") return false;
  const std::string address =
      "ip=" + replica.host + ",port=" + std::to_string(replica.port()) + ",";
  for (size_t i = 0; i < primary.replicas.size(); ++i) {
    const std::string_view line = primary.Info("slave" + std::to_string(i));
    const bool only_one = primary.replicas.size() == 1 && primary.Info("connected_slaves") == "1";
    if (!only_one && !line.starts_with(address)) continue;
    for (const std::string_view field : SplitWords(line, ",")) {
      uint64_t lag_s = 0;
      if (field.starts_with("lag=") && ParseU64(field.substr(4), &lag_s))
        return lag_s > kLongestLagS;
    }
  }
  return false;
}

LinkState LinkStateOf(const ObservedCluster& cluster, const ObservedNode& node) {
  if (!node.up || !node.primary) return LinkState::kUnknown;
  const ObservedNode& primary = cluster.nodes[*node.primary];
  if (IsStalled(node, primary)) return LinkState::kDown;
  if (!node.Info("master_link_status").empty()) return OwnLinkState(node);
  if (primary.up && primary.Info("connected_slaves") == "0") return LinkState::kNeverUp;
  if (node.pod && node.pod->ready == false) return LinkState::kNeverUp;
  // CLUSTER SHARDS says so for an offset of 0, which all replicas of a new cluster have.
  const auto is_online_replica = [&](const ObservedNode& other) {
    return other.primary && ShardHealthOf(cluster, other) == "online";
  };
  const bool syncing = ShardHealthOf(cluster, node) == "loading" &&
                       std::ranges::any_of(cluster.nodes, is_online_replica);
  return syncing ? LinkState::kSyncing : LinkState::kUnknown;
}

void ReadPod(const ObservedNode& node, NodeTraits* traits) {
  if (!node.pod) return;
  traits->ephemeral_volume = node.pod->volume == PodVolume::kEphemeral;
  traits->pod_address = !node.pod->host_network && std::ranges::count(node.pod->ips, node.host) > 0;
}

void ReadWriteRefusals(const ObservedCluster& cluster, const ObservedNode& node,
                       NodeTraits* traits) {
  if (cluster.Config(node, "min-replicas-max-lag") != "0") {
    // INFO has this field only if the directive is set.
    const uint64_t at_least = node.Info("min_slaves_good_slaves").empty() ? 0 : 1;
    traits->min_replicas = cluster.ConfigNumber(node, "min-replicas-to-write", at_least);
  }
  traits->min_replicas = cluster.given.min_replicas_to_write.value_or(traits->min_replicas);
  if (node.Info("sync_enabled") == "1") {
    const size_t minimum = cluster.ConfigNumber(node, "min-sync-replicas", 0);
    traits->has_sync_minimum = minimum > 0 && minimum >= traits->min_replicas;
    traits->min_replicas = std::max(traits->min_replicas, minimum);
  }
  const bool saves = node.report.config.empty() || !cluster.Config(node, "save").empty();
  traits->stopped_by_failed_save =
      (node.Info("aof_enabled") == "1" && node.Info("aof_last_write_status") == "err") ||
      (node.Info("rdb_last_bgsave_status") == "err" && saves &&
       cluster.Config(node, "stop-writes-on-bgsave-error") != "no");
  const bool can_evict =
      node.Info("maxmemory_policy") != "noeviction" &&
      std::ranges::any_of(node.report.info, [&](const auto& field) {
        if (!field.first.starts_with("db")) return false;
        return EvictsAnyKey(node) || field.second.find(",expires=0,") == std::string::npos;
      });
  // A full server hovers around its limit as client buffers come and go.
  traits->out_of_memory = MemoryPercent(node) >= 99 && !can_evict;
}

void ReadLoad(const ObservedCluster& cluster, const ObservedNode& node, NodeTraits* traits) {
  constexpr auto kLargestBytes = static_cast<uint64_t>(kMaxDataBytes);
  const ClusterSources& sources = cluster.sources;
  traits->data_bytes = sources.shard_bytes ? sources.shard_bytes : DataBytesOf(node.report);
  if (traits->data_bytes) traits->data_bytes = std::min(*traits->data_bytes, kLargestBytes);
  traits->write_bytes_per_s =
      sources.write_bytes_per_s ? sources.write_bytes_per_s : node.report.write_bytes_per_s;
  traits->max_memory_bytes = node.InfoNumber("maxmemory");
  DataSpec& limits = traits->sync_limits;
  ReadBufferLimits(cluster.Config(node, "client-output-buffer-limit"), &limits);
  if (const auto backlog = FieldNumber(node.report.info, "repl_backlog_size")) {
    limits.backlog_bytes = std::min(*backlog, kLargestBytes);
  }
  // Saving at 53 MB/s and sending at 125 MB/s then come one after the other.
  if (cluster.Config(node, "repl-diskless-sync") == "no") limits.save_bytes_per_s = 37'000'000;
}

// Returns the number after "name=" in an INFO value such as "calls=3,usec=20".
uint64_t NumberIn(std::string_view value, std::string_view name) {
  const std::vector<std::string_view> words = SplitWords(value, ",=");
  const auto found = std::ranges::find(words, name);
  return words.end() - found < 2
             ? 0
             : static_cast<uint64_t>(gossamer::ParseInteger(found[1]).value_or(0));
}

uint64_t SuccessfulCalls(const ObservedNode& node, std::string_view field) {
  const uint64_t calls = NumberIn(node.Info(field), "calls");
  return calls - std::min(calls, NumberIn(node.Info(field), "failed_calls"));
}

// Returns the replicas in the primary's INFO, by address, with the seconds since their last reply.
std::map<std::string, uint64_t> ReplicaLags(const ObservedNode& primary) {
  std::map<std::string, uint64_t> lags_s;
  for (size_t i = 0;; ++i) {
    const std::string_view line = primary.Info(absl::StrCat("slave", i));
    const std::vector<std::string_view> fields = SplitWords(line, ",=");
    if (fields.size() < 4) return lags_s;
    lags_s[HostAndPort(std::string(fields[1]), static_cast<uint16_t>(NumberIn(line, "port")))] =
        NumberIn(line, "lag");
  }
}

}  // namespace

std::string_view ShardHealthOf(const ObservedCluster& cluster, const ObservedNode& node) {
  return FieldText(cluster.sources.shard_health, node.line.name.view());
}

bool HasFailedSave(const ObservedNode& node) {
  return node.Info("rdb_last_bgsave_status") == "err" ||
         (node.Info("aof_enabled") == "1" && (node.Info("aof_last_write_status") == "err" ||
                                              node.Info("aof_last_bgrewrite_status") == "err"));
}

uint64_t MemoryPercent(const ObservedNode& node) {
  const uint64_t limit = node.InfoNumber("maxmemory");
  const uint64_t used = node.InfoNumber("used_memory");
  if (limit == 0) return 0;
  return (used - std::min(used, node.InfoNumber("mem_not_counted_for_evict"))) * 100 / limit;
}

bool EvictsAnyKey(const ObservedNode& node) {
  return node.Info("maxmemory_policy").starts_with("allkeys");
}

Duration ElectionDeadline(const ObservedCluster& cluster, const ObservedNode& node) {
  return cluster.NodeTimeout(node) * 2 + Seconds(5);
}

bool IsFailoverOverdue(const ObservedCluster& cluster, const ObservedNode& node) {
  return node.down_for && *node.down_for > ElectionDeadline(cluster, node);
}

std::optional<uint64_t> KeyCountOf(const ObservedNode& node) {
  // A full INFO lists no database if there are no keys.
  std::optional<uint64_t> total =
      DataBytesOf(node.report) ? std::optional<uint64_t>(0) : std::nullopt;
  for (const auto& [database, keys] : KeyCountsIn(node.report.info))
    total = total.value_or(0) + keys;
  return total;
}

bool HaveDiverged(const ServerVersion& a, const ServerVersion& b) {
  using enum ServerVersion::Product;
  if (a.product == b.product || a.product == kUnknown || b.product == kUnknown) return false;
  const ServerVersion& redis = a.product == kRedis ? a : b;
  return redis.product == kRedis && redis.number > ServerVersion::kLastSharedFormat;
}

Nodes UnansweringNodes(const ObservedCluster& cluster) {
  const Nodes read =
      cluster.UpWhere([](const auto& n) { return n.report.contact == Contact::kAnswered; });
  // Behind a port-forward, only one node answers.
  if (read.size() < 2 && !cluster.sources.saved) return {};
  return cluster.UpWhere([](const ObservedNode& node) {
    return node.report.contact == Contact::kRefused || node.report.contact == Contact::kSilent;
  });
}

void ReadTraits(ObservedCluster* cluster) {
  Persistence weakest = Persistence::kSnapshots;
  for (const ObservedNode& node : cluster->nodes) {
    weakest = std::min(weakest, PersistenceOf(node.report).value_or(weakest));
  }
  for (ObservedNode& node : cluster->nodes) {
    NodeTraits& traits = node.traits;
    traits.version = VersionOf(node);
    const std::optional<Persistence> known =
        cluster->given.persistence ? cluster->given.persistence : PersistenceOf(node.report);
    traits.persistence = known.value_or(weakest);
    traits.persistence_assumed = !known;
    traits.link = LinkStateOf(*cluster, node);
    if (traits.link == LinkState::kDown) {
      traits.link_down_for = Seconds(static_cast<int64_t>(
          std::min<uint64_t>(node.InfoNumber("master_link_down_since_seconds"), INT32_MAX)));
    }
    ReadPod(node, &traits);
    ReadWriteRefusals(*cluster, node, &traits);
    ReadLoad(*cluster, node, &traits);
    // CLUSTER REPLICATE refuses a primary that has keys, which may be their only copy.
    traits.may_change_role =
        node.slots > 0 || node.is_replica() || !(DataBytesOf(node.report) > 0u);
  }
}

std::vector<std::string> UnlistedReplicas(const ObservedCluster& cluster,
                                          const ObservedNode& primary) {
  const auto address_of = [](const ObservedNode& node) {
    return HostAndPort(node.host, node.port());
  };
  std::vector<std::string> addresses;
  for (const auto& [address, lag_s] : ReplicaLags(primary)) {
    if (!std::ranges::contains(cluster.nodes, address, address_of)) addresses.push_back(address);
  }
  return addresses;
}

bool StillReplicates(const ObservedCluster& cluster, const ObservedNode& node) {
  // A silent replica stays listed until repl-timeout, but a running one replies every second.
  constexpr uint64_t kMostLagS = 2;
  if (node.up || !node.primary) return false;
  const ObservedNode& primary = cluster.nodes[*node.primary];
  std::vector<std::string> addresses = UnlistedReplicas(cluster, primary);
  if (!node.lost_address) {
    // It can announce a wrong IP address. A migration tool that replicates has another port.
    const std::string port = absl::StrCat(":", node.port());
    std::erase_if(addresses, [&](const std::string& at) { return !at.ends_with(port); });
    addresses.push_back(HostAndPort(node.host, node.port()));
  }
  return std::ranges::any_of(ReplicaLags(primary), [&](const auto& replica) {
    return replica.second <= kMostLagS && std::ranges::contains(addresses, replica.first);
  });
}

bool HasRewrittenConfig(const ObservedNode& node) {
  return SuccessfulCalls(node, "cmdstat_config|rewrite") > 0;
}

bool HasUnsavedSettings(const ObservedNode& node) {
  return SuccessfulCalls(node, "cmdstat_config|set") > 0 && !HasRewrittenConfig(node);
}

}  // namespace gossamer::sim::audit
