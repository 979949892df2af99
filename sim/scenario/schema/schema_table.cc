#include "sim/scenario/schema/schema_table.h"

#include <algorithm>
#include <array>

#include "core/base/strings.h"
#include "core/cluster/settings/bugs.h"
#include "core/cluster/settings/rules.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/schema/schema_app.h"
#include "sim/scenario/schema/schema_data.h"
#include "sim/scenario/schema/schema_group.h"
#include "sim/scenario/schema/schema_timeline.h"
#include "sim/scenario/schema/schema_workload.h"

namespace gossamer::sim {
namespace {

using Words = std::vector<std::string_view>;

Words NamesOf(const std::vector<NameInfo>& infos) {
  Words words;
  for (const NameInfo& info : infos) words.push_back(info.name);
  return words;
}

Words StateWords() { return NamesOf(StateNames()); }
Words InvariantWords() { return NamesOf(InvariantNames()); }
Words PresetWords() { return {"none", "redis-7", "redis-7-debug", "gossamer"}; }
Words StartWords() { return {"formed", "cold", "meet"}; }
Words RoleWords() { return {"any", "primary", "replica"}; }
Words ProcessWords() { return {"server", "sentinel", "host"}; }
Words OfWords() { return {"nodes", "primaries", "replicas", "shards"}; }
Words VanishedWords() { return {"drop", "refuse", "unreachable"}; }
Words AboutWords() { return {"any", "live", "victims", "survivors"}; }

using enum ValueType;

constexpr int64_t kSecond = 1'000'000;
constexpr int64_t kDay = 86'400 * kSecond;

constexpr KeyInfo kScenarioKeys[] = {
    {.key = "version",
     .type = kInteger,
     .about = "version of the language; 2 has default limits on harm, and initial keys",
     .required = true,
     .min = kScenarioVersion,
     .max = kLatestScenarioVersion},
    {.key = "name", .about = "a title for reports", .required = true},
    {.key = "about", .about = "what the scenario shows, in a line or two"},
    {.key = "seed",
     .type = kSeed,
     .about = "seed of every random choice; --seed and --seeds override it",
     .default_text = "1"},
    {.key = "seeds", .type = kSeeds, .about = "seeds of a sweep; --seeds overrides them"},
    {.key = "matrix",
     .type = kMatrix,
     .about = "the axes of a study, by name: either a list of values, each substituted for "
              "`${name}`, or a map from labels to partial scenarios, each merged over the file"},
    {.key = "exclude",
     .type = kExclusions,
     .about = "cells of the matrix that are left out: maps from axis to label"},
    {.key = "rules",
     .type = kWordOrSection,
     .about = "rule set or server version that the nodes follow, or one with bugs to plant",
     .default_text = "gossamer",
     .child = Section::kRules,
     .words = RuleNames},
    {.key = "cpu",
     .type = kWordOrSection,
     .about = "the CPU cost model, or `none`",
     .default_text = "none",
     .child = Section::kCpu,
     .words = PresetWords},
    {.key = "cluster", .type = kSection, .about = "the nodes", .child = Section::kCluster},
    {.key = "sentinel",
     .type = kSection,
     .about = "in place of `cluster`: a primary with replicas and Sentinels",
     .child = Section::kSentinel},
    {.key = "standalone",
     .type = kSection,
     .about = "in place of `cluster`: a primary with replicas, and perhaps a managed endpoint",
     .child = Section::kStandalone},
    {.key = "network",
     .type = kSection,
     .about = "the network between the nodes",
     .child = Section::kNetwork},
    {.key = "disk", .type = kSection, .about = "their disks", .child = Section::kDisk},
    {.key = "replication",
     .type = kSection,
     .about = "the replication stream from primaries to replicas",
     .child = Section::kReplication},
    {.key = "data",
     .type = kSection,
     .about = "the size of the data set, in a scenario without a workload",
     .child = Section::kData},
    {.key = "workload",
     .type = kSection,
     .about = "the application's clients and their requests",
     .child = Section::kWorkload},
    {.key = "app",
     .type = kSection,
     .about = "how the program of --app runs",
     .child = Section::kApp},
    {.key = "duration",
     .type = kDuration,
     .about = "virtual time at which the run ends",
     .default_text = "60s",
     .min = 1,
     .max = 30 * kDay},
    {.key = "timeline",
     .type = kSections,
     .about = "faults and actions",
     .child = Section::kTimelineItem},
    {.key = "expect",
     .type = kSections,
     .about = "the conditions for a pass; in version 2 they add to the default limits, and in "
              "version 1 they replace the defaults",
     .child = Section::kExpectation,
     .min = 1},
};

constexpr KeyInfo kRulesKeys[] = {
    {.key = "base",
     .type = kWord,
     .about = "rule set or server version that the nodes follow",
     .required = true,
     .words = RuleNames},
    {.key = "bugs", .type = kNames, .about = "bugs to plant in the rule set", .words = BugNames},
};

constexpr KeyInfo kCpuKeys[] = {
    {.key = "preset",
     .type = kWord,
     .about = "table of costs per message, entry, connect, byte and fsync",
     .required = true,
     .words = PresetWords},
    {.key = "scale",
     .type = kFactor,
     .about = "multiplies CPU costs, 0.01 to 10000; disk waits are not scaled",
     .default_text = "1"},
    {.key = "memory_scale",
     .type = kFactor,
     .about = "multiplies memory-bound costs, which are the scans of failure reports",
     .default_text = "1"},
    {.key = "cores_per_machine",
     .type = kInteger,
     .about = "cores that the nodes of a machine share; 0: each node has its own",
     .default_text = "0",
     .max = 1024},
    {.key = "nodes_per_machine",
     .type = kInteger,
     .about = "nodes on one machine",
     .default_text = "1",
     .min = 1,
     .max = kMaxScenarioNodes},
    {.key = "shared_cache",
     .type = kBoolean,
     .about = "whether an idle core picks up a node that is waiting for another core, as Linux "
              "does when cores share a cache; virtual machines may not expose one",
     .default_text = "true"},
    {.key = "background",
     .type = kShare,
     .about =
         "share of each core that other processes use, in bursts of 0.3 ms on average; at most 95%",
     .default_text = "0%"},
};

constexpr KeyInfo kClusterKeys[] = {
    {.key = "shards",
     .type = kInteger,
     .about = "shards, each with one primary; they share the 16384 slots evenly",
     .default_text = "3",
     .min = 1,
     .max = kMaxScenarioNodes},
    {.key = "replicas_per_shard",
     .type = kInteger,
     .about = "replicas of each primary",
     .default_text = "1",
     .max = kMaxScenarioNodes - 1},
    {.key = "zones",
     .type = kZones,
     .about = "failure domains; the nodes of each shard are spread over them. For an existing "
              "cluster, a map assigns nodes to zones by address range, pattern (10.1.*) or node"},
    {.key = "hosts",
     .type = kHosts,
     .about = "machines that nodes share, each in one zone; a number names them host-0, host-1 and "
              "so on. For an existing cluster, a map assigns nodes to hosts as for zones",
     .min = 1,
     .max = kMaxScenarioNodes},
    {.key = "config",
     .type = kConfig,
     .about = "cluster-* options of all nodes, by Valkey's names"},
    {.key = "start",
     .type = kWordOrSection,
     .about =
         "formed: a sampled steady state; cold: formed, but all nodes start at the same instant; "
         "meet: new nodes are joined with CLUSTER MEET; or your own cluster, from its nodes.conf",
     .default_text = "formed",
     .child = Section::kStart,
     .words = StartWords},
    {.key = "nodes",
     .type = kSections,
     .about = "other options or rules for some nodes",
     .child = Section::kNodeOverride},
    {.key = "thread_delay",
     .type = kDuration,
     .about = "with --binary: threads and child processes are late by up to this time at random "
              "system calls, and ready events come in random order",
     .default_text = "0s",
     .max = kSecond / 10},
};

constexpr KeyInfo kStartKeys[] = {
    {.key = "nodes_conf",
     .about = "a file in the scenario's directory: the nodes.conf of any node, or a CLUSTER NODES "
              "reply"},
    {.key = "cluster_nodes", .about = "a CLUSTER NODES reply, pasted as a text block"},
};

constexpr KeyInfo kNodeOverrideKeys[] = {
    {.key = "target",
     .type = kSection,
     .about = "which nodes, by their roles at the start",
     .required = true,
     .child = Section::kTarget},
    {.key = "config", .type = kConfig, .about = "cluster-* options of these nodes"},
    {.key = "rules",
     .type = kWordOrSection,
     .about = "rule set or server version that these nodes follow, or one with bugs to plant",
     .child = Section::kRules,
     .words = RuleNames},
    {.key = "link_down_for",
     .type = kDuration,
     .about = "their replication link has been down for this long at the start, and stays down",
     .max = 30 * kDay},
    {.key = "never_synced",
     .type = kBoolean,
     .about = "as link_down_for, but replicas have never synced and have no data",
     .default_text = "false"},
};

constexpr KeyInfo kNetworkKeys[] = {
    {.key = "latency",
     .type = kLatency,
     .about = "one-way latency between nodes",
     .default_text = "300us"},
    {.key = "between_zones",
     .type = kSection,
     .about = "overrides for links between different zones",
     .child = Section::kBetweenZones},
    {.key = "loss",
     .type = kShare,
     .about = "share of packets that TCP must retransmit",
     .default_text = "0%"},
    {.key = "bandwidth",
     .type = kRate,
     .about = "outbound bandwidth of each node; unlimited by default",
     .min = 1000},
    {.key = "vanished_address",
     .type = kWord,
     .about = "what happens to connection attempts to an address that a node has given up",
     .default_text = "drop",
     .words = VanishedWords},
    {.key = "dns_delay",
     .type = kDuration,
     .about =
         "time until a node's announced host name resolves to its new address; needs a workload",
     .default_text = "0s",
     .max = 3600 * kSecond},
};

constexpr KeyInfo kBetweenZonesKeys[] = {
    {.key = "latency",
     .type = kLatency,
     .about = "one-way latency between zones; replaces network.latency",
     .required = true},
};

constexpr KeyInfo kDiskKeys[] = {
    {.key = "fsync",
     .type = kDuration,
     .about = "duration of an fsync",
     .default_text = "1ms",
     .max = 60 * kSecond},
};

constexpr KeyInfo kReplicationKeys[] = {
    {.key = "write_rate",
     .type = kRate,
     .about = "rate at which clients write to each primary; no writes by default"},
    {.key = "lag",
     .type = kDuration,
     .about = "replication lag",
     .default_text = "1ms",
     .max = 3600 * kSecond},
};

constexpr KeyInfo kTargetKeys[] = {
    {.key = "role",
     .type = kWord,
     .about = "role at that moment, in the node's own view",
     .default_text = "any",
     .words = RoleWords},
    {.key = "process",
     .type = kWord,
     .about = "with `sentinel`, what is hit on the matching hosts; by default `host` for host-loss "
              "and for faults of links and clocks, else `server`",
     .words = ProcessWords},
    {.key = "shard", .type = kNumbers, .about = "shards, from 0", .max = kMaxScenarioNodes - 1},
    {.key = "zone", .type = kNames, .about = "zones"},
    {.key = "host", .type = kNames, .about = "hosts, as cluster.hosts names them"},
    {.key = "node",
     .type = kNodes,
     .about = "nodes by index: first the primary of each shard, then the replicas; in a cluster "
              "from a layout also by node ID or its prefix, ip:port, host name or announced name",
     .max = kMaxScenarioNodes - 1},
    {.key = "nodes",
     .type = kNumbers,
     .about = "a range of node indexes: 0-99",
     .max = kMaxScenarioNodes - 1},
    {.key = "killed",
     .type = kBoolean,
     .about = "true: only nodes that are down; false: only others"},
    {.key = "triggered",
     .type = kBoolean,
     .about = "the node on which the event of `when` happened"},
    {.key = "percent", .type = kShare, .about = "a random share of the matching nodes, rounded up"},
    {.key = "count",
     .type = kInteger,
     .about = "this many of the matching nodes, chosen at random",
     .min = 1,
     .max = kMaxScenarioNodes},
    {.key = "all", .type = kBoolean, .about = "all matching nodes, which is the default"},
    {.key = "one", .type = kBoolean, .about = "one matching node, chosen at random"},
    {.key = "of",
     .type = kWord,
     .about = "what percent and count refer to: matching nodes, those with a role, or whole shards",
     .default_text = "nodes",
     .words = OfWords},
    {.key = "keep_one_per_shard",
     .type = kBoolean,
     .about = "never select the last live node of a shard",
     .default_text = "false"},
};

constexpr KeyInfo kExpectationKeys[] = {
    {.key = "state", .type = kWord, .about = "a state of the cluster", .words = StateWords},
    {.key = "event",
     .type = kWord,
     .about = "an event of some node",
     .words = timeline_schema::EventWords},
    {.key = "metric", .type = kMetric, .about = "a measured quantity, such as fail.p99"},
    {.key = "invariant",
     .type = kWord,
     .about = "an invariant that must hold throughout, or all",
     .words = InvariantWords},
    {.key = "output",
     .type = kText,
     .about = "a text in a line that the program of --app prints or writes to a file"},
    {.key = "within",
     .type = kDuration,
     .about = "the state must hold within this time after `after`",
     .max = 30 * kDay},
    {.key = "after",
     .type = kDuration,
     .about = "virtual time from which `within` counts; by default the first incident",
     .max = 30 * kDay},
    {.key = "by",
     .type = kMoment,
     .about = "the state holds at that virtual time; or `end`",
     .max = 30 * kDay},
    {.key = "about",
     .type = kWord,
     .about = "for an event, count only those about live nodes or victims; for a state, survivors "
              "ignores lost shards",
     .default_text = "any",
     .words = AboutWords},
    {.key = "never",
     .type = kBoolean,
     .about = "the event or output never occurs",
     .default_text = "false"},
    {.key = "min",
     .type = kBound,
     .about = "minimum value, in the metric's unit; for an event or output, the minimum count"},
    {.key = "max", .type = kBound, .about = "maximum value"},
    {.key = "except",
     .type = kNames,
     .about = "invariants that `invariant: all` leaves out",
     .words = InvariantWords},
};

constexpr SectionInfo kSectionTable[] = {
    {"", "", {}},
    {"scenario", "one simulated cluster, what happens to it, and what must hold", kScenarioKeys},
    {"rules", "rules with bugs", kRulesKeys},
    {"cpu", "the CPU cost model", kCpuKeys},
    {"cluster", "the nodes", kClusterKeys},
    {"start", "the initial state of the cluster", kStartKeys},
    {"cluster.nodes item", "options of some nodes", kNodeOverrideKeys},
    {"network", "the links", kNetworkKeys},
    {"between_zones", "links between zones", kBetweenZonesKeys},
    {"disk", "the disks", kDiskKeys},
    {"replication", "the replication stream", kReplicationKeys},
    {"data", "the size of the data set, and the time that it takes to handle it", kDataKeys},
    {"workload", "the clients of an application", kWorkloadKeys},
    {"mixed", "clients with many commands, whose histories are checked", kMixedKeys},
    {"timeline item", "a fault or an action", timeline_schema::kKeys},
    {"target", "selects nodes; all conditions must hold", kTargetKeys},
    {"expectation", "one condition for a pass", kExpectationKeys},
    {"app", "your own client program", kAppKeys},
    {"http", "requests to an application that is a web service", kHttpKeys},
    {"sentinel", "a primary with replicas and Sentinels", kSentinelKeys},
    {"sentinel.config", "settings of the Sentinels", kSentinelConfigKeys},
    {"standalone", "a primary with replicas, without Sentinel", kStandaloneKeys},
    {"endpoint", "a managed endpoint that follows the primary", kEndpointKeys},
};
static_assert(std::size(kSectionTable) == kSectionCount);

}  // namespace

const KeyInfo* SectionInfo::Find(std::string_view key) const {
  const auto found =
      std::find_if(keys.begin(), keys.end(), [&](const KeyInfo& info) { return info.key == key; });
  return found == keys.end() ? nullptr : &*found;
}

std::vector<std::string_view> SectionInfo::KeyNames() const {
  Words names;
  for (const KeyInfo& info : keys) names.push_back(info.key);
  return names;
}

const SectionInfo& SchemaSection(Section section) {
  return kSectionTable[static_cast<size_t>(section)];
}

}  // namespace gossamer::sim
