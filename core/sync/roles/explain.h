// The texts of sync_missing and sync_warning. An empty text means that nothing is wrong. Thread
// safety: pure functions.
#ifndef GOSSAMER_CORE_SYNC_ROLES_EXPLAIN_H_
#define GOSSAMER_CORE_SYNC_ROLES_EXPLAIN_H_

#include <string>

#include "core/sync/roles/leader.h"
#include "core/sync/state/eligibility.h"
#include "core/sync/state/shard_facts.h"

namespace gossamer::sync_replication {

inline constexpr char kTooFewReplicas[] =
    "fewer replicas are in sync than min-sync-replicas asks for";
inline constexpr char kSnapshotFailed[] =
    " would refuse writes because its last RDB snapshot failed";

// Describes the result of MayLead(facts), and what an operator can do about it.
std::string Explain(const ShardFacts& facts, const Eligibility& eligibility);
// Describes what the holder of a term lacks to serve or to survive a fault.
std::string ExplainTerm(const ShardFacts& facts, const Leader& leader);
// Lists the seats that an election waits for. REQUIRES: facts.record().
std::string ExplainElection(const ShardFacts& facts);
// The advice for a member that has the best data but cannot run ACCEPT-LOSS.
std::string ForeignAdvice(const ShardFacts& facts, const std::string& member);
// Names a replica whose disk fails.
std::string FailingReplica(const ShardFacts& facts);
// Names a zone whose loss would stop the shard that has the record `own`.
std::string ZoneWarning(const ShardFacts& facts, const Record& own);

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_ROLES_EXPLAIN_H_
