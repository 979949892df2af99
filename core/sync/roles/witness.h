// A Witness holds this node's seats in committees, that of its own shard included: it votes, and
// reports what it has stored and heard. SOURCE: core/sync/README.md, "Taking over". Thread safety:
// none.
#ifndef GOSSAMER_CORE_SYNC_ROLES_WITNESS_H_
#define GOSSAMER_CORE_SYNC_ROLES_WITNESS_H_

#include <cstdint>
#include <map>
#include <string>

#include "core/sync/roles/context.h"

namespace gossamer::sync_replication {

class Witness {
 public:
  // All of them outlive this.
  Witness(Store* store, const BugSet& bugs, ParticipantHost* host)
      : store_(*store), bugs_(bugs), host_(*host) {}

  // Retries a failed save from time to time.
  void RepairStore(Instant now);
  // Returns whether the request is granted. `suspected`: gossip here suspects Request::suspect.
  // REQUIRES: the request's record has been merged into the store.
  bool Vote(const Request& request, bool suspected);
  // Notes a heartbeat, and adds the seat's state to the answer. REQUIRES: the shard is in the
  // store.
  void Report(const Request& request, Instant now, Answer* answer);
  // True if a primary of that shard that can commit may have sent a heartbeat within that time.
  bool HeardPrimary(const std::string& shard, Duration within, Instant now) const;
  // Ends the mode for other shards that stay in `primaries`.
  void WatchForeignPrimaries(const ForeignPrimaries& primaries, Instant now);

 private:
  uint64_t UnledMs(const Request& request, uint64_t term, Instant now);

  Store& store_;
  const BugSet& bugs_;
  ParticipantHost& host_;
  Instant next_repair_;
  std::map<std::string, Instant> led_at_;         // by shard; see Answer::unled_ms
  std::map<std::string, Instant> foreign_since_;  // by shard
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_ROLES_WITNESS_H_
