#include "sim/measure/cluster_history.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "sim/model/common/node_info.h"

namespace gossamer::sim {
namespace {

// Bounds the memory of a long run in which nodes flap.
constexpr size_t kMaxRecordedChanges = 200'000;

// Keeps the last change of each node in each period, unless it restores the state before.
void CoarsenChanges(ClusterHistory* history) {
  std::vector<ClusterHistory::Change>& changes = history->changes;
  std::vector<int64_t> period_kept(history->nodes.size(), -1);
  std::vector<bool> last(changes.size());
  for (size_t i = changes.size(); i-- > 0;) {
    const int64_t period = changes[i].at.us / history->resolution.us;
    last[i] = std::exchange(period_kept[changes[i].node.value], period) != period;
  }
  std::vector<NodeState> states;
  for (const ClusterHistory::Node& node : history->nodes) states.push_back(node.first);
  size_t kept = 0;
  for (size_t i = 0; i < changes.size(); ++i) {
    NodeState& state = states[changes[i].node.value];
    if (!last[i] || state == changes[i].state) continue;
    state = changes[i].state;
    changes[kept++] = changes[i];
  }
  changes.resize(kept);
}

}  // namespace

void LimitChanges(size_t limit, ClusterHistory* history) {
  GOSSAMER_CHECK(limit >= history->nodes.size());
  while (history->changes.size() > limit) {
    history->resolution = std::max(history->resolution * 2, Millis(125));
    CoarsenChanges(history);
  }
}

void HistoryRecorder::Attach(std::shared_ptr<const ClusterProbe> probe) {
  probe_ = std::move(probe);
  nodes_.resize(probe_->node_count());
  for (uint32_t i = 0; i < nodes_.size(); ++i) {
    const NodeIndex node{i};
    const NodeInfo* const info = probe_->info(node);
    Tracked& tracked = nodes_[i];
    if (const PeerTable* peers = probe_->peers(node)) {
      tracked.key = peers->myself();
      tracked.state.primary = peers->IsPrimary(tracked.key);
    } else {
      // The layout lists it as failed, or the timeline adds it.
      const bool failed = info == nullptr || info->present;
      tracked.state = {.primary = info != nullptr && info->starts_as_primary,
                       .presence = NodeState::Presence::kDown,
                       .flag = failed ? NodeState::Flag::kFail : NodeState::Flag::kNone};
    }
    tracked.recorded = tracked.state;
    history_.nodes.push_back(
        {info == nullptr ? std::string() : info->zone, probe_->shard(node), tracked.state});
  }
}

void HistoryRecorder::Record(Instant at, NodeIndex node) {
  using Flag = NodeState::Flag;
  Tracked& tracked = nodes_[node.value];
  NodeState& state = tracked.state;
  const auto any = [&](Flag flag) { return tracked.observers[static_cast<size_t>(flag)] > 0; };
  const Flag worst = any(Flag::kFail)    ? Flag::kFail
                     : any(Flag::kPfail) ? Flag::kPfail
                                         : Flag::kNone;
  state.flag = state.presence == NodeState::Presence::kDown ? std::max(state.flag, worst) : worst;
  if (state == tracked.recorded) return;
  tracked.recorded = state;
  std::vector<ClusterHistory::Change>& changes = history_.changes;
  const ClusterHistory::Change change = {at, node, state, tracked.replaces};
  if (tracked.last_change < changes.size() && changes[tracked.last_change].at == at) {
    changes[tracked.last_change] = change;
    return;
  }
  tracked.last_change = changes.size();
  changes.push_back(change);
  if (changes.size() <= kMaxRecordedChanges) return;
  LimitChanges(kMaxRecordedChanges / 2, &history_);
  for (Tracked& other : nodes_) other.last_change = SIZE_MAX;
}

NodeState::Flag HistoryRecorder::FlagOf(NodeIndex observer, NodeIndex subject) const {
  const std::vector<NodeState::Flag>& flags = nodes_[subject.value].flagged_by;
  return flags.empty() ? NodeState::Flag::kNone : flags[observer.value];
}

void HistoryRecorder::SetFlag(Instant at, NodeIndex observer, NodeIndex subject,
                              NodeState::Flag flag) {
  const NodeState::Flag old = FlagOf(observer, subject);
  if (old == flag || nodes_[observer.value].state.presence != NodeState::Presence::kUp) return;
  Tracked& tracked = nodes_[subject.value];
  tracked.flagged_by.resize(nodes_.size());
  tracked.flagged_by[observer.value] = flag;
  if (old != NodeState::Flag::kNone) --tracked.observers[static_cast<size_t>(old)];
  if (flag != NodeState::Flag::kNone) ++tracked.observers[static_cast<size_t>(flag)];
  Record(at, subject);
}

void HistoryRecorder::OnFlagEvent(Instant at, NodeIndex observer, const Event& event) {
  using Flag = NodeState::Flag;
  const NodeIndex subject = probe_->IndexOf(event.subject);
  if (subject == NodeIndex{}) return;
  if (event.type == EventType::kPfailSet || event.type == EventType::kPfailCleared) {
    if (FlagOf(observer, subject) == Flag::kFail) return;
    return SetFlag(at, observer, subject,
                   event.type == EventType::kPfailSet ? Flag::kPfail : Flag::kNone);
  }
  if (event.type == EventType::kFailSet) return SetFlag(at, observer, subject, Flag::kFail);
  SetFlag(at, observer, subject, Flag::kNone);
  // An election ends without an event of its own when the primary is back.
  Tracked& own = nodes_[observer.value];
  if (own.state.election != NodeState::Election::kCandidate || own.replaces != subject) return;
  own.state.election = NodeState::Election::kNone;
  Record(at, observer);
}

void HistoryRecorder::OnEvent(Instant at, NodeIndex node, const Event& event) {
  using Election = NodeState::Election;
  Tracked& tracked = nodes_[node.value];
  switch (event.type) {
    case EventType::kPfailSet:
    case EventType::kPfailCleared:
    case EventType::kFailSet:
    case EventType::kFailCleared:
    case EventType::kNodeRemoved:
      return OnFlagEvent(at, node, event);
    case EventType::kElectionStarted:
    case EventType::kPromoted:
      tracked.state.primary = event.type == EventType::kPromoted;
      tracked.state.election = tracked.state.primary ? Election::kPromoted : Election::kCandidate;
      tracked.replaces = event.subject == kNoKey ? NodeIndex{} : probe_->IndexOf(event.subject);
      break;
    case EventType::kElectionExpired:
    case EventType::kManualFailoverTimedOut:
      if (tracked.state.election == Election::kCandidate) tracked.state.election = Election::kNone;
      break;
    case EventType::kBecameReplica:
      tracked.state.primary = false;
      tracked.state.election = Election::kNone;
      break;
    default:
      return;
  }
  Record(at, node);
}

void HistoryRecorder::SetPresence(Instant at, NodeIndex node, NodeState::Presence presence) {
  NodeState& state = nodes_[node.value].state;
  if (state.presence == NodeState::Presence::kUp && presence != state.presence) {
    for (uint32_t i = 0; i < nodes_.size(); ++i) {
      SetFlag(at, node, NodeIndex{i}, NodeState::Flag::kNone);
    }
  }
  state.presence = presence;
}

void HistoryRecorder::OnProcess(Instant at, NodeIndex node, ProcessChange change) {
  using Presence = NodeState::Presence;
  if (change == ProcessChange::kPaused) {
    SetPresence(at, node, Presence::kPaused);
  } else if (change == ProcessChange::kStarted || change == ProcessChange::kResumed) {
    SetPresence(at, node, reach_->cut_off(node) ? Presence::kCutOff : Presence::kUp);
  } else {
    SetPresence(at, node, Presence::kDown);
    nodes_[node.value].state.election = NodeState::Election::kNone;
  }
  Record(at, node);
}

void HistoryRecorder::OnRestart(Instant at, NodeIndex node, bool /*with_disk*/) { Poll(at, node); }

void HistoryRecorder::Poll(Instant at, NodeIndex node) {
  using Presence = NodeState::Presence;
  const PeerTable* const peers = probe_->live(node) ? probe_->peers(node) : nullptr;
  if (peers == nullptr) return;
  Tracked& tracked = nodes_[node.value];
  if (std::exchange(tracked.key, peers->myself()) != peers->myself()) {
    // The flags were set on its old ID.
    tracked.flagged_by.clear();
    tracked.observers = {};
  }
  if (const bool primary = peers->IsPrimary(tracked.key); primary != tracked.state.primary) {
    tracked.state.primary = primary;
    tracked.state.election = NodeState::Election::kNone;
  }
  SetPresence(at, node, reach_->cut_off(node) ? Presence::kCutOff : Presence::kUp);
  Record(at, node);
}

void HistoryRecorder::PollAll(Instant at) {
  for (uint32_t i = 0; i < nodes_.size(); ++i) Poll(at, NodeIndex{i});
}

void HistoryRecorder::OnIncident(Instant at, const Incident& incident) {
  const auto primaries =
      std::count_if(incident.victims.begin(), incident.victims.end(),
                    [&](NodeIndex node) { return nodes_[node.value].state.primary; });
  history_.steps.push_back({.number = incident.number,
                            .at = at,
                            .undone_at = {},
                            .nodes = incident.victims,
                            .primaries = static_cast<size_t>(primaries),
                            .sides = incident.sides});
  PollAll(at);
}

void HistoryRecorder::OnIncidentEnd(Instant at, const Incident& incident) {
  for (ClusterHistory::Step& step : history_.steps) {
    if (step.number == incident.number) step.undone_at = at;
  }
  PollAll(at);
}

}  // namespace gossamer::sim
