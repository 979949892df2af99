#include "tools/real_cluster/process_access.h"

#include <csignal>

#include "absl/status/status.h"
#include "tools/guest/server/clocks.h"

namespace gossamer::real {
namespace {

using sim::FaultKind;
using sim::NodeIndex;

constexpr Duration kShutDown = Seconds(15);

}  // namespace

ProcessAccess::ProcessAccess(RealCluster* cluster, Journal* journal)
    : cluster_(cluster), journal_(journal), ended_by_(cluster->size(), kNoFault) {}

Instant ProcessAccess::now() const { return Instant{} + (InMillis(WallNow()) - journal_->origin); }

void ProcessAccess::Note(NodeIndex node, NodeChange change, Instant at) {
  journal_->changes.push_back({at, node.value, change});
}

// ---- Looking ----

sim::NodeContact ProcessAccess::ContactOf(NodeIndex node) const {
  const sim::NodeInfo& info = cluster_->node(node.value).info;
  return {info.name.str(), info.ip, info.port, info.cport};
}

bool ProcessAccess::IsServing(NodeIndex node) {
  cluster_->Refresh();
  return Answers(node) && cluster_->node(node.value).votes();
}

bool ProcessAccess::SeesClusterOk(NodeIndex node) {
  const auto info = cluster_->AskText(node.value, {"CLUSTER", "INFO"});
  return info.ok() && info->find("cluster_state:ok") != std::string::npos;
}

std::optional<NodeIndex> ProcessAccess::LiveReplicaOf(NodeIndex primary) {
  const std::optional<size_t> replica = cluster_->LiveReplicaOf(primary.value);
  if (!replica) return std::nullopt;
  return NodeIndex{static_cast<uint32_t>(*replica)};
}

// ---- Asking ----

std::string ProcessAccess::Command(NodeIndex node, std::vector<std::string> words) {
  const bool resets = words.front() == "RESET";
  words.insert(words.begin(), "CLUSTER");
  const absl::Status done = cluster_->Ask(node.value, words);
  if (resets) cluster_->Refresh();  // RESET HARD gives the node another id
  return std::string(done.message());
}

std::string ProcessAccess::Replicate(NodeIndex node, NodeIndex primary) {
  return Command(node, {"REPLICATE", ContactOf(primary).id});
}

// A running process is told; one that is down finds the options on its next command line.
std::vector<std::string> ProcessAccess::Configure(
    NodeIndex node, const std::map<std::string, std::string>& options) {
  std::vector<std::string> refusals;
  RealNode& target = cluster_->node(node.value);
  for (const auto& [name, value] : options) {
    absl::Status told;
    if (!target.down()) told = cluster_->Ask(node.value, {"CONFIG", "SET", name, value});
    if (told.ok()) {
      target.options[name] = value;
    } else {
      refusals.emplace_back(told.message());
    }
  }
  return refusals;
}

// ---- Processes ----

std::string ProcessAccess::AwaitEnd(NodeIndex node) {
  const bool ended = cluster_->node(node.value).process->WaitForEnd(kShutDown);
  cluster_->Forget(node.value);
  return ended ? "" : "did not end, and was killed";
}

std::string ProcessAccess::End(NodeIndex node, int signal) {
  if (cluster_->node(node.value).down()) return {};
  cluster_->node(node.value).process->Signal(signal);
  Note(node, NodeChange::kDown, now());
  return AwaitEnd(node);
}

std::string ProcessAccess::ShutDown(NodeIndex node) { return End(node, SIGTERM); }

std::string ProcessAccess::Restart(NodeIndex node, bool with_disk) {
  ended_by_[node.value] = kNoFault;
  End(node, SIGKILL);
  const Instant begin = now();
  const absl::Status started = cluster_->StartNode(node.value, with_disk);
  if (!started.ok()) {
    cluster_->Forget(node.value);
    return std::string(started.message());
  }
  Note(node, NodeChange::kStarted, begin);
  return {};
}

std::string ProcessAccess::RestartElsewhere(NodeIndex node) {
  End(node, SIGKILL);
  const absl::Status moved = cluster_->Move(node.value);
  if (!moved.ok()) return std::string(moved.message());
  return Restart(node, true);
}

void ProcessAccess::Hit(FaultKind kind, NodeIndex node, uint32_t fault) {
  const bool pauses = kind == FaultKind::kPause;
  const bool kills = kind == FaultKind::kKill;
  RealNode& hit = cluster_->node(node.value);
  hit.process->Signal(pauses ? SIGSTOP : kills ? SIGKILL : SIGTERM);
  Note(node, pauses ? NodeChange::kPaused : NodeChange::kDown, now());
  if (pauses) {
    hit.pauses.insert(fault);
  } else {
    ended_by_[node.value] = fault;
  }
}

void ProcessAccess::Resume(NodeIndex node, uint32_t fault) {
  RealNode& held = cluster_->node(node.value);
  if (held.pauses.erase(fault) == 0 || !held.pauses.empty()) return;
  Note(node, NodeChange::kResumed, now());
  held.process->Signal(SIGCONT);
}

}  // namespace gossamer::real
