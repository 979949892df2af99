#include "core/commands/dispatch/command_events.h"

#include <algorithm>
#include <functional>
#include <string_view>
#include <vector>

#include "core/commands/state/key_events.h"

namespace gossamer {
namespace {

using EventKind = KeyEventKind;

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
    {"bitop", EventKind::kString, "set", true},
    {"bitroarop", EventKind::kString, "set", true},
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
    {"phdel", EventKind::kPathHash, "phdel"},
    {"phmset", EventKind::kPathHash, "phmset"},
    {"phpathdel", EventKind::kPathHash, "phpathdel"},
    {"phset", EventKind::kPathHash, "phset"},
    {"psetex", EventKind::kString, "set", true},
    {"restore", EventKind::kGeneric, "restore", true},
    {"restore-asking", EventKind::kGeneric, "restore", true},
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

}  // namespace gossamer
