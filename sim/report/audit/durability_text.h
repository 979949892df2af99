// These functions put the comparison of asynchronous and synchronous replication into words, the
// same in every format.
//
// The texts may contain names from the cluster and must be escaped. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_REPORT_AUDIT_DURABILITY_TEXT_H_
#define GOSSAMER_SIM_REPORT_AUDIT_DURABILITY_TEXT_H_

#include <string>
#include <vector>

#include "sim/audit/audit.h"

namespace gossamer::sim::audit {

struct DurabilityTable {
  std::string title;
  std::vector<std::vector<std::string>> rows;  // of three cells; the first is the head
  std::string note;                            // what was simulated
};

// REQUIRES: audit.replication.
DurabilityTable DurabilityTableOf(const Audit& audit);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_REPORT_AUDIT_DURABILITY_TEXT_H_
