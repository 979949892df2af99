// A MapFetcher asks nodes for their slot maps over RESP, and checks that CLUSTER SLOTS, SHARDS and
// NODES agree (`slot_maps`). Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_EVIDENCE_MAP_FETCHER_H_
#define GOSSAMER_SIM_CHECK_EVIDENCE_MAP_FETCHER_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "sim/check/common/verdict.h"
#include "sim/clients/map_replies.h"
#include "sim/node/byte_streams.h"
#include "sim/node/resp_client.h"

namespace gossamer::sim {

class MapFetcher {
 public:
  struct Result {
    std::shared_ptr<const ClientMap>
        map;  // null if the node has answered with an error, or not at all
    Instant at{kLongAgo};
  };

  // `streams` outlive it. It may be destroyed while it waits.
  explicit MapFetcher(ByteStreams* streams) : streams_(*streams) {}

  // Does nothing while the node's last request is pending.
  void Fetch(uint32_t node);
  bool pending(uint32_t node);
  const Result& latest(uint32_t node) { return nodes_[node].latest; }
  const InvariantVerdict& verdict() const { return verdict_; }

 private:
  struct Node {
    std::optional<RespClient> connection;
    Instant asked_at;
    MapReplies replies;
    Result latest;
    bool reported = false;
  };

  void Finish(uint32_t node, const resp::Reply* nodes_again);

  ByteStreams& streams_;
  std::map<uint32_t, Node> nodes_;
  InvariantVerdict verdict_{Invariant::kSlotMaps};
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_EVIDENCE_MAP_FETCHER_H_
