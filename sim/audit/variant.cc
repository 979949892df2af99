#include "sim/audit/variant.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/audit/layout_edits.h"
#include "sim/scenario/generate/scenario_text.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/client_library.h"
#include "sim/scenario/types/node_options.h"
#include "sim/scenario/types/steady_state.h"

namespace gossamer::sim::audit {
namespace {

// In node timeouts. An election that fails is repeated after four, and several can fail in a row.
constexpr int64_t kTwoElectionsTimeouts = 6;
constexpr int64_t kManyElectionsTimeouts = 30;
constexpr Duration kMargin = Seconds(10);
// If the write rate is unknown, this one measures lost writes in time without filling any buffer.
constexpr uint64_t kNominalBytesPerS = 10'000;
// Well below the measured speeds of saving, sending and loading together.
constexpr uint64_t kSlowSyncBytesPerS = 25'000'000;
constexpr uint64_t kFastWritesBytesPerS = 62'500'000;

WorkloadSpec::Persistence Simulated(Persistence persistence) {
  using enum WorkloadSpec::Persistence;
  constexpr WorkloadSpec::Persistence kKinds[] = {kNone, kDumps, kAofEverySecond};
  return kKinds[static_cast<size_t>(persistence)];
}

bool HasShardWithoutReplica(const Placement& placement) {
  return std::ranges::any_of(placement.shards, [&](const PlacedShard& shard) {
    return shard.slots > 0 && std::ranges::none_of(shard.nodes, [&](size_t node) {
             return placement.nodes[node].up && !placement.nodes[node].primary;
           });
  });
}

}  // namespace

std::string Setting::directive() const {
  constexpr const char* kNames[] = {
      "cluster-node-timeout", "appendonly", "cluster-require-full-coverage",
      "cluster-replica-validity-factor", "client-output-buffer-limit"};
  return kNames[static_cast<size_t>(kind)];
}

std::string Setting::text() const {
  if (kind == Kind::kAppendOnly) return "yes";
  if (kind == Kind::kFullCoverage) return "no";
  if (kind == Kind::kReplicaBuffer) return absl::StrCat("replica ", value >> 20, "mb 0 0");
  return absl::StrCat(value);
}

Variant::Variant(const ClusterFacts& facts)
    : placement_(PlacementOf(facts)),
      cluster_(facts.scenario),
      sync_directives_(facts.sync_directives) {
  for (size_t i = 0; i < placement_.nodes.size(); ++i) index_of_.push_back(static_cast<int64_t>(i));
  cluster_.about.clear();
  cluster_.expect.clear();
  cluster_.replication.write_bytes_per_s = kNominalBytesPerS;
  // No replica has migrated to such a shard in the real cluster, so none may in the simulation.
  if (HasShardWithoutReplica(placement_))
    SetOption("cluster-migration-barrier", absl::StrCat(placement_.nodes.size()));
}

void Variant::Apply(std::span<const Step> steps) {
  NodesConf layout = *cluster_.layout;
  for (const Step& step : steps) {
    for (const Move& move : step) {
      NodesConfNode& node = layout.nodes[placement_.nodes[move.node].line];
      NodesConfNode& primary = layout.nodes[placement_.nodes[move.primary].line];
      move.is_failover() ? Promote(&node, &primary, &layout) : Follow(primary, &node);
    }
    audit::Apply(step, &placement_);
  }
  const std::vector<int64_t> renumbered = ReplaceLayout(std::move(layout), &cluster_);
  for (int64_t& index : index_of_) index = renumbered[static_cast<size_t>(index)];
}

void Variant::Apply(const Setting& setting) {
  if (setting.kind == Setting::Kind::kAppendOnly) {
    for (PlacedNode& node : placement_.nodes) node.traits.persistence = Persistence::kAppendOnly;
  } else if (setting.kind == Setting::Kind::kReplicaBuffer) {
    for (PlacedNode& node : placement_.nodes) {
      node.traits.sync_limits.hard_limit_bytes = setting.value;
      node.traits.sync_limits.soft_limit_bytes = 0;
    }
  } else {
    SetOption(setting.directive(), setting.text());
  }
}

void Variant::SetOption(const std::string& name, const std::string& value) {
  cluster_.config[name] = value;
  for (NodeOverride& over : cluster_.overrides) over.config.erase(name);
  DropEmptyOverrides(&cluster_);
}

ClusterOptions Variant::OptionsOfNode(size_t node) const {
  return OptionsOf(ConfigOf(cluster_, static_cast<size_t>(index_of_[node])));
}

Duration Variant::node_timeout() const {
  Duration longest = OptionsOf(cluster_.config).node_timeout;
  for (const NodeOverride& over : cluster_.overrides) {
    if (!over.config.contains("cluster-node-timeout")) continue;
    longest = std::max(longest, OptionsOf(over.config).node_timeout);
  }
  return longest;
}

Duration FullSyncTime(const PlacedShard& shard) {
  return Seconds(static_cast<int64_t>(shard.data_bytes.value_or(0) / kSlowSyncBytesPerS)) + kMargin;
}

uint64_t SyncBufferBytes(const PlacedShard& shard) {
  if (shard.data_bytes.value_or(0) == 0) return 0;
  return shard.write_bytes_per_s.value_or(0) *
         static_cast<uint64_t>(FullSyncTime(shard).ms() / 1000);
}

bool Variant::SyncMayOverflow(size_t shard) const {
  const uint64_t bytes = SyncBufferBytes(placement_.shards[shard]);
  return std::ranges::any_of(placement_.shards[shard].nodes, [&](size_t node) {
    const DataSpec& limits = placement_.nodes[node].traits.sync_limits;
    const auto exceeds = [&](uint64_t limit) {
      return limit != 0 && bytes > std::max(limit, limits.backlog_bytes);
    };
    return exceeds(limits.hard_limit_bytes) ||
           (exceeds(limits.soft_limit_bytes) &&
            FullSyncTime(placement_.shards[shard]) > limits.soft_limit_time);
  });
}

size_t Variant::ExcerptShards() const {
  if (placement_.nodes.size() <= kExcerptNodes) return placement_.voters;
  const size_t fitting = kExcerptNodes * placement_.voters / placement_.nodes.size();
  return std::min(std::max<size_t>(fitting, 3), placement_.voters);
}

Scenario Variant::Excerpt(Scenario scenario, size_t shard, size_t shards) const {
  if (shards >= placement_.voters)
    return WithLoad(std::move(scenario), shard, placement_.shards[shard].slots);
  std::vector<size_t> lines = {placement_.nodes[*placement_.PrimaryOf(shard)].line};
  for (size_t node = 0; node < placement_.nodes.size() && lines.size() < shards; ++node) {
    if (placement_.Votes(node) && placement_.nodes[node].shard != shard)
      lines.push_back(placement_.nodes[node].line);
  }
  KeepShards(lines, &scenario);
  return WithLoad(std::move(scenario), shard, static_cast<uint32_t>(kSlots / shards));
}

Scenario Variant::WithLoad(Scenario scenario, size_t shard, uint32_t slots) const {
  if (scenario.workload) return scenario;
  const PlacedShard& own = placement_.shards[shard];
  const uint64_t rate = own.write_bytes_per_s.value_or(0);
  if (rate > 0 && scenario.replication.write_bytes_per_s > 0)
    scenario.replication.write_bytes_per_s = rate;
  if (own.data_bytes.value_or(0) == 0) return scenario;
  DataSpec& data =
      scenario.data.emplace(placement_.nodes[*placement_.PrimaryOf(shard)].traits.sync_limits);
  // A scenario has the size of an average shard.
  data.shard_bytes = std::clamp<uint64_t>(
      *own.data_bytes * kSlots / slots / static_cast<uint64_t>(scenario.shards), 1, kMaxDataBytes);
  // A link that carries such writes today is faster than the simulator's default.
  if (rate > kFastWritesBytesPerS) data.transfer_bytes_per_s = rate * 2;
  return scenario;
}

Target Variant::TargetOf(std::span<const size_t> nodes) const {
  Target target;
  for (const size_t node : nodes) {
    if (placement_.nodes[node].up) target.nodes.push_back(index_of_[node]);
  }
  std::ranges::sort(target.nodes);
  return target;
}

Duration Variant::SettleTime() const {
  return std::max(SteadyFrom(cluster_.node_count(), OptionsOf(cluster_.config), cluster_.rules),
                  kMargin);
}

TimelineItem Variant::Fault(FaultKind kind, std::span<const size_t> nodes) const {
  TimelineItem item;
  item.at = SettleTime();
  // Real faults do not keep step with the heartbeats.
  item.spread = node_timeout() / 2;
  item.fault = kind;
  item.target = TargetOf(nodes);
  return item;
}

Scenario Variant::With(std::vector<TimelineItem> timeline, Duration after_settling) const {
  Scenario scenario = cluster_;
  scenario.timeline = std::move(timeline);
  scenario.duration = SettleTime() + node_timeout() / 2 + after_settling + kMargin;
  return scenario;
}

Scenario Variant::WithSync(Scenario scenario) const {
  if (sync_directives_.empty()) return scenario;
  // Lost writes at this rate are a figure of asynchronous replication.
  scenario.replication.write_bytes_per_s = 0;
  if (placement_.nodes.size() > kMostSyncNodes) return scenario;
  WorkloadSpec& workload = scenario.workload.emplace();
  workload.policy = FindLibrary(workload.library).policy;
  workload.rate = 10;
  workload.keys = 100;
  workload.server = sync_directives_;
  const auto persistence_of = [](const PlacedNode& node) {
    return node.up ? node.traits.persistence : Persistence::kAppendOnly;
  };
  workload.persistence =
      Simulated(persistence_of(std::ranges::min(placement_.nodes, {}, persistence_of)));
  return scenario;
}

Scenario Variant::Idle() const { return With({}, node_timeout() * kTwoElectionsTimeouts); }

Scenario Variant::Loss(std::span<const size_t> nodes, FaultKind fault, bool recovers) const {
  const int64_t timeouts = recovers ? kManyElectionsTimeouts : kTwoElectionsTimeouts;
  return WithSync(With({Fault(fault, nodes)}, node_timeout() * timeouts));
}

Scenario Variant::Restart(std::span<const size_t> nodes, Duration down) const {
  std::map<bool, std::vector<size_t>> by_new_address;
  Duration loading;
  for (const size_t index : nodes) {
    const PlacedNode& node = placement_.nodes[index];
    if (node.up) by_new_address[node.traits.pod_address].push_back(index);
    loading = std::max(loading, FullSyncTime(placement_.shards[node.shard]));
  }
  std::vector<TimelineItem> timeline;
  for (const auto& [new_address, members] : by_new_address) {
    TimelineItem& crash = timeline.emplace_back(Fault(FaultKind::kKill, members));
    crash.length = down;
    if (new_address) crash.pod.address = PodSpec::Address::kNew;
    if (by_new_address.size() > 1) crash.spread = {};
  }
  return WithSync(
      With(std::move(timeline), down + loading + node_timeout() * kManyElectionsTimeouts));
}

Scenario Variant::LossDuringOutage(size_t primary) const {
  std::vector<size_t> replicas = placement_.shards[placement_.nodes[primary].shard].nodes;
  std::erase(replicas, primary);
  TimelineItem crash = Fault(FaultKind::kKill, {&primary, 1});
  crash.spread = {};
  TimelineItem outage = Fault(FaultKind::kPartition, replicas);
  outage.at = crash.at + Millis(100);
  outage.spread = {};
  outage.length = kNetworkOutageTime;
  return WithSync(
      With({crash, outage}, kNetworkOutageTime * 2 + node_timeout() * kTwoElectionsTimeouts));
}

Scenario Variant::FullSync(size_t shard) const {
  const PlacedShard& own = placement_.shards[shard];
  const auto replica = std::ranges::find_if(own.nodes, [this](size_t node) {
    return placement_.nodes[node].up && !placement_.nodes[node].primary;
  });
  if (replica == own.nodes.end()) return Excerpt(Idle(), shard, 1);
  TimelineItem crash = Fault(FaultKind::kKill, {&*replica, 1});
  crash.length = kRestartTime;
  // The replica first loads its own data.
  Scenario scenario = With({crash}, FullSyncTime(own) * 2);
  // The buffer limit may be the reason why its link is down.
  for (NodeOverride& over : scenario.overrides) over.link_down_for.reset();
  DropEmptyOverrides(&scenario);
  return Excerpt(std::move(scenario), shard, 1);
}

Scenario Variant::Pauses(Duration length, int64_t count, int64_t times) const {
  const Duration period = length + node_timeout() * 2 + Seconds(1);
  std::vector<TimelineItem> timeline;
  for (int64_t i = 0; i < times; ++i) {
    TimelineItem& pause = timeline.emplace_back(Fault(FaultKind::kPause, {}));
    pause.at += period * i;
    pause.length = length;
    pause.target.role = Target::Role::kPrimary;
    pause.target.killed = false;
    pause.target.count = count;
  }
  return Excerpt(With(std::move(timeline), period * times), 0, ExcerptShards());
}

TimelineItem Variant::Command(ActionKind action, size_t node, Duration at) const {
  TimelineItem command;
  command.at = at;
  command.is_fault = false;
  command.action = action;
  command.target = TargetOf({&node, 1});
  return command;
}

Scenario Variant::Rehearsal(std::span<const Step> steps) const {
  // To fit the time budget, a large cluster overlaps steps that have no shard in common.
  const bool overlaps = placement_.nodes.size() > kMostSyncNodes;
  Scenario scenario = cluster_;
  std::vector<Duration> busy_until(placement_.shards.size());
  Duration next = kMargin;
  for (const Step& step : steps) {
    const Move& first = step.front();
    const Duration at = std::max({next, busy_until[first.from_shard], busy_until[first.to_shard]});
    for (const Move& move : step) {
      TimelineItem& command = scenario.timeline.emplace_back(Command(
          move.is_failover() ? ActionKind::kFailover : ActionKind::kReplicate, move.node, at));
      if (!move.is_failover()) command.to = TargetOf({&move.primary, 1});
    }
    // Older servers announce a new role only with their next pings.
    const Duration end =
        at + (first.is_failover() ? Seconds(2) : std::max(kMargin, node_timeout()));
    busy_until[first.from_shard] = busy_until[first.to_shard] = end;
    next = overlaps ? next + Millis(first.is_failover() ? 300 : 30) : end;
  }
  std::ranges::stable_sort(scenario.timeline, {},
                           [](const TimelineItem& item) { return item.at.us; });
  scenario.duration = *std::max_element(busy_until.begin(), busy_until.end()) + kMargin;
  return WithSync(std::move(scenario));
}

Scenario Variant::Promotions(std::span<const size_t> replicas, bool takeover) const {
  Scenario scenario = cluster_;
  Duration at = Seconds(1);
  for (const size_t replica : replicas) {
    scenario.timeline.emplace_back(Command(ActionKind::kFailover, replica, at)).mode =
        takeover ? "takeover" : "force";
    at += Millis(takeover ? 100 : 1000);
  }
  scenario.duration = at + node_timeout() * 2 + kMargin;
  return scenario;
}

Scenario WithClients(Scenario scenario, const std::string& library, Persistence persistence,
                     Duration length) {
  WorkloadSpec& workload = scenario.workload ? *scenario.workload : scenario.workload.emplace();
  workload.library = library;
  workload.policy = FindLibrary(library).policy;
  workload.persistence = Simulated(persistence);
  // Every shard gets a request each second, and some of them are writes.
  workload.rate = std::max<int64_t>(scenario.shards * 2, 50);
  workload.keys = std::max<int64_t>(scenario.shards * 20, 1000);
  workload.reads = Ppm{500'000};
  scenario.data.reset();
  scenario.replication.write_bytes_per_s = 0;
  scenario.duration = scenario.timeline.front().latest() + length;
  return scenario;
}

}  // namespace gossamer::sim::audit
