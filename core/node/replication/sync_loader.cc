#include "core/node/replication/sync_loader.h"

#include <span>
#include <utility>

#include "core/base/check.h"

namespace gossamer::server {

SyncLoader::SyncLoader(std::unique_ptr<Storage::File> file, uint64_t file_bytes,
                       const ServerConfig& config, DataState* data, const Environment& env)
    : config_(config),
      data_(*data),
      env_(env),
      file_(std::move(file)),
      began_(data->now),
      total_bytes_(file_bytes),
      buffer_(size_t{32} << 10, '\0'),
      keys_(std::make_unique<Keyspace>(data->keys.shape())),
      loader_(data, keys_.get(), /*for_replica=*/true) {
  GOSSAMER_CHECK(!data_.loading_sync && data_.keys.size() == 0);
  data_.loading_sync = true;
  env_.log.Notice({DataEventType::kFullSyncLoadStarted},
                  "PRIMARY <-> REPLICA sync: Loading DB in memory");
}

Instant SyncLoader::Step() {
  GOSSAMER_CHECK(data_.loading_sync);
  const Instant end = env_.clock.Read().mono + Millis(2);
  do {
    const Instant paid =
        began_.mono + Micros(config_.key_load_delay_us) * static_cast<int64_t>(keys_->size());
    if (paid > data_.now.mono) return paid;
    Advance();
  } while (data_.loading_sync && !env_.clock.SliceExpired(end));
  return data_.now.mono;
}

void SyncLoader::Finish() {
  needed_ = true;
  while (data_.loading_sync) Advance();
}

void SyncLoader::Advance() {
  if (read_bytes_ == 0 && FreeOldKeys()) return;
  if (reader_.done()) return End(absl::OkStatus());
  if (const absl::Status read = ReadPiece(); !read.ok()) End(read);
}

bool SyncLoader::FreeOldKeys() {
  constexpr size_t kFreeStep = 5000;
  const auto release = [this](std::span<char> pages) { env_.process.ReleasePages(pages); };
  if (data_.keys.FreeSome(kFreeStep) || data_.keys.ReleasePages(/*all=*/true, release)) return true;
  // The heap would not reuse what other threads have allocated.
  env_.process.PurgeHeap();
  return false;
}

absl::Status SyncLoader::ReadPiece() {
  if (reader_.behind()) return reader_.Feed({});
  const absl::StatusOr<size_t> got = file_->Read(buffer_);
  if (!got.ok()) return got.status();
  if (*got == 0) return absl::DataLossError("it is truncated");
  read_bytes_ += *got;
  return reader_.Feed({buffer_.data(), *got});
}

void SyncLoader::End(const absl::Status& status) {
  GOSSAMER_CHECK(data_.loading_sync && (!status.ok() || reader_.done()));
  data_.loading_sync = false;
  if (status.ok()) {
    data_.keys.Exchange(keys_.get());
  } else {
    data_.complete = false;
    data_.primary.error = "cannot read the RDB file of the full sync";
    env_.log.Warning(
        {DataEventType::kFullSyncLoadFailed, EventVariant(status.code())},
        "Loading the RDB file of the full sync failed: " + std::string(status.message()) +
            " (see runbook.md#a-replica-does-not-sync)");
    // A primary would pass its empty dataset on to its replicas. A restart reads the file again.
    if (needed_ || !data_.replica) env_.disk.Halt();
  }
  env_.process.Free(std::move(keys_));
}

}  // namespace gossamer::server
