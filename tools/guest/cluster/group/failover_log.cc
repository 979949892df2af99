#include "tools/guest/cluster/group/failover_log.h"

#include <algorithm>
#include <ranges>
#include <string_view>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/scenario/schema/fault_table.h"
#include "sim/scenario/types/groups.h"
#include "sim/text/text_format.h"

namespace gossamer::guest {
namespace {

using Control = sim::GroupSpec::Control;

std::string DurationText(Duration length) { return sim::SecondsText(length) + " s"; }

}  // namespace

FailoverLog::FailoverLog(const sim::Scenario& scenario, const Members& members)
    : members_(members), named_ip_(members.named_ip()) {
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
  awaits_answer_ = false;
  obstacle_ = {};
  back_at_.reset();
}

bool FailoverLog::WasJustDown(Instant now) const {
  if (report_.failovers.empty()) return false;
  const sim::GroupFailover& last = report_.failovers.back();
  return last.down_at && !last.promoted_at && now - last.ended_at < members_.spec().DetectionTime();
}

void FailoverLog::CountPrimaries(Instant now) {
  const auto accepts_writes = [this](uint32_t node) {
    const ServerState& server = members_.server(node);
    return members_.IsLive(node) && server.is_ready && server.primary_ip.empty() &&
           !server.refuses_writes;
  };
  const auto primaries =
      std::ranges::count_if(std::views::iota(0U, members_.server_count()), accepts_writes);
  if (two_primaries_since_) report_.two_primaries += now - *two_primaries_since_;
  two_primaries_since_ = primaries > 1 ? std::optional(now) : std::nullopt;
}

void FailoverLog::FollowName(Instant now) {
  const uint32_t named = members_.named();
  // An address can also pass to another node, and a node can get another address.
  if (named != named_ && members_.named_ip() != named_ip_) {
    sim::GroupFailover& one = Current();
    one.successor = named;
    if (highest_epoch_ && members_.named_epoch() <= *highest_epoch_) {
      one.obstacle =
          absl::StrCat(members_.named_epoch() < *highest_epoch_
                           ? "the running Sentinels have missed a failover, and name node "
                           : "the Sentinels with the latest configuration name node ",
                       named, " again");
    } else {
      one.promoted_at = now;
      one.successor_had_synced = members_.server(named).has_synced;
    }
    Conclude(now);
  }
  named_ = named;
  named_ip_ = members_.named_ip();
  if (members_.spec().sentinels > 0)
    highest_epoch_ = std::max(highest_epoch_.value_or(0), members_.named_epoch());
}

void FailoverLog::NoteObstacle(Instant now) {
  // The Sentinels' messages and timers take up to a second in any failover.
  constexpr Duration kNoticeable = Seconds(2);
  using enum Obstacle::Kind;
  Obstacle obstacle = FindObstacle(members_);
  if (obstacle.text != obstacle_.text) obstacle_since_ = now;
  obstacle_ = std::move(obstacle);
  const bool is_noticeable = now - obstacle_since_ >= kNoticeable;
  sim::GroupFailover& one = Current();
  // When the primary returns, the Sentinels pass through other states one by one.
  if (is_noticeable || obstacle_.kind == kLasting || one.delays.empty())
    one.obstacle = obstacle_.text;
  const auto headline = [](std::string_view text) { return text.substr(0, text.find(':')); };
  if (is_noticeable && obstacle_.kind != kRoutine &&
      !std::ranges::contains(one.delays, headline(obstacle_.text), headline))
    one.delays.push_back(obstacle_.text);
}

void FailoverLog::Update(Instant now) {
  TrackCalm(now);
  CountPrimaries(now);
  FollowName(now);
  const auto any_sentinel = [this](bool SentinelState::* flag) {
    return std::ranges::any_of(members_.LiveSentinels(), [&](uint32_t node) {
      return members_.sentinel(node).*flag && members_.sentinel(node).primary_ip == named_ip_;
    });
  };
  const bool is_down = !members_.IsLive(named_) || members_.info(named_).ip != named_ip_;
  if (is_down) Current().down_at = Current().down_at.value_or(now);
  if (is_down || any_sentinel(&SentinelState::suspects) ||
      (is_open_ && members_.server(named_).is_ready && !members_.HasPrimary())) {
    back_at_.reset();
    return NoteObstacle(now);
  }
  if (!is_open_ || !members_.HasPrimary()) return;
  back_at_ = back_at_.value_or(now);
  if (awaits_answer_ || any_sentinel(&SentinelState::tries)) return;
  sim::GroupFailover& one = Current();
  if (one.down_at || one.suspected_at) {
    absl::StrAppend(&one.obstacle, ", and it is back at ", DurationText(*back_at_ - Instant{}));
  } else {
    one.obstacle = one.attempts == 0 ? "the Sentinel has refused the request"
                                     : "the Sentinel has given up the requested failover";
  }
  Conclude(now);
}

void FailoverLog::OnRequest(Instant now) {
  disturbed_at_ = now;
  awaits_answer_ = true;
  sim::GroupFailover& one = Current();
  one.requested_at = now;
  if (one.obstacle.empty()) one.obstacle = "the requested failover has not finished";
}

void FailoverLog::OnSentinelEvent(Instant now, uint32_t node, const SentinelEvent& event) {
  using enum SentinelEvent::Kind;
  if (event.kind == kElected) {
    const auto [first, is_new] = leaders_.try_emplace(members_.sentinel(node).current_epoch, node);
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
    if (members_.spec().control == Control::kEndpoint ||
        (std::ranges::any_of(sentinels, knows_it) &&
         (!info.is_sentinel || members_.KnowsLiveServer(node))))
      return absl::StrCat("node ", node, " does not follow the primary, node ", named_);
  }
  return std::nullopt;
}

void FailoverLog::JudgeSettling(Instant now, sim::InvariantVerdict* verdict) const {
  const Duration calm = now - disturbed_at_;
  if (has_other_faults_ || calm < sim::SettlingBound(members_.spec())) return;
  const Obstacle obstacle = members_.HasPrimary() ? Obstacle() : FindObstacle(members_);
  const std::optional<std::string> problem =
      members_.HasPrimary() ? FindDissenter() : "there is no primary: " + obstacle.text;
  const bool lasts = obstacle.kind == Obstacle::Kind::kLasting;
  verdict->Count(now, named_, lasts ? "no failover is possible" : "");
  if (problem && !lasts)
    verdict->Report(now, named_,
                    absl::StrCat(*problem, "; after ", DurationText(calm), " without a fault"));
}

void FailoverLog::Finish(Instant now, sim::ProgramReport* report) {
  Update(now);
  sim::GroupReport& group = report->group.emplace(report_);
  if (is_open_) group.failovers.back().ended_at = now;
  const ServerState& named = members_.server(named_);
  if (!members_.IsLive(named_) || (is_open_ && !back_at_)) {
    group.cause = group.failovers.back().obstacle;
  } else if (!members_.HasPrimary()) {
    group.cause =
        absl::StrCat("clients are directed to node ", named_,
                     named.is_ready ? ", which is a replica" : ", which is still loading");
  } else if (named.refuses_writes) {
    group.cause = absl::StrCat("the primary, node ", named_, ", refuses writes");
  }
  report->verdicts[sim::Invariant::kOneLeader] = one_leader_;
  JudgeSettling(now, &report->verdicts[sim::Invariant::kGroupSettles]);
}

}  // namespace gossamer::guest
