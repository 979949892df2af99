// Sections that the text, Markdown and HTML reports of runs share. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_REPORT_TEXT_SECTIONS_H_
#define GOSSAMER_SIM_REPORT_TEXT_SECTIONS_H_

#include <cstddef>

#include "sim/measure/seeds_summary.h"
#include "sim/report/common/document.h"

namespace gossamer::sim {

inline constexpr size_t kIncidentsShown = 20;

void WritePhases(const RunReport& report, Document* out);
void WriteIncidents(const RunReport& report, Document* out);
// Elections, unavailability, restarts, replication, false failures and lost quorums.
void WriteTotals(const RunReport& report, Document* out);
void WriteTraffic(const RunReport& report, Document* out);

// `index` is a position in summary.incidents.
void WriteSeedPhases(const SeedsReport& summary, size_t index, Document* out);
// Names the seeds that lack a quorum or a phase, and a command that explains the first of them.
void WriteMissingPhases(const SeedsReport& summary, size_t index, Document* out);
void WriteExpectations(const SeedsReport& summary, Document* out);
void WriteBaseline(const SeedsReport& summary, Document* out);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_TEXT_SECTIONS_H_
