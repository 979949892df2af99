// The story of a run is a sentence for each event, in the order of time. Similar events that are
// close together share a sentence, so the story of a large cluster stays short. Thread safety:
// values and pure functions.
#ifndef GOSSAMER_SIM_REPORT_COMMON_STORY_H_
#define GOSSAMER_SIM_REPORT_COMMON_STORY_H_

#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/measure/outcome.h"
#include "sim/measure/run_report.h"

namespace gossamer::sim {

struct StoryEntry {
  Instant at;  // of the last event that it describes
  std::string text;
  std::vector<NodeIndex> nodes = {};  // that it is about, if they are few
};

// The first entry is the start of the run and the last one its end. Events of the same millisecond
// are one entry. REQUIRES: `outcome` is that of `run`.
std::vector<StoryEntry> StoryOf(const RunReport& run, const Outcome& outcome);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_COMMON_STORY_H_
