// Rare paths are legal branches of the core that only unusual combinations of events reach. The
// code marks each one where it is taken, so that a fuzzing campaign can list those that it has
// never exercised.
//
// A mark sets one bit. No decision reads it, and it is in no digest, snapshot or file. The values
// may change between releases; store the names. Thread safety: values.
#ifndef GOSSAMER_CORE_BASE_RARE_PATH_H_
#define GOSSAMER_CORE_BASE_RARE_PATH_H_

#include <bitset>
#include <cstddef>
#include <cstdint>

#include "core/base/enum_names.h"

namespace gossamer {

enum class RarePath : uint8_t {
  // Elections.
  kElectionRetried,  // votes are missing although there is no rival
  kElectionExpired,
  kElectionRestarted,        // another node has claimed its epoch
  kElectionBlockedByFences,  // a quorum has voted, but some votes are void
  kVoteOnInboundLink,
  kVoteRefusedForStaleSlots,
  kFailLearnedFromVoteRequest,
  // Roles, and saves of nodes.conf.
  kStaleDemotionIgnored,
  kSubReplicaMoved,
  kReplicaRingBroken,
  kLostPromotionResumed,  // a node has restarted from a file that predates its promotion
  kLostPromotionSeenByReplica,
  kUnsavedPromotionWithdrawn,
  kUnsavedImportWithdrawn,
  kUnsavedEpochWithdrawn,
  kHandoverForFailingDisk,
  // Leases and succession.
  kFencedGrantDropped,
  kFenceWithdrawn,
  kFenceOverridden,  // by CLUSTER FAILOVER TAKEOVER
  kPrimaryReelected,
  kStandstillReported,
  kSuccessionReopened,    // after a restart
  kSuccessionVoteVoided,  // after the victory
  kSuccessionEndedByDemotion,
  kProvisionalVoterCountsItself,
  // The data check of a restarted primary.
  kDataCheckElectsReplica,
  kDataCheckElectionFailed,
  kDataCheckCopiesReplica,
  kDataCheckChoosesAgain,
  kDataCheckSkipsReplica,
  kDataCheckRefusesNewerReplica,  // the replica has writes that the primary has lost
  // Synchronous replication.
  kSyncCopyUnproven,  // after a restart, the files do not prove the copy complete
  kSyncFilesOlderThanRecord,
  kSyncEnableInterrupted,
  kSyncDisabled,
  kSyncLeaderSuperseded,   // while gossip still calls it the primary
  kSyncSeatHasHigherTerm,  // a seat's term exceeds the leader's
  kSyncProposalUnsaved,
  kSyncLogCopied,        // by a full sync, before a term
  kSyncRestartedBehind,  // another member has more data
  kSyncLogTailTaken,
  kSyncDoubtfulRecordIgnored,
  kSyncTakeoverByCommittee,  // without the voters
  kSyncTakeoverFromLivePrimary,
  kSyncLossAccepted,
  kSyncHandoverRefused,    // by the target of a slot migration
  kSyncHandoverInherited,  // from an earlier term
  // Replication.
  kPartialSyncByOtherId,
  kStaleReplicaLinkClosed,  // the same replica has reconnected
  kReplicaOverOutputLimit,
  kFullSyncCancelled,  // on the primary
  kFullSyncSpilledToDisk,
  kFullSyncNotStored,  // on the replica
  kHeldStreamAppliedAfterLinkLoss,
  kPromotedWhileLoading,
  kPromotedWithIncompleteData,
  // Storage and memory.
  kAofWriteFailed,
  kAofAbandoned,  // the files cannot be continued until a rewrite
  kAofRewriteFailed,
  kAofRewriteRestartedByFlush,
  kAofTruncatedOnLoad,
  kSnapshotPausesWrites,
  kEvictionDuringSnapshot,
  // Slot migration.
  kDepartedKeysDropped,  // by a promoted replica
  kImportEndedByDemotion,
  kWithdrawnImportReopened,
  kExportTimedOutAfterGrant,
  kExportOutbidsClaim,
  kDualChannelSync,
};

// The paths that one process has taken.
class RarePathMarks {
 public:
  void Mark(RarePath path) { bits_[static_cast<size_t>(path)] = true; }
  // Indexed by RarePath.
  const std::bitset<kCount<RarePath>>& bits() const { return bits_; }

 private:
  std::bitset<kCount<RarePath>> bits_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_RARE_PATH_H_
