// A SpinCheck single-steps a thread to find out whether it busy-waits: whether it returns to one
// instruction again and again with the same registers. Such a loop makes no progress, so the run
// does not depend on when the check interrupts it. Thread safety: each thread has its own.
#ifndef GOSSAMER_TOOLS_GUEST_SHIM_SPIN_CHECK_H_
#define GOSSAMER_TOOLS_GUEST_SHIM_SPIN_CHECK_H_

#include <csignal>

namespace gossamer::guest {

class SpinCheck {
 public:
  // The contexts are those of signal handlers. Each instruction then raises SIGTRAP.
  void Begin(ucontext_t* context) {
    steps_ = repeats_ = 0;
    context->uc_mcontext.gregs[REG_EFL] |= kTrapFlag;
  }
  static bool IsStep(const ucontext_t& context) {
    return (context.uc_mcontext.gregs[REG_EFL] & kTrapFlag) != 0;
  }
  // Returns true when the check has found a busy wait.
  bool Step(ucontext_t* context) {
    greg_t* const registers = context->uc_mcontext.gregs;
    bool same = true;
    if (++steps_ == 1) {
      for (int i = 0; i <= REG_EFL; ++i) first_[i] = registers[i];
    } else if (registers[REG_RIP] == first_[REG_RIP]) {
      for (int i = 0; i <= REG_EFL; ++i) same = same && first_[i] == registers[i];
      if (same) ++repeats_;
    }
    if (!same || repeats_ == kRepeats || steps_ >= kMostSteps) registers[REG_EFL] &= ~kTrapFlag;
    return repeats_ == kRepeats;
  }

 private:
  static constexpr greg_t kTrapFlag = 0x100;
  // A counter in memory changes at least the parity flag within so many rounds.
  static constexpr int kRepeats = 4;
  static constexpr int kMostSteps = 400;

  int steps_ = 0;
  int repeats_ = 0;
  greg_t first_[REG_EFL + 1] = {};
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_SHIM_SPIN_CHECK_H_
