// ProgramFields() adds what a run's JSON report says about real programs: the optional objects
// `binary` and `application`. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_REPORT_JSON_PROGRAM_FIELDS_H_
#define GOSSAMER_SIM_REPORT_JSON_PROGRAM_FIELDS_H_

#include "sim/measure/run_report.h"
#include "sim/report/json/json_fields.h"

namespace gossamer::sim {

// All fields that follow are optional too.
void ProgramFields(const RunReport& run, JsonFields& out);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_JSON_PROGRAM_FIELDS_H_
