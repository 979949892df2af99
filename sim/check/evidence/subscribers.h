// Subscribers hold connections that subscribe to the channels of the mixed clients, each to a
// channel, a pattern or a shard channel on a random node. One that is closed or unsubscribed tries
// again elsewhere. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_EVIDENCE_SUBSCRIBERS_H_
#define GOSSAMER_SIM_CHECK_EVIDENCE_SUBSCRIBERS_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "core/base/rng.h"
#include "sim/check/common/verdict.h"
#include "sim/clients/traffic/history.h"
#include "sim/node/byte_streams.h"
#include "sim/node/resp_client.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim::traffic {

class Subscribers {
 public:
  // Begins at once. `streams` outlive it, and it lives until the run ends.
  Subscribers(const MixedSpec& spec, uint64_t seed, ByteStreams* streams);
  Subscribers(const Subscribers&) = delete;
  Subscribers& operator=(const Subscribers&) = delete;

  // No further subscription begins. Each open one gets a PING, whose reply follows all messages.
  void Stop();
  // Closes all connections. REQUIRES: it has been stopped.
  void Disconnect();
  // Checks that each message was published to its channel and has arrived only once, and that a
  // subscriber has missed none that was published on its own node. With `others_publish`, messages
  // that are not in the history are ignored.
  InvariantVerdict Judge(const History& history, bool others_publish) const;

 private:
  struct Message {
    Instant at;
    resp::Reply reply;
  };
  struct Subscription {
    uint32_t node = 0;
    std::string command;
    std::string channel;
    Instant confirmed_at = kNever;
    bool has_answered_ping = false;
    std::vector<Message> messages = {};
    std::optional<RespClient> connection = std::nullopt;
  };

  void Subscribe();
  void OnMessage(const resp::Reply& reply, Subscription* subscription);
  // Replaces the subscription if it has ended, and otherwise looks again later.
  void Watch(Subscription* subscription);

  const uint32_t tags_;
  ByteStreams& streams_;
  Rng rng_;
  std::deque<Subscription> subscriptions_;
  Instant stopped_at_ = kNever;
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_EVIDENCE_SUBSCRIBERS_H_
