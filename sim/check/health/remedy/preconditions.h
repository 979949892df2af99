// The preconditions of remedies. Each comment gives the behavior of Valkey from which one follows.
//
// A function adds nothing to `open` if the input verifies its precondition. A remedy without
// targets concerns all nodes. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_REMEDY_PRECONDITIONS_H_
#define GOSSAMER_SIM_CHECK_HEALTH_REMEDY_PRECONDITIONS_H_

#include "sim/check/health/observe/observed_cluster.h"
#include "sim/check/health/remedy/remedy.h"

namespace gossamer::sim::audit {

using Precondition = void(const ObservedCluster& cluster, const Remedy& remedy,
                          OpenPreconditions* open);

// The old primary waits for the replica's offset, and then becomes its replica.
void ReplicasAreInSync(const ObservedCluster& cluster, const Remedy& remedy,
                       OpenPreconditions* open);
// A full sync replaces a replica's data and files, whatever the primary has.
void NoReplicaIsAhead(const ObservedCluster& cluster, const Remedy& remedy,
                      OpenPreconditions* open);
// A primary that has keys refuses to become a replica.
void IdleNodesAreEmpty(const ObservedCluster& cluster, const Remedy& remedy,
                       OpenPreconditions* open);
// FORCE and TAKEOVER ignore the age of the data, and the other replicas copy the result.
void PromotedHasTheData(const ObservedCluster& cluster, const Remedy& remedy,
                        OpenPreconditions* open);
// A change of the primary aborts a migration, and can delete keys outside the owned slots.
void KeysAreInOwnSlots(const ObservedCluster& cluster, const Remedy& remedy,
                       OpenPreconditions* open);
// Users, modules and settings are not replicated.
void ServesLikePrimary(const ObservedCluster& cluster, const Remedy& remedy,
                       OpenPreconditions* open);
// Functions are replicated, but do not move with slots.
void HasFunctionsOfPrimary(const ObservedCluster& cluster, const Remedy& remedy,
                           OpenPreconditions* open);
// A primary that restarts with less data than its replicas overwrites them.
void IsAsDurableAsPrimary(const ObservedCluster& cluster, const Remedy& remedy,
                          OpenPreconditions* open);
// A link that is up stays up with an outdated password, but a new one must log in.
void CanReplicate(const ObservedCluster& cluster, const Remedy& remedy, OpenPreconditions* open);
// A full sync and MIGRATE send the RDB format, which an older server can reject.
void LoadsTheData(const ObservedCluster& cluster, const Remedy& remedy, OpenPreconditions* open);
// Every node saves a change of the topology, and exits if it cannot write nodes.conf.
void DirectoriesExist(const ObservedCluster& cluster, const Remedy& remedy,
                      OpenPreconditions* open);
// A full sync can go through the disk, and a primary that cannot save refuses writes.
void SavesSucceed(const ObservedCluster& cluster, const Remedy& remedy, OpenPreconditions* open);
// BGSAVE and a full sync replace dbfilename.
void HasOwnSnapshot(const ObservedCluster& cluster, const Remedy& remedy, OpenPreconditions* open);
// The first rewrite replaces the manifest and deletes the files that it lists.
void HasOwnAppendOnlyFiles(const ObservedCluster& cluster, const Remedy& remedy,
                           OpenPreconditions* open);
// CONFIG REWRITE saves every present value and user, the node's port and paths among them.
void ConfigIsFitToSave(const ObservedCluster& cluster, const Remedy& remedy,
                       OpenPreconditions* open);
// A replica refuses to forget its primary, and forgetting a node closes its open slots.
void IsUnused(const ObservedCluster& cluster, const Remedy& remedy, OpenPreconditions* open);
// --cluster fix counts every listed primary that it cannot reach, and then refuses to run.
void PrimariesAreReachable(const ObservedCluster& cluster, const Remedy& remedy,
                           OpenPreconditions* open);
// --cluster fix also assigns all slots without an owner, and rebalance refuses to run.
void SlotsAreCovered(const ObservedCluster& cluster, const Remedy& remedy, OpenPreconditions* open);
// --cluster fix also closes open slots, and can lose their keys; see slot_drain.h.
void NoSlotIsHalfMigrated(const ObservedCluster& cluster, const Remedy& remedy,
                          OpenPreconditions* open);
// A higher validity factor lets a disconnected replica win with its old data.
void ElectsNoStaleReplica(const ObservedCluster& cluster, const Remedy& remedy,
                          OpenPreconditions* open);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_REMEDY_PRECONDITIONS_H_
