// Events: what a node decided or noticed, as data, in the order in which it happened.
//
// They are all that the core tells of its reasons: reports, checkers, logs and digests are made
// from them. The core itself never reads one back.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_EVENT_H_
#define GOSSAMER_CORE_CLUSTER_STATE_EVENT_H_

#include <cstddef>
#include <cstdint>

#include "core/base/enum_names.h"
#include "core/base/ids.h"

namespace gossamer {

// Each comment gives the meaning of Event::subject, other, reason, epoch and value; what it does
// not name is unset.
enum class EventType : uint8_t {
  kPfailSet,      // subject: suspect; value: silent for ms
  kPfailCleared,  // subject
  kFailSet,  // subject; other: sender of the FAIL message or kNoKey for a quorum; value: reports
             // counted
  kFailCleared,        // subject
  kStateChanged,       // value: 1 ok, 0 fail; reason
  kElectionScheduled,  // subject: failed primary; value: delay in ms
  kElectionDelayed,  // subject: failed primary; value: ms added (as a signed number) after a change
                     // of rank
  kElectionStarted,  // subject: failed primary; epoch; value: 1 for a manual failover
  kElectionExpired,  // subject: failed primary; epoch; value: votes received
  kElectionRestarted,  // other: the node with the newer claim; value: 1 refused by voters instead
  kElectionWon,        // subject: failed primary; epoch; value: votes received
  kCantFailover,       // subject: primary; value: CantFailover as a number
  kVoteGranted,        // subject: candidate; epoch
  kVoteRefused,        // subject: candidate; epoch: of the request; value: VoteRefusal as a number
  kVoteReceived,       // subject: voter; epoch: of the voter's header; value: votes so far
  kPromoted,           // subject: old primary or kNoKey; epoch: new config epoch
  kBecameReplica,      // subject: new primary; other: old primary or kNoKey
  kRoleChanged,        // subject: peer; other: its primary or kNoKey
  kSlotsChanged,       // subject: new owner; epoch: its config epoch; value: number of slots gained
  kConfigEpochChanged,      // subject (a peer or myself); epoch: new
  kCurrentEpochChanged,     // epoch: new
  kEpochCollision,          // subject: peer with my config epoch; epoch: my new one
  kEpochRefused,            // subject: sender; epoch: claimed, too far ahead
  kStaleIgnored,            // subject: sender of an outdated role claim
  kNodeAdded,               // subject; other: who introduced it or kNoKey
  kNodeRemoved,             // subject
  kNodeRefused,             // subject: known by gossip only, table full; other: introducer
  kHandshakeStarted,        // subject: temporary key
  kHandshakeDone,           // subject: final key; other: temporary key (gone)
  kHandshakeTimedOut,       // subject: temporary key
  kIdMismatch,              // subject: whom the link was for; other: who answered
  kAddressChanged,          // subject
  kLinkDown,                // subject: peer or kNoKey; value: 1 inbound, 0 outbound
  kLinkReset,               // subject: peer; half-timeout reset
  kLinkBufferExceeded,      // subject: peer or kNoKey
  kManualFailoverStarted,   // subject: primary; value: ManualFailoverMode as a number
  kManualFailoverReady,     // subject: primary; value: offset reached
  kManualFailoverTimedOut,  //
  kReplicaMigrated,         // subject: orphaned primary; other: primary left
  kBadFrame,                // subject: peer or kNoKey; value: FrameError as a number
  kUnknownSender,     // subject: sender of a message that only known nodes may send; value: message
                      // type
  kPersistFailed,     // value: ticket
  kSlotsLost,         // value: number of slots with keys that I no longer own
  kDataCheckStarted,  // value: number of replicas
  kNewerReplica,      // subject: replica; value: 1 its data are copied, 0 it is asked to take over
  kDataCheckPassed,   // subject: the replica whose data were copied, or kNoKey
  kDataCheckFailed,   // value: 1 a replica has newer data, 0 a replica has not answered
  kReelectionStarted,  // subject: the candidate that fences me, or kNoKey; epoch
  kReelected,          // epoch; value: votes, including my own
  kStandstill,         // subject: the member that may be serving my slots, or kNoKey
  kClaimWithdrawn,     // subject: the owner of the slots or kNoKey; value: number of slots
  kHandoverAsked,      // subject: replica
  kRingBroken,         // subject: former primary
  kEpochWithdrawn,     // epoch: the config epoch that the node returns to
};

enum class StateReason : uint8_t { kNone, kNotFullCoverage, kMinority, kNoLease, kDataCheck };
enum class CantFailover : uint8_t {
  kNone,
  kDataAge,
  kWaitingDelay,
  kExpired,
  kWaitingVotes,
  kNewToPrimary,
  kNoData
};
enum class VoteRefusal : uint8_t {
  kNotSafeToJoin,  // the voter restarted less than the writable delay ago
  kOldEpoch,       // the request's currentEpoch is below the voter's
  kAlreadyVoted,   // the voter's lastVoteEpoch is the current epoch
  kNotReplica,     // the candidate is a primary, or its primary is unknown to the voter
  kPrimaryUp,      // the candidate's primary is not FAIL, and the request does not force
  kRevoteLock,     // the voter voted for this shard less than 2 T ago
  kStaleSlots,     // a claimed slot has an owner with a newer config epoch
  kNoLink,         // the vote was given and is lost: no outbound link can carry it
};

struct Event {
  EventType type = EventType::kPfailSet;
  NodeKey subject = {};
  NodeKey other = {};
  StateReason reason = StateReason::kNone;
  Epoch epoch = {};
  int64_t value = 0;

  friend bool operator==(const Event&, const Event&) = default;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_EVENT_H_
