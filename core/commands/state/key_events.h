// Keyspace notifications. Each event is published on a channel that names the key, and on one that
// names the event. The directive notify-keyspace-events chooses them.
//
// A command notes its events, and they are published when it has run. SOURCE: Valkey 9.1, notify.c
// notifyKeyspaceEvent(). Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_KEY_EVENTS_H_
#define GOSSAMER_CORE_COMMANDS_STATE_KEY_EVENTS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/keyspace/keyspace.h"

namespace gossamer {

struct DataState;
class CommandHost;

// Bit flags, one for each letter of notify-keyspace-events.
enum class KeyEventKind : uint32_t {
  kByKey = 1 << 0,    // K: on channels of keys
  kByEvent = 1 << 1,  // E: on channels of events
  kGeneric = 1 << 2,
  kString = 1 << 3,
  kList = 1 << 4,
  kSet = 1 << 5,
  kHash = 1 << 6,
  kSortedSet = 1 << 7,
  kExpired = 1 << 8,
  kEvicted = 1 << 9,
  kStream = 1 << 10,
  kModule = 1 << 11,
  kMiss = 1 << 12,
  kNew = 1 << 13,
  kPathHash = 1 << 14,
};

struct KeyEvent {
  KeyEventKind kind = KeyEventKind::kGeneric;
  std::string event;
  DatabaseId database;
  std::string key;
};

// Reads and shows a set of kinds as the directive has it: a letter each, `A` for most of them.
std::optional<uint32_t> ParseKeyEventKinds(std::string_view letters);
std::string KeyEventKindsText(uint32_t kinds);

void NoteKeyEvent(DataState* data, KeyEventKind kind, std::string_view event, DatabaseId database,
                  std::string_view key);
// Publishes all that was noted.
void PublishKeyEvents(DataState* data, CommandHost* host);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_KEY_EVENTS_H_
