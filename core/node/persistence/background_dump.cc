#include "core/node/persistence/background_dump.h"

#include <utility>

#include "core/base/check.h"

namespace gossamer::server {

BackgroundDump::BackgroundDump(FileWriter::Options file, const Snapshot::Options& options,
                               DataState* data, Disk* disk, Clock* clock)
    : data_(*data),
      clock_(*clock),
      snapshot_(std::make_unique<Snapshot>(&data->keys, options)),
      writer_(disk->BeginFile(std::move(file))) {
  NoteSnapshotBegun(data);
}

BackgroundDump::~BackgroundDump() { EndSnapshot(); }

void BackgroundDump::EndSnapshot() {
  if (snapshot_ == nullptr) return;
  GOSSAMER_CHECK(data_.snapshot_under_way);
  snapshot_ = nullptr;
  data_.snapshot_under_way = false;
}

bool BackgroundDump::Step() {
  if (snapshot_ == nullptr || writer_->full()) return false;
  bool due = false;
  const bool more = pace_.Step(snapshot_.get(), &data_, &clock_, &due);
  if (!more || snapshot_->waiting_bytes() > kSnapshotChunkBytes) {
    std::string bytes = snapshot_->Take();
    too_large_ = bytes.size() > room_bytes_;
    if (too_large_) {
      EndSnapshot();
      return false;
    }
    room_bytes_ -= bytes.size();
    writer_->Add(std::move(bytes));
  }
  if (!more) {
    writer_->Finish();
    EndSnapshot();
  }
  return more && due;
}

std::unique_ptr<Storage::Dump> BeginBaseFile(const std::string& path, bool incremental_sync,
                                             const Snapshot::Options& options, DataState* data,
                                             Disk* disk, Clock* clock, Storage::Done done) {
  const auto on_done = [done = std::move(done)](const std::string& error) {
    done(error.empty() ? absl::OkStatus() : absl::UnavailableError(error));
  };
  return std::make_unique<BackgroundDump>(
      FileWriter::Options{.path = path, .incremental_sync = incremental_sync, .on_done = on_done},
      options, data, disk, clock);
}

}  // namespace gossamer::server
