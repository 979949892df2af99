// These functions read a node's replies to CLUSTER SLOTS, SHARDS and NODES. They accept any reply,
// and skip what is malformed. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CLIENTS_MAP_REPLIES_H_
#define GOSSAMER_SIM_CLIENTS_MAP_REPLIES_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "core/resp/reply_parser.h"
#include "sim/clients/client_map.h"

namespace gossamer::sim {

struct MapReplies {
  resp::Reply nodes;
  resp::Reply slots;
  resp::Reply shards;
};

// `own_ip` is the address at which the node was asked. `address_of` numbers "host:port".
ClientMap ClientMapOf(const MapReplies& replies, const std::string& own_ip,
                      absl::FunctionRef<uint32_t(std::string_view)> address_of);

// Says whether two replies to CLUSTER NODES give each slot the same owner.
bool SameOwners(const resp::Reply& nodes, const resp::Reply& other_nodes);

// These return how that reply differs from CLUSTER NODES in the owner of a slot, or an empty
// string.
std::string SlotsDisagreement(const MapReplies& replies);
std::string ShardsDisagreement(const MapReplies& replies);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_MAP_REPLIES_H_
