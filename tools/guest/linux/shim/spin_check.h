// A SpinCheck single-steps a thread to find out whether it busy-waits: whether it repeats a
// loop with the same registers at every instruction. Such a loop makes no progress, so the run
// does not depend on when the check interrupts it. Thread safety: each thread has its own.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_SHIM_SPIN_CHECK_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_SHIM_SPIN_CHECK_H_

#include <csignal>
#include <cstdint>

namespace gossamer::guest {

class SpinCheck {
 public:
  // The contexts are those of signal handlers. Each instruction then raises SIGTRAP.
  void Begin(ucontext_t* context) {
    steps_ = repeats_ = 0;
    round_hash_ = 0;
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
      first_instruction_ = registers[REG_RIP];
    } else if (registers[REG_RIP] == first_instruction_) {
      if (repeats_ == 0) first_round_hash_ = round_hash_;
      same = round_hash_ == first_round_hash_;
      if (same) ++repeats_;
      round_hash_ = 0;
    }
    // A counter may be in a register during only a part of the loop.
    for (int i = 0; i <= REG_EFL; ++i)
      round_hash_ = (round_hash_ ^ static_cast<uint64_t>(registers[i])) * kFnvPrime;
    if (!same || repeats_ == kRepeats || steps_ >= kMostSteps) registers[REG_EFL] &= ~kTrapFlag;
    return repeats_ == kRepeats;
  }

 private:
  static constexpr greg_t kTrapFlag = 0x100;
  // A counter in memory changes at least the parity flag within so many rounds.
  static constexpr int kRepeats = 4;
  static constexpr uint64_t kFnvPrime = 0x100000001b3;
  static constexpr int kMostSteps = 400;

  int steps_ = 0;
  int repeats_ = 0;
  greg_t first_instruction_ = 0;
  uint64_t first_round_hash_ = 0;
  uint64_t round_hash_ = 0;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_SHIM_SPIN_CHECK_H_
