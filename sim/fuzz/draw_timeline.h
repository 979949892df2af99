// TimelineDraw generates what happens to a cluster, from the table in operations.h.
//
// Half of the runs have lasting damage, long before the other items or among them. In a third, some
// of the faults that are in force at the last item never end. It is a part of DrawScenario. Thread
// safety: none.
#ifndef GOSSAMER_SIM_FUZZ_DRAW_TIMELINE_H_
#define GOSSAMER_SIM_FUZZ_DRAW_TIMELINE_H_

#include <cstdint>

#include "core/base/time.h"
#include "sim/fuzz/classes.h"
#include "sim/fuzz/draw_scenario.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Says whether the item takes nodes away that do not come back.
bool IsForGood(const TimelineItem& item);

// Returns when the cluster has started and settled, so that something may happen to it.
Duration SettledAt(const Scenario& scenario);

class TimelineDraw {
 public:
  // `scenario` has its cluster, and must outlive this; `on` says which classes may be drawn.
  TimelineDraw(uint64_t seed, const ClassSet& on, bool beyond, Scenario* scenario,
               bool for_programs = false)
      : seed_(seed), on_(on), beyond_(beyond), for_programs_(for_programs), s_(*scenario) {}

  // Draws a timeline.
  void Fill();
  // Draws one that begins with a long operation (long_work.h). REQUIRES: there is a workload.
  void FillAroundWork();
  // Mutates the existing timeline in one to three places.
  void Vary();

 private:
  const uint64_t seed_;
  const ClassSet on_;
  const bool beyond_;
  const bool for_programs_;
  Scenario& s_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_DRAW_TIMELINE_H_
