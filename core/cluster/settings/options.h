// Options: the cluster-* configuration of one member, with its defaults.
//
// The defaults stand here only. A host may change options at run time (ClusterNode::OnConfig),
// except where a field says "fixed". SOURCE: Valkey 9.2, config.c.
#ifndef GOSSAMER_CORE_CLUSTER_SETTINGS_OPTIONS_H_
#define GOSSAMER_CORE_CLUSTER_SETTINGS_OPTIONS_H_

#include <cstdint>
#include <string>

#include "core/base/time.h"

namespace gossamer {

enum class EndpointType : uint8_t { kIp, kHostname, kUnknown };

struct ClusterOptions {
  Duration node_timeout = Seconds(15);  // cluster-node-timeout; at least 1 ms
  Duration ping_interval = {};          // cluster-ping-interval; 0 = node_timeout / 2
  // cluster-election-delay: the unit D of election delays; 0 = as the rules say. DEVIATION: no
  // release can set it.
  Duration election_delay = {};
  // cluster-dead-node-timeout: the node timeout of a peer whose machine refuses connections; 0 = as
  // for all others. DEVIATION: no release has it.
  Duration dead_node_timeout = {};
  int64_t replica_validity_factor = 10;  // cluster-replica-validity-factor; 0 = no limit
  int64_t migration_barrier = 1;         // cluster-migration-barrier
  bool allow_replica_migration = true;
  bool require_full_coverage = true;
  bool replica_no_failover = false;
  bool allow_reads_when_down = false;
  bool allow_pubsubshard_when_down = true;
  uint64_t link_sendbuf_limit_bytes = 0;  // cluster-link-sendbuf-limit; 0 = off
  Duration blacklist_ttl = Seconds(60);
  Duration manual_failover_timeout = Seconds(5);
  int64_t gossip_percent = 10;  // cluster-message-gossip-perc, 1..100
  Duration repl_ping_replica_period = Seconds(10);

  // What this node announces. With an empty ip peers take the address of the socket.
  std::string announce_ip;
  std::string announce_hostname;
  std::string announce_human_nodename;
  std::string announce_client_ipv4;
  std::string announce_client_ipv6;
  std::string availability_zone;
  uint16_t announce_client_port = 0;
  uint16_t announce_client_tls_port = 0;
  uint16_t port = 6379;      // announced client TCP port
  uint16_t tls_port = 0;     // announced client TLS port
  uint16_t cport = 16379;    // announced bus port
  bool tls_cluster = false;  // fixed
  EndpointType preferred_endpoint_type = EndpointType::kIp;

  // How many nodes a member keeps in its table. Valkey has no such bound.
  uint32_t max_nodes = 16384;

  // cluster-data-check-timeout: how long a restarted primary waits to learn whether a replica has
  // newer data; 0 = it does not check. DEVIATION: no release has it.
  static constexpr Duration kNoDataCheckTimeout = Millis(INT32_MAX);
  Duration data_check_timeout = kNoDataCheckTimeout;
  bool awaits_replicas_endlessly() const { return data_check_timeout == kNoDataCheckTimeout; }
  // The limit for those waits that have one in any case.
  Duration data_check_patience() const {
    return awaits_replicas_endlessly() ? Seconds(15) : data_check_timeout;
  }

  // cluster-config-save-behavior best-effort: what waits for a save goes on when that fails.
  bool best_effort_saves = false;

  // cluster-replica-priority: of replicas with equal offsets, the lowest is elected first.
  uint32_t replica_priority = 0;
  // cluster-replica-no-failover if-empty: a replica without its primary's data starts no election.
  bool no_failover_if_empty = false;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_SETTINGS_OPTIONS_H_
