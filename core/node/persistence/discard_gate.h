// The DiscardGate decides whether a cluster node may discard data: all of them in a full sync or a
// change of shard, or the keys of some slots. Without a reason it first saves what would be
// lost, so that a fault of the protocol or of a procedure costs time and not data.
//
// SOURCE: tools/manual/server/data_safety.md, "Before data are discarded". Thread safety: the data
// lock is held. Errors: a failed save is logged and retried.
#ifndef GOSSAMER_CORE_NODE_PERSISTENCE_DISCARD_GATE_H_
#define GOSSAMER_CORE_NODE_PERSISTENCE_DISCARD_GATE_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/commands/state/command_host.h"
#include "core/commands/state/data_state.h"
#include "core/config/server_config.h"
#include "core/node/environment/environment.h"
#include "core/node/persistence/backup_files.h"
#include "core/node/persistence/dump_saver.h"

namespace gossamer::server {

// What a node knows about the loss that discarding its data would be.
struct Loss {
  // What happens if the backup cannot be saved: a possible loss is accepted for lack of space, a
  // certain one only by a node without persistence, and that of acknowledged writes never.
  enum class Kind : uint8_t { kPossible, kCertain, kAcknowledged };

  Kind kind = Kind::kCertain;
  std::string_view cause = {};       // a literal for the log
  std::optional<int64_t> fork = {};  // the writes up to this offset are safe
};

class DiscardGate {
 public:
  // All of them outlive the gate.
  DiscardGate(const ServerConfig& config, DataState* data, DumpSaver* saver,
              const Environment& env);

  // Says whether a full sync that replaces all data may begin. If not, a backup is on its way, and
  // the caller asks again later.
  bool MayReplaceData(DiscardReason reason, const Loss& loss);
  // To be called before that sync drops the data. Waits for a backup that is written beside it, and
  // returns whether they may go.
  bool AwaitBackup();
  // A full sync has failed for lack of space.
  void MakeRoom() {
    if (IsEnabled()) files_.MakeRoom(data_.now.wall);
  }
  // Says whether MayReplaceData would need a reason.
  bool ProtectsData() const;
  // Says whether all keys are in slots that an atomic migration has granted to its target.
  bool HasExportedAll() const;

  // Deletes the keys of slots that are no longer this primary's, at once or after a backup. A slot
  // that returns in the meantime keeps its keys.
  void DropSlots(const SlotSet& slots, DiscardReason reason = DiscardReason::kNone);
  // To be called after each change of the routing, and from the cron.
  void Step() {
    if (lost_slots_) DropLostSlots();
    if (data_.now.mono >= next_expiry_) RemoveExpired();
  }

  uint64_t backups() const { return backups_; }  // saved by this process
  bool Holds(int64_t slot) const {
    return lost_slots_ && slot >= 0 && slot < kSlots && lost_slots_->test(static_cast<Slot>(slot));
  }
  bool holds_slots() const { return lost_slots_.has_value(); }

 private:
  using DataVersion = std::pair<uint64_t, int64_t>;  // the data set and its offset
  using Writes = std::pair<DataVersion, int64_t>;    // and the offset where lost writes begin

  // What a backup holds.
  struct Contents {
    std::optional<DataVersion> version;
    SlotSet lost_slots;
  };

  // The one decision. `saved`: a backup has the data in question, or there are none.
  bool MayDiscard(DiscardReason reason, bool saved, const Loss& loss);
  bool NeedsBackup(DiscardReason reason) const {
    return reason == DiscardReason::kNone && IsEnabled();
  }
  bool IsEnabled() const;
  DataVersion version() const { return {data_.data_sets, data_.log.end()}; }
  SlotSet WithKeys(SlotSet slots) const;
  SlotSet MigratedSlots() const;
  void DropLostSlots();
  void DeleteKeys(const SlotSet& slots);
  // Returns whether a full sync may begin.
  bool SaveWrites(const Loss& loss, int64_t fork, std::string writes);
  void BeginBackup(const Loss& loss);
  void EndBackup(const std::string& path, const Loss& loss, const std::string& error);
  // Logs the outcome of a save, and returns whether it lets the data go.
  bool Conclude(BackupFiles::Kind kind, const std::string& path, const Loss& loss,
                const std::string& error);
  void RemoveExpired();

  const ServerConfig& config_;
  DataState& data_;
  DumpSaver& saver_;
  const Environment& env_;
  BackupFiles files_{config_, env_};
  std::optional<SlotSet> lost_slots_;  // their keys wait for a backup
  Contents saving_;
  Contents saved_;                      // or given up
  std::optional<Loss::Kind> given_up_;  // the loss that was accepted instead
  std::optional<Writes> saved_writes_;
  std::optional<Writes> awaited_writes_;  // a full sync has begun before they were saved
  std::unique_ptr<FileWriter> writer_;    // of lost writes
  std::function<void(const std::string&)> end_writes_;
  bool writes_failed_ = false;  // the last attempt
  bool acknowledged_ = false;   // as in the last MayReplaceData
  Instant next_attempt_;
  Instant next_expiry_;
  uint64_t backups_ = 0;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_PERSISTENCE_DISCARD_GATE_H_
