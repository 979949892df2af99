// The procedures of remedies. Each adds its commands to a runbook, and after them the wait that
// shows that they have finished.
//
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_REMEDY_PROCEDURES_H_
#define GOSSAMER_SIM_CHECK_HEALTH_REMEDY_PROCEDURES_H_

#include "sim/check/health/observe/observed_cluster.h"
#include "sim/check/health/remedy/remedy.h"

namespace gossamer::sim::audit {

using Procedure = void(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);

void AwaitLinks(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void SaveSnapshots(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void ForceFailovers(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void MeetNodes(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void ForgetNodes(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void FinishMigrations(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void FixSlots(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void ReassignSlots(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void RebalanceSlots(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void FailOver(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void MoveReplicas(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void SetOption(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void EnableAof(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void RewriteConfig(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void RunCommands(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void LowerMinimum(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);
void RestoreMinimum(const ObservedCluster& cluster, const Remedy& remedy, Runbook* out);

// True for a moved node that could be elected with the data of its former shard.
bool IsElectableWhileSyncing(const ObservedCluster& cluster, const ObservedNode& node);
// True if a node has answered, but not to CONFIG GET.
bool RefusesConfig(const ObservedCluster& cluster);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_REMEDY_PROCEDURES_H_
