// What the simulator knows about the directives of real servers. Thread safety: pure functions.
#ifndef GOSSAMER_TOOLS_REAL_SERVER_DIRECTIVES_H_
#define GOSSAMER_TOOLS_REAL_SERVER_DIRECTIVES_H_

#include <map>
#include <string>

#include "sim/scenario/types/scenario.h"

namespace gossamer::real {

// Returns the directives that give a server the persistence and the limits of a workload.
std::map<std::string, std::string> DirectivesOf(const sim::WorkloadSpec& workload);

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_REAL_SERVER_DIRECTIVES_H_
