#include "sim/fuzz/draw_scenario.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/base/rng.h"
#include "sim/check/protocol/common/disturbance.h"
#include "sim/check/protocol/liveness/progress.h"
#include "sim/check/protocol/liveness/sync_progress.h"
#include "sim/fuzz/classes.h"
#include "sim/fuzz/draw_application.h"
#include "sim/fuzz/draw_cluster.h"
#include "sim/fuzz/draw_group.h"
#include "sim/fuzz/draw_timeline.h"
#include "sim/fuzz/draw_workload.h"
#include "sim/fuzz/one_of.h"
#include "sim/fuzz/profile.h"
#include "sim/fuzz/timeline_builder.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/schema/describe.h"
#include "sim/scenario/types/added_nodes.h"
#include "sim/scenario/types/groups.h"
#include "sim/scenario/types/node_options.h"

namespace gossamer::sim {
namespace {

// Each feature is there in half of the runs, and a run has a quarter or half of the operations, so
// that a schedule has few kinds and many pairs.
ClassSet DrawClasses(uint64_t seed, const FuzzWishes& wishes) {
  Rng rng(seed, "fuzz-classes");
  const uint64_t operations_in_four = DrawProfile(seed, wishes) == Profile::kProtocol
                                          ? OneOf<uint64_t>(&rng, {1, 2})
                                          : OneOf<uint64_t>(&rng, {2, 3});
  ClassSet on;
  for (size_t i = 0; i < kClasses; ++i) {
    // Procedures, errors and file damage are not in the table of operations.
    const bool is_step = i >= ClassOf(ActionKind::kWait) && i <= ClassOf(ActionKind::kReconcile);
    const bool is_error =
        i == ClassOf(FaultKind::kDiskError) || i == ClassOf(FaultKind::kSyscallError);
    if (is_step || is_error || i == ClassOf(FaultKind::kFileDamage) ||
        i == ClassOf(Feature::kProcedures) || IsOfPrograms(i))
      continue;
    on.set(i, rng.Chance(i < kFaultKinds + kCount<ActionKind> ? operations_in_four : 2, 4));
  }
  // Most incidents include some of these.
  for (const size_t common : {ClassOf(FaultKind::kKill), ClassOf(FaultKind::kHostLoss),
                              ClassOf(FaultKind::kPartition), ClassOf(ActionKind::kFailover)}) {
    if (rng.Chance(1, 3)) on.set(common);
  }
  // Real programs cannot run these.
  for (const FaultKind kind :
       {FaultKind::kSlow, FaultKind::kStall, FaultKind::kDuplicate, FaultKind::kCorrupt}) {
    if (wishes.for_programs) on.reset(ClassOf(kind));
  }
  if (!wishes.against.empty()) on.set(ClassOf(Feature::kLastingDamage));
  on.set(ClassOf(Feature::kProcedures), DrawsProcedures(seed, wishes));
  // Valkey and Redis exit at many errors by design.
  const bool handles_errors =
      wishes.against.empty() && (wishes.rules == "gossamer" || wishes.beyond);
  if (wishes.errors_only || (handles_errors && rng.Chance(1, 8))) {
    on.set(ClassOf(wishes.for_programs && rng.Chance(2, 3) ? FaultKind::kSyscallError
                                                           : FaultKind::kDiskError));
  }
  // Nor do they promise anything about damaged files.
  on.set(ClassOf(FaultKind::kFileDamage), handles_errors && rng.Chance(1, 5));
  // The model could not give its second opinion on these.
  for (size_t i = 0; i < kClasses && wishes.for_programs && wishes.against.empty(); ++i) {
    if (IsOfPrograms(i)) on.set(i, rng.Chance(1, 2));
  }
  return on;
}

Expectation Expected(ExpectKind kind, std::string_view name) {
  Expectation e;
  e.kind = kind;
  e.name = name;
  return e;
}

bool Expects(const Scenario& s, std::string_view name) {
  return std::ranges::count(s.expect, name, &Expectation::name) > 0;
}

Duration LongestTimeout(const Scenario& s) {
  Duration timeout = OptionsOf(s.config).node_timeout;
  for (const TimelineItem& item : s.timeline) {
    if (!item.config.contains("cluster-node-timeout")) continue;
    timeout = std::max(timeout, OptionsOf(item.config).node_timeout);
  }
  return timeout;
}

// News of an address or a member can be lost for good if anything else happens meanwhile.
bool SpreadsNews(const TimelineItem& item) {
  return item.Is(ActionKind::kAddressChange) || IsScaling(item) ||
         item.pod.address != PodSpec::Address::kSame;
}

// Says whether the item may leave nodes with different ideas of who is a member.
bool ChangesMembership(const TimelineItem& item) {
  using enum ActionKind;
  const bool damages = item.is_fault && item.fault == FaultKind::kCorrupt;
  return damages || !item.with_disk || item.Is(kMeet) || item.Is(kForget) || item.Is(kReset) ||
         item.Is(kReplicate) || item.mode == "takeover";
}

// Says whether all running nodes have to end with the same view.
bool PromisesAgreement(const Scenario& s) {
  const Duration margin = LongestTimeout(s) * 4;
  const auto is_alone = [&](const TimelineItem& item) {
    return item.at >= SettledAt(s) &&
           std::ranges::all_of(s.timeline, [&](const TimelineItem& other) {
             return &other == &item || EndOf(other, s) + margin < item.at ||
                    EndOf(item, s) + margin < other.at;
           });
  };
  const bool all_return = std::ranges::none_of(s.timeline, IsForGood);
  return !AgreesLate(s) && std::ranges::all_of(s.timeline, [&](const TimelineItem& item) {
    // An introduction that gets lost is the operator's to repeat.
    if (ChangesMembership(item) || (s.start == StartKind::kMeet && item.at < SettledAt(s)))
      return false;
    if (item.Is(ActionKind::kAddressChange) && item.target.nodes.size() != 1) return false;
    if (item.Is(ActionKind::kMigrateSlots)) return all_return;
    if (SpreadsNews(item)) return all_return && is_alone(item);
    // A node that is lost among other faults may leave some nodes unaware of its last claim.
    // A lost node that a later item restarts cannot learn the claims of nodes lost meanwhile.
    const bool is_last = &item == &s.timeline.back();
    return !IsForGood(item) || item.at <= s.timeline.front().at ||
           (is_alone(item) && (is_last || std::ranges::count_if(s.timeline, IsForGood) == 1));
  });
}

bool PromisesSyncProgress(const Scenario& s) {
  // A node that was forgotten or reset still runs, but no longer counts for its slots or its shard.
  const bool removes = std::ranges::any_of(s.timeline, [](const TimelineItem& item) {
    return item.Is(ActionKind::kForget) || item.Is(ActionKind::kReset);
  });
  return !removes && CommitsInTime(s);
}

// The safety checkers state their own preconditions. Those that judge the end of a run need a long
// one, and are chosen here.
bool IsExpected(const InvariantInfo& info, const Scenario& s, const FuzzWishes& wishes) {
  if (info.kind == InvariantKind::kQuality || !info.on_model()) return false;
  // A known bug would hide the rest of the campaign. On a real program, checkers recognize it.
  if (info.broken_by_releases && s.rules != "gossamer" && !wishes.for_programs) return false;
  const Profile profile = ProfileOf(s);
  const auto must_agree = [&] {
    return profile == Profile::kProtocol && !wishes.beyond && PromisesAgreement(s);
  };
  switch (info.id) {
    case Invariant::kOperationsFinish:
      return wishes.has_base && s.workload;
    case Invariant::kNoLostWrite:
      return profile == Profile::kSync;
    case Invariant::kSyncProgress:
      return profile == Profile::kSync && PromisesSyncProgress(s);
    case Invariant::kPromptness:
      return profile == Profile::kProtocol && !FollowsRelease(s);
    case Invariant::kFreshViews:
    case Invariant::kNeededChanges:
      return !FollowsRelease(s);
    case Invariant::kProgress:
      // It triples the cost of a data run.
      return profile == Profile::kProtocol ||
             (profile == Profile::kData && !HasProcedure(s) && !wishes.for_programs &&
              Rng(s.seed, "fuzz-tail").Chance(1, 4));
    case Invariant::kOnePrimary:
      return !FollowsRelease(s) && must_agree();
    case Invariant::kConvergence:
      return must_agree();
    default:
      return true;
  }
}

// Lost data comes first, since a run has one symptom and both rule sets often stay down.
void ExpectForComparison(bool beyond, Scenario* s) {
  // Any rules may lose a write that no replica has confirmed.
  if (s->workload) s->workload->wait_replicas = s->replicas_per_shard;
  const bool confirms_writes = s->workload && s->workload->wait_replicas > 0;
  s->expect = {
      Expected(ExpectKind::kInvariant, "one_writer"),
      Expected(ExpectKind::kMetric, confirms_writes ? "client-lost-writes" : "emptied-shards"),
      Expected(ExpectKind::kState, "served")};
  s->expect[1].max = 0;
  s->expect[2].by = s->duration;
  // Rules without leases are exempt from it, so they would pass whatever an operator does.
  if (beyond) s->expect.erase(s->expect.begin());
}

void MigrateKeyByKey(Scenario* s) {
  constexpr size_t kMostSlots = 10;
  for (TimelineItem& item : s->timeline) {
    if (!item.Is(ActionKind::kMigrateSlots) || item.mode != "atomic") continue;
    item.mode = TimelineItem().mode;
    item.slots.resize(std::min(item.slots.size(), kMostSlots));
    item.text = Describe(item);
  }
}

Scenario Completed(Scenario s, const FuzzWishes& wishes) {
  if (!wishes.atomic_migration) MigrateKeyByKey(&s);
  s.expect.clear();
  for (const InvariantInfo& info : Invariants()) {
    if (!IsExpected(info, s, wishes)) continue;
    s.expect.push_back(Expected(ExpectKind::kInvariant, InvariantName(info.id)));
  }
  if (!wishes.against.empty()) ExpectForComparison(wishes.beyond, &s);
  SetDuration(&s);
  return s;
}

// Returns how long a run goes on after its last item.
Duration TailOf(const Scenario& s) {
  const Duration timeout = LongestTimeout(s);
  const Duration margin = Seconds(4);
  if (s.group && !s.app) return SettlingBound(*s.group) + margin;
  if (s.app) return timeout * 3 + margin + s.app->grace;
  if (Expects(s, "sync_progress")) return SyncProgressBound(timeout) + margin;
  // A step that is stuck has to reach its timeout.
  if (HasProcedure(s)) return timeout * 6 + Seconds(14);
  Duration tail = RecoveryBound(s);
  // A failover and a full sync.
  if (ProfileOf(s) != Profile::kProtocol) tail = OptionsOf(s.config).node_timeout * 3 + Seconds(3);
  if (!Expects(s, "progress")) return tail;
  const Duration progress = ProgressBound(timeout, FollowsRelease(s) ? s.shards : 0) + margin;
  return Expects(s, "convergence") ? std::max(QuietPeriod(timeout) + margin, progress) : progress;
}

}  // namespace

Duration RecoveryBound(const Scenario& s) {
  const Duration timeout = LongestTimeout(s);
  int64_t lost = 0;
  for (const TimelineItem& item : s.timeline) {
    if (IsForGood(item)) lost += item.target.count.value_or(std::ssize(item.target.nodes));
  }
  return timeout * 10 + ElectionQueue(s, lost) + std::max(timeout * 6, Seconds(60));
}

void SetDuration(Scenario* s) {
  Duration last;
  for (const TimelineItem& item : s->timeline) last = std::max(last, EndOf(item, *s));
  const Duration end = Seconds((last + TailOf(*s)).us / 1'000'000 + 1);
  for (Expectation& e : s->expect) {
    if (e.by == s->duration) e.by = end;
    e.text = Describe(e);
  }
  s->duration = end;
}

Scenario DrawScenario(uint64_t seed, const FuzzWishes& wishes) {
  if (!wishes.can_be_varied()) {
    Scenario s =
        wishes.topology.empty() ? DrawApplicationRun(seed, wishes) : DrawGroupRun(seed, wishes);
    if (s.app) ExpectApplicationToRecover(&s);
    SetDuration(&s);
    return s;
  }
  const ClassSet on = DrawClasses(seed, wishes);
  Scenario s = DrawCluster(seed, on, wishes);
  DrawDeployment(on, &s);
  TimelineDraw timeline(seed, on, wishes.beyond, &s, wishes.for_programs);
  const bool has_data = wishes.for_programs && wishes.against.empty() && s.workload;
  if (has_data && s.start == StartKind::kFormed && Rng(seed, "fuzz-long-work").Chance(3, 4)) {
    timeline.FillAroundWork();
  } else {
    timeline.Fill();
  }
  return Completed(std::move(s), wishes);
}

Scenario VaryScenario(const Scenario& parent, uint64_t seed, const FuzzWishes& wishes) {
  Scenario s = parent;
  s.seed = seed;
  s.name = "fuzz_" + std::to_string(seed);
  TimelineDraw(seed, ClassSet().set(), wishes.beyond, &s, wishes.for_programs).Vary();
  return Completed(std::move(s), wishes);
}

}  // namespace gossamer::sim
