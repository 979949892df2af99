// The preconditions of remedies. Each comment gives the behavior of Valkey from which one follows.
//
// A function adds nothing to `open` if the input verifies its precondition. A remedy without
// targets concerns all nodes. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_AUDIT_REMEDY_PRECONDITIONS_H_
#define GOSSAMER_SIM_AUDIT_REMEDY_PRECONDITIONS_H_

#include "sim/audit/observe/observed_cluster.h"
#include "sim/audit/remedy/remedy.h"

namespace gossamer::sim::audit {

using Precondition = void(const ObservedCluster& cluster, const Remedy& remedy,
                          OpenPreconditions* open);

// The old primary waits for the replica's offset, and then becomes its replica.
Precondition ReplicasAreInSync;
// A full sync replaces a replica's data and files, whatever the primary has.
Precondition NoReplicaIsAhead;
// FORCE and TAKEOVER ignore the age of the data, and the other replicas copy the result.
Precondition PromotedHasTheData;
// A change of the primary aborts a migration, and can delete keys outside the owned slots.
Precondition KeysAreInOwnSlots;
// Users, modules and settings are not replicated.
Precondition ServesLikePrimary;
// Functions are replicated, but do not move with slots.
Precondition HasFunctionsOfPrimary;
// A primary that restarts with less data than its replicas overwrites them.
Precondition IsAsDurableAsPrimary;
// A link that is up stays up with an outdated password, but a new one must log in.
Precondition CanReplicate;
// Every node saves a change of the topology, and exits if it cannot write nodes.conf.
Precondition DirectoriesExist;
// A full sync can go through the disk, and a primary that cannot save refuses writes.
Precondition SavesSucceed;
// BGSAVE and a full sync replace dbfilename.
Precondition HasOwnSnapshot;
// The first rewrite replaces the manifest and deletes the files that it lists.
Precondition HasOwnAppendOnlyFiles;
// CONFIG REWRITE saves every present value and user, the node's port and paths among them.
Precondition ConfigIsFitToSave;
// A replica refuses to forget its primary, and forgetting a node closes its open slots.
Precondition IsUnused;
// --cluster fix counts every listed primary that it cannot reach, and then refuses to run.
Precondition PrimariesAreReachable;
// --cluster fix also assigns all slots without an owner, and rebalance refuses to run.
Precondition SlotsAreCovered;
// A higher validity factor lets a disconnected replica win with its old data.
Precondition ElectsNoStaleReplica;

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_REMEDY_PRECONDITIONS_H_
