// A well-configured cluster survives everyday faults, so the default limits must let these pass.

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tests/sim/measure/run_text.h"

namespace gossamer::sim {
namespace {

struct HealthyScenario {
  const char* name;
  const char* cluster;
  const char* workload;  // null: none
  const char* timeline;
};

constexpr char kKillPrimary[] = "{at: 15s, for: 20s, fault: kill, target: {node: 0}}";
constexpr char kIsolatePrimary[] = "{at: 15s, for: 25s, fault: partition, target: {node: 0}}";
constexpr char kRollingRestart[] =
    "{at: 15s, action: rolling-restart, target: {all: true}, down: 2s}";
constexpr char kCache[] =
    "library: jedis, value_size: 8192, server: {maxmemory: 1mb, maxmemory-policy: allkeys-lru}";

constexpr HealthyScenario kHealthyScenarios[] = {
    {"Idle", "", nullptr, ""},
    {"ClientsOnly", "", "library: jedis", ""},
    {"KillWithoutClients", "", nullptr, kKillPrimary},
    {"Kill", "", "library: jedis", kKillPrimary},
    {"KillForGood", "", "library: go-redis", "{at: 15s, fault: kill, target: {node: 0}}"},
    {"KillReplica", "", "library: ioredis", "{at: 15s, for: 20s, fault: kill, target: {node: 3}}"},
    {"KillWithReadOnlyClients", "", "library: redis-py, reads: 100%", kKillPrimary},
    {"KillWithoutPersistence", "", "library: jedis, persistence: none", kKillPrimary},
    {"KillWithReadsFromReplicas", "replicas_per_shard: 2,", "library: jedis, read_from: replica",
     kKillPrimary},
    {"KillWithMinReplicas", "", "library: jedis, min_replicas_to_write: 1", kKillPrimary},
    {"KillOfACache", "", kCache, kKillPrimary},
    {"KillTwoOfTenPrimaries", "shards: 10,", "library: valkey-glide",
     "{at: 15s, for: 30s, fault: kill, target: {role: primary, count: 2}}"},
    {"KillOneShardTwice", "", "library: jedis",
     "{at: 15s, for: 15s, fault: kill, target: {shard: 0, role: primary}},"
     "{at: 50s, for: 15s, fault: kill, target: {shard: 0, role: primary}}"},
    {"HostLoss", "", "library: jedis", "{at: 15s, for: 30s, fault: host-loss, target: {node: 0}}"},
    {"ZoneLoss", "shards: 6, replicas_per_shard: 2, zones: [a, b, c],", "library: jedis",
     "{at: 15s, for: 40s, fault: host-loss, target: {zone: a}}"},
    {"Shutdown", "", "library: jedis", "{at: 15s, for: 2s, fault: shutdown, target: {node: 0}}"},
    {"QuickRestartWithAof", "", "library: jedis, persistence: aof-everysec",
     "{at: 15s, for: 1s, fault: kill, target: {node: 0}}"},
    {"PowerLossWithAof", "", "library: jedis, persistence: aof-everysec",
     "{at: 15s, for: 5s, fault: host-loss, target: {all: true}}"},
    {"ShortPause", "", "library: jedis", "{at: 15s, for: 2s, fault: pause, target: {node: 0}}"},
    {"LongPause", "", "library: jedis", "{at: 15s, for: 20s, fault: pause, target: {node: 0}}"},
    {"Stall", "", "library: valkey-glide",
     "{at: 15s, for: 20s, fault: stall, mode: data, target: {node: 0}}"},
    {"IsolatedPrimary", "", "library: jedis", kIsolatePrimary},
    {"IsolatedPrimaryWithFewWrites", "", "library: jedis, reads: 98%", kIsolatePrimary},
    {"IsolatedZone", "replicas_per_shard: 2, zones: [a, b, c],", "library: go-redis",
     "{at: 15s, for: 25s, fault: partition, target: {zone: a}}"},
    {"PacketLoss", "", "library: jedis",
     "{at: 15s, for: 30s, fault: loss, probability: 2%, target: {role: primary}}"},
    {"Delay", "", "library: jedis",
     "{at: 15s, for: 30s, fault: delay, latency: 100ms, target: {role: primary}}"},
    {"ResetConnections", "", "library: jedis",
     "{at: 15s, fault: reset-connection, target: {role: primary}}"},
    {"ClockJump", "", "library: jedis",
     "{at: 15s, fault: clock-skew, offset: 2s, target: {node: 0}}"},
    {"ManualFailover", "", "library: lettuce", "{at: 15s, action: failover, target: {node: 3}}"},
    {"RollingRestart", "", "library: jedis", kRollingRestart},
    {"RollingRestartOfACache", "", kCache, kRollingRestart},
    {"EmptyReplica", "", "library: jedis, persistence: none",
     "{at: 15s, action: restart, target: {node: 3}}"},
    {"AddShard", "", "library: jedis",
     "{at: 15s, action: add-node, replicas: 1}, {at: 25s, action: rebalance}"},
    {"RemoveShard", "shards: 4,", "library: jedis",
     "{at: 15s, action: remove-node, target: {shard: 3}}"},
};

class HealthyScenarios : public ::testing::TestWithParam<HealthyScenario> {};

TEST_P(HealthyScenarios, Pass) {
  const HealthyScenario& healthy = GetParam();
  std::string text = absl::StrCat("cluster: {", healthy.cluster,
                                  " config: {cluster-node-timeout: 5s}}\nduration: 120s\n",
                                  "timeline: [", healthy.timeline, "]\n");
  if (healthy.workload != nullptr)
    absl::StrAppend(&text, "workload: {rate: 30, ", healthy.workload, "}\n");
  for (const char* rules : {"gossamer", "valkey-9.1", "redis-7"}) {
    for (uint64_t seed = 1; seed <= 2; ++seed) {
      const RunReport run = RunText(absl::StrCat(text, "rules: ", rules), seed, 2);
      EXPECT_EQ(VerdictName(run.verdict), "pass")
          << rules << ", seed " << seed << ": " << absl::StrJoin(run.reasons, "; ");
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Version2, HealthyScenarios, ::testing::ValuesIn(kHealthyScenarios),
                         [](const auto& test) { return std::string(test.param.name); });

}  // namespace
}  // namespace gossamer::sim
