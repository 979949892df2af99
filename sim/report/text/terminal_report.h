// The terminal report is the first screen of the HTML page as text: the verdict, four figures, the
// phases and what failed. Its lines `Digest:` and `Verdict:` are those of the full text report.
// Thread safety: a pure function.
#ifndef GOSSAMER_SIM_REPORT_TEXT_TERMINAL_REPORT_H_
#define GOSSAMER_SIM_REPORT_TEXT_TERMINAL_REPORT_H_

#include <string>

#include "sim/measure/seeds_summary.h"
#include "sim/text/paint.h"

namespace gossamer::sim {

// Returns the setup, the headline and the four figures, with which every text report begins.
std::string SummaryText(const SeedsReport& seeds, const Paint& paint = Paint());

std::string TerminalReport(const SeedsReport& seeds, const Paint& paint = Paint());

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_TEXT_TERMINAL_REPORT_H_
