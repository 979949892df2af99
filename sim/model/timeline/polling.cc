#include "sim/model/timeline/polling.h"

#include <utility>

#include "absl/strings/str_split.h"
#include "sim/clients/operators.h"
#include "sim/model/timeline/node_actions.h"
#include "sim/node/info_field.h"

namespace gossamer::sim {
namespace {

constexpr Duration kConditionPoll = Millis(200);
constexpr Duration kRetryPause = Seconds(1);
// A new CLUSTER FAILOVER would cancel the one under way, which has 5 s.
constexpr Duration kFailoverRetryPause = Seconds(6);
constexpr Duration kInfoPatience = Seconds(5);

// SOURCE: tools/manual/server/sync_replication.md, "Set up a cluster".
std::string WhyNotReady(const std::string& info, const State& s) {
  size_t replicas = 0;
  s.peers.ForEachReplica(s.myself, [&replicas](NodeKey /*replica*/) { ++replicas; });
  // Without a replica or a third node, sync_missing always asks for one.
  std::string missing =
      replicas > 0 && s.peers.order().size() >= 3 ? InfoField(info, "sync_missing") : "";
  if (!missing.empty()) return missing;
  if (InfoField(info, "sync_state") != "serving") return "does not serve synchronously";
  if (InfoField(info, "sync_record_confirmed") != "1") return "its record is not confirmed";
  const std::string in_sync = InfoField(info, "sync_in_sync_nodes");
  s.peers.ForEachReplica(s.myself, [&](NodeKey replica) {
    if (in_sync.find(s.peers.name(replica).str()) == std::string::npos)
      missing = "a replica is not in sync";
  });
  return missing;
}

std::string WhySeatsNotMoved(const std::string& info, const State& s) {
  const std::vector<std::string> seats =
      absl::StrSplit(InfoField(info, "sync_committee_nodes"), ',');
  for (const std::string& id : seats) {
    const std::optional<NodeName> name = NodeName::Parse(id);
    if (name && !s.peers.Find(*name).valid()) return "a removed node is on its committee";
  }
  return InfoField(info, "sync_record_confirmed") == "0" ? "its record is not confirmed" : "";
}

}  // namespace

Polling::Polling(std::vector<NodeIndex> others, HostAccess* cluster, Incident* incident)
    : others_(std::move(others)), cluster_(*cluster), incident_(*incident), item_(*incident->item) {
  incident->progress.emplace();
}

void Polling::Attempt(NodeIndex index) {
  Node& node = nodes_[index];
  if (item_.Is(ActionKind::kWait) || cluster_.now() < node.next_attempt) return;
  node.next_attempt =
      cluster_.now() + (item_.Is(ActionKind::kFailover) ? kFailoverRetryPause : kRetryPause);
  if (!item_.Is(ActionKind::kCommand)) {
    RefusalTexts refusals;
    Act(item_, {{index}, others_}, &cluster_, &refusals);
    // Without the number of the node.
    node.refusal = refusals.empty() ? "" : refusals[0].substr(refusals[0].find(": ") + 2);
    return;
  }
  const std::vector<std::string> arguments = CommandOf(item_, others_, cluster_);
  const auto on_error = [&node](uint32_t /*node*/, const std::string& error) {
    if (!node.refusal.empty()) node.refusal = error;
  };
  cluster_.operators()->SendCommand(index.value, arguments, on_error,
                                    [&node] { node.refusal.clear(); });
}

void Polling::AskForInfo(NodeIndex index) {
  Node& node = nodes_[index];
  if (cluster_.now() < node.next_info) return;
  node.next_info = cluster_.now() + kInfoPatience;
  cluster_.operators()->AskForInfo(index.value, "sync", [&node](const std::string& info) {
    node.info = info;
    node.next_info = {};
  });
}

std::string Polling::Missing(NodeIndex index) {
  using enum Condition;
  const Condition condition = *item_.until;
  Node& node = nodes_[index];
  if (condition == kAccepted) return node.refusal;
  if (condition == kStopped) return cluster_.view().is_down(index.value) ? "" : "still runs";
  if (!cluster_.Answers(index)) {
    node.info.clear();
    return "does not answer";
  }
  const State& s = cluster_.StateOf(index);
  if (condition == kRunning) return "";
  if (condition == kClusterOk) return s.health.ok ? "" : "shows cluster_state:fail";
  if (condition == kPrimary) return s.i_am_primary() ? "" : "is a replica";
  if (condition == kLinkUp) return cluster_.HasSynced(index) ? "" : "its replication link is down";
  AskForInfo(index);
  if (node.info.empty()) return "does not answer INFO sync";
  if (condition == kSyncOff)
    return InfoField(node.info, "sync_enabled") == "0" ? "" : "shows sync_enabled:1";
  if (condition == kSeatsMoved) return s.i_am_voting() ? WhySeatsNotMoved(node.info, s) : "";
  if (s.i_am_primary()) return WhyNotReady(node.info, s);
  return InfoField(node.info, "sync_is_in_sync") == "1" ? "" : "is not in sync";
}

std::optional<Duration> Polling::Continue() {
  // A node that is down has no role.
  const Selectable which =
      item_.target.role == Target::Role::kAny ? Selectable::kAny : Selectable::kUp;
  const std::vector<NodeIndex> targets = Matches(item_.target, cluster_.view(), which);
  const Duration took = cluster_.now() - incident_.at;
  RefusalTexts missing;
  if (targets.empty()) missing.emplace_back("the target: no node matches it");
  for (const NodeIndex node : targets) {
    const bool holds = NoteRefusal(node, Missing(node), &missing);
    if ((!holds || took.us == 0) && took < item_.timeout && cluster_.Answers(node)) Attempt(node);
  }
  if (!missing.empty() && took < item_.timeout) return kConditionPoll;
  incident_.refusals = missing;
  incident_.progress = {.took = took, .gave_up = !missing.empty()};
  return std::nullopt;
}

}  // namespace gossamer::sim
