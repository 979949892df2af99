// Checkers are all judges of one run: its Examination, and the checkers of the protocol that have
// joined it. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_CHECKERS_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_CHECKERS_H_

#include <memory>
#include <vector>

#include "sim/check/common/verdict.h"
#include "sim/check/evidence/examination.h"
#include "sim/check/protocol/common/checker.h"
#include "sim/check/protocol/liveness/convergence.h"

namespace gossamer::sim {

class ServiceProgress;

class Checkers {
 public:
  Checkers();

  // Returns what the world is to be given, in this order.
  std::vector<Observer*> observers();

  const Verdicts& verdicts() const { return examination_.verdicts(); }
  Examination& examination() { return examination_; }
  const Examination& examination() const { return examination_; }
  const std::vector<std::unique_ptr<Checker>>& all() const { return all_; }
  // Reports ask these two for more than their verdicts.
  const Convergence& convergence() const { return *convergence_; }
  const ServiceProgress& progress() const { return *progress_; }

 private:
  template <class C, class... Arguments>
  const C* Add(Arguments... arguments);

  Examination examination_;
  std::vector<std::unique_ptr<Checker>> all_;
  const Convergence* convergence_ = nullptr;
  const ServiceProgress* progress_ = nullptr;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_CHECKERS_H_
