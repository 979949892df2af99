// A SnapshotReader reads keys of the mixed clients in the final read, and enters its commands into
// their History. It follows ASK, and does not retry after an error. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_SNAPSHOT_READER_H_
#define GOSSAMER_SIM_CLIENTS_SNAPSHOT_READER_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "sim/clients/traffic/history.h"
#include "sim/node/byte_streams.h"
#include "sim/node/resp_client.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim::traffic {

class SnapshotReader {
 public:
  // The arguments outlive it. It may be destroyed while it waits.
  SnapshotReader(const MixedSpec& spec, ByteStreams* streams, History* history)
      : spec_(spec), streams_(*streams), history_(*history) {}

  // `node` may be kNoServer.
  void Read(uint32_t key, uint32_t node, bool asking = false);
  bool idle() const {
    return std::ranges::all_of(connections_,
                               [](const auto& one) { return one.second.resp->unanswered() == 0; });
  }
  // Returns the keys that a node has served.
  const std::set<uint32_t>& served() const { return served_; }

 private:
  struct Connection {
    uint32_t number = 0;  // in the history
    std::optional<RespClient> resp;
  };

  // Returns null if the node cannot be asked.
  Connection* Connect(uint32_t node, int64_t database);
  void OnReply(uint32_t key, bool asking, const Operation& operation);

  const MixedSpec& spec_;
  ByteStreams& streams_;
  History& history_;
  std::map<std::pair<uint32_t, int64_t>, Connection> connections_;  // by node and database
  std::set<uint32_t> served_;
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CLIENTS_SNAPSHOT_READER_H_
