// An ExaminedWorld is a World with an Examination, whose hazards the checkers among its observers
// know.
#ifndef GOSSAMER_TESTS_SIM_CHECK_EVIDENCE_EXAMINED_WORLD_H_
#define GOSSAMER_TESTS_SIM_CHECK_EVIDENCE_EXAMINED_WORLD_H_

#include <vector>

#include "sim/check/evidence/examination.h"
#include "sim/check/protocol/common/checker.h"
#include "sim/model/world.h"

namespace gossamer::sim {

// A base class, so that the examination is there before the world and outlives it.
struct Examined {
  std::vector<Observer*> With(const std::vector<Observer*>& others) {
    for (Observer* observer : others) {
      if (auto* const checker = dynamic_cast<Checker*>(observer))
        checker->Join(&examination.hazards(), nullptr);
    }
    std::vector<Observer*> all = examination.observers();
    all.append_range(others);
    return all;
  }

  Examination examination;
};

class ExaminedWorld : public Examined, public World {
 public:
  ExaminedWorld(const Scenario& scenario, const RunOptions& options,
                const std::vector<Observer*>& observers)
      : World(scenario, options, With(observers)) {}
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_TESTS_SIM_CHECK_EVIDENCE_EXAMINED_WORLD_H_
