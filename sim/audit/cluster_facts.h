// ClusterFacts is what is known about an existing cluster: the input of an audit.
//
// Thread safety: values and a pure function.
#ifndef GOSSAMER_SIM_AUDIT_CLUSTER_FACTS_H_
#define GOSSAMER_SIM_AUDIT_CLUSTER_FACTS_H_

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "sim/check/health/observe/observed_cluster.h"
#include "sim/check/health/problem.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim::audit {

struct ClusterFacts {
  std::string source;  // "10.0.0.1:6379", or the name of a file
  std::string server;  // "Valkey 9.1.2"; empty if unknown
  ObservedCluster observed;
  std::vector<Problem> problems;  // the worst first
  // The cluster without a timeline or a workload; `overrides` select nodes by index. Zones and
  // hosts are empty unless every node has one. It has no layout if no node is known to be up, or
  // the node list is partial.
  Scenario scenario;
  // The directives of synchronous replication if all shards use it, and otherwise nothing.
  std::map<std::string, std::string> sync_directives;
  // What could not be read and what was used instead, one sentence each.
  std::vector<std::string> assumptions;
  // What the input does not show, as noun phrases.
  std::vector<std::string> unknown;

  bool Has(Impact at_least) const {
    return std::ranges::any_of(problems, [&](const Problem& p) { return p.impact >= at_least; });
  }
};

// Fails for input that cannot be read, or that contradicts the command line.
Parsed<ClusterFacts> GatherFacts(ClusterSources sources, GivenFacts given);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_CLUSTER_FACTS_H_
