// ClusterProbe is what checkers and reports may ask about a simulated cluster.
//
// It is a narrow window on World, so that a test can stand in for one with hand-made tables.
// Answers are those of the moment of the call: inside OnEvent, the node has finished the input that
// made the event. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_CLUSTER_PROBE_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_CLUSTER_PROBE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/cluster/settings/options.h"
#include "core/cluster/state/peer_table.h"
#include "core/cluster/text/nodes_conf.h"
#include "core/slots/slot_refusal.h"
#include "core/slots/slot_set.h"
#include "sim/model/common/observer.h"

namespace gossamer {
struct State;
}  // namespace gossamer

namespace gossamer::sim {

class HazardLog;
struct NodeInfo;

// OwnEpochs are a node's own opinion about epochs and its role.
struct OwnEpochs {
  Epoch current;
  Epoch last_vote;
  Epoch config;  // its own record's; means something while it is a primary only
  bool is_primary = false;
};

class ClusterProbe {
 public:
  virtual ~ClusterProbe() = default;

  virtual size_t node_count() const = 0;
  // Says whether the process runs and is neither paused nor on a lost host.
  virtual bool live(NodeIndex node) const = 0;
  // Returns when the node's event loop goes on, if it is at work; until then it serves nobody.
  virtual Instant busy_until(NodeIndex /*node*/) const { return {}; }
  // Says whether the node has something to do and others have the cores of its machine.
  virtual bool waits_for_core(NodeIndex /*node*/) const { return false; }
  // Returns the node whose current name is `key`, or an invalid index.
  virtual NodeIndex IndexOf(NodeKey key) const = 0;
  virtual Duration node_timeout() const = 0;
  // Returns the options that the node itself has now; the defaults while its process does not run.
  virtual const ClusterOptions& options(NodeIndex /*node*/) const {
    default_options_.node_timeout = node_timeout();
    return default_options_;
  }
  // Returns the age of the data of a replica in sync.
  virtual Duration replica_lag() const { return {}; }
  // Returns what the node would write into nodes.conf, or nothing while its process does not run.
  virtual std::optional<NodesConf> conf(NodeIndex /*node*/, Instant /*at*/) const {
    return std::nullopt;
  }
  // Returns the shard in which the node started.
  virtual int64_t shard(NodeIndex node) const = 0;
  // These serve explanations. They return the virtual time, the node's first ID and present
  // address, and its whole state, which is null while its process does not run. A probe that has
  // only tables returns null for every node.
  virtual Instant now() const { return {}; }
  virtual const NodeInfo* info(NodeIndex /*node*/) const { return nullptr; }
  virtual const State* state(NodeIndex /*node*/) const { return nullptr; }

  // Returns the node's own tables, or null while its process does not run. What follows REQUIRES
  // that it does.
  virtual const PeerTable* peers(NodeIndex node) const = 0;
  virtual OwnEpochs epochs(NodeIndex node) const = 0;
  // These return how many voting primaries the node knows, and its cluster state.
  virtual uint32_t size(NodeIndex node) const = 0;
  virtual bool state_ok(NodeIndex node) const = 0;
  // Returns why the cluster state is not ok; kNone during the delay after a start.
  virtual StateReason state_reason(NodeIndex /*node*/) const { return StateReason::kNone; }
  // These say whether the node's rules have leases, and when it stops serving without a new one.
  virtual bool has_leases(NodeIndex /*node*/) const { return false; }
  virtual Instant lease_end(NodeIndex /*node*/) const { return kNever; }
  // The nodes of which it needs a majority in place of the voters; none in asynchronous shards.
  virtual std::vector<NodeIndex> sync_quorum(NodeIndex /*node*/) const { return {}; }
  // The Sentinels of a group, which take the place of the voters. Nothing for a cluster.
  virtual std::optional<std::vector<uint32_t>> monitors() const { return std::nullopt; }
  // Its data are incomplete, or outside the in-sync set.
  virtual bool lacks_writes(NodeIndex /*node*/) const { return false; }
  virtual bool holds_sync_term(NodeIndex /*node*/) const { return false; }
  // Returns why synchronous replication keeps this primary from serving, or nothing.
  virtual std::string sync_obstacle(NodeIndex /*node*/) const { return {}; }
  // Says whether the node's rules believe a peer's outdated word that it is a replica.
  virtual bool believes_old_roles(NodeIndex /*node*/) const { return false; }
  // Says whether the node takes part in a manual failover, on either side.
  virtual bool failing_over(NodeIndex /*node*/) const { return false; }
  // Says whether the node is a replica that follows its primary's stream.
  virtual bool in_sync(NodeIndex node) const { return live(node) && !epochs(node).is_primary; }
  // Returns who serves `slot` in its view, or kNoKey.
  virtual NodeKey slot_owner(NodeIndex node, Slot slot) const = 0;
  // Returns null for a probe that has only tables.
  virtual const Scenario* scenario() const { return nullptr; }

  // These two also apply while no process runs. See World::HasOtherRules.
  virtual bool has_other_rules(NodeIndex /*node*/) const { return false; }
  virtual const HazardLog& hazards() const;
  // Returns the node's own slots in its nodes.conf, or null if that was never saved.
  virtual const SlotSet* saved_slots(NodeIndex /*node*/) const { return nullptr; }
  virtual bool runs_programs() const { return false; }
  // See World::last_blocked.
  virtual BlockedInterval last_blocked(NodeIndex /*node*/) const { return {}; }
  // See World::WriteRefusal.
  virtual std::string write_refusal(NodeIndex /*node*/) const { return {}; }
  // See World::Refusals. By default, a sync_obstacle applies to all slots.
  virtual SlotRefusals refusals(NodeIndex node) const;
  // See World::MayShowBug.
  virtual bool may_show_bug(NodeIndex /*node*/, std::string_view /*bug*/) const { return true; }
  // See BugIfPossible.
  virtual std::string_view bug_if_possible(NodeIndex /*node*/, std::string_view bug) const {
    return bug;
  }

 private:
  mutable ClusterOptions default_options_;  // for probes that do not override options()
};

// Returns a probe of `world`. The arguments must outlive it; without `hazards` it knows none.
std::unique_ptr<ClusterProbe> ProbeOf(const World& world, const HazardLog* hazards = nullptr);

// Returns "node 17", or "an unknown node" for an invalid index.
std::string NodeText(NodeIndex node);
// Returns "12.503 s".
std::string TimeText(Instant at);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_CLUSTER_PROBE_H_
