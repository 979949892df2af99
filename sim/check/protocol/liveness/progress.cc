#include "sim/check/protocol/liveness/progress.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/check/data/hazard_log.h"
#include "sim/check/protocol/common/node_conditions.h"
#include "sim/scenario/expect/run_length.h"
#include "sim/scenario/schema/fault_table.h"
#include "sim/scenario/types/added_nodes.h"

namespace gossamer::sim {

namespace {

// Says whether a restarted primary has to wait for a replica that it cannot reach.
bool AwaitsAbsentReplica(const ClusterProbe& probe, NodeIndex node, const Assessment& world) {
  if (probe.state_reason(node) != StateReason::kDataCheck ||
      !probe.options(node).awaits_replicas_endlessly())
    return false;
  const PeerTable& peers = *probe.peers(node);
  return std::ranges::any_of(peers.order(), [&](NodeKey peer) {
    const auto is_peer = [&](NodeIndex other) { return probe.peers(other)->myself() == peer; };
    return peers.IsReplica(peer) &&
           peers.facts(peer).shard_id == peers.facts(peers.myself()).shard_id &&
           std::ranges::none_of(world.group, is_peer);
  });
}

}  // namespace

void ServiceProgress::Begin() {
  active_ = ExpectedByName();
  if (active_) world_.Begin(&probe());
}

void ServiceProgress::OnEvent(Instant at, NodeIndex node, const Event& event) {
  if (active_) world_.OnEvent(at, node, event);
}

void ServiceProgress::OnIncident(Instant at, const Incident& incident) {
  if (!active_) return;
  const TimelineItem& item = *incident.item;
  const bool moves = item.Is(ActionKind::kMigrateSlots);
  // Without a workload, the steps of a migration do not wait for the disk as the server's replies
  // do.
  const Scenario& scenario = *probe().scenario();
  const bool hasty = moves && !scenario.workload;
  // The operator who creates a cluster does not assign the slots of a node that has failed.
  const bool forming = scenario.start == StartKind::kMeet && !world_.Assess().unowned.empty();
  const bool gives_up_slots = forming || item.Is(ActionKind::kReset) ||
                              item.Is(ActionKind::kReplicate) || IsScaling(item) ||
                              CorruptsMessages(item) || (moves && !world_.all_have_leases()) ||
                              (hasty && world_.degraded()) || at < move_ends_at_;
  slots_may_be_unowned_ = slots_may_be_unowned_ || (gives_up_slots && !incident.victims.empty());
  if (hasty) move_ends_at_ = at + (scenario.fsync + LongestWay(scenario)) * 4;
  world_.OnIncident(at, incident);
}

void ServiceProgress::OnIncidentEnd(Instant at, const Incident& incident) {
  if (active_) world_.OnIncidentEnd(at, incident);
}

void ServiceProgress::OnProcess(Instant at, NodeIndex node, ProcessChange change) {
  if (active_) world_.OnProcess(at, node, change);
}

void ServiceProgress::OnSecond(Instant at) {
  if (!active_) return;
  world_.OnSecond(at);
  const Duration bound =
      ProgressBound(world_.timeout(), world_.all_have_leases() ? 0 : probe().scenario()->shards);
  due_at_ = world_.changed_at() + bound;
  if (at < due_at_ || judged_change_ == world_.changed_at()) return;
  judged_change_ = world_.changed_at();
  Judge(at);
}

// A node that is away may give up its slots only when it returns, so a cause counts until all nodes
// have been together.
bool ServiceProgress::HasLostSlots(Instant at, const Assessment& world) {
  using enum Hazard;
  const std::string_view by_hand = probe().hazards().ForNode({kReset, kManualSlots, kManualEpoch},
                                                             HazardLog::kAnyNode, together_at_, at);
  if (slots_may_be_unowned_ || !by_hand.empty()) given_up_ |= world.unowned;
  if (!world_.degraded() && world.group.size() == probe().node_count()) {
    together_at_ = at;
    slots_may_be_unowned_ = false;
    given_up_ &= world.unowned;
  }
  SlotSet lost = world.unowned;
  lost -= given_up_;
  return !lost.empty();
}

void ServiceProgress::Judge(Instant at) {
  const Assessment world = world_.Assess();
  const bool slots_lost = HasLostSlots(at, world);
  const auto is_synchronous = [this](NodeIndex node) { return !probe().sync_quorum(node).empty(); };
  if (std::ranges::any_of(world.group, is_synchronous))
    return Exempt(at, {}, "synchronous replication");
  if (!world.has_majority) return Exempt(at, {}, "no sound majority of the primaries");
  if (slots_lost) return ReportOutage(at, {}, "slots have no owner", "no node claims them", world);
  if (!world.unowned.empty()) Exempt(at, {}, "slots were left without an owner");
  if (!world.replacements.empty()) {
    const auto [owner, replica] = world.replacements.front();
    return ReportOutage(at, replica, "a lost primary is not replaced",
                        absl::StrCat(NodeText(replica), " has the data of ", NodeText(owner)),
                        world);
  }
  if (!world.deposed.empty()) {
    const NodeIndex node = world.deposed.front();
    return ReportOutage(at, node, "a replaced primary does not step down", NodeText(node), world);
  }
  for (const NodeIndex owner : world.owners) {
    if (AwaitsAbsentReplica(probe(), owner, world))
      Exempt(at, owner, "a restarted primary waits for its replica");
  }
  const NodeIndex node = RefusingNode(world);
  if (node == NodeIndex{}) return Pass();
  // On a lossy network a retransmission can outlast a lease, so the next seconds decide.
  if (probe().scenario()->loss.value != 0 && at - due_at_ < Seconds(2)) {
    judged_change_ = kNever;
    return;
  }
  const std::string reason(NameOf(probe().state_reason(node)));
  ReportOutage(at, node, "a sound node does not serve: " + reason, NodeText(node), world);
}

NodeIndex ServiceProgress::RefusingNode(const Assessment& world) const {
  for (const NodeIndex node : world.complete ? world.group : world.owners) {
    const bool lacks_coverage = probe().state_reason(node) == StateReason::kNotFullCoverage;
    if (AwaitsAbsentReplica(probe(), node, world)) continue;
    if (!probe().state_ok(node) && (world.complete || !lacks_coverage)) return node;
  }
  return {};
}

bool ServiceProgress::AwaitsNothing(Instant at) const {
  // By then, an isolated primary has had to stop, and a lost election has been repeated.
  const Duration quiet = world_.timeout() * 7 + Seconds(3);
  if (!active_ || !probe().runs_programs() || at < world_.changed_at() + quiet) return false;
  const Assessment world = world_.Assess();
  return !world.has_majority || (world.unowned.empty() && world.replacements.empty() &&
                                 world.deposed.empty() && RefusingNode(world) == NodeIndex{});
}

void ServiceProgress::ReportOutage(Instant at, NodeIndex node, std::string_view kind,
                                   const std::string& detail, const Assessment& world) {
  std::string_view known_bug;
  for (const NodeIndex member : world.group) {
    if (known_bug.empty()) known_bug = ClockStepBug(at, member);
  }
  // The cause may be on another node.
  Report(at, known_bug.empty() ? node : NodeIndex{},
         absl::StrCat(std::string(kind), "; ", detail, "; ", NodeListText(world.owners),
                      " are a connected majority of the primaries, and nothing has changed since ",
                      TimeText(world_.changed_at())),
         known_bug);
}

}  // namespace gossamer::sim
