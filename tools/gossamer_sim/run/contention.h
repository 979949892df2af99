// Contention decides when a ThreadCrew stops using its other threads because cores are scarce.
//
// A thread that loses its core within a task delays all others, so beside other busy processes one
// thread is faster than several. The crew works in short trials. After one in which its threads
// waited for cores, the caller works alone, for twice as long each time that this repeats.
// Thread safety: none. Errors: none.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_CONTENTION_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_CONTENTION_H_

#include <algorithm>
#include <chrono>

namespace gossamer::tool {

class Contention {
 public:
  using Duration = std::chrono::nanoseconds;

  bool alone() const { return alone_; }
  // How long the current period is meant to last.
  Duration period() const { return alone_ ? pause_ : kTrial; }

  // Ends a period that lasted `elapsed`, in which all threads together `waited` for cores.
  void EndPeriod(Duration elapsed, Duration waited) {
    if (alone_) {
      alone_ = false;
    } else {
      alone_ = waited * 3 > elapsed;
      pause_ = alone_ ? std::clamp(pause_ * 2, kShortestPause, kLongestPause) : Duration{};
    }
  }

 private:
  static constexpr Duration kTrial = std::chrono::milliseconds(50);
  static constexpr Duration kShortestPause = std::chrono::milliseconds(100);
  static constexpr Duration kLongestPause = std::chrono::seconds(3);

  bool alone_ = false;
  Duration pause_{};
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_CONTENTION_H_
