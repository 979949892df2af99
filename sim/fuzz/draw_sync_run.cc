#include "sim/fuzz/draw_sync_run.h"

#include <algorithm>
#include <numeric>
#include <string>
#include <utility>
#include <vector>

#include "core/base/integer_text.h"
#include "core/base/rng.h"
#include "core/sync/options.h"
#include "sim/check/liveness/sync_progress.h"
#include "sim/fuzz/draw_cluster.h"
#include "sim/fuzz/draw_data_run.h"
#include "sim/fuzz/one_of.h"
#include "sim/fuzz/shrink.h"
#include "sim/model/start/start.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::sim {
namespace {

// The keys of the first hash tag are in this shard.
constexpr int64_t kBusyShard = 0;

class SyncDraw {
 public:
  SyncDraw(uint64_t seed, Scenario data_run)
      : rng_(seed, "fuzz-sync"),
        file_rng_(seed, "fuzz-sync-conf"),
        address_rng_(seed, "fuzz-sync-address"),
        s_(std::move(data_run)),
        timeout_(OptionsOf(s_.config).node_timeout) {}

  Scenario Draw(const FuzzWishes& wishes) {
    Resize(wishes);
    DrawDirectives();
    if (rng_.Chance(1, 3)) DrawDrift();
    DrawItems();
    DeleteSyncConfs();
    ChangeAddress();
    std::ranges::stable_sort(s_.timeline, {}, &TimelineItem::at);
    return std::move(s_);
  }

 private:
  // One run in three keeps the faults and the operators' commands of the data run.
  void Resize(const FuzzWishes& wishes) {
    const int64_t replicas = OneOf<int64_t>(&rng_, {0, 1, 1, 1, 1, 1, 2, 2, 2});
    const int64_t each = 1 + replicas;
    const int64_t fewest = (wishes.min_nodes + each - 1) / each;
    const int64_t shards = std::max(
        fewest, std::min(OneOf<int64_t>(&rng_, {1, 2, 2, 3, 3, 3, 4}), wishes.max_nodes / each));
    const bool keeps_items = rng_.Chance(1, 3);
    std::erase_if(s_.timeline, [keeps_items](const TimelineItem& item) {
      return !keeps_items || item.Is(ActionKind::kMigrateSlots) ||
             item.config.contains("cluster-node-timeout") || !item.target.zones.empty() ||
             (!item.between.empty() && !item.between.front().zones.empty());
    });
    if (!WithSize(s_, shards, replicas)) s_.timeline.clear();
    s_ = *WithSize(s_, shards, replicas);
    // The sides of a partition may overlap in the smaller cluster.
    for (TimelineItem& item : s_.timeline) {
      if (!item.between.empty()) item.target = std::exchange(item.between, {}).front();
    }
    s_.zones.resize(std::min(s_.zones.size(), static_cast<size_t>(s_.node_count())));
  }

  void DrawDirectives() {
    using enum WorkloadSpec::Persistence;
    WorkloadSpec& w = *s_.workload;
    w.server["sync-replication"] = "yes";
    if (rng_.Chance(1, 2)) w.server["sync-reads"] = "confirmed";
    if (s_.replicas_per_shard > 0 && rng_.Chance(1, 4)) w.server["min-sync-replicas"] = "1";
    if (rng_.Chance(1, 3)) w.server["sync-witnesses"] = OneOf<std::string>(&rng_, {"1", "2", "3"});
    if (rng_.Chance(1, 3)) {
      const bool brief = rng_.Chance(1, 2);
      w.server["sync-replica-timeout"] = brief ? "300" : "3000";
    }
    // A shard whose copies do not outlast a restart soon stays down, and then shows nothing more.
    if (rng_.Chance(1, 3)) w.persistence = kAofAlways;
    if (rng_.Chance(2, 3)) s_.config["cluster-require-full-coverage"] = "no";
    if (s_.replicas_per_shard == 0) w.wait_replicas = w.min_replicas_to_write = 0;
    w.rate = 20;
  }

  // Any two clocks stay within 1 % of each other.
  void DrawDrift() {
    for (int64_t node = 0; node < s_.node_count(); ++node) {
      TimelineItem& item = AddFault(FaultKind::kClockSkew, Node(node));
      item.at = Seconds(1);
      item.length.reset();
      item.mode = "monotonic";
      item.drift = Micros(rng_.Chance(1, 2) ? 4900 : -4900);
    }
  }

  // Each kind is off in half of the runs. The gaps aim at the steps of a drop and of an election.
  void DrawItems() {
    using Drawer = void (SyncDraw::*)();
    constexpr std::pair<Drawer, uint32_t> kKinds[] = {
        {&SyncDraw::Crash, 8},     {&SyncDraw::Pause, 4},        {&SyncDraw::Partition, 10},
        {&SyncDraw::Split, 6},     {&SyncDraw::DisturbLinks, 4}, {&SyncDraw::PowerCut, 2},
        {&SyncDraw::EmptyDisk, 2}, {&SyncDraw::DiskFault, 4},    {&SyncDraw::Failover, 6},
        {&SyncDraw::Migrate, 4},   {&SyncDraw::StopClock, 3},    {&SyncDraw::Reconfigure, 2}};
    std::vector<uint32_t> weights;
    for (const auto& [draw, weight] : kKinds) weights.push_back(rng_.Chance(1, 2) ? weight : 0);
    ++weights[rng_.Below(3)];
    at_ = rng_.Chance(1, 10) ? Millis(rng_.Between(1, 2000)) : Seconds(3) + timeout_;
    for (int64_t left = rng_.Between(2, 9); left > 0; --left) {
      (this->*kKinds[rng_.Weighted(weights)].first)();
      const int64_t longest_ms =
          OneOf<int64_t>(&rng_, {5, 300, 1500, 2 * timeout_.ms(), 5 * timeout_.ms()});
      at_ += Millis(rng_.Between(0, longest_ms));
    }
  }

  static bool RestartsWithDisk(const TimelineItem& item) {
    using enum FaultKind;
    const bool stops = item.fault == kKill || item.fault == kHostLoss || item.fault == kShutdown;
    return item.is_fault && stops && item.length && item.with_disk;
  }

  void DeleteSyncConfs() {
    if (!file_rng_.Chance(1, 3)) return;
    for (TimelineItem& item : s_.timeline) {
      if (RestartsWithDisk(item)) item.pod.with_sync_conf = file_rng_.Chance(1, 2);
    }
  }

  // At most one node gets a new address, since nodes that all move at once cannot find each other.
  void ChangeAddress() {
    std::vector<TimelineItem*> restarts;
    for (TimelineItem& item : s_.timeline) {
      if (RestartsWithDisk(item) && item.target.nodes.size() == 1) restarts.push_back(&item);
    }
    if (restarts.empty() || !address_rng_.Chance(1, 2)) return;
    restarts[address_rng_.Below(restarts.size())]->pod.address = PodSpec::Address::kNew;
  }

  static Target Node(int64_t node) {
    Target target;
    target.nodes = {node};
    return target;
  }

  static Target OfRole(int64_t shard, Target::Role role) {
    Target target;
    target.role = role;
    target.shards = {shard};
    target.count = 1;
    return target;
  }

  // The busy shard's nodes of the start, the first primary first.
  int64_t MemberAt(int64_t place) const { return place == 0 ? kBusyShard : s_.shards + place - 1; }

  Target Member() {
    if (rng_.Chance(1, 3)) return OfRole(kBusyShard, Target::Role::kPrimary);
    return Node(MemberAt(rng_.Between(0, s_.replicas_per_shard)));
  }

  Target MemberOrWitness() {
    return rng_.Chance(3, 4) ? Member() : Node(rng_.Between(0, s_.node_count() - 1));
  }

  TimelineItem& AddFault(FaultKind kind, Target target) {
    TimelineItem& item = s_.timeline.emplace_back();
    item.at = at_;
    item.fault = kind;
    item.target = std::move(target);
    // Too short for a drop; too short for a failover; long enough for both.
    const int64_t longest_ms = OneOf<int64_t>(&rng_, {300, 2 * timeout_.ms(), 8 * timeout_.ms()});
    item.length = Millis(rng_.Between(longest_ms / 4, longest_ms));
    return item;
  }

  TimelineItem& AddAction(ActionKind kind, Target target) {
    TimelineItem& item = s_.timeline.emplace_back();
    item.at = at_;
    item.is_fault = false;
    item.action = kind;
    item.target = std::move(target);
    return item;
  }

  void Crash() {
    using enum FaultKind;
    const FaultKind kind = OneOf<FaultKind>(&rng_, {kKill, kKill, kHostLoss, kShutdown});
    TimelineItem& item = AddFault(kind, MemberOrWitness());
    if (kind != kShutdown && rng_.Chance(1, 10)) item.length.reset();
  }

  void Pause() {
    if (rng_.Chance(1, 2)) {
      AddFault(FaultKind::kPause, MemberOrWitness());
    } else {
      TimelineItem& item = AddFault(FaultKind::kStall, Member());
      item.mode = OneOf<std::string>(&rng_, {"data", "reply", "bus"});
    }
  }

  void DrawDirection(TimelineItem* item) {
    using enum Direction;
    item->direction = OneOf<Direction>(&rng_, {kBoth, kBoth, kBoth, kTo, kFrom});
  }

  void Partition() { DrawDirection(&AddFault(FaultKind::kPartition, MemberOrWitness())); }

  // Separates two members. Each other node is on the side of one of them, or reaches both.
  TimelineItem& AddSides(FaultKind kind) {
    std::vector<int64_t> places(static_cast<size_t>(1 + s_.replicas_per_shard));
    std::iota(places.begin(), places.end(), 0);
    rng_.Shuffle(&places);
    const int64_t first = MemberAt(places.front());
    const int64_t second = places.size() > 1 ? MemberAt(places.back()) : 1;
    const uint64_t choices = OneOf<uint64_t>(&rng_, {0, 2, 3});
    TimelineItem& item = AddFault(kind, {});
    item.between.resize(2);
    for (int64_t node = 0; node < s_.node_count(); ++node) {
      const uint64_t drawn = choices == 0 ? 2 : rng_.Below(choices);
      const uint64_t side = node == first ? 0 : node == second ? 1 : drawn;
      if (side < 2) item.between[side].nodes.push_back(node);
    }
    return item;
  }

  void Split() { DrawDirection(&AddSides(FaultKind::kPartition)); }

  void DisturbLinks() {
    using enum FaultKind;
    TimelineItem& item =
        AddSides(OneOf<FaultKind>(&rng_, {kDelay, kDelay, kBlackhole, kResetConnection}));
    if (item.fault == kResetConnection) return item.length.reset();
    DrawDirection(&item);
    if (item.fault != kDelay) return;
    item.latency.quantiles = {{500'000, Millis(OneOf<int64_t>(&rng_, {50, 400, 1500, 3000}))}};
  }

  void PowerCut() {
    Target target;
    if (rng_.Chance(1, 2)) target.shards = {kBusyShard};
    const FaultKind kind = rng_.Chance(3, 4) ? FaultKind::kHostLoss : FaultKind::kKill;
    AddFault(kind, std::move(target));
  }

  // The node returns as a new one, and an operator usually adds it to its shard again.
  void EmptyDisk() {
    TimelineItem& item = AddFault(FaultKind::kKill, MemberOrWitness());
    item.with_disk = false;
    if (rng_.Chance(1, 2)) return;
    item.is_fault = false;
    item.action = ActionKind::kRollingRestart;
    item.pod.stop = PodSpec::Stop::kKill;
    item.pod.failover_first = false;
    item.pod.down = *std::exchange(item.length, std::nullopt);
  }

  void DiskFault() {
    const FaultKind kind = rng_.Chance(2, 3) ? FaultKind::kDiskStall : FaultKind::kDiskFull;
    AddFault(kind, rng_.Chance(1, 6) ? Target{} : MemberOrWitness());
  }

  void Failover() {
    if (s_.replicas_per_shard == 0) return Crash();
    TimelineItem& item =
        AddAction(ActionKind::kFailover, OfRole(kBusyShard, Target::Role::kReplica));
    item.mode = OneOf<std::string>(&rng_, {"default", "force", "takeover"});
    // Two siblings at once.
    if (rng_.Chance(1, 4)) item.target.count.reset();
  }

  // Moves a slot with keys away from the busy shard or to it, and then back.
  void Migrate() {
    if (s_.shards == 1) return Partition();
    if (slot_ < 0) {
      slot_ = MixedSpec::SlotOfTag(rng_.Between(0, s_.workload->mixed->tags - 1));
      while (SlotsOfShard(slot_shard_, s_.shards).last < slot_) ++slot_shard_;
    }
    const int64_t from = slot_shard_;
    slot_shard_ = from == kBusyShard ? rng_.Between(1, s_.shards - 1) : kBusyShard;
    TimelineItem& item = AddAction(ActionKind::kMigrateSlots, OfRole(from, Target::Role::kPrimary));
    item.mode = "atomic";
    item.slots = {slot_};
    item.to = OfRole(slot_shard_, Target::Role::kPrimary);
    for (int64_t left = rng_.Between(0, 2); left > 0; --left) {
      DisturbHandover(rng_.Chance(1, 2) ? from : slot_shard_);
    }
  }

  // A handover takes a few round trips and fsyncs. A stalled disk makes it longer.
  void DisturbHandover(int64_t shard) {
    using enum FaultKind;
    const Duration step = s_.fsync + s_.replication.lag + Millis(2);
    if (rng_.Chance(1, 3)) {
      Target others;
      others.role = Target::Role::kReplica;
      AddFault(kDiskStall, std::move(others));
    }
    at_ += Micros(rng_.Between(0, step.us * 5));
    if (s_.replicas_per_shard > 0 && rng_.Chance(1, 3)) {
      AddAction(ActionKind::kFailover, OfRole(shard, Target::Role::kReplica)).mode = "takeover";
    } else {
      const FaultKind kind =
          OneOf<FaultKind>(&rng_, {kKill, kHostLoss, kPartition, kPartition, kPause});
      AddFault(kind, OfRole(shard, Target::Role::kPrimary));
    }
  }

  // Only confirmed reads allow for it. With the pause it is a suspended virtual machine.
  void StopClock() {
    if (!s_.workload->server.contains("sync-reads")) return Pause();
    const Target node = Node(MemberAt(rng_.Between(0, s_.replicas_per_shard)));
    const FaultKind beside = rng_.Chance(1, 2) ? FaultKind::kPause : FaultKind::kPartition;
    const Duration length = *AddFault(beside, node).length;
    TimelineItem& item = AddFault(FaultKind::kClockSkew, node);
    item.mode = "monotonic";
    item.drift = Seconds(-1);
    item.length = length;
  }

  void Reconfigure() {
    if (rng_.Chance(1, 2)) {
      AddAction(ActionKind::kAddNode, {}).to_shard = kBusyShard;
      return;
    }
    TimelineItem& item = AddAction(ActionKind::kCommand, Member());
    item.command =
        OneOf<std::string>(&rng_, {"CONFIG SET sync-eligible no", "CONFIG SET min-sync-replicas 0",
                                   "CONFIG SET sync-witnesses 1", "CONFIG SET sync-witnesses 5",
                                   "CONFIG SET appendfsync no", "CONFIG SET appendonly no",
                                   "CONFIG SET sync-replication no"});
  }

  Rng rng_;
  Rng file_rng_;  // decides which nodes lose their sync.conf
  Rng address_rng_;
  Scenario s_;
  const Duration timeout_;
  Duration at_;             // of the next item
  int64_t slot_ = -1;       // that migrates
  int64_t slot_shard_ = 0;  // that has it if all migrations succeed
};

}  // namespace

Scenario DrawSyncRun(uint64_t seed, const ClassSet& on, const FuzzWishes& wishes) {
  return SyncDraw(seed, DrawDataRun(seed, on, wishes)).Draw(wishes);
}

bool CommitsInTime(const Scenario& s) {
  // In the replication stream, beside the values of the plain clients.
  constexpr int64_t kRequestBytes = 200;
  const WorkloadSpec& w = *s.workload;
  const bool syncs_always =
      w.persistence == WorkloadSpec::Persistence::kAofAlways ||
      std::ranges::count(s.timeline, "CONFIG SET appendfsync always", &TimelineItem::command) > 0;
  // The primary and the replica each end an fsync before their own, and the primary one more
  // before it reads the acknowledgement.
  const Duration disks = syncs_always ? s.fsync * 5 : Duration{};
  const Duration round_trip = s.replication.lag + LongestWay(s) * 2;
  const Duration commit = disks + round_trip * (1 + w.value_bytes / w.socket_buffer_bytes);
  // A round trip carries one socket buffer, and the queue must not grow.
  const int64_t bytes_per_s = w.rate * w.value_bytes + (w.rate + w.mixed->rate) * kRequestBytes;
  const bool keeps_up = (round_trip + disks) * bytes_per_s < Seconds(w.socket_buffer_bytes);
  // A replica that is overdue but may not be dropped makes the primary refuse writes.
  const auto timeout = w.server.find("sync-replica-timeout");
  const Duration replica_timeout =
      Millis(timeout == w.server.end() ? sync_replication::Options().replica_timeout_ms
                                       : ParseInteger(timeout->second).value_or(0));
  if (w.server.contains("min-sync-replicas") && commit + s.fsync >= replica_timeout) return false;
  return keeps_up && commit < std::min(w.policy.timeout, OptionsOf(s.config).node_timeout);
}

Duration SyncRunTail(const Scenario& scenario) {
  return SyncProgressBound(OptionsOf(scenario.config).node_timeout) + Seconds(4);
}

}  // namespace gossamer::sim
