#include "sim/check/data/guarantees.h"

#include <algorithm>
#include <span>

#include "sim/scenario/expect/durable_promise.h"
#include "sim/scenario/expect/run_length.h"

namespace gossamer::sim::judge {
namespace {

// Visits the cluster options that the scenario gives to some node at some time.
void ForEachConfig(const Scenario& scenario, absl::FunctionRef<void(const NodeSettings&)> visit) {
  visit(ParseSettings(scenario.config));
  const auto add = [&](Directives config) {
    if (config.empty()) return;
    config.insert(scenario.config.begin(), scenario.config.end());
    visit(ParseSettings(config));
  };
  for (const NodeOverride& entry : scenario.overrides) add(entry.config);
  for (const TimelineItem& item : scenario.timeline) add(item.config);
}

const char* WhyMayNotConnect(const Scenario& s) {
  const auto is_broken = [](const NodeOverride& one) { return one.link_down_for.has_value(); };
  if (s.start != StartKind::kFormed) return "the cluster is not formed at the start";
  if (s.loss.value > 0) return "the network loses packets";
  return std::ranges::any_of(s.overrides, is_broken) ? "a replication link is broken from the start"
                                                     : nullptr;
}

const char* WhyMayBeSlow(const Scenario& s, Duration step, Duration shortest_timeout) {
  const WorkloadSpec& spec = *s.workload;
  if (const char* reason = WhyMayNotConnect(s)) return reason;
  if (s.cpu.preset != "none") return "work takes CPU time";
  if (s.bandwidth_bytes_per_s > 0) return "the bandwidth is limited";
  // A round trip carries one socket buffer.
  const bool keeps_up = spec.rate * spec.value_bytes <
                        spec.socket_buffer_bytes / std::max<int64_t>(step.ms(), 1) * 500;
  if (!keeps_up || spec.socket_buffer_bytes < WorkloadSpec().socket_buffer_bytes)
    return "the socket buffers are small";
  return step * 5 + Millis(500) < shortest_timeout
             ? nullptr
             : "a timeout is short for the latency and the disks";
}

}  // namespace

Guarantees::Guarantees(const Scenario& scenario, const SettingsLog& settings)
    : synchronous(StartsWithSyncReplication(scenario)),
      may_be_synchronous(UsesSyncReplication(scenario)),
      strict(PromisesDurability(scenario)),
      wait_replicas(scenario.workload->wait_replicas),
      step((LongestWay(scenario) + scenario.fsync + scenario.thread_delay) * 2 +
           scenario.replication.lag) {
  Duration shortest = kEndless;
  const auto add_timeouts = [&](const NodeSettings& one) {
    node_timeout = std::max(node_timeout, one.node_timeout);
    failover_timeout = std::max(failover_timeout, one.failover_timeout);
    shortest = std::min({shortest, one.node_timeout, one.failover_timeout});
  };
  ForEachConfig(scenario, add_timeouts);
  settings.ForEach(add_timeouts);
  slow_machines = WhyMayBeSlow(scenario, step, shortest);
  replicates = WhyMayNotConnect(scenario) == nullptr && step < Seconds(1);
}

Persistence Guarantees::PersistenceOf(const RunLog& log, uint32_t node, Instant at,
                                      Instant since) const {
  // The reply to CONFIG SET, which is what the log has, arrives after it has taken effect.
  const Instant until = at + step;
  const NodeSettings& next = log.settings().AtNextStart(node, at);
  const bool has_aof = next.aof != AofMode::kOff;
  Persistence weakest{has_aof ? AofMode::kAlways : AofMode::kOff, false,
                      !has_aof && next.keeps_snapshots, !has_aof};
  for (const SettingsLog::Period& period : log.settings().Between(node, {}, until)) {
    const NodeSettings& s = *period.values;
    if (s.data_files != next.data_files) return {};
    if (s.aof == AofMode::kOff) weakest.aof = AofMode::kOff;
    weakest.may_fsync |= s.aof > AofMode::kNoFsync;
    weakest.loads_snapshot &= s.keeps_snapshots && !(period.is_start && s.aof != AofMode::kOff);
  }
  for (const SettingsLog::Period& period :
       log.settings().Between(node, std::min(since, at), until)) {
    const NodeSettings& s = *period.values;
    weakest.aof = std::min(weakest.aof, s.skips_fsync_in_rewrite ? AofMode::kNoFsync : s.aof);
  }
  weakest.saves_at_shutdown &=
      log.settings().Always(node, at, until, &NodeSettings::saves_on_sigterm);
  return weakest;
}

Exemption Guarantees::WhyMayStarve(const RunLog& log, uint32_t a, uint32_t b, Instant from,
                                   Instant to) const {
  if (slow_machines != nullptr) return {kUnreliable, {.from = {}, .event = slow_machines}};
  for (const uint32_t node : {a, b}) {
    const ExemptionCause* const limit =
        log.limits().Find(node == kNoNode ? ExemptionCause::kAllNodes : node, from, to);
    if (limit != nullptr) return {kUnreliable, *limit};
  }
  return {};
}

}  // namespace gossamer::sim::judge
