// KeyOrder checks that the commands which primaries have answered form one sequence for each key:
// each finds the value that the one before it left (`linearizable`), and no primary answers for a
// slot after its successor has (`exclusive_writes`).
//
// A term is the time for which one process is a primary; terms count from 1. Everything is added in
// the order in which it happened, and judged at the end, when it is known which commands were
// answered. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_HISTORY_KEY_ORDER_H_
#define GOSSAMER_SIM_CHECK_HISTORY_KEY_ORDER_H_

#include <cstdint>
#include <variant>
#include <vector>

#include "sim/clients/history.h"
#include "sim/clients/values.h"

namespace gossamer::sim::traffic {

// A primary has run a command of a mixed client on a key.
struct Access {
  const Operation* operation = nullptr;
  uint32_t key = 0;
  uint32_t term = 0;
  ValueId before = kAbsent;
  ValueId after = kAbsent;
  Expiry now;                // the latest that any node's clock has shown
  bool open = false;         // its slot is being moved key by key, so that both ends take writes
  bool stale_reads = false;  // cluster-allow-reads-when-down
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

class KeyOrder {
 public:
  using Fact = std::variant<Access, Overwrite, NewTerm, Handover, BrokenMigration>;

  void Add(const Fact& fact) { facts_.push_back(fact); }
  const std::vector<Fact>& facts() const { return facts_; }
  // Leases promise nothing from `leases_until` on. `leases_only`: the caller judges the values
  // (durable_order.h).
  void Judge(uint32_t tags, const Values& values, Instant leases_until, Verdicts* verdicts,
             bool leases_only = false) const;

 private:
  std::vector<Fact> facts_;
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_HISTORY_KEY_ORDER_H_
