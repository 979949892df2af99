// The part of ReplicaLinks that sends the command stream, compresses it, and slows down writes that
// a replica cannot keep up with.
#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/node/replication/replica_links.h"

namespace gossamer::server {

Compression ReplicaLinks::CompressionFor(const Feed& feed, Compression wanted) {
  if (wanted == Compression::kZstd && feed.takes_zstd) return wanted;
  return wanted != Compression::kNone && feed.takes_lz4 ? Compression::kLz4 : Compression::kNone;
}

bool ReplicaLinks::SendCommands(Feed* feed, Connection* connection) {
  // Step has closed the links for which one of these is false.
  GOSSAMER_CHECK(feed->history == data_.log.id());
  GOSSAMER_CHECK(feed->position >= data_.log.begin() && feed->position <= data_.log.end());
  if (!feed->compression) feed->compression = CompressionFor(*feed, config_.link_compression());
  if (feed->compression != Compression::kNone) return SendCompressed(feed, connection);
  while (connection->waiting() < kMaxWaiting) {
    const std::string_view piece = data_.log.From(feed->position);
    if (piece.empty()) return false;
    Give(connection, piece);
    feed->position += static_cast<int64_t>(piece.size());
  }
  return true;
}

bool ReplicaLinks::SendCompressed(Feed* feed, Connection* connection) {
  // This takes about a millisecond.
  constexpr int64_t kTurnBytes = int64_t{256} << 10;
  const int64_t end = std::min(data_.log.end(), feed->position + kTurnBytes);
  if (feed->position == end) return false;
  if (feed->compressor == nullptr) {
    feed->compressor = std::make_unique<Compressor>(
        *feed->compression, CompressedContent::kCommands, /*checksum=*/true);
  }
  compressed_.clear();
  while (feed->position < end) {
    const std::string_view piece =
        data_.log.From(feed->position).substr(0, static_cast<size_t>(end - feed->position));
    feed->compressor->Add(piece, &compressed_);
    feed->position += std::ssize(piece);
    feed->uncompressed_bytes += piece.size();
  }
  feed->compressor->Flush(&compressed_);
  feed->compressed_bytes += compressed_.size();
  Give(connection, compressed_);
  return feed->position < data_.log.end();
}

bool ReplicaLinks::NeedsThrottling() const {
  if (!config_.throttles_for_replicas || data_.replica) return false;
  const OutputLimit& limit = config_.output_limits[1];
  const uint64_t limit_bytes = limit.soft_bytes != 0 ? limit.soft_bytes : limit.hard_bytes;
  if (limit_bytes == 0) return false;
  const uint64_t target_bytes = std::max(limit_bytes, config_.backlog_bytes) / 2;
  return std::ranges::any_of(feeds_, [&](const auto& entry) {
    const Feed& feed = entry.second;
    return feed.online() && std::cmp_greater(data_.log.end() - feed.position, target_bytes);
  });
}

Instant ReplicaLinks::Throttle() {
  // Some writes get through even if a replica reads nothing, until its link is closed.
  constexpr Duration kLongestPause = Millis(100);
  constexpr Duration kShortestGap = Millis(1);
  const Instant now = data_.now.mono;
  const bool needed = NeedsThrottling();
  if (throttles_) {
    if (needed && now < throttle_due_) return throttle_due_;
    throttles_ = false;
    throttle_due_ = needed ? now + kShortestGap : now;
    data_.pauses.End(PauseReason::kReplicaLag);
    return now;
  }
  if (!needed) return kNever;
  if (now < throttle_due_) return throttle_due_;
  throttles_ = true;
  throttle_due_ = now + kLongestPause;
  ++data_.stats.throttle_pauses;
  data_.pauses.Set(PauseReason::kReplicaLag, kNever);
  return throttle_due_;
}

}  // namespace gossamer::server
