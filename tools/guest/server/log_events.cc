#include "tools/guest/server/log_events.h"

#include <algorithm>
#include <cstdint>

#include "core/base/strings.h"
#include "core/cluster/state/state.h"
#include "core/cluster/text/event_text.h"
#include "tools/guest/server/log_line.h"

namespace gossamer::real {
namespace {

// A line that begins with `beginning` and contains `part`. The first match counts.
struct Phrase {
  std::string_view beginning;
  std::string_view part;
  EventType type;
  int64_t value = 0;
};

template <class Enum>
constexpr int64_t ValueOf(Enum value) {
  return static_cast<int64_t>(value);
}

constexpr Phrase Denial(std::string_view part, VoteRefusal reason) {
  return {"Failover auth denied", part, EventType::kVoteRefused, ValueOf(reason)};
}
constexpr Phrase Obstacle(std::string_view beginning, std::string_view part, CantFailover reason) {
  return {beginning, part, EventType::kCantFailover, ValueOf(reason)};
}
constexpr Phrase Manual(std::string_view beginning, ManualFailoverMode mode) {
  return {beginning, "", EventType::kManualFailoverStarted, ValueOf(mode)};
}

// ParseLogLine knows the other lines.
constexpr Phrase kPhrases[] = {
    Denial("not safe", VoteRefusal::kNotSafeToJoin),
    Denial("curEpoch", VoteRefusal::kOldEpoch),
    Denial("already voted", VoteRefusal::kAlreadyVoted),
    Denial("is up", VoteRefusal::kPrimaryUp),
    Denial("can't vote", VoteRefusal::kRevoteLock),
    Denial(": slot ", VoteRefusal::kStaleSlots),
    Denial("", VoteRefusal::kNotReplica),
    {"Vote refused", "", EventType::kVoteRefused},
    Obstacle("Currently unable to failover", "Disconnected", CantFailover::kDataAge),
    Obstacle("Currently unable to failover", "no data", CantFailover::kNoData),
    Obstacle("Cannot fail over", "if-empty", CantFailover::kNoData),
    Obstacle("Cannot fail over", "too old", CantFailover::kDataAge),
    {"Currently unable to failover", "expired", EventType::kElectionExpired},
    {"Failover election in progress", "", EventType::kElectionRestarted},
    {"Failover election for epoch", "cannot reach quorum", EventType::kElectionRestarted, 1},
    {"Election restarted", "refused", EventType::kElectionRestarted, 1},
    {"Election restarted", "", EventType::kElectionRestarted},
    Manual("Manual failover user request", ManualFailoverMode::kDefault),
    Manual("Manual failover requested", ManualFailoverMode::kDefault),
    Manual("Manual failover of", ManualFailoverMode::kDefault),
    Manual("Forced failover", ManualFailoverMode::kForce),
    Manual("Taking over the", ManualFailoverMode::kTakeover),
    {"All ", "manual failover can start", EventType::kManualFailoverReady},
    {"Manual failover: caught up", "", EventType::kManualFailoverReady},
    {"Manual failover timed out", "", EventType::kManualFailoverTimedOut},
    {"Migrating to", "orphaned", EventType::kReplicaMigrated},
    {"Back to config epoch", "", EventType::kEpochWithdrawn},
    {"Checking whether a replica has newer", "", EventType::kDataCheckStarted},
};

// A line that contains `part`. Each occurrence of an event logs exactly one such line.
struct DataPhrase {
  std::string_view part;
  DataEventType type;
};

constexpr DataPhrase kDataPhrases[] = {
    {"Background saving started", DataEventType::kSnapshotStarted},
    {"Beginning forklessSaveToDisk", DataEventType::kSnapshotStarted},
    {"Background append only file rewriting started", DataEventType::kAofRewriteStarted},
    {"REPLICA sync: receiving", DataEventType::kTransferStarted},
    // Valkey and Redis. Their lines about the BGSAVE of a full sync can come seconds after the
    // request, so the three reasons for declining a partial sync stand for it.
    {"Full resync requested by", DataEventType::kFullSyncRequested},
    {"Partial resynchronization not accepted", DataEventType::kFullSyncRequested},
    {"Unable to partial resync with", DataEventType::kFullSyncRequested},
    {"REPLICA sync: Finished with success", DataEventType::kInSync},
    {"Successful partial resynchronization with", DataEventType::kInSync},
    // gossamer-server. When a line is reworded, its old phrase stays for earlier releases.
    {"asks for a full synchronization", DataEventType::kFullSyncRequested},
    {"REPLICA sync: in sync", DataEventType::kInSync},
    {"Sync replication: Won term", DataEventType::kTermWon},
    {"Sync replication: Dropping", DataEventType::kCopyDropped},
};

std::optional<Event> EventOf(LogEventKind kind) {
  using enum LogEventKind;
  switch (kind) {
    case kPfail:
      return Event{EventType::kPfailSet};
    case kFail:
      return Event{EventType::kFailSet};
    case kElectionScheduled:
      return Event{EventType::kElectionScheduled};
    case kElectionStarted:
      return Event{EventType::kElectionStarted};
    case kElectionWon:
      return Event{EventType::kElectionWon};
    case kElectionExpired:
      return Event{EventType::kElectionExpired};
    case kStateOk:
      return Event{.type = EventType::kStateChanged, .value = 1};
    case kStateFail:
      return Event{EventType::kStateChanged};
    default:
      return std::nullopt;
  }
}

void ReadDetails(std::string_view text, LoggedEvent* logged) {
  Event& event = logged->event;
  std::string_view previous;
  for (const std::string_view token :
       SplitWords(text.substr(0, text.find(" in shard")), " ,.:()")) {
    if (const auto name = NodeName::Parse(token)) logged->node = name;
    uint64_t number = 0;
    if (previous == "epoch" && event.epoch.value == 0) ParseU64(token, &event.epoch.value);
    if ((token == "ms" || token == "milliseconds") && event.type == EventType::kElectionScheduled &&
        ParseU64(previous, &number)) {
      event.value = static_cast<int64_t>(number);
    }
    for (const StateReason reason :
         {StateReason::kNoLease, StateReason::kDataCheck, StateReason::kMinority}) {
      if (token == NameOf(reason)) event.reason = reason;
    }
    previous = token;
  }
  for (int64_t i = 0; event.type == EventType::kVoteRefused && i <= ValueOf(VoteRefusal::kNoLink);
       ++i) {
    if (text.ends_with(RefusalText(i))) event.value = i;
  }
}

}  // namespace

std::optional<LoggedEvent> EventInLog(std::string_view line) {
  const std::optional<LogLine> split = SplitLogLine(line);
  if (!split) return std::nullopt;
  const std::string_view text = split->text;
  const auto* const phrase = std::ranges::find_if(kPhrases, [text](const Phrase& one) {
    return text.starts_with(one.beginning) && text.find(one.part) != std::string_view::npos;
  });
  std::optional<Event> event;
  if (phrase != std::end(kPhrases)) {
    event = {.type = phrase->type, .value = phrase->value};
  } else if (const auto parsed = ParseLogLine(line)) {
    event = EventOf(parsed->kind);
  }
  if (!event) return std::nullopt;
  LoggedEvent logged = {*event, std::nullopt};
  ReadDetails(text, &logged);
  return logged;
}

std::optional<DataEvent> DataEventInLog(std::string_view text) {
  for (const DataPhrase& phrase : kDataPhrases) {
    if (text.find(phrase.part) != std::string_view::npos) return DataEvent{phrase.type};
  }
  return std::nullopt;
}

bool ReportsReady(std::string_view line) {
  return line.find("Ready to accept connections") != std::string_view::npos;
}

}  // namespace gossamer::real
