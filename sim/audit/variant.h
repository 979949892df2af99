// A Variant is the audited cluster, as it is or with advice applied. It writes the scenarios that
// the audit runs on it.
//
// Nodes are given by their numbers in the Placement. SOURCE: sim/audit/README.md. Thread safety: a
// value.
#ifndef GOSSAMER_SIM_AUDIT_VARIANT_H_
#define GOSSAMER_SIM_AUDIT_VARIANT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/audit/cluster_facts.h"
#include "sim/audit/placement.h"
#include "sim/audit/rearrange.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim::audit {

// A change of a setting on all nodes.
struct Setting {
  enum class Kind : uint8_t {
    kNodeTimeout,     // to `value` milliseconds
    kAppendOnly,      // on
    kFullCoverage,    // off
    kValidityFactor,  // to 0
    kReplicaBuffer,   // a hard limit of `value` bytes, and no soft limit
  };
  Kind kind = Kind::kNodeTimeout;
  uint64_t value = 0;

  // These are the arguments of CONFIG SET.
  std::string directive() const;
  std::string text() const;
};

// How long the events last that the audit invents.
inline constexpr Duration kRestartTime = Seconds(1);
inline constexpr Duration kFullRestartTime = Seconds(10);
inline constexpr Duration kNetworkOutageTime = Seconds(60);

// Synchronous replication needs whole servers, which are simulated for up to so many nodes.
inline constexpr size_t kMostSyncNodes = 100;

class Variant {
 public:
  explicit Variant(const ClusterFacts& facts);

  void Apply(const Step& step);
  void Apply(const Setting& setting);

  const Placement& placement() const { return placement_; }
  const Scenario& cluster() const { return cluster_; }
  Duration node_timeout() const;  // the longest of any node
  WorkloadSpec::Persistence PersistenceOf(size_t node) const { return persistence_[node]; }
  const std::map<std::string, std::string>& sync_directives() const { return sync_directives_; }
  // Returns a generous estimate for the largest shard. REQUIRES: cluster().data.
  Duration FullSyncTime() const;

  // Nothing happens.
  Scenario Idle() const;
  // The nodes are lost for good. The run is long enough for many elections if `recovers`.
  Scenario Loss(std::span<const size_t> nodes, FaultKind fault, bool recovers) const;
  // The nodes crash, and start again after `down`.
  Scenario Restart(std::span<const size_t> nodes, Duration down) const;
  // A primary dies while its replicas are cut off for kNetworkOutageTime.
  Scenario LossDuringOutage(size_t primary) const;
  // A replica crashes and needs a full sync. REQUIRES: cluster().data.
  Scenario FullSync(size_t replica) const;
  // `times` pauses, each of `count` random primaries.
  Scenario Pauses(Duration length, int64_t count, int64_t times) const;
  // An operator sends the commands, with time for a sync after each step.
  Scenario Rehearsal(std::span<const Step> steps) const;
  // Nothing happens in a scenario before this time.
  Duration SettleTime() const;

 private:
  Target TargetOf(std::span<const size_t> nodes) const;
  TimelineItem Fault(FaultKind kind, std::span<const size_t> nodes) const;
  // Adds the mode, if the cluster uses it.
  Scenario WithSync(Scenario scenario) const;
  Scenario With(std::vector<TimelineItem> timeline, Duration after_settling) const;

  Placement placement_;
  Scenario cluster_;
  std::vector<int64_t> index_of_;  // in `cluster_`, where indexes follow the roles
  std::vector<WorkloadSpec::Persistence> persistence_;
  std::map<std::string, std::string> sync_directives_;
};

// Returns the scenario with real keys and an application, in place of a data size. It ends `length`
// after its first fault.
Scenario WithClients(Scenario scenario, const std::string& library,
                     WorkloadSpec::Persistence persistence, Duration length);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_VARIANT_H_
