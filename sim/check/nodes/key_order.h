// KeyOrder checks that the commands of the mixed clients form one sequence for each key: each
// answered command finds the value that the one before it left (`linearizable`), and no primary
// answers for a slot after its successor has (`exclusive_writes`).
//
// Under a strict LossPolicy the sequence also spans failovers, restarts and migrations, and keeps
// every acknowledged write (`no_lost_write`). A command without a reply may then take effect only
// if it ran on a possible value, and does so on all of its keys or on none.
//
// A term is the time for which one process is a primary; terms count from 1. Everything is added in
// the order in which it happened, and judged at the end, when it is known which commands were
// answered. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_NODES_KEY_ORDER_H_
#define GOSSAMER_SIM_CHECK_NODES_KEY_ORDER_H_

#include <cstdint>
#include <span>
#include <variant>
#include <vector>

#include "sim/check/common/verdict.h"
#include "sim/check/data/loss_policy.h"
#include "sim/clients/traffic/history.h"
#include "sim/clients/traffic/values.h"

namespace gossamer::sim::traffic {

// A primary has run a command of a mixed client on a key.
struct Access {
  const Operation* operation = nullptr;
  uint32_t key = 0;
  uint32_t term = 0;
  ValueId before = kAbsent;
  ValueId after = kAbsent;
  Expiry now;                 // the latest that any node's clock has shown
  bool open = false;          // its slot is being moved key by key, so that both ends take writes
  bool stale_reads = false;   // cluster-allow-reads-when-down
  int64_t clock_skew_ms = 0;  // the greatest so far
};
// An eviction or an operator has given a key this value.
struct Overwrite {
  uint32_t key = 0;
  ValueId value = kAbsent;
};
// A term has begun, by a promotion or a restart. Each one is added for every tag.
struct NewTerm {
  uint32_t tag = 0;
  uint32_t term = 0;
  bool has_slot = false;  // it owns or imports the tag's slot
};
// A primary has begun to import the slot, or has got it.
struct Handover {
  uint32_t tag = 0;
};
// A key-by-key migration of the slot has failed or was interrupted, so that a key can be at both
// ends or at neither.
struct BrokenMigration {
  uint32_t tag = 0;
};

// What a primary that owns a key's slot has at the end of the run.
struct FinalValue {
  uint32_t key = 0;
  uint32_t node = 0;
  uint32_t term = 0;
  ValueId value = kAbsent;
  Expiry now;  // as in Access
  Instant at;
};

class KeyOrder {
 public:
  using Fact = std::variant<Access, Overwrite, NewTerm, Handover, BrokenMigration>;

  void Add(const Fact& fact) { facts_.push_back(fact); }
  // Adds to the verdicts of `linearizable`, `exclusive_writes` and, with a strict policy,
  // `no_lost_write`. Only that policy uses `at_end`.
  void Judge(uint32_t tags, const Values& values, std::span<const FinalValue> at_end,
             const LossPolicy& policy, Verdicts* verdicts) const;

 private:
  std::vector<Fact> facts_;
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_NODES_KEY_ORDER_H_
