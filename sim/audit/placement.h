// A Placement says which node has which role in which shard, and on which host and in which zone it
// runs. Nodes and shards keep the numbers that they have in the audited cluster, whatever is moved.
//
// SOURCE: tools/manual/simulator/audit.md. Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_AUDIT_PLACEMENT_H_
#define GOSSAMER_SIM_AUDIT_PLACEMENT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/audit/cluster_facts.h"
#include "sim/check/health/common/node_traits.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim::audit {

enum class Level : uint8_t { kNode, kHost, kZone };
inline constexpr Level kLevels[] = {Level::kNode, Level::kHost, Level::kZone};

// A failure domain: nodes that can be lost together.
struct Domain {
  std::string name;  // ip:port for a single node
  std::vector<size_t> nodes;
  bool known = true;  // false for the stand-in of a node whose host the input does not show
};

struct PlacedNode {
  size_t line = 0;  // in the layout
  size_t shard = 0;
  bool primary = false;
  bool up = true;
  bool electable = true;  // false with cluster-replica-no-failover
  // Nodes with the same profile have the same rules and the same failover options.
  size_t profile = 0;
  // Indexes into Placement::hosts and Placement::zones, if these are known.
  size_t host = 0;
  size_t zone = 0;
  NodeTraits traits;

  bool has_copy() const { return up && !traits.link_broken(); }
};

// The nodes whose majority a synchronous shard needs after the loss of an in-sync copy.
struct Committee {
  size_t size = 0;
  std::vector<size_t> seats;  // those that are up
  std::vector<size_t> copies;
};

struct PlacedShard {
  uint32_t slots = 0;
  std::vector<size_t> nodes;
  std::optional<uint64_t> data_bytes;
  std::optional<uint64_t> write_bytes_per_s;
  Committee committee = {};  // as its primary reports it; empty after a move
};

struct Placement {
  std::vector<PlacedNode> nodes;
  std::vector<PlacedShard> shards;
  std::vector<Domain> singles;  // one per node
  std::vector<Domain> hosts;
  std::vector<Domain> zones;
  // The primaries with slots, and those of them that are up. No move changes these.
  size_t voters = 0;
  size_t live_voters = 0;
  bool needs_majority = true;  // false where committees of synchronous replication replace it

  const std::vector<Domain>& domains(Level level) const;
  // REQUIRES: domains(level) is not empty.
  size_t DomainOf(size_t node, Level level) const;
  bool Votes(size_t node) const;
  std::optional<size_t> PrimaryOf(size_t shard) const;
  // Returns how many voters can be lost while the others still have a majority.
  size_t SpareVoters() const;
  size_t VotersIn(const Domain& domain) const;
  // Says whether losing one domain takes the shard's primary and all replicas that could be
  // elected.
  bool Exposed(size_t shard, Level level) const;
  // Says whether losing one domain leaves the shard with too few replicas to accept writes.
  bool WritesExposed(size_t shard, Level level) const;
  bool RefusesWrites(size_t shard) const;
  // Says whether too few replicas could connect again after a restart of the primary.
  bool RestartStopsWrites(size_t shard) const;
  // Says whether a node of the shard needs a repair before any role in it may change.
  bool Pinned(size_t shard) const;
};

// REQUIRES: facts.scenario has a layout.
Placement PlacementOf(const ClusterFacts& facts);
// Returns the cluster-* options of one node.
std::map<std::string, std::string> ConfigOf(const Scenario& cluster, size_t node);

// What can be said about a loss without simulating it.
struct Prediction {
  size_t primaries = 0;  // lost primaries that own slots
  size_t replicas = 0;
  uint32_t slots = 0;                      // of these primaries
  std::vector<size_t> lost_shards;         // no copy is left
  std::vector<size_t> unelectable_shards;  // copies are left, but none may be elected
  std::vector<size_t> unsynced_shards;     // only replicas with a broken link could take over
  std::vector<size_t> read_only_shards;    // they have a primary, which refuses writes
  std::vector<size_t> stalled_shards;      // a copy is left, but no majority of the committee
  bool quorum_lost = false;
  // Losses with equal signatures hit shards of the same size and shape in the same way.
  std::string signature;

  bool recovers() const {
    return lost_shards.empty() && unelectable_shards.empty() && unsynced_shards.empty() &&
           stalled_shards.empty() && !quorum_lost;
  }
  bool fatal() const { return !recovers() || !read_only_shards.empty(); }
};
// REQUIRES: `lost` has no node twice.
Prediction Predict(const Placement& placement, std::span<const size_t> lost);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_PLACEMENT_H_
