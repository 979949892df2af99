// MULTI, EXEC and DISCARD queue commands and run them together. SOURCE: Valkey 9.2, multi.c.
#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/dispatch.h"
#include "core/commands/dispatch/script_runs.h"
#include "core/commands/table/families.h"

namespace gossamer {
namespace {

void Multi(Call& call) {
  if (call.session.transaction.open()) return call.reply.Error("ERR MULTI calls can not be nested");
  call.session.transaction.Begin();
  call.reply.Simple("OK");
}

bool MayLog(const Call& call) {
  const auto& queued = call.session.transaction.queued();
  return std::any_of(queued.begin(), queued.end(), [&](const Transaction::Words& words) {
    const std::vector<std::string_view> views(words.begin(), words.end());
    const Command* command = call.data.commands.FindCalled(views);
    if (command == nullptr) return false;
    return MayLog(call.data, *command) || MayWrite(call.data, *command, views) ||
           HasFlag(FlagsOf(call.data, *command, views), CommandFlag::kWrite);
  });
}

// SETSLOT NODE needs its import on disk, and cannot wait for that once the transaction runs.
bool WaitsForSavedSlots(Call& call) {
  const Routing& routing = *call.data.routing;
  if (!routing.unsaved || routing.save_overdue || call.session.from_primary) return false;
  const auto sets_slot = [&call](const Transaction::Words& words) {
    return words.size() > 1 && IsWord(call.data.commands.OriginalName(words[0]), "cluster") &&
           IsWord(words[1], "setslot");
  };
  if (std::ranges::none_of(call.session.transaction.queued(), sets_slot)) return false;
  call.session.wait = Session::Wait::kWrites;
  call.session.awaits_claim = true;
  return true;
}

// Returns false after the reply that ends the transaction.
bool ConditionsHold(Call& call) {
  const auto discard = [&call](std::string_view why) {
    return Reject(call, "EXECABORT Transaction discarded because of: " + std::string(why));
  };
  std::vector<FoundKey> conditions;
  if (!FindKeys(call.command, call.words, &conditions)) {
    return discard("invalid check condition syntax");
  }
  for (const FoundKey& key : conditions) {
    const std::string_view condition = call.words[key.at - 1];
    const Entry* entry =
        Peek(call, call.session.database, call.data.keys.KeyOf(call.words[key.at]));
    bool matches = entry != nullptr;
    if (matches && (IsWord(condition, "ifeq") || IsWord(condition, "ifne"))) {
      if (entry->type() != ValueType::kString) return discard(kWrongType);
      matches = entry->value() == call.words[key.at + 1];
    }
    if (matches != (IsWord(condition, "ifeq") || IsWord(condition, "xx"))) {
      call.reply.NullArray();
      return false;
    }
  }
  return true;
}

// EXEC [IFEQ key value | IFNE key value | NX key | XX key] ...
void Exec(Call& call) {
  Transaction& transaction = call.session.transaction;
  if (!transaction.open()) return call.reply.Error("ERR EXEC without MULTI");
  const bool paused = call.data.writes_paused() && !transaction.failed();
  if (paused && MayLog(call) && WaitsForWrites(&call.data, &call.session)) return;
  if (WaitsForSavedSlots(call)) return;
  // Looking up an expired key removes it, which is a change.
  for (const WatchedKey& one : call.session.watched) {
    Peek(call, one.database, call.data.keys.KeyOf(one.key));
  }
  const bool changed =
      call.data.watched.HasChanged(call.session) && !call.data.Has(Bug::kWatchIgnored);
  call.data.watched.Unwatch(&call.session);
  const bool failed = transaction.failed();
  const std::vector<Transaction::Words> queued = transaction.Take();
  if (failed) {
    return call.reply.Error("EXECABORT Transaction discarded because of previous errors.");
  }
  if (changed) return call.reply.NullArray();
  if (!ConditionsHold(call)) return;
  call.reply.Array(queued.size());
  call.session.in_exec = call.session.state_checked = true;
  transaction.set_running(queued.size());
  const bool atomic = !call.data.Has(Bug::kTransactionNotAtomic);
  if (atomic) call.data.log.BeginTransaction();
  for (const Transaction::Words& words : queued) {
    const std::vector<std::string_view> views(words.begin(), words.end());
    std::string reply;
    const Request request = Prepare(call.data, call.session, views);
    call.host.RunQueued(request, &call.session, reply, [&] {
      return Run(request, &call.data, &call.host, &call.session, &reply);
    });
    call.reply.Raw(reply);
  }
  if (atomic) call.data.log.EndTransaction();
  call.session.in_exec = call.session.state_checked = false;
  transaction.set_running(std::nullopt);
}

void Discard(Call& call) {
  if (!call.session.transaction.open()) return call.reply.Error("ERR DISCARD without MULTI");
  call.session.transaction.Take();
  call.data.watched.Unwatch(&call.session);
  call.reply.Simple("OK");
}

void Watch(Call& call) {
  for (const Key& key : call.keys) {
    Peek(call, call.session.database, key);
    call.data.watched.Watch(key.text, &call.session);
  }
  call.reply.Simple("OK");
}

void Unwatch(Call& call) {
  call.data.watched.Unwatch(&call.session);
  call.reply.Simple("OK");
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kTransactionCommands[] = {
    {"discard", 1, kNoScript | kLoading | kStale | kFast | kAllowBusy, kTransaction, "2.0.0",
     Discard, "Discards the queued commands of a transaction."},
    {"exec", -1, kNoScript | kLoading | kStale | kNoMandatoryKeys | kMovableKeys, kTransaction,
     "1.2.0", Exec, "Runs the commands queued since MULTI, if all conditions hold.",
     {UnknownKeys(kRead | kAccess)}},
    {"multi", 1, kNoScript | kLoading | kStale | kFast | kAllowBusy | kNoMulti, kTransaction,
     "1.2.0", Multi, "Queues the commands that follow, until EXEC."},
    {"unwatch", 1, kNoScript | kLoading | kStale | kFast | kAllowBusy, kTransaction, "2.2.0", Unwatch,
     "Stops watching all keys."},
    {"watch", -2, kNoScript | kLoading | kStale | kFast | kAllowBusy | kNoMulti, kTransaction,
     "2.2.0", Watch, "Watches keys, so that EXEC aborts if one of them changes.",
     {KeysFrom(1, kRead)}},
};
// clang-format on

}  // namespace

std::span<const Command> TransactionCommands() { return kTransactionCommands; }

}  // namespace gossamer
