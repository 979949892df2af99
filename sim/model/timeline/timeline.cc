#include "sim/model/timeline/timeline.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <set>
#include <utility>

#include "core/base/hash.h"
#include "sim/clients/operators.h"
#include "sim/model/common/kinds.h"
#include "sim/model/host/guests.h"
#include "sim/model/timeline/moments.h"
#include "sim/model/timeline/pods.h"
#include "sim/model/timeline/polling.h"
#include "sim/model/timeline/reconciliation.h"
#include "sim/model/timeline/trigger_watch.h"
#include "sim/scenario/schema/fault_table.h"
#include "sim/scenario/types/added_nodes.h"

namespace gossamer::sim {
namespace {

void RaiseErrorRates(const TimelineItem& item, ErrorRates* rates) {
  const uint32_t ppm = item.probability.value > 0 ? item.probability.value : ErrorRates::kAlwaysPpm;
  if (item.fault == FaultKind::kSyscallError)
    rates->syscall_ppm = std::max(rates->syscall_ppm, ppm);
  if (item.fault != FaultKind::kDiskError) return;
  const bool all = item.mode.empty() || item.mode == "default";
  if (all || item.mode == "read") rates->read_ppm = std::max(rates->read_ppm, ppm);
  if (all || item.mode == "write") rates->write_ppm = std::max(rates->write_ppm, ppm);
  if (all || item.mode == "fsync") rates->fsync_ppm = std::max(rates->fsync_ppm, ppm);
}

bool HitsLinks(FaultKind kind) { return FaultInfoOf(kind).syntax.link; }

LinkFault::Kind LinkKind(FaultKind kind) {
  switch (kind) {
    case FaultKind::kDelay:
    case FaultKind::kReorder:
      return LinkFault::Kind::kDelay;
    case FaultKind::kSlice:
      return LinkFault::Kind::kSlice;
    case FaultKind::kLoss:
      return LinkFault::Kind::kLoss;
    case FaultKind::kDuplicate:
      return LinkFault::Kind::kDuplicate;
    case FaultKind::kCorrupt:
      return LinkFault::Kind::kCorrupt;
    case FaultKind::kBandwidth:
      return LinkFault::Kind::kBandwidth;
    default:
      return LinkFault::Kind::kBlock;
  }
}

bool StopsProcess(FaultKind kind) {
  return kind == FaultKind::kKill || kind == FaultKind::kHostLoss || kind == FaultKind::kShutdown;
}

NodeThread StalledThread(const TimelineItem& item) {
  if (item.mode == "reply") return NodeThread::kReply;
  return item.mode == "bus" ? NodeThread::kBus : NodeThread::kData;
}

// Says whether the fault acts on any link at all.
bool HitsSomething(const LinkFault& fault) {
  if (fault.ring != 0) return fault.ring / 2 > fault.reach;
  const std::vector<uint16_t>& side = fault.side;
  const auto first = std::find_if(side.begin(), side.end(), [](uint16_t s) { return s != 0; });
  return std::any_of(first, side.end(), [&](uint16_t s) { return s != 0 && s != *first; });
}

}  // namespace

Timeline::Timeline(const Scenario& scenario, const RunContext& run, Hosts* hosts, Network* network,
                   CpuModel* cpu, std::vector<NodeInfo>* nodes, std::vector<Bug> bugs)
    : scenario_(scenario),
      run_(run),
      hosts_(hosts),
      network_(network),
      cpu_(cpu),
      nodes_(nodes),
      access_(run, hosts, network, nodes, std::move(bugs)),
      entries_(scenario.timeline.size()) {}

void Timeline::Schedule() {
  const std::vector<Instant> moments = DrawMoments(scenario_.timeline, run_.seed);
  std::set<std::string> begun;  // procedures
  for (uint32_t i = 0; i < moments.size(); ++i) {
    const TimelineItem& item = scenario_.timeline[i];
    if (!item.when.empty() && trigger_watch_ == nullptr) {
      trigger_watch_ = std::make_shared<TriggerWatch>(scenario_.timeline,
                                                      std::bind_front(&Timeline::Trigger, this));
    }
    if (item.Is(ActionKind::kReconcile)) Reconciliation::NameNodes(&access_);
    entries_[i].moment = item.when.empty() ? moments[i] : Instant{} + item.at;
    if (!begun.contains(item.procedure)) Enqueue(i);
    if (item.is_step()) begun.insert(item.procedure);
  }
}

Observer* Timeline::trigger_watch() const { return trigger_watch_.get(); }

void Timeline::Enqueue(uint32_t number) {
  const TimelineItem& item = scenario_.timeline[number];
  const Instant from = std::max(now(), entries_[number].moment);
  if (!item.when.empty()) trigger_watch_->Watch(number, from);
  // An item whose trigger never comes is reported at the end of its range.
  run_.queue->Add(from + (item.when.empty() ? item.delay : item.spread), kWorldActor, kWorldActor,
                  {.index = number, .kind = kind::kTimeline});
}

void Timeline::OnFinished(uint32_t number) {
  const std::vector<TimelineItem>& items = scenario_.timeline;
  if (!items[number].is_step()) return;
  for (uint32_t next = number + 1; next < items.size(); ++next) {
    if (items[next].procedure != items[number].procedure) continue;
    Enqueue(next);
    if (items[next].is_step()) return;
  }
}

bool Timeline::Trigger(uint32_t number, NodeIndex node, Instant due) {
  auto item = std::make_unique<TimelineItem>(scenario_.timeline[number]);
  if (item->target.triggered) {
    if (std::ranges::count(Matches(item->target, view(), Selectable::kAny), node) == 0)
      return false;
    item->target.nodes = {node.value};
  }
  entries_[number].triggered = std::move(item);
  run_.queue->Add(due, kWorldActor, kWorldActor, {.index = number, .kind = kind::kTimeline});
  return true;
}

void Timeline::Handle(const TimedEvent& event) {
  Guests* const guests = hosts_->guests();
  if (guests == nullptr || event.kind == kind::kDataFile) return Dispatch(event);
  const uint32_t item = event.kind == kind::kRolling ? rolling_[event.index].first : event.index;
  guests->ReportRefusalsTo(&entries_[item].incident.refusals);
  Dispatch(event);
  guests->ReportRefusalsTo(nullptr);
}

void Timeline::Dispatch(const TimedEvent& event) {
  switch (event.kind) {
    case kind::kTimeline:
      return Inject(event.index);
    case kind::kTimelineEnd:
      return Undo(event.index);
    case kind::kDataFile:
      return access_.FinishWork(event);
    case kind::kScaling:
      return Advance(event.index);
    default:
      return Roll(event.index);
  }
}

void Timeline::Inject(uint32_t number) {
  Entry& entry = entries_[number];
  if (entry.incident.item != nullptr) return;
  const TimelineItem& item = entry.triggered ? *entry.triggered : scenario_.timeline[number];
  Rng rng(run_.seed, "timeline", number);
  entry.incident.number = number;
  entry.incident.at = now();
  entry.incident.item = &item;
  hosts_->NoteDisturbed();
  if (!item.when.empty() && !entry.triggered) {
    entry.incident.refusals.push_back("the trigger: there was no " + item.when + " event");
  } else if (item.is_fault) {
    ApplyFault(item, &rng, &entry);
  } else {
    ApplyAction(item, &rng, &entry.incident);
  }
  NoteLostShards(&entry.incident);
  uint64_t victims = entry.incident.victims.size();
  for (const NodeIndex node : entry.incident.victims) victims = CombineHash(victims, node.value);
  run_.trace->Record(TraceTag::kFault, now(), number, victims);
  for (Observer* o : *run_.observers) o->OnIncident(now(), entry.incident);
  if (item.is_fault && item.length.has_value()) {
    run_.queue->Add(now() + *item.length, kWorldActor, kWorldActor,
                    {.index = number, .kind = kind::kTimelineEnd});
  }
  const bool takes_time = entry.advance || item.Is(ActionKind::kRollingRestart);
  if (!takes_time && entry.incident.refusals.empty()) OnFinished(number);
}

void Timeline::NoteLostShards(Incident* incident) const {
  std::vector<int64_t> shards;
  for (const NodeIndex node : incident->victims) shards.push_back((*nodes_)[node.value].shard);
  std::sort(shards.begin(), shards.end());
  shards.erase(std::unique(shards.begin(), shards.end()), shards.end());
  for (const NodeInfo& info : *nodes_) {
    if (hosts_->live(info.index.value)) std::erase(shards, info.shard);
  }
  incident->lost_shards = std::move(shards);
}

void Timeline::NotePrimaries(Incident* incident) {
  for (const NodeIndex node : incident->victims) {
    const ClusterNode* core = hosts_->host(node.value).node.get();
    if (core != nullptr && core->state().i_am_voting()) incident->primaries.push_back(node);
  }
}

// ---- Actions ----

ActionPlan Timeline::PlanOf(Rng* rng, Incident* incident) {
  const TimelineItem& item = *incident->item;
  if (HasTarget(item)) return PlanAction(item, &access_, rng, &incident->refusals);
  ActionPlan plan;
  if (item.Is(ActionKind::kRebalance)) {
    Target primaries;
    primaries.role = Target::Role::kPrimary;
    plan.nodes = Matches(primaries, access_.view(), Selectable::kUp);
  }
  auto index = static_cast<uint32_t>(scenario_.node_count());
  for (const AddedNode& added : AddedNodes(scenario_)) {
    if (added.item == incident->number) plan.nodes.push_back(NodeIndex{index});
    ++index;
  }
  return plan;
}

void Timeline::ApplyAction(const TimelineItem& item, Rng* rng, Incident* incident) {
  ActionPlan plan = PlanOf(rng, incident);
  incident->victims = plan.nodes;
  NotePrimaries(incident);
  const bool migrates = item.Is(ActionKind::kMigrateSlots);
  const bool moves_keys = migrates && access_.has_keys() && plan.nodes.size() == 1;
  auto& advance = entries_[incident->number].advance;
  if (item.action == ActionKind::kRollingRestart) {
    rolling_.emplace_back(incident->number, RestartSequence(item, std::move(plan.nodes), access_));
    Roll(static_cast<uint32_t>(rolling_.size() - 1));
  } else if (item.Is(ActionKind::kReconcile)) {
    if (pods_ == nullptr) {
      auto pods = std::make_shared<Pods>(*scenario_.workload, run_, &access_);
      pods_ = pods.get();
      access_.operators()->Own(std::move(pods));
    }
    auto tool = std::make_shared<Reconciliation>(run_, &access_, pods_, incident);
    advance = std::bind_front(&Reconciliation::Continue, tool.get());
    access_.operators()->Own(std::move(tool));
  } else if (item.until) {
    advance = std::bind_front(&Polling::Continue,
                              std::make_shared<Polling>(plan.others, &access_, incident));
  } else if (IsScaling(item) || (migrates && scenario_.data) || moves_keys) {
    const WorkloadSpec* const workload = scenario_.workload ? &*scenario_.workload : nullptr;
    advance = std::bind_front(&Scaling::Continue,
                              std::make_shared<Scaling>(plan.others, &access_, incident, workload));
  } else if (item.Is(ActionKind::kEditConfig)) {
    // Nodes that are added later get the same file.
    for (const NodeIndex node : AbsentMatches(item.target, view())) plan.nodes.push_back(node);
    for (const NodeIndex node : plan.nodes) access_.EditConfig(node, item.server);
  } else if (item.Is(ActionKind::kCopyDisk)) {
    for (const NodeIndex node : plan.nodes) access_.CopyDisk(node);
  } else {
    Act(item, plan, &access_, &incident->refusals);
  }
  if (!advance) return;
  // Its first command precedes the later items of this instant.
  if (moves_keys || item.until) advance();
  run_.queue->Add(now(), kWorldActor, kWorldActor,
                  {.index = incident->number, .kind = kind::kScaling});
}

void Timeline::Roll(uint32_t number) {
  auto& [item, restart] = rolling_[number];
  const auto wait = restart.Continue(&access_, &entries_[item].incident.refusals);
  if (!wait && !entries_[item].incident.victims.empty()) OnFinished(item);
  if (!wait) return;
  run_.queue->Add(now() + *wait, kWorldActor, kWorldActor,
                  {.index = number, .kind = kind::kRolling});
}

void Timeline::Advance(uint32_t number) {
  Entry& entry = entries_[number];
  const std::optional<Duration> wait = entry.advance();
  for (Observer* o : *run_.observers) o->OnProgress(now(), entry.incident);
  if (!wait && !entry.incident.progress->gave_up) OnFinished(number);
  if (!wait) return;
  run_.queue->Add(now() + *wait, kWorldActor, kWorldActor,
                  {.index = number, .kind = kind::kScaling});
}

// ---- Faults ----

void Timeline::ApplyFault(const TimelineItem& item, Rng* rng, Entry* entry) {
  if (HitsLinks(item.fault)) {
    ApplyLinkFault(item, rng, entry);
    return;
  }
  Incident& incident = entry->incident;
  incident.victims = ChooseVictims(item, &access_, rng, &incident.refusals);
  NotePrimaries(&incident);
  for (const NodeIndex node : incident.victims) ApplyNodeFault(item, node, entry);
}

void Timeline::ApplyNodeFault(const TimelineItem& item, NodeIndex node, Entry* entry) {
  switch (item.fault) {
    case FaultKind::kKill:
      access_.SetEndedBy(node, entry->incident.number);
      return access_.Kill(node, item.pod);
    case FaultKind::kHostLoss:
      access_.SetEndedBy(node, entry->incident.number);
      return access_.LoseHost(node, item.pod);
    case FaultKind::kPause:
      return hosts_->Pause(node.value, entry->incident.number);
    case FaultKind::kSlow:
    case FaultKind::kDiskFull:
    case FaultKind::kDiskError:
    case FaultKind::kSyscallError:
      return SetWorst(node);
    case FaultKind::kShutdown:
      access_.SetEndedBy(node, entry->incident.number);
      NoteRefusal(node, access_.StopPod(node, item.pod), &entry->incident.refusals);
      return;
    case FaultKind::kDiskStall:
      return hosts_->StallDisk(node.value, StallEnd(item));
    case FaultKind::kDiskCorrupt:
      return hosts_->host(node.value).disk.SetCorrupt();
    case FaultKind::kFileDamage:
      return access_.DamageAtStart(node, item, &entry->incident.refusals);
    case FaultKind::kClockSkew:
      if (item.mode == "monotonic") return hosts_->DriftMonotonicClock(node.value, item.drift);
      return hosts_->SkewClock(node.value, item.offset, item.drift);
    case FaultKind::kStall:
      return hosts_->Stall(node.value, StalledThread(item), true);
    default:
      NoteRefusal(node, "not a fault of nodes", &entry->incident.refusals);
      return;
  }
}

// An fsync that has begun cannot be shortened, so the stall has to end by itself for the final
// read.
Instant Timeline::StallEnd(const TimelineItem& item) const {
  const Instant end = now() + item.length.value_or(kEndless);
  return scenario_.workload ? std::min(end, Instant{} + scenario_.duration + Seconds(5)) : end;
}

// Sets the worst of several faults that slow the node down or make its operations fail at once.
void Timeline::SetWorst(NodeIndex node) {
  uint32_t factor = 1;
  bool full = false;
  ErrorRates rates;
  for (const Entry& entry : entries_) {
    const Incident& incident = entry.incident;
    if (incident.item == nullptr || !incident.item->is_fault || entry.over) continue;
    if (!std::binary_search(incident.victims.begin(), incident.victims.end(), node)) continue;
    const TimelineItem& item = *incident.item;
    if (item.fault == FaultKind::kSlow) factor = std::max(factor, item.factor);
    full = full || item.fault == FaultKind::kDiskFull;
    RaiseErrorRates(item, &rates);
  }
  cpu_->SetFactor(node.value, factor);
  Disk& disk = hosts_->host(node.value).disk;
  disk.SetFull(full);
  disk.SetErrorRates(rates, CombineHash(run_.seed + node.value, static_cast<uint64_t>(now().us)));
}

void Timeline::UndoNodeFault(const TimelineItem& item, NodeIndex node, Entry* entry) {
  switch (item.fault) {
    case FaultKind::kKill:
    case FaultKind::kHostLoss:
    case FaultKind::kShutdown:
      if (!access_.IsEndedBy(node, entry->incident.number)) return;
      if (access_.has_keys() && hosts_->running(node.value) && !item.pod.torn_write)
        NoteRefusal(node, "had not shut down at the end of `for`, and was killed",
                    &entry->incident.refusals);
      NoteRefusal(node, access_.StartPod(node, item.with_disk, item.pod),
                  &entry->incident.refusals);
      return;
    case FaultKind::kPause:
      return hosts_->Resume(node.value, entry->incident.number);
    case FaultKind::kSlow:
    case FaultKind::kDiskFull:
    case FaultKind::kDiskError:
    case FaultKind::kSyscallError:
      return SetWorst(node);
    case FaultKind::kClockSkew:
      if (item.mode == "monotonic") return hosts_->DriftMonotonicClock(node.value, -item.drift);
      return hosts_->SkewClock(node.value, -item.offset, -item.drift);
    case FaultKind::kStall:
      return hosts_->Stall(node.value, StalledThread(item), false);
    default:
      return;
  }
}

// Returns which side each node is on: 1, 2, ... in the order of `between`; a lone target is side 1
// and all others are side 2.
std::vector<uint16_t> Timeline::Sides(const TimelineItem& item, Rng* rng, Entry* entry) {
  std::vector<uint16_t> side(nodes_->size(), 0);
  uint16_t number = 1;
  const auto place = [&](const Target& target) {
    for (const NodeIndex node : Select(target, access_.view(), Selectable::kAny, rng)) {
      if (side[node.value] != 0) continue;
      side[node.value] = number;
      entry->incident.victims.push_back(node);
    }
    // A node that is added later stands on the side of its zone, host or shard.
    if (std::ranges::count(side, number) > 0) {
      for (const NodeIndex node : AbsentMatches(target, access_.view())) {
        if (side[node.value] == 0) side[node.value] = number;
      }
    }
    ++number;
  };
  if (item.between.empty()) {
    place(item.target);
    std::replace(side.begin(), side.end(), uint16_t{0}, uint16_t{2});
  } else {
    for (const Target& target : item.between) place(target);
  }
  std::sort(entry->incident.victims.begin(), entry->incident.victims.end());
  return side;
}

// Divides nodes into the sides of a shape. Its victims are the first of two halves, else all nodes
// of the target.
void Timeline::Divide(const TimelineItem& item, Rng* rng, Entry* entry, LinkFault* fault) {
  std::vector<NodeIndex>& victims = entry->incident.victims;
  victims = Select(item.target, access_.view(), Selectable::kAny, rng);
  rng->Shuffle(&victims);
  const size_t count = victims.size();
  fault->side.assign(nodes_->size(), item.shape == PartitionShape::kIsolate ? 1 : 0);
  const size_t half = count / 2;
  for (size_t i = 0; i < count; ++i) {
    uint16_t& side = fault->side[victims[i].value];
    switch (item.shape) {
      case PartitionShape::kSides:
        break;
      case PartitionShape::kHalves:
        side = i < half ? 1 : 2;
        break;
      case PartitionShape::kBridge:
        side = i + 1 == count ? 0 : i < half ? 1 : 2;
        break;
      case PartitionShape::kIsolate:
        side = static_cast<uint16_t>(i + 2);
        break;
      case PartitionShape::kRing:
        side = static_cast<uint16_t>(i + 1);
        break;
    }
  }
  if (item.shape == PartitionShape::kRing) {
    fault->ring = static_cast<uint16_t>(count);
    fault->reach = static_cast<uint16_t>((count / 2 + 1) / 2);  // itself and so many on each hand
  } else if (item.shape != PartitionShape::kIsolate) {
    victims.resize(half);
  }
  std::sort(victims.begin(), victims.end());
}

void Timeline::ApplyLinkFault(const TimelineItem& item, Rng* rng, Entry* entry) {
  LinkFault fault;
  if (item.shape == PartitionShape::kSides) {
    fault.side = Sides(item, rng, entry);
  } else {
    Divide(item, rng, entry, &fault);
  }
  if (!HitsSomething(fault)) {
    entry->incident.victims.clear();
    entry->incident.refusals.emplace_back("the sides: no link is between them");
    return;
  }
  entry->incident.sides = fault.side;
  if (item.fault == FaultKind::kResetConnection) {
    ResetBetween(fault.side);
    return;
  }
  fault.kind = LinkKind(item.fault);
  fault.bus_only = item.mode == "bus";
  fault.from_first = item.direction != Direction::kFrom;
  fault.to_first = item.direction != Direction::kTo;
  fault.latency = Quantiles(item.latency.quantiles);
  fault.jitter = item.jitter;
  fault.ppm = item.probability.value;
  fault.burst = item.burst;
  fault.correlation_ppm = item.correlation.value;
  if (fault.burst.us > 0) fault.salt = rng->Next64();
  fault.bytes_per_s = item.rate_bytes_per_s;
  fault.piece_bytes = static_cast<uint32_t>(item.piece_bytes);
  if (item.length) fault.until = entry->incident.at + *item.length;
  if (item.fault == FaultKind::kPartition) {
    entry->incident.cut = std::make_shared<const LinkFault>(fault);
  }
  hosts_->NoteLinksChange();
  if (item.fault == FaultKind::kBlackhole) {
    entry->blackhole = network_->Blackhole(fault);
    hosts_->data_plane().Blackhole(entry->blackhole, [&fault](uint32_t a, uint32_t b) {
      return fault.Applies(a, b) || fault.Applies(b, a);
    });
  } else {
    entry->link_faults.push_back(network_->AddFault(std::move(fault)));
  }
}

void Timeline::ResetBetween(const std::vector<uint16_t>& side) {
  for (uint32_t i = 0; i < side.size(); ++i) {
    if (side[i] == 0) continue;
    // Each pair is reset once, from the lower side.
    network_->ResetConnections(i, [&](uint32_t other) { return side[other] > side[i]; });
  }
  hosts_->data_plane().ResetConnections([&side](uint32_t a, uint32_t b) {
    return side[a] != 0 && side[b] != 0 && side[a] != side[b];
  });
}

void Timeline::Undo(uint32_t number) {
  Entry& entry = entries_[number];
  const TimelineItem& item = *entry.incident.item;
  entry.over = true;
  for (const uint32_t fault : entry.link_faults) network_->RemoveFault(fault);
  network_->EndBlackhole(entry.blackhole);
  if (entry.blackhole != 0) hosts_->data_plane().EndBlackhole(entry.blackhole);
  if (!HitsLinks(item.fault)) {
    for (const NodeIndex node : entry.incident.victims) UndoNodeFault(item, node, &entry);
  }
  run_.trace->Record(TraceTag::kFault, now(), number, 0);
  for (Observer* o : *run_.observers) o->OnIncidentEnd(now(), entry.incident);
}

// ---- Healing ----

bool Timeline::EndFaults() {
  bool ended = false;
  for (const Entry& entry : entries_) {
    const TimelineItem* const item = entry.incident.item;
    if (item == nullptr || !item->is_fault || entry.over || StopsProcess(item->fault)) continue;
    // Setting a wall clock back would be another fault.
    if (item->fault == FaultKind::kClockSkew && item->mode != "monotonic") continue;
    Undo(entry.incident.number);
    ended = true;
  }
  return ended;
}

bool Timeline::StartStoppedNodes() {
  const auto stopped = [this](const NodeInfo& info) {
    return info.present && view().is_down(info.index.value);
  };
  if (std::ranges::none_of(*nodes_, stopped)) return false;
  // A fault says with which files its nodes return.
  for (const Entry& entry : entries_) {
    const TimelineItem* const item = entry.incident.item;
    if (item != nullptr && item->is_fault && !entry.over && StopsProcess(item->fault))
      Undo(entry.incident.number);
  }
  for (const NodeInfo& info : *nodes_) {
    if (stopped(info)) access_.Restart(info.index, /*with_disk=*/true);
  }
  return true;
}

void Timeline::Configure(const std::string& option, const std::string& value) {
  for (const NodeInfo& info : *nodes_) {
    if (info.present) access_.Configure(info.index, {{option, value}});
  }
}

}  // namespace gossamer::sim
