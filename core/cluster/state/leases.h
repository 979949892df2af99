// Leases: for how long this node may serve as a primary, and what it has granted to others.
//
// core/cluster/protocol/lease.h has the rules. Only SavedLeases outlive the process. Thread
// safety: values.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_LEASES_H_
#define GOSSAMER_CORE_CLUSTER_STATE_LEASES_H_

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "absl/container/btree_map.h"
#include "core/base/ids.h"
#include "core/cluster/state/peer_table.h"
#include "core/cluster/state/saved_leases.h"
#include "core/slots/slot_set.h"

namespace gossamer {

// A peer that this node has asked for a lease.
struct Grantor {
  // Pings carry the number of the open request, and answers repeat it. It is never 0.
  uint8_t request = 0;
  bool open = false;
  // Its first answer since this node's promotion, which shows that it knows of the promotion.
  MonoMs answered = kLongAgo;
  MonoMs asked = kLongAgo;
  MonoMs granted = kLongAgo;    // send time of the last request that it granted
  MonoMs confirmed = kLongAgo;  // the same for grants that count toward a quorum
  // This node's current epoch at `asked`, and at `confirmed`.
  Epoch asked_epoch = {};
  Epoch confirmed_epoch = {};
  uint8_t refusals = 0;  // answers in a row that brought no such grant
};

// The last lease that this node gave to a member of one shard.
struct Grant {
  NodeKey holder;        // kNoKey after CLUSTER FORGET
  MonoMs at = kLongAgo;  // when the request came that set `until`
  bool alarmed = false;  // this node has alerted all nodes that the requests stopped
  MonoMs until = kLongAgo;
};

// What a successor knows of the lease of the primary before it.
struct Succession {
  NodeKey predecessor;  // kNoKey: it was forgotten, or a restart found several
  MonoMs own_grant_end = kLongAgo;
  std::vector<NodeKey> voters;
  std::vector<MonoMs> grant_ends;    // of those voters
  bool after_restart = false;        // it comes from nodes.conf, without any votes
  bool binding = false;              // the votes leave fences
  std::vector<NodeKey> rivals = {};  // candidates whose fences alone prevent the victory
};

// A primary has given up a planned failover, and has yet to learn that its replica has not won.
struct Resumption {
  Epoch epoch;  // the current one when the failover began
  bool paused = false;
};

// A primary needs a new config epoch, and waits until a quorum knows its current one.
struct EpochRequest {
  MonoMs since = kLongAgo;
  MonoMs not_before = kLongAgo;
  Epoch epoch = {};                      // the current one at `since`
  bool bump = false;                     // its config epoch is to become the highest
  NodeKey collision = {};                // a primary that has the same config epoch
  std::map<Slot, NodeKey> imports = {};  // only for reading older snapshots: see RecentImport
  Epoch withdrawn = {};                  // the epoch that it took but could not save in time, or 0
};

// Slots in transit: this node's shard has imported them key by key. A primary saves this record.
struct RecentImport {
  NodeKey source;               // kNoKey if it is unknown or forgotten
  SlotSet slots;                // those that the source may still claim
  MonoMs at = kLongAgo;         // when the last one was added
  SlotSet awaiting_epoch = {};  // those that this node cannot win before its EpochRequest ends
};

// The last result of ConfirmedByVoters, which every cron needs and which few answers change.
struct QuorumTime {
  uint64_t peers_version = 0;
  size_t needed = 0;
  MonoMs confirmed = kLongAgo;
};

struct Leases {
  bool needed = false;  // this node has slots, and another node could serve them
  MonoMs begin = kLongAgo;
  MonoMs end = kLongAgo;  // it stays kLongAgo until `begin`
  // By key. A cron may walk all of them, so they lie side by side; an insertion moves them.
  absl::btree_map<uint16_t, Grantor> grantors;
  // It stands from the request for votes until the wait is over and the node is no longer
  // provisional.
  std::optional<Succession> succession;
  std::map<ShardId, Grant> grants;
  // Until when this node may be bound by leases that it did not grant itself. Set when it replaces
  // a voter that may still be alive, or starts following a primary.
  MonoMs granted_unasked = kLongAgo;
  uint32_t grants_received = 0;  // since `grantors` were last cleared
  // After a planned failover, clients wait for the first lease until then instead of failing.
  MonoMs clients_wait_until = kLongAgo;
  std::optional<Resumption> resumption;
  std::optional<EpochRequest> epoch_request;
  MonoMs epoch_changed = kLongAgo;  // when the current epoch last rose
  // Of a replica: the length of its primary's leases, 0 if unknown; and whether it has joined the
  // shard and has not been asked for one since.
  int64_t primary_lease_ms = 0;
  bool new_to_primary = false;
  Fences fences = {};
  uint64_t applied_fences = 0;  // the digest for which the grants of fenced voters were dropped
  // Peers that support leases but not fences; sorted.
  std::vector<NodeKey> peers_without_fences = {};
  // Since when it is blocked as a primary, or by a fence in its last election.
  MonoMs blocked_since = kLongAgo;
  bool standstill_reported = false;
  int64_t wait_ms = 0;  // what was left until `begin` at the last check, for nodes.conf
  // Of a replica: its primary has not been seen with a lease, so an earlier one may still serve.
  bool primary_may_wait = false;
  std::vector<RecentImport> recent_imports = {};  // one per source
  // Whoever changes a grantor's `confirmed` resets this. It is not saved.
  std::optional<QuorumTime> quorum_time = {};
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_LEASES_H_
