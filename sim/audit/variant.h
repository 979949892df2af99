// A Variant is the audited cluster, as it is or with advice applied. It writes the scenarios that
// the audit runs on it.
//
// Nodes are given by their numbers in the Placement. SOURCE: tools/manual/simulator/audit.md.
// Thread safety: a value.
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
    kValidityFactor,  // to `value`
    kReplicaBuffer,   // a hard limit of `value` bytes, and no soft limit
  };
  Kind kind = Kind::kNodeTimeout;
  uint64_t value = 0;
  bool is_prerequisite = false;  // of the steps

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
// Events of a single shard are simulated with about so many nodes.
inline constexpr size_t kExcerptNodes = 30;

// These return generous estimates of a full sync's length, and of the writes during it.
Duration FullSyncTime(const PlacedShard& shard);
uint64_t SyncBufferBytes(const PlacedShard& shard);

class Variant {
 public:
  explicit Variant(const ClusterFacts& facts);

  void Apply(std::span<const Step> steps);
  void Apply(const Setting& setting);

  const Placement& placement() const { return placement_; }
  const Scenario& cluster() const { return cluster_; }
  Duration node_timeout() const;  // the longest of any node
  ClusterOptions OptionsOfNode(size_t node) const;
  const std::map<std::string, std::string>& sync_directives() const { return sync_directives_; }
  // False if the writes during a full sync surely fit into the output buffer.
  bool SyncMayOverflow(size_t shard) const;

  // Returns how many shards make about kExcerptNodes nodes; all of them in a small cluster.
  size_t ExcerptShards() const;
  // Reduces one of the scenarios below to at most `shards` shards, among them `shard`, and gives it
  // the data size, write rate and buffer limits of that one. REQUIRES: its primary is a voter.
  Scenario Excerpt(Scenario scenario, size_t shard, size_t shards) const;

  // A scenario without faults.
  Scenario Idle() const;
  // The nodes are lost for good. The run is long enough for many elections if `recovers`.
  Scenario Loss(std::span<const size_t> nodes, FaultKind fault, bool recovers) const;
  // The nodes crash, and start again after `down`; pods at new addresses.
  Scenario Restart(std::span<const size_t> nodes, Duration down) const;
  // A primary dies while its replicas are cut off for kNetworkOutageTime.
  Scenario LossDuringOutage(size_t primary) const;
  // A replica of the shard crashes and needs a full sync. The result is an excerpt.
  Scenario FullSync(size_t shard) const;
  // `times` pauses, each of `count` random primaries. The result is an excerpt.
  Scenario Pauses(Duration length, int64_t count, int64_t times) const;
  // An operator sends the commands, with time for a sync after each step.
  Scenario Rehearsal(std::span<const Step> steps) const;
  // An operator sends CLUSTER FAILOVER with FORCE or TAKEOVER to each replica.
  Scenario Promotions(std::span<const size_t> replicas, bool takeover) const;
  // Nothing happens in a scenario before this time.
  Duration SettleTime() const;

 private:
  void SetOption(const std::string& name, const std::string& value);
  Target TargetOf(std::span<const size_t> nodes) const;
  TimelineItem Fault(FaultKind kind, std::span<const size_t> nodes) const;
  TimelineItem Command(ActionKind action, size_t node, Duration at) const;
  // `slots` are those that the shard has in the scenario.
  Scenario WithLoad(Scenario scenario, size_t shard, uint32_t slots) const;
  // Enables synchronous replication if the cluster uses it.
  Scenario WithSync(Scenario scenario) const;
  Scenario With(std::vector<TimelineItem> timeline, Duration after_settling) const;

  Placement placement_;
  Scenario cluster_;
  std::vector<int64_t> index_of_;  // in `cluster_`, where indexes follow the roles
  std::map<std::string, std::string> sync_directives_;
};

// Returns the scenario with real keys and an application, in place of a data size. It ends `length`
// after its first fault.
Scenario WithClients(Scenario scenario, const std::string& library, Persistence persistence,
                     Duration length);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_VARIANT_H_
