#include "core/node/replication/data_check_host.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/storage/snapshot_header.h"

namespace gossamer::server {

DataCheckHost::DataCheckHost(const ServerConfig& config, DataState* data, PrimaryLink* link,
                             DiscardGate* discards, const Environment& env)
    : config_(config), data_(*data), link_(*link), discards_(*discards), env_(env), log_(env.log) {}

void DataCheckHost::OnLoaded(const std::optional<StoredPosition>& position,
                             const std::optional<ShutdownMarker>& marker) {
  if (env_.member == nullptr) return;
  if (data_.has_damaged_files) {
    loaded_ = LoadedData::kDamaged;
    data_.unchecked_position = position.value_or(StoredPosition{});
    return;
  }
  if (!position) return;
  if (marker && marker->owner && HasAllWrites(*position, marker->position)) {
    loaded_ = LoadedData::kShutDown;
    // The data are the same at both positions, and the replicas are at this one.
    data_.unchecked_position = marker->position.end;
    return;
  }
  if (marker && marker->owner) {
    // After a shutdown without a save, the node's own file is old too.
    files_replaced_ = marker->stale_dump.empty()
                          ? !config_.is_cache()
                          : marker->stale_dump != FileFingerprint(&env_.disk, DumpPath(config_));
  }
  loaded_ = *position == StoredPosition{} ? LoadedData::kUnreplicated : LoadedData::kAtOffset;
  data_.unchecked_position = position;
}

// ---- The check ----

void DataCheckHost::Update(const order::DataCheck& state) {
  if (ended_) return;
  AdoptCopy();
  if (!state.running) return End();
  if (copied_) return;
  if (next_warning_ == kNever) next_warning_ = data_.now.mono + Seconds(5);
  if (data_.unchecked_position) restarted_at_ = data_.unchecked_position;
  // Expiry, eviction and commands without keys would move the offset.
  data_.pauses.Set(PauseReason::kDataCheck, kNever);
  if (state.copy_source == source_ || loaded_ == LoadedData::kLatest) return;
  StopCopy();
  source_ = state.copy_source;
  if (source_.valid()) link_.CopyFromReplica();
}

void DataCheckHost::AdoptCopy() {
  // The link may have broken since.
  if (!source_.valid() || !(link_.up() || data_.loading_sync)) return;
  GOSSAMER_CHECK(!copied_ && !ended_);
  restarted_at_.reset();
  StopCopy();
  TakeOver(env_.NewIdAfter(data_.log.id()), &data_);
  copied_ = true;
}

void DataCheckHost::Step() {
  if (link_.up() || data_.data_sets != 0) restarted_at_.reset();
  AdoptCopy();
  if (data_.now.mono >= next_warning_) WarnOfLongWait();
  // The check also runs on a node that has lost its record. A term proves more than the check can.
  if (data_.commit.term != 0 && !copied_) loaded_ = LoadedData::kLatest;
  if (data_.loading_sync || !std::exchange(copied_, false)) return;
  loaded_ = LoadedData::kLatest;
  data_.unchecked_position.reset();
}

void DataCheckHost::WarnOfLongWait() {
  next_warning_ = data_.unchecked_position ? data_.now.mono + Seconds(60) : kNever;
  if (!data_.unchecked_position || copying()) return;
  log_.Warning(
      {DataEventType::kReplicaAwaited},
      "This primary has restarted, and serves no keys while a replica may have newer data. "
      "CLUSTER EXPLAIN names it (see runbook.md#a-restarted-primary-waits)");
}

void DataCheckHost::StopCopy() {
  if (!std::exchange(source_, kNoKey).valid()) return;
  link_.Stop();
  data_.primary.error.clear();
}

void DataCheckHost::End() {
  ended_ = true;
  link_.FinishLoading();
  StopCopy();
  data_.unchecked_position.reset();
  data_.pauses.End(PauseReason::kDataCheck);
  if (data_.commit.enabled()) return PostponeForeignKeys();
  if (!data_.replica) data_.departed_slots = {};
  discards_.DropSlots(ForeignSlots(data_));
}

void DataCheckHost::PostponeForeignKeys() {
  ForeignSlots(data_).ForEach([this](Slot slot) {
    if (KeysOfSlot(data_, slot) != 0) data_.departed_slots.set(slot);
  });
}

void DataCheckHost::OnDemotion() {
  StopCopy();
  if (!ended_) PostponeForeignKeys();
  // A member of a synchronous shard may yet be promoted with the data that it has loaded.
  if (!data_.commit.enabled()) restarted_at_.reset();
  data_.unchecked_position.reset();
}

// ---- Replicas ----

bool DataCheckHost::TellLineage(Call& call) const {
  if (call.words.size() != 3 || !IsWord(call.words[1], "capa") || call.words[2] != kWantsLineage)
    return false;
  Lineage lineage = data_.log.lineage();
  lineage.push_back({data_.log.id(), data_.log.end()});
  call.reply.Simple(std::string(kLineageReply) + LineageText(lineage));
  return true;
}

bool DataCheckHost::HasLostWrites(std::string_view id, int64_t offset) const {
  if (!restarted_at_ || own_ids_.contains(id) || data_.log.CanContinue(id, offset)) return false;
  return *restarted_at_ == StoredPosition{} || IsAhead(*restarted_at_, id, offset);
}

void DataCheckHost::ReportOlderStreams(std::string_view id, int64_t offset,
                                       const std::vector<std::string>& left_ids) {
  constexpr size_t kMostEntries = 64;
  if (id.size() == kNameLength && requested_positions_.size() < kMostEntries)
    requested_positions_.emplace(id, offset);
  if (left_ids_.size() < kMostEntries) left_ids_.insert(left_ids.begin(), left_ids.end());
  for (const auto& position : requested_positions_) {
    const auto matches = [&](const std::string& left) {
      StoredPosition later;
      later.former_id = left;
      return IsOnOlderStream(later, position.first);
    };
    if (std::ranges::any_of(left_ids_, matches))
      env_.member->AcceptsReplica({.offset = position.second, .older_stream = true});
  }
}

bool DataCheckHost::RefuseSync(Call& call, bool saves, bool followed,
                               const std::vector<std::string>& left_ids) {
  if (env_.member == nullptr || call.session.replica) return false;
  const bool has_position = call.words.size() > 2 && call.words[1] != "?";
  const int64_t next = has_position ? ParseInteger(call.words[2]).value_or(0) : 0;
  SyncRequest request{std::max<int64_t>(next, 1) - 1};
  const std::optional<StoredPosition>& stored = data_.unchecked_position;
  if (has_position && stored) {
    // After a clean shutdown, a higher offset may be that of a former primary. It shows that the
    // files were restored only if the replica has it from this node.
    const bool from_this_node = followed || IsOfLaterRestart(*stored, call.words[1]);
    const bool doubtful = loaded_ == LoadedData::kShutDown && !from_this_node;
    request.older_stream = doubtful || IsOnOlderStream(*stored, call.words[1]);
    ReportOlderStreams(call.words[1], request.offset, left_ids);
  }
  // A node that has lost nodes.conf, too, refuses only those replicas that have data to lose.
  const bool asks = !ended_ || has_position;
  if (asks && !env_.member->AcceptsReplica(request)) {
    call.reply.Error(
        "LOADING This node accepts no replicas until it has verified that none of them has newer "
        "data");
    return true;
  }
  if (restarted_at_) own_ids_.insert(data_.log.id());
  if (!has_position || !HasLostWrites(call.words[1], request.offset)) return false;
  data_.Mark(RarePath::kDataCheckRefusesNewerReplica);
  log_.Warning({DataEventType::kReplicaHasLostWrites, EventVariant(saves)},
               "Replica " + call.session.address +
                   " has writes that this primary lost when it restarted" +
                   (saves ? "; it must save its dataset before the full sync"
                          : "; the full sync discards them unless it has saved them") +
                   " (see runbook.md#writes-may-be-missing)");
  if (saves) call.reply.Error(kNewerDataError);
  return saves;
}

}  // namespace gossamer::server
