#include "sim/audit/variant.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/bus/types.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/scenario/layout/layout.h"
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

void Follow(const NodesConfNode& primary, NodesConfNode* replica) {
  replica->flags = static_cast<uint16_t>((replica->flags & ~flag::kPrimary) | flag::kReplica);
  replica->replicaof = primary.name;
  replica->config_epoch = primary.config_epoch;
  replica->shard_id = primary.shard_id;
}

void Promote(NodesConfNode* replica, NodesConfNode* primary, NodesConf* layout) {
  replica->flags = static_cast<uint16_t>((replica->flags & ~flag::kReplica) | flag::kPrimary);
  replica->replicaof.reset();
  replica->slots = std::exchange(primary->slots, {});
  primary->migrating.clear();
  primary->importing.clear();
  ++layout->current_epoch.value;
  replica->config_epoch = layout->current_epoch;
  for (NodesConfNode& node : layout->nodes) {
    if (&node == primary || node.replicaof == primary->name) Follow(*replica, &node);
  }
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
    : placement_(PlacementOf(facts.scenario)),
      cluster_(facts.scenario),
      persistence_(placement_.nodes.size(), WorkloadSpec::Persistence::kAofEverySecond),
      sync_directives_(facts.sync_directives) {
  for (size_t i = 0; i < placement_.nodes.size(); ++i) index_of_.push_back(static_cast<int64_t>(i));
  for (const int64_t node : facts.snapshots_only) {
    persistence_[static_cast<size_t>(node)] = WorkloadSpec::Persistence::kDumps;
  }
  for (const int64_t node : facts.without_persistence) {
    persistence_[static_cast<size_t>(node)] = WorkloadSpec::Persistence::kNone;
  }
  cluster_.name = "audit";
  cluster_.about.clear();
  cluster_.expect.clear();
  uint64_t& rate = cluster_.replication.write_bytes_per_s;
  if (rate == 0) rate = kNominalBytesPerS;
}

void Variant::Apply(const Step& step) {
  NodesConf layout = *cluster_.layout;
  for (const Move& move : step) {
    NodesConfNode& node = layout.nodes[placement_.nodes[move.node].line];
    NodesConfNode& primary = layout.nodes[placement_.nodes[move.primary].line];
    move.is_failover() ? Promote(&node, &primary, &layout) : Follow(primary, &node);
  }
  audit::Apply(step, &placement_);

  std::vector<int64_t> index_by_line(layout.nodes.size());
  int64_t next = 0;
  for (const LayoutNode& node : RunningNodes(layout)) index_by_line[node.line] = next++;
  std::vector<int64_t> renumbered(index_of_.size());
  for (size_t i = 0; i < index_of_.size(); ++i) {
    const int64_t index = index_by_line[placement_.nodes[i].line];
    renumbered[static_cast<size_t>(std::exchange(index_of_[i], index))] = index;
  }
  const auto renumber = [&renumbered](std::vector<int64_t>* nodes) {
    for (int64_t& node : *nodes) node = renumbered[static_cast<size_t>(node)];
    std::ranges::sort(*nodes);
  };
  for (HostSpec& host : cluster_.hosts) renumber(&host.nodes);
  for (NodeOverride& over : cluster_.overrides) renumber(&over.target.nodes);
  cluster_.layout = std::make_shared<const NodesConf>(std::move(layout));
}

void Variant::Apply(const Setting& setting) {
  if (setting.kind == Setting::Kind::kAppendOnly) {
    std::ranges::fill(persistence_, WorkloadSpec::Persistence::kAofEverySecond);
  } else if (setting.kind == Setting::Kind::kReplicaBuffer) {
    cluster_.data->hard_limit_bytes = setting.value;
    cluster_.data->soft_limit_bytes = 0;
  } else {
    cluster_.config[setting.directive()] = setting.text();
    for (NodeOverride& over : cluster_.overrides) over.config.erase(setting.directive());
    std::erase_if(cluster_.overrides,
                  [](const NodeOverride& over) { return over.config.empty() && !over.rules; });
  }
}

Duration Variant::node_timeout() const {
  Duration longest = OptionsOf(cluster_.config).node_timeout;
  for (const NodeOverride& over : cluster_.overrides) {
    if (!over.config.contains("cluster-node-timeout")) continue;
    longest = std::max(longest, OptionsOf(over.config).node_timeout);
  }
  return longest;
}

Duration Variant::FullSyncTime() const {
  const uint32_t slots = std::ranges::max(placement_.shards, {}, &PlacedShard::slots).slots;
  const uint64_t bytes = cluster_.data->shard_bytes / kSlots * slots * placement_.voters;
  return Seconds(static_cast<int64_t>(bytes / kSlowSyncBytesPerS)) + kMargin;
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
  using enum WorkloadSpec::Persistence;
  if (sync_directives_.empty()) return scenario;
  // Lost writes at this rate are a figure of asynchronous replication.
  scenario.replication.write_bytes_per_s = 0;
  if (placement_.nodes.size() > kMostSyncNodes) return scenario;
  WorkloadSpec& workload = scenario.workload.emplace();
  workload.policy = FindLibrary(workload.library).policy;
  workload.rate = 10;
  workload.keys = 100;
  workload.server = sync_directives_;
  const auto any_has = [this](auto kind) { return std::ranges::count(persistence_, kind) > 0; };
  workload.persistence = any_has(kNone) ? kNone : any_has(kDumps) ? kDumps : kAofEverySecond;
  scenario.data.reset();
  return scenario;
}

Scenario Variant::Idle() const { return With({}, node_timeout() * kTwoElectionsTimeouts); }

Scenario Variant::Loss(std::span<const size_t> nodes, FaultKind fault, bool recovers) const {
  const int64_t timeouts = recovers ? kManyElectionsTimeouts : kTwoElectionsTimeouts;
  return WithSync(With({Fault(fault, nodes)}, node_timeout() * timeouts));
}

Scenario Variant::Restart(std::span<const size_t> nodes, Duration down) const {
  TimelineItem crash = Fault(FaultKind::kKill, nodes);
  crash.length = down;
  const Duration loading = cluster_.data ? FullSyncTime() : Duration{};
  return WithSync(With({crash}, down + loading + node_timeout() * kManyElectionsTimeouts));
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

Scenario Variant::FullSync(size_t replica) const {
  TimelineItem crash = Fault(FaultKind::kKill, {&replica, 1});
  crash.length = kRestartTime;
  // The replica first loads its own data.
  return With({crash}, FullSyncTime() * 2);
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
  return With(std::move(timeline), period * times);
}

Scenario Variant::Rehearsal(std::span<const Step> steps) const {
  std::vector<TimelineItem> timeline;
  Duration elapsed;
  for (const Step& step : steps) {
    for (const Move& move : step) {
      TimelineItem& command = timeline.emplace_back();
      command.at = SettleTime() + elapsed;
      command.is_fault = false;
      command.action = move.is_failover() ? ActionKind::kFailover : ActionKind::kReplicate;
      command.target = TargetOf({&move.node, 1});
      if (!move.is_failover()) command.to = TargetOf({&move.primary, 1});
    }
    elapsed += step.front().is_failover() ? Seconds(2) : kMargin;
  }
  Scenario scenario = With(std::move(timeline), elapsed);
  // The operator waits for each sync, so its length does not matter here.
  scenario.data.reset();
  return scenario;
}

Scenario WithClients(Scenario scenario, const std::string& library,
                     WorkloadSpec::Persistence persistence, Duration length) {
  WorkloadSpec& workload = scenario.workload ? *scenario.workload : scenario.workload.emplace();
  workload.library = library;
  workload.policy = FindLibrary(library).policy;
  workload.persistence = persistence;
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
