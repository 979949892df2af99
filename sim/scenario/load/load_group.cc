// The sections `sentinel` and `standalone`, and what a group changes in other sections.
#include <algorithm>
#include <string>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/words.h"
#include "sim/scenario/load/fields.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/schema/fault_table.h"
#include "sim/scenario/types/groups.h"

namespace gossamer::sim {
namespace {

constexpr int64_t kMostGroupMembers = 15;

// What the two sections say. A Scenario keeps the replicas and zones outside its GroupSpec.
struct SentinelSpec {
  int64_t replicas = 2;
  std::vector<std::string> zones = {};
  GroupSpec group = {.control = GroupSpec::Control::kSentinel, .config = {}};
};
struct StandaloneSpec {
  int64_t replicas = 1;
  std::vector<std::string> zones = {};
  GroupSpec group = {};
};

// The Sentinels get only the settings that the file has, so the defaults are theirs.
bool ReadSentinelSetting(const MapReader& config, const KeyInfo& row, void* group) {
  int64_t number = 0;
  if (!config.Read(row.key, &number)) return false;
  static_cast<GroupSpec*>(group)->config[std::string(row.key)] = number;
  return true;
}

std::string SentinelSettingText(const KeyInfo& row, const void* group) {
  const std::map<std::string, int64_t>& config = static_cast<const GroupSpec*>(group)->config;
  const auto set = config.find(std::string(row.key));
  return set == config.end() ? "" : absl::StrCat(set->second);
}

constexpr KeyField kSentinelSetting = {DefaultObject<GroupSpec>, ReadSentinelSetting,
                                       SentinelSettingText, ValueType::kInteger};

constexpr KeyInfo kSentinelConfigKeys[] = {
    Key("down-after-milliseconds", kSentinelSetting,
        "time without a valid reply until a Sentinel sees a node down",
        {.listed_default = "30000", .min = 100, .max = 3'600'000}),
    Key("failover-timeout", kSentinelSetting,
        "milliseconds for each step of a failover; a new attempt waits twice as long",
        {.listed_default = "180000", .min = 100, .max = 3'600'000}),
    Key("parallel-syncs", kSentinelSetting, "replicas that are moved to the new primary at a time",
        {.listed_default = "1", .min = 1, .max = kMostGroupMembers}),
    Key("master-reboot-down-after-period", kSentinelSetting,
        "milliseconds after which a restarted primary that is still loading counts as down; 0: "
        "never",
        {.listed_default = "0", .max = 3'600'000}),
};

constexpr KeyInfo kSentinelKeys[] = {
    Key("replicas", Member<&SentinelSpec::replicas>(), "replicas of the primary",
        {.always_written = true, .max = kMostGroupMembers}),
    Key("sentinels", Member<&SentinelSpec::group, &GroupSpec::sentinels>(),
        "by default one on each server's host, or 3 with own_hosts",
        {.listed_default = kUnlisted, .min = 1, .max = kMostGroupMembers + 1}),
    Key("own_hosts", Member<&SentinelSpec::group, &GroupSpec::own_hosts>(),
        "the Sentinels have hosts of their own"),
    Key("quorum", Member<&SentinelSpec::group, &GroupSpec::quorum>(),
        "Sentinels that must see the primary down; by default a majority",
        {.listed_default = kUnlisted, .min = 1, .max = kMostGroupMembers + 1}),
    Key("name", Member<&SentinelSpec::group, &GroupSpec::primary_name>(),
        "under which the Sentinels monitor the primary; by default mymaster",
        {.listed_default = kUnlisted}),
    Key("config", Member<&SentinelSpec::group>(),
        "settings of the Sentinels; those of the servers are under workload.server",
        {.child = Section::kSentinelConfig}),
    Key("zones", Member<&SentinelSpec::zones>(),
        "failure domains, over which the hosts are spread in turn"),
};

constexpr KeyInfo kEndpointKeys[] = {
    Key("failover_after", Member<&GroupSpec::failover_after>(),
        "time for which the primary is stopped or paused until a replica is promoted",
        {.always_written = true, .min = 100'000, .max = kHourUs}),
    Key("dns_ttl", Member<&GroupSpec::dns_ttl>(), "time until the name resolves to the new primary",
        {.always_written = true, .max = kHourUs}),
};

void ReadEndpoint(const MapReader& standalone, StandaloneSpec* spec) {
  if (standalone.Read("endpoint", &spec->group))
    spec->group.control = GroupSpec::Control::kEndpoint;
}

std::string EndpointText(const StandaloneSpec& spec) {
  if (spec.group.control != GroupSpec::Control::kEndpoint) return "";
  return MapWriter(Section::kEndpoint, spec.group).Braces();
}

constexpr KeyInfo kStandaloneKeys[] = {
    Key("replicas", Member<&StandaloneSpec::replicas>(), "replicas of the primary",
        {.always_written = true, .max = kMostGroupMembers}),
    Key("endpoint", ByHand<ReadEndpoint, EndpointText>(),
        "a controller replaces a failed primary, and moves the name `valkey`",
        {.type = ValueType::kSection, .child = Section::kEndpoint}),
    Key("zones", Member<&StandaloneSpec::zones>(),
        "failure domains, over which the hosts are spread in turn"),
};

// Checks the Sentinels, and fills in the defaults that depend on other keys.
void CompleteSentinels(const MapReader& reader, int64_t servers, GroupSpec* group) {
  if (!reader.Took("sentinels")) group->sentinels = group->own_hosts ? 3 : servers;
  if (!group->own_hosts && group->sentinels > servers) {
    ErrorAt(reader.sink(), *reader.Value("sentinels"),
            "there are more Sentinels than hosts of servers", "add own_hosts: true");
  }
  if (!reader.Took("quorum")) group->quorum = group->sentinels / 2 + 1;
  if (group->quorum > group->sentinels) {
    const TreeNode& key = reader.KeyNode("quorum");
    reader.sink()->Add(Severity::kWarning, key.place, key.length,
                       "the quorum exceeds the number of Sentinels, so they never fail over",
                       "lower quorum, or raise sentinels");
  }
  const auto is_plain = [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '-' || c == '_' || c == '.';
  };
  if (group->primary_name.empty() || !std::ranges::all_of(group->primary_name, is_plain)) {
    ErrorAt(reader.sink(), *reader.Value("name"), "invalid name " + Quoted(group->primary_name),
            "expected letters, digits, '-', '_' and '.'");
  }
}

void RefuseKey(const MapReader& reader, std::string_view key, const std::string& help) {
  if (reader.Has(key))
    ErrorAt(reader.sink(), reader.KeyNode(key), Quoted(key) + " needs a cluster", help);
}

// Refuses the other sections that describe the nodes, and returns a reader of the one under `key`.
std::optional<MapReader> OpenGroup(const MapReader& root, std::string_view key) {
  if (root.Has("cluster") || (root.Has("sentinel") && root.Has("standalone"))) {
    ErrorAt(root.sink(), root.KeyNode(key),
            "a scenario has one of cluster, sentinel and standalone", "remove the others");
  }
  RefuseKey(root, "rules", "a group runs real programs; choose them with --binary");
  root.context()->settings = SettingsOf::kBinary;
  return root.Child(key);
}

}  // namespace

constexpr SectionInfo kSentinelSection = {"sentinel", "a primary with replicas and Sentinels",
                                          kSentinelKeys, "replicas zones"};
constexpr SectionInfo kSentinelConfigSection = {
    "sentinel.config", "settings of the Sentinels", kSentinelConfigKeys,
    "down-after-milliseconds failover-timeout master-reboot-down-after-period"};
constexpr SectionInfo kStandaloneSection = {
    "standalone", "a primary with replicas, without Sentinel", kStandaloneKeys, "replicas zones"};
constexpr SectionInfo kEndpointSection = {"endpoint", "a managed endpoint that follows the primary",
                                          kEndpointKeys};

void LoadSentinel(const MapReader& root, Scenario* scenario) {
  if (!root.Has("sentinel")) return;
  SentinelSpec spec;
  spec.group.sentinels = 1 + spec.replicas;
  if (std::optional<MapReader> reader = OpenGroup(root, "sentinel")) {
    reader->ReadAll(&spec);
    root.context()->cluster_known = !reader->Rejected("replicas");
    CompleteSentinels(*reader, 1 + spec.replicas, &spec.group);
  }
  scenario->zones = spec.zones;
  MakeGroup(spec.group, spec.replicas, scenario);
}

void LoadStandalone(const MapReader& root, Scenario* scenario) {
  if (!root.Has("standalone") || root.Has("sentinel")) return;
  StandaloneSpec spec;
  if (std::optional<MapReader> reader = OpenGroup(root, "standalone")) {
    reader->ReadAll(&spec);
    root.context()->cluster_known = !reader->Rejected("replicas");
  }
  scenario->zones = spec.zones;
  MakeGroup(spec.group, spec.replicas, scenario);
}

std::string SentinelText(const Scenario& s) {
  if (!s.group || s.group->control != GroupSpec::Control::kSentinel) return "";
  return MapWriter(Section::kSentinel, SentinelSpec{s.replicas_per_shard, s.zones, *s.group})
      .Braces();
}

std::string StandaloneText(const Scenario& s) {
  if (!s.group || s.group->control == GroupSpec::Control::kSentinel) return "";
  return MapWriter(Section::kStandalone, StandaloneSpec{s.replicas_per_shard, s.zones, *s.group})
      .Braces();
}

void LoadWorkloadOfGroup(const MapReader& root, Scenario* scenario) {
  if (!root.Has("workload")) {
    scenario->workload = WorkloadSpec::WithoutClients();
    scenario->workload->initial_keys = scenario->has_default_limits;
  }
  if (!scenario->workload) return;
  if (scenario->workload->library != "none" || scenario->workload->mixed) {
    ErrorAt(root.sink(), root.KeyNode("workload"), "'library' and 'mixed' are clients of a cluster",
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
