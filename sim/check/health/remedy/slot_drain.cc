#include "sim/check/health/remedy/slot_drain.h"

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/quoted_words.h"

namespace gossamer::sim::audit {
namespace {

using Route = std::pair<size_t, size_t>;  // source and target

// A slot's state can name a node that has since been replaced by its replica.
std::optional<size_t> RunningPrimaryOf(const ObservedCluster& cluster, const NodeName& name) {
  const auto found = cluster.index_of.find(name);
  if (found == cluster.index_of.end()) return std::nullopt;
  const size_t primary = cluster.nodes[found->second].primary.value_or(found->second);
  return cluster.nodes[primary].up ? std::optional(primary) : std::nullopt;
}

std::map<Route, std::vector<std::string>> OpenSlotsByRoute(const ObservedCluster& cluster) {
  std::map<Slot, std::optional<size_t>> targets;
  for (const ObservedNode& node : cluster.nodes) {
    if (!node.up || node.is_replica()) continue;
    for (const auto& [slot, source] : node.line.importing)
      targets.emplace(slot, RunningPrimaryOf(cluster, node.line.name));
    // Clients are redirected to the target that the source names.
    for (const auto& [slot, name] : node.line.migrating) {
      if (const auto target = RunningPrimaryOf(cluster, name)) targets[slot] = target;
    }
  }
  std::map<Route, std::vector<std::string>> routes;
  for (const size_t owner : cluster.UpNodes()) {
    for (const SlotRange range : cluster.nodes[owner].line.slots) {
      for (auto open = targets.lower_bound(range.first); open != targets.upper_bound(range.last);
           ++open) {
        if (open->second && open->second != owner)
          routes[{owner, *open->second}].push_back(absl::StrCat(open->first));
      }
    }
  }
  return routes;
}

// The client reads its own quoting, so this works for any key. REPLACE keeps the value that
// clients see, which is that of the source.
Script DrainScript(const ObservedCluster& cluster, Route route,
                   const std::vector<std::string>& slots) {
  const auto [source, target] = route;
  const std::string& user = cluster.given.cli_user;
  const std::string cli = CommandOn(cluster, source, R"(-n "$db")");
  Script script = {
      R"(auth=$(printf %s "${VALKEYCLI_AUTH:-$REDISCLI_AUTH}" |)",
      R"(  sed 's/[\\"]/\\&/g; s/.*/"&"/'))",
      "auth=${auth:+" + (user.empty() ? "auth" : "auth2 " + ShellWord(user)) + " $auth}"};
  const Script loop = ForLoop(
      "slot", slots,
      {CommandOn(cluster, target,
                 R"(cluster setslot "$slot" importing )" + IdArgument(cluster, source)),
       CommandOn(cluster, source,
                 R"(cluster setslot "$slot" migrating )" + IdArgument(cluster, target)),
       "for db in 0 $(" + CommandOn(cluster, source, "info keyspace |"),
       R"(    sed -n 's/^db\([1-9][0-9]*\):.*/\1/p'); do)",
       "  until " + cli + R"( cluster countkeysinslot "$slot" | grep -qx 0; do)",
       "    " + cli + R"( --no-raw cluster getkeysinslot "$slot" 100 |)",
       "      while read -r n key; do",
       R"(        printf 'migrate %s %s "" %s 60000 replace %s keys %s\n' \)",
       "          " + AddressArguments(cluster, target) + R"( "$db" "$auth" "$key")",
       "      done | " + cli + " | grep -vxE 'OK|NOKEY' && sleep 1", "  done", "done",
       CommandOn(cluster, target, R"(cluster setslot "$slot" node )" + IdArgument(cluster, target)),
       CommandOn(cluster, source,
                 R"(cluster setslot "$slot" node )" + IdArgument(cluster, target))});
  script.insert(script.end(), loop.begin(), loop.end());
  script.emplace_back("unset auth");
  return script;
}

}  // namespace

std::vector<Remedy::Target> DrainTargets(const ObservedCluster& cluster) {
  std::vector<Remedy::Target> targets;
  for (const auto& [route, slots] : OpenSlotsByRoute(cluster))
    targets.push_back({route.second, route.first});
  return targets;
}

void AddSlotDrains(const ObservedCluster& cluster, Runbook* out) {
  for (const auto& [route, slots] : OpenSlotsByRoute(cluster)) {
    const Script script = DrainScript(cluster, route, slots);
    out->blocks.push_back(
        {Block::Kind::kRun,
         absl::StrCat("Move the remaining keys and then the slots from ",
                      cluster.nodes[route.first].label, " to ", cluster.nodes[route.second].label,
                      ". It repeats until all keys have moved"),
         script});
    out->commands.push_back(absl::StrJoin(script, "\n"));
  }
}

}  // namespace gossamer::sim::audit
