#include <algorithm>
#include <string>
#include <string_view>

#include "absl/strings/ascii.h"
#include "core/base/words.h"
#include "sim/scenario/expect/default_limits.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/schema/fault_table.h"
#include "sim/scenario/types/groups.h"

namespace gossamer::sim {
namespace {

void LoadSentinels(const MapReader& reader, int64_t servers, GroupSpec* group) {
  group->control = GroupSpec::Control::kSentinel;
  reader.Read("own_hosts", &group->own_hosts);
  group->sentinels = group->own_hosts ? 3 : servers;
  if (reader.Read("sentinels", &group->sentinels) && !group->own_hosts &&
      group->sentinels > servers) {
    ErrorAt(reader.sink(), *reader.Value("sentinels"),
            "there are more Sentinels than hosts of servers", "add own_hosts: true");
  }
  group->quorum = group->sentinels / 2 + 1;
  if (reader.Read("quorum", &group->quorum) && group->quorum > group->sentinels) {
    const TreeNode& key = reader.KeyNode("quorum");
    reader.sink()->Add(Severity::kWarning, key.place, key.length,
                       "the quorum exceeds the number of Sentinels, so they never fail over",
                       "lower quorum, or raise sentinels");
  }
  const auto is_plain = [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '-' || c == '_' || c == '.';
  };
  if (reader.Read("name", &group->primary_name) &&
      (group->primary_name.empty() || !std::ranges::all_of(group->primary_name, is_plain))) {
    ErrorAt(reader.sink(), *reader.Value("name"), "invalid name " + Quoted(group->primary_name),
            "expected letters, digits, '-', '_' and '.'");
  }
  const TreeNode* const value = reader.Value("config");
  if (value == nullptr) return;
  const MapReader config(*value, Section::kSentinelConfig, reader.sink());
  for (const KeyInfo& info : SchemaSection(Section::kSentinelConfig).keys) {
    if (int64_t number = 0; config.Read(info.key, &number))
      group->config[std::string(info.key)] = number;
  }
}

void LoadEndpoint(const MapReader& standalone, GroupSpec* group) {
  const TreeNode* const value = standalone.Value("endpoint");
  if (value == nullptr) return;
  group->control = GroupSpec::Control::kEndpoint;
  const MapReader endpoint(*value, Section::kEndpoint, standalone.sink());
  endpoint.Read("failover_after", &group->failover_after);
  endpoint.Read("dns_ttl", &group->dns_ttl);
}

void RefuseKey(const MapReader& reader, std::string_view key, const std::string& help) {
  if (reader.Has(key))
    ErrorAt(reader.sink(), reader.KeyNode(key), Quoted(key) + " needs a cluster", help);
}

}  // namespace

bool LoadGroup(const MapReader& root, LoadContext* context) {
  const bool has_sentinels = root.Has("sentinel");
  if (!has_sentinels && !root.Has("standalone")) return false;
  const std::string_view key = has_sentinels ? "sentinel" : "standalone";
  if (root.Has("cluster") || (has_sentinels && root.Has("standalone"))) {
    ErrorAt(context->sink, root.KeyNode(key),
            "a scenario has one of cluster, sentinel and standalone", "remove the others");
  }
  RefuseKey(root, "rules", "a group runs real programs; choose them with --binary");
  GroupSpec group;
  int64_t replicas = has_sentinels ? 2 : 1;
  if (const TreeNode* const value = root.Value(key)) {
    const MapReader reader(*value, has_sentinels ? Section::kSentinel : Section::kStandalone,
                           context->sink);
    context->cluster_known =
        reader.ok() && (reader.Read("replicas", &replicas) || !reader.Has("replicas"));
    has_sentinels ? LoadSentinels(reader, 1 + replicas, &group) : LoadEndpoint(reader, &group);
    reader.Read("zones", &context->scenario->zones);
  }
  MakeGroup(group, replicas, context->scenario);
  context->settings = SettingsOf::kBinary;
  return true;
}

void LoadWorkloadOfGroup(const MapReader& root, LoadContext* context) {
  Scenario& scenario = *context->scenario;
  if (!root.Has("workload")) {
    scenario.workload = WorkloadSpec::WithoutClients();
    scenario.workload->initial_keys = HasDefaultLimits(scenario);
  }
  if (!scenario.workload) return;
  if (scenario.workload->library != "none" || scenario.workload->mixed) {
    ErrorAt(context->sink, root.KeyNode("workload"),
            "'library' and 'mixed' are clients of a cluster",
            "set keys such as timeout and retries, or run a real client with --app");
  }
}

void AdaptItemToGroup(const MapReader& reader, const GroupSpec& group, TimelineItem* item) {
  using enum ActionKind;
  constexpr ActionKind kOfCluster[] = {kMeet,    kForget,     kReset,     kMigrateSlots,
                                       kAddNode, kRemoveNode, kRebalance, kReconcile};
  if (!item->is_fault && std::ranges::count(kOfCluster, item->action) > 0) {
    ErrorAt(reader.sink(), *reader.Value("action"),
            Quoted(WordOf(*item)) + " needs a cluster: a group has no slots and no cluster bus",
            "send a command of your own with action: command");
  }
  const bool is_forced = item->mode == "force" || item->mode == "takeover";
  if (is_forced || item->mode == "bus") RefuseKey(reader, "mode", "remove it");
  RefuseKey(reader, "shutdown_on_sigterm", "put action: failover before the shutdown");
  RefuseKey(reader, "with_sync_conf", "remove it");
  const bool is_for_servers = item->Is(kConfigSet) || item->Is(kEditConfig) ||
                              item->Is(FaultKind::kDiskCorrupt) || item->Is(kReplicate);
  if (is_for_servers && item->target.process == Target::Process::kSentinel) {
    ErrorAt(reader.sink(), *reader.Value("target"), Quoted(WordOf(*item)) + " needs a server",
            "to change a Sentinel, send SENTINEL SET with action: command");
  }
  const bool hits_host = item->Is(FaultKind::kHostLoss) || item->Is(FaultKind::kClockSkew) ||
                         (item->is_fault && FaultInfoOf(item->fault).syntax.link);
  const auto adapt = [&](const TreeNode* node, Target* target) {
    if (node != nullptr && node->Find("process") == nullptr)
      target->process = Target::Process::kHost;
  };
  if (!hits_host || group.sentinels == 0) return;
  adapt(reader.Value("target"), &item->target);
  const TreeNode* const sides = reader.Value("between");
  for (size_t i = 0; sides != nullptr && i < std::min(sides->items.size(), item->between.size());
       ++i)
    adapt(&sides->items[i], &item->between[i]);
}

}  // namespace gossamer::sim
