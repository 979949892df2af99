#include "sim/inventory/describe/node_report.h"

#include <algorithm>

#include "absl/strings/str_split.h"
#include "core/base/strings.h"
#include "core/cluster/settings/config_options.h"
#include "sim/inventory/describe/node_contents.h"

namespace gossamer::sim {
namespace {

ServerFields ShardField(const resp::Reply& reply, std::string_view key) {
  ServerFields values;
  for (const resp::Reply& shard : reply.items) {
    for (const resp::Reply& node : ReplyField(shard, "nodes").items) {
      const std::string& value = ReplyField(node, key).text;
      if (!value.empty()) values[ReplyField(node, "id").text] = value;
    }
  }
  return values;
}

}  // namespace

std::vector<std::string_view> SimulatedOptionNames() {
  std::vector<std::string_view> names;
  for (const OptionInfo& info : OptionInfos()) {
    // CLUSTER NODES has the addresses, also of nodes that do not answer.
    const bool in_topology = info.name.starts_with("cluster-announce-") ||
                             info.name == "cluster-preferred-endpoint-type";
    const bool of_cluster = info.name.starts_with("cluster-") || info.name.starts_with("repl-");
    if (info.used() && of_cluster && !in_topology) names.push_back(info.name);
  }
  return names;
}

std::vector<std::string_view> WantedConfigNames() {
  std::vector<std::string_view> names = SimulatedOptionNames();
  names.insert(names.end(), {"appendonly", "availability-zone", "client-output-buffer-limit",
                             "gossamer-rules", "min-sync-replicas", "repl-backlog-size", "save",
                             "sync-reads", "sync-replica-timeout", "sync-witnesses"});
  names.insert(names.end(), {"appendfsync",
                             "cluster-announce-ip",
                             "dir",
                             "dual-channel-replication-enabled",
                             "maxmemory",
                             "maxmemory-policy",
                             "min-replicas-max-lag",
                             "min-replicas-to-write",
                             "repl-diskless-load",
                             "repl-diskless-sync",
                             "repl-diskless-sync-delay",
                             "cluster-preferred-endpoint-type",
                             "repl-timeout",
                             "stop-writes-on-bgsave-error",
                             "cluster-databases",
                             "masteruser",
                             "sync-replication",
                             "appenddirname",
                             "appendfilename",
                             "cluster-config-file",
                             "dbfilename"});
  return names;
}

const resp::Reply& ReplyField(const resp::Reply& map, std::string_view key) {
  static const resp::Reply kMissing;
  for (size_t i = 0; i + 1 < map.items.size(); i += 2) {
    if (map.items[i].text == key) return map.items[i + 1];
  }
  return kMissing;
}

ServerFields ReadInfoReply(const resp::Reply& reply) {
  ServerFields fields;
  if (reply.kind != resp::Reply::Kind::kBulk) return fields;
  for (const absl::string_view piece : absl::StrSplit(reply.text, '\n')) {
    const std::string_view line = ToStd(piece.substr(0, piece.find('\r')));
    const size_t colon = line.find(':');
    if (colon == std::string_view::npos || line.starts_with('#')) continue;
    AddInfoField(line.substr(0, colon), line.substr(colon + 1), &fields);
  }
  return fields;
}

ServerFields ReadHelloReply(const resp::Reply& reply) {
  const std::string& product = ReplyField(reply, "server").text;
  const std::string& version = ReplyField(reply, "version").text;
  // gossamer-server, and Valkey with extended-redis-compatibility, call themselves Redis 7.2.4.
  if (product != "valkey" && (product != "redis" || version == "7.2.4")) return {};
  return {{product + "_version", version}};
}

void AddConfigReply(const resp::Reply& reply, ServerFields* config) {
  for (size_t i = 0; i + 1 < reply.items.size(); i += 2) {
    (*config)[reply.items[i].text] = reply.items[i + 1].text;
  }
}

ServerFields ReadShardZones(const resp::Reply& reply) {
  return ShardField(reply, "availability-zone");
}

ServerFields ReadShardHealth(const resp::Reply& reply) { return ShardField(reply, "health"); }

std::optional<bool> ReadDryRunReply(const resp::Reply& reply) {
  if (reply.text == "OK") return true;
  if (reply.kind == resp::Reply::Kind::kBulk || reply.text.starts_with("ERR User ")) return false;
  return std::nullopt;
}

bool HasUnfinishedMigration(const resp::Reply& reply) {
  return std::ranges::any_of(reply.items, [](const resp::Reply& migration) {
    const std::string& state = ReplyField(migration, "state").text;
    return !state.empty() && state != "success" && state != "failed" && state != "cancelled";
  });
}

std::string_view FieldText(const ServerFields& fields, std::string_view name) {
  const auto found = fields.find(name);
  return found == fields.end() ? std::string_view() : found->second;
}

std::optional<uint64_t> FieldNumber(const ServerFields& fields, std::string_view name) {
  uint64_t number = 0;
  return ParseU64(FieldText(fields, name), &number) ? std::optional(number) : std::nullopt;
}

std::optional<uint64_t> WriteRateBetween(const ServerFields& before, const ServerFields& after,
                                         Duration elapsed) {
  constexpr uint64_t kTwoPingsBytes = 28;
  // No server writes this much between two samples, and the bound keeps the product in range.
  constexpr uint64_t kMaxGrowthBytes = uint64_t{1} << 40;
  const std::optional<uint64_t> from = FieldNumber(before, "master_repl_offset");
  const std::optional<uint64_t> to = FieldNumber(after, "master_repl_offset");
  // The offset jumps when a replica finishes a full sync, which also changes its replication ID.
  const bool same_history = FieldText(before, "master_replid") == FieldText(after, "master_replid");
  if (!from || !to || !same_history || *to < *from || elapsed.us <= 0) return std::nullopt;
  // Without a backlog the offset does not follow the writes.
  if (FieldText(before, "repl_backlog_active") == "0" ||
      FieldText(after, "repl_backlog_active") == "0") {
    return std::nullopt;
  }
  const uint64_t growth = *to - *from;
  if (growth > kMaxGrowthBytes) return std::nullopt;
  return growth <= kTwoPingsBytes ? 0 : growth * 1'000'000 / static_cast<uint64_t>(elapsed.us);
}

}  // namespace gossamer::sim
