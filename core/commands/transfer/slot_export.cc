#include "core/commands/transfer/slot_export.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"

namespace gossamer {

SlotExport::SlotExport(SlotMigrations::Ref migration, DataState* data, CommandHost* host,
                       bool outbids)
    : migration_(std::move(migration)),
      data_(*data),
      host_(*host),
      options_(data->migrations.options()),
      outbids_(outbids),
      heard_(data->now.mono) {}

void SlotExport::Fail(std::string_view why) {
  lost_ = true;
  if (state() != MigrationState::kGranted) data_.migrations.Fail(migration_.get(), why);
}

// ---- The connection ----

void SlotExport::OnConnected() {
  if (!needs_connection()) return;
  std::vector<std::string> words = std::exchange(migration_->credentials, {});
  if (words.empty()) {
    if (options_.password.empty()) return Establish();
    if (!options_.user.empty()) words.push_back(options_.user);
    words.push_back(options_.password);
  }
  words.insert(words.begin(), "AUTH");
  out_ += WireCommand(words);
  Enter(MigrationState::kAuthenticating);
}

void SlotExport::Establish() {
  out_ += WireCommand(EstablishWords({migration_->name, migration_->slots}, migration_->source));
  Enter(MigrationState::kEstablishing);
}

void SlotExport::OnLost(std::string_view why) {
  const bool connects = state() == MigrationState::kConnecting;
  Fail((connects ? "Unable to connect to target node: " : "Connection lost to target: ") +
       std::string(why));
}

void SlotExport::OnSent(size_t bytes) {
  sent_ += bytes;
  key_bytes_ -= std::min(key_bytes_, bytes);
  if (sent_ >= out_.size() / 2) {
    // The memory of a burst is not kept for the rest of the migration.
    constexpr size_t kKeptBytes = size_t{4} << 20;
    out_.erase(0, std::exchange(sent_, 0));
    if (out_.capacity() > std::max(kKeptBytes, 8 * out_.size())) out_.shrink_to_fit();
  }
  if (!migration_->over()) migration_->unsent_bytes = unsent().size();
}

void SlotExport::OnBytes(std::string_view bytes) {
  constexpr size_t kMaxBytes = size_t{16} << 10;
  heard_ = data_.now.mono;
  message_bytes_ += bytes.size();
  while (needs_connection() && state() < MigrationState::kCopying && !bytes.empty()) {
    reply_ += bytes.front();
    bytes.remove_prefix(1);
    if (!reply_.ends_with("\r\n")) continue;
    reply_.resize(reply_.size() - 2);
    OnReply(std::exchange(reply_, {}));
  }
  if (!needs_connection()) return;
  const absl::Status read =
      messages_.Feed(bytes, [this](std::span<const std::string_view> words, std::string_view) {
        if (!words.empty() && needs_connection()) OnMessage(words);
        return absl::OkStatus();
      });
  if (!read.ok()) return OnLost("it sent " + std::string(read.message()));
  if (message_bytes_ > kMaxBytes) OnLost("it sent an unterminated message");
}

void SlotExport::OnReply(const std::string& line) {
  if (state() == MigrationState::kAuthenticating) {
    return line == "+OK" ? Establish() : Fail("Failed to AUTH to target node: " + line);
  }
  if (line != "+OK") return Fail("Received error during handshake to target: " + line);
  Say("ACK");
  copier_.emplace(&data_, migration_->slots);
  Enter(MigrationState::kCopying);
}

void SlotExport::OnMessage(std::span<const std::string_view> words) {
  message_bytes_ = 0;
  if (words.size() < 3 || !IsWord(words[0], "cluster") || !IsWord(words[1], "syncslots")) {
    OnLost("it sent a command other than CLUSTER SYNCSLOTS");
  } else if (IsWord(words[2], "ack")) {
    migration_->acknowledged = data_.now.wall;
  } else if (IsWord(words[2], "request-pause") && state() == MigrationState::kReplicating) {
    Enter(MigrationState::kWaitingToPause);
  } else if (IsWord(words[2], "request-failover") && state() == MigrationState::kPaused) {
    uint64_t& term = migration_->target_term;
    if (words.size() < 4 || !ParseU64(words[3], &term)) term = 0;
    if ((term != 0) != data_.commit.enabled()) return Fail(kMigrationMixedModes);
    // Between synchronous shards the records hand the slots over (core/node/sync).
    requested_ = term == 0;
  } else if (!IsWord(words[2], "capa")) {
    Fail(kMigrationOutOfTurn);
  }
}

// ---- Steps ----

void SlotExport::Step(size_t keys) {
  if (state() == MigrationState::kGranted && migration_->target_term != 0) return AwaitHandover();
  if (!migration_->over()) CheckOwner();
  if (!migration_->over()) CheckTime();
  if (!needs_connection() || !copier_) return;
  // What clients wrote just now does not count, or there would be no pause under load.
  const int64_t most_bytes = data_.options.migration_lag_bytes;
  const bool caught_up = most_bytes < 0 || std::cmp_less_equal(unsent().size(), most_bytes);
  Copy(copies() ? keys : 0);
  if (state() == MigrationState::kCopying && copier_->whole()) {
    Say("SNAPSHOT-EOF");
    Enter(MigrationState::kReplicating);
  } else if (state() == MigrationState::kWaitingToPause && caught_up && !options_.prevents_pause &&
             !RunSyncSlots("GRANT").text.ends_with(kEpochRequested)) {
    Say("PAUSED");
    Pause(MigrationState::kPaused);
  } else if (state() == MigrationState::kPaused && requested_ && MayGrant()) {
    // DEVIATION: the grant names the epoch that the claim has to beat. Valkey passes over it.
    const uint64_t epoch = host_.FindNode(migration_->source).value_or(KnownNode()).config_epoch;
    out_ += WireCommand({"CLUSTER", "SYNCSLOTS", "FAILOVER-GRANTED", std::to_string(epoch)});
    copier_.reset();
    Pause(MigrationState::kGranted);
  } else if (data_.now.mono >= migration_->next_ack && unsent().empty()) {
    migration_->next_ack = data_.now.mono + Seconds(1);
    Say("ACK");
  }
}

// No timeout gives released slots back. It only lets the clients of all other slots go on.
void SlotExport::AwaitHandover() {
  copier_.reset();
  if (data_.now.mono < migration_->deadline) return;
  migration_->deadline = kNever;
  Enter(MigrationState::kGranted);
}

void SlotExport::CheckOwner() {
  if (std::exchange(migration_->checked, data_.routing) == data_.routing) return;
  const std::string_view owner = OwnerOfAll(*data_.routing, migration_->slots);
  if (owner == migration_->target && state() == MigrationState::kGranted) {
    Enter(MigrationState::kSuccess);
  } else if (owner != migration_->source) {
    data_.migrations.Fail(migration_.get(), "Slots are no longer owned by myself");
  }
}

void SlotExport::CheckTime() {
  if (data_.now.mono - heard_ > options_.silence) Fail(kMigrationSilent);
  if (state() == MigrationState::kGranted && outbids_) TryToOutbid();
  if (migration_->over() || data_.now.mono < migration_->deadline) return;
  if (state() != MigrationState::kGranted) return Fail("Timed out before streaming completed");
  // The claim may have come in time, and wait behind the long command that let the time pass.
  if (std::exchange(requested_, false)) {
    migration_->deadline = data_.now.mono + Seconds(1);
    return;
  }
  data_.Mark(RarePath::kExportTimedOutAfterGrant);
  GiveUp("writes will be lost if the target's claim still arrives");
}

// The epoch is taken during the pause or never, as the target may be back and serving later. It is
// taken early, because a target that restarts without its data would claim the slots empty.
void SlotExport::TryToOutbid() {
  constexpr Duration kAttemptPeriod = Millis(250);
  if (data_.now.mono < std::max(attempted_, heard_) + kAttemptPeriod) return;
  attempted_ = data_.now.mono;
  // A new epoch would also beat the claim that this node has granted to another target.
  const auto granted_elsewhere = [this](const SlotMigration& other) {
    return other.state == MigrationState::kGranted && other.target != migration_->target;
  };
  if (data_.migrations.Find(granted_elsewhere) != nullptr) return;
  const CommandReply reply = RunSyncSlots(inquired_ ? "OUTBID" : "INQUIRE");
  if (migration_->over()) return;
  if (inquired_ && reply.ok()) {
    data_.Mark(RarePath::kExportOutbidsClaim);
    return GiveUp("the source keeps the slots with a new config epoch");
  }
  inquired_ = reply.ok() || reply.text.ends_with(kEpochRequested);
}

void SlotExport::GiveUp(std::string_view outcome) {
  migration_->message = "Unpaused before migration completed: " + std::string(outcome);
  Enter(migration_->cancelled ? MigrationState::kCancelled : MigrationState::kFailed);
}

CommandReply SlotExport::RunSyncSlots(const char* step) {
  ClusterCommand command;
  command.words = {"SYNCSLOTS", step, migration_->target};
  return host_.RunCluster(command, {});
}

bool SlotExport::copies() const {
  constexpr size_t kEnoughBytes = size_t{1} << 20;
  return state() == MigrationState::kCopying && unsent().size() < kEnoughBytes;
}

void SlotExport::Copy(size_t keys) {
  if (const absl::Status copied = copier_->Step(keys, &out_); !copied.ok()) {
    return Fail("Changes cannot be read: " + std::string(copied.message()));
  }
  migration_->unsent_bytes = unsent().size();
  // A key may be larger than the limit.
  key_bytes_ += copier_->TakeKeyBytes();
  const uint64_t change_bytes = unsent().size() - key_bytes_ + copier_->held_bytes();
  if (options_.most_unsent_bytes != 0 && change_bytes > options_.most_unsent_bytes) {
    OnLost("the pending changes exceed the client-output-buffer-limit for replicas");
  }
}

// Half of the time is for the target to make its claim, and half for that to arrive.
void SlotExport::Pause(MigrationState state) {
  migration_->deadline = data_.now.mono + options_.handover * 2;
  Enter(state);
}

// An import of this node has to wait for a granted export. Where slots move in a circle each would
// wait for the next, so the smaller name goes first.
bool SlotExport::MayGrant() const {
  return data_.migrations.Find([this](const SlotMigration& other) {
    const bool asked = (other.state == MigrationState::kRequesting && !other.answer_at) ||
                       other.state == MigrationState::kTakingOver;
    return asked && other.name < migration_->name;
  }) == nullptr;
}

}  // namespace gossamer
