#include "sim/model/timeline/scaling.h"

#include <algorithm>
#include <map>
#include <string>

#include "sim/clients/operators.h"
#include "sim/model/timeline/node_actions.h"

namespace gossamer::sim {
namespace {

constexpr Duration kScalingPoll = Millis(100);
// A drained node stays for a moment, and at most so long for all nodes to learn of the new owners.
constexpr Duration kDrainedPause = Seconds(1);
constexpr Duration kDrainedPatience = Seconds(60);
constexpr Duration kStopAfterReset = Seconds(2);
constexpr char kMinReplicas[] = "min-replicas-to-write";

bool HasMet(const State& observer, NodeKey key) {
  return key.valid() && observer.peers.Contains(key) && !observer.peers.Has(key, flag::kHandshake);
}

std::string MinReplicasToWrite(const WorkloadSpec& workload) {
  const auto directive = workload.server.find(kMinReplicas);
  return directive != workload.server.end() ? directive->second
                                            : std::to_string(workload.min_replicas_to_write);
}

// A node without replicas refuses FLUSHALL under min-replicas-to-write, so that is lifted first.
// SOURCE: tools/manual/server/cluster.md.
void Flush(NodeIndex node, const WorkloadSpec* workload, HostAccess* cluster,
           std::vector<std::string>* refusals) {
  Operators* const operators = cluster->operators();
  const std::string limit =
      operators != nullptr && workload != nullptr ? MinReplicasToWrite(*workload) : "0";
  if (limit == "0") return cluster->SendCommand(node, {"FLUSHALL"}, refusals);
  const auto note = [=](uint32_t /*node*/, const std::string& why) {
    NoteRefusal(node, why, refusals);
  };
  const auto restore = [=] {
    cluster->SendCommand(node, {"CONFIG", "SET", kMinReplicas, limit}, refusals);
  };
  const auto note_and_restore = [=](uint32_t index, const std::string& why) {
    note(index, why);
    restore();
  };
  operators->SendCommand(node.value, {"CONFIG", "SET", kMinReplicas, "0"}, note, [=] {
    operators->SendCommand(node.value, {"FLUSHALL"}, note_and_restore, restore);
  });
}

}  // namespace

Scaling::Scaling(const std::vector<NodeIndex>& others, HostAccess* cluster, Incident* incident,
                 const WorkloadSpec* workload)
    : cluster_(cluster), incident_(incident), progress_(incident->progress.emplace()) {
  const TimelineItem& item = *incident->item;
  for (const NodeIndex node : incident->victims) {
    if (item.Is(ActionKind::kAddNode)) {
      const bool primary = (*cluster->view().nodes)[node.value].starts_as_primary;
      if (!NoteRefusal(node, cluster->Add(node, item.pod), &incident->refusals)) {
        progress_.gave_up = true;
        continue;
      }
      // Only an empty node can join.
      if (item.pod.copy_of) Flush(node, workload, cluster, &incident->refusals);
      joining_.emplace_back(node, Joining(node, /*as_replica=*/!primary, cluster->now()));
    }
    if (item.Is(ActionKind::kRemoveNode)) leaving_.push_back(node);
    const auto to = std::ranges::find_if(others, [node](NodeIndex other) { return other != node; });
    if (to != others.end()) moves_.push_back({node, *to, item.slots});
  }
  progress_.gave_up |= incident->victims.empty() || (item.to && moves_.empty());
  if (item.Is(ActionKind::kRebalance) || LeavingOwner()) PlanBalance();
}

// ---- Planning ----

bool Scaling::Leaves(NodeIndex node) const { return std::ranges::count(leaving_, node) > 0; }

std::optional<NodeIndex> Scaling::LeavingOwner() const {
  for (const NodeIndex node : leaving_) {
    const NodeKey key = cluster_->HostOf(node).key;
    for (const NodeInfo& info : *cluster_->view().nodes) {
      if (!cluster_->Answers(info.index)) continue;
      const State& observer = cluster_->StateOf(info.index);
      if (HasMet(observer, key) && observer.peers.slot_count(key) > 0) return node;
    }
  }
  return std::nullopt;
}

std::optional<std::vector<SlotHolder>> Scaling::FindHolders() {
  const std::vector<NodeInfo>& nodes = *cluster_->view().nodes;
  const auto asked = std::ranges::find_if(
      nodes, [this](const NodeInfo& info) { return cluster_->IsServing(info.index); });
  if (asked == nodes.end()) return std::nullopt;
  const State& view = cluster_->StateOf(asked->index);
  std::vector<SlotHolder> holders;
  uint32_t slots = 0;
  for (const NodeInfo& info : nodes) {
    if (!cluster_->Answers(info.index)) continue;
    const State& own = cluster_->StateOf(info.index);
    if (!own.i_am_primary() || !HasMet(view, own.myself)) continue;
    holders.push_back({info.index, own.peers.facts(own.myself).slots->set(), Leaves(info.index)});
    if (holders.back().slots != view.peers.facts(own.myself).slots->set()) return std::nullopt;
    slots += holders.back().slots.count();
  }
  if (slots != kSlots) return std::nullopt;
  return holders;
}

void Scaling::PlanBalance() {
  std::optional<std::vector<SlotHolder>> holders = FindHolders();
  if (holders && !std::ranges::all_of(*holders, &SlotHolder::leaves)) {
    moves_ = PlanMoves(*std::move(holders), /*evens_out=*/leaving_.empty());
    return;
  }
  progress_.gave_up = true;
  incident_->refusals.emplace_back(
      holders
          ? "the cluster: no primary would be left"
          : "the cluster: some slots have no primary that answers, or the nodes disagree on it");
}

// ---- Stages ----

std::optional<Duration> Scaling::JoinNodes() {
  std::erase_if(joining_, [this](std::pair<NodeIndex, Joining>& one) {
    const std::optional<std::string> result = one.second.Continue(cluster_);
    if (result && !NoteRefusal(one.first, *result, &incident_->refusals)) progress_.gave_up = true;
    return result.has_value();
  });
  return joining_.empty() ? std::nullopt : std::optional(kScalingPoll);
}

std::optional<Duration> Scaling::MoveSlots() {
  while (!progress_.gave_up && (mover_ || next_move_ < moves_.size())) {
    if (!mover_) {
      mover_.emplace(moves_[next_move_++], incident_->item->mode == "atomic", cluster_,
                     &incident_->refusals);
    }
    progress_.moved_slots -= static_cast<uint32_t>(mover_->moved());
    const std::optional<Duration> wait = mover_->Continue();
    progress_.moved_slots += static_cast<uint32_t>(mover_->moved());
    if (wait) return wait;
    progress_.gave_up = !mover_->complete();
    mover_.reset();
  }
  return std::nullopt;
}

// A replica refuses to forget its primary.
void Scaling::ReassignReplicas() {
  const std::vector<NodeInfo>& nodes = *cluster_->view().nodes;
  std::map<NodeIndex, int> replicas;  // by primary that stays
  std::vector<NodeIndex> orphans;
  for (const NodeInfo& info : nodes) {
    if (Leaves(info.index) || !cluster_->Answers(info.index)) continue;
    const State& own = cluster_->StateOf(info.index);
    if (own.i_am_voting()) {
      own.peers.ForEachReplica(own.myself, [&](NodeKey) { ++replicas[info.index]; });
      replicas.emplace(info.index, 0);
    }
    const auto is_followed = [&](NodeIndex node) {
      return own.i_am_replica() && own.my_primary() == cluster_->HostOf(node).key;
    };
    if (std::ranges::any_of(leaving_, is_followed)) orphans.push_back(info.index);
  }
  for (const NodeIndex orphan : orphans) {
    const auto fewest =
        std::ranges::min_element(replicas, {}, [](const auto& entry) { return entry.second; });
    if (fewest == replicas.end()) return;
    ++fewest->second;
    NoteRefusal(orphan, cluster_->Replicate(orphan, fewest->first), &incident_->refusals);
  }
}

std::optional<Duration> Scaling::RemoveNodes() {
  for (const NodeIndex node : reset_) cluster_->Remove(node);
  if (progress_.gave_up || leaving_.empty()) return std::nullopt;
  if (!drained_) {
    drained_ = cluster_->now();
    if (!moves_.empty()) return kDrainedPause;
  }
  if (const std::optional<NodeIndex> owner = LeavingOwner()) {
    if (cluster_->now() - *drained_ < kDrainedPatience) return kScalingPoll;
    NoteRefusal(*owner, "still has slots, and was not removed", &incident_->refusals);
    progress_.gave_up = true;
    return std::nullopt;
  }
  ReassignReplicas();
  const bool resets = incident_->item->reset_first;
  for (const NodeIndex node : leaving_) {
    cluster_->Announce(node, Intervention::kRemove);
    if (!resets) cluster_->Remove(node);
  }
  for (const NodeIndex node : leaving_) {
    ForgetEverywhere(node, cluster_->ContactOf(node).id, cluster_, &incident_->refusals);
    if (resets) NoteRefusal(node, cluster_->Command(node, {"RESET", "SOFT"}), &incident_->refusals);
  }
  if (!resets) return std::nullopt;
  reset_.swap(leaving_);
  return kStopAfterReset;
}

std::optional<Duration> Scaling::Continue() {
  std::optional<Duration> wait = JoinNodes();
  if (!wait) wait = MoveSlots();
  if (!wait) wait = RemoveNodes();
  if (!wait) progress_.took = cluster_->now() - incident_->at;
  return wait;
}

}  // namespace gossamer::sim
