#include <algorithm>
#include <set>

#include "core/reconcile/survey.h"

namespace gossamer::reconcile {
namespace {

absl::StatusOr<PodStatus> StatusOf(const Survey& survey, const Address& pod) {
  const auto found = survey.observed().pods.find(pod);
  if (found == survey.observed().pods.end()) return absl::NotFoundError("its status is unknown");
  return found->second;
}

// Says whether a restart of the pod could take nothing from its shard.
bool ServesNobody(const Survey& survey, const Address& pod) {
  if (const Node* node = survey.At(pod)) {
    if (!node->self.is_replica || node->Number("master_sync_in_progress") != 0) return false;
    const Node* const primary = survey.WithId(node->self.primary);
    // A replica that is kept from syncing may have writes that its primary lacks.
    return primary != nullptr && !primary->holds_full_syncs() &&
           primary->Field("cluster_state") == "ok" && !primary->self.is_replica &&
           survey.WhyNotInSync(*primary).empty() && !survey.WhyNotInSync(*node).empty();
  }
  const auto asked = survey.observed().nodes.find(pod);
  if (asked == survey.observed().nodes.end()) return false;
  const absl::Status& error = asked->second.status();
  if (!absl::IsUnavailable(error) && !absl::IsDeadlineExceeded(error)) return false;
  // It may be only the job that cannot reach it.
  return std::ranges::none_of(survey.nodes(), [&pod](const Node* node) {
    return std::ranges::any_of(node->table, [&pod](const auto& line) {
      return line.second.hostname == pod.host && !line.second.silent;
    });
  });
}

// Chooses a primary for each shard so that no zone has half of them, with few failovers.
class ZonePlan {
 public:
  // Each shard's candidates begin with its primary.
  explicit ZonePlan(const std::vector<std::vector<const Node*>>& candidates)
      : candidates_(candidates), limit_((candidates.size() - 1) / 2) {
    for (const auto& shard : candidates) {
      chosen_.push_back(shard[0]);
      ++counts_[ZoneOf(shard[0])];
    }
  }

  // Returns why there is no such choice, or an empty string.
  std::string Solve() {
    if (counts_.contains("")) return "a primary announces no zone";
    for (const auto& shard : candidates_) {
      while (counts_[ZoneOf(shard[0])] > limit_) {
        visited_ = {""};
        if (!Relieve(ZoneOf(shard[0])))
          return "with any choice of primaries, one zone has at least half of them";
      }
    }
    return "";
  }
  // It leads into a zone with room, so the plan that follows it is shorter.
  const Node* first_successor() const { return first_; }

 private:
  static std::string ZoneOf(const Node* node) { return node->Field("availability-zone"); }

  // Moves a primary to a zone with room, or else to one that can pass on a primary of its own.
  bool Relieve(const std::string& from) {
    visited_.insert(from);
    for (const bool indirect : {false, true}) {
      for (size_t i = 0; i < chosen_.size(); ++i) {
        for (const Node* node : candidates_[i]) {
          const std::string to = ZoneOf(node);
          if (ZoneOf(chosen_[i]) != from || visited_.contains(to)) continue;
          if (counts_[to] >= limit_ && !(indirect && counts_[to] == limit_ && Relieve(to)))
            continue;
          chosen_[i] = node;
          --counts_[from];
          ++counts_[to];
          if (first_ == nullptr) first_ = node;
          return true;
        }
      }
    }
    return false;
  }

  const std::vector<std::vector<const Node*>>& candidates_;
  const size_t limit_;
  std::vector<const Node*> chosen_;
  std::map<std::string, size_t> counts_;
  std::set<std::string> visited_;
  const Node* first_ = nullptr;
};

}  // namespace

// What an earlier upgrade has broken would keep this one from mending it.
MaybeStep ReplaceBrokenPod(const Survey& survey) {
  if (!survey.wanted().restarts_pods) return std::nullopt;
  for (const Address& pod : survey.pods()) {
    const absl::StatusOr<PodStatus> status = StatusOf(survey, pod);
    if (status.ok() && status->outdated && !status->ready && ServesNobody(survey, pod))
      return Step{Step::Kind::kDeletePod, pod.Text() + " is broken and restarts at once", {}, pod};
  }
  return std::nullopt;
}

// Replicas go first, so each shard fails over once, and a broken version never reaches a primary.
MaybeStep RestartPods(const Survey& survey) {
  if (!survey.wanted().restarts_pods) return std::nullopt;
  std::vector<const Node*> outdated;
  MaybeStep wait;
  for (const Address& pod : survey.pods()) {
    const absl::StatusOr<PodStatus> status = StatusOf(survey, pod);
    if (!status.ok()) return Wait(pod.Text() + ": " + std::string(status.status().message()));
    if (!status->ready && !status->outdated) Combine(Wait(pod.Text() + " is not ready"), &wait);
    // One whose agent is broken has used up the disruption budget.
    if (status->outdated)
      outdated.insert(status->ready ? outdated.end() : outdated.begin(), survey.At(pod));
  }
  if (wait || outdated.empty()) return wait;
  const Node& node = **std::ranges::min_element(outdated, {}, &Node::owns_slots);
  const std::string name = node.address.Text();
  // The pod would hand over too, but cannot refuse to end if no replica takes over.
  std::vector<const Node*> replicas = survey.ReplicasOf(node.self.id);
  std::erase_if(replicas, [&](auto* one) { return survey.ShardOf(one->address.host) == nullptr; });
  if (node.owns_slots() && !replicas.empty()) {
    const Node* const successor = survey.BestSuccessor(replicas);
    return successor != nullptr ? FailOver(*successor) : Wait("no replica can replace " + name);
  }
  // All servers are in sync here, so only broken agents can have made pods unready.
  const bool ready = StatusOf(survey, node.address)->ready;
  return Step{
      ready ? Step::Kind::kEvictPod : Step::Kind::kDeletePod, name + " restarts", {}, node.address};
}

MaybeStep SpreadPrimaries(const Survey& survey) {
  if (!survey.wanted().spreads_primaries || survey.wanted().seed) return std::nullopt;
  std::vector<std::vector<const Node*>> candidates;
  for (const Shard& shard : survey.wanted().shards) {
    const Node* const owner = survey.OwnerOf(shard);
    if (owner == nullptr) continue;
    candidates.push_back({owner});
    for (const Address& pod : shard) {
      const Node* const node = survey.At(pod);
      if (node != owner && survey.WhyNoSuccessor(*node).empty()) candidates.back().push_back(node);
    }
  }
  ZonePlan plan(candidates);
  if (const std::string why = plan.Solve(); !why.empty())
    return Step{Step::Kind::kDone, "the loss of a zone may stop the cluster: " + why};
  if (plan.first_successor() == nullptr) return std::nullopt;
  Step step = FailOver(*plan.first_successor());
  step.text += " to spread the primaries over the zones";
  step.optional = true;
  return step;
}

}  // namespace gossamer::reconcile
