// These functions put the advice of an audit into words and shell commands.
//
// Commands are quoted for a POSIX shell; all results must still be escaped for the format that they
// go into. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_REPORT_AUDIT_ADVICE_TEXT_H_
#define GOSSAMER_SIM_REPORT_AUDIT_ADVICE_TEXT_H_

#include <string>
#include <vector>

#include "sim/audit/audit.h"

namespace gossamer::sim::audit {

struct Advice {
  std::string title;
  std::vector<std::string> commands;
  std::string note;          // what to wait for, and what it costs
  bool moves_nodes = false;  // it is a step, and not a setting
};

inline constexpr char kKeepSettings[] =
    "CONFIG SET lasts until a restart, so put settings into the configuration files too.";

// Returns one item per step and per setting, in the order in which to apply them.
std::vector<Advice> AdviceOf(const Audit& audit);
// Returns one sentence for each shortfall.
std::vector<std::string> AdditionsOf(const Audit& audit);
// Returns the result of --tolerate-pause, or nothing without that option.
std::string TimeoutText(const Audit& audit);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_REPORT_AUDIT_ADVICE_TEXT_H_
