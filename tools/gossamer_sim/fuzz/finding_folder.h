// The folder of a finding has what a bug report needs: the scenario, its story, the stacks, the log
// of each node, and the command that replays it. Thread safety: one call at a time.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_FINDING_FOLDER_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_FINDING_FOLDER_H_

#include <string>

#include "tools/gossamer_sim/fuzz/fuzz_block.h"
#include "tools/gossamer_sim/run/exit_code.h"
#include "tools/gossamer_sim/run/programs.h"

namespace gossamer::tool {

// Replays the finding that is in the file `path`, twice, and writes the folder of the same name
// without the extension. For any result but kPass there is a line on stderr.
// `is_shared`: the base program has the finding too.
ExitCode WriteFindingFolder(const FuzzPlan& plan, const Finding& finding, const std::string& path,
                            const Programs& programs, bool is_shared);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_FUZZ_FINDING_FOLDER_H_
