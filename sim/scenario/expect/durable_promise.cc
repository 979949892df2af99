#include "sim/scenario/expect/durable_promise.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/quoted_words.h"
#include "core/base/strings.h"

namespace gossamer::sim {
namespace {

// Says whether the item is a command that begins with these lowercase arguments.
bool SendsCommand(const TimelineItem& item, std::string_view beginning) {
  std::vector<std::string> arguments;
  return item.Is(ActionKind::kCommand) && SplitQuotedWords(item.command, &arguments) &&
         IsCommand(arguments, beginning);
}

bool TurnsSyncOn(const std::map<std::string, std::string>& directives) {
  const auto found = directives.find("sync-replication");
  return found != directives.end() && IsWord(found->second, "yes");
}

}  // namespace

bool IsCommand(std::span<const std::string> arguments, std::string_view beginning) {
  const std::vector<std::string_view> wanted = SplitWords(beginning);
  return arguments.size() >= wanted.size() &&
         std::ranges::equal(arguments.first(wanted.size()), wanted, IsWord);
}

bool StartsWithSyncReplication(const Scenario& scenario) {
  return scenario.workload && TurnsSyncOn(scenario.workload->server);
}

bool UsesSyncReplication(const Scenario& scenario) {
  return StartsWithSyncReplication(scenario) ||
         std::ranges::any_of(scenario.timeline, [](const TimelineItem& item) {
           return TurnsSyncOn(item.server) || SendsCommand(item, "cluster sync enable") ||
                  SendsCommand(item, "config set sync-replication yes");
         });
}

bool PromisesDurability(const Scenario& scenario) {
  const bool named = std::ranges::any_of(scenario.expect, [](const Expectation& e) {
    return e.kind == ExpectKind::kInvariant && e.name == "no_lost_write";
  });
  return scenario.workload && (named || StartsWithSyncReplication(scenario));
}

}  // namespace gossamer::sim
