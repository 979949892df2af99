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
namespace {

std::string UnnamedPath(const ServerConfig& config) { return StoredPath(config, "sync.rdb"); }

}  // namespace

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
  std::optional<Compression> compression;
  for (auto& [id, feed] : feeds_) {
    if (feed.stage != Stage::kWaits || NeedsFile(feed) != by_file) continue;
    Connection* connection = clients_.Find(id);
    if (connection == nullptr) continue;
    dump_->readers.push_back(id);
    compression = CompressionFor(feed, compression.value_or(config_.link_compression()));
    feed.stage = by_file ? Stage::kFile : Stage::kDump;
    feed.position = dump_->position;
    feed.history = data_.log.id();
    if (feed.is_channel) MakeOffer(id, connection);
    if (feed.wants_history && !feed.is_channel) Give(connection, history);
    if (!by_file) Give(connection, "$EOF:" + dump_->mark + "\r\n");
  }
  dump_->may_spill = !std::exchange(file_failed_, false) && !by_file;
  dump_->by_file = by_file;
  if (by_file) BeginFile();
  Snapshot::Options options;
  options.format = DumpFormat(config_, data_);
  options.compression = compression.value_or(Compression::kNone);
  options.usage = UsageToSave(data_);
  options.facts = HistoryFacts(data_);
  if (std::string open = OpenSlotsText(*data_.routing); !open.empty()) {
    options.facts.emplace_back(kOpenSlotsField, std::move(open));
  }
  options.functions = data_.scripting.libraries.Codes();
  options.imports = data_.migrations.PendingImports();
  // The replicas were told that the stream goes on from here.
  GOSSAMER_CHECK(dump_->position == data_.log.end());
  dump_->snapshot = std::make_unique<Snapshot>(&data_.keys, options);
  NoteSnapshotBegun(&data_);
}

bool ReplicaLinks::StepDump() {
  GOSSAMER_CHECK(data_.snapshot_under_way);
  size_t slowest = 0;
  std::vector<Connection*> readers;
  for (const uint64_t id : dump_->readers) {
    Connection* connection = clients_.Find(id);
    if (connection == nullptr) continue;
    readers.push_back(connection);
    slowest = std::max(slowest, connection->waiting());
  }
  if (readers.empty()) {
    Cancel();
    return false;
  }
  const bool blocked = slowest > kMaxWaiting;
  if (blocked && dump_->may_spill && data_.pauses.BySnapshot(data_.now.mono)) ProbeDisk();
  if (dump_->file != nullptr ? dump_->file->full() : blocked) return false;
  bool due = false;
  const bool more = dump_->pace.Step(dump_->snapshot.get(), &data_, &env_.clock, &due);
  if (more && dump_->snapshot->waiting_bytes() < kSnapshotChunkBytes) return due;
  std::string bytes = dump_->snapshot->Take();
  if (dump_->file != nullptr) {
    dump_->file_bytes += bytes.size();
    dump_->file->Add(std::move(bytes));
  } else {
    if (!more) bytes += dump_->mark;
    for (Connection* reader : readers) Give(reader, bytes);
  }
  if (more) return true;
  dump_->snapshot = nullptr;
  data_.snapshot_under_way = false;
  log_.Notice({DataEventType::kFullSyncSnapshotFinished},
              "RDB snapshot for replicas completed in " +
                  std::to_string((env_.clock.Read().mono - dump_->began).ms()) + " ms");
  dump_->file != nullptr ? dump_->file->Finish() : EndDump();
  return true;
}

void ReplicaLinks::BeginFile() {
  dump_->file = env_.disk.BeginFile({.path = UnnamedPath(config_),
                                     .incremental_sync = config_.rdb_incremental_sync,
                                     .on_done = std::bind_front(&ReplicaLinks::OnFileWritten, this),
                                     .unnamed = true});
}

void ReplicaLinks::ProbeDisk() {
  dump_->may_spill = false;
  const auto on_done = [this](const std::string& error) {
    if (error.empty()) return BeginSpill();
    log_.Warning({DataEventType::kFullSyncSpillFailed},
                 "Writes wait for a slow full sync: " + error);
  };
  dump_->probe =
      env_.disk.BeginFile({.path = UnnamedPath(config_), .on_done = on_done, .unnamed = true});
  dump_->probe->Finish();
}

void ReplicaLinks::BeginSpill() {
  GOSSAMER_CHECK(dump_->snapshot != nullptr && dump_->file == nullptr);
  BeginFile();
  for (const uint64_t id : dump_->readers) {
    feeds_.at(id).file = dump_->file->Open();
    feeds_.at(id).mark = dump_->mark;
  }
  data_.Mark(RarePath::kFullSyncSpilledToDisk);
  log_.Notice({DataEventType::kFullSyncSpilled},
              "The rest of the snapshot for replicas is buffered on disk to save memory");
}

void ReplicaLinks::OnFileWritten(const std::string& error) {
  if (error.empty()) return EndDump();
  log_.Warning({DataEventType::kFullSyncWriteFailed},
               "The snapshot for replicas could not be written: " + error +
                   " (see runbook.md#data-cannot-be-saved)");
  file_failed_ = true;
  Cancel();
}

void ReplicaLinks::EndDump() {
  GOSSAMER_CHECK(dump_ != nullptr && dump_->snapshot == nullptr);
  const std::unique_ptr<Dump> dump = std::move(dump_);
  for (const uint64_t id : dump->readers) {
    Feed& feed = feeds_.at(id);
    Connection* connection = clients_.Find(id);
    if (connection == nullptr) continue;
    GOSSAMER_CHECK(feed.stage == (dump->by_file ? Stage::kFile : Stage::kDump));
    if (dump->by_file) {
      feed.file = dump->file->Open();
      Give(connection, "$" + std::to_string(dump->file_bytes) + "\r\n");
      continue;
    }
    feed.stage = Stage::kAcknowledge;
    if (data_.Has(Bug::kSyncSkipsWrites)) feed.position = data_.log.end();
  }
}

}  // namespace gossamer::server
