// The sections `cpu`, `network`, `disk` and `replication`.
#include <optional>
#include <string>

#include "sim/scenario/load/fields.h"
#include "sim/scenario/load/load_parts.h"

namespace gossamer::sim {
namespace {

// Above this share nodes hardly ever run.
constexpr Ppm kMaxBackground{950'000};

constexpr KeyInfo kCpuKeys[] = {
    Key("preset", Member<&CpuSpec::preset>(),
        "table of costs per message, entry, connect, byte and fsync",
        {.required = true, .words = CpuPresetWords}),
    Key("scale", Member<&CpuSpec::scale_percent>(),
        "multiplies CPU costs, 0.01 to 10000; disk waits are not scaled",
        {.type = ValueType::kFactor}),
    Key("memory_scale", Member<&CpuSpec::memory_scale_percent>(),
        "multiplies memory-bound costs, which are the scans of failure reports",
        {.type = ValueType::kFactor}),
    Key("cores_per_machine", Member<&CpuSpec::cores_per_machine>(),
        "cores that the nodes of a machine share; 0: each node has its own", {.max = 1024}),
    Key("nodes_per_machine", Member<&CpuSpec::nodes_per_machine>(), "nodes on one machine",
        {.always_written = true, .min = 1, .max = kMaxScenarioNodes}),
    Key("shared_cache", Member<&CpuSpec::shared_cache>(),
        "whether an idle core picks up a node that is waiting for another core, as Linux does when "
        "cores share a cache; virtual machines may not expose one"),
    Key("background", Member<&CpuSpec::background>(),
        "share of each core that other processes use, in bursts of 0.3 ms on average; at most 95%"),
};

void CheckCpu(const MapReader& cpu, const CpuSpec& spec) {
  const bool shares = spec.cores_per_machine > 0 || cpu.Rejected("cores_per_machine");
  if (spec.nodes_per_machine > 1 && !shares) {
    ErrorAt(cpu.sink(), cpu.KeyNode("nodes_per_machine"),
            "nodes share a machine's cores: nodes_per_machine needs cores_per_machine");
  }
  if (!spec.shared_cache && !shares) {
    ErrorAt(cpu.sink(), cpu.KeyNode("shared_cache"),
            "shared_cache applies to shared cores and needs cores_per_machine");
  }
  if (spec.background.value > kMaxBackground.value) {
    ErrorAt(cpu.sink(), *cpu.Value("background"), "background is at most 95%");
  } else if (spec.preset == "none" && spec.background.value != 0) {
    ErrorAt(cpu.sink(), *cpu.Value("background"), "background needs a cpu preset other than none");
  }
}

std::vector<std::string_view> VanishedWords() { return {"drop", "refuse", "unreachable"}; }

void ReadVanished(const MapReader& network, Scenario* scenario) {
  std::string word;
  network.Read("vanished_address", &word);
  scenario->refuses_vanished = word == "refuse";
  scenario->unreachable_vanished = word == "unreachable";
}

std::string VanishedText(const Scenario& scenario) {
  if (scenario.unreachable_vanished) return "unreachable";
  return scenario.refuses_vanished ? "refuse" : "drop";
}

constexpr KeyInfo kNetworkKeys[] = {
    Key("latency", Member<&Scenario::latency>(), "one-way latency between nodes"),
    Key("between_zones", Nested<Scenario>(), "overrides for links between different zones",
        {.child = Section::kBetweenZones}),
    Key("loss", Member<&Scenario::loss>(), "share of packets that TCP must retransmit"),
    Key("bandwidth", Member<&Scenario::bandwidth_bytes_per_s>(),
        "outbound bandwidth of each node; unlimited by default",
        {.type = ValueType::kRate, .min = 1000}),
    Key("vanished_address", ByHand<ReadVanished, VanishedText>(),
        "what happens to connection attempts to an address that a node has given up",
        {.words = VanishedWords}),
    Key("dns_delay", Member<&Scenario::dns_delay>(),
        "time until a node's announced host name resolves to its new address; needs a workload",
        {.max = kHourUs}),
};

constexpr KeyInfo kBetweenZonesKeys[] = {
    Key("latency", Member<&Scenario::between_zones>(),
        "one-way latency between zones; replaces network.latency", {.required = true}),
};

constexpr KeyInfo kDiskKeys[] = {
    Key("fsync", Member<&Scenario::fsync>(), "duration of an fsync", {.max = 60 * kSecondUs}),
};

constexpr KeyInfo kReplicationKeys[] = {
    Key("write_rate", Member<&ReplicationSpec::write_bytes_per_s>(),
        "rate at which clients write to each primary; no writes by default",
        {.type = ValueType::kRate}),
    Key("lag", Member<&ReplicationSpec::lag>(), "replication lag", {.max = kHourUs}),
};

// Without `data` or a workload there are no output buffers, so replicas would seem to keep up.
void CheckWriteRate(const MapReader& replication, const Scenario& scenario) {
  const uint64_t link = scenario.bandwidth_bytes_per_s;
  const bool has_replicas = scenario.node_count() > scenario.shards;
  if (!has_replicas || link == 0 || scenario.replication.write_bytes_per_s <= link) return;
  const TreeNode& key = replication.KeyNode("write_rate");
  replication.sink()->Add(
      Severity::kWarning, key.place, key.length,
      "write_rate exceeds network.bandwidth, so real replicas could not keep up",
      "add data: {size_per_shard: 1GB} to simulate their lag and output buffers");
}

}  // namespace

constexpr SectionInfo kCpuSection = {"cpu", "the CPU cost model", kCpuKeys};
constexpr SectionInfo kNetworkSection = {"network", "the links", kNetworkKeys};
constexpr SectionInfo kBetweenZonesSection = {"between_zones", "links between zones",
                                              kBetweenZonesKeys};
constexpr SectionInfo kDiskSection = {"disk", "the disks", kDiskKeys};
constexpr SectionInfo kReplicationSection = {"replication", "the replication stream",
                                             kReplicationKeys};

std::vector<std::string_view> CpuPresetWords() {
  return {"none", "redis-7", "redis-7-debug", "gossamer"};
}

void LoadCpu(const MapReader& root, Scenario* scenario) {
  const TreeNode* value = root.Value("cpu");
  if (value == nullptr) return;
  if (value->kind != TreeNode::Kind::kMap) {
    root.Read("cpu", &scenario->cpu.preset);
    return;
  }
  MapReader cpu(*value, Section::kCpu, root.context());
  cpu.ReadAll(&scenario->cpu);
  CheckCpu(cpu, scenario->cpu);
}

std::string CpuText(const Scenario& scenario) {
  const CpuSpec& cpu = scenario.cpu;
  MapWriter map(Section::kCpu, cpu);
  if (cpu.cores_per_machine == 0) {
    map.Drop("nodes_per_machine");
    map.Drop("shared_cache");
  }
  const std::string all = map.Braces();
  return all.contains(',') ? all : cpu.preset;
}

void LoadNetwork(const MapReader& root, Scenario* scenario) {
  std::optional<MapReader> network = root.Child("network");
  if (!network) return;
  network->ReadAll(scenario);
  if (root.Has("app") || root.context()->has_application) return;
  if (scenario->unreachable_vanished) {
    ErrorAt(root.sink(), network->KeyNode("vanished_address"),
            "unreachable needs an application: nodes and built-in clients treat it as drop",
            "add app: {copies: 1}, and run it with --app");
  }
  if (scenario->dns_delay.us > 0 && !root.Has("workload")) {
    ErrorAt(root.sink(), network->KeyNode("dns_delay"),
            "dns_delay needs a workload: only clients resolve host names",
            "add workload: {rate: 100}");
  }
}

void LoadReplication(const MapReader& root, Scenario* scenario) {
  std::optional<MapReader> replication = root.Child("replication");
  if (!replication) return;
  replication->ReadAll(&scenario->replication);
  if (!root.Has("data") && !root.Has("workload")) CheckWriteRate(*replication, *scenario);
}

}  // namespace gossamer::sim
