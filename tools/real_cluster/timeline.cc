#include "tools/real_cluster/timeline.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "sim/model/timeline/moments.h"
#include "sim/scenario/schema/fault_table.h"
#include "sim/text/text_format.h"
#include "tools/guest/server/clocks.h"

namespace gossamer::real {
namespace {

using sim::ActionKind;
using sim::FaultKind;
using sim::NodeIndex;
using sim::TimelineItem;

constexpr Duration kTimelinePoll = Millis(5);

}  // namespace

RealTimeline::RealTimeline(const sim::Scenario& scenario, uint64_t seed, WallTime origin,
                           RealCluster* cluster, std::function<bool()> interrupted,
                           std::function<void(const std::string&)> say)
    : scenario_(scenario),
      seed_(seed),
      cluster_(cluster),
      interrupted_(std::move(interrupted)),
      say_(std::move(say)),
      access_(cluster, &journal_),
      moments_(sim::DrawMoments(scenario.timeline, seed)) {
  order_.resize(moments_.size());
  std::iota(order_.begin(), order_.end(), 0);
  std::stable_sort(order_.begin(), order_.end(),
                   [this](uint32_t a, uint32_t b) { return moments_[a] < moments_[b]; });
  journal_.origin = origin;
  journal_.incidents.reserve(scenario.timeline.size());  // pointers into it stay
}

Journal RealTimeline::Run(Duration end) {
  journal_.began_at = Now();
  NoteShards();
  while (Now() < Instant{} + end) {
    if (interrupted_()) {
      journal_.interrupted = true;
      break;
    }
    Step();
    SleepFor(kTimelinePoll);
  }
  journal_.ended_at = Now();
  const std::vector<NodeView> views = cluster_->Views();
  journal_.difference = Disagreement(views);
  journal_.at_end = SeenIn(views);
  journal_.names = cluster_->names();
  return std::move(journal_);
}

void RealTimeline::NoteShards() {
  journal_.shard_slots.resize(static_cast<size_t>(scenario_.shards));
  for (const NodeView& view : cluster_->Views()) {
    const auto shard = static_cast<size_t>(cluster_->node(view.node).info.shard);
    const size_t own = view.conf.myself();
    if (own >= view.conf.nodes.size() || shard >= journal_.shard_slots.size()) continue;
    for (const SlotRange& range : view.conf.nodes[own].slots) {
      journal_.shard_slots[shard].SetRange(range);
    }
  }
}

void RealTimeline::Step() {
  NoteCrashes();
  const auto due = [this](const auto& end) { return end.first <= Now(); };
  for (auto end = ends_.begin(); end != ends_.end();) {
    if (!due(*end)) {
      ++end;
      continue;
    }
    RealIncident* incident = end->second;
    end = ends_.erase(end);
    Undo(incident);
  }
  while (next_ < order_.size() && moments_[order_[next_]] <= Now()) {
    const uint32_t number = order_[next_++];
    Inject(scenario_.timeline[number], number);
  }
  for (Rolling& rolling : rolling_) {
    if (rolling.next > Now()) continue;
    const auto wait = rolling.restart.Continue(&access_, &rolling.incident->refusals);
    rolling.next = wait ? Now() + *wait : kNever;
  }
}

void RealTimeline::NoteCrashes() {
  for (const auto& [node, how] : cluster_->Crashed()) {
    const Instant now = Now();
    access_.Note(NodeIndex{static_cast<uint32_t>(node)}, NodeChange::kDown, now);
    journal_.notes.push_back("node " + std::to_string(node) + " " + how + ", unasked, at " +
                             sim::SecondsText(now - Instant{}) + " s");
    say_(journal_.notes.back());
  }
}

void RealTimeline::Inject(const TimelineItem& item, uint32_t number) {
  Rng rng(seed_, "timeline", number);
  RealIncident& incident = journal_.incidents.emplace_back();
  incident.number = number;
  incident.item = &item;
  cluster_->Refresh();
  DescribeState(&incident);
  if (item.is_fault) {
    ApplyFault(item, &rng, &incident);
  } else {
    ApplyAction(item, &rng, &incident);
  }
  NoteLeft(&incident);
  std::string line = sim::SecondsText(incident.at - Instant{}) + " s: " + item.text + ":";
  for (const RealVictim& victim : incident.victims) line += " node " + std::to_string(victim.node);
  for (const std::string& refusal : incident.refusals) line += "; " + refusal;
  say_(line);
  if (item.is_fault && item.length) ends_.emplace_back(incident.at + *item.length, &incident);
}

// Who follows whom, and how many vote, before anything is done.
void RealTimeline::DescribeState(RealIncident* incident) const {
  for (size_t i = 0; i < cluster_->size(); ++i) {
    const RealNode& node = cluster_->node(i);
    if (node.votes() && node.live()) ++incident->voters;
    if (node.primary || node.down()) continue;
    if (const auto primary = cluster_->IndexOf(node.replicaof)) {
      incident->following.emplace_back(i, *primary);
    }
  }
}

void RealTimeline::AddVictims(const std::vector<NodeIndex>& nodes, RealIncident* incident) const {
  for (const NodeIndex index : nodes) {
    const RealNode& node = cluster_->node(index.value);
    const bool voted = node.votes() && !node.down();
    incident->victims.push_back({index.value, node.info.name, voted, voted ? node.slots : 0});
  }
}

void RealTimeline::NoteLeft(RealIncident* incident) const {
  for (const RealVictim& victim : incident->victims) {
    incident->lost_shards.push_back(cluster_->node(victim.node).info.shard);
  }
  auto& lost = incident->lost_shards;
  std::sort(lost.begin(), lost.end());
  lost.erase(std::unique(lost.begin(), lost.end()), lost.end());
  for (size_t i = 0; i < cluster_->size(); ++i) {
    const RealNode& node = cluster_->node(i);
    if (!node.live()) continue;
    std::erase(lost, node.info.shard);
    if (node.votes()) ++incident->voters_left;
  }
}

void RealTimeline::ApplyFault(const TimelineItem& item, Rng* rng, RealIncident* incident) {
  std::vector<std::string>* refusals = &incident->refusals;
  const std::vector<NodeIndex> nodes = ChooseVictims(item, &access_, rng, refusals);
  AddVictims(nodes, incident);
  incident->at = Now();
  // All signals go out first: waiting for one process must not delay the next one's.
  for (const NodeIndex node : nodes) access_.Hit(item.fault, node, incident->number);
  if (sim::IsFaultOf(item, sim::FaultCategory::kPause)) return;
  for (const NodeIndex node : nodes) NoteRefusal(node, access_.AwaitEnd(node), refusals);
}

void RealTimeline::ApplyAction(const TimelineItem& item, Rng* rng, RealIncident* incident) {
  sim::ActionPlan plan = PlanAction(item, &access_, rng, &incident->refusals);
  AddVictims(plan.nodes, incident);
  incident->at = Now();
  if (item.action == ActionKind::kRollingRestart) {
    rolling_.push_back(
        {incident, sim::RestartSequence(item, std::move(plan.nodes), access_), Now()});
  } else {
    Act(item, plan, &access_, &incident->refusals);
  }
}

void RealTimeline::Undo(RealIncident* incident) {
  const TimelineItem& item = *incident->item;
  incident->ended = Now();
  say_(sim::SecondsText(*incident->ended - Instant{}) + " s: end of " + item.text);
  for (const RealVictim& victim : incident->victims) {
    const NodeIndex node{static_cast<uint32_t>(victim.node)};
    if (sim::IsFaultOf(item, sim::FaultCategory::kPause)) {
      access_.Resume(node, incident->number);
    } else if (access_.IsEndedBy(node, incident->number)) {
      NoteRefusal(node, access_.Restart(node, item.with_disk), &incident->refusals);
    }
  }
}

}  // namespace gossamer::real
