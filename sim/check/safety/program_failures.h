// no_crash and no_hang: a real program neither ends with an error nor loops forever. Each node
// counts as a case.
#ifndef GOSSAMER_SIM_CHECK_SAFETY_PROGRAM_FAILURES_H_
#define GOSSAMER_SIM_CHECK_SAFETY_PROGRAM_FAILURES_H_

#include <algorithm>
#include <string>
#include <string_view>

#include "sim/check/common/checker.h"

namespace gossamer::sim {

class ProgramFailures : public Checker {
 public:
  explicit ProgramFailures(bool hangs) : hangs_(hangs) {}

  std::string_view name() const override { return hangs_ ? "no_hang" : "no_crash"; }
  std::string_view rule() const override {
    return hangs_ ? "with --binary, no program loops forever"
                  : "with --binary, no program crashes, fails an assertion or exits with an error";
  }

  void OnProgramFailure(const ProgramFailure& failure) override {
    if (failure.hangs != hangs_) return;
    const bool looks_up_primary =
        hangs_ && std::ranges::any_of(failure.backtrace, [](const std::string& frame) {
          return frame.find("clusterNodeGetPrimary") != std::string::npos;
        });
    ReportUnless(failure.exemption, failure.at, failure.node,
                 NodeText(failure.node) + " " + failure.text,
                 looks_up_primary ? "endless_primary_lookup" : "");
  }
  void OnEnd(Instant /*at*/) override {
    while (probe().runs_programs() && cases().judged < probe().node_count()) Pass();
  }

 private:
  const bool hangs_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_SAFETY_PROGRAM_FAILURES_H_
