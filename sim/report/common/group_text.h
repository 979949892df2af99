// What reports say about a group and its failovers. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_REPORT_COMMON_GROUP_TEXT_H_
#define GOSSAMER_SIM_REPORT_COMMON_GROUP_TEXT_H_

#include <string>
#include <vector>

#include "sim/measure/run_report.h"
#include "sim/report/common/story.h"

namespace gossamer::sim {

// Returns "3 servers, 3 Sentinels".
std::string GroupSizeText(const Scenario& scenario);
// Returns "quorum 2, down after 5 s".
std::string GroupControlText(const GroupSpec& group);

// Returns a sentence for each occasion for a failover, and one on two primaries. There are none for
// a cluster.
std::vector<std::string> FailoverLines(const RunReport& run);
// Adds the elections, and the failovers that have not happened.
void AddGroupEvents(const RunReport& run, std::vector<StoryEntry>* story);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_COMMON_GROUP_TEXT_H_
