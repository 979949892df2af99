// Progress shows on standard error how far long runs are: on a terminal in one line that is
// rewritten, elsewhere in a plain line every ten seconds.
//
// Thread safety: Advance and Finish may be called from any thread, the rest from one.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_PROGRESS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_PROGRESS_H_

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

namespace gossamer::tool {

enum class ProgressMode { kAuto, kPlain, kNone };
enum class ColorMode { kAuto, kAlways, kNever };

// Says whether the descriptor may carry colours and rewritten lines.
bool IsTerminal(int descriptor);
// Says whether to use colours on it: as `mode` says; by itself not with NO_COLOR set, else with
// CLICOLOR_FORCE set or on a terminal.
bool WantsColor(ColorMode mode, int descriptor);

class Progress {
 public:
  // `total_us` is the virtual time of all runs together.
  Progress(ProgressMode mode, bool quiet, size_t runs, int64_t total_us);

  // Shows a bar of finished runs after `label`, which suits runs that end early.
  void ShowAsBar(std::string label) { label_ = std::move(label); }
  void Advance(int64_t virtual_us) { done_us_ += virtual_us; }
  // Notes that a run ended, `left_us` before its planned end.
  void Finish(int64_t left_us) {
    done_us_ += left_us;
    ++finished_;
  }
  // Shows the state if it is time. It is called a few times a second.
  void Show();
  // Removes the line from the terminal.
  void Clear();

 private:
  std::string Text(int64_t done_us, double seconds) const;

  enum class Style { kNone, kLine, kPlain };
  Style style_ = Style::kNone;
  std::string label_;  // of a bar
  size_t runs_;
  int64_t total_us_;
  std::atomic<int64_t> done_us_{0};
  std::atomic<size_t> finished_{0};
  std::chrono::steady_clock::time_point start_;
  std::chrono::steady_clock::time_point shown_;
  size_t width_ = 0;
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_RUN_PROGRESS_H_
