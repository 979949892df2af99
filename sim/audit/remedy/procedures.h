// The procedures of remedies. Each adds its commands to a runbook, and after them the wait that
// shows that they have finished.
//
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_AUDIT_REMEDY_PROCEDURES_H_
#define GOSSAMER_SIM_AUDIT_REMEDY_PROCEDURES_H_

#include "sim/audit/observe/observed_cluster.h"
#include "sim/audit/remedy/remedy.h"

namespace gossamer::sim::audit {

using Procedure = void(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);

Procedure AwaitLinks;
Procedure SaveSnapshots;
Procedure ForceFailovers;
Procedure MeetNodes;
Procedure ForgetNodes;
Procedure FixSlots;
Procedure RebalanceSlots;
Procedure FailOver;
Procedure MoveReplicas;
Procedure SetOption;
Procedure EnableAof;
Procedure RewriteConfig;
Procedure LowerMinimum;
Procedure RestoreMinimum;

// True for a moved node that could be elected with the data of its former shard.
bool IsElectableWhileSyncing(const ObservedCluster& cluster, const ObservedNode& node);
// True if a node has answered, but not to CONFIG GET.
bool RefusesConfig(const ObservedCluster& cluster);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_REMEDY_PROCEDURES_H_
