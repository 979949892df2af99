// InvariantFields() adds what a JSON report says about the cases of one invariant.
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_REPORT_JSON_INVARIANT_FIELDS_H_
#define GOSSAMER_SIM_REPORT_JSON_INVARIANT_FIELDS_H_

#include "sim/measure/run_report.h"
#include "sim/report/json/json_fields.h"

namespace gossamer::sim {

void InvariantFields(const InvariantVerdict& invariant, JsonFields& out);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_JSON_INVARIANT_FIELDS_H_
