// These functions bring the nodes of a scenario into being: as a steady state, a cold cluster, a
// file's cluster, or strangers.
//
// A formed start samples the steady state, because nodes that all start equal stay in step for many
// timeouts.
#ifndef GOSSAMER_SIM_MODEL_START_START_H_
#define GOSSAMER_SIM_MODEL_START_START_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "core/cluster/settings/options.h"
#include "core/cluster/settings/rules.h"
#include "core/cluster/text/nodes_conf.h"
#include "sim/model/common/node_info.h"
#include "sim/model/common/run_options.h"
#include "sim/model/host/hosts.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// The wall clocks begin at 2026-01-01 00:00:00 UTC, to which a run adds less than a second. The
// nodes' clocks agree within milliseconds, as time services keep them; clock-skew makes them
// differ.
inline constexpr WallTime kWallEpoch{int64_t{1'767'225'600} * 1'000'000};

inline constexpr uint16_t kClientPort = 6379;
inline constexpr uint16_t kBusPort = 16379;

// Returns the cluster of a nodes_conf start, which the loader has read, or an error when it has
// not.
absl::StatusOr<NodesConf> ReadStartConf(const Scenario& scenario);

// Says who the nodes are, also those that the timeline adds. `conf` is that of a nodes_conf start.
std::vector<NodeInfo> DescribeNodes(const Scenario& scenario, uint64_t seed,
                                    const std::optional<NodesConf>& conf);
// Returns the slots of a shard where nobody says otherwise, as even as can be.
SlotRange SlotsOfShard(int64_t shard, int64_t shards);
// Returns the address of node `index` in its `move`-th place.
IpText NodeIp(uint32_t index, uint32_t move);

// Returns the nodes that a target means before anything runs. `what` and `index` name the stream of
// its draws.
std::vector<NodeIndex> NodesAtStart(const Target& target, uint64_t seed, std::string_view what,
                                    size_t index, const std::vector<NodeInfo>& nodes);
// Returns the nodes that the `index`-th override of the scenario is about.
std::vector<NodeIndex> OverriddenNodes(const Scenario& scenario, size_t index, uint64_t seed,
                                       const std::vector<NodeInfo>& nodes);

// Returns the rules with both lists of bugs planted. REQUIRES: rules of that name exist.
Rules RulesOf(const std::string& name, const std::vector<Bug>& bugs,
              const std::vector<Bug>& more_bugs);

// Sets each host's options, rules and clocks.
void ConfigureHosts(const Scenario& scenario, const RunOptions& options,
                    const std::vector<NodeInfo>& nodes, Hosts* hosts);

// Starts every process in the way that the scenario asks for. `nodes` get the names of nodes that
// make their own.
void StartHosts(const Scenario& scenario, uint64_t seed, const std::optional<NodesConf>& conf,
                Network* network, ReplicationModel* replication, Hosts* hosts,
                std::vector<NodeInfo>* nodes);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_START_START_H_
