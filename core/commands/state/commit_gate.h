// The CommitGate is all that commands and connections know of synchronous replication.
//
// A primary runs a command at once, notes what its reply depends on, and holds the reply until the
// gate lets it pass. core/node/sync sets the public fields. With the mode off nothing here runs.
// SOURCE: core/sync/README.md, "Replies". Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_COMMIT_GATE_H_
#define GOSSAMER_CORE_COMMANDS_STATE_COMMIT_GATE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/replication/replication_log.h"
#include "core/slots/slot_set.h"

namespace gossamer {

// The conditions under which held replies may be sent.
struct ReplyCondition {
  // Stands for the end of the log at the time when the replies are flushed.
  static constexpr int64_t kLogEnd = INT64_MAX;

  int64_t offset = -1;      // the commit offset has reached this
  uint64_t round = 0;       // the in-sync replicas have answered this round, or a read lease runs
  int64_t expiration = -1;  // the commit offset, or CommitGate::expired, has reached this

  bool none() const { return offset < 0 && round == 0; }
};

class CommitGate {
 public:
  enum class State : uint8_t {
    kOff,
    kReplica,
    kWaiting,  // a primary that may not serve
    kServing,
  };

  bool enabled() const { return state != State::kOff; }
  bool holds() const { return state >= State::kWaiting; }
  bool serving() const { return state == State::kServing; }
  // Says whether the node lacks a term or has released the slot, whichever owner gossip names.
  bool Withholds(Slot slot) const { return enabled() && (!serving() || released.test(slot)); }

  // Returns the error for a command on keys of that slot, or nothing.
  std::string_view RefusalFor(Slot slot) const;
  // Says whether that error need not apply to a read of that slot, or with kSlots of all.
  bool SparesRead(uint32_t slot) const;

  // Treats the whole log as uncommitted, as a new primary must.
  void Reset(const ReplicationLog& log);
  // To be called before a request runs. What was logged between requests concerns all slots.
  void BeginRequest(const ReplicationLog& log);
  // To be called after it. `slot` is that of its keys, or kSlots for several or all. The first is
  // for a request that has appended to the log. The second is for one that has appended only
  // deletions of expired data, and is a read otherwise.
  void NoteWrite(uint32_t slot, const ReplicationLog& log, ReplyCondition* condition);
  void NoteExpiration(uint32_t slot, const ReplicationLog& log);
  void NoteRead(uint32_t slot, Instant now, ReplyCondition* condition);
  // Says whether replies may be sent at `now`, and requests a read round if they need one.
  bool Passes(const ReplyCondition& condition, Instant now);

  State state = State::kOff;
  uint64_t term = 0;
  int64_t committed = -1;
  std::string refusal;          // the error for all commands on keys
  std::string write_refusal;    // the error for writes
  SlotSet released;             // slots handed to another shard, regardless of the routing
  SlotSet reserved;             // not to be imported: the record has them, or is handing them over
  bool replaces_lease = false;  // the cluster's lease does not apply
  bool poll_wanted = false;     // something has come in that may change these fields

  uint64_t next_round = 1;  // it begins after all requests that have run
  uint64_t confirmed_round = 0;
  bool round_wanted = false;
  Instant lease_end;
  Instant lease_renewal;             // from then on a read asks for a round
  std::vector<uint64_t> successors;  // the IDs of the copies that can take over
  bool failover_stalled = false;  // a planned failover has stalled, so reads no longer pause for it
  bool spares_reads = false;      // nothing commits, but the copies still answer read rounds
  bool leaving = false;           // set by a shutdown that is under way
  bool needed = false;            // a replica that left now would stall its shard
  // With `spares_reads`: the copies' clocks are so close that reads can wait for `expired`.
  bool spares_expirations = false;
  int64_t expired = -1;  // what has expired before this offset has done so by all copies' clocks
  int64_t kept_from = INT64_MAX;  // another copy may need the log from here on
  uint64_t followed_term = 0;     // in which this replica may take its primary's stream
  // While a candidate copies a log: the term that the snapshot must have, and its least offset.
  std::optional<std::pair<uint64_t, int64_t>> copied_position;

 private:
  // Where the last change of one kind ends in the log.
  struct Changes {
    void Note(uint32_t slot, int64_t offset);
    // Returns the offset on which a read depends, or -1 if all changes are committed.
    int64_t Pending(uint32_t slot, int64_t commit_offset) const;

    std::vector<int64_t> by_slot;
    int64_t last = 0;    // of any slot
    int64_t common = 0;  // of those that concern all slots
  };

  Changes writes_;
  Changes expirations_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_COMMIT_GATE_H_
