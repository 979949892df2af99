// EmptiedShards finds the shards that have gone on, after a restart or a promotion, without any of
// the writes that they had acknowledged. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_DATA_EMPTIED_SHARDS_H_
#define GOSSAMER_SIM_CHECK_DATA_EMPTIED_SHARDS_H_

#include <cstdint>
#include <map>
#include <vector>

#include "sim/check/data/guarantees.h"
#include "sim/check/data/run_log.h"
#include "sim/clients/write_history.h"

namespace gossamer::sim::judge {

class EmptiedShards {
 public:
  // The arguments outlive it.
  EmptiedShards(const RunLog& log, const WriteHistory& history) : log_(log), history_(history) {}

  // kDeleted: a command or eviction can explain why the write is missing.
  enum class Fate : uint8_t { kKept, kLost, kDeleted };

  // REQUIRES: the write was acknowledged, and its key could be read.
  void Add(const WriteHistory::Write& write, Fate fate);
  // Returns the nodes whose start or promotion before `end` has emptied their shard.
  std::vector<uint32_t> Find(Instant end) const;
  // Returns the last primaries of the shards that the guarantees allow to have lost older data in a
  // restart or a failover, before which they had no write that would show it.
  std::vector<uint32_t> FindUnverified(const Guarantees& guarantees, Instant end) const;

 private:
  struct Oldest {
    Instant lost = kNever;
    Instant kept = kNever;
    Instant deleted = kNever;
  };

  // Says whether a write that the shard acknowledged by then was read back.
  bool HasWriteBefore(uint32_t shard, Instant at) const;
  // Says whether the shard had keys before that entry, and its new primary began without any.
  bool KeyCountFellToZero(const LogEntry& takeover) const;

  const RunLog& log_;
  const WriteHistory& history_;
  // By shard, then by the time at which the writes' slots left it.
  std::map<uint32_t, std::map<Instant, Oldest>> writes_;
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_EMPTIED_SHARDS_H_
