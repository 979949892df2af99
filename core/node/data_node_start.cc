// The start and the end of a DataNode.

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/config/user_directives.h"
#include "core/node/data_node.h"
#include "core/node/replication/inherited_slots.h"
#include "core/node/sync/sync_host.h"
#include "core/storage/snapshot_header.h"

namespace gossamer::server {

absl::Status DataNode::Start() {
  GOSSAMER_CHECK(data_.loading && loader_ == nullptr);
  absl::Status read = LoadUsers(config_, env_.disk.reader(), data_.commands, &data_.users);
  if (!read.ok()) return read;
  if (!config_.requirepass.empty() && data_.users.open()) {
    env_.log.Warning({DataEventType::kPasswordIgnored},
                     "requirepass has no effect because the user 'default' has the rule nopass");
  }
  if (!config_.append_only) read = append_only_.CheckUnusedFile(!config_.save_points.empty());
  if (!read.ok()) return read;
  absl::StatusOr<std::vector<StartFile>> files = append_only_.FilesToLoad(config_.append_only);
  if (absl::Status listed = AwaitRepair(files.status()); !listed.ok()) return listed;
  // Other nodes compare their data with another member's instead.
  if (!config_.cluster_enabled && config_.replica_of.empty())
    read = append_only_.CheckMissedWrites();
  if (!read.ok()) return read;
  if (absl::Status started = sync_->Start(); !started.ok()) return started;
  loader_ = std::make_unique<StartLoader>(
      config_, std::move(files).value_or(std::vector<StartFile>()), &data_, &commands_, &env_.disk);
  loader_->CompareWithDump();
  return absl::OkStatus();
}

std::optional<Instant> DataNode::LoadSome() {
  constexpr Duration kLoadTurnTime = Millis(5);
  const Duration delay = Micros(config_.key_load_delay_us);
  const Instant paid = loader_->began().mono + delay * static_cast<int64_t>(data_.keys.size());
  if (paid > data_.now.mono) return std::min(paid, next_cron_);
  const Instant end = env_.clock.Read().mono + (delay.us > 0 ? Duration{} : kLoadTurnTime);
  // What the file has deleted goes before more is loaded.
  if (FreeKeys()) return data_.now.mono;
  absl::StatusOr<bool> more = loader_->Step();
  while (more.ok() && *more && !env_.clock.SliceExpired(end)) more = loader_->Step();
  if (more.ok() && !*more && damage_.ok()) more = TurnToSnapshot();
  if (more.ok() && *more) return data_.now.mono;
  absl::Status ended = AwaitRepair(more.status());
  if (!damage_.ok()) loader_->KeepIntactPart();
  if (ended.ok()) ended = EndLoading();
  loader_ = nullptr;
  // The cluster member starts with them.
  PublishStatus();
  env_.process.OnLoaded(ended);
  return std::nullopt;
}

absl::StatusOr<bool> DataNode::TurnToSnapshot() {
  absl::StatusOr<bool> turns = append_only_.EndsBeforeSnapshot(*loader_);
  if (!turns.value_or(false)) return turns;
  loader_->Unload();
  loader_ = std::make_unique<StartLoader>(config_, std::vector<StartFile>{{DumpPath(config_)}},
                                          &data_, &commands_, &env_.disk);
  return true;
}

absl::Status DataNode::AwaitRepair(absl::Status status) {
  if (!absl::IsDataLoss(status) || !config_.protects_files) return status;
  damage_ = std::move(status);
  data_.has_damaged_files = true;
  data_.complete = false;
  return absl::OkStatus();
}

bool DataNode::StepRepair() {
  // An operator has promoted this node, or it has another one's data.
  if (data_.complete) damage_ = absl::OkStatus();
  if (data_.complete && data_.has_damaged_files && data_.now.mono >= next_set_aside_) {
    next_set_aside_ = data_.now.mono + Seconds(5);
    const bool has_snapshots = !config_.save_points.empty() || env_.disk.SizeOf(DumpPath(config_));
    if (append_only_.SetAsideDamagedFiles().ok() && has_snapshots) saver_.Schedule();
  }
  if (damage_.ok() || data_.replica || data_.commit.enabled() || data_.unchecked_position)
    return true;
  data_.loading = true;
  env_.process.OnLoaded(damage_);
  return false;
}

bool DataNode::HasDoubtfulFiles() const {
  const std::string& own = sync_->participant().store().state().shard;
  const std::string& stated = loader_->log_term().shard;
  const bool foreign = !own.empty() && !stated.empty() && stated != own;
  return foreign || !damage_.ok() || loader_->skipped_writes() || loader_->has_foreign_writes();
}

// In a synchronous shard every write is in the stream, and the files must not be edited. Elsewhere
// only the last process can vouch for them.
bool DataNode::HasExactStream(const std::optional<ShutdownMarker>& marker) const {
  if (!loader_->append_only() || HasDoubtfulFiles()) return false;
  const bool expects_record = config_.sync.enabled || sync_->was_on();
  if (sync_->has_copy() || (expects_record && !(marker && marker->asynchronous))) return true;
  if (!marker || !marker->aof_checksum) return false;
  const StoredPosition loaded = loader_->position().value_or(StoredPosition{});
  const StoredPosition& end = marker->position.end;
  if (loaded.id != end.id || loaded.offset != end.offset) return false;
  const absl::StatusOr<uint64_t> checksum = append_only_.Checksum();
  return checksum.ok() && *checksum == marker->aof_checksum;
}

void DataNode::ContinueLog(const std::optional<ShutdownMarker>& marker) {
  const DumpLoader* snapshot = loader_->dump();
  // Valkey saves a snapshot when it shuts down, and only that names its stream.
  if (snapshot == nullptr && config_.cluster_enabled && !sync_->has_copy())
    snapshot = loader_->equal_dump();
  if (snapshot != nullptr)
    GoOnFromDump(*snapshot, IdAfterRestart(snapshot->position().id, env_.NewId()), &data_);
  if (std::optional<StoredPosition> position = loader_->position()) {
    const std::string id = IdAfterRestart(position->id, env_.NewId());
    if (HasExactStream(marker)) {
      ContinueStream(*position, loader_->stream_tail(), loader_->stream_database(), id, &data_);
    } else if (config_.cluster_enabled && !position->id.empty() && !HasDoubtfulFiles()) {
      // No replica gets this backlog, but it shows what a full sync would discard.
      position->id = IdAfterReplay(position->id, id);
      ContinueStream(*position, loader_->stream_tail(), loader_->stream_database(), id, &data_);
    } else {
      ContinueOffset(*position, id, &data_);
    }
  }
  data_.log.AdoptHistory(snapshot != nullptr ? snapshot->history() : loader_->whole_history());
  Lineage lineage = loader_->lineage();
  lineage.insert(lineage.end(), data_.log.lineage().begin(), data_.log.lineage().end());
  data_.log.SetLineage(lineage);
}

void DataNode::KeepSnapshotIfAhead() {
  const std::optional<StoredPosition>& position = loader_->position();
  if (position && !position->id.empty()) return append_only_.KeepSnapshotIfAhead(position->offset);
  // The files of Valkey and of a standalone server record no offset.
  if ((!position || !config_.cluster_enabled) && loader_->equal_dump() == nullptr)
    append_only_.KeepSnapshotIfAhead(-1);
}

absl::Status DataNode::EndLoading() {
  GOSSAMER_CHECK(data_.loading);
  const absl::StatusOr<std::optional<ShutdownMarker>> taken = TakeMarker(data_, config_, env_);
  if (!taken.ok()) return taken.status();
  const std::optional<ShutdownMarker>& marker = *taken;
  const sync_replication::LoadedFiles files{
      // Files without a position have been cut.
      .append_only = loader_->append_only() && loader_->position(),
      .position = loader_->position(),
      .damaged = HasDoubtfulFiles(),
      .exist = !damage_.ok() || loader_->append_only() || loader_->dump() != nullptr,
      .asynchronous = marker && marker->owner && marker->asynchronous};
  if (damage_.ok() && loader_->append_only()) KeepSnapshotIfAhead();
  ContinueLog(marker);
  loaded_id_ = data_.log.id();
  if (env_.member != nullptr) data_.log_term = loader_->log_term();
  if (config_.is_cache() && loader_->dump() != nullptr && !loader_->dump()->is_own_save())
    old_sync_offset_ = data_.log.end();
  // In a synchronous shard the record says which copy is complete.
  if (sync_->has_copy()) {
    data_check_.ProtectNewerReplicas(files.position);
  } else {
    data_check_.OnLoaded(files.position, marker);
  }
  absl::Status proven = sync_->OnLoaded(files);
  if (!proven.ok()) return proven;
  // What ran in the last process counts no more.
  data_.stats = {};
  std::fill(data_.stats_by_command.begin(), data_.stats_by_command.end(), CommandStats());
  absl::Status begun = append_only_.Begin(loader_.get());
  // The next start must not find the same damage in files that have a new proof by then.
  if (begun.ok() && files.damaged && data_.aof.on && sync_->has_copy())
    append_only_.Rewrite(/*at_once=*/false);
  return begun;
}

bool DataNode::Open() {
  GOSSAMER_CHECK(loader_ == nullptr);
  data_.loading = false;
  if (old_sync_offset_ && config_.cluster_enabled && data_.replica)
    saver_.NoteReceived(DumpPath(config_));
  if (!sync_->has_copy() && HasOnlyForeignKeys(data_)) primary_.Follow(/*full_sync=*/true);
  if (config_.claims_slots_at_start && !data_.replica && !OwnsSlots(*data_.routing))
    claimable_slots_ = ClaimableSlots(data_);
  if (!config_.replica_of.empty()) commands_.FollowConfigured(&data_);
  if (!StepRepair()) return false;
  if (!damage_.ok()) {
    env_.log.Warning({DataEventType::kAofDamaged},
                     "This node serves no keys until it has copied the data of another: " +
                         std::string(damage_.message()) + " (see runbook.md#a-file-is-damaged)");
  }
  if (config_.cluster_enabled && !data_.replica && data_.keys.size() != 0 &&
      !OwnsSlots(*data_.routing)) {
    env_.log.Warning({DataEventType::kKeysLoadedWithoutSlots},
                     "This node has loaded " + std::to_string(data_.keys.size()) +
                         " keys but owns no hash slots, so it cannot serve them. For a standalone "
                         "server, restart with 'cluster-enabled no' or '--defaults valkey'. For a "
                         "cluster of one node, run CLUSTER ADDSLOTSRANGE 0 16383, but not if it "
                         "was part of a larger cluster"
                         " (see runbook.md#a-node-has-keys-without-slots)");
  }
  // What has expired since the files were written begins to go before a client can count it.
  Cron();
  return true;
}

void DataNode::RequestShutdown(const ShutdownMode& mode, std::function<void()> refused) {
  commands_.shutdown().Begin(mode, &data_, std::move(refused));
}

void DataNode::Disconnect() {
  primary_.Stop();
  replica_links_.CloseAll();
  clients_.CloseAll();
}

void DataNode::Stop() {
  append_only_.End();
  commands_.shutdown().Save(data_);
  RecordShutdown();
  sync_->OnShutdown();
}

void DataNode::RecordShutdown() {
  if (env_.member == nullptr || data_.loading) return;
  ShutdownMarker marker{
      .position = {PositionOf(data_.log), data_.log.last_write_end()},
      .owner = data_check_.verified() && !data_.replica && OwnsSlots(*data_.routing),
      .asynchronous = !data_.commit.enabled()};
  if (marker.asynchronous && append_only_.current() && data_.electable() && !data_.unreplicated) {
    if (const auto checksum = append_only_.Checksum(); checksum.ok())
      marker.aof_checksum = *checksum;
  }
  if (!commands_.shutdown().saves() && !append_only_.current())
    marker.stale_dump = FileFingerprint(&env_.disk, DumpPath(config_));
  if (marker.owner || marker.aof_checksum) WriteMarker(marker, config_, env_);
}

}  // namespace gossamer::server
