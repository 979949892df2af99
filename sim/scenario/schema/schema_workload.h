// These are the keys of the section `workload`: a part of the schema table, which alone reads them.
//
// SOURCE: tools/manual/simulator/scenarios.md. Thread safety: constants.
#ifndef GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_WORKLOAD_H_
#define GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_WORKLOAD_H_

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/client_library.h"

namespace gossamer::sim {

inline constexpr int64_t kSecondUs = 1'000'000;

// The words stand in the order of WorkloadSpec's enums.
inline std::vector<std::string_view> ReadFromWords() { return {"primary", "replica", "any"}; }
inline std::vector<std::string_view> PersistenceWords() {
  return {"dumps", "none", "all", "aof-always", "aof-everysec", "aof-no"};
}

// These are in the order of ClientPolicy's enums.
inline std::vector<std::string_view> OnClusterDownWords() { return {"refresh", "retry", "fail"}; }
inline std::vector<std::string_view> RetryTargetWords() {
  return {"owner", "any-primary", "same-node", "any-connected"};
}
inline std::vector<std::string_view> OnRemovedNodeWords() {
  return {"wait", "retry", "fail", "close-pool"};
}
inline std::vector<std::string_view> MapSourceWords() { return {"cluster-slots", "cluster-nodes"}; }
inline std::vector<std::string_view> RefreshFromWords() {
  return {"random", "in-order", "seeds", "all"};
}

inline std::vector<std::string_view> CommandFamilyWords() {
  return {"strings", "lists",        "hashes",  "sets",     "sorted-sets", "streams",       "keys",
          "expiry",  "transactions", "scripts", "blocking", "wait",        "replica-reads", "scan"};
}

inline constexpr KeyInfo kMixedKeys[] = {
    {.key = "clients",
     .type = ValueType::kInteger,
     .about = "clients, each with one pipeline in flight",
     .default_text = "3",
     .min = 1,
     .max = 100},
    {.key = "rate",
     .type = ValueType::kInteger,
     .about = "pipelines per second, for all clients together; fewer while they wait for replies",
     .default_text = "100",
     .min = 1,
     .max = 10'000},
    {.key = "tags",
     .type = ValueType::kInteger,
     .about = "hash tags, each with eight keys; tag i is in slot 5500 i mod 16384",
     .default_text = "3",
     .min = 1,
     .max = MixedSpec::kMaxTags},
    {.key = "commands",
     .type = ValueType::kNames,
     .about = "command families that the mixed clients use; all by default",
     .words = CommandFamilyWords},
    {.key = "databases",
     .type = ValueType::kInteger,
     .about = "with --binary: the keys of tag i are in database i + 1 modulo this number",
     .default_text = "1",
     .min = 1,
     .max = 16},
    {.key = "subscribers",
     .type = ValueType::kInteger,
     .about = "with --binary: connections that subscribe to a channel, a pattern or a shard "
              "channel, to which one more client publishes",
     .default_text = "0",
     .max = 100},
    {.key = "consumers",
     .type = ValueType::kInteger,
     .about = "with --binary: further clients that block for seconds, or without a timeout",
     .default_text = "0",
     .max = 20},
    {.key = "functions",
     .type = ValueType::kBoolean,
     .about = "with --binary: the clients load a function library, and call it instead of scripts",
     .default_text = "false"},
};

inline constexpr KeyInfo kWorkloadKeys[] = {
    {.key = "library",
     .type = ValueType::kWord,
     .about = "client library whose defaults apply to the keys that are not set here",
     .default_text = "none",
     .words = LibraryWords},
    {.key = "clients",
     .type = ValueType::kInteger,
     .about =
         "application processes, each with its own slot map; 0: only the nodes' settings apply",
     .default_text = "10",
     .min = 0,
     .max = 10'000},
    {.key = "rate",
     .type = ValueType::kInteger,
     .about = "requests per second, for all clients together",
     .default_text = "1000",
     .min = 1,
     .max = 1'000'000},
    {.key = "keys",
     .type = ValueType::kInteger,
     .about = "number of distinct keys, accessed uniformly",
     .default_text = "10000",
     .min = 1,
     .max = 10'000'000},
    {.key = "reads",
     .type = ValueType::kShare,
     .about = "share of the requests that read (GET); the others write (SET)",
     .default_text = "80%"},
    {.key = "value_size",
     .type = ValueType::kInteger,
     .about = "value size in bytes",
     .default_text = "64",
     .min = 16,
     .max = 65'536},
    {.key = "timeout",
     .type = ValueType::kDuration,
     .about = "timeout of each attempt; 0s: until the kernel drops the connection, after 924 s",
     .max = 3600 * kSecondUs},
    {.key = "give_up_after",
     .type = ValueType::kDuration,
     .about = "timeout of a request, including all retries; 0s: no limit",
     .max = 3600 * kSecondUs},
    {.key = "retries",
     .type = ValueType::kInteger,
     .about = "retries after a lost connection, a timeout or CLUSTERDOWN",
     .max = 1'000'000},
    {.key = "retry_delay",
     .type = ValueType::kDuration,
     .about = "delay before a retry after a lost connection",
     .max = 3600 * kSecondUs},
    {.key = "retry_delay_max",
     .type = ValueType::kDuration,
     .about = "the retry delay doubles up to this limit; 0s: constant delay",
     .max = 3600 * kSecondUs},
    {.key = "cluster_down_delay",
     .type = ValueType::kDuration,
     .about = "delay before a retry after CLUSTERDOWN or TRYAGAIN",
     .max = 3600 * kSecondUs},
    {.key = "max_redirections",
     .type = ValueType::kInteger,
     .about = "maximum number of MOVED and ASK redirections per request",
     .max = 1'000'000},
    {.key = "refresh_after_moved",
     .type = ValueType::kInteger,
     .about = "refresh the slot map after this many MOVED replies; 0: never",
     .max = 1'000'000},
    {.key = "refresh_on_errors",
     .type = ValueType::kBoolean,
     .about = "refresh the slot map after a lost connection or CLUSTERDOWN"},
    {.key = "refresh_every",
     .type = ValueType::kDuration,
     .about = "interval of periodic slot map refreshes; 0s: none",
     .max = 24 * 3600 * kSecondUs},
    {.key = "refresh_pause",
     .type = ValueType::kDuration,
     .about = "minimum time between two refreshes",
     .max = 24 * 3600 * kSecondUs},
    {.key = "refresh_pause_limits_periodic",
     .type = ValueType::kBoolean,
     .about = "refresh_pause also holds back the refreshes of refresh_every"},
    {.key = "refresh_after_errors",
     .type = ValueType::kInteger,
     .about = "number of connection errors or timeouts of one request, or of failed reconnects, "
              "that triggers refresh_on_errors",
     .min = 1,
     .max = 1'000'000},
    {.key = "refresh_timeout",
     .type = ValueType::kDuration,
     .about = "how long a refresh waits for one node; 0s: same as timeout",
     .max = 3600 * kSecondUs},
    {.key = "refresh_from",
     .type = ValueType::kWord,
     .about = "which nodes a refresh asks for the slot map",
     .words = RefreshFromWords},
    {.key = "map_source",
     .type = ValueType::kWord,
     .about = "the command that fetches the slot map",
     .words = MapSourceWords},
    {.key = "connect_timeout",
     .type = ValueType::kDuration,
     .about = "connect timeout; 0s: same as timeout, or 131 s without one",
     .max = 3600 * kSecondUs},
    {.key = "on_cluster_down",
     .type = ValueType::kWord,
     .about = "reaction to CLUSTERDOWN, TRYAGAIN and LOADING",
     .words = OnClusterDownWords},
    {.key = "on_removed_node",
     .type = ValueType::kWord,
     .about = "what happens to requests that wait for an address which a new slot map lacks",
     .words = OnRemovedNodeWords},
    {.key = "retry_target",
     .type = ValueType::kWord,
     .about = "where a request goes after an error",
     .words = RetryTargetWords},
    {.key = "retry_after_refresh",
     .type = ValueType::kBoolean,
     .about = "the refresh after an error begins when the retry delay is over, and the retry waits "
              "for it"},
    {.key = "shared_retry_budget",
     .type = ValueType::kBoolean,
     .about = "redirections and retries are counted together"},
    {.key = "follow_unknown_addresses",
     .type = ValueType::kBoolean,
     .about =
         "MOVED and ASK may name an address that the slot map lacks; otherwise the request fails"},
    {.key = "reads_skip_disconnected",
     .type = ValueType::kBoolean,
     .about = "with read_from and retry_target: same-node, a read avoids a disconnected node if it "
              "has another choice"},
    {.key = "tcp_user_timeout",
     .type = ValueType::kDuration,
     .about = "the kernel drops a connection whose data stay unacknowledged for this long, as with "
              "TCP_USER_TIMEOUT; 0s: after 924 s",
     .max = 3600 * kSecondUs},
    {.key = "pool_size",
     .type = ValueType::kInteger,
     .about = "connections of one client to one node, each with one request at a time; 0: no limit",
     .max = 1'000'000},
    {.key = "pool_timeout",
     .type = ValueType::kDuration,
     .about = "how long an attempt waits for a connection of the pool before it counts as a "
              "timeout; 0s: no limit",
     .max = 3600 * kSecondUs},
    {.key = "wait_for_pool",
     .type = ValueType::kBoolean,
     .about = "a request waits if all pool_size connections are in use; otherwise it fails"},
    {.key = "moved_promotes_replica",
     .type = ValueType::kBoolean,
     .about =
         "a MOVED that names a replica of the slot's shard changes the primary of all slots of "
         "that shard"},
    {.key = "queue_while_down",
     .type = ValueType::kBoolean,
     .about = "a client that has lost its connections to all nodes queues requests until a seed "
              "node gives it a slot map and the cluster is up"},
    {.key = "retry_unreachable",
     .type = ValueType::kBoolean,
     .about = "a request is retried after a timeout with a machine that does not answer connects; "
              "otherwise it fails"},
    {.key = "read_from",
     .type = ValueType::kWord,
     .about = "which nodes serve reads",
     .default_text = "primary",
     .words = ReadFromWords},
    {.key = "wait",
     .type = ValueType::kInteger,
     .about = "number of replicas to WAIT for after each write; 0: no WAIT",
     .default_text = "0",
     .max = 1000},
    {.key = "wait_timeout",
     .type = ValueType::kDuration,
     .about = "timeout of WAIT",
     .default_text = "100ms",
     .min = 1000,
     .max = 3600 * kSecondUs},
    {.key = "beside",
     .type = ValueType::kSection,
     .about = "clients run on the machines of these nodes, by their roles at the start, and share "
              "their links; without it they reach every machine",
     .child = Section::kTarget},
    {.key = "persistence",
     .type = ValueType::kWord,
     .about = "which data a node has after a restart",
     .default_text = "dumps",
     .words = PersistenceWords},
    {.key = "min_replicas_to_write",
     .type = ValueType::kInteger,
     .about = "min-replicas-to-write of all nodes",
     .default_text = "0",
     .max = 1000},
    {.key = "min_replicas_max_lag",
     .type = ValueType::kDuration,
     .about = "min-replicas-max-lag of all nodes",
     .default_text = "10s",
     .min = kSecondUs,
     .max = 3600 * kSecondUs},
    {.key = "server",
     .type = ValueType::kDirectives,
     .about = "directives of all nodes, as in valkey.conf: {repl-backlog-size: 1mb}"},
    {.key = "socket_buffer",
     .type = ValueType::kInteger,
     .about = "socket buffer size of client and replica connections, in each direction",
     .default_text = "4194304",
     .min = 64,
     .max = 1'073'741'824},
    {.key = "mixed",
     .type = ValueType::kSection,
     .about = "additional clients that use all data types, on separate keys",
     .child = Section::kMixed},
    {.key = "initial_keys",
     .type = ValueType::kBoolean,
     .about = "every shard gets keys at the start, so that erased data is noticed under any "
              "clients; by default true in version 2, and false in version 1"},
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_WORKLOAD_H_
