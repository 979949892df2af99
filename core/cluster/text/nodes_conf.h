// nodes.conf: the file in which a cluster member keeps what must survive a restart.
//
// NodesConf is its content as data; reading and writing are pure functions over text. Errors name
// the line, what was found and what was expected. No input aborts or throws. SOURCE:
// core/bus/WIRE.md 9.
#ifndef GOSSAMER_CORE_CLUSTER_TEXT_NODES_CONF_H_
#define GOSSAMER_CORE_CLUSTER_TEXT_NODES_CONF_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/ids.h"
#include "core/cluster/state/peer_facts.h"
#include "core/cluster/state/saved_leases.h"
#include "core/slots/slot_set.h"

namespace gossamer {

struct NodesConfNode {
  NodeName name;
  // The endpoint is that of a node without tls-cluster, so `port` is the TCP port and `pport` the
  // TLS port. The other announced fields are as in the file.
  PeerAddress address;
  uint16_t flags =
      0;  // flag::k... bits that have a text: kMyself, kPrimary, kReplica, kPfail, kFail, ...
  std::optional<NodeName> replicaof;
  int64_t ping_sent_ms = 0;      // wall clock, 0 = none
  int64_t pong_received_ms = 0;  // wall clock, 0 = never
  Epoch config_epoch;
  bool connected = false;
  std::optional<ShardId> shard_id;
  std::vector<SlotRange> slots;
  std::vector<std::pair<Slot, NodeName>> migrating;  // on the myself line only
  std::vector<std::pair<Slot, NodeName>> importing;

  friend bool operator==(const NodesConfNode&, const NodesConfNode&) = default;
};

struct NodesConf {
  std::vector<NodesConfNode> nodes;
  Epoch current_epoch;
  Epoch last_vote_epoch;
  SavedLeases leases = {};
  std::vector<NodeName> absent_replicas = {};  // the data check does not wait for these
  std::vector<NodeName> forgotten_nodes = {};

  // The index of the node that is flagged myself, or nodes.size().
  size_t myself() const;
  friend bool operator==(const NodesConf&, const NodesConf&) = default;
};

// What `text` says. Errors name it by `file` ("nodes.conf:3: unknown flag 'slav', expected ...,
// nearest 'slave'"). It refuses what Valkey refuses: an unknown flag, an id that comes
// twice, none or several `myself`, fewer than 8 fields, a bad slot, odd `vars` and so on. In the
// result current_epoch is at least every config epoch. An unknown aux field is skipped on a line
// that has a shard-id. A wrong checksum is a DataLoss error.
absl::StatusOr<NodesConf> ParseNodesConf(std::string_view text,
                                         std::string_view file = "nodes.conf");

// Reads the text of CLUSTER NODES, which an operator pasted. It is like ParseNodesConf, but there
// may be no vars line, and any number of nodes may be `myself`.
absl::StatusOr<NodesConf> ParseClusterNodesText(std::string_view text, std::string_view file);

// Which fields a release writes after an address. An older release cannot load a file with newer
// ones.
struct NodesConfFormat {
  bool aux_fields = true;         // shard-id, nodename, tls-port, ... (from 7.2)
  bool client_addresses = true;   // client-ipv4, client-ipv6 (from 8.0)
  bool client_ports = true;       // from 9.0
  bool availability_zone = true;  // from 9.1
  bool replica_priority = true;   // from 9.2
};
std::string WriteNodesConf(const NodesConf& conf, const NodesConfFormat& format);

// Begins the first line of a file that Gossamer has saved. Valkey skips an unknown variable.
inline constexpr std::string_view kNodesConfChecksum = "vars checksum ";
// Returns that line for `text`. It covers the words, except for IP addresses and ports: scripts
// replace those when a machine moves, and the bus corrects a wrong one.
std::string NodesConfChecksumLine(std::string_view text);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_TEXT_NODES_CONF_H_
