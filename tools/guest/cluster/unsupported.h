// RemoveUnsupported() has everything in the scenario language that real programs cannot run.
// Commands refuse a scenario with such a part, and the fuzzer leaves it out. Thread safety: a pure
// function.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_UNSUPPORTED_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_UNSUPPORTED_H_

#include <vector>

#include "sim/model/common/guest_programs.h"
#include "tools/guest/cluster/binary.h"

namespace gossamer::guest {

std::vector<sim::GuestPrograms::Unsupported> RemoveUnsupported(const BinarySet& binaries,
                                                               sim::Scenario* scenario);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_UNSUPPORTED_H_
