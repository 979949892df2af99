// Bugs: known mistakes of servers that can be planted, to see what they do and whether a scenario
// would find them. Only the simulator plants them.
//
// Most are one condition in the rule that they break, which reads `bugs.Has(Bug::k...)`. Those
// that a release had as its rule are that release's switch in Rules. R-n and V-n are the
// numbers under which redis/redis and valkey-io/valkey know a mistake; those without a number have
// words as names. Thread safety: constants.
#ifndef GOSSAMER_CORE_CLUSTER_SETTINGS_BUGS_H_
#define GOSSAMER_CORE_CLUSTER_SETTINGS_BUGS_H_

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/enum_names.h"

namespace gossamer {

struct Rules;

enum class Bug : uint8_t {
  // These were in releases.
  kFailuresRarelyGossiped,
  kReplicaKeepsFail,
  kEmptiedReplicaMoves,
  kStrangerTakenIn,
  kPausedOffsetUnknown,
  kAddressUnreadable,
  kSetSlotUnheard,
  kLonePrimaryMarksNobody,
  kIllegalNamesBelieved,
  kOwnClaimDropsSlots,
  kSubReplicaStays,
  kMeetSentOnce,
  kEmptyPrimariesCount,
  kReplicaMovesSlots,
  kEqualOffsetsShareRank,
  kReplacedWinsCollision,
  kReplicaLeftBehind,
  kLostEpochWaits,
  kFailedPrimariesUnranked,
  kVoteBeforeSave,
  kRenamedNodeStaysAlive,
  kSecondFailoverStuck,
  kEmptiedKeepsKeys,
  kSecondElectionRefused,
  kDemotionHalfIgnored,
  kRefusedCandidateUntold,
  kLateShardStaysApart,
  kSwapLeavesSlots,
  kGossipRefreshesSuspects,
  kOwnAddressGiven,
  kForgottenComesBack,
  kOldClaimBelieved,
  kSoftResetKeepsShard,
  kPrimaryFailOutlivesFailure,
  // These are our own.
  kAcksNotChecked,
  kAddressStuck,
  kAlarmBelieved,
  kAnswersDropped,
  kBarrierIgnored,
  kClaimsBeforeDisk,
  kDataAgeIgnored,
  kElectionsQueue,
  kEmptyClaimBelieved,
  kEpochsInMinority,
  kEpochsMayCollide,
  kEpochsUnbounded,
  kFailAlone,
  kFailNeverCleared,
  kFailOutlivesPromotion,
  kFailoverNeverEnds,
  kForeignDataElected,
  kForgetWithoutBlacklist,
  kForgetsVote,
  kFormerOwnerIgnored,
  kFormerVotersCount,
  kGivenUpSlotsKept,
  kImportSteals,
  kImportWithoutEpoch,
  kLeaseIgnored,
  kLockedVotersAsked,
  kMigrationAtOnce,
  kMigrationHerd,
  kMinorityServes,
  kNoAlarm,
  kNoDemotion,
  kNoDuePings,
  kNoFailBroadcast,
  kNoFailoverIgnored,
  kNoIntroductions,
  kNoLinkReset,
  kNoPoll,
  kNoUpdate,
  kOldClaimsWin,
  kOldRefusalTrusted,
  kOldWordsCount,
  kPingsInWaves,
  kQuorumOfTheLiving,
  kRefusalIgnored,
  kReportsNeverExpire,
  kReportsNotWithdrawn,
  kRestartUnchecked,
  kSilentClaimantServes,
  kSilentLinksStay,
  kSlotCommandsUnsynced,
  kSplitVoteWaits,
  kSuccessorHasty,
  kSuspicionsUntold,
  kTakeoverWithoutEpoch,
  kTrustTheFuture,
  kVoteNeedsLink,
  kVoteTwice,
  kWinnerWithoutQuorum,
  kZeroDelayStops,
  // These concern leases.
  kFirstLeaseFromVotes,
  kForgetErasesGrants,
  kGrantsByOwnTimeout,
  kManualFailoverHasty,
  kSuccessorForgetsWait,
  // These are in the data plane, and act only in runs with a workload.
  kAofKeepsOldData,
  kBacklogUnbounded,
  kCursorAbove53Bits,
  kEvictionNotReplicated,
  kExpiryNotReplicated,
  kExportSkipsWrites,
  kFailedWriteAcknowledged,
  kFirstSyncAtZero,
  kFlushCutsSnapshot,
  kForeignKeysLoaded,
  kFsyncClaimedEarly,
  kLeaseCheckedBeforeFsync,
  kLinkUpWhileLoading,
  kLoadingReplicaCounts,
  kMaxmemoryIgnored,
  kMigrateDropsExpiry,
  kMigrateNotReplicated,
  kOldFsyncCounts,
  kPauseMissesScripts,
  kPromotionKeepsId,
  kPsyncBeyondFork,
  kReadsIgnoreLease,
  kReplyBeforeAof,
  kRewriteDropsPosition,
  kScanSkipsSlot,
  kShutdownMarkerStays,
  kSpopReplicatedAsIs,
  kStaleClock,
  kSyncNotSaved,
  kSyncSkipsWrites,
  kTransactionNotAtomic,
  kUncheckedSlotsMove,
  kWaitCountsTwice,
  kWaitMissesTransaction,
  kWatchIgnored,
  // Each removes one safeguard of synchronous replication (core/sync/README.md).
  kSyncAllCopies,
  kSyncAwaitJoiner,
  kSyncCaughtUp,
  kSyncCommitAnswer,
  kSyncCommitRelease,
  kSyncConfirmDrop,
  kSyncConfirmFirst,
  kSyncCopyId,
  kSyncFollowTerm,
  kSyncHoldReads,
  kSyncInSet,
  kSyncKeepKeys,
  kSyncKeepRecord,
  kSyncLeaseWait,
  kSyncNewerRecord,
  kSyncNoTimeout,
  kSyncOneSeat,
  kSyncOneVote,
  kSyncReadRound,
  kSyncSavedTerm,
  kSyncSeatAfterConfirm,
  kSyncSeatId,
  kSyncTermInConfirm,
  kSyncWaitBeforeGrow,
  // These concern fences, and recovery in a damaged cluster.
  kVotesExpire,
  kRestartReopensSuccession,
  kRestartConfirmsSuccessor,
  kAbsentReplicaAwaited,
  kFailWithoutSuccessor,
  kLostVoteWaits,
  kFencesNotSaved,
  kFencesNotSent,
  kNoReelection,
  // These concern disks, roles and shutdowns.
  kUnsavedClaimServes,
  kLateClaimStands,
  kBestEffortIgnored,
  kFullDiskStaysPrimary,
  kReplicaRingStays,
  kShutdownStopsVoting,
  // These concern the progress of synchronous replication.
  kSyncUnconfirmedDrop,
  kSyncWitnessBlocks,
  kRestartWithoutBacklog,
  // These are in the data plane, too.
  kSnapshotCausesEviction,
  kDepartedKeysStay,
  kFinishedImportDropped,
  kSyncTailOfOwnStream,
  kShardIdsAssumedUnique,
  kSyncSeatsWithoutMajority,
  kForgottenNodeReturns,
  kRestartedMemberLeaves,
  kImportsNotSaved,
  kSilenceOnWallClock,
  kRewriteWaitsForDisk,
  kRetryForcesVotes,
};

struct BugInfo {
  std::string_view name;
  std::string_view about;   // what goes wrong, in a sentence without its dot
  std::string_view source;  // who had it
};

const BugInfo& InfoOf(Bug bug);
std::optional<Bug> FindBug(std::string_view name);
// Every name that FindBug knows, in the order of Bug.
std::vector<std::string_view> BugNames();

class BugSet {
 public:
  bool Has(Bug bug) const { return bits_.test(static_cast<size_t>(bug)); }
  void Add(Bug bug) { bits_.set(static_cast<size_t>(bug)); }

 private:
  std::bitset<kCount<Bug>> bits_;
};

// Plants `bug` in the rules of any release.
void Plant(Bug bug, Rules* rules);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_SETTINGS_BUGS_H_
