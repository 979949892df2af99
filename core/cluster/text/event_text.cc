#include "core/cluster/text/event_text.h"

#include "absl/strings/str_cat.h"
#include "core/base/enum_names.h"
#include "core/base/strings.h"
#include "core/bus/codec.h"
#include "core/bus/types.h"

namespace gossamer {
namespace {

using absl::StrCat;

// An event with its nodes' names.
struct NamedEvent {
  const Event& event;
  std::string subject;
  std::string other;  // empty: there is none
};

// Returns ", introduced by X" and its like, or nothing when there is no other node.
std::string WithOther(const NamedEvent& w, std::string_view words) {
  return w.other.empty() ? "" : StrCat(ToAbsl(words), w.other);
}

std::string FailText(const NamedEvent& w) {
  if (!w.other.empty()) return StrCat("FAIL message about ", w.subject, " from ", w.other);
  return StrCat("Marking node ", w.subject, " as failing: ", w.event.value,
                " voters have reported it");
}

std::string StateText(const Event& event) {
  if (event.value != 0) return "Cluster state changed: ok";
  return StrCat("Cluster state changed: fail (", ToAbsl(NameOf(event.reason)), ")");
}

// Each of these returns nothing for the events of the others.

std::string HealthText(const NamedEvent& w) {
  switch (w.event.type) {
    case EventType::kPfailSet:
      return StrCat("Node ", w.subject, " possibly failing: silent for ", w.event.value, " ms");
    case EventType::kPfailCleared:
      return StrCat("Node ", w.subject, " is responding again: no longer possibly failing");
    case EventType::kFailSet:
      return FailText(w);
    case EventType::kFailCleared:
      return StrCat("Clear FAIL state for node ", w.subject, ": it is reachable again");
    case EventType::kStateChanged:
      return StateText(w.event);
    case EventType::kPersistFailed:
      return "Cannot save nodes.conf (see runbook.md#nodesconf-cannot-be-saved)";
    case EventType::kClaimWithdrawn:
      return StrCat("Claim to ", w.event.value,
                    " slots withdrawn: nodes.conf was not saved in time");
    case EventType::kEpochWithdrawn:
      return StrCat("Back to config epoch ", w.event.epoch.value,
                    ": the new one was not saved to nodes.conf in time");
    case EventType::kHandoverAsked:
      return StrCat("Asking replica ", w.subject, " to take over: nodes.conf cannot be saved");
    case EventType::kRingBroken:
      return StrCat("Now a primary: this node and ", w.subject, " were in a ring of replicas");
    case EventType::kSlotsLost:
      return StrCat(w.event.value, " slots that contain keys are now owned by other nodes");
    default:
      return "";
  }
}

std::string ElectionText(const NamedEvent& w) {
  const uint64_t epoch = w.event.epoch.value;
  switch (w.event.type) {
    case EventType::kElectionScheduled:
      return StrCat("Election for the failed primary ", w.subject, " starts in ", w.event.value,
                    " ms");
    case EventType::kElectionDelayed:
      return StrCat("Election delayed by ", w.event.value, " ms: the rank changed");
    case EventType::kElectionStarted:
      return StrCat("Asking for votes to replace ", w.subject, " in epoch ", epoch,
                    w.event.value != 0 ? " (manual failover)" : "");
    case EventType::kElectionExpired:
      return StrCat("Election of epoch ", epoch, " expired with ", w.event.value, " votes");
    case EventType::kElectionRestarted:
      if (w.event.value != 0) return "Election restarted: too many voters have refused";
      return StrCat("Election restarted: ", w.other, " claims a newer epoch");
    case EventType::kElectionWon:
      return StrCat("Election won in epoch ", epoch, " with ", w.event.value, " votes");
    case EventType::kVoteGranted:
      return StrCat("Vote granted to ", w.subject, " for epoch ", epoch);
    case EventType::kVoteRefused:
      return StrCat("Vote refused to ", w.subject, " for epoch ", epoch, ": ",
                    ToAbsl(RefusalText(w.event.value)));
    case EventType::kVoteReceived:
      return StrCat("Vote of ", w.subject, " received, ", w.event.value, " so far");
    default:
      return "";
  }
}

std::string FailoverText(const NamedEvent& w) {
  switch (w.event.type) {
    case EventType::kCantFailover:
      return StrCat("Cannot fail over: ", ToAbsl(CantFailoverText(w.event.value)));
    case EventType::kPromoted:
      return StrCat("Promoted to primary with config epoch ", w.event.epoch.value);
    case EventType::kBecameReplica:
      return StrCat("Now a replica of ", w.subject, WithOther(w, ", no longer of "));
    case EventType::kManualFailoverStarted:
      return StrCat("Manual failover of ", w.subject, " started", WithOther(w, ": asked by "));
    case EventType::kManualFailoverReady:
      return StrCat("Manual failover: caught up at offset ", w.event.value);
    case EventType::kManualFailoverTimedOut:
      return "Manual failover timed out";
    case EventType::kReelectionStarted:
      return StrCat("Requesting re-election in epoch ", w.event.epoch.value, ": the candidate ",
                    w.subject, " has received votes and has not reported the result");
    case EventType::kReelected:
      return StrCat("Re-elected in epoch ", w.event.epoch.value, " with ", w.event.value, " votes");
    case EventType::kStandstill:
      return StrCat("Standstill: ", w.event.subject.valid() ? w.subject : "another node",
                    " may be serving this node's slots, and too few primaries can vote to "
                    "rule that out. If it is down, send CLUSTER FAILOVER TAKEOVER to this node"
                    " (see runbook.md#a-primary-reports-a-standstill)");
    case EventType::kReplicaMigrated:
      return StrCat("Migrating to the orphaned primary ", w.subject, WithOther(w, " from "));
    default:
      return "";
  }
}

std::string DataCheckText(const NamedEvent& w) {
  switch (w.event.type) {
    case EventType::kDataCheckStarted:
      return StrCat("Checking whether a replica has newer data; replicas: ", w.event.value);
    case EventType::kNewerReplica:
      return StrCat("Replica ", w.subject, " has newer data: ",
                    w.event.value != 0 ? "copying it" : "asking it to take over");
    case EventType::kDataCheckPassed:
      if (!w.event.subject.valid()) return "No replica has newer data";
      return StrCat("The data of replica ", w.subject, " was copied");
    case EventType::kDataCheckFailed:
      return StrCat("Serving data that may lack acknowledged writes: ",
                    w.event.value != 0 ? "a newer replica could be neither elected nor copied"
                                       : "a replica has not answered",
                    " (see runbook.md#writes-may-be-missing)");
    default:
      return "";
  }
}

std::string ViewText(const NamedEvent& w) {
  const uint64_t epoch = w.event.epoch.value;
  switch (w.event.type) {
    case EventType::kRoleChanged:
      return StrCat("Node ", w.subject, " is now a ",
                    w.other.empty() ? "primary" : StrCat("replica of ", w.other));
    case EventType::kSlotsChanged:
      return StrCat("Node ", w.subject, " took ", w.event.value, " slots with config epoch ",
                    epoch);
    case EventType::kConfigEpochChanged:
      return StrCat("Config epoch of ", w.subject, " is now ", epoch);
    case EventType::kCurrentEpochChanged:
      return StrCat("Current epoch is now ", epoch);
    case EventType::kEpochCollision:
      return StrCat("Config epoch collision with ", w.subject, ": mine is now ", epoch);
    case EventType::kEpochRefused:
      return StrCat("Epoch ", epoch, " of ", w.subject, " refused: it is too far ahead");
    case EventType::kStaleIgnored:
      return StrCat("Stale message from ", w.subject, " ignored");
    case EventType::kAddressChanged:
      return StrCat("Address of ", w.subject, " changed");
    default:
      return "";
  }
}

std::string MembershipText(const NamedEvent& w) {
  switch (w.event.type) {
    case EventType::kNodeAdded:
      return StrCat("Node ", w.subject, " added", WithOther(w, ", introduced by "));
    case EventType::kNodeRemoved:
      return StrCat("Node ", w.subject, " removed");
    case EventType::kNodeRefused:
      return StrCat("Node ", w.subject, " not added", WithOther(w, ", introduced by "),
                    ": the node table is full");
    case EventType::kHandshakeStarted:
      return StrCat("Handshake with ", w.subject, " started");
    case EventType::kHandshakeDone:
      return StrCat("Handshake with ", w.subject, " completed");
    case EventType::kHandshakeTimedOut:
      return StrCat("Handshake with ", w.subject, " timed out");
    case EventType::kUnknownSender:
      return StrCat("Message (", ToAbsl(MessageTypeName(static_cast<MessageType>(w.event.value))),
                    ") from the unknown node ", w.subject, " ignored");
    default:
      return "";
  }
}

std::string LinkText(const NamedEvent& w) {
  switch (w.event.type) {
    case EventType::kIdMismatch:
      return StrCat("Node ", w.other, " answers at the address of ", w.subject);
    case EventType::kLinkDown:
      return StrCat(w.event.value != 0 ? "Inbound" : "Outbound", " link of ", w.subject,
                    " is down");
    case EventType::kLinkReset:
      return StrCat("Link to ", w.subject, " closed: no reply for half the node timeout");
    case EventType::kLinkBufferExceeded:
      return StrCat("Link of ", w.subject, " closed: its send buffer is full");
    case EventType::kBadFrame:
      return StrCat("Malformed message on a bus link of ", w.subject, ": ",
                    ToAbsl(FrameErrorName(static_cast<FrameError>(w.event.value))));
    default:
      return "";
  }
}

}  // namespace

std::string EventText(const Event& event, const NameInLog& name) {
  const NamedEvent words = {event, event.subject.valid() ? name(event.subject) : "(none)",
                            event.other.valid() ? name(event.other) : ""};
  for (const auto text :
       {HealthText, ElectionText, FailoverText, DataCheckText, ViewText, MembershipText}) {
    if (std::string line = text(words); !line.empty()) return line;
  }
  return LinkText(words);
}

std::string_view ReasonWord(const Event& event) {
  if (event.type == EventType::kVoteRefused) {
    return NameOf(static_cast<VoteRefusal>(event.value));
  }
  // Of the others 0 stands for no reason.
  if (event.type == EventType::kStateChanged && event.reason != StateReason::kNone) {
    return NameOf(event.reason);
  }
  if (event.value == 0) return "";
  if (event.type == EventType::kCantFailover) {
    return NameOf(static_cast<CantFailover>(event.value));
  }
  return event.type == EventType::kBadFrame ? FrameErrorName(static_cast<FrameError>(event.value))
                                            : "";
}

uint64_t StoredEpoch(const Event& event) {
  return event.type == EventType::kStateChanged ? static_cast<uint64_t>(event.reason)
                                                : event.epoch.value;
}

EventLevel LevelOf(EventType type) {
  switch (type) {
    case EventType::kLinkDown:
    case EventType::kStaleIgnored:
    case EventType::kCurrentEpochChanged:
    case EventType::kVoteReceived:
    case EventType::kElectionDelayed:
    case EventType::kHandshakeStarted:
      return EventLevel::kVerbose;
    case EventType::kEpochCollision:
    case EventType::kIdMismatch:
    case EventType::kBadFrame:
    case EventType::kNodeRefused:
    case EventType::kEpochRefused:
    case EventType::kLinkBufferExceeded:
    case EventType::kPersistFailed:
    case EventType::kSlotsLost:
    case EventType::kNewerReplica:
    case EventType::kDataCheckFailed:
    case EventType::kStandstill:
    case EventType::kClaimWithdrawn:
    case EventType::kHandoverAsked:
    case EventType::kRingBroken:
    case EventType::kEpochWithdrawn:
      return EventLevel::kWarning;
    default:
      return EventLevel::kNotice;
  }
}

std::string_view CantFailoverText(int64_t reason) {
  switch (static_cast<CantFailover>(reason)) {
    case CantFailover::kDataAge:
      return "its data is too old";
    case CantFailover::kWaitingDelay:
      return "its election delay has not elapsed";
    case CantFailover::kExpired:
      return "its election expired";
    case CantFailover::kWaitingVotes:
      return "it is waiting for votes";
    case CantFailover::kNewToPrimary:
      return "its primary has not asked it for a lease yet";
    case CantFailover::kNoData:
      return "it has none of its primary's data, and cluster-replica-no-failover is if-empty";
    case CantFailover::kNone:
      break;
  }
  return "nothing prevents it";
}

std::string_view RefusalText(int64_t reason) {
  switch (static_cast<VoteRefusal>(reason)) {
    case VoteRefusal::kNotSafeToJoin:
      return "the voter has just restarted";
    case VoteRefusal::kOldEpoch:
      return "the request's epoch is old";
    case VoteRefusal::kAlreadyVoted:
      return "the voter has already voted in this epoch";
    case VoteRefusal::kNotReplica:
      return "the voter does not see the candidate as a replica";
    case VoteRefusal::kPrimaryUp:
      return "the voter has not marked its primary FAIL";
    case VoteRefusal::kRevoteLock:
      return "the voter recently voted for this shard";
    case VoteRefusal::kStaleSlots:
      return "a newer owner has one of its slots";
    case VoteRefusal::kNoLink:
      return "the voter has no link to it";
  }
  return "unknown";
}

}  // namespace gossamer
