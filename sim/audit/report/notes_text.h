// These functions say what an audit assumed and what it did not check.
//
// The texts must be escaped. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_AUDIT_REPORT_NOTES_TEXT_H_
#define GOSSAMER_SIM_AUDIT_REPORT_NOTES_TEXT_H_

#include <string>
#include <vector>

#include "sim/audit/audit.h"

namespace gossamer::sim::audit {

// Returns sentences.
std::vector<std::string> NotesOf(const Audit& audit);
// Returns noun phrases for every check that was skipped, sampled or impossible.
std::vector<std::string> UncheckedOf(const Audit& audit);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_REPORT_NOTES_TEXT_H_
