// ShardProspects says, from the running nodes and their messages, whether synchronous replication
// promises that a slot accepts writes, with the partitions and full disks that are left. It is the
// premise of the checker `sync_progress`.
//
// SOURCE: sim/README.md, "Checkers of synchronous replication". Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_NODES_SHARD_PROSPECTS_H_
#define GOSSAMER_SIM_CHECK_NODES_SHARD_PROSPECTS_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/commands/acl/acl_users.h"
#include "core/commands/state/routing.h"
#include "core/config/server_config.h"
#include "core/slots/slot_set.h"
#include "core/sync/state/status.h"
#include "core/sync/state/store.h"
#include "sim/check/nodes/record_history.h"
#include "sim/node/machines.h"

namespace gossamer::sim {

class ShardProspects {
 public:
  // It is valid until the next event. `replicas_for_write`: so many the clients ask for.
  ShardProspects(const Machines& machines, const RecordHistory& history,
                 int64_t replicas_for_write);

  // Returns why the slot need not accept writes, or nothing if it has to.
  std::string Obstacle(Slot slot) const;
  // Returns the running nodes on whose speed the slot's writes depend.
  std::vector<uint32_t> NodesOf(Slot slot) const;
  // Returns what the members of its shard show as `sync_missing`.
  std::string Missing(Slot slot) const;

 private:
  struct Running {
    uint32_t index = 0;
    const Routing* routing = nullptr;
    const server::ServerConfig* config = nullptr;
    sync_replication::Status status;
    std::map<uint16_t, std::string> owners;  // their shards, by their number in `routing`
    const sync_replication::Store* store = nullptr;
    const AclUsers* users = nullptr;
    const sync_replication::ClusterView* view = nullptr;
  };

  using Test = absl::FunctionRef<bool(const Running&)>;

  std::vector<const Running*> MembersOf(const std::string& shard) const;
  // Returns the newest one that a running member has, or null.
  const sync_replication::Record* RecordOf(const std::string& shard) const;
  // Returns the shards that any node takes for the owner, and both sides of an open handover.
  std::set<std::string> ShardsOf(Slot slot) const;
  std::string ShardObstacle(const std::string& shard) const;
  // These return why the shard cannot serve under that record, with the nodes that pass the test.
  std::string RecordObstacle(const sync_replication::Record& record, Test accepts) const;
  std::string PrimaryObstacle(const Running& primary, const sync_replication::Record& record,
                              Test accepts) const;
  static bool MayLead(const Running& node);
  bool HoldsCopy(const Running& node, const sync_replication::Record& record) const;
  // False if only nodes beyond its reach have a record that adds it to the in-sync set.
  bool CanLearnOfCopy(const Running& member, const std::string& shard) const;
  // Says whether `from` can have `node` store something.
  bool CanUse(const Running& from, const Running& node) const;
  // Says whether the nodes that it can use all reach each other and own all other shards' slots.
  bool SeesFullCoverage(const Running& node) const;
  std::set<std::string> AllShards() const;
  std::string ClusterObstacle(const std::string& own) const;

  const Servers& servers_;
  const RecordHistory& history_;
  const int64_t replicas_for_write_;
  std::vector<Running> running_;
  bool impaired_ = false;  // some running node cannot use another
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_NODES_SHARD_PROSPECTS_H_
