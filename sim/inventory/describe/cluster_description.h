// DescribeCluster() combines all that is known about an existing cluster into the input of
// WriteNewScenario(), and lists what had to be assumed.
//
// SOURCE: tools/manual/simulator/input.md. Thread safety: a pure function. Errors and
// assumptions name the options of gossamer-sim.
#ifndef GOSSAMER_SIM_INVENTORY_DESCRIBE_CLUSTER_DESCRIPTION_H_
#define GOSSAMER_SIM_INVENTORY_DESCRIBE_CLUSTER_DESCRIPTION_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/inventory/describe/kubernetes_list.h"
#include "sim/inventory/describe/new_scenario.h"
#include "sim/inventory/describe/node_report.h"
#include "sim/scenario/layout/zones.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {

struct ClusterSources {
  std::string name;   // of the file or the node that `nodes` is from
  std::string nodes;  // a reply of CLUSTER NODES, or a nodes.conf

  // The keys are node IDs. A file has reports only of the nodes whose own output it contains.
  std::map<std::string, NodeReport> reports;
  ServerFields shard_zones;
  // The IP address that another node has for the node flagged `myself`; empty if unknown.
  std::string own_ip;

  std::optional<KubernetesList> kubernetes;

  // These come from the command line and replace what the cluster reports.
  std::vector<ZoneMembers> zones;
  std::vector<ZoneMembers> hosts;
  std::optional<std::string> rules;
  std::map<std::string, std::string> config;
  std::optional<uint64_t> shard_bytes;
  std::optional<uint64_t> write_bytes_per_s;
  std::optional<bool> persistence;

  // The rule set of a cluster whose version is unknown. If it is empty, the rules stay unset.
  std::string default_rules;

  // The input is saved output, and `nodes` is empty if that has no node list.
  bool saved = false;
  // Saved output that does not show which node it is from.
  std::vector<NodeReport> anonymous_reports = {};
  // The `health` of CLUSTER SHARDS by node ID: online, loading or fail.
  ServerFields shard_health = {};
  // False for output that leaves failed nodes out, as CLUSTER SLOTS and `--cluster check` do.
  bool lists_failed_nodes = true;
  // The errors in saved output that `nodes` cannot express, verbatim and each once, such as
  // "[ERR] Nodes don't agree about configuration!" or "CLUSTERDOWN The cluster is down".
  std::vector<std::string> reported_errors = {};
  // Node IDs that the input lacks or abbreviates. They are never shown.
  std::set<std::string> placeholder_ids = {};
  // What the input does not show, as noun phrases such as "the views of 1900 of 2000 nodes".
  std::vector<std::string> unread = {};
  // False for a managed service, whose nodes can share the address of a load balancer.
  bool addresses_are_hosts = true;
  // The saved node list shows that it was cut short, filtered or edited, so it may lack nodes.
  bool excerpt = false;
  // Why such a list cannot be the layout of a scenario, with its place; else empty.
  std::string damage = {};
  // The ACL rules that the user lacks to compare the nodes' contents, such as "+acl|list".
  std::set<std::string> missing_permissions = {};
  bool used_password = false;
  bool restricted_user = false;  // the user who has read the cluster may not change it
};

struct ClusterDescription {
  NewScenario scenario;                      // without a name and without a loss
  std::string server;                        // "Valkey 9.1.2"; empty if unknown
  std::vector<int64_t> without_persistence;  // node indexes, ascending
  std::vector<int64_t> snapshots_only;       // those with persistence but no append-only file
  std::map<std::string, std::string> sync_directives;  // if all shards use sync-replication
  std::vector<std::string> assumptions;                // printable sentences
};

Parsed<ClusterDescription> DescribeCluster(const ClusterSources& sources);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_INVENTORY_DESCRIBE_CLUSTER_DESCRIPTION_H_
