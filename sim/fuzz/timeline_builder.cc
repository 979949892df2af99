#include "sim/fuzz/timeline_builder.h"

#include <algorithm>
#include <numeric>
#include <string>
#include <utility>

#include "sim/fuzz/draw_cluster.h"
#include "sim/model/start/start.h"
#include "sim/scenario/types/added_nodes.h"
#include "sim/scenario/types/node_options.h"
#include "sim/scenario/types/triggers.h"

namespace gossamer::sim {
namespace {

// A restart of one node takes a shutdown, a failover before it and the return of the replica.
constexpr Duration kRollingStep = Seconds(4);
constexpr Duration kScalingTime = Seconds(30);

Duration WholeMillis(Duration time) { return Millis(std::max<int64_t>(time.ms(), 1)); }

// Returns how long a step takes if nothing disturbs it.
Duration UsualTime(const TimelineItem& step) {
  // A reconciliation that never ends is noticed only if the run outlasts its timeout.
  if (step.Is(ActionKind::kReconcile))
    return step.delay + (step.concurrent ? Seconds(3) : step.timeout);
  const bool slow = IsScaling(step) || step.Is(ActionKind::kRollingRestart);
  return step.delay + (slow ? Millis(1500) : Millis(300));
}

Duration EndInProcedure(const TimelineItem& item, const Scenario& s) {
  Duration end = item.latest() + UsualTime(item) + item.length.value_or(Duration{});
  for (const TimelineItem& earlier : s.timeline) {
    if (&earlier == &item) break;
    if (earlier.procedure != item.procedure) continue;
    end += earlier.concurrent ? earlier.length.value_or(Duration{}) / 2 : UsualTime(earlier);
  }
  return end;
}

}  // namespace

Duration EndOf(const TimelineItem& item, const Scenario& s) {
  if (!item.procedure.empty()) return EndInProcedure(item, s);
  Duration end = item.latest() + item.length.value_or(Duration{});
  if (item.mode != "atomic") end += MigrationTime(s, item.slots.size());
  if (IsScaling(item)) end += kScalingTime;
  if (!item.Is(ActionKind::kRollingRestart)) return end;
  const int64_t nodes = item.target.shards.empty() ? 1 : 1 + s.replicas_per_shard;
  return end + (item.pod.down + kRollingStep) * nodes;
}

Target NodeList(std::vector<int64_t> nodes) {
  std::ranges::sort(nodes);
  Target target;
  target.nodes = std::move(nodes);
  return target;
}

TimelineBuilder::TimelineBuilder(uint64_t seed, bool beyond, Scenario* scenario, bool for_programs)
    : rng_(seed, "fuzz-timeline"),
      s_(*scenario),
      profile_(ProfileOf(s_)),
      beyond_(beyond),
      for_programs_(for_programs),
      timeout_(OptionsOf(s_.config).node_timeout) {
  const auto add_node = [this](int64_t shard) {
    if (shard == std::ssize(members_)) members_.emplace_back();
    members_[static_cast<size_t>(shard)].push_back(nodes_++);
  };
  while (nodes_ < s_.node_count())
    add_node(nodes_ < s_.shards ? nodes_ : (nodes_ - s_.shards) / s_.replicas_per_shard);
  for (const AddedNode& added : AddedNodes(s_)) {
    if (s_.timeline[added.item].is_step()) add_node(added.shard);
  }
  using enum Gap;
  const bool has_keys = profile_ != Profile::kProtocol;
  if (!has_keys && Chance(1, 4)) gaps_ = {kRecovery};
  while (gaps_.empty()) {
    for (const Gap gap : {kTrips, kBrief, kDetection, kFailover, kAtLastEnd}) {
      if (Chance(1, 2)) gaps_.push_back(gap);
    }
    if (!has_keys && Chance(1, 4)) gaps_.push_back(kRecovery);
  }
  lengths_permille_ = {100, 500, 1000, 1500, 2000, 4000, 4000, 8000};
  // Faults that end before they are detected leave the roles as they are.
  if (Chance(1, has_keys ? 3 : 8)) lengths_permille_ = {100, 400, 600, 800};
  if (has_keys) {
    focus_ = ShardOfSlot(MixedSpec::SlotOfTag(rng_.Between(0, s_.workload->mixed->tags - 1)));
  } else if (Chance(1, 2)) {
    focus_ = rng_.Between(0, s_.shards - 1);
  }
}

// ---- When ----

void TimelineBuilder::MoveTo(Duration at) { now_ = WholeMillis(at); }

void TimelineBuilder::Advance() {
  switch (Pick(gaps_)) {
    case Gap::kTrips:
      return MoveTo(now_ + FewTrips());
    case Gap::kBrief:
      return MoveTo(now_ + UpTo(timeout_ / 3));
    case Gap::kDetection:
      return MoveTo(now_ + UpTo(timeout_ * 2));
    case Gap::kFailover:
      return MoveTo(now_ + UpTo(timeout_ * 5));
    case Gap::kAtLastEnd: {
      const Duration end = s_.timeline.empty() ? now_ : EndOf(s_.timeline.back(), s_);
      return MoveTo(std::max(now_, end + EitherWay(FewTrips())));
    }
    case Gap::kRecovery:
      for (const TimelineItem& item : s_.timeline) now_ = std::max(now_, EndOf(item, s_));
      return MoveTo(now_ + timeout_ * 5 + Seconds(8) + UpTo(timeout_));
  }
}

void TimelineBuilder::AdvanceBriefly() {
  MoveTo(now_ + (Chance(1, 3) ? FewTrips() : UpTo(timeout_ / Pick<int64_t>({1, 3}))));
}

Duration TimelineBuilder::FewTrips() {
  return WholeMillis(UpTo((LongestWay(s_) + s_.fsync + s_.replication.lag) * 6));
}

Duration TimelineBuilder::EitherWay(Duration time) {
  return Chance(1, 2) ? WholeMillis(time) : -WholeMillis(time);
}

Duration TimelineBuilder::Length() {
  if (Chance(1, 10)) return FewTrips();
  const int64_t permille = Pick(lengths_permille_);
  return WholeMillis(timeout_ * permille / 1000 * rng_.Between(800, 1200) / 1000);
}

void TimelineBuilder::MaybeTrigger(TimelineItem* item) {
  if (leisurely() || IsScaling(*item) || !Chance(1, 3)) return;
  std::vector<std::string_view> words = {"pfail-set",        "fail-set",
                                         "election-started", "vote-granted",
                                         "vote-granted",     "promoted",
                                         "became-replica",   "config-epoch-changed",
                                         "slots-changed",    kSaveActivity,
                                         "election-won",     "state-changed",
                                         "replica-migrated", "manual-failover-started",
                                         "fail-cleared"};
  if (profile_ != Profile::kProtocol && Chance(1, 2)) {
    words = {"snapshot", "aof-rewrite", "full-sync", "transfer", "in-sync", "data-check-started"};
    if (profile_ == Profile::kSync) words = {"full-sync", "in-sync", "term-won", "copy-dropped"};
  }
  item->when = Pick(words);
  // The cause is often the item before, which may be less than a round trip old.
  item->at = WholeMillis(item->at - timeout_ / 2);
  item->spread = timeout_ * 3;
  if (Chance(2, 3)) item->delay = FewTrips();
  const bool one_node = item->between.empty() && item->target.nodes.size() == 1;
  if (!one_node || Chance(1, 3)) return;
  item->target = {};
  item->target.triggered = true;
}

// ---- Whom ----

int64_t TimelineBuilder::AnyMember(int64_t shard, int64_t first) {
  const std::vector<int64_t> members = Members(shard);
  return members[static_cast<size_t>(rng_.Between(first, std::ssize(members) - 1))];
}

int64_t TimelineBuilder::ShardOf(int64_t node) const {
  const auto has_it = [node](const auto& members) { return std::ranges::count(members, node) > 0; };
  return std::ranges::find_if(members_, has_it) - members_.begin();
}

void TimelineBuilder::ChooseVictim() { victim_ = Node().nodes.front(); }

int64_t TimelineBuilder::Shard() {
  if (HitsVictim()) return ShardOf(victim_);
  return focus_ >= 0 && Chance(2, 3) ? focus_ : rng_.Between(0, std::ssize(members_) - 1);
}

Target TimelineBuilder::Node() {
  if (HitsVictim()) return NodeList({victim_});
  if (last_node_ < 0 || Chance(3, 4)) {
    const int64_t shard = Shard();
    last_node_ = Chance(1, 5) ? Members(shard).front() : AnyMember(shard, 0);
  }
  return NodeList({last_node_});
}

int64_t TimelineBuilder::DamagedShard() {
  if (HitsVictim()) return ShardOf(victim_);
  std::vector<int64_t> shards;
  for (const TimelineItem& item : s_.timeline) {
    const bool in_force = item.at <= now_ && (!item.length || EndOf(item, s_) > now_);
    // Clocks drift in the whole run.
    if (!item.is_fault || !in_force || item.mode == "monotonic") continue;
    shards.insert(shards.end(), item.target.shards.begin(), item.target.shards.end());
    for (const int64_t node : item.target.nodes) shards.push_back(ShardOf(node));
  }
  return shards.empty() ? rng_.Between(0, s_.shards - 1) : Pick(shards);
}

Target TimelineBuilder::OneOfRole(Target::Role role, int64_t shard) {
  Target target;
  target.role = role;
  target.shards = {shard};
  target.count = 1;
  return target;
}

Target TimelineBuilder::Nodes() {
  if (HitsVictim()) return NodeList({victim_});
  using Role = Target::Role;
  Target target;
  switch (rng_.Weighted(std::vector<uint32_t>{50, 18, 6, 8, 6, 4, 4, 4})) {
    case 0:
      return Node();
    case 1:
      return OneOfRole(Role::kPrimary, Shard());
    case 2:
      target.count = rng_.Between(1, std::max<int64_t>(s_.node_count() / 2, 1));
      break;
    case 3:
      target.role = Role::kPrimary;
      target.count = Chance(3, 4) ? std::max<int64_t>((s_.shards - 1) / 2, 1) : s_.shards / 2 + 1;
      break;
    case 4:
      if (!s_.hosts.empty()) {
        // The first hosts have nodes in every cluster.
        target.hosts = {s_.hosts[rng_.Below(2)].name};
      } else if (!s_.zones.empty()) {
        target.zones = {Pick(s_.zones)};
      } else {
        return Node();
      }
      break;
    case 5:
      target.shards = {Shard()};
      break;
    case 6:
      target.shards = {Shard()};
      if (s_.replicas_per_shard > 0) target.role = Role::kReplica;
      break;
    default:
      target.role = Role::kPrimary;
  }
  return target;
}

std::vector<Target> TimelineBuilder::Sides() {
  if (s_.zones.size() > 1 && Chance(1, 5)) {
    std::vector<Target> sides(2);
    sides[0].zones = {s_.zones.front()};
    sides[1].zones.assign(s_.zones.begin() + 1, s_.zones.end());
    return sides;
  }
  std::vector<int64_t> nodes(static_cast<size_t>(nodes_));
  std::iota(nodes.begin(), nodes.end(), 0);
  rng_.Shuffle(&nodes);
  if (HitsVictim()) {
    if (s_.replicas_per_shard > 0 && Chance(1, 2)) nodes = Members(ShardOf(victim_));
    std::erase(nodes, victim_);
    nodes.resize(static_cast<size_t>(Chance(1, 2) ? 1 : rng_.Between(1, std::ssize(nodes))));
    return {NodeList({victim_}), NodeList(nodes)};
  }
  if (s_.replicas_per_shard > 0 && Chance(2, 3)) {
    // A primary and its replica are on different sides.
    const int64_t shard = Shard();
    const int64_t replica = AnyMember(shard, 1);
    const int64_t primary = Members(shard).front();
    const bool primary_first = Chance(2, 3);
    std::iter_swap(nodes.begin(), std::ranges::find(nodes, primary_first ? primary : replica));
    std::iter_swap(nodes.end() - 1, std::ranges::find(nodes, primary_first ? replica : primary));
  }
  const int64_t size = std::ssize(nodes);
  if (Chance(1, 4)) return {NodeList({nodes.front()}), NodeList({nodes.back()})};
  if (s_.shards > 2 && Chance(1, 4)) {
    // One node loses sight of some of the first voters.
    const Target node = Node();
    std::erase_if(nodes, [&](int64_t one) { return one >= s_.shards || one == node.nodes[0]; });
    nodes.resize(static_cast<size_t>(rng_.Between(1, s_.shards - 1)));
    return {node, NodeList(nodes)};
  }
  const int64_t first = rng_.Between(1, size / 2);
  const int64_t second = Chance(2, 3) ? size - first : rng_.Between(1, size - first);
  return {NodeList({nodes.begin(), nodes.begin() + first}),
          NodeList({nodes.end() - second, nodes.end()})};
}

int64_t& TimelineBuilder::ShardOfSlot(int64_t slot) {
  int64_t shard = 0;
  while (SlotsOfShard(shard, s_.shards).last < slot) ++shard;
  return slot_shards_.try_emplace(slot, shard).first->second;
}

// ---- Items ----

TimelineItem& TimelineBuilder::AddFault(FaultKind kind, Target target) {
  TimelineItem& item = s_.timeline.emplace_back();
  item.at = now_;
  item.fault = kind;
  item.target = std::move(target);
  item.length = Length();
  return item;
}

TimelineItem& TimelineBuilder::AddAction(ActionKind kind, Target target) {
  TimelineItem& item = s_.timeline.emplace_back();
  item.at = now_;
  item.is_fault = false;
  item.action = kind;
  item.target = std::move(target);
  return item;
}

}  // namespace gossamer::sim
