// CheckSelfDescription() asks a server read-only commands that have facts in common, and compares
// the answers with each other and with its keys (`consistent_info`). Thread safety: no shared
// state.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_SELF_DESCRIPTION_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_SELF_DESCRIPTION_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/resp/reply_parser.h"

namespace gossamer::guest {

struct SelfDescription {
  uint64_t compared = 0;  // facts that at least two commands have stated
  std::vector<std::string> contradictions;
};

// Sends a pipeline to a copy of the server, whose state is the same at each call. It returns fewer
// replies if the server does not answer.
using AskCopy =
    absl::FunctionRef<std::vector<resp::Reply>(const std::vector<std::vector<std::string>>&)>;

// A command that the server lacks or refuses states nothing. `keeps_other_keys`: an operator may
// have left it with keys of other nodes' slots.
SelfDescription CheckSelfDescription(AskCopy ask, bool keeps_other_keys);

// Reads a reply to CLUSTER GETSLOTMIGRATIONS.
bool HasRunningMigration(const resp::Reply& migrations);

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_SELF_DESCRIPTION_H_
