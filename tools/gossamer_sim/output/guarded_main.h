// GuardedMain is the frame of a program that simulates.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_GUARDED_MAIN_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_GUARDED_MAIN_H_

#include <functional>

#include "tools/gossamer_sim/run/exit_code.h"

namespace gossamer::tool {

// Calls `body` and returns the exit code of the process. A failed CHECK, an exception, a lack of
// memory and a stdout that cannot be written each get their message and their code. Reports take
// the width of the terminal.
int GuardedMain(const std::function<ExitCode()>& body);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_OUTPUT_GUARDED_MAIN_H_
