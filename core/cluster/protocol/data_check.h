// Data check: a restarted primary serves only once it knows that no replica has newer data.
//
// It learns each replica's offset from the bus, and from its refused PSYNC whether that offset is
// final and of a stream that the primary's data has left behind. Replicas of every release provide
// both. The newest replica is asked to take over; if it is not elected, its data is copied. The
// primary votes all the while. DEVIATION: in Valkey and Redis the replicas copy whatever the
// primary
// has loaded. SOURCE: core/cluster/FAILOVER.md, "A primary that restarts".
#ifndef GOSSAMER_CORE_CLUSTER_PROTOCOL_DATA_CHECK_H_
#define GOSSAMER_CORE_CLUSTER_PROTOCOL_DATA_CHECK_H_

#include <cstdint>

#include "core/cluster/state/state.h"

namespace gossamer {

// Plans the check if the node starts as a primary with slots and replicas.
void PrepareDataCheck(Turn& t);
// Takes the next step. The cron calls it.
void DataCheckStep(Turn& t);
// Ends the check without the replicas that have not answered. If one has reported newer data, it
// returns that instead. REQUIRES: there is a check.
NodeKey AcceptLoss(Turn& t);

// False while a replica would lose data by synchronizing with this node: during the check, and
// while the node knows no cluster, as after a start on an empty disk at its old address.
bool AcceptsReplicas(const State& s);
// Returns the replica that is to take over or to be copied in that stage, or kNoKey. A replica may
// restart with less data, so it counts only while what it reported is current.
NodeKey ChosenReplica(const State& s, DataCheck::Stage stage);
// True while `node` is asked to replace this node.
inline bool AsksToTakeOver(const State& s, NodeKey node) {
  return s.data_check && ChosenReplica(s, DataCheck::Stage::kElecting) == node;
}

// The bits of Header::status by which a replica describes its data.
uint8_t ReplicaDataStatus(const DataFacts& data);
// Notes a heartbeat of `sender`. REQUIRES: there is a check.
void NoteReplicaStatus(State& s, NodeKey sender, const Header& header);
void NoteSyncRequest(State& s, const SyncRequest& request);
// Leaves `node` out of the check, if there is one.
void DropFromDataCheck(State& s, NodeKey node);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_PROTOCOL_DATA_CHECK_H_
