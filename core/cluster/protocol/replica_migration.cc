#include "core/cluster/protocol/replica_migration.h"

#include <algorithm>

#include "core/cluster/protocol/roles.h"

namespace gossamer {
namespace {

constexpr int64_t kMigrationDelayMs = 5000;

uint32_t ReplicasWithout(const State& s, NodeKey primary, uint16_t bad_flags) {
  uint32_t count = 0;
  s.peers.ForEachReplica(primary, [&](NodeKey replica) {
    if (!s.peers.Has(replica, bad_flags)) ++count;
  });
  return count;
}

bool IsOrphan(const State& s, NodeKey node) {
  return s.peers.IsVoting(node) && !s.peers.Has(node, flag::kFail) &&
         s.peers.Has(node, flag::kMigrateTo) && ReplicasWithout(s, node, flag::kFail) == 0;
}

OrphanCounts CountOrphans(const State& s) {
  OrphanCounts counts;
  for (const NodeKey node : s.peers.order()) {
    if (!s.peers.IsPrimary(node) || s.peers.Has(node, flag::kFail)) continue;
    const uint32_t good = ReplicasWithout(s, node, flag::kFail);
    if (good == 0 && IsOrphan(s, node)) ++counts.orphaned_primaries;
    counts.max_replicas = std::max(counts.max_replicas, good);
    if (node == s.my_primary()) counts.this_replicas = good;
  }
  return counts;
}

// The primary to move to, which is the first orphan in table order. Notes since when each primary
// is an orphan.
NodeKey FindOrphan(Turn& t) {
  State& s = t.s;
  NodeKey target = kNoKey;
  for (const NodeKey node : s.peers.order()) {
    if (!s.peers.IsPrimary(node)) continue;
    if (IsOrphan(s, node)) {
      if (s.peers.moment(node, Moment::kOrphaned) == kLongAgo)
        s.peers.SetMoment(node, Moment::kOrphaned, t.ms);
      if (!target.valid()) target = node;
    } else if (s.peers.moment(node, Moment::kOrphaned) != kLongAgo) {
      s.peers.SetMoment(node, Moment::kOrphaned, kLongAgo);
    }
  }
  return target;
}

// The replica that moves: of the primaries with the most good replicas, the good replica with the
// smallest name. DEVIATION: in the releases a failed one may be that, and the others wait for it.
NodeKey FindCandidate(const State& s, uint32_t max_replicas) {
  NodeKey candidate = kNoKey;
  for (const NodeKey node : s.peers.order()) {
    if (!s.peers.IsPrimary(node) || ReplicasWithout(s, node, flag::kFail) != max_replicas) continue;
    s.peers.ForEachReplica(node, [&](NodeKey replica) {
      if (s.peers.Has(replica, flag::kFail)) return;
      if (!candidate.valid() || s.peers.name(replica) < s.peers.name(candidate))
        candidate = replica;
    });
  }
  return candidate;
}

}  // namespace

void ReplicaMigrationStep(Turn& t) {
  State& s = t.s;
  if (!s.i_am_replica() || !MayChangeShard(s)) return;
  const uint64_t version = s.peers.version();
  const OrphanCounts& counts = s.orphans.At(version, [&t] {
    const OrphanCounts found = CountOrphans(t.s);
    // DEVIATION: the releases keep the time of a past orphan, and skip the delay when it is one
    // again.
    if (t.s.rules.leases && found.orphaned_primaries == 0 && found.max_replicas >= 2) FindOrphan(t);
    return found;
  });
  if (counts.orphaned_primaries == 0 || counts.max_replicas < 2) return;
  if (counts.this_replicas != counts.max_replicas) return;
  if (!s.health.ok || !s.my_primary().valid()) return;
  const uint32_t stay = ReplicasWithout(s, s.my_primary(), flag::kFail | flag::kPfail);
  const BugSet& bugs = s.rules.bugs;
  const bool too_few = static_cast<int64_t>(stay) <= s.options.migration_barrier;
  if (too_few && !bugs.Has(Bug::kBarrierIgnored)) return;
  // The plan depends on the table alone. Most replicas are not the candidate and stop here.
  const auto [target, candidate] = s.migration.At(version, [&] {
    const NodeKey orphan = FindOrphan(t);
    return MigrationPlan{orphan, FindCandidate(s, counts.max_replicas)};
  });
  const bool mine_to_go = candidate == s.myself || bugs.Has(Bug::kMigrationHerd);
  if (!target.valid() || !mine_to_go) return;
  const bool early = t.ms - s.peers.moment(target, Moment::kOrphaned) <= kMigrationDelayMs;
  if (early && !bugs.Has(Bug::kMigrationAtOnce)) return;
  const NodeKey left = s.my_primary();
  BecomeReplicaOf(t, target, /*close_slots=*/true, /*full_sync=*/true);
  t.Event({.type = EventType::kReplicaMigrated, .subject = target, .other = left});
  t.Todo(todo::kSaveFsync | todo::kUpdateState |
         (s.rules.migration_broadcasts ? todo::kBroadcastPong : 0));
}

}  // namespace gossamer
