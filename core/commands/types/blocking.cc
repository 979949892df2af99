// The commands that wait for an element of a list or of a sorted set. Each does what another
// command does once there is one, and is told to replicas as that. SOURCE: Valkey 9.1, t_list.c
// blockingPopGenericCommand() and blocked.c handleClientsBlockedOnKeys().
#include <algorithm>
#include <cmath>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/collections.h"
#include "core/commands/dispatch/dispatch.h"
#include "core/commands/table/families.h"
#include "core/commands/util/numbers.h"
#include "core/resp/double_text.h"

namespace gossamer {
namespace {

using Arguments = std::vector<std::string_view>;

// Reads a time in seconds; 0 is for ever. Returns nothing after an error reply.
std::optional<Duration> ReadTimeout(Call& call, std::string_view word) {
  const std::optional<double> seconds = ParseWideDouble(word);
  const double ms = std::ceil(seconds.value_or(0) * 1000);
  if (!seconds) {
    call.reply.Error("ERR timeout is not a float or out of range");
  } else if (ms < 0) {
    call.reply.Error("ERR timeout is negative");
  } else if (ms > static_cast<double>(INT64_MAX - call.now_ms())) {
    call.reply.Error("ERR timeout is out of range");
  } else {
    // More would not fit into microseconds, and this is 30,000 years.
    constexpr double kMaxMs = 1e15;
    return Millis(static_cast<int64_t>(std::min(ms, kMaxMs)));
  }
  return std::nullopt;
}

// Returns the first of the keys that is there, or null. A client that has waited looks for the type
// alone for which it waits.
const Key* FindReady(Call& call, std::span<const Key> keys, ValueType type) {
  if (call.session.TimedOut(call.data.now.mono)) return nullptr;
  for (const Key& key : keys) {
    const Entry* entry = Peek(call, call.session.database, key);
    if (entry != nullptr && (!call.session.resumed || entry->type() == type)) return &key;
  }
  return nullptr;
}

// Runs another command in the place of this one, and returns its reply.
std::string RunAs(Call& call, const Arguments& words) {
  call.session.resumed = false;
  std::string reply;
  const bool checked = std::exchange(call.session.state_checked, true);
  // MONITOR shows what the client asked for.
  const bool monitored = std::exchange(call.data.monitored, false);
  // CLIENT REPLY is about the reply that is made of this one.
  const ReplyMode mode = std::exchange(call.session.reply, ReplyMode::kOn);
  Request request = PrepareAs(call.data.commands.FindRow(words[0]), call.data, call.session, words);
  request.permitted = true;
  Run(request, &call.data, &call.host, &call.session, &reply);
  call.session.reply = mode;
  call.data.monitored = monitored;
  call.session.state_checked = checked;
  return reply;
}

// BLPOP, BRPOP, BZPOPMIN, BZPOPMAX: key ... timeout
void PopWhenThere(Call& call) {
  const auto timeout = ReadTimeout(call, call.words.back());
  if (!timeout) return;
  const std::string_view pop = call.command.name.substr(1);
  const bool sorted = pop[0] == 'z';
  const ValueType type = sorted ? ValueType::kSortedSet : ValueType::kList;
  const Key* ready = FindReady(call, call.keys, type);
  if (ready == nullptr) {
    if (!Waits(call, call.keys, type, *timeout)) call.reply.NullArray();
    return;
  }
  const std::string_view key = ready->text;
  const std::string popped = RunAs(call, {pop, key});
  if (popped[0] == '-') return call.reply.Raw(popped);
  call.reply.Array(sorted ? 3 : 2);
  call.reply.Bulk(key);
  // A member and its score stand in an array of their own, whose head is `*2`.
  constexpr size_t kHead = 4;
  call.reply.Raw(std::string_view(popped).substr(sorted ? kHead : 0));
}

// BLMPOP and BZMPOP: timeout count key ...
void PopSomeWhenThere(Call& call) {
  const bool sorted = call.command.name == "bzmpop";
  if (!ReadPopOptions(call, sorted ? "min" : "left", sorted ? "max" : "right", 2)) return;
  const auto timeout = ReadTimeout(call, call.words[1]);
  if (!timeout) return;
  Arguments words(call.words.begin() + 1, call.words.end());
  words[0] = call.command.name.substr(1);
  const ValueType type = sorted ? ValueType::kSortedSet : ValueType::kList;
  if (FindReady(call, call.keys, type) != nullptr) return call.reply.Raw(RunAs(call, words));
  if (!Waits(call, call.keys, type, *timeout)) call.reply.NullArray();
}

// BLMOVE and BRPOPLPUSH: source target ... timeout
void MoveWhenThere(Call& call) {
  for (const std::string_view end : call.words.subspan(3, call.words.size() - 4)) {
    if (!IsWord(end, "left") && !IsWord(end, "right")) return call.reply.Error(kSyntaxError);
  }
  const auto timeout = ReadTimeout(call, call.words.back());
  if (!timeout) return;
  Arguments words(call.words.begin(), call.words.end() - 1);
  words[0] = call.command.name.substr(1);
  const std::span<const Key> source = call.keys.first(1);
  if (FindReady(call, source, ValueType::kList) == nullptr) {
    if (Waits(call, source, ValueType::kList, *timeout)) return;
    // Every timeout is a null array. Where it cannot block, it replies as LMOVE does.
    return call.session.in_exec ? call.reply.Null() : call.reply.NullArray();
  }
  call.reply.Raw(RunAs(call, words));
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kBlockingCommands[] = {
    {"blmove", 6, kWrite | kDenyOom | kBlocking, kList, "6.2.0", MoveWhenThere,
     "Blocking form of LMOVE.",
     {{KeyAt(1, kReadWrite | kAccess | kDelete), KeyAt(2, kReadWrite | kInsert)}}},
    {"blmpop", -5, kWrite | kBlocking | kMovableKeys, kList, "7.0.0", PopSomeWhenThere,
     "Blocking form of LMPOP.",
     {KeysCountedAt(2, kReadWrite | kAccess | kDelete)}},
    {"blpop", -3, kWrite | kBlocking, kList, "2.0.0", PopWhenThere,
     "Blocking form of LPOP.",
     {KeysFrom(1, kReadWrite | kAccess | kDelete, 1, -2)}},
    {"brpop", -3, kWrite | kBlocking, kList, "2.0.0", PopWhenThere,
     "Blocking form of RPOP.",
     {KeysFrom(1, kReadWrite | kAccess | kDelete, 1, -2)}},
    {"brpoplpush", 4, kWrite | kDenyOom | kBlocking, kList, "2.2.0", MoveWhenThere,
     "Blocking form of RPOPLPUSH.",
     {{KeyAt(1, kReadWrite | kAccess | kDelete), KeyAt(2, kReadWrite | kInsert)}}},
    {"bzmpop", -5, kWrite | kBlocking | kMovableKeys, kSortedSet, "7.0.0", PopSomeWhenThere,
     "Blocking form of ZMPOP.",
     {KeysCountedAt(2, kReadWrite | kAccess | kDelete)}},
    {"bzpopmax", -3, kWrite | kBlocking | kFast, kSortedSet, "5.0.0", PopWhenThere,
     "Blocking form of ZPOPMAX.",
     {KeysFrom(1, kReadWrite | kAccess | kDelete, 1, -2)}},
    {"bzpopmin", -3, kWrite | kBlocking | kFast, kSortedSet, "5.0.0", PopWhenThere,
     "Blocking form of ZPOPMIN.",
     {KeysFrom(1, kReadWrite | kAccess | kDelete, 1, -2)}},
};
// clang-format on

}  // namespace

bool Waits(Call& call, std::span<const Key> keys, ValueType type, Duration timeout) {
  Session& s = call.session;
  const bool resumed = std::exchange(s.resumed, false);
  if (std::exchange(s.wait_fails, false)) {
    call.reply.Error(kUnblocked);
    return true;
  }
  if (s.in_exec || s.from_primary) return false;
  if (resumed && s.wait_until <= call.data.now.mono) return false;
  if (!resumed) s.wait_until = timeout.us == 0 ? kNever : call.data.now.mono + timeout;
  s.wait = Session::Wait::kElements;
  s.wait_type = type;
  s.wait_keys.clear();
  for (const Key& key : keys) s.wait_keys.emplace_back(key.text);
  return true;
}

std::span<const Command> BlockingCommands() { return kBlockingCommands; }

}  // namespace gossamer
