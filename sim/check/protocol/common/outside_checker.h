// An OutsideChecker reports one of the OutsideVerdicts, or a verdict of the ProgramReport, as an
// invariant of its own.
// SOURCE: tools/manual/simulator/data_loss.md. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_OUTSIDE_CHECKER_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_OUTSIDE_CHECKER_H_

#include <algorithm>
#include <string_view>

#include "sim/check/evidence/program_report.h"
#include "sim/check/protocol/common/checker.h"
#include "sim/scenario/expect/expectations.h"

namespace gossamer::sim {

class OutsideChecker final : public Checker {
 public:
  // REQUIRES: `name` is a literal, and one of InvariantNames.
  OutsideChecker(std::string_view name, Kind kind, HistoryVerdict OutsideVerdicts::* verdict)
      : name_(name), kind_(kind), verdict_(verdict) {}
  OutsideChecker(std::string_view name, HistoryVerdict ProgramReport::* verdict)
      : name_(name), kind_(Kind::kSafety), program_verdict_(verdict) {}

  std::string_view name() const override { return name_; }
  std::string_view rule() const override {
    return std::ranges::find(InvariantNames(), name_, &NameInfo::name)->about;
  }
  Kind kind() const override { return kind_; }
  bool AwaitsFinalRead() const override { return true; }
  void OnClients(Instant /*at*/, const ClientResult& clients) override {
    // Nothing promises an invariant that is not in `all`.
    if (verdict_ != nullptr && (IsInAll(name_) || ExpectedByName()))
      Adopt(clients.outside.*verdict_);
  }
  void OnProgramReport(const ProgramReport& report) override {
    if (program_verdict_ != nullptr) Adopt(report.*program_verdict_);
  }

 private:
  const std::string_view name_;
  const Kind kind_;
  HistoryVerdict OutsideVerdicts::* const verdict_ = nullptr;
  HistoryVerdict ProgramReport::* const program_verdict_ = nullptr;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_COMMON_OUTSIDE_CHECKER_H_
