#include "sim/model/timeline/node_actions.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "core/base/quoted_words.h"
#include "sim/scenario/schema/fault_table.h"

namespace gossamer::sim {
namespace {

// A rolling restart looks every so often, gives a failover and a start so long.
constexpr Duration kRollPoll = Millis(100);
constexpr Duration kRollFailover = Seconds(10);
// A shutdown waits for replicas. Kubernetes kills the process after so long.
constexpr Duration kRollExit = Seconds(30);
constexpr Duration kRollUp = Seconds(60);

// Puts down what a target asks for in vain: nodes that it names and that are down, or nothing.
void NoteMissed(const Target& target, bool down_too, const std::vector<NodeIndex>& found,
                const SelectView& view, RefusalTexts* refusals) {
  for (const int64_t number : target.nodes) {
    const NodeIndex node{static_cast<uint32_t>(number)};
    if (down_too || target.killed.has_value() || !view.is_down(node.value)) continue;
    NoteRefusal(node, "is not running", refusals);
  }
  if (found.empty() && refusals->empty()) {
    refusals->emplace_back("the target: no node matches it");
  }
}

// Returns why the node's process cannot suffer the fault, or nothing.
std::string WhySpared(FaultKind kind, NodeIndex node, ClusterAccess* cluster) {
  const bool of_process = kind == FaultKind::kKill || kind == FaultKind::kPause ||
                          kind == FaultKind::kShutdown || kind == FaultKind::kStall;
  if (of_process && cluster->view().is_down(node.value)) return "is not running";
  if (kind == FaultKind::kPause && cluster->IsBusyWithData(node)) {
    return "is saving or loading its data";
  }
  if (kind == FaultKind::kShutdown && !cluster->Answers(node)) return "does not answer";
  return {};
}

// Returns the node that `to` names: one that is up if there is one.
std::vector<NodeIndex> ChooseOthers(const Target& to, const std::vector<NodeIndex>& nodes,
                                    const SelectView& view, Rng* rng, RefusalTexts* refusals) {
  std::vector<NodeIndex> others = Select(to, view, Selectable::kUp, rng);
  if (others.empty()) others = Select(to, view, Selectable::kAny, rng);
  if (others.empty()) {
    refusals->emplace_back("the other node: none matches `to`");
  } else if (others == nodes) {
    NoteRefusal(others.front(), "is its own `to`", refusals);
  }
  return others;
}

void MigrateSlots(const std::vector<int64_t>& slots, NodeIndex from, NodeIndex to,
                  ClusterAccess* cluster, RefusalTexts* refusals) {
  if (cluster->MigrateSlots(slots, from, to, refusals)) return;
  const std::string source = cluster->ContactOf(from).id;
  const std::string target = cluster->ContactOf(to).id;
  for (const int64_t slot : slots) {
    const auto set = [&](NodeIndex node, const char* what, const std::string& who) {
      return NoteRefusal(node, cluster->Command(node, {"SETSLOT", std::to_string(slot), what, who}),
                         refusals);
    };
    // What is refused leaves the slot as it is by then, as a tool does that stops at errors.
    if (!set(to, "IMPORTING", source) || !set(from, "MIGRATING", target)) continue;
    cluster->MoveKeys({slot}, from, to);
    if (set(to, "NODE", target)) set(from, "NODE", target);
  }
}

void ActOnPair(const TimelineItem& item, NodeIndex node, NodeIndex other, ClusterAccess* cluster,
               RefusalTexts* refusals) {
  const auto note = [&](const std::string& why) { NoteRefusal(node, why, refusals); };
  switch (item.action) {
    case ActionKind::kMeet: {
      const NodeContact contact = cluster->ContactOf(other);
      return note(cluster->Command(
          node, {"MEET", contact.ip, std::to_string(contact.port), std::to_string(contact.cport)}));
    }
    case ActionKind::kForget:
      return note(cluster->Command(node, {"FORGET", cluster->ContactOf(other).id}));
    case ActionKind::kReplicate:
      return note(cluster->Replicate(node, other));
    case ActionKind::kMigrateSlots:
      if (item.mode == "atomic")
        return cluster->MigrateAtomically(item.slots, node, other, refusals);
      return MigrateSlots(item.slots, node, other, cluster, refusals);
    default:
      return note("not an action on nodes");
  }
}

void ActOnNode(const TimelineItem& item, NodeIndex node, const std::vector<NodeIndex>& others,
               ClusterAccess* cluster, RefusalTexts* refusals) {
  const auto note = [&](const std::string& why) { NoteRefusal(node, why, refusals); };
  switch (item.action) {
    case ActionKind::kRestart:
      return note(cluster->StartPod(node, item.with_disk, item.pod));
    case ActionKind::kAddressChange:
      return note(cluster->RestartElsewhere(node));
    case ActionKind::kFailover:
      if (item.mode.empty() || item.mode == "default") {
        return note(cluster->Command(node, {"FAILOVER"}));
      }
      return note(cluster->Command(node, {"FAILOVER", absl::AsciiStrToUpper(item.mode)}));
    case ActionKind::kReset:
      return note(cluster->Command(
          node, {"RESET", item.mode.empty() ? "SOFT" : absl::AsciiStrToUpper(item.mode)}));
    case ActionKind::kConfigSet:
      for (const std::string& why : cluster->Configure(node, item.config)) note(why);
      return;
    case ActionKind::kCommand: {
      const std::vector<std::string> arguments = CommandOf(item, others, *cluster);
      return arguments.empty() ? note("no command")
                               : cluster->SendCommand(node, arguments, refusals);
    }
    default:
      break;
  }
  // A node can have many acquaintances, but only one primary, and a slot only one owner.
  const bool one =
      item.action == ActionKind::kReplicate || item.action == ActionKind::kMigrateSlots;
  for (const NodeIndex other : others) {
    if (other == node) continue;
    ActOnPair(item, node, other, cluster, refusals);
    if (one) return;
  }
}

}  // namespace

bool NoteRefusal(NodeIndex node, const std::string& why, RefusalTexts* refusals) {
  if (why.empty()) return true;
  refusals->push_back("node " + std::to_string(node.value) + ": " + why);
  return false;
}

std::vector<NodeIndex> ChooseVictims(const TimelineItem& item, ClusterAccess* cluster, Rng* rng,
                                     RefusalTexts* refusals) {
  const bool down_too = HasTrait(item, fault_trait::kHitsStoppedNodes);
  std::vector<NodeIndex> nodes =
      Select(item.target, cluster->view(), down_too ? Selectable::kAny : Selectable::kUp, rng);
  NoteMissed(item.target, down_too, nodes, cluster->view(), refusals);
  std::erase_if(nodes, [&](NodeIndex node) {
    return !NoteRefusal(node, WhySpared(item.fault, node, cluster), refusals);
  });
  return nodes;
}

ActionPlan PlanAction(const TimelineItem& item, ClusterAccess* cluster, Rng* rng,
                      RefusalTexts* refusals) {
  const bool down_too =
      item.action == ActionKind::kRestart || item.action == ActionKind::kConfigSet ||
      item.action == ActionKind::kRemoveNode || item.action == ActionKind::kEditConfig ||
      item.action == ActionKind::kCopyDisk || item.action == ActionKind::kReconcile ||
      item.until.has_value();
  const SelectView& view = cluster->view();
  ActionPlan plan;
  plan.nodes = Select(item.target, view, down_too ? Selectable::kAny : Selectable::kUp, rng);
  NoteMissed(item.target, down_too, plan.nodes, view, refusals);
  if (item.to) plan.others = ChooseOthers(*item.to, plan.nodes, view, rng, refusals);
  return plan;
}

std::vector<std::string> CommandOf(const TimelineItem& item, const std::vector<NodeIndex>& others,
                                   const ClusterAccess& cluster) {
  std::vector<std::string> arguments;
  SplitQuotedWords(item.command, &arguments);
  if (!others.empty()) arguments.push_back(cluster.ContactOf(others.front()).id);
  return arguments;
}

void Act(const TimelineItem& item, const ActionPlan& plan, ClusterAccess* cluster,
         RefusalTexts* refusals) {
  for (const NodeIndex node : plan.nodes) {
    ActOnNode(item, node, plan.others, cluster, refusals);
  }
}

void ForgetEverywhere(NodeIndex gone, const std::string& id, ClusterAccess* cluster,
                      RefusalTexts* refusals) {
  for (const NodeInfo& other : *cluster->view().nodes) {
    if (other.index == gone || cluster->view().is_down(other.index.value)) continue;
    NoteRefusal(other.index, cluster->Command(other.index, {"FORGET", id}), refusals);
  }
}

// ---- Rolling restart ----

RestartSequence::RestartSequence(const TimelineItem& item, std::vector<NodeIndex> nodes,
                                 const ClusterAccess& cluster)
    : nodes_(std::move(nodes)), pod_(item.pod), with_disk_(item.with_disk), since_(cluster.now()) {
  const SelectView& view = cluster.view();
  if (pod_.order == PodSpec::Order::kReplicasFirst) {
    std::stable_partition(nodes_.begin(), nodes_.end(),
                          [&](NodeIndex node) { return !view.is_primary(node.value); });
  } else if (pod_.order == PodSpec::Order::kOrdinal) {
    std::stable_sort(nodes_.begin(), nodes_.end(), [&](NodeIndex a, NodeIndex b) {
      return (*view.nodes)[a.value].ordinal > (*view.nodes)[b.value].ordinal;
    });
  }
}

void RestartSequence::Enter(Phase phase, Instant now) {
  phase_ = phase;
  since_ = now;
}

bool RestartSequence::HasSaved(NodeIndex node, ClusterAccess* cluster, RefusalTexts* refusals) {
  if (!cluster->IsBusyWithData(node)) return true;
  if (cluster->now() - since_ < kRollExit) return false;
  NoteRefusal(node, "did not save its data within 30 s, and was killed", refusals);
  PodSpec kill = pod_;
  kill.stop = PodSpec::Stop::kKill;
  cluster->StopPod(node, kill);
  return true;
}

bool RestartSequence::Rejoin(NodeIndex node, ClusterAccess* cluster, RefusalTexts* refusals) {
  const std::optional<std::string> result = joining_->Continue(cluster);
  if (!result) return false;
  if (NoteRefusal(node, *result, refusals)) ForgetEverywhere(node, old_id_, cluster, refusals);
  return true;
}

// Returns true when the node serves no slots, or nobody takes them over in time.
bool RestartSequence::MayGoDown(NodeIndex node, ClusterAccess* cluster, RefusalTexts* refusals) {
  if (!pod_.failover_first || !cluster->IsServing(node)) return true;
  if (cluster->now() - since_ > kRollFailover) {
    NoteRefusal(node, "no replica took over in time; restarted as a primary", refusals);
    return true;
  }
  if (asked_) return false;
  asked_ = true;
  const std::optional<NodeIndex> replica = cluster->LiveReplicaOf(node);
  if (!replica) return true;
  NoteRefusal(*replica, cluster->Command(*replica, {"FAILOVER"}), refusals);
  return false;
}

std::optional<Duration> RestartSequence::Continue(ClusterAccess* cluster, RefusalTexts* refusals) {
  if (at_ == nodes_.size()) return std::nullopt;
  const NodeIndex node = nodes_[at_];
  switch (phase_) {
    case Phase::kFailover:
      if (!MayGoDown(node, cluster, refusals)) return kRollPoll;
      old_id_ = cluster->ContactOf(node).id;
      NoteRefusal(node, cluster->StopPod(node, pod_), refusals);
      Enter(Phase::kSave, cluster->now());
      [[fallthrough]];
    case Phase::kSave:
      if (!HasSaved(node, cluster, refusals)) return kRollPoll;
      Enter(Phase::kDown, cluster->now());
      return pod_.down;
    case Phase::kDown:
      if (cluster->Answers(node) && cluster->now() - since_ < kRollExit) return kRollPoll;
      NoteRefusal(node, cluster->StartPod(node, with_disk_, pod_), refusals);
      if (!with_disk_) joining_.emplace(node, /*as_replica=*/true, cluster->now());
      Enter(with_disk_ ? Phase::kUp : Phase::kJoin, cluster->now());
      return kRollPoll;
    case Phase::kJoin:
      if (Rejoin(node, cluster, refusals)) Enter(Phase::kUp, cluster->now());
      return kRollPoll;
    case Phase::kUp:
      if (cluster->IsBusyWithData(node)) since_ = cluster->now();
      if (!cluster->SeesClusterOk(node) && cluster->now() - since_ < kRollUp) return kRollPoll;
      // A StatefulSet waits for readiness without a time limit.
      if (pod_.wait_for_sync && !cluster->HasSynced(node)) return kRollPoll;
      ++at_;
      asked_ = false;
      Enter(Phase::kFailover, cluster->now());
      return kRollPoll;
  }
  return std::nullopt;
}

}  // namespace gossamer::sim
