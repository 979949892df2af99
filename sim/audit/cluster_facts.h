// ClusterFacts is what is known about an existing cluster: the input of an audit.
//
// Thread safety: values.
#ifndef GOSSAMER_SIM_AUDIT_CLUSTER_FACTS_H_
#define GOSSAMER_SIM_AUDIT_CLUSTER_FACTS_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

struct ClusterFacts {
  std::string source;  // "10.0.0.1:6379", or the name of a file
  std::string server;  // "Valkey 9.1.2"; empty if unknown
  // The cluster without a timeline or a workload, as the loader returns it: `layout` with the zone
  // of each node, `zones`, `hosts`, `rules`, `config`, `overrides` by node index, `replication` and
  // `data`. Zones and hosts are empty unless every node has one.
  Scenario scenario;
  // The indexes of the nodes that are known to have neither RDB snapshots nor an append-only file,
  // in ascending order.
  std::vector<int64_t> without_persistence;
  // The same for nodes that have RDB snapshots but no append-only file.
  std::vector<int64_t> snapshots_only;
  // The directives of synchronous replication if all shards use it, and otherwise nothing.
  std::map<std::string, std::string> sync_directives;
  // What could not be read and what was used instead, one sentence each.
  std::vector<std::string> assumptions;
  // What a valkey-cli command needs to reach the nodes, such as "--tls --user ops". It never
  // contains a password.
  std::string cli_options;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_AUDIT_CLUSTER_FACTS_H_
