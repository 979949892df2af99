#include "core/commands/key_events.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "core/commands/call.h"

namespace gossamer {
namespace {

using EventKind = KeyEventKind;

constexpr uint32_t BitOf(KeyEventKind kind) { return static_cast<uint32_t>(kind); }

// In the order in which Valkey shows them.
constexpr std::pair<char, KeyEventKind> kLetters[] = {
    {'g', EventKind::kGeneric}, {'$', EventKind::kString},  {'l', EventKind::kList},
    {'s', EventKind::kSet},     {'h', EventKind::kHash},    {'z', EventKind::kSortedSet},
    {'x', EventKind::kExpired}, {'e', EventKind::kEvicted}, {'t', EventKind::kStream},
    {'d', EventKind::kModule},  {'K', EventKind::kByKey},   {'E', EventKind::kByEvent},
    {'m', EventKind::kMiss},    {'n', EventKind::kNew}};
constexpr uint32_t kAll = BitOf(EventKind::kGeneric) | BitOf(EventKind::kString) |
                          BitOf(EventKind::kList) | BitOf(EventKind::kSet) |
                          BitOf(EventKind::kHash) | BitOf(EventKind::kSortedSet) |
                          BitOf(EventKind::kExpired) | BitOf(EventKind::kEvicted) |
                          BitOf(EventKind::kStream) | BitOf(EventKind::kModule);

// What a command is called in events. Those that need to say more note them themselves.
struct CommandEvent {
  std::string_view command;
  KeyEventKind kind;
  std::string_view event;
  // Only if the key is there afterwards: it went otherwise, and that has an event.
  bool if_present = false;
};
constexpr CommandEvent kCommandEvents[] = {
    {"append", EventKind::kString, "append"},
    {"bitfield", EventKind::kString, "setbit"},
    {"bitop", EventKind::kString, "set", true},
    {"decr", EventKind::kString, "incrby"},
    {"decrby", EventKind::kString, "incrby"},
    {"expire", EventKind::kGeneric, "expire", true},
    {"expireat", EventKind::kGeneric, "expire", true},
    {"getset", EventKind::kString, "set"},
    {"hdel", EventKind::kHash, "hdel"},
    {"hgetdel", EventKind::kHash, "hdel"},
    {"incr", EventKind::kString, "incrby"},
    {"incrby", EventKind::kString, "incrby"},
    {"incrbyfloat", EventKind::kString, "incrbyfloat"},
    {"linsert", EventKind::kList, "linsert"},
    {"lpush", EventKind::kList, "lpush"},
    {"lpushx", EventKind::kList, "lpush"},
    {"lrem", EventKind::kList, "lrem"},
    {"lset", EventKind::kList, "lset"},
    {"ltrim", EventKind::kList, "ltrim"},
    {"persist", EventKind::kGeneric, "persist"},
    {"pexpire", EventKind::kGeneric, "expire", true},
    {"pexpireat", EventKind::kGeneric, "expire", true},
    {"pfadd", EventKind::kString, "pfadd"},
    {"pfmerge", EventKind::kString, "pfadd"},
    {"psetex", EventKind::kString, "set", true},
    {"restore", EventKind::kGeneric, "restore", true},
    {"rpush", EventKind::kList, "rpush"},
    {"rpushx", EventKind::kList, "rpush"},
    {"sadd", EventKind::kSet, "sadd"},
    {"sdiffstore", EventKind::kSet, "sdiffstore", true},
    {"set", EventKind::kString, "set", true},
    {"setbit", EventKind::kString, "setbit"},
    {"setex", EventKind::kString, "set", true},
    {"setnx", EventKind::kString, "set"},
    {"setrange", EventKind::kString, "setrange"},
    {"sinterstore", EventKind::kSet, "sinterstore", true},
    {"spop", EventKind::kSet, "spop"},
    {"srem", EventKind::kSet, "srem"},
    {"sunionstore", EventKind::kSet, "sunionstore", true},
    {"zdiffstore", EventKind::kSortedSet, "zdiffstore", true},
    {"zincrby", EventKind::kSortedSet, "zincr"},
    {"zinterstore", EventKind::kSortedSet, "zinterstore", true},
    {"zrangestore", EventKind::kSortedSet, "zrangestore", true},
    {"zrem", EventKind::kSortedSet, "zrem"},
    {"zremrangebylex", EventKind::kSortedSet, "zremrangebylex"},
    {"zremrangebyrank", EventKind::kSortedSet, "zremrangebyrank"},
    {"zremrangebyscore", EventKind::kSortedSet, "zremrangebyscore"},
    {"zunionstore", EventKind::kSortedSet, "zunionstore", true},
};
static_assert(std::ranges::is_sorted(kCommandEvents, std::less<>(), &CommandEvent::command));

}  // namespace

std::optional<uint32_t> ParseKeyEventKinds(std::string_view letters) {
  uint32_t kinds = 0;
  for (const char letter : letters) {
    const auto* const known =
        std::ranges::find(kLetters, letter, &std::pair<char, KeyEventKind>::first);
    if (letter != 'A' && known == std::end(kLetters)) return std::nullopt;
    kinds |= letter == 'A' ? kAll : BitOf(known->second);
  }
  return kinds;
}

std::string KeyEventKindsText(uint32_t kinds) {
  const bool all = (kinds & kAll) == kAll;
  std::string text = all ? "A" : "";
  for (const auto& [letter, kind] : kLetters) {
    const uint32_t bit = BitOf(kind);
    if ((kinds & bit) != 0 && !(all && (kAll & bit) != 0)) text += letter;
  }
  return text;
}

void NoteKeyEvent(DataState* data, KeyEventKind kind, std::string_view event, DatabaseId database,
                  std::string_view key) {
  if ((data->options.key_events & BitOf(kind)) == 0) return;
  data->key_events.push_back({kind, std::string(event), database, std::string(key)});
}

void NoteKeyEvent(const Call& call, KeyEventKind kind, std::string_view event,
                  std::string_view key) {
  NoteKeyEvent(&call.data, kind, event, call.session.database, key);
}

void NoteCommand(const Call& call, size_t first) {
  const auto* const row =
      std::ranges::lower_bound(kCommandEvents, call.command.name, {}, &CommandEvent::command);
  if (row == std::end(kCommandEvents) || row->command != call.command.name) return;
  std::vector<KeyEvent>& events = call.data.key_events;
  const DatabaseId database = call.session.database;
  const Key& key = call.keys[0];
  if (row->if_present && call.data.keys.Find(database, key) == nullptr) return;
  // Keys come into being before anything happens to them.
  while (first < events.size() && events[first].kind == EventKind::kNew) ++first;
  const size_t before = events.size();
  NoteKeyEvent(&call.data, row->kind, row->event, database, key.text);
  if (events.size() == before) return;
  std::rotate(events.begin() + static_cast<std::ptrdiff_t>(first), events.end() - 1, events.end());
}

void PublishKeyEvents(DataState* data, CommandHost* host) {
  if (data->key_events.empty()) return;
  const uint32_t kinds = data->options.key_events;
  for (const KeyEvent& event : std::exchange(data->key_events, {})) {
    const std::string number = std::to_string(event.database.value);
    const auto publish = [&](std::string_view what, std::string_view of, std::string_view message) {
      const std::string channel =
          "__key" + std::string(what) + "@" + number + "__:" + std::string(of);
      data->subscriptions.Publish(host, false, channel, message);
    };
    if ((kinds & BitOf(EventKind::kByKey)) != 0) publish("space", event.key, event.event);
    if ((kinds & BitOf(EventKind::kByEvent)) != 0) publish("event", event.event, event.key);
  }
}

}  // namespace gossamer
