// An Inspector sends commands to copies of the servers, at intervals and at the end of a run. It
// judges `restored_data` and `consistent_info`, looks for commands that crash a server, and keeps
// the evidence of what it finds. The run is not changed. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_INSPECTOR_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_INSPECTOR_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "sim/check/common/verdict.h"
#include "sim/check/evidence/program_report.h"
#include "sim/model/common/observer.h"
#include "tools/guest/cluster/aof_check.h"
#include "tools/guest/cluster/command_fuzzer.h"
#include "tools/guest/cluster/compared_data.h"
#include "tools/guest/cluster/node_watch.h"

namespace gossamer::guest {

// Adds the files that the server has written to report->files, in that folder.
void KeepFiles(const std::string& folder, const Machine& machine, sim::ProgramReport* report);

class Inspector {
 public:
  // A node that can be probed now.
  struct Subject {
    AofCheck::Server server;
    const NodeWatch& watch;
  };

  // The pointers outlive it.
  Inspector(uint64_t seed, const ComparedData* data, sim::ProgramReport* report)
      : data_(*data), report_(*report), aof_check_(data), command_fuzzer_(seed) {}

  void CheckAof(Instant at, const Subject& subject);
  const sim::InvariantVerdict& restored_data() const { return aof_check_.verdict(); }
  // See CheckSelfDescription.
  void CheckAnswers(Instant at, const Subject& subject, bool keeps_other_keys);
  // Returns the crash of a copy that has got random commands.
  std::optional<sim::ProgramFailure> FuzzCommands(Instant at, const Subject& subject);
  // Returns the value with that index in ComparedData::Names.
  std::string Describe(const Subject& subject, size_t index) const;

 private:
  const ComparedData& data_;
  sim::ProgramReport& report_;
  AofCheck aof_check_;
  CommandFuzzer command_fuzzer_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_INSPECTOR_H_
