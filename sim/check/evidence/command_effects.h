// What an operator's command can do to a node, as far as its arguments show.
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_EVIDENCE_COMMAND_EFFECTS_H_
#define GOSSAMER_SIM_CHECK_EVIDENCE_COMMAND_EFFECTS_H_

#include <span>
#include <string>
#include <string_view>

#include "sim/scenario/types/node_settings.h"

namespace gossamer::sim {

using CommandArguments = std::span<const std::string>;

// Says whether it changes nothing, or only a limit, which counts once it is reached.
bool IsHarmless(CommandArguments arguments);
// Says whether the node may refuse clients or replicas afterward.
bool MayLock(CommandArguments arguments);
// Says whether the node's data may differ from those of its primary or its replicas afterward.
bool MayDiverge(CommandArguments arguments);
bool MayChangeMixedKeys(CommandArguments arguments);
// Says whether a primary may have keys of another node's slots afterwards.
bool MayLeaveStrayKeys(CommandArguments arguments);
bool DeletesAllKeys(CommandArguments arguments);
// Says whether a script with this text may delete the workload's keys, or let them expire.
bool IsDeletingScript(const std::string& script);
bool IsExpiringScript(const std::string& script);
// Says whether `option`, which is in lower case, is among the arguments after the first.
bool HasOption(CommandArguments arguments, std::string_view option);
// Returns what a CONFIG SET sets, and nothing for another command.
Directives DirectivesSetBy(CommandArguments arguments);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_EVIDENCE_COMMAND_EFFECTS_H_
