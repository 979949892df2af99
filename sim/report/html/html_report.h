// The HTML report shows finished runs on one self-contained page. It loads nothing, prints, follows
// the reader's light or dark theme, and shows the verdict and the figures without scripts.
//
// Each scenario file gets a verdict, four tiles, a replay of one run (the worst that did not pass,
// else a typical one), the spread over the seeds, and folded protocol details. Only the page's own
// two scripts can run, whatever a name contains. Apart from the scripts' text the page is
// well-formed XML. Equal runs of the same build give equal bytes. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_REPORT_HTML_HTML_REPORT_H_
#define GOSSAMER_SIM_REPORT_HTML_HTML_REPORT_H_

#include <span>
#include <string>

#include "sim/measure/seeds_summary.h"

namespace gossamer::sim {

std::string HtmlReport(std::span<const SeedsReport> files);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_HTML_HTML_REPORT_H_
