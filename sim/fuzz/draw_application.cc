#include "sim/fuzz/draw_application.h"

#include <algorithm>
#include <numeric>
#include <string>
#include <vector>

#include "core/base/rng.h"
#include "sim/fuzz/one_of.h"
#include "sim/fuzz/timeline_builder.h"
#include "sim/model/start/start.h"
#include "sim/scenario/schema/describe.h"

namespace gossamer::sim {
namespace application_runs {
namespace {

using enum FaultKind;
using Role = Target::Role;

Duration Between(Duration least, Duration most, TimelineBuilder* b) {
  constexpr int64_t kStepMs = 100;
  return Millis(b->rng().Between(least.ms() / kStepMs, most.ms() / kStepMs) * kStepMs);
}

// The node is back before anybody notices, during its failover, or after it.
TimelineItem& Stop(FaultKind kind, Target target, TimelineBuilder* b) {
  TimelineItem& item = b->AddFault(kind, std::move(target));
  item.length = Between(Millis(200), b->timeout() * 3 + Seconds(2), b);
  return item;
}

Target Primary(TimelineBuilder* b) { return b->OneOfRole(Role::kPrimary, b->Shard()); }

void StopPrimary(TimelineBuilder* b) {
  Stop(b->Pick<FaultKind>({kKill, kHostLoss, kPause, kShutdown}), Primary(b), b);
}

void LosePrimary(TimelineBuilder* b) {
  b->AddFault(b->Pick<FaultKind>({kKill, kHostLoss, kHostLoss, kPause}), Primary(b)).length.reset();
}

void StopReplica(TimelineBuilder* b) {
  Stop(b->Pick<FaultKind>({kKill, kHostLoss, kPause}), b->OneOfRole(Role::kReplica, b->Shard()), b);
}

void StopShard(TimelineBuilder* b) {
  Stop(b->Pick<FaultKind>({kKill, kHostLoss}), NodeList(b->Members(b->Shard())), b);
}

void StopCluster(TimelineBuilder* b) { Stop(b->Pick<FaultKind>({kKill, kHostLoss}), {}, b); }

void ReplacePod(TimelineBuilder* b) {
  Stop(b->Pick<FaultKind>({kKill, kHostLoss}), Primary(b), b).pod.address = PodSpec::Address::kNew;
}

void ReplaceDisk(TimelineBuilder* b) { Stop(kKill, Primary(b), b).with_disk = false; }

void IsolatePrimary(TimelineBuilder* b) { Stop(kPartition, Primary(b), b); }

void Failover(TimelineBuilder* b) {
  b->AddAction(ActionKind::kFailover, b->OneOfRole(Role::kReplica, b->Shard())).mode = "default";
}

void RestartShard(TimelineBuilder* b) {
  TimelineItem& item = b->AddAction(ActionKind::kRollingRestart, {});
  item.target.shards = {b->Shard()};
  item.pod.failover_first = b->Chance(1, 2);
  if (b->Chance(1, 2)) item.pod.address = PodSpec::Address::kNew;
}

// Every version can move slots key by key.
void MoveSlots(TimelineBuilder* b) {
  constexpr size_t kMovedSlots = 100;
  const int64_t shards = b->scenario().shards;
  const int64_t from = b->Shard();
  TimelineItem& item = b->AddAction(ActionKind::kMigrateSlots, b->OneOfRole(Role::kPrimary, from));
  item.to = b->OneOfRole(Role::kPrimary, (from + 1) % shards);
  const SlotRange range = SlotsOfShard(from, shards);
  item.slots.resize(std::min<size_t>(kMovedSlots, range.last - range.first));
  std::iota(item.slots.begin(), item.slots.end(), int64_t{range.first});
}

struct Incident {
  uint32_t weight = 0;
  bool needs_replicas = false;
  void (*add)(TimelineBuilder*) = nullptr;
};

constexpr Incident kIncidents[] = {
    {6, false, StopPrimary},  {4, true, LosePrimary},     {1, true, StopReplica},
    {2, false, StopShard},    {3, false, StopCluster},    {2, false, ReplacePod},
    {1, true, ReplaceDisk},   {1, false, IsolatePrimary}, {2, true, Failover},
    {2, false, RestartShard}, {1, false, MoveSlots}};

void DrawCluster(uint64_t seed, const FuzzWishes& wishes, Scenario* s) {
  constexpr int64_t kFewestShards = 3;
  Rng rng(seed, "fuzz-cluster");
  s->replicas_per_shard =
      std::min(OneOf<int64_t>(&rng, {1, 1, 1, 2}), wishes.max_nodes / kFewestShards - 1);
  const int64_t each = 1 + s->replicas_per_shard;
  s->shards = std::max(kFewestShards, (wishes.min_nodes + each - 1) / each);
  s->config["cluster-node-timeout"] = std::to_string(rng.Between(1, 3) * 1000);
  if (rng.Chance(1, 2)) s->config["cluster-require-full-coverage"] = "no";
  for (const auto& [name, value] : wishes.fixed_options) s->config[name] = value;
  s->refuses_vanished = rng.Chance(1, 2);
  s->unreachable_vanished = !s->refuses_vanished && rng.Chance(1, 2);
  s->workload = WorkloadSpec::WithoutClients();
  s->workload->persistence = WorkloadSpec::Persistence::kAofEverySecond;
  s->workload->server["repl-diskless-sync-delay"] = "0";
  s->app = wishes.app.value_or(FuzzedAppSpec());
}

}  // namespace
}  // namespace application_runs

AppSpec FuzzedAppSpec() {
  AppSpec spec;
  // Long enough for the backoff of common libraries.
  spec.grace = Seconds(30);
  return spec;
}

Scenario DrawApplicationRun(uint64_t seed, const FuzzWishes& wishes) {
  using application_runs::Between;
  using application_runs::kIncidents;
  Scenario s;
  s.seed = seed;
  s.name = "fuzz_" + std::to_string(seed);
  s.rules = wishes.rules;
  s.bugs = wishes.bugs;
  application_runs::DrawCluster(seed, wishes, &s);
  TimelineBuilder b(seed, /*beyond=*/false, &s, wishes.for_programs);
  std::vector<uint32_t> weights;
  for (const application_runs::Incident& incident : kIncidents)
    weights.push_back(incident.needs_replicas && s.replicas_per_shard == 0 ? 0 : incident.weight);
  b.MoveTo(std::max(Seconds(6), b.timeout() * 2) + Between({}, Seconds(1), &b));
  for (auto left = b.Pick<int>({1, 2, 2, 3, 4}); left > 0; --left) {
    const size_t chosen = b.rng().Weighted(weights);
    kIncidents[chosen].add(&b);
    TimelineItem& item = s.timeline.back();
    item.text = Describe(item);
    // After lasting damage, more of it would often leave the cluster down.
    if ((item.is_fault && !item.length) || !item.with_disk || !item.slots.empty())
      weights[chosen] = 0;
    const Duration pause = Between(Millis(100), b.timeout() * 2 + Seconds(2), &b);
    b.MoveTo((b.Chance(1, 4) ? b.now() : EndOf(item, s)) + pause);
  }
  return s;
}

}  // namespace gossamer::sim
