#include "sim/audit/plan_remedies.h"

#include <utility>

#include "absl/strings/str_cat.h"

namespace gossamer::sim::audit {

Remedy RemedyOf(const Setting& setting) {
  if (setting.kind == Setting::Kind::kAppendOnly) return {Remedy::Kind::kEnableAof};
  const bool buffer = setting.kind == Setting::Kind::kReplicaBuffer;
  return {.kind = Remedy::Kind::kSetOption,
          .directive = setting.directive(),
          .value = setting.text(),
          .reply_pattern =
              buffer ? absl::StrCat(".* ", setting.value, " 0 0 pubsub .*") : setting.text()};
}

Remedy RemedyOf(const Step& step, const Placement& before) {
  Remedy remedy{step.front().is_failover() ? Remedy::Kind::kFailover : Remedy::Kind::kReplicate};
  for (const Move& move : step) {
    Remedy::Target target{before.nodes[move.node].line, before.nodes[move.primary].line};
    for (const size_t other : before.shards[move.to_shard].nodes) {
      if (move.is_failover() && before.nodes[other].up && other != move.node &&
          other != move.primary)
        target.siblings.push_back(before.nodes[other].line);
    }
    remedy.targets.push_back(std::move(target));
  }
  return remedy;
}

std::vector<std::string> FirstViolations(const ObservedCluster& cluster, Placement placement,
                                         std::span<const Step> steps) {
  for (const Step& step : steps) {
    OpenPreconditions open = EvaluatePreconditions(cluster, RemedyOf(step, placement));
    if (!open.violated.empty()) return std::move(open.violated);
    Apply(step, &placement);
  }
  return {};
}

SafeSteps PlanSafely(const ObservedCluster& cluster, Placement placement,
                     std::vector<Step> (*planner)(const Placement&)) {
  constexpr int kMostPlans = 4;
  for (int plan = 0; plan < kMostPlans; ++plan) {
    std::vector<Step> steps = planner(placement);
    Placement reached = placement;
    bool safe = true;
    for (const Step& step : steps) {
      if (!EvaluatePreconditions(cluster, RemedyOf(step, reached)).violated.empty()) {
        // The last move brings a node to the shard that needs one, which another may do as well.
        placement.nodes[step.back().node].traits.may_change_role = safe = false;
      }
      Apply(step, &reached);
    }
    if (safe) return {std::move(steps), plan > 0};
  }
  return {{}, true};
}

}  // namespace gossamer::sim::audit
