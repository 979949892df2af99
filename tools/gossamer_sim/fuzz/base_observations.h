// BaseObservations use the base program as the specification of a campaign. They choose the runs
// that are replayed on it because of what they have shown, and keep what it has never shown.
//
// Sets of observations tolerate that two programs take different courses with the same seed.
// Thread safety: none.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_BASE_OBSERVATIONS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_BASE_OBSERVATIONS_H_

#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "tools/gossamer_sim/fuzz/base_program.h"
#include "tools/gossamer_sim/fuzz/fuzz_block.h"

namespace gossamer::tool {

class BaseObservations {
 public:
  using Cases = std::span<BaseProgram::Case* const>;
  // Calls BaseProgram::Replay. Returns false if a run could not be completed.
  using Replay = absl::FunctionRef<bool(Cases, uint64_t seeds)>;

  // Replays the runs of a generation that have symptoms, and a few others, with their own seed.
  // Each case has all observations of its run. Returns false if `replay` has.
  bool Compare(Cases runs, Replay replay, FuzzBlock* found);

 private:
  // Removes the observations that need no further run, and returns up to `count` cases that
  // together have the most of the others. With `fills_up`, they need not have any.
  std::vector<BaseProgram::Case*> Choose(Cases runs, size_t count, bool fills_up,
                                         const FuzzBlock& found) const;

  std::set<std::string> shown_;  // by the base
  bool is_first_ = true;
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_BASE_OBSERVATIONS_H_
