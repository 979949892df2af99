// The part of ReplicaLinks that serves dual-channel syncs. A replica gets its snapshot on a second
// connection, and continues on the first one by a partial sync from where that snapshot ends. So
// the commands of a long transfer wait at the replica, not here. SOURCE: Valkey 9.1, replication.c
// addRdbReplicaToPsyncWait().
#include <algorithm>
#include <string>

#include "core/commands/util/numbers.h"
#include "core/node/replication/replica_links.h"

namespace gossamer::server {

void ReplicaLinks::MakeOffer(uint64_t id, Connection* channel) {
  offers_[id] = {.position = data_.log.end()};
  // A primary's own stream names its database again, but one that is passed on does not.
  Give(channel, "$ENDOFF:" + std::to_string(data_.log.end()) + " " + data_.log.id() + " " +
                    std::to_string(data_.stream_database.value) + " " + std::to_string(id) +
                    "\r\n");
}

bool ReplicaLinks::NoteChannel(Call& call, std::string_view id, Feed* feed) const {
  const auto channel = static_cast<uint64_t>(ParseInteger(id).value_or(0));
  if (feed->stage != Stage::kAnnounced || !offers_.contains(channel)) {
    call.reply.Error(ParseInteger(id) ? "ERR Unrecognized RDB client id " + std::string(id)
                                      : std::string(kNotInteger));
    return false;
  }
  feed->channel = channel;
  return true;
}

bool ReplicaLinks::IsSending(uint64_t channel) const {
  const auto feed = channel == 0 ? feeds_.end() : feeds_.find(channel);
  const Connection* const connection = feed == feeds_.end() ? nullptr : clients_.Find(channel);
  return connection != nullptr && (feed->second.stage < Stage::kAcknowledge ||
                                   feed->second.file != nullptr || connection->waiting() != 0);
}

void ReplicaLinks::CheckOffers() {
  for (auto& [id, offer] : offers_) {
    if (IsSending(id) || offer.expires == kNever)
      offer.expires = data_.now.mono + Seconds(config_.replication_timeout_s);
  }
  std::erase_if(offers_, [this](const auto& entry) {
    const auto& [id, offer] = entry;
    const bool costly = IsOverLimit(offer.position, config_.output_limits[1].hard_bytes);
    if (!costly && data_.now.mono < offer.expires) {
      needed_ = std::min(needed_, offer.position);
      return false;
    }
    log_.Warning({DataEventType::kReplicaDisconnected, EventVariant(2, costly)},
                 "A replica has not asked in time for the commands that follow its snapshot"
                 " (see runbook.md#a-replica-does-not-sync)");
    if (Connection* const channel = clients_.Find(id)) channel->Close();
    return true;
  });
}

void ReplicaLinks::OnChannelClosed(uint64_t id, const Feed& feed) {
  if (IsSending(feed.channel)) clients_.Find(feed.channel)->Close();
  // A replica of Valkey may read a whole snapshot before it turns to its first connection.
  if (feed.stage < Stage::kAcknowledge || feed.file != nullptr) offers_.erase(id);
}

}  // namespace gossamer::server
