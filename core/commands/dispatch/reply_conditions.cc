#include "core/commands/dispatch/reply_conditions.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/commands/dispatch/eviction.h"
#include "core/slots/key_slot.h"

namespace gossamer {
namespace {

// Says whether a command that names no key can change or reveal data all the same.
bool UsesAllData(const Command& command) {
  if (command.Has(CommandFlag::kWrite) || command.Has(CommandFlag::kReadOnly)) return true;
  // These are for a function that keeps the node from committing anything.
  if (command.Has(CommandFlag::kAllowBusy)) return false;
  return command.name == "fcall" || command.name.starts_with("function|") ||
         command.name.ends_with("keysinslot");
}

// Says whether it must also show no uncommitted or stale data while the gate refuses requests. A
// primary that is down still answers DBSIZE and SCAN, by which an operator compares copies.
bool ShowsAnyData(const Command& command) {
  const std::string_view name = command.name;
  return name == "keys" || name == "randomkey" || name.ends_with("keysinslot") ||
         name.starts_with("fcall") || name == "function|list" || name == "function|dump";
}

}  // namespace

// Only a logged deletion keeps a successor whose clock is behind from showing a field again.
void LogExpiredFields(const Call& call, const Key& key) {
  const bool expires = call.data.commit.serving() && !call.data.writes_paused() &&
                       !call.session.from_primary && !call.data.options.import_mode;
  if (expires) RemoveExpiredFields(&call.data, call.session.database, key);
}

void NoteAccess(const Call& call) {
  std::optional<uint32_t>& accessed = call.session.accessed_slot;
  const CommitGate& gate = call.data.commit;
  const auto note = [&](Slot slot) {
    // Several slots count as all, of which some may never commit.
    if (gate.spares_reads && accessed && gate.SparesRead(slot)) return;
    accessed = accessed.value_or(slot) == slot ? slot : kSlots;
  };
  if (call.command.Has(CommandFlag::kPubsub)) return;
  for (const Key& key : call.keys) {
    LogExpiredFields(call, key);
    note(key.slot);
  }
  // Its cursor names only the first slot that it reads.
  if (call.command.name == "clusterscan" && !call.keys.empty()) accessed = kSlots;
  if (call.command.name == "exec") {
    // Whether it is aborted depends on these.
    for (const WatchedKey& watched : call.session.watched) note(KeySlot(watched.key));
  }
  if (!call.keys.empty()) return;
  if (gate.refusal.empty() ? UsesAllData(call.command) : ShowsAnyData(call.command))
    accessed = kSlots;
}

bool ReadHeedsPause(DataState* data, const Session& session, const Command& command,
                    std::span<const std::string_view> arguments) {
  if (!data->commit.serving()) return false;
  // The term is about to end, and a read that then waits for its round would be disconnected.
  if (data->pauses.ByFailover(data->now.mono) && !data->commit.failover_stalled) return true;
  // The keys that the patterns of BY and GET name are known only once it runs.
  const auto is_pattern = [](std::string_view one) {
    return one.find('*') != std::string_view::npos;
  };
  if (command.name == "sort_ro" && std::ranges::any_of(arguments.subspan(2), is_pattern)) {
    return true;
  }
  return std::ranges::any_of(data->keys_of_call, [&](const Key& key) {
    return HidesExpired(data, session.database, key);
  });
}

std::string_view GateRefusal(DataState* data, const Session& session, const Command& command,
                             std::span<const Key> keys, bool write) {
  const CommitGate& gate = data->commit;
  const std::string_view error = keys.empty() ? gate.refusal : gate.RefusalFor(keys[0].slot);
  if (error.empty() || (keys.empty() && !ShowsAnyData(command))) return {};
  const bool one_slot = !keys.empty() && command.name != "clusterscan";
  if (write || !gate.SparesRead(one_slot ? keys[0].slot : kSlots)) return error;
  const auto expired = [&](const Key& key) { return HidesExpired(data, session.database, key); };
  return gate.spares_expirations || std::ranges::none_of(keys, expired) ? "" : error;
}

const Command* RunHeld(DataState* data, Session* session, absl::FunctionRef<const Command*()> run) {
  CommitGate& gate = data->commit;
  gate.BeginRequest(data->log);
  const int64_t log_end = data->log.end();
  const DataStats& stats = data->stats;
  const uint64_t evicted = stats.evicted;
  const uint64_t changes = stats.changes;
  const uint64_t expired = stats.expired + stats.expired_fields;
  const Command* const ran = run();
  const std::optional<uint32_t> slot = std::exchange(session->accessed_slot, std::nullopt);
  // The source of an import gets no replies. It waits for the commit in its own way.
  ReplyCondition unused;
  ReplyCondition* const condition = session->imports_slots ? &unused : &session->reply_condition;
  if (!slot) return ran;
  if (data->log.end() != log_end) {
    if (stats.changes != changes || stats.evicted != evicted ||
        stats.expired + stats.expired_fields == expired) {
      gate.NoteWrite(stats.evicted == evicted ? *slot : kSlots, data->log, condition);
      return ran;
    }
    // Of several spared slots, NoteAccess has kept only the first.
    gate.NoteExpiration(gate.spares_reads ? kSlots : *slot, data->log);
  }
  if (!data->Has(Bug::kSyncHoldReads)) gate.NoteRead(*slot, data->now.mono, condition);
  return ran;
}

}  // namespace gossamer
