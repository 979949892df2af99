#include "sim/scenario/types/client_library.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/base/words.h"

namespace gossamer::sim {
namespace {

using OnClusterDown = ClientPolicy::OnClusterDown;
using OnRemovedNode = ClientPolicy::OnRemovedNode;
using RefreshFrom = ClientPolicy::RefreshFrom;
using RetryTarget = ClientPolicy::RetryTarget;

// More retries than any time limit leaves room for.
constexpr int64_t kUntilTimeout = 1'000'000;

// SOURCE: ioredis 5.11, built/cluster/index.js and the files beside it.
constexpr ClientPolicy Ioredis5() {
  ClientPolicy p;
  // ClusterOptions.js: maxRedirections, retryDelayOnFailover, retryDelayOnClusterDown and
  // slotsRefreshTimeout. It sets no commandTimeout and no slotsRefreshInterval.
  p.retries = p.max_redirections = 16;
  p.retry_delay = p.cluster_down_delay = Millis(100);
  p.refresh_timeout = Seconds(1);
  p.connect_timeout = Seconds(10);            // ../redis/RedisOptions.js: connectTimeout
  p.shared_retry_budget = true;               // index.js: handleError
  p.retry_after_refresh = true;               // DelayQueue.js: push
  p.retry_target = RetryTarget::kAnyPrimary;  // index.js: sendCommand
  p.on_removed_node = OnRemovedNode::kRetry;  // ConnectionPool.js: reset
  // index.js: handleCloseEvent on the pool's "drain", connect and readyCheck. ClusterOptions.js:
  // enableOfflineQueue, and clusterRetryStrategy, whose 100 ms grow by 2 ms with each attempt.
  p.queue_while_down = true;
  return p;
}

// SOURCE: redis-py 5.3, redis/cluster.py.
constexpr ClientPolicy RedisPy5() {
  ClientPolicy p;
  // RedisCluster.__init__: cluster_error_retry_attempts, reinitialize_steps, no socket_timeout.
  p.retries = 3;
  p.refresh_after_moved = 5;
  p.refresh_timeout = {};
  p.max_redirections = 16;  // RedisClusterRequestTTL
  // RedisCluster._execute_command.
  p.retry_delay = {};
  p.cluster_down_delay = Millis(250);
  p.retry_after_refresh = true;
  p.refresh_from = RefreshFrom::kInOrder;  // NodesManager.initialize
  return p;
}

// SOURCE: redis-py 8, redis/_defaults.py and redis/cluster.py of its development branch.
constexpr ClientPolicy RedisPy8() {
  ClientPolicy p = RedisPy5();
  // redis/_defaults.py: DEFAULT_SOCKET_TIMEOUT, DEFAULT_RETRY_COUNT, DEFAULT_RETRY_BASE and
  // DEFAULT_RETRY_CAP. The delays are random, and these are their means.
  p.timeout = Seconds(5);
  p.retries = 10;
  p.retry_delay = Millis(10);
  p.retry_delay_max = Seconds(1);
  p.refresh_pause = Seconds(1);  // redis/cluster.py: _TOPOLOGY_REFRESH_MIN_INTERVAL_SECONDS
  p.refresh_from = RefreshFrom::kRandom;  // redis/asyncio/cluster.py: NodesManager.initialize
  // The same file: max_connections of ClusterNode. MaxConnectionsError is not retried.
  p.pool_size = 100;
  p.wait_for_pool = false;
  return p;
}

// SOURCE: Lettuce 6, docs/advanced-usage/client-options.md and the classes below io.lettuce.core.
constexpr ClientPolicy Lettuce6() {
  ClientPolicy p;
  // The global timeout of redis.io/docs/latest/develop/clients/lettuce/produsage.
  p.give_up_after = p.refresh_timeout = Seconds(60);
  // client-options.md: socketOptions, autoReconnect, disconnectedBehavior, maxRedirects,
  // closeStaleConnections, validateClusterNodeMembership and dynamicRefreshSources.
  p.connect_timeout = Seconds(10);
  p.retries = kUntilTimeout;
  p.retry_target = RetryTarget::kSameNode;
  p.max_redirections = 5;
  p.on_removed_node = OnRemovedNode::kRetry;
  p.follow_unknown_addresses = false;
  p.map_source = ClientPolicy::MapSource::kClusterNodes;
  // resource.Delay.exponential.
  p.retry_delay = Millis(1);
  p.retry_delay_max = Seconds(30);
  p.on_cluster_down = OnClusterDown::kFail;  // cluster.ClusterCommand.complete
  p.reads_skip_disconnected = true;          // cluster.PooledClusterConnectionProvider
  p.refresh_from = RefreshFrom::kAll;  // cluster.topology.DefaultClusterTopologyRefresh.loadViews
  // cluster.ClusterTopologyRefreshOptions: no triggers, no periodic refresh, and
  // DEFAULT_REFRESH_TRIGGERS_RECONNECT_ATTEMPTS.
  p.refresh_after_moved = 0;
  p.refresh_on_errors = false;
  p.refresh_after_errors = 5;
  p.refresh_pause_limits_periodic = false;  // cluster.ClusterTopologyRefreshScheduler.run
  return p;
}

// SOURCE: Lettuce 7.0, ClusterTopologyRefreshOptions.java DEFAULT_ADAPTIVE_REFRESH_TRIGGERS and
// DEFAULT_ADAPTIVE_REFRESH_TIMEOUT.
constexpr ClientPolicy Lettuce7() {
  ClientPolicy p = Lettuce6();
  p.refresh_after_moved = 1;
  p.refresh_on_errors = true;
  p.refresh_pause = Seconds(5);
  return p;
}

// SOURCE: Lettuce 6, ClusterTopologyRefreshOptions.java enabled(), DEFAULT_REFRESH_PERIOD
// and DEFAULT_ADAPTIVE_REFRESH_TIMEOUT.
constexpr ClientPolicy Lettuce6WithRefresh() {
  ClientPolicy p = Lettuce7();
  p.refresh_pause = Seconds(30);
  p.refresh_every = Seconds(60);
  return p;
}

// SOURCE: Jedis 5, JedisCluster.java and the classes beside it.
constexpr ClientPolicy Jedis5() {
  ClientPolicy p;
  // JedisCluster: DEFAULT_TIMEOUT, DEFAULT_MAX_ATTEMPTS, and their product as the total limit.
  p.timeout = Seconds(2);
  p.refresh_timeout = {};
  p.retries = p.max_redirections = 4;
  p.give_up_after = Seconds(10);
  // executors.ClusterCommandExecutor: executeCommand and handleConnectionProblem.
  p.shared_retry_budget = true;
  p.on_cluster_down = OnClusterDown::kFail;
  p.refresh_after_errors = 2;
  p.retry_after_refresh = true;
  // Its getBackoffSleepMillis draws two delays, whose mean sum of 5.3 s these four have too.
  p.retry_delay = Millis(350);
  p.retry_delay_max = Millis(2800);
  p.refresh_from = RefreshFrom::kSeeds;  // JedisClusterInfoCache.renewClusterSlots
  // Commons Pool 2, GenericObjectPoolConfig: DEFAULT_MAX_TOTAL, and no limit on the wait.
  p.pool_size = 8;
  // JedisClusterInfoCache.discoverClusterSlots destroys the pool, which interrupts the threads that
  // wait for it. util.Pool.getResource then throws an exception that is not retried.
  p.on_removed_node = OnRemovedNode::kClosePool;
  return p;
}

// SOURCE: go-redis 9.17, osscluster.go.
constexpr ClientPolicy GoRedis9() {
  ClientPolicy p;
  // ClusterOptions.init: ReadTimeout, MaxRedirects, MinRetryBackoff and MaxRetryBackoff. The first
  // delay is the mean of what RetryBackoff in internal/internal.go draws.
  p.timeout = Seconds(3);
  p.refresh_timeout = {};
  p.retries = p.max_redirections = 3;
  p.retry_delay = p.cluster_down_delay = Millis(16);
  p.retry_delay_max = Millis(512);
  // ClusterClient.process.
  p.shared_retry_budget = true;
  p.refresh_on_errors = false;
  // clusterStateHolder: Get and LazyReload.
  p.refresh_every = Seconds(10);
  p.refresh_pause = Millis(200);
  // ClusterOptions.init: PoolSize is 5 for each core, here for 4. options.go: PoolTimeout is
  // ReadTimeout and one second. error.go: shouldRetry includes ErrPoolTimeout.
  p.pool_size = 20;
  p.pool_timeout = Seconds(4);
  // The same function: a connect that times out has context.DeadlineExceeded.
  p.retry_unreachable = false;
  return p;
}

// SOURCE: node-redis 5.12, cluster/index.js and the other files of @redis/client/dist/lib/.
constexpr ClientPolicy NodeRedis5() {
  ClientPolicy p;
  // cluster/index.js: _execute, with maxCommandRedirections.
  p.max_redirections = 16;
  p.on_cluster_down = OnClusterDown::kFail;
  p.refresh_on_errors = false;
  // client/socket.js: connectTimeout and defaultReconnectStrategy, with its mean jitter.
  p.connect_timeout = Seconds(5);
  p.retries = kUntilTimeout;
  p.retry_delay = Millis(150);
  p.retry_delay_max = Millis(2100);
  p.retry_target = RetryTarget::kSameNode;  // client/index.js: disableOfflineQueue
  // cluster/cluster-slots.js: rediscover and discover.
  p.refresh_from = RefreshFrom::kSeeds;
  p.refresh_timeout = {};
  p.on_removed_node = OnRemovedNode::kFail;
  return p;
}

// SOURCE: Valkey GLIDE 2, src/client/mod.rs and the other files of glide-core/.
constexpr ClientPolicy ValkeyGlide2() {
  ClientPolicy p;
  // src/client/mod.rs: DEFAULT_RESPONSE_TIMEOUT, DEFAULT_CONNECTION_TIMEOUT, DEFAULT_RETRIES and
  // DEFAULT_PERIODIC_TOPOLOGY_CHECKS_INTERVAL.
  p.give_up_after = Millis(250);
  p.connect_timeout = Seconds(2);
  p.retries = p.max_redirections = 3;
  p.refresh_every = Seconds(60);
  // redis-rs/redis/src/cluster_async/mod.rs: Request::poll and ConnectionCheck.
  p.shared_retry_budget = true;
  p.on_cluster_down = OnClusterDown::kRetry;
  p.retry_target = RetryTarget::kAnyConnected;
  p.moved_promotes_replica = true;  // the same file: update_upon_moved_error
  // Its trigger_refresh_connection_tasks reconnects with the delays of RetryStrategy::default in
  // redis-rs/redis/src/retry_strategies.rs. These are their means.
  p.retry_delay = Millis(200);
  p.retry_delay_max = Millis(3200);
  p.tcp_user_timeout = Seconds(5);  // redis-rs/redis/src/aio/tokio.rs: connect_tcp
  // Its calculate_topology_from_random_nodes waits for every node that it asks. With a paused node
  // release 2.5 had no new map after 200 s.
  p.refresh_from = RefreshFrom::kAll;
  p.refresh_timeout = {};
  p.cluster_down_delay = Millis(1280);  // redis-rs/redis/src/cluster_client.rs: RetryParams
  // redis-rs/redis/src/cluster_topology.rs: DEFAULT_SLOTS_REFRESH_WAIT_DURATION and half of
  // DEFAULT_SLOTS_REFRESH_MAX_JITTER_MILLI.
  p.refresh_pause = Millis(22'500);
  return p;
}

constexpr ClientLibrary kLibraries[] = {
    {"none",
     "a careful client: 1 s for each attempt, 3 retries, a refresh after each error",
     {.timeout = Seconds(1)}},
    {"ioredis", "the same as ioredis-5", Ioredis5()},
    {"ioredis-5", "ioredis 5: no timeout; 16 retries and redirections in all", Ioredis5()},
    {"redis-py", "the same as redis-py-5", RedisPy5()},
    {"redis-py-5", "redis-py 5: no timeout; 3 retries, each after a refresh", RedisPy5()},
    {"redis-py-8", "redis-py 8: 5 s for each attempt; 10 retries with growing delays", RedisPy8()},
    {"lettuce", "the same as lettuce-6", Lettuce6()},
    {"lettuce-6", "Lettuce 6: 60 s for a request; no refresh of the slot map", Lettuce6()},
    {"lettuce-refresh",
     "Lettuce 6 with periodic refresh and all adaptive triggers, at their defaults",
     Lettuce6WithRefresh()},
    {"lettuce-7", "Lettuce 7: 60 s for a request; adaptive refreshes, 5 s apart", Lettuce7()},
    {"jedis-5", "Jedis 5: 5 attempts of 2 s; no retry after CLUSTERDOWN", Jedis5()},
    {"go-redis-9", "go-redis 9: 4 attempts of 3 s; a refresh every 10 s and after MOVED",
     GoRedis9()},
    {"node-redis-5", "node-redis 5: no timeout; a refresh only after MOVED", NodeRedis5()},
    {"valkey-glide-2", "Valkey GLIDE 2: 250 ms for a request; a refresh every 60 s",
     ValkeyGlide2()},
    {"jedis", "the same as jedis-5", Jedis5()},
    {"go-redis", "the same as go-redis-9", GoRedis9()},
    {"node-redis", "the same as node-redis-5", NodeRedis5()},
    {"valkey-glide", "the same as valkey-glide-2", ValkeyGlide2()},
};

}  // namespace

std::span<const ClientLibrary> ClientLibraries() { return kLibraries; }

std::vector<std::string_view> LibraryWords() {
  std::vector<std::string_view> words;
  for (const ClientLibrary& library : kLibraries) words.push_back(library.word);
  return words;
}

const ClientLibrary& FindLibrary(std::string_view word) {
  const auto* const found =
      std::find_if(std::begin(kLibraries), std::end(kLibraries),
                   [word](const ClientLibrary& library) { return library.word == word; });
  GOSSAMER_CHECK(found != std::end(kLibraries));
  return *found;
}

std::string UnknownLibraryHelp() {
  return "one of: " + Joined(LibraryWords()) +
         "; for another library, set its timeout, retries and refresh_every in a workload";
}

}  // namespace gossamer::sim
