// The part of PrimaryLink that runs a dual-channel sync. The session gets the snapshot from the
// second connection as it would from the first, whose commands are held until the snapshot is
// loaded.
#include <cstdint>

#include "core/node/replication/primary_link.h"

namespace gossamer::server {

bool PrimaryLink::FollowSession() {
  if (streaming()) channel_.Close();
  if (!session_->awaits_offer() || channel_.open()) return true;
  data_.Mark(RarePath::kDualChannelSync);
  const absl::Status opened = channel_.Open(dialed_.host, dialed_.port, SessionOptions());
  if (!opened.ok()) Disconnect(Cause::kCannotConnect, std::string(opened.message()));
  return opened.ok();
}

void PrimaryLink::OnSnapshotBytes(std::string_view bytes) {
  data_.stats.replication_in_bytes += bytes.size();
  Take(bytes);
}

// The replica's user may lack the permission for SYNC, or the primary may be at maxclients.
void PrimaryLink::OnChannelRefused(const std::string& why) {
  channel_refused_ = true;
  Disconnect(Cause::kRejected, why + ". The next attempt uses one connection");
}

void PrimaryLink::OnChannelLost(const std::string& why) {
  Disconnect(Cause::kLost, "the connection for the snapshot: " + why);
}

// Beyond this, the stream waits at the primary.
size_t PrimaryLink::MaxHeldBytes() const {
  constexpr size_t kWhilePausedBytes = size_t{16} << 20;
  if (!buffers_) return kWhilePausedBytes;
  if (config_.sync_buffer_bytes != 0) return config_.sync_buffer_bytes;
  const uint64_t limit_bytes = config_.output_limits[1].hard_bytes;
  return limit_bytes == 0 ? SIZE_MAX : limit_bytes;
}

}  // namespace gossamer::server
