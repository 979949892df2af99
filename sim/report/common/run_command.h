// RunCommand() returns the shell command that reproduces a run.
#ifndef GOSSAMER_SIM_REPORT_COMMON_RUN_COMMAND_H_
#define GOSSAMER_SIM_REPORT_COMMON_RUN_COMMAND_H_

#include <string>
#include <string_view>

#include "sim/model/common/run_options.h"

namespace gossamer::sim {

// Returns "gossamer-sim WORD FILE --seed 1" with `cell` unless it is empty and with those options
// that a command line sets.
std::string RunCommand(std::string_view word, std::string_view file, std::string_view cell,
                       const RunOptions& options);

// Returns " --app 'python3 worker.py' --app-env A=1".
std::string ApplicationOptionsText(const Application& application);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_COMMON_RUN_COMMAND_H_
