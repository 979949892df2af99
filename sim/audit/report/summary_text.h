// The Summary of an audit: its verdict, what the advice achieves, and what it rests on.
//
// The texts may contain names from the cluster and must be escaped. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_AUDIT_REPORT_SUMMARY_TEXT_H_
#define GOSSAMER_SIM_AUDIT_REPORT_SUMMARY_TEXT_H_

#include <string>
#include <vector>

#include "sim/audit/audit.h"
#include "sim/text/paint.h"

namespace gossamer::sim::audit {

struct Summary {
  std::string status;  // "Down", "At risk", "Warnings", "Incomplete" or "OK"
  Tone tone = Tone::kGood;
  std::string verdict;
  std::string lead;  // what the advice achieves
  std::vector<std::string> setup;
  std::vector<std::string> notes;      // assumptions, and what was not simulated
  std::vector<std::string> unchecked;  // noun phrases; any of them rules out "OK"
};
Summary SummaryOf(const Audit& audit);
// Returns the verdict without an opening that would repeat the status.
std::string VerdictAfterStatus(const Summary& summary);

// Returns its summary and its cause.
std::string ProblemText(const Problem& problem);

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_AUDIT_REPORT_SUMMARY_TEXT_H_
