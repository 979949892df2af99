#include "core/commands/dispatch/reply_conditions.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/commands/dispatch/eviction.h"

namespace gossamer {
namespace {

// Says whether a command that names no key can change or reveal data all the same.
bool UsesAllData(const Call& call) {
  const Command& command = call.command;
  if (command.Has(CommandFlag::kWrite) || command.Has(CommandFlag::kReadOnly)) return true;
  // That it is aborted shows a write.
  if (command.name == "exec") return !call.session.watched.empty();
  return command.name == "fcall" || command.name.starts_with("function|") ||
         command.name.ends_with("keysinslot");
}

}  // namespace

void NoteAccess(const Call& call) {
  std::optional<uint32_t>& accessed = call.session.accessed_slot;
  if (call.command.Has(CommandFlag::kPubsub)) return;
  // Only a logged deletion keeps a successor whose clock is behind from showing a field again.
  const bool expires = call.data.commit.serving() && !call.data.writes_paused() &&
                       !call.session.from_primary && !call.data.options.import_mode;
  for (const Key& key : call.keys) {
    if (expires) RemoveExpiredFields(&call.data, call.session.database, key);
    accessed = accessed.value_or(key.slot) == key.slot ? key.slot : kSlots;
  }
  // A primary that is down still answers DBSIZE and SCAN, by which an operator compares copies.
  if (!call.keys.empty() || !call.data.commit.refusal.empty()) return;
  if (UsesAllData(call)) accessed = kSlots;
}

bool ReadsExpired(DataState* data, const Session& session) {
  return data->commit.serving() && std::ranges::any_of(data->keys_of_call, [&](const Key& key) {
           return HidesExpired(data, session.database, key);
         });
}

const Command* RunHeld(DataState* data, Session* session, absl::FunctionRef<const Command*()> run) {
  CommitGate& gate = data->commit;
  gate.BeginRequest(data->log);
  const int64_t log_end = data->log.end();
  const uint64_t evicted = data->stats.evicted;
  const Command* const ran = run();
  const std::optional<uint32_t> slot = std::exchange(session->accessed_slot, std::nullopt);
  // The source of an import gets no replies. It waits for the commit in its own way.
  ReplyCondition unused;
  ReplyCondition* const condition = session->imports_slots ? &unused : &session->reply_condition;
  if (!slot) return ran;
  if (data->log.end() != log_end) {
    gate.NoteWrite(data->stats.evicted == evicted ? *slot : kSlots, data->log, condition);
  } else if (!data->Has(Bug::kSyncHoldReads)) {
    gate.NoteRead(*slot, data->now.mono, condition);
  }
  return ran;
}

}  // namespace gossamer
