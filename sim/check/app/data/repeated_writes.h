// FindRepeatedWrites() finds the commands that a retry has applied twice.
//
// The wire does not say whether a command is a retry. It is taken for one if the same command has
// run before, the application was still waiting for that one or had given it up, and it otherwise
// never sends two equal commands of that name. If it does, as with INCR, a retry is only possible.
// Thread safety: a pure function.
#ifndef GOSSAMER_SIM_CHECK_APP_DATA_REPEATED_WRITES_H_
#define GOSSAMER_SIM_CHECK_APP_DATA_REPEATED_WRITES_H_

#include <span>

#include "sim/check/app/data/write_log.h"
#include "sim/check/data/application_writes.h"
#include "sim/clients/client_result.h"

namespace gossamer::sim::app {

struct AppliedWrite {
  const Execution* execution = nullptr;
  judge::ApplicationWrite::Trace trace = judge::ApplicationWrite::Trace::kPresent;
};

// `applied` are the executions that have changed something, in their order.
RepeatedWrites FindRepeatedWrites(const WriteLog& log, std::span<const AppliedWrite> applied,
                                  Instant end);

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_DATA_REPEATED_WRITES_H_
