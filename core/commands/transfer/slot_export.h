// A SlotExport is the source's end of an atomic slot migration: it says what to send to the
// target's port of clients, and takes what comes back.
//
//   source                                     target
//   ESTABLISH, ACK, keys, SNAPSHOT-EOF   ->
//                                        <-    REQUEST-PAUSE
//   pauses writes; changes, PAUSED       ->
//                                        <-    REQUEST-FAILOVER
//   FAILOVER-GRANTED                     ->    claims the slots, on the bus
//
// Until the grant any failure leaves the slots where they were. DEVIATION: after the grant not even
// CANCELSLOTMIGRATIONS ends the pause before its time, as the target may have the slots already.
// SOURCE: Valkey 9.1, cluster_migrateslots.c proceedWithSlotMigration(). Thread safety: that of
// DataState.
#ifndef GOSSAMER_CORE_COMMANDS_TRANSFER_SLOT_EXPORT_H_
#define GOSSAMER_CORE_COMMANDS_TRANSFER_SLOT_EXPORT_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "core/commands/state/command_host.h"
#include "core/commands/state/data_state.h"
#include "core/commands/transfer/slot_copier.h"
#include "core/commands/util/command_stream.h"

namespace gossamer {

class SlotExport {
 public:
  // Both pointers outlive the export. `outbids`: it tries to void a claim that does not arrive.
  SlotExport(SlotMigrations::Ref migration, DataState* data, CommandHost* host,
             bool outbids = false);

  void OnConnected();
  // Takes bytes of the target, which are not trusted.
  void OnBytes(std::string_view bytes);
  void OnLost(std::string_view why);
  // The connection is not needed any more. From now on the export can be destroyed without the
  // data.
  void OnClosed() { copier_.reset(); }
  // Does what is due, and copies about so many keys. To be called between commands.
  void Step(size_t keys);

  std::string_view unsent() const { return std::string_view(out_).substr(sent_); }
  void OnSent(size_t bytes);

  const SlotMigration& migration() const { return *migration_; }
  // Returns whether Step would copy keys.
  bool copies() const;
  bool needs_connection() const { return !migration_->over() && !migration_->cancelled && !lost_; }
  // The position from which the log has to be kept.
  int64_t needed() const { return copier_ ? copier_->needed() : INT64_MAX; }
  // The keys and changes that it keeps for the target, whether or not they may be sent yet.
  size_t memory_bytes() const { return out_.size() + (copier_ ? copier_->memory_bytes() : 0); }

 private:
  MigrationState state() const { return migration_->state; }
  void Enter(MigrationState state) { data_.migrations.Enter(migration_.get(), state); }
  // Ends the connection, and the export unless the slots are granted.
  void Fail(std::string_view why);
  void Say(const std::string& word) { out_ += WireCommand({"CLUSTER", "SYNCSLOTS", word}); }
  void Establish();
  void OnReply(const std::string& line);
  void OnMessage(std::span<const std::string_view> words);
  void AwaitHandover();
  void CheckOwner();
  void CheckTime();
  void TryToOutbid();
  void GiveUp(std::string_view outcome);
  CommandReply RunSyncSlots(const char* step);
  void Copy(size_t keys);
  void Pause(MigrationState state);
  bool MayGrant() const;

  const SlotMigrations::Ref migration_;
  DataState& data_;
  CommandHost& host_;
  const MigrationOptions& options_;
  const bool outbids_;
  std::optional<SlotCopier> copier_;
  std::string out_;
  size_t sent_ = 0;       // bytes of out_ already sent
  size_t key_bytes_ = 0;  // approximate share of keys in the unsent bytes
  std::string reply_;     // the partial reply received so far
  CommandStream messages_;
  size_t message_bytes_ = 0;  // bytes since the last complete message
  Instant heard_;
  Instant attempted_;       // time of the last attempt to outbid the claim
  bool inquired_ = false;   // other nodes were asked about the missing claim
  bool requested_ = false;  // the target has asked for the slots
  bool lost_ = false;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TRANSFER_SLOT_EXPORT_H_
