#include "sim/fuzz/operations.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/slots/key_slot.h"
#include "sim/clients/key_values.h"
#include "sim/fuzz/classes.h"
#include "sim/fuzz/draw_cluster.h"
#include "sim/fuzz/draw_workload.h"
#include "sim/model/start/start.h"

namespace gossamer::sim {
namespace {

using Builder = TimelineBuilder;
using Role = Target::Role;
using enum ActionKind;
using enum FaultKind;

// Each slot that moves key by key is announced to every node.
constexpr int64_t kMostNodesKeyByKey = 9;

bool IsSync(const Builder& b) { return b.profile() == Profile::kSync; }

// ---- Processes ----

// What is different when the process returns.
void DrawReturn(Builder* b, TimelineItem* item) {
  const Scenario& s = b->scenario();
  if (IsSync(*b) && b->Chance(1, 6)) item->pod.with_sync_conf = false;
  if (b->beyond() && !s.workload && b->Chance(1, 8)) item->pod.with_data = false;
  // Nodes that all move at once cannot find each other, which sync_progress does not allow for.
  const auto moves = [](const TimelineItem& one) { return one.pod.address != PodSpec().address; };
  const bool may_move = item->target.nodes.size() == 1 && std::ranges::none_of(s.timeline, moves);
  if (IsSync(*b) && may_move && b->Chance(1, 5)) item->pod.address = PodSpec::Address::kNew;
}

template <FaultKind kKind>
void Stop(Builder* b) {
  TimelineItem& item = b->AddFault(kKind, b->Nodes());
  if (kKind == kShutdown && !FollowsRelease(b->scenario()) && b->Chance(1, 3)) {
    item.pod.on_sigterm = PodSpec::OnSigterm::kFailover;
  }
  if (kKind != kPause) DrawReturn(b, &item);
}

// A node fails its health check, and a supervisor restarts it, which ends the first fault too.
void RestartUnhealthy(Builder* b) {
  const Target node = b->Node();
  const auto kind = b->Pick<FaultKind>({kPartition, kPartition, kDiskStall, kDiskFull});
  const Duration end = EndOf(b->AddFault(kind, node), b->scenario());
  TimelineItem& item = b->AddFault(b->Pick<FaultKind>({kKill, kHostLoss}), node);
  item.at = std::max(item.at, end - b->FewTrips());
  item.length = Millis(item.length->ms() / 8 + 1);
  DrawReturn(b, &item);
}

void CutPower(Builder* b) {
  Target target;
  if (b->Chance(1, 2)) target.shards = {b->Shard()};
  DrawReturn(b, &b->AddFault(b->Chance(3, 4) ? kHostLoss : kKill, std::move(target)));
}

void KillReplicas(Builder* b) {
  Target target;
  target.role = Role::kReplica;
  target.shards = {b->Shard()};
  b->AddFault(kKill, std::move(target)).length = b->timeout() * 2 + Seconds(8) + b->Length();
}

void Restart(Builder* b) { DrawReturn(b, &b->AddAction(kRestart, b->Nodes())); }
void ChangeAddress(Builder* b) { b->AddAction(kAddressChange, b->Nodes()); }

// The node returns as a new one, and an operator may add it to its shard again.
void ReplaceDisk(Builder* b) {
  if (b->Chance(1, 2)) {
    const auto kind = b->Pick<FaultKind>({kKill, kHostLoss});
    b->AddFault(kind, b->Node()).with_disk = false;
    return;
  }
  TimelineItem& item = b->AddAction(kRollingRestart, b->Node());
  item.with_disk = false;
  item.pod.stop = PodSpec::Stop::kKill;
  item.pod.failover_first = false;
  item.pod.down = b->Length();
}

void RestartPods(Builder* b) {
  using Address = PodSpec::Address;
  using Order = PodSpec::Order;
  TimelineItem& item = b->AddAction(kRollingRestart, {});
  item.target.shards = {b->Shard()};
  if (b->Chance(1, 3)) return;
  PodSpec& pod = item.pod;
  if (!IsSync(*b))
    pod.address = b->Pick<Address>({Address::kSame, Address::kNew, Address::kReused});
  pod.order = b->Pick<Order>({Order::kIndex, Order::kReplicasFirst, Order::kOrdinal});
  pod.failover_first = b->Chance(1, 2);
  pod.down = b->timeout() * b->Pick<int64_t>({1, 3, 6}) / 2;
  if (b->Chance(1, 3)) {
    pod.stop = PodSpec::Stop::kKill;
  } else if (b->Chance(1, 2)) {
    pod.on_sigterm = PodSpec::OnSigterm::kFailover;
  }
  if (b->profile() != Profile::kProtocol) return;
  if (FollowsRelease(b->scenario()) && b->Chance(1, 2)) pod.rules = "gossamer";
  if (b->beyond() && b->Chance(1, 4))
    pod.rules = b->Pick<std::string>({"valkey-8.0", "valkey-9.1"});
}

void Slow(Builder* b) { b->AddFault(kSlow, b->Nodes()).factor = b->Pick<uint32_t>({10, 100}); }

void StallThread(Builder* b) {
  b->AddFault(kStall, b->Node()).mode = b->Pick<std::string>({"data", "reply", "bus"});
}

// ---- Disks and clocks ----

template <FaultKind kKind>
void DisturbDisk(Builder* b) {
  TimelineItem& item = b->AddFault(kKind, b->Chance(1, 12) ? Target{} : b->Nodes());
  if (kKind == kDiskCorrupt) item.length.reset();
}

void SkewClock(Builder* b) {
  b->AddFault(kClockSkew, b->Nodes()).offset = Seconds(b->Pick<int64_t>({-30, 30, -2, 3600}));
}

// With the pause this is a suspended virtual machine.
void StopClock(Builder* b) {
  const FaultKind beside = b->Chance(1, 2) ? kPause : kPartition;
  TimelineItem clock = b->AddFault(beside, b->Node());
  clock.fault = kClockSkew;
  clock.mode = "monotonic";
  clock.drift = Seconds(-1);
  b->scenario().timeline.push_back(std::move(clock));
}

// ---- Links ----

TimelineItem& AddLinkFault(Builder* b, FaultKind kind) {
  using enum PartitionShape;
  TimelineItem& item = b->AddFault(kind, {});
  if (kind != kResetConnection && b->Chance(1, 8)) {
    item.shape = b->Pick<PartitionShape>({kHalves, kBridge, kIsolate, kRing});
    return item;
  }
  if (b->Chance(1, 2)) {
    item.target = b->Nodes();
  } else {
    item.between = b->Sides();
  }
  if (kind != kResetConnection && b->Chance(1, 3)) {
    item.direction = b->Chance(1, 2) ? Direction::kTo : Direction::kFrom;
  }
  return item;
}

template <FaultKind kKind>
void CutLinks(Builder* b) {
  TimelineItem& item = AddLinkFault(b, kKind);
  if (kKind == kResetConnection) item.length.reset();
  if (kKind == kPartition && b->scenario().workload && b->Chance(1, 8)) item.mode = "bus";
}

// Gossip then settles nothing, while clients and replication go on.
void BlockBus(Builder* b) {
  TimelineItem& item = b->AddFault(kPartition, {});
  item.mode = "bus";
  item.shape = PartitionShape::kIsolate;
  item.length = b->timeout() * 4 + b->Length();
}

template <FaultKind kKind>
void DisturbPackets(Builder* b) {
  TimelineItem& item = AddLinkFault(b, kKind);
  if (kKind != kDelay) item.probability = b->Pick<Ppm>({{50'000}, {300'000}, {800'000}});
  // The releases believe what a kernel delivers after minutes, when the run is almost over.
  if (kKind == kLoss && !b->beyond() && FollowsRelease(b->scenario())) item.probability = {50'000};
  if (kKind == kDelay || kKind == kReorder) {
    const Duration latency = Millis(b->Pick<int64_t>({5, 50, 400, 1000, 2000}));
    item.latency.quantiles = {{500'000, latency}};
    // Messages on the two connections between two nodes then overtake each other.
    if (b->Chance(1, 2)) item.latency.quantiles = {{0, Millis(1)}, {1'000'000, latency}};
  }
  if (b->Chance(1, 5)) item.burst = Millis(300);
}

void FlipBits(Builder* b) {
  AddLinkFault(b, kCorrupt).probability = b->Pick<Ppm>({{10'000}, {100'000}});
}

void Slice(Builder* b) {
  TimelineItem& item = AddLinkFault(b, kSlice);
  item.piece_bytes = b->Pick<int64_t>({16, 300});
  item.latency.quantiles = {{500'000, Millis(b->Pick<int64_t>({1, 20}))}};
}

void LimitBandwidth(Builder* b) {
  AddLinkFault(b, kBandwidth).rate_bytes_per_s = b->Pick<uint64_t>({8'000, 125'000});
}

// ---- Operators ----

std::string FailoverMode(Builder* b) {
  if (IsSync(*b)) return b->Pick<std::string>({"default", "force", "takeover", "takeover"});
  return b->Pick<std::string>({"default", "force", b->beyond() ? "takeover" : "default"});
}

void Failover(Builder* b) {
  TimelineItem& item = b->AddAction(kFailover, b->OneOfRole(Role::kReplica, b->Shard()));
  item.mode = FailoverMode(b);
  if (!b->Chance(1, 5)) return;
  // Two at once, in one shard or in any.
  item.target.count = 2;
  if (b->Chance(1, 2)) item.target.shards.clear();
}

// A binary has no replication lag of its own, so its failovers would seldom have writes in flight.
void FailoverWithLag(Builder* b) {
  const std::vector<int64_t> members = b->Members(b->Shard());
  const Duration lag = b->timeout() / b->Pick<int64_t>({3, 5});
  TimelineItem& delay = b->AddFault(kDelay, {});
  for (const int64_t member : members) delay.between.push_back(NodeList({member}));
  delay.latency.quantiles = {{500'000, lag}};
  delay.length = lag * 8;
  b->MoveTo(b->now() + lag * 2);
  // A shard has the number of its first primary.
  b->AddAction(kFailover, b->OneOfRole(Role::kReplica, members.front())).mode = FailoverMode(b);
  b->MoveTo(b->now() + lag * 4);
}

// Partitions follow each other without a gap. Each separates the members of one shard, or leaves
// only one of them with the other nodes, and may begin with a failover.
void ShiftPartitions(Builder* b) {
  const std::vector<int64_t> members = b->Members(b->Shard());
  for (int64_t rounds = b->rng().Between(1, 4); rounds > 0; --rounds) {
    const int64_t member = b->Pick(members);
    const bool elects = b->Chance(1, 2);
    if (elects) b->AddAction(kFailover, NodeList({member})).mode = FailoverMode(b);
    std::vector<int64_t> rivals = members;
    std::erase(rivals, member);
    TimelineItem& cut = b->AddFault(kPartition, NodeList(rivals));
    if (b->Chance(1, 3)) {
      cut.target = {};
      for (const int64_t one : members) cut.between.push_back(NodeList({one}));
    }
    if (elects && b->Chance(1, 2)) cut.length = b->FewTrips();
    if (rounds > 1) b->MoveTo(b->now() + *cut.length);
  }
}

void Meet(Builder* b) { b->AddAction(kMeet, b->Node()).to = b->Node(); }

void Forget(Builder* b) {
  b->AddAction(kForget, b->Chance(1, 2) ? Target{} : b->Node()).to = b->Node();
}

void Reset(Builder* b) { b->AddAction(kReset, b->Node()).mode = b->Chance(2, 3) ? "soft" : "hard"; }

void Replicate(Builder* b) {
  const bool replica = b->scenario().replicas_per_shard > 0 && b->Chance(2, 3);
  TimelineItem& item =
      b->AddAction(kReplicate, replica ? b->OneOfRole(Role::kReplica, b->Shard()) : b->Node());
  item.to = b->OneOfRole(Role::kPrimary, b->Shard());
}

void Configure(Builder* b) {
  std::vector<std::pair<std::string, std::string>> settings = {
      {"cluster-allow-replica-migration", "no"},
      {"cluster-migration-barrier", "0"},
      {"cluster-replica-no-failover", "yes"},
      {"cluster-replica-no-failover", "no"},
      {"cluster-require-full-coverage", "no"}};
  if (!IsSync(*b)) settings.emplace_back("cluster-node-timeout", "15000");
  if (!IsSync(*b) && !IsLarge(b->scenario())) {
    for (const char* ms : {"1000", "3000"}) settings.emplace_back("cluster-node-timeout", ms);
  }
  TimelineItem& item = b->AddAction(kConfigSet, b->Chance(1, 3) ? b->Node() : Target{});
  item.config.insert(b->Pick(settings));
}

// Slots with keys of the mixed clients, or some at the beginning of a shard.
std::vector<int64_t> DrawSlots(Builder* b) {
  const Scenario& s = b->scenario();
  // On a binary, the keys of the plain clients show every write.
  if (b->for_programs() && s.workload && b->Chance(1, 2))
    return {KeySlot(KeyText(static_cast<uint32_t>(b->rng().Between(0, s.workload->keys - 1))))};
  if (b->profile() != Profile::kProtocol) {
    return {MixedSpec::SlotOfTag(b->rng().Between(0, s.workload->mixed->tags - 1))};
  }
  const int64_t shard = b->Chance(1, 2) ? b->Shard() : b->rng().Between(0, s.shards - 1);
  const auto [first, last] = SlotsOfShard(shard, s.shards);
  // Each slot is moved by itself, so that a whole shard takes as long as ten other runs.
  int64_t count = b->Chance(1, 12) ? kSlots : b->Pick<int64_t>({1, 1, 10, 100});
  if (b->for_programs()) count = std::min<int64_t>(count, 10);
  std::vector<int64_t> slots;
  for (int64_t slot = first; slot <= last && slot < first + count; ++slot) slots.push_back(slot);
  return slots;
}

void Migrate(Builder* b) {
  const Scenario& s = b->scenario();
  const std::vector<int64_t> slots = DrawSlots(b);
  int64_t& owner = b->ShardOfSlot(slots.front());
  // An operator's map may be out of date.
  const int64_t from = b->Chance(1, 8) ? b->Shard() : owner;
  int64_t to = b->DamagedShard();
  if (to == from) to = (from + b->rng().Between(1, s.shards - 1)) % s.shards;
  if (from == owner) owner = to;
  TimelineItem& item = b->AddAction(kMigrateSlots, b->OneOfRole(Role::kPrimary, from));
  item.to = b->OneOfRole(Role::kPrimary, to);
  item.slots = slots;
  b->Focus(b->Chance(2, 3) ? to : from);
  // Key by key, a whole shard with a lagging replica would take hours.
  const bool long_one = MigrationTime(s, slots.size()) > Seconds(60);
  if (IsSync(*b) || long_one || ((s.workload || s.data) && b->Chance(1, 2))) item.mode = "atomic";
}

void AddNode(Builder* b) {
  TimelineItem& item = b->AddAction(kAddNode, {});
  if (IsSync(*b) || b->Chance(1, 3)) {
    item.to_shard = b->Shard();
  } else {
    item.replicas = b->rng().Between(0, 1);
  }
}

TimelineItem& AddResharding(Builder* b, ActionKind kind) {
  const Scenario& s = b->scenario();
  TimelineItem& item = b->AddAction(kind, {});
  const bool key_by_key = !s.workload && s.node_count() <= kMostNodesKeyByKey && b->Chance(1, 8);
  if (!key_by_key) item.mode = "atomic";
  return item;
}

void ScaleOut(Builder* b) {
  AddNode(b);
  b->MoveTo(b->now() + b->timeout() + Seconds(3));
  AddResharding(b, kRebalance);
}

void RemoveNodes(Builder* b) {
  Target target;
  target.shards = {b->Shard()};
  AddResharding(b, kRemoveNode).target = b->Chance(1, 2) ? target : b->Node();
}

void SendCommand(Builder* b) {
  b->AddAction(kCommand, b->Node()).command =
      b->Chance(1, 2) ? DrawConfigSet(&b->rng())
                      : b->Pick<std::string>(
                            {"SAVE", "BGSAVE CANCEL", "FLUSHALL", "FLUSHDB ASYNC", "SCRIPT FLUSH",
                             "CLIENT PAUSE 300 WRITE", "CLIENT PAUSE 1200 ALL", "CLIENT UNPAUSE",
                             "CLIENT KILL TYPE normal", "CLIENT KILL TYPE replica",
                             "CLIENT KILL TYPE primary", "CONFIG SET appendonly yes",
                             "CONFIG SET appendonly no", "CONFIG SET appendfsync always",
                             "CONFIG SET appendfsync no", "CLUSTER CANCELSLOTMIGRATIONS"});
}

void SendShutdown(Builder* b) {
  const Target node = b->Node();
  b->AddAction(kCommand, node).command = b->Pick<std::string>(
      {"SHUTDOWN", "SHUTDOWN SAVE", "SHUTDOWN NOSAVE NOW", "SHUTDOWN FAILOVER"});
  b->AddAction(kRestart, node).at += Millis(b->rng().Between(100, 4000));
}

// Snapshots of so few keys would be too short for another item to meet one.
void TakeSnapshot(Builder* b) {
  b->scenario().workload->server.try_emplace("rdb-key-save-delay", "20000");
  b->AddAction(kCommand, b->Node()).command = b->Chance(2, 3) ? "BGSAVE" : "BGREWRITEAOF";
}

void ConfigureSync(Builder* b) {
  b->AddAction(kCommand, b->Node()).command =
      "CONFIG SET " +
      b->Pick<std::string>({"sync-eligible no", "min-sync-replicas 0", "sync-witnesses 1",
                            "sync-witnesses 5", "sync-replication no"});
}

void ToggleSync(Builder* b) {
  const int64_t shard = b->Shard();
  for (const char* command : {"CLUSTER SYNC DISABLE", "CLUSTER SYNC ENABLE"}) {
    b->AddAction(kCommand, b->OneOfRole(Role::kPrimary, shard)).command = command;
    b->AdvanceBriefly();
  }
}

// The operator stops the other members first, as the manual asks. They return later.
void AcceptLoss(Builder* b) {
  std::vector<int64_t> others = b->Members(b->Shard());
  const int64_t survivor = b->Pick(others);
  std::erase(others, survivor);
  b->AddFault(kHostLoss, NodeList(others)).length = b->timeout() * 2 + b->Length();
  b->MoveTo(b->now() + b->timeout() * 2);
  b->AddAction(kCommand, NodeList({survivor})).command = "CLUSTER FAILOVER ACCEPT-LOSS";
}

// ---- Lasting damage ----

void LoseForGood(Builder* b, Target target) {
  b->AddFault(b->Pick<FaultKind>({kHostLoss, kHostLoss, kKill, kPause}), std::move(target))
      .length.reset();
}

void LoseNodes(Builder* b) { LoseForGood(b, b->Nodes()); }

void LoseZone(Builder* b) {
  Scenario& s = b->scenario();
  if (s.zones.empty()) s.zones = {"a", "b", "c"};
  Target target;
  target.zones = {b->Pick(s.zones)};
  LoseForGood(b, std::move(target));
}

void FillDisk(Builder* b) { b->AddFault(kDiskFull, b->Node()).length.reset(); }
void CutForGood(Builder* b) { AddLinkFault(b, kPartition).length.reset(); }

void BreakReplica(Builder* b) {
  Scenario& s = b->scenario();
  NodeOverride& replica = s.overrides.emplace_back();
  replica.target.nodes = {b->rng().Between(s.shards, s.node_count() - 1)};
  replica.link_down_for = kEndless;
}

// The weights are those of protocol, data and sync runs.
constexpr Operation kOperations[] = {
    {ClassOf(kKill), {10, 10, 8}, 0, Stop<kKill>},
    {ClassOf(kHostLoss), {5, 5, 3}, 0, Stop<kHostLoss>},
    {ClassOf(kShutdown), {4, 2, 3}, 0, Stop<kShutdown>},
    {ClassOf(kPause), {6, 3, 3}, 0, Stop<kPause>},
    {ClassOf(kKill), {6, 8, 12}, needs::kTwoNodes, RestartUnhealthy},
    {ClassOf(kHostLoss), {1, 1, 2}, 0, CutPower},
    {ClassOf(kKill), {3, 1, 1}, needs::kReplicas, KillReplicas},
    {ClassOf(kRestart), {5, 2, 1}, 0, Restart},
    {ClassOf(kAddressChange), {2, 1, 0}, 0, ChangeAddress},
    {ClassOf(kKill), {3, 2, 2}, needs::kBeyondOrSync, ReplaceDisk},
    {ClassOf(kRollingRestart), {3, 1, 1}, 0, RestartPods},
    {ClassOf(kSlow), {2, 1, 1}, 0, Slow},
    {ClassOf(kStall), {2, 8, 3}, needs::kWorkload, StallThread},
    {ClassOf(kDiskStall), {4, 5, 4}, 0, DisturbDisk<kDiskStall>},
    {ClassOf(kDiskFull), {3, 5, 2}, 0, DisturbDisk<kDiskFull>},
    {ClassOf(kDiskCorrupt), {2, 1, 1}, needs::kBeyond, DisturbDisk<kDiskCorrupt>},
    {ClassOf(kClockSkew), {3, 2, 1}, 0, SkewClock},
    {ClassOf(kClockSkew), {0, 0, 3}, needs::kConfirmedReads | needs::kTwoNodes, StopClock},
    {ClassOf(kPartition), {18, 8, 16}, needs::kTwoNodes, CutLinks<kPartition>},
    {ClassOf(kPartition), {3, 2, 16}, needs::kReplicas, ShiftPartitions},
    {ClassOf(kPartition), {0, 1, 6}, needs::kTwoNodes, BlockBus},
    {ClassOf(kBlackhole), {4, 2, 1}, needs::kTwoNodes, CutLinks<kBlackhole>},
    {ClassOf(kResetConnection), {3, 2, 1}, needs::kTwoNodes, CutLinks<kResetConnection>},
    {ClassOf(kDelay), {4, 2, 3}, needs::kTwoNodes, DisturbPackets<kDelay>},
    {ClassOf(kLoss), {4, 1, 1}, needs::kTwoNodes, DisturbPackets<kLoss>},
    {ClassOf(kReorder), {3, 1, 1}, needs::kTwoNodes, DisturbPackets<kReorder>},
    {ClassOf(kDuplicate),
     {3, 1, 1},
     needs::kTwoNodes | needs::kOwnRules,
     DisturbPackets<kDuplicate>},
    {ClassOf(kCorrupt), {2, 1, 1}, needs::kTwoNodes | needs::kBeyond, FlipBits},
    {ClassOf(kSlice), {2, 1, 1}, needs::kTwoNodes, Slice},
    {ClassOf(kBandwidth), {2, 1, 1}, needs::kTwoNodes, LimitBandwidth},
    {ClassOf(kFailover), {10, 5, 7}, needs::kReplicas, Failover},
    {ClassOf(kFailover), {5, 20, 7}, needs::kReplicas | needs::kPrograms, FailoverWithLag},
    {ClassOf(kMeet), {2, 1, 1}, needs::kBeyond, Meet},
    {ClassOf(kForget), {3, 1, 1}, needs::kBeyond, Forget},
    {ClassOf(kReset), {3, 1, 1}, needs::kBeyond, Reset},
    {ClassOf(kReplicate), {4, 2, 1}, needs::kBeyond, Replicate},
    {ClassOf(kConfigSet), {3, 1, 1}, 0, Configure},
    {ClassOf(kMigrateSlots), {9, 10, 5}, needs::kTwoShards | needs::kOwnRulesOrPrograms, Migrate},
    {ClassOf(kAddNode), {1, 1, 1}, needs::kOwnRulesOrPrograms, AddNode},
    {ClassOf(kRebalance), {1, 0, 0}, needs::kOwnRules, ScaleOut},
    {ClassOf(kRemoveNode), {1, 0, 0}, needs::kTwoShards | needs::kOwnRules, RemoveNodes},
    {ClassOf(kCommand), {2, 14, 2}, needs::kWorkload, SendCommand},
    {ClassOf(kCommand), {1, 3, 1}, needs::kWorkload, SendShutdown},
    {ClassOf(kCommand), {1, 8, 1}, needs::kWorkload, TakeSnapshot},
    {ClassOf(kCommand), {0, 0, 2}, needs::kWorkload, ConfigureSync},
    {ClassOf(kCommand), {0, 0, 2}, needs::kWorkload, ToggleSync},
    {ClassOf(kCommand), {0, 0, 2}, needs::kWorkload | needs::kReplicas, AcceptLoss},
};

constexpr size_t kDamage = ClassOf(Feature::kLastingDamage);

constexpr Operation kDamages[] = {
    {kDamage, {4, 3, 4}, 0, LoseNodes},
    {kDamage, {4, 2, 2}, needs::kThreeNodes, LoseZone},
    {kDamage, {2, 3, 1}, 0, FillDisk},
    {kDamage, {1, 1, 1}, needs::kTwoNodes, CutForGood},
    {kDamage, {1, 1, 1}, needs::kReplicas | needs::kFormedStart, BreakReplica},
};

}  // namespace

std::span<const Operation> Operations() { return kOperations; }
std::span<const Operation> Damages() { return kDamages; }

uint32_t PreconditionsMet(TimelineBuilder* b) {
  const Scenario& s = b->scenario();
  const std::pair<uint32_t, bool> conditions[] = {
      {needs::kReplicas, s.replicas_per_shard > 0},
      {needs::kTwoShards, s.shards > 1},
      {needs::kTwoNodes, s.node_count() > 1},
      {needs::kThreeNodes, s.node_count() > 2},
      {needs::kWorkload, s.workload.has_value()},
      {needs::kPrograms, b->for_programs()},
      {needs::kBeyond, b->beyond()},
      {needs::kBeyondOrSync, b->beyond() || IsSync(*b)},
      {needs::kOwnRules, b->beyond() || !FollowsRelease(s)},
      {needs::kOwnRulesOrPrograms, b->beyond() || !FollowsRelease(s) || b->for_programs()},
      {needs::kConfirmedReads, s.workload && s.workload->server.contains("sync-reads")},
      {needs::kFormedStart, s.start == StartKind::kFormed}};
  uint32_t met = 0;
  for (const auto& [bit, holds] : conditions) met |= holds ? bit : 0;
  return met;
}

}  // namespace gossamer::sim
