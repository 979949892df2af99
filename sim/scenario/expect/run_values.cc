#include "sim/scenario/expect/run_values.h"

#include <algorithm>

#include "core/base/check.h"

namespace gossamer::sim {
namespace run_values {

using enum ValueUnit;

constexpr int64_t kNegligibleUs = 100'000;
constexpr int64_t kNegligibleRequests = 10;

constexpr RunValue kTable[] = {
    {"write-downtime", kMicros,
     "total time in which some writes were refused or unanswered, whatever the cause",
     ValueUses{.csv = 24,
               .sweep = 42,
               .harm = 8,
               .label = "write downtime",
               .negligible = kNegligibleUs}},
    {"read-downtime", kMicros,
     "total time in which some reads were refused or unanswered, whatever the cause",
     ValueUses{
         .csv = 25, .sweep = 43, .harm = 9, .label = "read downtime", .negligible = kNegligibleUs}},
    {"loss-window", kMicros,
     "longest period of a shard's acknowledged writes that one loss took; needs a workload or a "
     "write_rate",
     ValueUses{
         .csv = 26, .sweep = 44, .harm = 6, .label = "loss window", .negligible = kNegligibleUs}},
    {"lost-initial-keys", kCount, "keys from the start of the run that no longer exist",
     ValueUses{.csv = 27, .sweep = 45}},
    {"unstable", kCount, "1 if service keeps going down without a new fault, else 0"},
    {"pfail", kSampledMicros, "time from the incident until the first node suspects the victim"},
    {"fail", kSampledMicros, "time from the incident until the first node marks the victim FAIL"},
    {"fail-known", kSampledMicros,
     "time from the incident until every live node has marked the victim FAIL"},
    {"election", kSampledMicros,
     "time from the incident until the first election for the victim's shard starts"},
    {"votes", kSampledMicros, "time from the start of the winning election until it is won"},
    {"won", kSampledMicros,
     "time from the incident until an election for the victim's shard is won"},
    {"owner-known", kSampledMicros,
     "time from the incident until every live node knows the new owner of the victim's slots"},
    {"outage", kSampledMicros, "time from the incident until the victim's slots are served again"},
    {"queue-delay", kSampledMicros,
     "time that an input waits for the node's event loop; needs a cpu preset"},
    {"utilisation", kPpm,
     "CPU utilisation of the average node's event loop over the run; needs a cpu preset",
     ValueUses{.csv = 10, .key = "utilisation_mean_ppm"}},
    {"utilisation-max", kPpm, "CPU utilisation of the busiest node",
     ValueUses{.csv = 11, .key = "utilisation_max_ppm"}},
    {"utilisation-peak", kPpm, "highest CPU utilisation of any node in one second",
     ValueUses{.csv = 12, .key = "busiest_second_us"}},
    {"elections", kCount, "elections started", ValueUses{.csv = 2, .sweep = 4}},
    {"elections-won", kCount, "elections won"},
    {"elections-expired", kCount, "elections that timed out"},
    {"elections-restarted", kCount, "elections abandoned because of a newer epoch"},
    {"needless-failovers", kCount,
     "failovers that replaced a primary which was only paused or slow",
     ValueUses{.csv = 17, .sweep = 24, .harm = 15}},
    {"failovers-judged", kCount, "promotions that the invariant one_writer checked",
     ValueUses{.json = 1}},
    {"failovers-excused", kCount,
     "promotions that one_writer skipped because leases give no guarantee for them",
     ValueUses{.json = 2}},
    {"false-pfails", kCount, "PFAIL set on a live, reachable node",
     ValueUses{.json = 4, .csv = 8, .sweep = 3}},
    {"false-fails", kCount, "FAIL set on a live, reachable node",
     ValueUses{.json = 3, .csv = 7, .sweep = 2}},
    {"victims", kCount, "nodes that incidents took down"},
    {"primary-victims", kCount, "victims that were primaries with slots"},
    {"lost-shards", kCount, "shards whose slots have no live owner at the end",
     ValueUses{.sweep = 6}},
    {"emptied-shards", kCount,
     "shards that go on after they have lost all data, in a restart or to a replica that "
     "never synced",
     ValueUses{.csv = 18, .sweep = 28, .harm = 1}},
    {"lost-writes", kMicros,
     "duration of the acknowledged writes that a successor lacks, in the worst shard; needs a "
     "write_rate",
     ValueUses{.sweep = 9, .label = "period of lost writes"}},
    {"lost-bytes", kCount, "bytes of acknowledged writes lost, in all shards",
     ValueUses{.sweep = 11, .harm = 5}},
    {"partial-syncs", kCount, "partial synchronizations of replicas; needs `data`"},
    {"full-syncs", kCount, "full synchronizations that completed; needs `data`"},
    {"aborted-syncs", kCount,
     "full synchronizations and slow links that exceeded the output buffer limit; needs `data`"},
    {"unsynced-replicas", kCount,
     "live replicas without a replication link at the end; needs `data`"},
    {"moved-slots", kCount,
     "slots that rebalance and remove-node moved, and with `data` or a workload also "
     "migrate-slots"},
    {"failed-operations", kCount,
     "manual failovers, slot migrations, scaling, rolling restarts and commands that were refused, "
     "gave up, or had not finished at the end",
     ValueUses{.csv = 23, .sweep = 35}},
    {"single-copy-shards", kCount, "shards whose live primary has no replica in sync at the end",
     ValueUses{.csv = 21, .sweep = 33}},
    {"unsynced-shards", kCount, "shards with a live node that fails to replicate them at the end",
     ValueUses{.csv = 22, .sweep = 34}},
    {"live-voters", kCount, "live primaries with slots after the last incident"},
    {"quorum", kCount,
     "voting primaries that a FAIL or an election needed after the last incident"},
    {"client-latency", kSampledMicros, "latency of successful client requests; needs a workload"},
    {"client-errors", kCount, "client requests that failed",
     ValueUses{.sweep = 12, .harm = 12, .negligible = kNegligibleRequests}},
    {"client-error-time", kMicros, "total time during which clients saw errors",
     ValueUses{
         .sweep = 13, .harm = 13, .label = "period of client errors", .negligible = kNegligibleUs}},
    {"client-waiting", kCount, "requests that hang at the end: no answer and no error for over 1 s",
     ValueUses{.sweep = 26, .label = "hanging requests"}},
    {"client-unrecovered", kCount, "clients whose requests still hang or fail at the end",
     ValueUses{.sweep = 27, .label = "unrecovered clients"}},
    {"client-lost-writes", kCount, "acknowledged writes that no longer exist, except by eviction",
     ValueUses{.csv = 19, .sweep = 15, .harm = 4, .label = "lost writes"}},
    {"client-unknown-writes", kCount,
     "acknowledged writes of which it is unknown whether they exist",
     ValueUses{.csv = 20, .sweep = 32, .label = "unknown writes"}},
    {"client-evicted-writes", kCount, "acknowledged writes whose keys were evicted",
     ValueUses{.sweep = 46, .label = "evicted writes"}},
    {"client-stale-reads", kCount, "reads that missed an acknowledged write",
     ValueUses{.csv = 28,
               .sweep = 47,
               .harm = 14,
               .label = "stale reads",
               .negligible = kNegligibleRequests}},
    {"app-recovery", kMicros,
     "longest time in which every slot was served, but the application was not back yet; needs "
     "--app",
     ValueUses{
         .sweep = 37, .harm = 16, .label = "application's delay", .negligible = kNegligibleUs}},
    {"app-unrecovered", kCount, "copies of the application that have not recovered by the end",
     ValueUses{.sweep = 38, .label = "unrecovered copies"}},
    {"app-failures", kCount,
     "copies of the application that crash, loop forever or exit with another code than 0",
     ValueUses{.sweep = 39, .label = "failed copies"}},
    {"app-errors", kCount,
     "commands of the application that got an error or lost their connection, even if retried",
     ValueUses{
         .sweep = 40, .harm = 17, .label = "failed commands", .negligible = kNegligibleRequests}},
    {"app-waiting", kCount, "commands of the application that hang at the end, for over 1 s",
     ValueUses{.sweep = 41, .label = "hanging commands"}},
    {"app-http-errors", kCount,
     "HTTP requests to the application that got a status from 500 on, or no complete response in "
     "time; needs app.http",
     ValueUses{.sweep = 49,
               .harm = 18,
               .label = "failed HTTP requests",
               .negligible = kNegligibleRequests}},
    {"app-restarts", kCount, "restarts of the application's copies; needs app.restart",
     ValueUses{.sweep = 50, .harm = 19, .label = "application's restarts"}},
    {"app-duplicates", kCount, "commands of the application that a retry has applied once more",
     ValueUses{.sweep = 51, .harm = 20, .label = "commands applied twice"}},
    {"app-missed-messages", kCount,
     "messages that the application's subscribers have missed, or that wait for a consumer that "
     "has stopped",
     ValueUses{
         .sweep = 52, .harm = 21, .label = "missed messages", .negligible = kNegligibleRequests}},
    {"messages", kCount, "cluster bus messages delivered", ValueUses{.csv = 3}},
    {"bytes", kCount, "bytes of cluster bus messages delivered", ValueUses{.csv = 4}},
    {"live-nodes", kCount, "nodes that are live at the end", ValueUses{.metric = false, .csv = 1}},
    {"entries", kCount, "gossip entries in the delivered messages",
     ValueUses{.metric = false, .csv = 5}},
    {"violations", kCount, "invariant violations, including those that are not listed",
     ValueUses{.metric = false, .csv = 6}},
    {"unavailable-slot-us", kCount,
     "slot-microseconds without a server, in shards that have a live node",
     ValueUses{.metric = false, .json = 5, .csv = 9}},
    {"lost-slot-us", kCount, "slot-microseconds without a server, in shards that have no live node",
     ValueUses{.metric = false, .json = 6}},
    {"queue-delay-mean", kMicros, "mean time that an input waits for the event loop",
     ValueUses{.metric = false, .csv = 13}},
    {"queue-delay-p99", kMicros, "p99 of the time that an input waits for the event loop",
     ValueUses{.metric = false, .csv = 14}},
    {"queue-delay-max", kMicros, "longest time that an input waits for the event loop",
     ValueUses{.metric = false, .csv = 15}},
    {"injected", kMicros, "time of the first incident, from the start of the run",
     ValueUses{.metric = false, .sweep = 1}},
    {"votes-median", kMicros, "median time from the vote request to the quorum, over won elections",
     ValueUses{.metric = false, .sweep = 5, .label = "voting time", .key = "votes_us"}},
    {"slots-out", kMicros, "median time without a server, over the slots that had an outage",
     ValueUses{.metric = false, .sweep = 7, .label = "outage of a typical slot"}},
    {"refused", kMicros, "time during which at least half of the live nodes refused all requests",
     ValueUses{.metric = false,
               .sweep = 8,
               .harm = 11,
               .label = "cluster-wide outage",
               .negligible = kNegligibleUs}},
    {"restart-per-node", kMicros, "duration of the first rolling restart, per node",
     ValueUses{.metric = false, .sweep = 10, .label = "restart time per node"}},
    {"client-latency-p99", kMicros, "p99 latency of successful requests",
     ValueUses{.metric = false, .sweep = 14, .label = "p99 latency"}},
    {"messages-per-s-node", kMillionths, "bus messages per second and node",
     ValueUses{.metric = false, .sweep = 16}},
    {"bytes-per-s-node", kMillionths, "bus bytes per second and node",
     ValueUses{.metric = false, .sweep = 17, .label = "bus load per node"}},
    {"cpu-percent-node", kMillionths, "mean CPU utilisation of a node",
     ValueUses{.metric = false, .sweep = 18}},
    {"rest-messages-per-s-node", kMillionths,
     "bus messages per second and node, before the first fault or action",
     ValueUses{.metric = false, .sweep = 19}},
    {"rest-bytes-per-s-node", kMillionths,
     "bus bytes per second and node, before the first fault or action",
     ValueUses{.metric = false, .sweep = 20, .label = "idle bus load per node"}},
    {"rest-cpu-percent-node", kMillionths,
     "mean CPU utilisation of a node, before the first fault or action",
     ValueUses{.metric = false, .sweep = 21}},
    {"never-recovers", kCount, "1 if service never recovers or does not stay up, else 0",
     ValueUses{.metric = false, .sweep = 22, .harm = 2, .label = "service never recovers"}},
    {"unserved-slots", kCount,
     "slots that have no server at the end, or whose server refuses requests",
     ValueUses{.csv = 16, .sweep = 23}},
    {"down-at-end", kCount,
     "1 if any key has no server at the end, or its server refuses requests, else 0", ValueUses{}},
    {"failovers", kCount,
     "primaries of a group that were replaced; needs `sentinel` or `standalone`",
     ValueUses{.csv = 29, .sweep = 53, .label = "failovers"}},
    {"two-primaries", kMicros, "time in which two primaries of a group accepted writes",
     ValueUses{.csv = 30,
               .sweep = 54,
               .harm = 22,
               .label = "two primaries",
               .negligible = kNegligibleUs}},
    {"clients-never-recover", kCount, "1 if a client never recovers, else 0",
     ValueUses{.metric = false, .sweep = 25, .harm = 3}},
    {"slots-out-worst", kMicros, "time without a server, for the keys that had the most",
     ValueUses{
         .metric = false, .sweep = 29, .harm = 7, .label = "outage", .negligible = kNegligibleUs}},
    {"slots-out-mean", kMicros, "time without a server, averaged over all slots",
     ValueUses{.metric = false,
               .sweep = 30,
               .harm = 10,
               .label = "mean outage per slot",
               .negligible = kNegligibleUs / 10}},
    {"excess-loss", kCount, "1 if more writes are lost than a failover explains, else 0",
     ValueUses{.metric = false, .sweep = 31}},
    {"unassigned-slots", kCount, "slots that never had an owner", ValueUses{.sweep = 36}},
    {"unverified-shards", kCount, "shards that a restart may have erased, and that had no keys",
     ValueUses{.metric = false, .sweep = 48}},
};

}  // namespace run_values

std::string RunValue::Key() const {
  if (!uses.key.empty()) return std::string(uses.key);
  std::string key(name);
  std::ranges::replace(key, '-', '_');
  return unit == ValueUnit::kMicros ? key + "_us" : key;
}

std::span<const RunValue> RunValues() { return run_values::kTable; }

std::vector<RunValue> RunValuesIn(int ValueUses::* output) {
  std::vector<RunValue> values;
  for (const RunValue& value : RunValues()) {
    if (value.uses.*output > 0) values.push_back(value);
  }
  std::ranges::sort(values, {}, [&](const RunValue& value) { return value.uses.*output; });
  return values;
}

const RunValue& RunValueNamed(std::string_view name) {
  const auto found = std::ranges::find(RunValues(), name, &RunValue::name);
  GOSSAMER_CHECK(found != RunValues().end());
  return *found;
}

}  // namespace gossamer::sim
