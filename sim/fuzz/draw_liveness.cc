#include "sim/fuzz/draw_liveness.h"

#include <algorithm>
#include <utility>

#include "sim/fuzz/draw_cluster.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::sim {
namespace {

Duration SlackOf(const Scenario& s) {
  Duration slack = Seconds(1) + LongestWay(s) * 20 + s.fsync * 10;
  if (s.loss.value > 0) slack = slack + Seconds(5);  // TCP waits longer each time
  if (s.cpu.scale_percent > 100) slack = slack + Seconds(2);
  return slack;
}

// Of three voters' votes somebody gets two, and then most releases have the loser begin anew.
bool LoserRestarts(const Scenario& s) {
  return s.replicas_per_shard > 0 && s.shards == 3 && s.overrides.empty() &&
         FindRules(s.rules).value_or(Rules{}).restart_on_newer_claim;
}

}  // namespace

bool HasLivenessTest(const Scenario& scenario) {
  return std::any_of(scenario.expect.begin(), scenario.expect.end(), [](const Expectation& e) {
    return e.kind == ExpectKind::kEvent || e.kind == ExpectKind::kMetric || e.within.has_value();
  });
}

LivenessDraw::LivenessDraw(uint64_t seed, const FuzzWishes& wishes, Scenario* scenario)
    : rng_(seed, "fuzz-duty"),
      safety_rng_(seed, "fuzz-duty-safety"),
      wishes_(wishes),
      s_(*scenario),
      options_(OptionsOf(scenario->config)),
      timeout_(options_.node_timeout),
      slack_(SlackOf(*scenario)),
      releases_(FollowsRelease(*scenario)) {
  delay_ = options_.election_delay;
  if (delay_.us == 0) delay_ = releases_ ? Millis(500) : std::min(timeout_ / 30, Millis(500));
}

Duration LivenessDraw::ElectionTime(int64_t rivals) const {
  // A request can meet others, and is repeated soon. The releases repeat it after 4 T.
  const Duration rounds = delay_ * (2 * (rivals + 5));
  return rounds + slack_ + (releases_ ? timeout_ * 8 : Duration{});
}

std::vector<LivenessDraw::Test> LivenessDraw::Tests() const {
  const int64_t replicas = s_.replicas_per_shard;
  const bool ours = replicas > 0 && !releases_;
  const bool quick = slack_ < Millis(1500);
  const bool patient = timeout_ >= Seconds(5);
  // An order has to be done within its timeout.
  const bool orders = replicas > 0 && options_.manual_failover_timeout >= slack_ * 2;
  // Nodes that meet make the events that some liveness tests count.
  const bool formed = ours && s_.start != StartKind::kMeet;
  // An election is over before the next in rank may begin.
  const bool prompt = slack_ - Seconds(1) + Millis(100) < delay_;
  const bool upgrading =
      replicas > 0 && releases_ && s_.rules == "gossamer" && s_.start == StartKind::kFormed;
  return {
      {&LivenessDraw::LosePrimaries, 16, replicas > 0},
      {&LivenessDraw::LoseMany, 8, replicas > 0},
      {&LivenessDraw::LoseOnTime, 32,
       ours && quick && replicas == 1 && s_.start == StartKind::kFormed},
      {&LivenessDraw::LoseSeenByFew, 8, replicas > 0},
      {&LivenessDraw::LoseCandidatesTrust, 8, ours},
      {&LivenessDraw::LoseBehindStuckLink, 8, ours && quick},
      {&LivenessDraw::LoseNewOwner, 8, ours && quick && patient},
      {&LivenessDraw::LoseReplicas, 16, replicas > 0},
      {&LivenessDraw::LoseOrphan, 16, ours && quick && replicas > 1},
      {&LivenessDraw::SplitAfterVote, 8, ours && s_.shards == 3},
      {&LivenessDraw::SplitOldVoters, 64, upgrading && replicas > 1 && s_.shards == 3},
      {&LivenessDraw::ElectOne, 64, ours && replicas > 1 && prompt},
      {&LivenessDraw::Return, 8, replicas > 0},
      {&LivenessDraw::Suspect, 8, true},
      {&LivenessDraw::SuspectLongApart, 4, !releases_},
      {&LivenessDraw::SuspectByFormerVoter, 8, ours},
      {&LivenessDraw::Stall, 4, ours && patient && quick},
      {&LivenessDraw::Doze, 16, replicas == 0 && !releases_},
      {&LivenessDraw::Oversleep, 8, ours},
      {&LivenessDraw::IsolatePrimaries, 8, ours},
      {&LivenessDraw::DeliverLate, 8, ours},
      {&LivenessDraw::OrderFirst, 8, ours && quick && s_.node_count() <= 9},
      {&LivenessDraw::OrderFailovers, patient ? 16u : 8u, orders},
      {&LivenessDraw::OrderAgain, 8, ours && patient},
      {&LivenessDraw::OrderWithLateNews, 8, orders},
      {&LivenessDraw::OrderWithoutLinks, 4, ours && orders},
      {&LivenessDraw::OrderTwo, 24, patient && quick && (ours || LoserRestarts(s_))},
      {&LivenessDraw::OrderOntoFullDisk, 32, upgrading && quick},
      {&LivenessDraw::TakeOverAndCrash, 4, ours},
      {&LivenessDraw::MoveSlots, 8, true},
      {&LivenessDraw::MoveTwice, 8, !releases_ && s_.shards >= 4},
      {&LivenessDraw::MoveFromWrongNode, 4, !releases_},
      {&LivenessDraw::MoveToTheDying, 8, ours},
      {&LivenessDraw::MoveAndLosePower, 6, !releases_},
      {&LivenessDraw::EmptyShard, 6, formed && quick},
      {&LivenessDraw::MeetSlowly, 24, ours && quick},
      {&LivenessDraw::MeetAndRestart, 8, patient && quick},
      {&LivenessDraw::KeepStrangerOut, 4, formed},
      {&LivenessDraw::ForgetTheLiving, 8, formed && quick},
      {&LivenessDraw::JoinWithoutSlots, 8, formed && quick},
      {&LivenessDraw::ReturnToNewcomer, 8, formed && quick && replicas == 1},
      {&LivenessDraw::ReassignReplica, 48, formed},
  };
}

void LivenessDraw::Draw(Duration at) {
  const std::vector<Test> tests = Tests();
  std::vector<uint32_t> weights;
  weights.reserve(tests.size());
  for (const Test& test : tests) weights.push_back(test.fits ? test.weight : 0);
  (this->*tests[rng_.Weighted(weights)].draw)(at);
  for (TimelineItem& item : s_.timeline) {
    if (item.length) item.length = Millis(item.length->ms());
  }
}

// ---- Parts ----

TimelineItem& LivenessDraw::Add(Duration at, FaultKind fault) {
  TimelineItem item;
  item.at = Millis(at.us / 1000);
  item.fault = fault;
  s_.timeline.push_back(std::move(item));
  return s_.timeline.back();
}

TimelineItem& LivenessDraw::Add(Duration at, ActionKind action) {
  TimelineItem& item = Add(at, FaultKind::kKill);
  item.is_fault = false;
  item.action = action;
  return item;
}

TimelineItem& LivenessDraw::Hit(Duration at, FaultKind fault, int64_t node,
                                std::optional<Duration> length) {
  TimelineItem& item = Add(at, fault);
  item.target = Nodes({node});
  item.length = length;
  return item;
}

void LivenessDraw::Cut(Duration at, Duration length, Target one, Target other) {
  TimelineItem& item = Add(at, FaultKind::kPartition);
  item.length = length;
  item.between = {std::move(one), std::move(other)};
}

TimelineItem& LivenessDraw::Tell(Duration at, ActionKind action, int64_t node,
                                 std::optional<int64_t> to) {
  TimelineItem& item = Add(at, action);
  item.target = Nodes({node});
  if (to) item.to = Nodes({*to});
  return item;
}

void LivenessDraw::Grow(int64_t shards, int64_t replicas) {
  if (!s_.overrides.empty()) return;
  const auto raise = [](int64_t* value, int64_t wanted, int64_t most) {
    *value = std::max(*value, std::min(wanted, most));
  };
  raise(&s_.replicas_per_shard, replicas, wishes_.max_nodes / s_.shards - 1);
  raise(&s_.shards, shards, wishes_.max_nodes / (1 + s_.replicas_per_shard));
}

void LivenessDraw::SetLatency(LatencySpec latency) {
  s_.latency = std::move(latency);
  s_.between_zones.reset();
  slack_ = SlackOf(s_);
}

void LivenessDraw::SetFsync(Duration fsync) {
  s_.fsync = fsync;
  s_.cpu = {};
  slack_ = SlackOf(s_);
}

void LivenessDraw::UpgradeReplicas() {
  s_.overrides.assign(1, {});
  s_.overrides[0].target.role = Target::Role::kPrimary;
  s_.overrides[0].rules = "valkey-8.0";
}

void LivenessDraw::DropLiveness() {
  std::erase_if(s_.expect, [](const Expectation& e) {
    return e.kind == ExpectKind::kState || e.name == "convergence";
  });
}

void LivenessDraw::ExpectState(const char* state, Duration after, Duration within) {
  Expectation e;
  e.name = state;
  e.after = Millis(after.us / 1000);
  e.within = Millis(within.us / 1000);
  s_.expect.push_back(std::move(e));
}

void LivenessDraw::ExpectCount(const char* event, int64_t min, std::optional<int64_t> max) {
  Expectation e;
  e.kind = ExpectKind::kEvent;
  e.name = event;
  e.min = min;
  e.max = max;
  s_.expect.push_back(std::move(e));
}

void LivenessDraw::ExpectNever(const char* event) {
  Expectation e;
  e.kind = ExpectKind::kEvent;
  e.name = event;
  e.never = true;
  s_.expect.push_back(std::move(e));
}

void LivenessDraw::ExpectFailWithin(Duration limit) {
  Expectation e;
  e.kind = ExpectKind::kMetric;
  e.name = "fail-known.max";
  e.max = limit.us;
  s_.expect.push_back(std::move(e));
}

std::vector<int64_t> LivenessDraw::ShuffledShards() {
  std::vector<int64_t> shards;
  for (int64_t i = 0; i < s_.shards; ++i) shards.push_back(i);
  rng_.Shuffle(&shards);
  return shards;
}

Target LivenessDraw::Nodes(std::vector<int64_t> nodes) {
  Target target;
  target.nodes = std::move(nodes);
  std::sort(target.nodes.begin(), target.nodes.end());
  return target;
}

Target LivenessDraw::AlmostQuorum(const std::vector<int64_t>& shards) const {
  return Nodes({shards.begin() + 1, shards.begin() + 1 + s_.shards / 2});
}

Target LivenessDraw::ReplicasOf(int64_t shard) const {
  Target target;
  for (int64_t i = 0; i < s_.replicas_per_shard; ++i) target.nodes.push_back(ReplicaOf(shard, i));
  return target;
}

Target LivenessDraw::AllBut(int64_t node) const {
  Target target;
  for (int64_t i = 0; i < s_.node_count(); ++i) {
    if (i != node) target.nodes.push_back(i);
  }
  return target;
}

}  // namespace gossamer::sim
