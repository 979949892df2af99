#include "tools/guest/cluster/group/obstacle.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/words.h"
#include "sim/text/text_format.h"

namespace gossamer::guest {
namespace {

using Control = sim::GroupSpec::Control;
using enum Obstacle::Kind;

// Returns the Sentinels whose answers this one can get, with itself.
int64_t PeersInTouch(const Members& members, uint32_t node) {
  return std::ranges::count_if(members.LiveSentinels(), [&](uint32_t other) {
    const bool is_known = members.sentinel(node).known_sentinels.contains(members.info(other).ip) ||
                          (members.KnowsLiveServer(node) && members.KnowsLiveServer(other));
    return other == node || (is_known && members.machines().Reachable(node, other));
  });
}

std::string WhyNotPromoted(const Members& members, uint32_t leader, uint32_t node) {
  const ServerState& server = members.server(node);
  if (!members.IsLive(node)) return "is down";
  if (!members.sentinel(leader).known_replicas.contains(members.info(node).ip))
    return "has never been a connected replica at its address";
  if (!members.machines().Reachable(leader, node)) return "is out of the Sentinel's reach";
  if (!server.is_eligible) return "has replica-priority 0";
  return server.has_synced ? "has been out of sync or silent for too long"
                           : "has never synchronized";
}

Obstacle ObstacleToPromotion(const Members& members, uint32_t leader) {
  std::vector<std::string> reasons;
  for (uint32_t node = 0; node < members.server_count(); ++node) {
    if (node != members.named())
      reasons.push_back(absl::StrCat("node ", node, " ", WhyNotPromoted(members, leader, node)));
  }
  if (reasons.empty()) return {"there is no replica", kLasting};
  return {"no replica can be promoted: " + Joined(reasons), kLasting};
}

// Returns nothing if this Sentinel can win.
std::optional<Obstacle> ObstacleToElection(const Members& members, uint32_t node) {
  const SentinelState& own = members.sentinel(node);
  const int64_t known = std::ssize(own.known_sentinels) + 1;
  const int64_t needed = std::max(own.quorum, known / 2 + 1);
  const int64_t reached = PeersInTouch(members, node);
  if (reached >= needed) return std::nullopt;
  std::string text =
      absl::StrCat("no Sentinel can win the election: it needs ", needed, " votes of the ", known,
                   " Sentinels that it knows, and reaches ", reached, " with itself");
  if (const int64_t gone = known - members.spec().sentinels; gone > 0)
    absl::StrAppend(&text, "; it still counts ",
                    sim::Plural(static_cast<uint64_t>(gone), "replaced Sentinel"),
                    ", which SENTINEL RESET would remove");
  return Obstacle{text, kLasting};
}

// `agreeing` see the primary in ODOWN.
Obstacle ObstacleAfterAgreement(const Members& members, const std::vector<uint32_t>& agreeing) {
  const auto can_win = [&](uint32_t node) { return !ObstacleToElection(members, node); };
  if (std::ranges::none_of(agreeing, can_win)) return *ObstacleToElection(members, agreeing.back());
  if (std::ranges::any_of(agreeing, [&](uint32_t node) { return members.sentinel(node).leads; }))
    return {"the elected Sentinel has not finished the promotion"};
  return {"the election is not decided yet; after split votes, a Sentinel waits " +
              sim::SecondsText(members.spec().FailoverTimeout() * 2) +
              " s (twice failover-timeout)",
          kDelay};
}

// `suspecting` see the primary in SDOWN.
Obstacle ObstacleToAgreement(const Members& members, const std::vector<uint32_t>& suspecting) {
  const int64_t quorum = members.sentinel(suspecting.front()).quorum;
  const bool is_possible = std::ranges::any_of(suspecting, [&](uint32_t node) {
    return PeersInTouch(members, node) >= members.sentinel(node).quorum;
  });
  const Obstacle::Kind kind = is_possible ? kDelay : kLasting;
  if (std::ssize(suspecting) >= quorum)
    return {"the Sentinels that see it down have not heard from each other", kind};
  return {absl::StrCat("only ", suspecting.size(), " of the quorum of ", quorum, " Sentinels ",
                       suspecting.size() == 1 ? "sees" : "see", " it down"),
          kind};
}

Obstacle ObstacleOfSentinels(const Members& members) {
  const std::vector<uint32_t> live = members.LiveSentinels();
  const auto with = [&](bool SentinelState::* flag) {
    std::vector<uint32_t> nodes = live;
    std::erase_if(nodes, [&](uint32_t node) { return !(members.sentinel(node).*flag); });
    return nodes;
  };
  if (live.empty()) return {"no Sentinel is running and monitoring it", kLasting};
  if (const auto nodes = with(&SentinelState::lacks_replica); !nodes.empty())
    return ObstacleToPromotion(members, nodes.front());
  if (const auto nodes = with(&SentinelState::agrees); !nodes.empty())
    return ObstacleAfterAgreement(members, nodes);
  if (!with(&SentinelState::is_tilted).empty())
    return {"a Sentinel is in TILT mode after a pause or a clock jump, and does nothing for 30 s",
            kDelay};
  if (const auto nodes = with(&SentinelState::suspects); !nodes.empty())
    return ObstacleToAgreement(members, nodes);
  const Duration down_after = members.sentinel(live.front()).down_after;
  const uint32_t named = members.named();
  if (members.IsLive(named) && !members.server(named).primary_ip.empty())
    return {absl::StrCat("its address belongs to a replica, node ", named,
                         ", which a Sentinel accepts for at least ",
                         sim::SecondsText(down_after + Seconds(20)), " s"),
            kDelay};
  return {"no Sentinel has noticed, which takes " + sim::SecondsText(down_after) +
          " s (down-after-milliseconds)"};
}

Obstacle ObstacleOfEndpoint(const Members& members) {
  for (uint32_t node = 0; node < members.server_count(); ++node) {
    if (node != members.named() && members.IsLive(node))
      return {"the controller waits for " + sim::SecondsText(members.spec().failover_after) + " s"};
  }
  return {"no replica is running", kLasting};
}

}  // namespace

Obstacle FindObstacle(const Members& members) {
  const uint32_t named = members.named();
  Obstacle obstacle = {"nothing replaces the primary of a standalone group", kLasting};
  if (members.spec().control == Control::kSentinel) obstacle = ObstacleOfSentinels(members);
  if (members.spec().control == Control::kEndpoint) obstacle = ObstacleOfEndpoint(members);
  if (members.IsLive(named) && members.info(named).ip != members.named_ip())
    absl::StrAppend(&obstacle.text, "; node ", named,
                    " runs at a new address, which no Sentinel knows");
  return obstacle;
}

}  // namespace gossamer::guest
