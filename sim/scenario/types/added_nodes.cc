#include "sim/scenario/types/added_nodes.h"

#include <algorithm>

#include "sim/scenario/types/default_user.h"

namespace gossamer::sim {

std::vector<AddedNode> AddedNodes(const Scenario& scenario) {
  std::vector<AddedNode> added;
  int64_t shards = scenario.shards;
  for (size_t i = 0; i < scenario.timeline.size(); ++i) {
    const TimelineItem& item = scenario.timeline[i];
    if (!item.Is(ActionKind::kAddNode)) continue;
    const int64_t shard = item.to_shard ? *item.to_shard : shards++;
    added.push_back({i, shard, !item.to_shard});
    added.insert(added.end(), static_cast<size_t>(item.replicas), {i, shard, false});
  }
  return added;
}

bool IsScaling(const TimelineItem& item) {
  return item.Is(ActionKind::kRemoveNode) || item.Is(ActionKind::kReconcile) || !HasTarget(item);
}

bool HasTarget(const TimelineItem& item) {
  return !item.Is(ActionKind::kAddNode) && !item.Is(ActionKind::kRebalance);
}

bool RestartsWithoutData(const Scenario& scenario) {
  return std::ranges::any_of(scenario.timeline,
                             [](const TimelineItem& item) { return !item.pod.with_data; });
}

bool MayEmptyShards(const Scenario& scenario) {
  const auto breaks_link = [](const NodeOverride& over) { return over.link_down_for.has_value(); };
  return RestartsWithoutData(scenario) || std::ranges::any_of(scenario.overrides, breaks_link);
}

bool HasProcedure(const Scenario& scenario) {
  return std::ranges::any_of(scenario.timeline, &TimelineItem::is_step);
}

std::vector<std::string> PasswordsOf(const Scenario& scenario) {
  std::vector<std::string> passwords;
  const auto add = [&passwords](const std::map<std::string, std::string>& directives) {
    for (const std::string& password : DefaultUserPasswords(directives)) {
      if (std::ranges::count(passwords, password) == 0) passwords.push_back(password);
    }
  };
  if (scenario.workload) add(scenario.workload->server);
  for (const TimelineItem& item : scenario.timeline) add(item.server);
  return passwords;
}

}  // namespace gossamer::sim
