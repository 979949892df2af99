#include "tools/gossamer_server/background_dump.h"

#include <utility>

#include "tools/gossamer_server/server_clock.h"

namespace gossamer::server {
namespace {

constexpr Duration kTurnTime = Micros(500);

}  // namespace

// The writer's thread tells of the end by a message, which may come when this is gone and another
// dump under way.
BackgroundDump::BackgroundDump(const std::string& path, bool incremental_sync,
                               const Snapshot::Options& options, DataState* data, EventLoop* loop,
                               Done done)
    : data_(*data),
      snapshot_(std::make_unique<Snapshot>(&data->keys, options)),
      done_(std::make_shared<Done>(std::move(done))),
      writer_({.path = path,
               .incremental_sync = incremental_sync,
               .on_room = [loop] { loop->Wake(); },
               .on_done =
                   [loop, told = std::weak_ptr<Done>(done_)](std::string error) {
                     loop->Post([told, error = std::move(error)] {
                       if (const std::shared_ptr<Done> still = told.lock()) (*still)(error);
                     });
                   }}) {
  data_.snapshot_under_way = true;
}

BackgroundDump::~BackgroundDump() { EndSnapshot(); }

void BackgroundDump::EndSnapshot() {
  if (snapshot_ == nullptr) return;
  snapshot_ = nullptr;
  data_.snapshot_under_way = false;
}

bool BackgroundDump::Step() {
  if (snapshot_ == nullptr || writer_.full()) return false;
  const Instant end = SampleClocks().mono + kTurnTime;
  bool more = true;
  size_t keys = 1;
  for (Instant now = SampleClocks().mono; more && keys != 0 && now < end;) {
    keys = pace_.KeysAt(now, data_.options.key_save_delay_us);
    if (keys != 0) more = snapshot_->Step(keys);
    now = SampleClocks().mono;
  }
  if (!more || snapshot_->waiting_bytes() > kSnapshotChunkBytes) writer_.Add(snapshot_->Take());
  if (!more) {
    writer_.Finish();
    EndSnapshot();
  }
  return more && keys != 0;
}

}  // namespace gossamer::server
