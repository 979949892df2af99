// Runs the real Participants of one shard under a random scheduler that also plays gossip, so that
// any node may take itself for the primary at any time. The data are a log of numbered writes.
#ifndef GOSSAMER_TESTS_CORE_SYNC_RANDOM_SHARD_H_
#define GOSSAMER_TESTS_CORE_SYNC_RANDOM_SHARD_H_

#include <cstdint>
#include <string>

#include "core/cluster/settings/bugs.h"

namespace gossamer::sync_replication {

struct RandomRun {
  std::string violation;         // the first one; empty: none
  std::string broken_invariant;  // the first result of Participant::CheckInvariants
  int replies = 0;
  int terms = 0;
  int enablings = 0;        // how often the promise began
  int accepted_losses = 0;  // because the faults left no complete copy, or no majority
  int copied_logs = 0;      // by a restarted candidate
  bool recovered = false;   // after the faults it committed again, and all members were in sync
};

RandomRun RunRandomShard(uint64_t seed, const BugSet& bugs);
// The shard begins asynchronously, and any member gets CLUSTER SYNC ENABLE or DISABLE at any time.
RandomRun RunSwitchingShard(uint64_t seed, const BugSet& bugs);
// Cuts off the first primary, and elects two others in turn while its read lease runs. The second
// has to join the in-sync set first. Random faults hardly ever do that in time.
RandomRun RunTwoFailovers(uint64_t seed, const BugSet& bugs);

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_TESTS_CORE_SYNC_RANDOM_SHARD_H_
