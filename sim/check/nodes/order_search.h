// An OrderSearch looks for an order of the steps of one tag that explains their replies. Each step
// takes effect between the time at which it was sent and its reply, after the earlier steps of its
// connection.
//
// It keeps all states that the steps so far allow, and lets a step take effect only when its reply
// is due or a due step needs it, so the work depends on the number of concurrent steps and not on
// the length of the history. Thread safety: none.
// SOURCE: https://doi.org/10.1002/cpe.3928
#ifndef GOSSAMER_SIM_CHECK_NODES_ORDER_SEARCH_H_
#define GOSSAMER_SIM_CHECK_NODES_ORDER_SEARCH_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "sim/check/nodes/step_replay.h"
#include "sim/check/nodes/steps.h"

namespace gossamer::sim::traffic {

class OrderSearch {
 public:
  enum class Fit : uint8_t { kYes, kNo, kUnknownValues, kTooManyOrders };
  struct Result {
    Fit fit = Fit::kYes;
    std::string mismatch = {};  // for kNo, as in StepReplay::Outcome
    uint32_t key = 0;
  };

  // No key exists at first. See StepReplay for the tolerance.
  explicit OrderSearch(int64_t tolerance_ms) : replay_(tolerance_ms) {}

  // These two are called in the order of time. The step outlives the search. After kNo and
  // kTooManyOrders, all keys are unknown.
  void Begin(const ClientStep* step);
  Result End(const ClientStep* step);

  // Returns the keys that exist, and that no step in progress may change.
  KeySet PersistentKeys() const;

 private:
  struct Pending {
    const ClientStep* step = nullptr;
    KeySet hidden = {};  // a step without a reply may change them at the same time
  };
  struct State {
    friend auto operator<=>(const State&, const State&) = default;

    KnownKeys keys = {};
    std::set<size_t> done = {};  // the numbers of the pending operations that have taken effect
  };

  // Says whether the step can be the next one to take effect.
  bool IsNext(const Pending& candidate, const State& state) const;
  // Returns the states that follow from one more step, and notes what became of the step `due`.
  std::vector<State> Successors(const State& state, const ClientStep* due, Result* result);
  void ForgetEverywhere(KeySet keys);
  void StartOver();

  StepReplay replay_;
  std::vector<Pending> pending_;  // in the order in which they were sent
  std::vector<const ClientStep*> unanswered_;
  std::set<State> states_ = {State()};
  std::set<size_t> judged_;  // the numbers of the pending operations whose replies were compared
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_NODES_ORDER_SEARCH_H_
