// Details() returns the folded part of a run's page: every event, the checks, and the protocol's
// phases, elections, traffic and CPU. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_REPORT_HTML_HTML_DETAILS_H_
#define GOSSAMER_SIM_REPORT_HTML_HTML_DETAILS_H_

#include <span>
#include <string>

#include "sim/measure/seeds_summary.h"
#include "sim/report/common/story.h"

namespace gossamer::sim::html {

// `id` is the prefix of the ids in it and must be unique in the page. REQUIRES: `run` is one of
// `seeds`, and `story` is its story.
std::string Details(const std::string& id, const SeedsReport& seeds, const RunReport& run,
                    std::span<const StoryEntry> story);

}  // namespace gossamer::sim::html

#endif  // GOSSAMER_SIM_REPORT_HTML_HTML_DETAILS_H_
