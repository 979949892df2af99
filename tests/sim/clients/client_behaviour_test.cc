// How clients learn addresses, and how each library's preset reacts to faults.
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "sim/clients/retry_policy.h"
#include "sim/model/world.h"
#include "sim/scenario/generate/scenario_text.h"
#include "sim/scenario/load/loader.h"
#include "sim/scenario/types/client_library.h"
#include "tests/sim/check/evidence/examined_world.h"

namespace gossamer::sim {
namespace {

// Nodes 0 to 2 are primaries, and 3 to 5 their replicas. Each shard gets 20 requests a second. By
// these rules the cluster is down for 0.5 to 1 s between a FAIL and the election.
struct ClientRun {
  std::string workload;
  std::string timeline;
  int seconds = 20;
  std::string cluster = "{config: {cluster-node-timeout: 1s}}";
};

std::optional<Scenario> LoadClientRun(const ClientRun& run, std::vector<Diagnostic>* diagnostics) {
  return LoadScenario("version: 1\nname: x\nrules: redis-7\ncluster: " + run.cluster +
                          "\nworkload: {clients: 2, rate: 60, persistence: all, " + run.workload +
                          "}\nduration: " + std::to_string(run.seconds) + "s\ntimeline: [" +
                          run.timeline + "]\n",
                      "x.yaml", diagnostics);
}

Scenario ScenarioOfClients(const ClientRun& run) {
  std::vector<Diagnostic> diagnostics;
  const std::optional<Scenario> scenario = LoadClientRun(run, &diagnostics);
  EXPECT_TRUE(scenario.has_value()) << Render(diagnostics);
  return scenario.value();
}

ClientResult ObserveScenario(const Scenario& scenario) {
  ExaminedWorld world(scenario, {}, {});
  return *world.Run().clients;
}

ClientResult Observe(const ClientRun& run) { return ObserveScenario(ScenarioOfClients(run)); }

uint64_t Errors(const ClientResult& seen, ClientError kind) {
  return seen.errors[static_cast<size_t>(kind)];
}

double LastErrorS(const ClientResult& seen) {
  return seen.error_times.empty() ? 0 : static_cast<double>(seen.error_times.back().to.us) / 1e6;
}

bool AllRecovered(const ClientResult& seen) {
  return seen.hanging == 0 && std::ranges::all_of(seen.at_end, [](const ClientAtEnd& client) {
           return client.failing_at == kNever;
         });
}

constexpr char kKillNode1[] = "{at: 5s, fault: kill, target: {node: 1}}";
constexpr char kPauseNode1[] = "{at: 5s, fault: pause, target: {node: 1}}";
constexpr char kMoveNode1[] = "{at: 5s, action: address-change, target: {node: 1}}";

TEST(ClientsOnSharedCores, ANodeThatResumesAnswersWhatHasWaited) {
  Scenario scenario = ScenarioOfClients(
      {"library: redis-py", "{at: 5s, for: 3s, fault: pause, target: {node: 1}}", 14});
  scenario.cpu.preset = "redis-7-debug";
  scenario.cpu.cores_per_machine = 2;
  scenario.cpu.nodes_per_machine = 6;
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    RunOptions options;
    options.seed = seed;
    const ClientResult seen = *ExaminedWorld(scenario, options, {}).Run().clients;
    EXPECT_EQ(seen.hanging, 0u) << seed;
    EXPECT_EQ(seen.out_of_reach, 0u) << seed;
    EXPECT_GT(seen.lost, 0u)
        << "as on real servers, it takes writes before it hears of its successor";
  }
}

TEST(ClientAddresses, WithoutARefreshAClientStaysWithTheOldAddress) {
  const ClientResult seen = Observe({"library: lettuce-6, give_up_after: 2s", kMoveNode1});
  // From 5 s to 18 s.
  EXPECT_NEAR(static_cast<double>(seen.failed()), 260, 50);
  EXPECT_EQ(seen.redirected, 0u);
  for (const ClientAtEnd& client : seen.at_end) {
    EXPECT_GT(client.failing_at, Instant{} + Seconds(17));
    EXPECT_NE(client.failing_at, kNever);
  }
}

TEST(ClientAddresses, ARefreshFindsTheNewAddress) {
  for (const std::string library : {"none", "ioredis-5", "redis-py-5", "jedis-5"}) {
    const ClientResult seen = Observe({"library: " + library, kMoveNode1});
    EXPECT_GT(seen.retried, 0u) << library;
    EXPECT_LT(LastErrorS(seen), 15) << library;
  }
}

// Both attempts of a request dial the silent address for 3 s.
TEST(ClientAddresses, AVacantAddressIsSilentUntilTheConnectTimeout) {
  const ClientResult seen = Observe(
      {"timeout: 0s, connect_timeout: 3s, retries: 1, refresh_on_errors: false", kMoveNode1});
  EXPECT_EQ(Errors(seen, ClientError::kConnection), seen.failed());
  EXPECT_GT(seen.failed(), 100u);
  EXPECT_NEAR(static_cast<double>(seen.longest_wait.us), 6.1e6, 0.3e6);
}

TEST(ClientAddresses, AHostNameFollowsItsNode) {
  const auto observe = [](const std::string& library) {
    Scenario scenario = ScenarioOfClients({"library: " + library, kMoveNode1});
    scenario.config["cluster-preferred-endpoint-type"] = "hostname";
    for (int64_t node = 0; node < 6; ++node) {
      NodeOverride& one = scenario.overrides.emplace_back();
      one.target.nodes = {node};
      one.config["cluster-announce-hostname"] = "node-" + std::to_string(node);
    }
    return ObserveScenario(scenario);
  };
  EXPECT_GT(Observe({"library: node-redis-5", kMoveNode1}).hanging, 200u);
  EXPECT_TRUE(AllRecovered(observe("node-redis-5")));
  // CLUSTER NODES gives IP addresses all the same.
  EXPECT_GT(observe("lettuce-6").hanging, 200u);
}

TEST(ClientAddresses, WhatNodesAnnounceToClientsReachesThem) {
  for (const std::string option :
       {"cluster-preferred-endpoint-type: hostname", "cluster-announce-client-port: 7000",
        "cluster-preferred-endpoint-type: unknown-endpoint"}) {
    const ClientResult seen =
        Observe({"library: none", "{at: 5s, action: failover, target: {node: 4}}", 10,
                 "{config: {cluster-node-timeout: 1s, " + option + "}}"});
    EXPECT_GT(seen.requests, 500u) << option;
    // A MOVED without a host helps only once the node that is asked for a map knows of the
    // failover.
    EXPECT_LT(LastErrorS(seen), 5.1) << option;
    EXPECT_LE(seen.failed(), 1u) << option;
  }
}

// Node 1 moves to 10.1.0.2, and node 0 to 10.1.0.1, where node 1 was.
TEST(ClientAddresses, AnAddressThatAnotherNodeTakesReachesThatNode) {
  std::string nodes;
  for (const char* line : {"a 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-5460",
                           "b 10.1.0.1:6379@16379 master - 0 0 2 connected 5461-10922",
                           "c 10.0.0.3:6379@16379 master - 0 0 3 connected 10923-16383"}) {
    nodes += std::string(39, line[0]) + line + "\\n";
  }
  const ClientResult seen = Observe(
      {"refresh_on_errors: false, refresh_after_moved: 0",
       std::string(kMoveNode1) + ", {at: 10s, action: restart, target: {node: 0}, address: reused}",
       20, "{start: {nodes_conf: \"" + nodes + "\"}}"});
  // Node 0 redirects the requests for node 1, from 12 s on.
  EXPECT_NEAR(static_cast<double>(seen.redirected), 170, 50);
}

// Every node of the client's map and of its seeds has moved, while the cluster works.
TEST(ClientAddresses, ARefreshAsksOnlyAddressesThatTheClientKnows) {
  std::string timeline = "{at: 1s, fault: kill, for: 100ms, target: {node: 1}}";
  for (int node = 0; node < 6; ++node) {
    timeline += ", {at: " + std::to_string(5 + 3 * node) +
                "s, action: address-change, target: {node: " + std::to_string(node) + "}}";
  }
  // The kill uses up the only refresh before 30 s.
  const ClientResult seen = Observe({"refresh_pause: 30s", timeline, 60});
  EXPECT_GT(LastErrorS(seen), 59);
  EXPECT_NEAR(static_cast<double>(seen.hanging), 180, 10);
}

TEST(ClientAddresses, LettuceRejectsARedirectionToAnUnknownAddress) {
  const std::string timeline =
      "{at: 3s, action: address-change, target: {node: 4}}, "
      "{at: 10s, action: failover, target: {node: 4}}";
  const ClientResult seen = Observe({"library: lettuce-6", timeline});
  EXPECT_NEAR(static_cast<double>(Errors(seen, ClientError::kRedirections)), 200, 50);
  EXPECT_EQ(Observe({"library: lettuce-6, follow_unknown_addresses: true", timeline}).failed(), 0u);
  // The refresh waits 10 s for the old address.
  const ClientResult refreshed = Observe({"library: lettuce-7", timeline, 25});
  EXPECT_NEAR(LastErrorS(refreshed), 20, 1);
  EXPECT_TRUE(AllRecovered(refreshed));
}

TEST(ClientPresets, SomeLibrariesDoNotRetryAfterClusterDown) {
  for (const std::string library : {"lettuce-6", "lettuce-7", "jedis-5", "node-redis-5"}) {
    const ClientResult seen = Observe({"library: " + library, kKillNode1});
    // The two other shards get 40 requests a second.
    EXPECT_GE(Errors(seen, ClientError::kClusterDown), 15u) << library;
  }
  EXPECT_EQ(Observe({"library: lettuce-6, cluster_down_delay: 100ms", kKillNode1}).failed(), 0u);
}

TEST(ClientPresets, ANewMapEndsTheRequestsToAPausedNode) {
  const ClientResult seen = Observe({"library: ioredis-5", kPauseNode1});
  EXPECT_EQ(seen.failed(), 0u);
  EXPECT_EQ(seen.hanging, 0u);
  EXPECT_GT(Observe({"library: ioredis-5, on_removed_node: wait", kPauseNode1}).hanging, 20u);
  const ClientResult failed = Observe({"library: ioredis-5, on_removed_node: fail", kPauseNode1});
  EXPECT_GT(Errors(failed, ClientError::kConnection), 20u);
}

// A refusal and a MOVED from another primary alternate, so 16 attempts last for 0.8 s.
TEST(ClientPresets, IoredisHasOneBudgetAndRetriesAtAnyPrimary) {
  const ClientResult seen = Observe({"library: ioredis-5", kKillNode1});
  EXPECT_GT(seen.redirected, 20u);
  EXPECT_GT(seen.failed(), 10u);
  EXPECT_LT(Observe({"library: ioredis-5, shared_retry_budget: false", kKillNode1}).failed(),
            seen.failed());
  const ClientPolicy& policy = FindLibrary("ioredis-5").policy;
  EXPECT_TRUE(MayRetry(policy, 8, 8));
  EXPECT_FALSE(MayRetry(policy, 9, 8));
  EXPECT_TRUE(MayRedirect(policy, 8, 8));
  EXPECT_FALSE(MayRedirect(policy, 8, 9));
}

// The reconnect attempt after 8.2 s is the first that is 5 s later than the first refresh. The
// requests that are queued by then stay with the dead node until their 60 s are over.
TEST(ClientPresets, Lettuce7RecoversAndLettuce6DoesNot) {
  const ClientResult seen = Observe({"library: lettuce-7", kKillNode1, 100});
  EXPECT_NEAR(LastErrorS(seen), 5 + 8.2 + 60, 1);
  const std::string slower = "library: lettuce-7, refresh_pause: 30s";
  EXPECT_NEAR(LastErrorS(Observe({slower, kKillNode1, 100})), 5 + 32.8 + 60, 1);
  EXPECT_TRUE(AllRecovered(seen));
  EXPECT_GT(Observe({"library: lettuce-6", kKillNode1, 100}).hanging, 1000u);
}

TEST(ClientPresets, LettucesPeriodicRefreshIsNotRateLimited) {
  const std::string workload = "library: lettuce-refresh, refresh_every: 2s, give_up_after: 1s";
  EXPECT_LT(LastErrorS(Observe({workload, kKillNode1})), 12);
  EXPECT_GT(LastErrorS(Observe({workload + ", refresh_pause_limits_periodic: true", kKillNode1})),
            19);
}

TEST(ClientPresets, LettuceReadsFromAnotherNodeWhenAReplicaDies) {
  const std::string timeline = "{at: 5s, fault: kill, target: {node: 4}}";
  EXPECT_TRUE(AllRecovered(Observe({"library: lettuce-6, read_from: any", timeline})));
  EXPECT_GT(Observe({"library: node-redis-5, read_from: any", timeline}).hanging, 50u);
}

TEST(ClientPresets, RedisPy8HasATimeoutAndRedisPy5HasNone) {
  EXPECT_TRUE(AllRecovered(Observe({"library: redis-py-8", kPauseNode1})));
  // Only those that were sent before the failover.
  const ClientResult seen = Observe({"library: redis-py-5", kPauseNode1});
  EXPECT_NEAR(static_cast<double>(seen.hanging), 45, 25);
  // Its refresh asks node 0 first, and waits for it.
  const ClientResult stuck =
      Observe({"library: redis-py-5", "{at: 5s, fault: pause, target: {node: 0}}"});
  EXPECT_GT(stuck.hanging, 250u);
}

TEST(ClientPresets, NodeRedisQueuesRequestsUntilTheNodeIsBack) {
  EXPECT_NEAR(static_cast<double>(Observe({"library: node-redis-5", kKillNode1}).hanging), 280, 50);
  EXPECT_TRUE(AllRecovered(
      Observe({"library: node-redis-5", "{at: 5s, for: 6s, fault: kill, target: {node: 1}}"})));
  // Each failed reconnect is a retry.
  EXPECT_GT(Observe({"library: node-redis-5, retries: 2", kKillNode1}).failed(), 200u);
}

TEST(ClientPresets, GoRedisAndGlideRecoverFromAKill) {
  const ClientResult go = Observe({"library: go-redis-9", kKillNode1});
  EXPECT_TRUE(AllRecovered(go));
  EXPECT_EQ(go.redirected, 0u);
  const ClientResult glide = Observe({"library: valkey-glide-2", kKillNode1});
  EXPECT_LT(LastErrorS(glide), 9);
  EXPECT_TRUE(AllRecovered(glide));
}

TEST(ClientPresets, GlidesRefreshWaitsForAPausedNode) {
  EXPECT_GT(LastErrorS(Observe({"library: valkey-glide-2", kPauseNode1, 80})), 79);
  EXPECT_TRUE(
      AllRecovered(Observe({"library: valkey-glide-2, refresh_timeout: 1s", kPauseNode1, 80})));
}

// The replica takes over after 2 s. GLIDE's reconnects come 3 and 6.2 s after the kill, and it
// makes no second refresh within 22 s.
TEST(ClientPresets, GlideLearnsOfAFailoverBeforeItReconnectsToABlankNode) {
  const std::string blank = "{at: 5s, for: 4s, fault: kill, with_disk: false, target: {node: 1}}";
  const std::string glide = "library: valkey-glide-2, refresh_every: 0s";
  const ClientResult seen = Observe({glide, blank});
  EXPECT_LT(LastErrorS(seen), 8.5);
  EXPECT_TRUE(AllRecovered(seen));
  // The slots that no MOVED has named stay with the blank node.
  EXPECT_GT(LastErrorS(Observe({glide + ", moved_promotes_replica: false", blank})), 19);
}

// The blank node answers CLUSTERDOWN, which triggers no refresh.
TEST(ClientPresets, GlideStaysWithABlankNodeThatReturnsBeforeTheFailover) {
  const ClientResult seen =
      Observe({"library: valkey-glide-2, refresh_every: 0s",
               "{at: 5s, for: 100ms, fault: kill, with_disk: false, target: {node: 1}}"});
  EXPECT_GT(LastErrorS(seen), 19);
}

// After 4 s, the next reconnect is that of 6.2 s.
TEST(ClientPresets, GlideSendsNothingToANodeUntilItHasReconnected) {
  const ClientResult seen =
      Observe({"library: valkey-glide-2", "{at: 5s, for: 4s, fault: kill, target: {node: 1}}", 20,
               "{config: {cluster-node-timeout: 15s}}"});
  EXPECT_NEAR(LastErrorS(seen), 5 + 6.2 + 0.25, 0.5);
}

TEST(ClientPresets, GlideGivesUpTheConnectionToALostHost) {
  const std::string loss = "{at: 5s, fault: host-loss, target: {node: 1}}";
  const std::string glide = "library: valkey-glide-2, refresh_every: 0s";
  EXPECT_NEAR(LastErrorS(Observe({glide, loss})), 5 + 5 + 0.25, 0.5);
  EXPECT_GT(LastErrorS(Observe({glide + ", tcp_user_timeout: 0s", loss})), 19);
}

TEST(ClientPresets, GoRedisDoesNotRetryAfterALostHost) {
  const std::string loss = "{at: 5s, fault: host-loss, target: {node: 1}}";
  const uint64_t failed = Observe({"library: go-redis-9", loss, 30}).failed();
  EXPECT_GT(failed, 20u);
  EXPECT_LT(Observe({"library: go-redis-9, retry_unreachable: true", loss, 30}).failed() * 2,
            failed);
}

constexpr char kKillAll[] = "{at: 5s, for: 5s, fault: kill, target: {all: true}}";

// Restarted primaries answer CLUSTERDOWN for 2 s, which is longer than the retries last.
TEST(ClientPresets, IoredisQueuesRequestsUntilTheClusterIsUp) {
  const ClientResult seen = Observe({"library: ioredis-5", kKillAll});
  EXPECT_EQ(seen.failed(), 0u);
  EXPECT_TRUE(AllRecovered(seen));
  EXPECT_NEAR(static_cast<double>(seen.requests), 20 * 60, 5);
  EXPECT_EQ(seen.lost, 0u);
  EXPECT_GT(Observe({"library: ioredis-5, queue_while_down: false", kKillAll}).failed(), 250u);
}

TEST(ClientPresets, AQueuedRequestStillTimesOut) {
  const ClientResult seen = Observe({"library: ioredis-5, give_up_after: 1s", kKillAll});
  // From 5 s to 11 s.
  EXPECT_NEAR(static_cast<double>(seen.failed()), 6 * 60, 30);
  EXPECT_TRUE(AllRecovered(seen));
}

TEST(ClientPresets, IoredisQueuesForeverIfAllSeedsHaveMoved) {
  const ClientResult seen = Observe(
      {"library: ioredis-5", "{at: 5s, for: 5s, fault: kill, address: new, target: {all: true}}"});
  EXPECT_EQ(seen.failed(), 0u);
  EXPECT_NEAR(static_cast<double>(seen.hanging), 14 * 60, 5);
}

TEST(ClientPresets, JedisFailsTheRequestsThatWaitForThePoolOfARemovedNode) {
  const auto failures = [](const std::string& keys) {
    const ClientResult seen = Observe({"library: jedis-5" + keys, kPauseNode1, 30});
    EXPECT_TRUE(AllRecovered(seen)) << keys;
    return Errors(seen, ClientError::kConnection);
  };
  EXPECT_GT(failures(""), 40u);
  EXPECT_EQ(failures(", pool_size: 0"), 0u);
  EXPECT_EQ(failures(", on_removed_node: wait"), 0u);
}

// Node 1 gets 60 requests during its pause, and each client has 4 connections to it.
TEST(ClientPools, ARequestWaitsForAConnectionOrFails) {
  const auto observe = [](const std::string& keys) {
    return Observe({"timeout: 0s, retries: 0, pool_size: 4" + keys,
                    "{at: 5s, for: 3s, fault: pause, target: {node: 1}}", 12,
                    "{config: {cluster-node-timeout: 15s}}"});
  };
  const ClientResult waited = observe("");
  EXPECT_EQ(waited.failed(), 0u);
  EXPECT_TRUE(AllRecovered(waited));
  const ClientResult refused = observe(", wait_for_pool: false");
  EXPECT_NEAR(static_cast<double>(Errors(refused, ClientError::kConnection)), 60 - 8, 15);
  EXPECT_TRUE(AllRecovered(refused));
  // The requests of the last second get a connection in time.
  const ClientResult timed = observe(", pool_timeout: 1s");
  EXPECT_NEAR(static_cast<double>(Errors(timed, ClientError::kTimeout)), 40 - 8, 15);
  EXPECT_TRUE(AllRecovered(timed));
}

TEST(ClientPresets, NamesWithoutAVersionKeepTheirs) {
  EXPECT_EQ(FindLibrary("ioredis").policy, FindLibrary("ioredis-5").policy);
  EXPECT_EQ(FindLibrary("redis-py").policy, FindLibrary("redis-py-5").policy);
  EXPECT_EQ(FindLibrary("lettuce").policy, FindLibrary("lettuce-6").policy);
}

TEST(ClientPresets, EveryPolicyCanBeWrittenAsKeys) {
  for (const ClientLibrary& library : ClientLibraries()) {
    Scenario scenario = ScenarioOfClients({"library: none", kKillNode1});
    scenario.workload.value().policy = library.policy;
    std::vector<Diagnostic> diagnostics;
    const std::optional<Scenario> loaded = LoadScenario(ScenarioText(scenario), "", &diagnostics);
    ASSERT_TRUE(loaded.has_value()) << Render(diagnostics);
    EXPECT_EQ(loaded.value().workload, scenario.workload) << library.word;
  }
}

TEST(ClientPresets, ADelayWithoutRetriesIsAnError) {
  std::vector<Diagnostic> diagnostics;
  EXPECT_FALSE(
      LoadClientRun({"on_cluster_down: fail, cluster_down_delay: 1s", kKillNode1}, &diagnostics));
  EXPECT_NE(Render(diagnostics).find("has no effect"), std::string::npos);
}

}  // namespace
}  // namespace gossamer::sim
