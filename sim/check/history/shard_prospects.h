// ShardProspects says, from the running nodes and their messages, whether synchronous replication
// promises that a slot accepts writes. It is the premise of the checker `sync_progress`.
//
// SOURCE: sim/README.md, "Checkers of synchronous replication". Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_HISTORY_SHARD_PROSPECTS_H_
#define GOSSAMER_SIM_CHECK_HISTORY_SHARD_PROSPECTS_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/commands/state/routing.h"
#include "core/config/server_config.h"
#include "core/slots/slot_set.h"
#include "core/sync/status.h"
#include "sim/node/machines.h"
#include "sim/node/record_history.h"

namespace gossamer::sim {

class ShardProspects {
 public:
  // It is valid until the next event. `replicas_for_write`: so many the clients ask for.
  ShardProspects(const Machines& machines, const RecordHistory& history,
                 int64_t replicas_for_write);

  // Returns why the slot need not accept writes, or nothing if it has to.
  std::string Obstacle(Slot slot) const;
  // Returns what the members of its shard show as `sync_missing`.
  std::string Missing(Slot slot) const;

 private:
  struct Running {
    uint32_t index = 0;
    const Routing* routing = nullptr;
    const server::ServerConfig* config = nullptr;
    sync_replication::Status status;
    std::map<uint16_t, std::string> owners;  // their shards, by their number in `routing`
  };

  std::vector<const Running*> MembersOf(const std::string& shard) const;
  // Returns the newest one that a running member has, or null.
  const sync_replication::Record* RecordOf(const std::string& shard) const;
  // Returns the shards that any node takes for the owner, and both sides of an open handover.
  std::set<std::string> ShardsOf(Slot slot) const;
  std::string ShardObstacle(const std::string& shard) const;
  // Returns why the shard cannot serve under that record, with the nodes that pass the test.
  std::string RecordObstacle(const sync_replication::Record& record,
                             absl::FunctionRef<bool(const Running&)> accepts) const;
  std::string ClusterObstacle(const std::string& own) const;

  const RecordHistory& history_;
  const int64_t replicas_for_write_;
  std::vector<Running> running_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_HISTORY_SHARD_PROSPECTS_H_
