#include "sim/fuzz/runbook.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "sim/fuzz/draw_cluster.h"
#include "sim/model/start/start.h"

namespace gossamer::sim {

Runbook::Runbook(TimelineBuilder* builder)
    : b_(*builder), next_node_(b_.scenario().node_count()), next_shard_(b_.scenario().shards) {
  cluster_.synchronous = b_.profile() == Profile::kSync;
  cluster_.runs_valkey = FollowsRelease(b_.scenario());
  for (int64_t number = 0; number < next_shard_; ++number) {
    const SlotRange range = SlotsOfShard(number, next_shard_);
    std::vector<int64_t> slots(range.last - range.first + 1U);
    std::iota(slots.begin(), slots.end(), int64_t{range.first});
    cluster_.shards.push_back({number, b_.Members(number), std::move(slots)});
  }
}

Runbook::Nodes Runbook::AllNodes() const {
  Nodes replicas;
  Nodes primaries;
  for (const Shard& shard : cluster_.shards) {
    for (const int64_t node : shard.members)
      (node == shard.members[0] ? primaries : replicas).push_back(node);
  }
  replicas.insert(replicas.end(), primaries.begin(), primaries.end());
  return replicas;
}

Target Runbook::PrimaryOf(const Shard& shard) {
  Target target;
  target.role = Target::Role::kPrimary;
  target.shards = {shard.number};
  return target;
}

// ---- Steps ----

TimelineItem& Runbook::Act(ActionKind kind, Target target) {
  TimelineItem& item = b_.AddAction(kind, std::move(target));
  item.procedure = kRunbookName;
  return item;
}

TimelineItem& Runbook::Stop(FaultKind kind, const Nodes& nodes) {
  Wait(nodes, Condition::kRunning);
  TimelineItem& item = b_.AddFault(kind, NodeList(nodes));
  item.procedure = kRunbookName;
  item.length.reset();
  return item;
}

TimelineItem& Runbook::Repeat(ActionKind kind, Target target, Condition until) {
  TimelineItem& item = Act(kind, std::move(target));
  item.until = until;
  item.timeout = b_.timeout() * 6 + Seconds(14);
  return item;
}

TimelineItem& Runbook::Send(Target target, const std::string& command, Condition until) {
  TimelineItem& item = Repeat(ActionKind::kCommand, std::move(target), until);
  item.command = command;
  return item;
}

void Runbook::SendToAll(const std::string& command) {
  Nodes nodes = AllNodes();
  if (b_.Chance(2, 3)) {
    Send(NodeList(nodes), command);
    return;
  }
  b_.rng().Shuffle(&nodes);
  for (const int64_t node : nodes) Send(NodeList({node}), command);
}

void Runbook::EditAllFiles(const Directives& directives) {
  Act(ActionKind::kEditConfig, {}).server = directives;
}

void Runbook::AwaitReplicas(const Shard& shard) {
  Wait(shard.members, cluster_.synchronous ? Condition::kSyncReady : Condition::kLinkUp);
}

// ---- Membership ----

int64_t Runbook::Join(Shard* shard, const PodSpec& pod) {
  TimelineItem& item = Act(ActionKind::kAddNode, {});
  item.to_shard = shard->number;
  item.pod = pod;
  shard->members.push_back(next_node_);
  return next_node_++;
}

int64_t Runbook::AddReplica(Shard* shard, const PodSpec& pod) {
  const int64_t node = Join(shard, pod);
  AwaitReplicas(*shard);
  return node;
}

void Runbook::AddShard(int64_t replicas) {
  Act(ActionKind::kAddNode, {}).replicas = replicas;
  Shard& shard = cluster_.shards.emplace_back();
  shard.number = next_shard_++;
  for (int64_t i = 0; i <= replicas; ++i) shard.members.push_back(next_node_++);
  AwaitReplicas(shard);
  // valkey-cli moves no slot before all nodes know the new ones.
  Wait(AllNodes(), Condition::kClusterOk).delay = b_.timeout() + Seconds(1);
}

void Runbook::Remove(Shard* shard, int64_t node) {
  std::erase(shard->members, node);
  // The command refuses a single copy and two nodes, which an operator may want.
  const auto has_one_copy = [](const Shard& one) {
    return !one.slots.empty() && one.members.size() < 2;
  };
  if (cluster_.runs_valkey || AllNodes().size() < 3 ||
      std::ranges::any_of(cluster_.shards, has_one_copy)) {
    Wait(AllNodes(), Condition::kRunning);
  } else {
    Send(NodeList(AllNodes()), "CLUSTER CANREMOVE").to = NodeList({node});
  }
  TimelineItem& item = Act(ActionKind::kRemoveNode, NodeList({node}));
  item.mode = "atomic";
  item.reset_first = b_.Chance(2, 3);
  if (cluster_.synchronous) Wait(AllNodes(), Condition::kSeatsMoved);
}

void Runbook::MoveSlots(Shard* from, Shard* to, size_t count, bool atomic) {
  TimelineItem& item = Act(ActionKind::kMigrateSlots, PrimaryOf(*from));
  item.to = PrimaryOf(*to);
  if (atomic) item.mode = "atomic";
  item.slots.assign(from->slots.begin(), from->slots.begin() + static_cast<std::ptrdiff_t>(count));
  Reassign(from, to, count);
  // The source of a migration finishes after its target.
  Wait(AllNodes(), Condition::kClusterOk).delay = Seconds(1);
}

void Runbook::Reassign(Shard* from, Shard* to, size_t count) {
  const auto end = from->slots.begin() + static_cast<std::ptrdiff_t>(count);
  to->slots.insert(to->slots.end(), from->slots.begin(), end);
  std::ranges::sort(to->slots);
  from->slots.erase(from->slots.begin(), end);
}

}  // namespace gossamer::sim
