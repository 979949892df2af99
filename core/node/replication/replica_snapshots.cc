// The part of ReplicaLinks that makes the snapshots of full syncs.
#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "core/base/check.h"
#include "core/commands/dispatch/data_orders.h"
#include "core/commands/state/access_clock.h"
#include "core/node/replication/replica_links.h"
#include "core/replication/replica_session.h"

namespace gossamer::server {

void ReplicaLinks::ReplyWithoutKeys(Call& call, Feed* feed) {
  Keyspace none({.by_slot = false});
  Snapshot::Options options;
  options.format = DumpFormat(config_, data_);
  if (feed->with_functions) options.functions = data_.scripting.libraries.Codes();
  Snapshot snapshot(&none, options);
  while (snapshot.Step(1)) {
  }
  const std::string dump = snapshot.Take();
  // valkey-cli --replica wants the commands alone.
  if (!feed->dump_only) data_.log.Activate();
  data_.log.ForgetDatabase();
  ++data_.stats.full_syncs;
  feed->stage = Stage::kStream;
  feed->position = data_.log.end();
  feed->history = data_.log.id();
  if (feed->wants_history) {
    call.reply.Simple("FULLRESYNC " + data_.log.id() + " " + std::to_string(feed->position));
  }
  call.reply.Raw("$" + std::to_string(dump.size()) + "\r\n" + dump);
}

std::optional<bool> ReplicaLinks::IsDumpDue() const {
  Instant first = kNever;
  int64_t waiting = 0;
  for (const auto& [id, feed] : feeds_) {
    if (feed.stage != Stage::kWaits) continue;
    // A file can serve any replica that comes later.
    if (NeedsFile(feed)) return true;
    // A shard is down while its primary waits.
    if (feed.copies) return false;
    first = std::min(first, feed.asked_at);
    ++waiting;
  }
  const bool enough = config_.sync_replicas != 0 && waiting >= config_.sync_replicas;
  if (waiting == 0) return std::nullopt;
  if (!enough && data_.now.mono < first + Seconds(config_.sync_delay_s)) return std::nullopt;
  return false;
}

void ReplicaLinks::BeginDump(bool by_file) {
  GOSSAMER_CHECK(dump_ == nullptr);
  dump_ = std::make_unique<Dump>();
  dump_->began = data_.now.mono;
  dump_->mark = env_.NewId();
  data_.log.Activate();
  // A replica that restarts at offset 0 counts as one that has none of its primary's data.
  const bool has_data = data_.keys.size() != 0 || data_.scripting.libraries.function_count() != 0;
  if (config_.cluster_enabled && has_data && data_.log.end() == 0 && !data_.replica &&
      !data_.writes_paused() && !data_.Has(Bug::kFirstSyncAtZero)) {
    data_.log.AppendPlain({"PING"});
  }
  // The stream that follows the snapshot has to name its database.
  data_.log.ForgetDatabase();
  dump_->position = data_.log.end();
  const std::string history =
      "+FULLRESYNC " + data_.log.id() + " " + std::to_string(dump_->position) + "\r\n";
  for (auto& [id, feed] : feeds_) {
    if (feed.stage != Stage::kWaits || NeedsFile(feed) != by_file) continue;
    Connection* connection = clients_.Find(id);
    if (connection == nullptr) continue;
    dump_->readers.push_back(id);
    feed.stage = by_file ? Stage::kFile : Stage::kDump;
    feed.position = dump_->position;
    feed.history = data_.log.id();
    if (feed.wants_history) Give(connection, history);
    if (!by_file) Give(connection, "$EOF:" + dump_->mark + "\r\n");
  }
  dump_->may_spill = !std::exchange(file_failed_, false) && !by_file;
  if (by_file) {
    dump_->file = env_.disk.BeginFile({.path = FilePath(),
                                       .incremental_sync = config_.rdb_incremental_sync,
                                       .on_done = std::bind_front(&ReplicaLinks::SendFile, this)});
  }
  Snapshot::Options options;
  options.format = DumpFormat(config_, data_);
  options.usage = UsageToSave(data_);
  options.facts = HistoryFacts(data_);
  if (std::string open = OpenSlotsText(*data_.routing); !open.empty()) {
    options.facts.emplace_back(kOpenSlotsField, std::move(open));
  }
  options.functions = data_.scripting.libraries.Codes();
  options.imports = data_.migrations.PendingImports();
  dump_->snapshot = std::make_unique<Snapshot>(&data_.keys, options);
  NoteSnapshotBegun(&data_);
}

bool ReplicaLinks::StepDump() {
  size_t slowest = 0;
  std::vector<Connection*> readers;
  for (const uint64_t id : dump_->readers) {
    Connection* connection = clients_.Find(id);
    if (connection == nullptr) continue;
    readers.push_back(connection);
    if (dump_->file == nullptr) slowest = std::max(slowest, connection->waiting());
  }
  if (readers.empty()) {
    Cancel();
    return false;
  }
  const bool blocked = slowest > kMaxWaiting;
  if (blocked && dump_->may_spill && data_.pauses.BySnapshot(data_.now.mono)) BeginSpill();
  if (dump_->file != nullptr ? dump_->file->full() : blocked && dump_->spill == nullptr)
    return false;
  bool due = false;
  const bool more = dump_->pace.Step(dump_->snapshot.get(), &data_, &env_.clock, &due);
  if (more && dump_->snapshot->waiting_bytes() < kSnapshotChunkBytes) return due;
  std::string bytes = dump_->snapshot->Take();
  if (!more && dump_->file == nullptr) bytes += dump_->mark;
  if (Output(std::move(bytes), readers) && !more) EndDump();
  return true;
}

void ReplicaLinks::BeginSpill() {
  dump_->may_spill = false;
  const std::string path = FilePath() + ".spill-" + std::to_string(env_.process.info().id());
  auto spill = env_.disk.Open(path, Storage::Mode::kAppendToEmpty);
  absl::Status opened = spill.status();
  for (const uint64_t id : dump_->readers) {
    auto file = env_.disk.Open(path, Storage::Mode::kRead);
    opened.Update(file.status());
    if (file.ok()) feeds_.at(id).file = *std::move(file);
  }
  env_.disk.Remove(path);
  if (!opened.ok()) {
    for (const uint64_t id : dump_->readers) feeds_.at(id).file = nullptr;
    return log_.Warning({DataEventType::kFullSyncSpillFailed},
                        "Writes wait for a slow full sync, because " + path +
                            " cannot be created: " + std::string(opened.message()));
  }
  data_.Mark(RarePath::kFullSyncSpilledToDisk);
  dump_->spill = *std::move(spill);
  log_.Notice({DataEventType::kFullSyncSpilled},
              "The rest of the snapshot for replicas is buffered on disk to save memory");
}

bool ReplicaLinks::Output(std::string bytes, const std::vector<Connection*>& readers) {
  if (dump_->file != nullptr) {
    dump_->file->Add(std::move(bytes));
  } else if (dump_->spill == nullptr) {
    for (Connection* reader : readers) Give(reader, bytes);
  } else if (const absl::Status written = dump_->spill->Append(bytes); !written.ok()) {
    log_.Warning({DataEventType::kFullSyncWriteFailed},
                 "The snapshot for replicas could not be written: " +
                     std::string(written.message()) + " (see runbook.md#data-cannot-be-saved)");
    file_failed_ = true;
    Cancel();
  }
  return dump_ != nullptr;
}

void ReplicaLinks::EndDump() {
  dump_->snapshot = nullptr;
  data_.snapshot_under_way = false;
  log_.Notice({DataEventType::kFullSyncSnapshotFinished},
              "RDB snapshot for replicas completed in " +
                  std::to_string((env_.clock.Read().mono - dump_->began).ms()) + " ms");
  if (dump_->file != nullptr) return dump_->file->Finish();
  for (const uint64_t id : dump_->readers) {
    const auto feed = feeds_.find(id);
    Connection* connection = clients_.Find(id);
    if (feed == feeds_.end() || connection == nullptr) continue;
    feed->second.stage = Stage::kAcknowledge;
    if (data_.Has(Bug::kSyncSkipsWrites)) feed->second.position = data_.log.end();
  }
  dump_ = nullptr;
}

// The snapshot is in a file now, whose length can be told.
void ReplicaLinks::SendFile(const std::string& error) {
  const std::unique_ptr<Dump> dump = std::move(dump_);
  if (dump->snapshot != nullptr) data_.snapshot_under_way = false;
  file_failed_ = !error.empty();
  if (file_failed_)
    log_.Warning({DataEventType::kFullSyncWriteFailed},
                 "The snapshot for replicas could not be written: " + error +
                     " (see runbook.md#data-cannot-be-saved)");
  for (const uint64_t id : dump->readers) {
    const auto feed = feeds_.find(id);
    Connection* connection = clients_.Find(id);
    if (feed == feeds_.end() || connection == nullptr) continue;
    auto file = env_.disk.Open(FilePath(), Storage::Mode::kRead);
    const std::optional<uint64_t> bytes = env_.disk.SizeOf(FilePath());
    if (file_failed_ || !file.ok() || !bytes) {
      connection->Close();
      continue;
    }
    feed->second.file = *std::move(file);
    Give(connection, "$" + std::to_string(*bytes) + "\r\n");
  }
  env_.disk.Remove(FilePath());
}

}  // namespace gossamer::server
