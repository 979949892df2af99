// Leases: for how long this node may serve as a primary, and what it has granted to others.
//
// core/cluster/protocol/lease.h has the rules. Nothing here outlives the process. Thread safety:
// values.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_LEASES_H_
#define GOSSAMER_CORE_CLUSTER_STATE_LEASES_H_

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "core/base/ids.h"
#include "core/cluster/state/peer_table.h"

namespace gossamer {

// A peer that this node has asked for a lease.
struct Grantor {
  // Pings carry the number of the open request, and answers repeat it. It is never 0.
  uint8_t request = 0;
  bool open = false;
  MonoMs answered = kLongAgo;  // first since this node was promoted, of which it knows therefore
  MonoMs asked = kLongAgo;
  MonoMs granted = kLongAgo;  // when the last request was made that it has granted
};

// The last lease that this node gave to a member of one shard.
struct Grant {
  NodeKey holder;
  MonoMs at = kLongAgo;
  bool alarmed = false;  // this node has told everybody that no further request came
};

// What a node that was elected without an operator knows of the lease of the primary before it.
struct Succession {
  NodeKey predecessor;
  MonoMs own_grant_end = kLongAgo;
  std::vector<NodeKey> voters;
  std::vector<MonoMs> grant_ends;  // of those voters, rising
};

struct Leases {
  bool needed = false;  // this node has slots, and others in its shard could take them
  MonoMs begin = kLongAgo;
  MonoMs end = kLongAgo;
  std::map<uint16_t, Grantor> grantors;  // by key
  // It stands from the request for votes until the lease has begun and a quorum owes the
  // predecessor nothing any more, or the predecessor knows of the victory.
  std::optional<Succession> succession;
  std::map<ShardId, Grant> grants;
  // Until when others may have got leases that bind this node, though it was not asked: when it
  // took the place of a voter that may have lived, or began to follow a primary.
  MonoMs granted_unasked = kLongAgo;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_LEASES_H_
