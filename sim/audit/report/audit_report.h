// These functions write an audit in each of its formats (tools/manual/simulator/audit.md).
//
// Names from the cluster stay text in all of them. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_AUDIT_REPORT_AUDIT_REPORT_H_
#define GOSSAMER_SIM_AUDIT_REPORT_AUDIT_REPORT_H_

#include <string>
#include <string_view>

#include "sim/audit/audit.h"
#include "sim/text/paint.h"

namespace gossamer::sim::audit {

// Returns the worst findings and the first steps, or with `verbose` every finding with its details
// and every step.
std::string AuditText(const Audit& audit, bool verbose, const Paint& paint);
// Returns the problems and findings of an audit without simulation, to be shown while one runs.
std::string AuditPreviewText(const Audit& audit, const Paint& paint);
std::string AuditMarkdown(const Audit& audit);
// `version` is that of gossamer-sim.
std::string AuditJson(const Audit& audit, std::string_view version);
std::string AuditHtml(const Audit& audit, std::string_view version);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_REPORT_AUDIT_REPORT_H_
