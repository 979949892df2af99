#include "sim/fuzz/draw_timeline.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <utility>
#include <vector>

#include "sim/fuzz/draw_damage.h"
#include "sim/fuzz/long_work.h"
#include "sim/fuzz/operations.h"
#include "sim/fuzz/procedures.h"
#include "sim/fuzz/runbook.h"
#include "sim/fuzz/timeline_builder.h"
#include "sim/scenario/schema/describe.h"
#include "sim/scenario/types/added_nodes.h"
#include "sim/scenario/types/node_options.h"
#include "sim/scenario/types/triggers.h"

namespace gossamer::sim {
namespace {

// Returns a random one of the operations that are enabled and possible, or null if there is none.
const Operation* FindOperation(std::span<const Operation> table, const ClassSet& on,
                               TimelineBuilder* b) {
  const uint32_t met = PreconditionsMet(b);
  // A campaign of real programs has only hundreds of runs, and would miss the rare operations.
  const uint32_t most = b->for_programs() && b->Chance(1, 2) ? 1 : UINT32_MAX;
  std::vector<uint32_t> weights;
  for (const Operation& row : table) {
    const bool possible = on.test(row.kind) && (row.preconditions & ~met) == 0;
    weights.push_back(possible ? std::min(row.weights[static_cast<size_t>(b->profile())], most)
                               : 0);
  }
  return std::ranges::max(weights) == 0 ? nullptr : &table[b->rng().Weighted(weights)];
}

void AddDamage(TimelineBuilder* b) { FindOperation(Damages(), ClassSet().set(), b)->add(b); }

// Adds an operation of one of `kinds`, and prefers those that are enabled.
void AddEvent(const ClassSet& kinds, const ClassSet& on, TimelineBuilder* b) {
  const Operation* operation = FindOperation(Operations(), kinds & on, b);
  if (operation == nullptr) operation = FindOperation(Operations(), kinds, b);
  std::vector<TimelineItem>& items = b->scenario().timeline;
  const size_t before = items.size();
  operation->add(b);
  const bool triggers = on.test(ClassOf(Feature::kTriggers));
  if (triggers && items.size() == before + 1) b->MaybeTrigger(&items.back());
  // Operators repeat commands, and faults recur.
  if (!b->Chance(1, 8)) return;
  b->Advance();
  operation->add(b);
}

void AddEvent(const ClassSet& on, TimelineBuilder* b) { AddEvent(ClassSet().set(), on, b); }

// In quick succession, one node's links or disk degrade, an operator acts, and a process stops.
void AddIncident(const ClassSet& on, TimelineBuilder* b) {
  using enum FaultKind;
  ClassSet stops;
  for (const FaultKind kind : {kKill, kHostLoss, kShutdown, kPause}) stops.set(ClassOf(kind));
  const ClassSet actions = ClassSet().set() << kFaultKinds;
  const ClassSet degradations = ~(stops | actions);
  const std::pair<ClassSet, uint64_t> phases[] = {
      {degradations, 7}, {degradations, 1}, {actions, 5}, {actions, 1}, {stops, 6}};
  b->ChooseVictim();
  for (const auto& [kinds, chance_in_eight] : phases) {
    if (!b->Chance(chance_in_eight, 8)) continue;
    AddEvent(kinds, on, b);
    b->AdvanceBriefly();
  }
  b->ForgetVictim();
}

// A node loses its links to other shards, and the rest of them during the failover that follows.
// The successor crashes right after its promotion.
void AddCascade(TimelineBuilder* b) {
  const std::vector<int64_t> members = b->Members(b->Shard());
  std::vector<int64_t> others;
  for (int64_t node = 0; node < b->scenario().node_count(); ++node) {
    if (std::ranges::count(members, node) == 0) others.push_back(node);
  }
  const Target victim = NodeList({members.front()});
  TimelineItem& first = b->AddFault(FaultKind::kPartition, {});
  first.between = {victim, NodeList(others)};
  first.length = b->timeout() * 4;
  TimelineItem& second = b->AddFault(FaultKind::kPartition, victim);
  second.when = b->Pick<std::string>({"fail-set", "election-started", "vote-granted"});
  second.spread = b->timeout() * 3;
  *second.length += b->timeout() / 2;
  TimelineItem& crash =
      b->AddFault(b->Pick<FaultKind>({FaultKind::kKill, FaultKind::kHostLoss}), {});
  crash.target.triggered = true;
  crash.when = "promoted";
  crash.spread = b->timeout() * 3;
  crash.delay = b->FewTrips();
  crash.length = b->FewTrips();
  b->MoveTo(b->now() + b->timeout() * 3);
}

// An idle node makes few calls that can fail, so the errors begin just before another item. A
// supervisor often restarts the node, which may have exited, while they last and afterward.
void AddErrors(FaultKind kind, TimelineBuilder* b) {
  const TimelineItem other = b->Pick(b->scenario().timeline);
  const Duration busy_at = b->Chance(1, 2) ? other.at : EndOf(other, b->scenario());
  b->MoveTo(std::max(Duration{}, busy_at - b->FewTrips()));
  const Target nodes = b->Chance(1, 4) ? Target{} : b->Nodes();
  TimelineItem& errors = b->AddFault(kind, nodes);
  const Duration length = *errors.length += Seconds(1);
  errors.probability = b->Pick<Ppm>({{10'000}, {50'000}, {300'000}});
  if (kind == FaultKind::kDiskError) {
    errors.mode = b->Pick<std::string>({"default", "read", "write", "fsync"});
    if (b->Chance(1, 4)) errors.probability = {};
  }
  for (int restarts = 0; restarts < 2; ++restarts) {
    b->MoveTo(b->now() + length / 2);
    if (b->Chance(1, 2)) continue;
    b->AddFault(b->Pick<FaultKind>({FaultKind::kKill, FaultKind::kHostLoss}), nodes).length =
        b->FewTrips();
  }
}

// Any two monotonic clocks stay within 1 % of each other.
void AddClockDrift(TimelineBuilder* b) {
  b->MoveTo(Seconds(1));
  for (int64_t node = 0; node < b->scenario().node_count(); ++node) {
    TimelineItem& item = b->AddFault(FaultKind::kClockSkew, NodeList({node}));
    item.length.reset();
    item.mode = "monotonic";
    item.drift = Micros(b->Chance(1, 2) ? 4900 : -4900);
  }
}

// A stopped clock has to run again, and a process that ends gracefully is meant to return.
bool MayLast(const TimelineItem& item) {
  return item.is_fault && item.length && item.fault != FaultKind::kClockSkew &&
         item.fault != FaultKind::kShutdown;
}

void MakeLasting(TimelineItem* item) {
  item->length.reset();
  item->pod = {};
  item->with_disk = true;
}

// The other faults end, and the checkers decide whether what is left is viable.
void FreezeSomeFaults(TimelineBuilder* b) {
  for (TimelineItem& item : b->scenario().timeline) {
    const bool in_force = EndOf(item, b->scenario()) >= b->now();
    if (MayLast(item) && in_force && b->Chance(1, 2)) MakeLasting(&item);
  }
}

// Pods and containers return with another address, whatever has stopped them.
void RenewAddresses(Scenario* s) {
  using enum FaultKind;
  for (TimelineItem& item : s->timeline) {
    const bool stops = item.is_fault && item.length &&
                       (item.fault == kKill || item.fault == kHostLoss || item.fault == kShutdown);
    // Nodes that all move at once cannot find each other.
    const bool few = item.target.nodes.size() == 1 || !item.target.shards.empty();
    if (few && (stops || item.Is(ActionKind::kRestart))) item.pod.address = PodSpec::Address::kNew;
  }
}

// Only a restart shows what a real program saves at a shutdown, and how it starts from its files.
// It would also revive a replica that is stuck, so most runs have none.
void RestartAtEnd(TimelineBuilder* b) {
  for (const TimelineItem& item : b->scenario().timeline)
    b->MoveTo(std::max(b->now(), item.latest() + item.length.value_or(Duration{})));
  b->MoveTo(b->now() + b->timeout() + Seconds(3));
  b->AddFault(FaultKind::kShutdown, {}).length = Seconds(1);
}

void Finish(Scenario* s) {
  std::ranges::stable_sort(s->timeline, {}, &TimelineItem::at);
  for (TimelineItem& item : s->timeline) item.text = Describe(item);
}

// Adds what depends on the other items. The cluster was ready for them at `ready`.
void AddLastItems(const ClassSet& on, Duration ready, TimelineBuilder* b) {
  Scenario& s = b->scenario();
  const bool has_keys = b->profile() != Profile::kProtocol;
  for (const FaultKind kind : {FaultKind::kDiskError, FaultKind::kSyscallError}) {
    if (!on.test(ClassOf(kind)) || (kind == FaultKind::kSyscallError && !b->for_programs()))
      continue;
    for (auto left = b->Pick<int>({1, 1, 2}); left > 0; --left) AddErrors(kind, b);
  }
  if (has_keys && on.test(ClassOf(FaultKind::kFileDamage))) AddFileDamage(ready, b);
  if (b->for_programs() && b->profile() != Profile::kSync && on.test(ClassOf(Feature::kPods)))
    RenewAddresses(&s);
  const bool persists = has_keys && s.workload->persistence != WorkloadSpec::Persistence::kNone;
  if (b->for_programs() && persists && b->Chance(1, 4)) RestartAtEnd(b);
  Finish(&s);
}

void ChangeOneItem(const ClassSet& on, TimelineBuilder* b) {
  std::vector<TimelineItem>& items = b->scenario().timeline;
  const size_t index = b->rng().Below(items.size());
  TimelineItem& item = items[index];
  // The drift of clocks lasts for the whole run, and a stopped one needs the fault beside it.
  const bool fixed = item.mode == "monotonic";
  switch (fixed ? 0 : b->rng().Below(8)) {
    case 1:
      if (items.size() > 1) items.erase(items.begin() + static_cast<std::ptrdiff_t>(index));
      return;
    case 2:
      item.at = std::max(items.front().at, item.at + b->EitherWay(b->FewTrips()));
      return;
    case 3:
      item.at = std::max(items.front().at, item.at + b->EitherWay(b->Length() / 4));
      return;
    case 4:
      if (item.length) item.length = b->Length();
      if (MayLast(item) && b->Chance(1, 4)) MakeLasting(&item);
      return;
    default:
      b->MoveTo(std::max(item.at, SettledAt(b->scenario())));
      b->MoveTo(b->now() + (b->Chance(1, 3) ? b->FewTrips() : b->Length() / 2));
      b->Chance(1, 8) ? AddDamage(b) : AddEvent(on, b);
  }
}

// ---- Faults during procedures ----

// A node of `shard` or all of it stops, mostly just as the step has an effect. The shard `other`
// may fail over before it returns.
void AddOutage(int64_t shard, int64_t other, TimelineBuilder* b) {
  using enum FaultKind;
  std::vector<int64_t> nodes = b->Members(shard);
  if (b->Chance(1, 3)) nodes = {b->Pick(nodes)};
  TimelineItem& stop =
      b->AddFault(b->Pick<FaultKind>({kKill, kKill, kHostLoss, kPartition}), NodeList(nodes));
  if (b->Chance(2, 3)) {
    stop.when = b->Pick<std::string_view>({"config-epoch-changed", "slots-changed", kSaveActivity});
    stop.spread = b->timeout() * 2;
  }
  if (b->scenario().replicas_per_shard == 0 || other == shard || b->Chance(1, 3)) return;
  *stop.length += b->timeout() * 4;
  for (int i = 0; i < 2; ++i) {
    b->MoveTo(b->now() + b->timeout() * 3 / 2);
    b->AddAction(ActionKind::kFailover, b->OneOfRole(Target::Role::kReplica, other)).mode =
        "default";
  }
}

int64_t ShardIn(const Target& target, TimelineBuilder* b) {
  if (!target.shards.empty()) return target.shards.front();
  return target.nodes.empty() ? b->Shard() : b->ShardOf(b->Pick(target.nodes));
}

// Returns the position before which faults are inserted. Most are at steps that change something.
size_t DrawStep(const std::vector<TimelineItem>& items, Rng* rng) {
  std::vector<uint32_t> weights;
  for (const TimelineItem& item : items) {
    const bool moves_slots = item.Is(ActionKind::kMigrateSlots) || item.Is(ActionKind::kRebalance);
    weights.push_back(!item.is_step() ? 0 : moves_slots ? 8 : item.Is(ActionKind::kWait) ? 1 : 2);
  }
  // What a procedure leaves behind has to survive faults too.
  weights.push_back(2 + static_cast<uint32_t>(items.size() / 3));
  return rng->Weighted(weights);
}

void DisturbStep(const ClassSet& on, bool beyond, Rng* rng, Scenario* s) {
  const size_t position = DrawStep(s->timeline, rng);
  const TimelineItem step = s->timeline[std::min(position, s->timeline.size() - 1)];
  // The faults can name only the nodes that exist by then.
  Scenario scratch = *s;
  // Without the mode a shard relies on leases, so no clock may stop.
  if (!beyond &&
      std::ranges::count(s->timeline, "CLUSTER SYNC DISABLE", &TimelineItem::command) > 0)
    scratch.workload->server.erase("sync-reads");
  scratch.timeline.resize(position);
  TimelineBuilder b(rng->Next64(), beyond, &scratch);
  scratch.timeline.clear();
  int64_t shard = step.to_shard ? *step.to_shard : ShardIn(step.target, &b);
  int64_t other = ShardIn(step.to.value_or(Target()), &b);
  if (step.to && b.Chance(2, 3)) std::swap(shard, other);
  b.Focus(shard);
  b.MoveTo(step.at);
  ClassSet kinds = ~(ClassSet().set() << kFaultKinds);
  for (const ActionKind kind :
       {ActionKind::kFailover, ActionKind::kRestart, ActionKind::kMigrateSlots})
    kinds.set(ClassOf(kind));
  for (auto left = b.Pick<int>({1, 1, 2, 3}); left > 0; --left) {
    if (b.Chance(1, 2)) b.AdvanceBriefly();
    b.Chance(1, step.to ? 2 : 5) ? AddOutage(shard, other, &b) : AddEvent(kinds, on, &b);
  }
  for (TimelineItem& item : scratch.timeline) {
    if (item.when.empty()) item.delay = item.at - step.at;
    item.at = step.at;
    item.procedure = kRunbookName;
    item.concurrent = true;
  }
  s->timeline.insert(s->timeline.begin() + static_cast<std::ptrdiff_t>(position),
                     scratch.timeline.begin(), scratch.timeline.end());
}

// The steps stay as the manual has them.
void ChangeOneDisturbance(const ClassSet& on, TimelineBuilder* b) {
  std::vector<TimelineItem>& items = b->scenario().timeline;
  const auto from = items.begin() + b->rng().Between(0, std::ssize(items) - 1);
  const auto item =
      std::find_if(from, items.end(), [](const TimelineItem& one) { return one.concurrent; });
  if (item == items.end() || b->Chance(1, 3))
    return DisturbStep(on, b->beyond(), &b->rng(), &b->scenario());
  if (b->Chance(1, 3)) {
    items.erase(item);
  } else if (item->length && b->Chance(1, 2)) {
    item->length = b->Length();
  } else {
    item->delay = std::max(Duration{}, item->delay + b->EitherWay(b->FewTrips()));
  }
}

}  // namespace

bool IsForGood(const TimelineItem& item) {
  return item.is_fault && !item.length &&
         (item.fault == FaultKind::kKill || item.fault == FaultKind::kHostLoss ||
          item.fault == FaultKind::kPause);
}

Duration SettledAt(const Scenario& scenario) {
  const Duration timeout = OptionsOf(scenario.config).node_timeout;
  // Every virtual second with mixed clients is costly.
  if (ProfileOf(scenario) != Profile::kProtocol) return timeout + Seconds(3);
  // Nodes that are introduced to each other need longer.
  if (scenario.start == StartKind::kMeet) return Seconds(40) + timeout * 4;
  return std::max(timeout * 4 + Seconds(4), Seconds(10));
}

void TimelineDraw::Fill() {
  TimelineBuilder b(seed_, beyond_, &s_, for_programs_);
  if (on_.test(ClassOf(Feature::kProcedures)) && b.profile() != Profile::kProtocol) {
    b.MoveTo(SettledAt(s_));
    AddProcedures(&b);
    for (auto left = b.Pick<int>({0, 1, 1, 1, 2, 2}); left > 0; --left)
      DisturbStep(on_, beyond_, &b.rng(), &s_);
    return Finish(&s_);
  }
  const bool has_keys = b.profile() != Profile::kProtocol;
  if (b.profile() == Profile::kSync && b.Chance(1, 3)) AddClockDrift(&b);
  // Some runs do not wait until the cluster is ready.
  const bool early = b.Chance(1, s_.start == StartKind::kFormed ? 16 : 3);
  // Real programs have settled in their warm-up.
  const bool warm = for_programs_ && s_.start == StartKind::kFormed;
  const Duration ready = warm ? Seconds(has_keys ? 2 : 1) : SettledAt(s_);
  b.MoveTo(early ? b.Length() : ready + Micros(b.rng().Between(0, b.timeout().us)));
  const bool can_fail_over = s_.shards > 2 && s_.replicas_per_shard > 0;
  // Only with a long timeout does a lease outlast a restart.
  const uint64_t one_in = b.timeout() >= Seconds(10) ? 4 : 32;
  if (!has_keys && can_fail_over && Rng(seed_, "fuzz-cascade").Chance(1, one_in)) AddCascade(&b);
  int64_t damages = on_.test(ClassOf(Feature::kLastingDamage)) ? b.Pick<int64_t>({1, 1, 2}) : 0;
  if (damages > 0 && b.Chance(1, 2)) {
    --damages;
    AddDamage(&b);
    // Time for a failover, and for the end of the FAIL flags that it leaves.
    b.MoveTo(b.now() + b.timeout() * (has_keys ? 3 : 7) + Seconds(has_keys ? 0 : 4));
  }
  const bool incidents = b.Chance(1, 3);
  int64_t most = b.leisurely() ? 4 : has_keys ? 12 : b.Pick<int64_t>({3, 6, 14});
  if (incidents) most = b.Pick<int64_t>({1, 2, 4});
  const int64_t least = has_keys && !incidents ? 3 : 1;
  for (int64_t left = b.rng().Between(least, most) + damages; left > 0; --left) {
    if (b.rng().Between(1, left) <= damages) {
      --damages;
      AddDamage(&b);
    } else if (incidents) {
      AddIncident(on_, &b);
    } else {
      AddEvent(on_, &b);
    }
    if (left > 1) b.Advance();
  }
  if (s_.timeline.empty()) AddEvent(on_, &b);
  if (b.Chance(1, 3)) FreezeSomeFaults(&b);
  AddLastItems(on_, ready, &b);
}

void TimelineDraw::FillAroundWork() {
  TimelineBuilder b(seed_, beyond_, &s_, for_programs_);
  const Duration ready = Seconds(2);
  b.MoveTo(ready + Micros(b.rng().Between(0, Seconds(2).us)));
  AddLongWork([&] { AddEvent(on_, &b); }, &b);
  for (auto left = b.Pick<int>({0, 0, 1, 2, 4}); left > 0; --left) {
    b.Advance();
    on_.test(ClassOf(Feature::kLastingDamage)) && b.Chance(1, 4) ? AddDamage(&b)
                                                                 : AddEvent(on_, &b);
  }
  AddLastItems(on_, ready, &b);
}

void TimelineDraw::Vary() {
  if (s_.timeline.empty()) return Fill();
  TimelineBuilder b(seed_, beyond_, &s_, for_programs_);
  for (int64_t left = b.rng().Between(1, 3); left > 0; --left) {
    HasProcedure(s_) ? ChangeOneDisturbance(on_, &b) : ChangeOneItem(on_, &b);
  }
  Finish(&s_);
}

}  // namespace gossamer::sim
