// The inputs of the protocol from gossip and from the data side. Outdated gossip cannot lose a
// write, unless it names a primary that lacks this mode. Thread safety: values.
#ifndef GOSSAMER_CORE_SYNC_STATE_VIEW_H_
#define GOSSAMER_CORE_SYNC_STATE_VIEW_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/sync/state/node_ids.h"
#include "core/sync/state/state_file.h"

namespace gossamer::sync_replication {

// A node needs so long to reconnect to its contacts after a partition, or after they have started.
inline constexpr Duration kReconnectTime = Seconds(2);

struct NodeView {
  std::string id;
  std::string shard = {};
  std::string host = {};
  uint16_t port = 0;  // the one that replicas use
  std::string zone = {};
  bool primary = false;
  bool capable = true;     // it is known to run Gossamer
  bool foreign = false;    // it is known to run something else
  bool suspected = false;  // PFAIL or FAIL, or it refuses connections
  bool failed = false;     // FAIL
  bool no_failover = false;
  bool linked = true;  // it has a connection to this node on the cluster bus
  int64_t offset = 0;  // the replication offset that it announces there
  bool owns_slots = false;
  std::string replica_of = {};
  uint64_t config_epoch = 0;
  uint32_t priority = 0;  // cluster-replica-priority
};

struct ClusterView {
  const NodeView* Find(std::string_view id) const {
    const auto found = std::ranges::lower_bound(nodes, id, IdLess(), &NodeView::id);
    return found != nodes.end() && SameId(found->id, id) ? &*found : nullptr;
  }
  bool Suspects(std::string_view id) const {
    const NodeView* const node = Find(id);
    return id != myself && (node == nullptr || node->suspected);
  }
  bool IsMember(std::string_view id) const {
    const NodeView* const node = Find(id);
    return node != nullptr && SameId(node->shard, shard);
  }
  // Returns another member that may run Gossamer and passes the test, or null.
  template <class Test>
  const NodeView* FindSibling(Test test) const {
    const auto found = std::ranges::find_if(nodes, [&](const NodeView& node) {
      return SameId(node.shard, shard) && !SameId(node.id, myself) && !node.foreign &&
             test(node.id);
    });
    return found == nodes.end() ? nullptr : &*found;
  }
  bool is_primary() const { return SameId(primary, myself); }

  std::string myself;
  std::string shard;
  std::string primary;          // this node, or the one that it follows; empty if that is unknown
  std::vector<NodeView> nodes;  // all, this one included, sorted by ID
  uint32_t voters = 0;          // primaries with slots
  bool reaches_quorum = true;   // this node reaches a quorum of the voters
  Duration node_timeout = Seconds(15);
  bool owns_slots = false;
  bool settled = true;        // since it started, it has had time to hear of a successor
  bool may_fail_over = true;  // not cluster-replica-no-failover
  Duration data_check_timeout = Seconds(15);
  // If several primaries with this shard ID own slots, one of them other than `primary`.
  std::string other_owner = {};
  bool may_be_forgotten = false;  // no voter has answered this primary since its start
};

// Maps each shard whose slots all belong to a running server other than Gossamer to that node's ID.
using ForeignPrimaries = std::map<std::string, std::string>;

// Why a contact has not answered.
enum class Failure : uint8_t {
  kOther,
  kLoading,
  kBusy,         // it is running a slow script
  kUnsupported,  // it does not know this protocol
};

// A replica whose link to this node was made in the present term.
struct ReplicaProgress {
  uint64_t copy = 0;
  int64_t acknowledged = -1;
};

// Where a log ends. Two nodes that begin a generation without hearing each other have the same
// terms but unrelated logs, so a term is named with its primary.
struct LogPosition {
  uint64_t term = 0;  // as in LogTerm
  std::string primary = {};
  int64_t offset = 0;
};

struct DataView {
  int64_t log_end = 0;
  // The offset that this node's own copy acknowledges.
  int64_t own_offset = 0;
  bool empty = false;      // no keys, and no functions that a sibling may have too
  bool importing = false;  // slots of another shard
  // A data check or a handover of slots is under way, which this protocol cannot take over.
  bool busy = false;
  bool streaming = false;  // a replica's link is up
  std::span<const ReplicaProgress> replicas = {};
  bool complete = true;               // the data are the shard's, at `log_end`
  const LogTerm* log_term = nullptr;  // null unless they are complete and name this shard
  // It started with data files or without the directive, and found no sign of this mode.
  bool never_synchronous = false;
  Durability configured = Durability::kNone;
  bool disk_error = false;  // as a primary it refuses writes because of its disk
  uint64_t stream = 0;  // a hash of their replication ID; 0 unless they are exactly at `log_end`
  int64_t last_write_end = 0;  // only commands that change no data follow
  bool aof_fails = false;      // the append-only file cannot be written
  bool leaving = false;        // a shutdown is under way
  bool migrating = false;      // an atomic migration is under way, in either direction
  bool open_slot = false;      // a slot is importing or migrating key by key
  // A change of the mode would leave a decision about slots unfinished: an asynchronous node has
  // yet to drop or claim some, or gossip does not show a handover that the record has decided.
  bool slots_unsettled = false;
  uint64_t streamed_term = 0;  // with `streaming`: the term in which the link was made
  bool aof_outdated = false;   // the append-only file has earlier data until a rewrite ends
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_STATE_VIEW_H_
