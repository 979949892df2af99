// bounded_tables: no node's table grows without bound.
//
// A node knows the others, those that it is shaking hands with, and for a while those that are gone
// or have new names. These never add up to twice the cluster size plus a few, so a larger table
// accepts nodes that it should refuse, or leaks entries. SOURCE:
// core/cluster/PROTOCOL.md 6.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_BOUNDED_TABLES_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_BOUNDED_TABLES_H_

#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class BoundedTables : public Checker {
 public:
  BoundedTables() : Checker(Invariant::kBoundedTables) {}

  void OnSecond(Instant at) override;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_BOUNDED_TABLES_H_
