// ShardFacts is what a node knows about its own shard: the stored record, the view of gossip, its
// local data and the answers of its peers. Only the Participant changes it. Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_STATE_SHARD_FACTS_H_
#define GOSSAMER_CORE_SYNC_STATE_SHARD_FACTS_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/sync/state/lease_promise.h"
#include "core/sync/state/options.h"
#include "core/sync/state/peer_states.h"
#include "core/sync/state/store.h"
#include "core/sync/state/view.h"

namespace gossamer::sync_replication {

struct ShardFacts {
  // ---- The record. Pointers may be null, and are valid until the store changes. ----

  const Entry* entry() const;
  const Record* record() const;
  bool has_record() const { return IsInForce(record()); }
  // Returns the newest record that this node has stored or heard of. REQUIRES: record().
  const Record& NewestRecord() const;

  // ---- This node ----

  Holder copy() const { return {view.myself, store.state().copy}; }
  Holder seat() const { return {view.myself, store.SeatIn(view.shard)}; }
  // These compare with the two above, without copying the node ID.
  bool IsMyCopy(const Holder& other) const { return other.Is(view.myself, store.state().copy); }
  bool IsMySeat(const Holder& other) const {
    return other.Is(view.myself, store.SeatIn(view.shard));
  }
  bool IsCopyIn(const Record& other) const;
  bool in_sync() const;
  // True if its log ends before an offset that is known to be committed. REQUIRES: record().
  bool LacksCommitted() const;
  bool owes_lease() const { return promise.IsRunning(now); }
  bool disk_fails() const { return store.failing() || data.aof_fails; }
  // True if so many seats are known to be unreachable that no majority is left.
  bool cut_off() const;
  // True if this replica stays out of the in-sync set until its append-only file is written.
  bool preparing() const;

  // ---- Other members ----

  // Returns the members for whose answer this restarted node waits, since its files may be short:
  // the others in the set, until one has reported a log with every write that can commit. If it was
  // alone in the set, they are all members that have not answered. Only FORGET takes one off the
  // list. REQUIRES for these three: record().
  std::vector<Holder> AwaitedMembers() const;
  bool LacksSecondMember() const { return restarted && !AwaitedMembers().empty(); }
  // The same, unless sync-restart-alone has ended the wait.
  bool AwaitsSecondMember() const;
  // True if fewer members answer than min-sync-replicas requires.
  bool LacksReplicas() const;
  // True if a running member that does not support this mode has become the primary.
  bool PrimaryLacksMode() const;
  // True if this process has seen the node hold a copy of the shard, in sync or not.
  bool IsKnownMember(const std::string& node) const;
  // These return node IDs with addresses, for messages.
  std::string Named(const std::string& node) const;
  std::string Named(const std::vector<Holder>& holders) const;

  // ---- Duplicate shard IDs ----

  // True if an unrelated shard seems to have this shard's ID.
  bool SharesShardId() const;
  // True if the shard ID is shared, and no record here is that of this node's primary. If this node
  // won a term, it would take the slots of both shards with the data of one.
  bool InOtherOwnersShard() const { return SharesShardId() && !IsKnownMember(view.primary); }
  // True for the record of an unrelated shard that has the same ID.
  bool IsOfOtherOwner(const Record& other) const;

  const Options& options;
  const BugSet& bugs;
  const Store& store;
  Instant now = {};
  ClusterView view = {};
  DataView data = {};    // of the last step, without its pointers
  LogPosition log = {};  // all 0 for incomplete data
  // The files may be older than they seem: the node has neither led nor caught up since its start.
  bool restarted = false;
  bool shut_down = false;        // the files reach the last write before an orderly shutdown
  Instant alone_since = kNever;  // since when LacksSecondMember has held
  bool holds_term = false;
  Instant disk_error_since = kNever;
  LeasePromise promise = {};
  PeerStates peers = {};
  std::set<std::string> known_members = {};
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_STATE_SHARD_FACTS_H_
