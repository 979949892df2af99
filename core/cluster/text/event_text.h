// These functions format an event as a log line, for the server and for simulated nodes.
//
// Log readers know some lines of Valkey's by their beginnings ("Marking node", "Cluster state
// changed: ok"), so events that Valkey logs too begin alike. Thread safety: pure functions.
#ifndef GOSSAMER_CORE_CLUSTER_TEXT_EVENT_TEXT_H_
#define GOSSAMER_CORE_CLUSTER_TEXT_EVENT_TEXT_H_

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/cluster/state/event.h"

namespace gossamer {

// Returns a node's name for the log line. Called only for valid keys.
using NameInLog = std::function<std::string(NodeKey)>;

std::string EventText(const Event& event, const NameInLog& name);

// Returns the word for why it happened, such as "minority" or "old-epoch", or nothing for events
// that have no reason.
std::string_view ReasonWord(const Event& event);

// Returns the event's epoch as files and digests have it: a state change has its reason there, as a
// number.
uint64_t StoredEpoch(const Event& event);

// An event's log level, as in Valkey.
enum class EventLevel : uint8_t { kVerbose, kNotice, kWarning };
EventLevel LevelOf(EventType type);

// Names a CantFailover, as an event carries it: "its data is too old".
std::string_view CantFailoverText(int64_t reason);
// Names a VoteRefusal: "the request's epoch is old".
std::string_view RefusalText(int64_t reason);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_TEXT_EVENT_TEXT_H_
