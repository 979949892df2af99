#include "sim/check/protocol/common/reach.h"

#include <algorithm>
#include <utility>

#include "sim/check/protocol/common/node_conditions.h"
#include "sim/scenario/schema/fault_table.h"

namespace gossamer::sim {
namespace {

bool Cuts(const TimelineItem& item) { return IsFaultOf(item, FaultCategory::kPartition); }

// Returns what the incident cuts: its victims from all others when it does not say more.
std::shared_ptr<const LinkFault> FaultOf(const Incident& incident, size_t nodes) {
  if (incident.cut != nullptr) return incident.cut;
  LinkFault fault;
  fault.side.assign(nodes, 2);
  for (const NodeIndex node : incident.victims) fault.side[node.value] = 1;
  return std::make_shared<const LinkFault>(std::move(fault));
}

}  // namespace

void Reach::Begin(const ClusterProbe* probe, bool voters_only) {
  voters_only_ = voters_only;
  probe_ = probe;
  cut_off_.assign(probe->node_count(), false);
  since_.assign(probe->node_count(), Instant{});
  stalls_.assign(probe->node_count(), 0);
  slowdowns_.assign(probe->node_count(), 0);
}

void Reach::BeginForFailureDetection(const ClusterProbe* probe) {
  Begin(probe);
  needs_voters_ = true;
}

bool Reach::Connected(uint32_t a, uint32_t b) const {
  return std::none_of(in_force_.begin(), in_force_.end(), [&](const Cut& cut) {
    return cut.fault->Applies(a, b) || cut.fault->Applies(b, a);
  });
}

std::vector<uint32_t> Reach::LiveVoters() const {
  if (std::optional<std::vector<uint32_t>> monitors = probe_->monitors()) {
    std::erase_if(*monitors, [this](uint32_t node) { return !probe_->live(NodeIndex{node}); });
    return *std::move(monitors);
  }
  std::vector<uint32_t> voters;
  for (uint32_t i = 0; i < cut_off_.size(); ++i) {
    const PeerTable* peers = probe_->peers(NodeIndex{i});
    if (peers == nullptr || !probe_->live(NodeIndex{i})) continue;
    if (peers->IsVoting(peers->myself())) voters.push_back(i);
  }
  return voters;
}

bool Reach::ReachesClientPort(uint32_t a, uint32_t b) const {
  return std::none_of(in_force_.begin(), in_force_.end(), [&](const Cut& cut) {
    return !cut.fault->bus_only && (cut.fault->Applies(a, b) || cut.fault->Applies(b, a));
  });
}

bool Reach::ReachesMost(uint32_t node) const {
  if (const auto seats = probe_->sync_quorum(NodeIndex{node}); !seats.empty() && !voters_only_) {
    if (needs_voters_ && !ReachesVoters(node)) return false;
    // As with voters, only those that run count: a partition is not to blame for the others.
    int64_t lead = 0;
    for (const NodeIndex seat : seats) {
      if (seat == NodeIndex{} || !probe_->live(seat)) continue;
      lead += ReachesClientPort(node, seat.value) ? 1 : -1;
    }
    if (lead > 0) return true;
    // A primary needs its committee only to drop a replica.
    bool commits = ServesDespiteFail(*probe_, NodeIndex{node});
    if (!commits) return false;
    const PeerTable& peers = *probe_->peers(NodeIndex{node});
    peers.ForEachReplica(peers.myself(), [&](NodeKey key) {
      const NodeIndex replica = probe_->IndexOf(key);
      commits = commits && replica != NodeIndex{} && probe_->live(replica) &&
                ReachesClientPort(node, replica.value);
    });
    return commits;
  }
  return ReachesVoters(node);
}

bool Reach::ReachesVoters(uint32_t node) const {
  const auto reached = std::count_if(voters_.begin(), voters_.end(),
                                     [&](uint32_t voter) { return Connected(node, voter); });
  return 2 * static_cast<size_t>(reached) > voters_.size();
}

void Reach::LookAtCuts() {
  voters_ = LiveVoters();
  for (uint32_t i = 0; i < cut_off_.size(); ++i) cut_off_[i] = any_cut() && !ReachesMost(i);
  // The primary of a group serves without a majority, as long as no other server has one.
  if (const auto monitors = probe_->monitors(); monitors && any_cut()) {
    for (uint32_t i = 0; i < cut_off_.size(); ++i) {
      if (!cut_off_[i] && probe_->live(NodeIndex{i}) && !std::ranges::contains(*monitors, i))
        return;
    }
    cut_off_.flip();
  }
}

void Reach::LookAtVoters(Instant at) {
  if (!any_cut()) return;
  const std::vector<uint32_t> before = std::exchange(voters_, LiveVoters());
  if (voters_ == before) return;
  for (uint32_t i = 0; i < cut_off_.size(); ++i) {
    if (!cut_off_[i] || !ReachesMost(i)) continue;
    cut_off_[i] = false;
    since_[i] = at;
  }
}

void Reach::CountSilencing(const Incident& incident, int change) {
  if (!IsFaultOf(*incident.item, FaultCategory::kSlowdown)) return;
  auto& counts = HasTrait(*incident.item, fault_trait::kCostsCpu) ? slowdowns_ : stalls_;
  for (const NodeIndex node : incident.victims) counts[node.value] += change;
}

std::vector<NodeIndex> Reach::OnIncident(Instant /*at*/, const Incident& incident) {
  CountSilencing(incident, 1);
  if (!Cuts(*incident.item)) return {};
  const std::vector<bool> before = cut_off_;
  in_force_.push_back({incident.number, FaultOf(incident, cut_off_.size())});
  LookAtCuts();
  std::vector<NodeIndex> cut;
  for (uint32_t i = 0; i < cut_off_.size(); ++i) {
    if (cut_off_[i] && !before[i]) cut.push_back(NodeIndex{i});
  }
  return cut;
}

void Reach::OnIncidentEnd(Instant at, const Incident& incident) {
  CountSilencing(incident, -1);
  for (const NodeIndex node : incident.victims) since_[node.value] = at;
  const auto ended = std::remove_if(in_force_.begin(), in_force_.end(),
                                    [&](const Cut& cut) { return cut.number == incident.number; });
  if (ended == in_force_.end()) return;
  in_force_.erase(ended, in_force_.end());
  const std::vector<bool> before = cut_off_;
  LookAtCuts();
  for (uint32_t i = 0; i < cut_off_.size(); ++i) {
    if (before[i] && !cut_off_[i]) since_[i] = at;
  }
}

void Reach::OnRestart(Instant at, NodeIndex node) { since_[node.value] = at; }

}  // namespace gossamer::sim
