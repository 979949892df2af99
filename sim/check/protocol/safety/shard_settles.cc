#include "sim/check/protocol/safety/shard_settles.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/check/data/hazard_log.h"

namespace gossamer::sim {
namespace {

constexpr int64_t kMaxWins = 10;

}  // namespace

void ShardSettles::OnEvent(Instant at, NodeIndex node, const Event& event) {
  if (event.type == EventType::kVoteGranted && probe().has_other_rules(node)) {
    const NodeIndex candidate = probe().IndexOf(event.subject);
    if (candidate != NodeIndex{}) other_rules_at_[probe().shard(candidate)] = at;
  }
  if (event.type != EventType::kElectionWon && event.type != EventType::kReelected) return;
  const Duration timeout = probe().options(node).node_timeout;
  std::erase_if(wins_, [&](const Win& win) { return at - win.at > timeout; });
  const int64_t shard = probe().shard(node);
  if (probe().has_other_rules(node)) other_rules_at_[shard] = at;
  wins_.push_back({shard, at});
  const auto wins =
      std::count_if(wins_.begin(), wins_.end(), [&](const Win& win) { return win.shard == shard; });
  if (wins <= kMaxWins) return Pass();
  // Valkey keeps the FAIL flag of a promoted replica, so that siblings replace each other.
  const auto other = other_rules_at_.find(shard);
  const bool exempt = other != other_rules_at_.end() && at - other->second <= timeout;
  ReportUnless(exempt ? ReasonOf(Hazard::kOtherRules) : "", at, node,
               absl::StrCat("shard ", shard, " has had ", wins, " elections won within ",
                            timeout.ms(), " ms"));
}

}  // namespace gossamer::sim
