// These functions put the comparison of asynchronous and synchronous replication into words, the
// same in every format.
//
// The texts may contain names from the cluster and must be escaped. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_AUDIT_REPORT_DURABILITY_TEXT_H_
#define GOSSAMER_SIM_AUDIT_REPORT_DURABILITY_TEXT_H_

#include <string>

#include "sim/audit/audit.h"
#include "sim/report/common/document.h"

namespace gossamer::sim::audit {

struct DurabilityTable {
  std::string title;
  Document::Rows rows;
  std::string note;  // what was simulated
};

// REQUIRES: audit.replication.
DurabilityTable DurabilityTableOf(const Audit& audit);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_REPORT_DURABILITY_TEXT_H_
