// A ProgramReport is what a run has learned from the replies and logs of real programs, including
// its final read. Thread safety: values.
#ifndef GOSSAMER_SIM_CHECK_EVIDENCE_PROGRAM_REPORT_H_
#define GOSSAMER_SIM_CHECK_EVIDENCE_PROGRAM_REPORT_H_

#include <map>
#include <optional>
#include <set>
#include <string>

#include "sim/check/common/verdict.h"
#include "sim/model/common/group_report.h"

namespace gossamer::sim {

struct ProgramReport {
  Verdicts verdicts;
  // The reply types, errors and warnings that the servers have shown, without their numbers.
  std::set<std::string> observations;
  // Those of GuestPrograms::ChangedLines that have run.
  std::set<std::string> changed_lines;
  // With RunOptions::keeps_files: the nodes' files and other evidence, by relative path.
  std::map<std::string, std::string> files;
  // The state of a group at the end of the measured run.
  std::optional<GroupReport> group;
  // The system calls and options that have failed or had no effect, because they are not simulated.
  std::set<std::string> not_simulated;
  // The first of them that a server has not survived, or empty. The run ends there, undecided.
  std::string needed_call;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_EVIDENCE_PROGRAM_REPORT_H_
