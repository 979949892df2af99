#include "sim/scenario/expect/durable_promise.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "core/base/quoted_words.h"
#include "core/base/strings.h"

namespace gossamer::sim {
namespace {

// They turn the mode off, or assign slots by hand.
constexpr std::string_view kEndingCommands[] = {
    "cluster sync disable",  "cluster reset",         "cluster addslots",  "cluster delslots",
    "cluster addslotsrange", "cluster delslotsrange", "cluster flushslots"};

// Says whether the item is a command that begins with these lowercase arguments.
bool SendsCommand(const TimelineItem& item, std::string_view beginning) {
  std::vector<std::string> arguments;
  if (!item.Is(ActionKind::kCommand) || !SplitQuotedWords(item.command, &arguments)) return false;
  const std::vector<std::string_view> wanted = SplitWords(beginning);
  arguments.resize(std::min(arguments.size(), wanted.size()));
  return std::ranges::equal(arguments, wanted, IsWord);
}

bool MayOverlap(const Target& a, const Target& b) {
  return a.nodes.empty() || b.nodes.empty() ||
         std::ranges::find_first_of(a.nodes, b.nodes) != a.nodes.end();
}

// Only the directive keeps a node that has lost its record from serving.
bool UnguardsLostRecord(const Scenario& scenario, const TimelineItem& item) {
  return SendsCommand(item, "config set sync-replication no") &&
         std::ranges::any_of(scenario.timeline, [&item](const TimelineItem& loss) {
           return !loss.pod.with_sync_conf && loss.at <= item.latest() &&
                  MayOverlap(loss.target, item.target);
         });
}

bool EndsDurablePromise(const Scenario& scenario, const TimelineItem& item) {
  // The bus has no checksum, so a flipped bit can assign a slot.
  if (item.is_fault) return item.fault == FaultKind::kCorrupt;
  return item.Is(ActionKind::kReset) || UnguardsLostRecord(scenario, item) ||
         std::ranges::any_of(kEndingCommands,
                             [&item](std::string_view one) { return SendsCommand(item, one); });
}

}  // namespace

bool StartsWithSyncReplication(const Scenario& scenario) {
  if (!scenario.workload) return false;
  const auto found = scenario.workload->server.find("sync-replication");
  return found != scenario.workload->server.end() && IsWord(found->second, "yes");
}

bool UsesSyncReplication(const Scenario& scenario) {
  return StartsWithSyncReplication(scenario) ||
         std::ranges::any_of(scenario.timeline, [](const TimelineItem& item) {
           return SendsCommand(item, "cluster sync enable") ||
                  SendsCommand(item, "config set sync-replication yes");
         });
}

bool DurablePromise::Excuses(Instant seen_at, Instant missed_at) const {
  return missed_at >= ends_at || std::ranges::any_of(accepted_losses, [&](const Window& loss) {
           return seen_at <= loss.to && missed_at >= loss.from;
         });
}

std::optional<DurablePromise> DurablePromiseOf(const Scenario& scenario) {
  const bool named = std::ranges::any_of(scenario.expect, [](const Expectation& e) {
    return e.kind == ExpectKind::kInvariant && e.name == "no_lost_write";
  });
  if (!scenario.workload || !(named || StartsWithSyncReplication(scenario))) return std::nullopt;
  DurablePromise promise;
  for (const TimelineItem& item : scenario.timeline) {
    if (EndsDurablePromise(scenario, item)) {
      promise.ends_at = std::min(promise.ends_at, Instant{} + item.at);
    }
    if (SendsCommand(item, "cluster failover accept-loss")) {
      promise.accepted_losses.push_back({Instant{} + item.at, Instant{} + item.latest()});
    }
  }
  return promise;
}

}  // namespace gossamer::sim
