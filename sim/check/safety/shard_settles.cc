#include "sim/check/safety/shard_settles.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace gossamer::sim {
namespace {

constexpr int64_t kMaxWins = 10;

}  // namespace

void ShardSettles::OnEvent(Instant at, NodeIndex node, const Event& event) {
  if (event.type != EventType::kElectionWon && event.type != EventType::kReelected) return;
  const Duration timeout = probe().options(node).node_timeout;
  std::erase_if(wins_, [&](const Win& win) { return at - win.at > timeout; });
  const int64_t shard = probe().shard(node);
  wins_.push_back({shard, at});
  const auto wins =
      std::count_if(wins_.begin(), wins_.end(), [&](const Win& win) { return win.shard == shard; });
  if (wins <= kMaxWins) return;
  Report(at, node,
         absl::StrCat("shard ", shard, " has had ", wins, " elections won within ", timeout.ms(),
                      " ms"));
}

}  // namespace gossamer::sim
