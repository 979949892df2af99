#include "sim/measure/failover_timeline.h"

#include <algorithm>
#include <bit>

#include "core/bus/types.h"
#include "core/cluster/state/event.h"
#include "sim/check/protocol/common/unserved_cause.h"
#include "sim/scenario/schema/fault_table.h"

namespace gossamer::sim {
namespace {

constexpr uint32_t kNoNode = 0xffffffff;

bool Test(const std::vector<uint64_t>& bits, NodeIndex node) {
  return ((bits[node.value / 64] >> (node.value % 64)) & 1) != 0;
}

void Set(std::vector<uint64_t>* bits, NodeIndex node, bool value) {
  const uint64_t bit = uint64_t{1} << (node.value % 64);
  uint64_t& word = (*bits)[node.value / 64];
  word = value ? word | bit : word & ~bit;
}

uint32_t CountBoth(const std::vector<uint64_t>& a, const std::vector<uint64_t>& b) {
  uint32_t count = 0;
  for (size_t i = 0; i < a.size(); ++i) count += static_cast<uint32_t>(std::popcount(a[i] & b[i]));
  return count;
}

uint32_t ShareOf(uint32_t all, uint32_t percent) { return (all * percent + 99) / 100; }

// Says whether a live node that is not among `away` says that it follows `primary`. It may have
// come from another shard since the start.
bool HasFollower(const ClusterProbe& probe, const std::vector<uint64_t>& away, NodeKey primary) {
  for (uint32_t i = 0; i < probe.node_count(); ++i) {
    const PeerTable* peers = probe.live(NodeIndex{i}) ? probe.peers(NodeIndex{i}) : nullptr;
    if (peers == nullptr || Test(away, NodeIndex{i})) continue;
    if (peers->facts(peers->myself()).replicaof == primary) return true;
  }
  return false;
}

// Keeps shards whose slots a follower from elsewhere can take from counting as lost.
void KeepFollowed(IncidentTimes* times) {
  std::erase_if(times->lost_shards, [times](int64_t shard) {
    const auto followed = [shard](const VictimTimes& v) {
      return v.shard == shard && v.has_survivor;
    };
    return std::any_of(times->victims.begin(), times->victims.end(), followed);
  });
  for (VictimTimes& victim : times->victims) {
    victim.has_survivor = std::find(times->lost_shards.begin(), times->lost_shards.end(),
                                    victim.shard) == times->lost_shards.end();
  }
}

// Several incidents may have taken a shard that is lost at the end, each a part of it. None of its
// victims that stayed away has a survivor then.
void GiveUp(int64_t shard, std::vector<IncidentTimes>* incidents) {
  for (IncidentTimes& incident : *incidents) {
    for (VictimTimes& v : incident.victims) {
      if (v.shard == shard && !v.covered && !v.returned) v.has_survivor = false;
    }
  }
}

}  // namespace

void FailoverTimeline::Attach(std::shared_ptr<const ClusterProbe> probe) {
  probe_ = std::move(probe);
  reach_.Begin(probe_.get());
  const size_t nodes = probe_->node_count();
  const size_t words = (nodes + 63) / 64;
  key_.assign(nodes, kNoKey);
  watch_of_.assign(nodes, -1);
  started_.assign(nodes, Instant{-1});
  won_.assign(nodes, Instant{-1});
  live_.assign(words, 0);
  ok_.assign(words, 0);
  for (uint32_t i = 0; i < nodes; ++i) {
    if (probe_->peers(NodeIndex{i}) != nullptr) {
      Set(&ok_, NodeIndex{i}, probe_->state_ok(NodeIndex{i}));
    }
  }
  NoteNodes(Instant{});
  service_.Begin(Instant{}, probe_.get(), &reach_);
  NoteNotOk(Instant{});
}

NodeIndex FailoverTimeline::IndexOf(NodeKey key) const {
  if (!key.valid() || key.value >= node_of_key_.size()) return {};
  return NodeIndex{node_of_key_[key.value]};
}

FailoverTimeline::Watch* FailoverTimeline::Find(NodeKey key) {
  const NodeIndex node = IndexOf(key);
  if (node == NodeIndex{} || watch_of_[node.value] < 0) return nullptr;
  return &watches_[static_cast<size_t>(watch_of_[node.value])];
}

bool FailoverTimeline::Observes(size_t incident, NodeIndex node) const {
  return Test(observers_[incident], node);
}

bool FailoverTimeline::Counts(size_t incident, NodeIndex node) const {
  return Observes(incident, node) || Test(returned_[incident], node);
}

void FailoverTimeline::NoteNodes(Instant at) {
  bool changed = false;
  for (uint32_t i = 0; i < key_.size(); ++i) {
    const NodeIndex node{i};
    const bool live = probe_->live(node);
    changed = changed || live != Test(live_, node);
    Set(&live_, node, live);
    const PeerTable* peers = probe_->peers(node);
    if (peers == nullptr || peers->myself() == key_[i]) continue;
    key_[i] = peers->myself();
    if (key_[i].value >= node_of_key_.size()) node_of_key_.resize(key_[i].value + 1, kNoNode);
    node_of_key_[key_[i].value] = i;
  }
  if (!changed) return;
  for (size_t i = 0; i < incidents_.size(); ++i) {
    for (size_t w = 0; w < live_.size(); ++w) observers_[i][w] = live_[w] & ~victims_[i][w];
  }
  for (const Watch& watch : watches_) {
    UpdateShares(at, watch.fail, watch.incident, &TimesOf(watch).fail_known);
    UpdateShares(at, watch.covered, watch.incident, &TimesOf(watch).covered_known);
  }
  for (size_t i = 0; i < incidents_.size(); ++i) UpdateOk(at, i);
}

void FailoverTimeline::OnProcess(Instant at, NodeIndex node, ProcessChange change) {
  const bool ends = change == ProcessChange::kKilled || change == ProcessChange::kHostLost;
  if (ends && service_.HasSlots(node)) primary_exits_.push_back({at, node});
  service_.OnNodes(at);
}

void FailoverTimeline::OnSecond(Instant at) {
  NoteNodes(at);
  reach_.LookAtVoters(at);
  service_.OnSecond(at);
  NoteNotOk(at);
}

void FailoverTimeline::OnIncident(Instant at, const Incident& incident) {
  NoteNodes(at);
  last_step_ = at;
  const std::vector<NodeIndex> cut_off = reach_.OnIncident(at, incident);
  service_.OnNodes(at);
  if (!incident.item->is_fault) {
    for (const NodeIndex node : incident.victims) service_.OnNode(at, node);
  }
  const bool cuts = IsFaultOf(*incident.item, FaultCategory::kPartition);
  std::vector<NodeIndex> away = cuts ? cut_off : incident.victims;
  // A cut takes nothing from who is down.
  if (cuts) {
    std::erase_if(away, [this](NodeIndex node) { return !probe_->live(node); });
  }
  // What every node refused has no victims; nor has a cut that leaves everybody a majority.
  if (incident.item->is_fault && TakesNodesAway(incident.item->fault) && !away.empty()) {
    const size_t index = incidents_.size();
    IncidentTimes& times = incidents_.emplace_back();
    times.number = incident.number;
    times.at = at;
    times.fault = incident.item->fault;
    times.text = incident.item->text;
    times.lost_shards = incident.lost_shards;
    victims_.emplace_back(live_.size(), 0);
    observers_.emplace_back(live_.size(), 0);
    returned_.emplace_back(live_.size(), 0);
    for (const NodeIndex node : away) Set(&victims_.back(), node, true);
    for (size_t w = 0; w < live_.size(); ++w) observers_[index][w] = live_[w] & ~victims_[index][w];
    times.observers = CountBoth(observers_[index], live_);
    for (const NodeIndex node : away) {
      AddVictim(index, node, WasPrimary(incident, node));
    }
    KeepFollowed(&times);
    CountVoters(&times);
    LookAtEarlySuccessors(at, index);
    UpdateOk(at, index);
  }
  NoteNotOk(at);
}

// A takeover may have happened just before the fault, so that no later event reports it.
void FailoverTimeline::LookAtEarlySuccessors(Instant at, size_t incident) {
  for (Watch& watch : watches_) {
    if (watch.incident != incident || !TimesOf(watch).was_primary || watch.slots.empty()) continue;
    const Slot first = watch.slots.Ranges().front().first;
    for (uint32_t i = 0; i < key_.size(); ++i) {
      const NodeIndex node{i};
      if (Observes(incident, node) && probe_->slot_owner(node, first) != watch.key) {
        LookAtCover(at, node, &watch);
      }
    }
  }
}

bool FailoverTimeline::WasPrimary(const Incident& incident, NodeIndex node) const {
  const auto& primaries = incident.primaries;
  if (std::find(primaries.begin(), primaries.end(), node) != primaries.end()) return true;
  // Faults of links leave the node running, so that it can be asked.
  const PeerTable* peers = probe_->peers(node);
  return !IsFaultOf(*incident.item, FaultCategory::kPause) && peers != nullptr &&
         peers->IsVoting(peers->myself());
}

void FailoverTimeline::AddVictim(size_t incident, NodeIndex node, bool was_primary) {
  IncidentTimes& times = incidents_[incident];
  VictimTimes& victim = times.victims.emplace_back();
  victim.node = node;
  victim.shard = probe_->shard(node);
  victim.was_primary = was_primary;
  victim.has_survivor = std::find(times.lost_shards.begin(), times.lost_shards.end(),
                                  victim.shard) == times.lost_shards.end() ||
                        (was_primary && HasFollower(*probe_, victims_[incident], key_[node.value]));
  Watch& watch = watches_.emplace_back();
  watch.incident = incident;
  watch.victim = times.victims.size() - 1;
  watch.key = key_[node.value];
  watch.fail.assign(live_.size(), 0);
  watch.covered.assign(live_.size(), 0);
  watch_of_[node.value] = static_cast<int32_t>(watches_.size() - 1);
  // The victim may be gone already: whoever is left knows what it owned.
  for (uint32_t i = 0; i < key_.size(); ++i) {
    const PeerTable* peers = probe_->peers(NodeIndex{i});
    if (!Observes(incident, NodeIndex{i}) || peers == nullptr || !peers->Contains(watch.key)) {
      continue;
    }
    const SharedSlotSet& slots = *peers->facts(watch.key).slots;
    watch.slots = slots.set();
    watch.slots_hash = slots.hash();
    for (size_t w = 0; w < SlotSet::kWords; ++w) {
      if (watch.slots.word(w) == 0) continue;
      if (watch.end_word == 0) watch.first_word = w;
      watch.end_word = w + 1;
    }
    victim.slots = slots.count();
    size_t replicas = 0;
    size_t abstain = 0;
    peers->ForEachReplica(watch.key, [&](NodeKey replica) {
      const NodeIndex left = IndexOf(replica);
      if (left == NodeIndex{} || Test(victims_[incident], left)) return;
      ++replicas;
      if (peers->Has(replica, flag::kNoFailover)) ++abstain;
    });
    victim.replicas_abstain = replicas > 0 && abstain == replicas;
    break;
  }
  if (was_primary) {
    by_slots_[watch.slots_hash].push_back(static_cast<uint32_t>(watches_.size() - 1));
  }
}

void FailoverTimeline::CountVoters(IncidentTimes* times) const {
  for (uint32_t i = 0; i < key_.size(); ++i) {
    const NodeIndex node{i};
    const PeerTable* peers = probe_->peers(node);
    if (peers == nullptr || !Test(live_, node)) continue;
    if (watch_of_[i] >= 0) {
      const Watch& watch = watches_[static_cast<size_t>(watch_of_[i])];
      if (!incidents_[watch.incident].victims[watch.victim].returned) continue;
    }
    if (times->voters == 0) times->voters = probe_->size(node);
    if (peers->IsVoting(key_[i])) ++times->voters_left;
  }
  // Nobody is left who could say how many there were.
  if (times->voters == 0) times->voters = static_cast<uint32_t>(times->primaries());
}

void FailoverTimeline::OnIncidentEnd(Instant at, const Incident& incident) {
  NoteNodes(at);
  last_step_ = at;
  reach_.OnIncidentEnd(at, incident);
  service_.OnNodes(at);
  for (IncidentTimes& times : incidents_) {
    if (times.number != incident.number) continue;
    times.ended = at;
    for (const VictimTimes& victim : times.victims) Returned(at, victim.node);
  }
}

void FailoverTimeline::OnRestart(Instant at, NodeIndex node, bool with_disk) {
  const auto leads = [this](NodeIndex one) {
    return probe_->state(one) != nullptr && probe_->state(one)->i_am_voting();
  };
  bool resumes = !has_resumed_primary_ && with_disk && leads(node);
  for (NodeIndex other{0}; resumes && other.value < probe_->node_count(); ++other.value)
    resumes = other == node || probe_->shard(other) != probe_->shard(node) || !leads(other);
  has_resumed_primary_ = has_resumed_primary_ || resumes;
  NoteNodes(at);
  Set(&ok_, node, probe_->peers(node) != nullptr && probe_->state_ok(node));
  service_.OnNode(at, node);
  Returned(at, node);
  NoteNotOk(at);
}

void FailoverTimeline::Returned(Instant at, NodeIndex node) {
  if (!probe_->live(node)) return;
  for (Watch& watch : watches_) {
    VictimTimes& victim = TimesOf(watch);
    if (victim.node != node) continue;
    Set(&returned_[watch.incident], node, true);
    // Whoever comes back under another name (without its disk) is somebody else: the victim is
    // gone.
    if (watch.key != key_[node.value]) continue;
    if (!victim.returned) victim.returned = at;
    for (uint32_t i = 0; i < key_.size(); ++i) LookAtCover(at, NodeIndex{i}, &watch);
  }
}

void FailoverTimeline::OnEvent(Instant at, NodeIndex node, const Event& event) {
  service_.OnEvent(at, node, event);
  switch (event.type) {
    case EventType::kPfailSet:
    case EventType::kFailSet:
    case EventType::kFailCleared:
      OnDetection(at, node, event);
      break;
    case EventType::kElectionScheduled:
    case EventType::kElectionStarted:
    case EventType::kElectionExpired:
    case EventType::kElectionRestarted:
    case EventType::kElectionWon:
    case EventType::kVoteGranted:
    case EventType::kVoteRefused:
      OnElection(at, node, event);
      break;
    case EventType::kCantFailover:
      if (Watch* watch = Find(event.subject)) {
        const bool too_old = event.value == static_cast<int64_t>(CantFailover::kDataAge);
        TimesOf(*watch).data_too_old = too_old;
      }
      break;
    case EventType::kPromoted:
      OnPromoted(at, node, event);
      break;
    case EventType::kSlotsChanged:
      OnSlots(at, node, event.subject);
      break;
    case EventType::kStateChanged:
      OnState(at, node, event.value == 1);
      break;
    default:
      break;
  }
}

void FailoverTimeline::OnDetection(Instant at, NodeIndex node, const Event& event) {
  Watch* watch = Find(event.subject);
  if (watch == nullptr) return;
  VictimTimes& victim = TimesOf(*watch);
  if (event.type == EventType::kFailCleared) {
    Set(&watch->fail, node, false);
    if (victim.returned) LookAtCover(at, node, watch);
    return;
  }
  // A victim that came back undetected leaves nothing to detect.
  if (!Observes(watch->incident, node) || (victim.returned && !victim.first_fail)) return;
  if (event.type == EventType::kPfailSet) {
    if (!victim.first_pfail) victim.first_pfail = at;
    return;
  }
  if (!victim.first_fail) {
    victim.first_fail = at;
    victim.fail_by = node;
  }
  if (!event.other.valid()) ++victim.quorum_markers;
  Set(&watch->fail, node, true);
  UpdateShares(at, watch->fail, watch->incident, &victim.fail_known);
}

void FailoverTimeline::OnElection(Instant at, NodeIndex node, const Event& event) {
  switch (event.type) {
    case EventType::kElectionScheduled:
      ++elections_.scheduled;
      return;
    case EventType::kElectionExpired:
      ++elections_.expired;
      return;
    case EventType::kElectionRestarted:
      ++elections_.restarted;
      return;
    case EventType::kVoteGranted:
      ++elections_.votes_granted;
      return;
    case EventType::kVoteRefused: {
      const size_t reason = static_cast<size_t>(event.value);
      if (reason < elections_.votes_refused.size()) ++elections_.votes_refused[reason];
      return;
    }
    default:
      break;
  }
  Watch* watch = Find(event.subject);
  VictimTimes* victim = watch == nullptr ? nullptr : &TimesOf(*watch);
  if (event.type == EventType::kElectionStarted) {
    ++elections_.started;
    if (event.value == 1) ++elections_.manual;
    started_[node.value] = at;
    if (++starts_[{node.value, event.subject.value}] > 1) ++elections_.retried;
    if (victim == nullptr) return;
    ++victim->elections;
    if (!victim->election) victim->election = at;
    return;
  }
  ++elections_.won;
  won_[node.value] = at;
  if (started_[node.value].us >= 0) elections_.votes_us.push_back((at - started_[node.value]).us);
  if (victim == nullptr || victim->promoted) return;
  if (started_[node.value].us >= 0) victim->winning_election = started_[node.value];
  victim->promoted = at;
  victim->winner = node;
  victim->votes = event.value;
}

void FailoverTimeline::OnPromoted(Instant at, NodeIndex node, const Event& event) {
  if (won_[node.value] != at) ++elections_.takeovers;
  if (Watch* watch = Find(event.subject)) {
    VictimTimes& victim = TimesOf(*watch);
    if (!victim.promoted) {
      victim.promoted = at;
      victim.winner = node;
    }
    LookAtCover(at, node, watch);
  }
}

void FailoverTimeline::OnState(Instant at, NodeIndex node, bool ok) {
  Set(&ok_, node, ok);
  for (size_t i = 0; i < incidents_.size(); ++i) {
    if (!ok && !incidents_[i].state_failed && Observes(i, node)) incidents_[i].state_failed = at;
    ok ? UpdateOk(at, i) : TakeBackOk(i);
  }
  NoteNotOk(at);
}

void FailoverTimeline::OnSlots(Instant at, NodeIndex node, NodeKey owner) {
  if (by_slots_.empty()) return;
  const PeerTable* peers = probe_->peers(node);
  if (peers == nullptr || !owner.valid() || !peers->Contains(owner)) return;
  const SharedSlotSet& slots = *peers->facts(owner).slots;
  if (const auto found = by_slots_.find(slots.hash()); found != by_slots_.end()) {
    for (const uint32_t index : found->second) LookAtCover(at, node, &watches_[index]);
    return;
  }
  for (Watch& watch : watches_) {
    if (SharesSlots(watch, slots.set())) LookAtCover(at, node, &watch);
  }
}

bool FailoverTimeline::SharesSlots(const Watch& watch, const SlotSet& slots) {
  for (size_t w = watch.first_word; w < watch.end_word; ++w) {
    if ((watch.slots.word(w) & slots.word(w)) != 0) return true;
  }
  return false;
}

void FailoverTimeline::LookAtCover(Instant at, NodeIndex node, Watch* watch) {
  VictimTimes& victim = TimesOf(*watch);
  if (!victim.was_primary || !Counts(watch->incident, node)) return;
  if (Test(watch->covered, node)) return;
  const PeerTable* peers = probe_->peers(node);
  if (peers == nullptr || !service_.Sees(node, watch->slots)) return;
  Set(&watch->covered, node, true);
  // The slots are served if whoever owns one of them (the first stands for all) sees it so itself.
  const std::vector<SlotRange> ranges = watch->slots.Ranges();
  const bool by_itself =
      !ranges.empty() && probe_->slot_owner(node, ranges.front().first) == peers->myself();
  if (by_itself && !victim.covered) {
    victim.covered = at;
    UpdateOk(at, watch->incident);
  }
  UpdateShares(at, watch->covered, watch->incident, &victim.covered_known);
}

void FailoverTimeline::UpdateShares(Instant at, const Bits& bits, size_t incident,
                                    ShareTimes* times) const {
  if (times->back()) return;
  const Bits& observers = observers_[incident];
  const uint32_t all = CountBoth(observers, observers);
  const uint32_t count = CountBoth(bits, observers);
  for (size_t i = 0; i < kShares.size(); ++i) {
    if (!(*times)[i] && all > 0 && count >= ShareOf(all, kShares[i])) (*times)[i] = at;
  }
}

void FailoverTimeline::UpdateOk(Instant at, size_t incident) {
  IncidentTimes& times = incidents_[incident];
  if (!times.ok.back() && times.Covered()) UpdateShares(at, ok_, incident, &times.ok);
}

void FailoverTimeline::TakeBackOk(size_t incident) {
  ShareTimes& times = incidents_[incident].ok;
  if (!times.front() || *times.front() < last_step_) return;
  const Bits& observers = observers_[incident];
  const uint32_t all = CountBoth(observers, observers);
  const uint32_t count = CountBoth(ok_, observers);
  for (size_t i = 0; i < kShares.size(); ++i) {
    if (times[i] && *times[i] >= last_step_ && count < ShareOf(all, kShares[i])) times[i].reset();
  }
}

uint32_t FailoverTimeline::not_ok() const {
  return CountBoth(live_, live_) - CountBoth(live_, ok_);
}

void FailoverTimeline::NoteNotOk(Instant at) {
  const uint32_t count = not_ok();
  if (not_ok_history_.empty() || count != not_ok_history_.back().count) {
    not_ok_history_.push_back({at, count});
  }
  const auto half_not_ok = [this] {
    const Bits counted = NodesThatCount();
    return 2 * CountBoth(counted, ok_) <= CountBoth(counted, counted);
  };
  const bool refuses = count > 0 && service_.formed_at() && !service_.all_served() && half_not_ok();
  const bool refused = !refusals_.empty() && !refusals_.back().until;
  if (refuses && !refused) refusals_.push_back({at, {}});
  if (!refuses && refused) refusals_.back().until = at;
}

FailoverTimeline::Bits FailoverTimeline::NodesThatCount() const {
  Bits counted = live_;
  for (uint32_t i = 0; reach_.any_cut() && i < key_.size(); ++i) {
    if (reach_.cut_off(NodeIndex{i})) Set(&counted, NodeIndex{i}, false);
  }
  return CountBoth(counted, counted) == 0 ? live_ : counted;
}

bool FailoverTimeline::IsDetectionDone(const Watch& watch, NodeIndex victim) const {
  if (key_[victim.value] != watch.key) return true;
  for (uint32_t i = 0; i < key_.size(); ++i) {
    if (!Observes(watch.incident, NodeIndex{i}) || reach_.cut_off(NodeIndex{i})) continue;
    const PeerTable& peers = *probe_->peers(NodeIndex{i});
    if (peers.Contains(watch.key) && !peers.Has(watch.key, flag::kFail)) return false;
  }
  return true;
}

void FailoverTimeline::FindUnservedCause() {
  for (const auto* outages : {&service_.outages(), &service_.refused()}) {
    const auto open = std::find_if(outages->begin(), outages->end(),
                                   [](const SlotOutage& outage) { return !outage.until; });
    if (open == outages->end()) continue;
    unserved_cause_ = UnservedCause(*probe_, reach_, open->ranges.front().first);
    return;
  }
}

void FailoverTimeline::OnEnd(Instant at) {
  NoteNodes(at);
  reach_.LookAtVoters(at);
  service_.OnEnd(at);
  NoteNotOk(at);
  ended_at_ = at;
  FindUnservedCause();
  const Bits counted = NodesThatCount();
  for (IncidentTimes& incident : incidents_) {
    incident.ok_at_end = CountBoth(counted, ok_) == CountBoth(counted, counted);
  }
  for (const Watch& watch : watches_) {
    TimesOf(watch).detection_done = IsDetectionDone(watch, TimesOf(watch).node);
  }
  for (const SlotOutage& outage : service_.outages()) {
    const Duration length = outage.until.value_or(at) - outage.from;
    (outage.lost ? unavailability_.lost : unavailability_.survivors) +=
        static_cast<uint64_t>(length.us) * outage.slots;
    if (outage.lost && !outage.until) GiveUp(outage.shard, &incidents_);
  }
}

}  // namespace gossamer::sim
