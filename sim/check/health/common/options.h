// What a user can ask of an audit, and how it grades its findings.
//
// SOURCE: tools/manual/simulator/audit.md. Thread safety: values.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_COMMON_OPTIONS_H_
#define GOSSAMER_SIM_CHECK_HEALTH_COMMON_OPTIONS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "core/base/time.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim::audit {

enum class Risk : uint8_t { kNone, kWarning, kCritical };

// The first three are in the order of Level.
enum class Topic : uint8_t { kNodes, kHosts, kZones, kRestarts, kSettings, kDurability };

// In ascending order of what a restart keeps.
enum class Persistence : uint8_t { kNone, kSnapshots, kAppendOnly };

// What the user states about the cluster, beside its ClusterSources.
struct GivenFacts {
  std::optional<Persistence> persistence;
  std::optional<uint64_t> min_replicas_to_write;
  std::string service;  // of ManagedServices(), or "none"; empty: as recognized
  // What valkey-cli needs to reach the nodes, such as "--tls". Never a password.
  std::string cli_options;
  std::string cli_user;  // empty: the default user
  // The options that describe hosts and zones, quoted for a shell, each after a space.
  std::string placement_options;
};

struct Options {
  size_t depth = 1;     // 2: pairs of nodes, of hosts and of zones, too
  std::string library;  // the client library; empty: no clients are simulated
  uint64_t seeds = 0;   // 0: up to 10, by the size of the cluster
  std::set<Topic> skipped;
  // How nodes are lost. By default hosts and zones fall silent, and a node's process is killed if
  // hosts are known.
  std::optional<FaultKind> fault;
  std::optional<Duration> tolerate_pause;
  std::optional<Duration> max_outage;  // a longer one is critical
  bool simulate = true;                // false: only present health, and what the placement shows
  bool advise = true;                  // false: no steps, settings or shortfalls are worked out

  bool Wants(Topic topic) const { return !skipped.contains(topic); }
};

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_COMMON_OPTIONS_H_
