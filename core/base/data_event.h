// A DataEvent is a step of a node's data plane: replication, persistence, migration or shutdown.
// The node emits one for each notice and warning that it logs, so that programs need not read the
// log. The cluster protocol has its own events, in core/cluster/state/event.h.
//
// Events are in no digest or file, and their numbers may change between releases.
// Thread safety: values.
#ifndef GOSSAMER_CORE_BASE_DATA_EVENT_H_
#define GOSSAMER_CORE_BASE_DATA_EVENT_H_

#include <cstdint>

namespace gossamer {

enum class DataEventType : uint8_t {
  // Administration.
  kAclSaveFailed,
  kConfigRewritten,
  kConfigRewriteFailed,
  kDirectiveIgnored,
  kDebugCrash,
  kDebugLog,
  kReloadFailed,
  kSlowScript,
  kPasswordIgnored,
  // Shutdown.
  kShutdownRequested,
  kShutdownAwaitsDrop,
  kShutdownAwaitsClaim,
  kShutdownAwaitsWrites,
  kShutdownReplicasCounted,
  kShutdownReplicasBehind,
  kShutdownFailoverTimedOut,
  kShutdownFailoverUnsupported,
  kShutdownWithoutSuccessor,
  kShutdownFailoverRequested,
  kShutdownAborted,
  kShutdownNotRecorded,
  // Clients.
  kClientEvicted,
  kCommitTimedOut,
  kTermEndedBeforeCommit,
  kQueryBufferExceeded,
  kLeaseExpiredBeforeReply,
  kOutputLimitExceeded,
  kChannelMessagesDropped,
  // The cluster member.
  kStateReasonChanged,
  kNodesConfStalled,
  kNodesConfRecovered,
  kNodesConfSaveFailed,
  kDataThreadStallChanged,
  // Slots.
  kKeysLoadedWithoutSlots,
  kLastSlotLost,
  kForeignKeysDeleted,
  kUnassignedSlotsSkipped,
  kUnassignedSlotsClaimed,
  kMigrationStateChanged,
  kSlotHandoverDecided,
  // Snapshots.
  kSnapshotStarted,
  kSnapshotFailed,
  kSnapshotFinished,
  kSnapshotAborted,
  kSnapshotCancelled,
  kSaveFailed,
  kSaveFinished,
  kSavePointReached,
  kSnapshotBudgetRaised,
  kReplicaBackupEnded,
  // The append-only file, and loading.
  kAofManifestHasEmptyLine,
  kAofCreatedFromSnapshot,
  kAofEnabled,
  kAofBaseRejected,
  kAofBaseAdopted,
  kAofWriteFailed,
  kAofSyncFailed,
  kAofManifestSyncFailed,
  kAofFailureIsFatal,
  kAofRewriteStarted,
  kAofRewriteFinished,
  kAofRewriteFailed,
  kAofRewriteAborted,
  kAofTruncated,
  kAofCommandsSkipped,
  kAofDamaged,
  kEmptyKeySkipped,
  kEmptyKeysCounted,
  kDataLoaded,
  // Replication, on the primary.
  kInvalidSyncOffset,
  kReplicaReconnected,
  kPartialSyncAccepted,
  kFullSyncRequested,
  kFullSyncSpillFailed,
  kFullSyncSpilled,
  kFullSyncWriteFailed,
  kFullSyncSnapshotFinished,
  kFullSyncReadFailed,
  kReplicaDisconnected,
  kReplicaSentCommand,
  kReplicaHasLostWrites,
  kBacklogFreed,
  kFailoverRequested,
  kFailoverTargetAsked,
  kFailoverEnded,
  // Replication, on the replica.
  kPrimaryLinkClosed,
  kTransferStarted,
  kFlushedBeforeLoad,
  kFullSyncLoadStarted,
  kFullSyncLoadFailed,
  kFullSyncNotStored,
  kFullSyncLoadedUnstored,
  kInSync,
  kOutOfSync,
  kReplicatedCommandFailed,
  kTakeoverRequested,
  kTakeoverRequestedForShutdown,
  // Synchronous replication.
  kRecordCreated,
  kRecordStaysInForce,
  kFilesOlderThanRecord,
  kCopyUnproven,
  kSyncEnableInterrupted,
  kSyncDisabled,
  kSyncDisabledByNewPrimary,
  kSyncDisabledInOtherShard,
  kTermWon,
  kTermEnded,
  kBestLogCopied,
  kCopyDropped,
  kCopyAdded,
  kLogTailTaken,
  kLogTailRejected,
  kSyncTakeover,
  kSyncStateSaveFailed,
  kSyncDegraded,
  kSyncRecovered,
  kDataDiverged,
  kSyncPeerRefused,
  kOldBackupRemoved,
  kAofOutdated,
  kDamagedFilesSetAside,
  kHistoryDiffers,
  kReplicaAwaited,
};

struct DataEvent {
  DataEventType type;
  // Distinguishes the causes or outcomes of one type, for coverage. Only equality is meaningful.
  // It never depends on IDs, offsets or times, so that each type has few variants.
  uint64_t variant = 0;
};

// Packs flags and enumerators below 32 into a variant.
template <class... Parts>
constexpr uint64_t EventVariant(Parts... parts) {
  constexpr unsigned kBits = 5;
  static_assert(sizeof...(parts) * kBits <= 64);
  uint64_t variant = 0;
  ((variant = (variant << kBits) | static_cast<uint64_t>(parts)), ...);
  return variant;
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_DATA_EVENT_H_
