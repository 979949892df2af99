#include "sim/fuzz/classes.h"

#include "sim/scenario/expect/durable_promise.h"
#include "sim/scenario/schema/fault_table.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/added_nodes.h"

namespace gossamer::sim {
namespace {

bool IsLasting(const TimelineItem& item) {
  return item.is_fault && !item.length && !HasTrait(item, fault_trait::kMomentary) &&
         !IsFaultOf(item, FaultCategory::kClock);
}

}  // namespace

std::string_view ClassName(size_t index) {
  if (index < kFaultKinds) return FaultKinds()[index].word;
  if (index < kFaultKinds + kCount<ActionKind>) return ActionKinds()[index - kFaultKinds].word;
  return kNamesOf<Feature>[index - kFaultKinds - kCount<ActionKind>];
}

ClassSet ClassesOf(const Scenario& s) {
  ClassSet set;
  for (const TimelineItem& item : s.timeline) {
    set.set(item.is_fault ? ClassOf(item.fault) : ClassOf(item.action));
    if (item.pod != PodSpec()) set.set(ClassOf(Feature::kPods));
    if (!item.when.empty()) set.set(ClassOf(Feature::kTriggers));
    if (IsLasting(item)) set.set(ClassOf(Feature::kLastingDamage));
  }
  bool mixed = false;
  bool options = s.config.size() > 1;
  for (const NodeOverride& over : s.overrides) {
    mixed = mixed || over.rules.has_value();
    options = options || !over.config.empty();
    if (over.link_down_for) set.set(ClassOf(Feature::kLastingDamage));
  }
  const Scenario usual;
  const bool steady = s.latency.quantiles.size() == 1 &&
                      s.latency.quantiles.front().second == Micros(300) && !s.between_zones;
  set.set(ClassOf(Feature::kOptions), options);
  set.set(ClassOf(Feature::kZones), !s.zones.empty());
  set.set(ClassOf(Feature::kMixedRules), mixed);
  set.set(ClassOf(Feature::kCosts), s.cpu.preset != usual.cpu.preset);
  set.set(ClassOf(Feature::kLatency), !steady);
  set.set(ClassOf(Feature::kSteadyLoss), s.loss.value > 0);
  set.set(ClassOf(Feature::kSlowDisk), s.fsync != usual.fsync);
  set.set(ClassOf(Feature::kWrites), s.replication.write_bytes_per_s > 0 || s.workload);
  set.set(ClassOf(Feature::kColdStart), s.start == StartKind::kCold);
  set.set(ClassOf(Feature::kMeetStart), s.start == StartKind::kMeet);
  set.set(ClassOf(Feature::kMixedClients), s.workload && s.workload->mixed);
  set.set(ClassOf(Feature::kHosts), !s.hosts.empty());
  set.set(ClassOf(Feature::kDataSize), s.data.has_value());
  set.set(ClassOf(Feature::kSyncReplication), StartsWithSyncReplication(s));
  set.set(ClassOf(Feature::kProcedures), HasProcedure(s));
  const MixedSpec clients = s.workload ? s.workload->mixed.value_or(MixedSpec()) : MixedSpec();
  set.set(ClassOf(Feature::kUsers), s.workload && s.workload->server.contains("primaryuser"));
  set.set(ClassOf(Feature::kDatabases), clients.databases > 1);
  set.set(ClassOf(Feature::kFunctions), clients.functions);
  set.set(ClassOf(Feature::kSubscribers), clients.subscribers > 0);
  set.set(ClassOf(Feature::kConsumers), clients.consumers > 0);
  set.set(ClassOf(Feature::kThreadDelays), s.thread_delay.us > 0);
  return set;
}

}  // namespace gossamer::sim
