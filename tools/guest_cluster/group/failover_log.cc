#include "tools/guest_cluster/group/failover_log.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/scenario/schema/fault_table.h"
#include "sim/scenario/types/groups.h"
#include "sim/text/text_format.h"

namespace gossamer::guest {
namespace {

using Control = sim::GroupSpec::Control;

std::string DurationText(Duration length) { return sim::SecondsText(length) + " s"; }

// The Sentinels agree that the primary is down.
Obstacle ObstacleToElection(const Members& members, const std::vector<uint32_t>& live) {
  Obstacle obstacle;
  for (const uint32_t node : live) {
    const SentinelState& own = members.sentinel(node);
    if (own.lacks_replica) {
      return {
          "no replica can be promoted: each is down, has been out of sync for too long, or has "
          "replica-priority 0",
          true};
    }
    if (!own.agrees) continue;
    const int64_t known = own.known_sentinels + 1;
    const int64_t needed = std::max(members.spec().quorum, known / 2 + 1);
    const int64_t reached = std::ranges::count_if(live, [&](uint32_t other) {
      return other == node || members.machines().Reachable(node, other);
    });
    if (reached >= needed) {
      return {"the election is not decided yet; after split votes, a Sentinel waits " +
              DurationText(members.spec().FailoverTimeout() * 2) + " (twice failover-timeout)"};
    }
    obstacle = {
        absl::StrCat("no Sentinel can win the election: it needs ", needed, " votes of the ", known,
                     " Sentinels that it knows, and reaches ", reached, " with itself"),
        true};
    if (const int64_t gone = known - members.spec().sentinels; gone > 0)
      absl::StrAppend(&obstacle.text, "; it still counts ",
                      sim::Plural(static_cast<uint64_t>(gone), "replaced Sentinel"),
                      ", which SENTINEL RESET would remove");
  }
  return obstacle;
}

Obstacle ObstacleOfSentinels(const Members& members) {
  const std::vector<uint32_t> live = members.LiveSentinels();
  const auto count = [&](bool SentinelState::* flag) {
    return std::ranges::count_if(live, [&](uint32_t node) { return members.sentinel(node).*flag; });
  };
  const int64_t quorum = members.spec().quorum;
  if (live.empty()) return {"no Sentinel is running", true};
  if (count(&SentinelState::agrees) > 0) return ObstacleToElection(members, live);
  if (count(&SentinelState::is_tilted) > 0)
    return {"a Sentinel is in TILT mode after a pause or a clock jump, and does nothing for 30 s"};
  const int64_t suspecting = count(&SentinelState::suspects);
  if (suspecting == 0) {
    return {"no Sentinel has noticed, which takes " + DurationText(members.spec().DetectionTime()) +
            " (down-after-milliseconds)"};
  }
  if (suspecting >= quorum)
    return {"the Sentinels that see it down have not heard from each other"};
  return {absl::StrCat("only ", suspecting, " of the quorum of ", quorum, " Sentinels ",
                       suspecting == 1 ? "sees" : "see", " it down"),
          std::ssize(live) < quorum};
}

}  // namespace

Obstacle FindObstacle(const Members& members) {
  const uint32_t named = members.named();
  Obstacle obstacle = {"nothing replaces the primary of a standalone group", true};
  if (members.spec().control == Control::kSentinel) obstacle = ObstacleOfSentinels(members);
  if (members.spec().control == Control::kEndpoint) {
    bool has_replica = false;
    for (uint32_t node = 0; node < members.server_count(); ++node)
      has_replica = has_replica || (node != named && members.IsLive(node));
    obstacle =
        has_replica
            ? Obstacle{"the controller waits for " + DurationText(members.spec().failover_after)}
            : Obstacle{"no replica is running", true};
  }
  if (members.IsLive(named) && members.info(named).ip != members.named_ip())
    absl::StrAppend(&obstacle.text, "; node ", named,
                    " runs at a new address, which no Sentinel knows");
  return obstacle;
}

FailoverLog::FailoverLog(const sim::Scenario& scenario, const Members& members)
    : members_(members) {
  has_other_faults_ =
      scenario.loss.value > 0 ||
      std::ranges::any_of(scenario.timeline, [](const sim::TimelineItem& item) {
        using enum sim::FaultCategory;
        if (!item.is_fault)
          return item.Is(sim::ActionKind::kCommand) || item.Is(sim::ActionKind::kReplicate);
        return !IsFaultOf(item, kExit) && !IsFaultOf(item, kPause) &&
               !item.Is(sim::FaultKind::kPartition);
      });
}

sim::GroupFailover& FailoverLog::Current() {
  if (!std::exchange(is_open_, true)) report_.failovers.push_back({.primary = named_});
  return report_.failovers.back();
}

void FailoverLog::Conclude(Instant now) {
  Current().ended_at = now;
  is_open_ = false;
}

bool FailoverLog::WasJustDown(Instant now) const {
  if (report_.failovers.empty()) return false;
  const sim::GroupFailover& last = report_.failovers.back();
  return last.down_at && !last.promoted_at && now - last.ended_at < members_.spec().DetectionTime();
}

void FailoverLog::Update(Instant now) {
  TrackCalm(now);
  int primaries = 0;
  for (uint32_t node = 0; node < members_.server_count(); ++node) {
    const ServerState& server = members_.server(node);
    primaries += members_.IsLive(node) && server.is_ready && server.primary_ip.empty() &&
                         !server.refuses_writes
                     ? 1
                     : 0;
  }
  if (two_primaries_since_) report_.two_primaries += now - *two_primaries_since_;
  two_primaries_since_ = primaries > 1 ? std::optional(now) : std::nullopt;

  if (members_.named() != named_) {
    sim::GroupFailover& one = Current();
    one.successor = named_ = members_.named();
    one.promoted_at = now;
    Conclude(now);
  }
  const auto suspects = [this](uint32_t node) {
    return members_.sentinel(node).suspects &&
           members_.sentinel(node).primary_ip == members_.named_ip();
  };
  const bool is_down = !members_.IsLive(named_) || members_.info(named_).ip != members_.named_ip();
  if (is_down) Current().down_at = Current().down_at.value_or(now);
  if (is_down || std::ranges::any_of(members_.LiveSentinels(), suspects)) {
    Current().obstacle = FindObstacle(members_).text;
  } else if (is_open_ && !Current().requested_at && members_.HasPrimary()) {
    absl::StrAppend(&Current().obstacle, ", and it is back at ", DurationText(now - Instant{}));
    Conclude(now);
  }
}

void FailoverLog::OnRequest(Instant now) {
  disturbed_at_ = now;
  sim::GroupFailover& one = Current();
  one.requested_at = now;
  if (one.obstacle.empty()) one.obstacle = "the requested failover has not finished";
}

void FailoverLog::OnSentinelEvent(Instant now, uint32_t node, const SentinelEvent& event) {
  using enum SentinelEvent::Kind;
  if (event.kind == kNewEpoch) epochs_[node] = event.epoch;
  if (event.kind == kElected) {
    const auto [first, is_new] = leaders_.try_emplace(epochs_[node], node);
    const bool is_forced = std::ranges::any_of(
        report_.failovers, [](const auto& one) { return one.requested_at.has_value(); });
    const bool is_second = !is_new && first->second != node;
    const bool is_excused = is_second && (is_forced || has_blank_sentinel_);
    one_leader_.Count(now, node, is_excused ? "a forced failover or a blank Sentinel" : "");
    if (is_second && !is_excused)
      one_leader_.Report(now, node,
                         absl::StrCat("node ", first->second, " and node ", node,
                                      " are both elected in epoch ", first->first));
  }
  // One that is cut off may still be busy with a former primary.
  if (members_.sentinel(node).primary_ip != members_.named_ip()) return;
  if (event.kind == kSuspects) {
    if (WasJustDown(now)) is_open_ = true;
    Current().suspected_at = Current().suspected_at.value_or(now);
  }
  if (event.kind == kAgrees) Current().agreed_at = Current().agreed_at.value_or(now);
  if (event.kind == kTries) ++Current().attempts;
  if (event.kind != kElected) return;
  Current().elected_at = now;
  Current().leader = node;
}

void FailoverLog::TrackCalm(Instant now) {
  std::vector<uint32_t> live;
  for (uint32_t node = 0; node < members_.size(); ++node) {
    if (!members_.IsLive(node)) continue;
    for (const uint32_t other : live) {
      if (!members_.machines().Reachable(node, other)) disturbed_at_ = now;
    }
    live.push_back(node);
  }
  if (std::exchange(live_, live) != live) disturbed_at_ = now;
}

std::optional<std::string> FailoverLog::FindDissenter() const {
  const std::vector<uint32_t> sentinels = members_.LiveSentinels();
  for (const uint32_t node : live_) {
    const sim::NodeInfo& info = members_.info(node);
    const std::string& ip =
        info.is_sentinel ? members_.sentinel(node).primary_ip : members_.server(node).primary_ip;
    if (node == named_ || ip == members_.named_ip()) continue;
    const auto knows_it = [&](uint32_t one) {
      const SentinelState& state = members_.sentinel(one);
      return state.primary_ip == members_.named_ip() &&
             (info.is_sentinel || state.known_replicas.contains(info.ip));
    };
    // Sentinels hear of each other through the servers, so one that knows none of them is lost.
    const auto is_monitored = [&](uint32_t one) {
      return !members_.info(one).is_sentinel &&
             (members_.info(one).ip == ip ||
              members_.sentinel(node).known_replicas.contains(members_.info(one).ip));
    };
    if (members_.spec().control == Control::kEndpoint ||
        (std::ranges::any_of(sentinels, knows_it) &&
         (!info.is_sentinel || std::ranges::any_of(live_, is_monitored))))
      return absl::StrCat("node ", node, " does not follow the primary, node ", named_);
  }
  return std::nullopt;
}

void FailoverLog::JudgeSettling(Instant now, sim::HistoryVerdict* verdict) const {
  const Duration calm = now - disturbed_at_;
  if (has_other_faults_ || calm < sim::SettlingBound(members_.spec())) return;
  const Obstacle obstacle = members_.HasPrimary() ? Obstacle() : FindObstacle(members_);
  const std::optional<std::string> problem =
      members_.HasPrimary() ? FindDissenter() : "there is no primary: " + obstacle.text;
  verdict->Count(now, named_, obstacle.lasts ? "no failover is possible" : "");
  if (problem && !obstacle.lasts)
    verdict->Report(now, named_,
                    absl::StrCat(*problem, "; after ", DurationText(calm), " without a fault"));
}

void FailoverLog::Finish(Instant now, sim::ProgramReport* report) {
  Update(now);
  sim::GroupReport& group = report->group.emplace(report_);
  if (is_open_) group.failovers.back().ended_at = now;
  const ServerState& named = members_.server(named_);
  if (!members_.IsLive(named_) || is_open_) {
    group.cause = group.failovers.back().obstacle;
  } else if (!members_.HasPrimary()) {
    group.cause =
        absl::StrCat("clients are directed to node ", named_,
                     named.is_ready ? ", which is a replica" : ", which is still loading");
  } else if (named.refuses_writes) {
    group.cause = absl::StrCat("the primary, node ", named_, ", refuses writes");
  }
  report->one_leader = one_leader_;
  JudgeSettling(now, &report->group_settles);
}

}  // namespace gossamer::guest
