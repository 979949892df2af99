#include "sim/fuzz/shrink.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <numeric>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "sim/fuzz/draw_scenario.h"
#include "sim/fuzz/draw_timeline.h"
#include "sim/fuzz/timeline_builder.h"
#include "sim/model/start/start.h"
#include "sim/scenario/expect/durable_promise.h"
#include "sim/scenario/expect/expectations.h"
#include "sim/scenario/load/keys.h"
#include "sim/scenario/load/loader.h"
#include "sim/scenario/schema/describe.h"
#include "sim/scenario/schema/fault_table.h"
#include "sim/scenario/schema/schema_table.h"
#include "sim/scenario/types/added_nodes.h"
#include "sim/scenario/types/triggers.h"

namespace gossamer::sim {
namespace {

constexpr int64_t kFewestShards = 3;
constexpr int64_t kMaxPairs = 16;

// Moves a scenario's nodes into a cluster of another size.
class Resizer {
 public:
  Resizer(const Scenario& from, int64_t shards, int64_t replicas)
      : old_shards_(from.shards),
        old_replicas_(from.replicas_per_shard),
        shards_(shards),
        replicas_(replicas) {}

  // Returns whether something of the target is left.
  bool Move(Target* target) const {
    const bool had_nodes = !target->nodes.empty();
    std::set<int64_t> nodes;
    for (const int64_t node : target->nodes) {
      if (const auto moved = Moved(node)) nodes.insert(*moved);
    }
    target->nodes.assign(nodes.begin(), nodes.end());
    std::set<int64_t> shards;
    for (const int64_t shard : target->shards) shards.insert(shard % shards_);
    target->shards.assign(shards.begin(), shards.end());
    // A count keeps its share, so that a minority stays one.
    if (target->count) {
      target->count =
          std::clamp<int64_t>(*target->count * shards_ / old_shards_, 1, shards_ * (1 + replicas_));
    }
    return (!had_nodes || !nodes.empty()) &&
           (replicas_ > 0 || target->role != Target::Role::kReplica);
  }

  bool Move(TimelineItem* item) const {
    for (Target& side : item->between) {
      if (!Move(&side)) return false;
    }
    if (item->between.empty() && !Move(&item->target)) return false;
    if (item->to && !Move(&*item->to)) return false;
    if (item->to_shard) *item->to_shard %= shards_;
    if (!item->slots.empty()) MoveSlots(item);
    return true;
  }

 private:
  // Returns a node of the smaller cluster with the same role. A shard that is no more is folded
  // onto one that is left, so that what happened to it still happens.
  std::optional<int64_t> Moved(int64_t node) const {
    if (node < old_shards_) return node % shards_;
    if (replicas_ == 0) return std::nullopt;
    const int64_t shard = (node - old_shards_) / old_replicas_;
    const int64_t replica = (node - old_shards_) % old_replicas_;
    return shards_ + shard % shards_ * replicas_ + std::min(replica, replicas_ - 1);
  }

  // Slots belong to other shards now: as many as before are taken from the new owner's first.
  void MoveSlots(TimelineItem* item) const {
    if (item->target.shards.size() != 1 || shards_ == old_shards_) return;
    const SlotRange range = SlotsOfShard(item->target.shards.front(), shards_);
    const size_t count = std::min<size_t>(item->slots.size(), range.last - range.first + 1u);
    item->slots.resize(count);
    std::iota(item->slots.begin(), item->slots.end(), int64_t{range.first});
  }

  int64_t old_shards_;
  int64_t old_replicas_;
  int64_t shards_;
  int64_t replicas_;
};

// Says whether a smaller cluster has the same liveness test: nothing names a node or demands a
// number.
bool HoldsAtAnySize(const Scenario& s) {
  const auto names_nodes = [](const TimelineItem& item) {
    return !item.target.nodes.empty() || !item.target.shards.empty() || !item.between.empty();
  };
  const auto has_least = [](const Expectation& e) { return e.min.has_value(); };
  return s.layout == nullptr && std::none_of(s.timeline.begin(), s.timeline.end(), names_nodes) &&
         std::none_of(s.expect.begin(), s.expect.end(), has_least);
}

bool NeedsWorkload(const TimelineItem& item) {
  const ActivityInfo* const activity = FindActivity(item.when);
  if (item.is_step() || (activity != nullptr && activity->event)) return true;
  return item.is_fault ? FaultInfoOf(item.fault).engines.model == ModelSupport::kWithWorkload ||
                             item.mode == "monotonic"
                       : item.Is(ActionKind::kCommand) || item.Is(ActionKind::kReconcile) ||
                             (item.mode == "atomic" && !IsScaling(item));
}

// Says whether an item names a node or a shard that no item before it adds.
bool NamesMissingNodes(const Scenario& s) {
  int64_t nodes = s.node_count();
  int64_t shards = s.shards;
  const auto misses = [&](const Target& target) {
    return (!target.nodes.empty() && target.nodes.back() >= nodes) ||
           (!target.shards.empty() && target.shards.back() >= shards) || target.count > nodes;
  };
  for (const TimelineItem& item : s.timeline) {
    if (misses(item.target) || (item.to && misses(*item.to)) || item.to_shard >= shards ||
        std::ranges::any_of(item.between, misses)) {
      return true;
    }
    if (!item.Is(ActionKind::kAddNode)) continue;
    nodes += 1 + item.replicas;
    if (!item.to_shard) ++shards;
  }
  return false;
}

// Without one of its steps, or with other nodes, a procedure may lose data by the operator's fault.
// So it can only end earlier.
bool ChangesSteps(const Scenario& before, const Scenario& after) {
  const auto steps_of = [](std::vector<TimelineItem> items) {
    std::erase_if(items, [](const TimelineItem& item) { return !item.is_step(); });
    return items;
  };
  const std::vector<TimelineItem> left = steps_of(after.timeline);
  std::vector<TimelineItem> all = steps_of(before.timeline);
  all.resize(left.size());
  return left != all || (!left.empty() && after.node_count() != before.node_count());
}

class Shrinker {
 public:
  explicit Shrinker(const Scenario& scenario) : s_(scenario) {}

  std::vector<Scenario> All(bool controlled) {
    if (HasLivenessTest(s_) && !controlled) {
      // Whatever is left out of a liveness test's timeline, or moved, is no mistake of the cluster.
      if (HoldsAtAnySize(s_)) FewerShards();
      PlainerWorld();
      return std::move(out_);
    }
    FewerNodes();
    FewerItems();
    FewerSettings();
    FewerCommands();
    PlainerWorld();
    PlainerItems();
    RounderTimes();
    FewerMessages();
    return std::move(out_);
  }

 private:
  // Adds what `change` makes of the scenario, unless it says that nothing changed.
  void Add(const std::function<bool(Scenario*)>& change) {
    Scenario next = s_;
    if (!change(&next)) return;
    std::stable_sort(next.timeline.begin(), next.timeline.end(),
                     [](const TimelineItem& a, const TimelineItem& b) { return a.at < b.at; });
    out_.push_back(std::move(next));
  }
  void AddItemChange(size_t index, const std::function<bool(TimelineItem*)>& change) {
    Add([&](Scenario* s) {
      TimelineItem& item = s->timeline[index];
      if (!change(&item)) return false;
      item.text = Describe(item);
      return true;
    });
  }
  void AddSize(int64_t shards, int64_t replicas) {
    // The numbers and the quorum of Sentinels depend on the size.
    if (s_.group) return;
    // Without replicas a primary that stays away is no fault of anybody.
    const bool loses = std::any_of(s_.timeline.begin(), s_.timeline.end(), IsForGood);
    const int64_t fewest_replicas = loses && s_.replicas_per_shard > 0 ? 1 : 0;
    if (shards < std::min(kFewestShards, s_.shards) || replicas < fewest_replicas) return;
    if (shards == s_.shards && replicas == s_.replicas_per_shard) return;
    if (auto smaller = WithSize(s_, shards, replicas)) out_.push_back(std::move(*smaller));
  }

  void FewerNodes() {
    if (s_.layout != nullptr) {
      Add([](Scenario* s) {
        s->layout.reset();
        s->nodes_conf_file.clear();
        s->start = StartKind::kFormed;
        s->overrides.clear();
        for (HostSpec& host : s->hosts) host.nodes.clear();
        return true;
      });
      return;
    }
    FewerShards();
    AddSize(s_.shards, std::min<int64_t>(s_.replicas_per_shard, 1));
    AddSize(s_.shards, s_.replicas_per_shard - 1);
  }

  // Small clusters come first, as they are run soonest. The others close in on the present size.
  void FewerShards() {
    std::set<int64_t> sizes;
    for (int64_t shards = kFewestShards; shards < s_.shards; shards = 2 * shards - 1) {
      sizes.insert(shards);
    }
    for (int64_t less = s_.shards / 4; less > 1; less /= 2) sizes.insert(s_.shards - less);
    sizes.insert(s_.shards - 1);
    for (const int64_t shards : sizes) AddSize(shards, s_.replicas_per_shard);
  }

  void FewerItems() {
    const size_t size = s_.timeline.size();
    for (size_t part = (size + 1) / 2; part >= 1; part /= 2) {
      for (size_t begin = 0; begin < size; begin += part) {
        const size_t end = std::min(begin + part, size);
        if (end - begin == size) continue;
        Add([&](Scenario* s) {
          s->timeline.erase(s->timeline.begin() + static_cast<std::ptrdiff_t>(begin),
                            s->timeline.begin() + static_cast<std::ptrdiff_t>(end));
          return true;
        });
      }
      if (part == 1) break;
    }
  }

  // A run of a binary can have dozens of settings, so they are first removed by halves.
  void FewerSettings() {
    std::vector<std::string> names;
    for (const auto& [name, value] : s_.workload ? s_.workload->server : s_.config) {
      if (!IsEssential(name)) names.push_back(name);
    }
    constexpr size_t kFew = 3;
    for (size_t part = names.size(); part >= kFew && names.size() > kFew; part = (part + 1) / 2) {
      for (size_t begin = 0; begin < names.size(); begin += part) {
        Add([&](Scenario* s) {
          for (size_t i = begin; i < std::min(begin + part, names.size()); ++i)
            (s->workload ? s->workload->server : s->config).erase(names[i]);
          return true;
        });
      }
    }
  }

  // Without these a sound cluster loses writes or answers stale reads, or a run takes much longer.
  bool IsEssential(const std::string& setting) const {
    constexpr std::string_view kNames[] = {
        "sync-replication", "requirepass", "primaryauth",
        "primaryuser",      "user",        "cluster-node-timeout"};
    const bool skews_clocks = std::ranges::count(s_.timeline, "monotonic", &TimelineItem::mode) > 0;
    return std::ranges::count(kNames, setting) > 0 || (setting == "sync-reads" && skews_clocks);
  }

  void AddWorkloadChange(const std::function<bool(WorkloadSpec*)>& change) {
    Add([&](Scenario* s) { return change(&*s->workload); });
  }

  // Reduces what the clients send, and takes back the settings of the data plane.
  void FewerCommands() {
    if (!s_.workload) return;
    static const WorkloadSpec kUsual;
    for (const auto field : {&WorkloadSpec::socket_buffer_bytes, &WorkloadSpec::value_bytes,
                             &WorkloadSpec::wait_replicas, &WorkloadSpec::min_replicas_to_write}) {
      AddWorkloadChange([field](WorkloadSpec* w) {
        return std::exchange(w->*field, kUsual.*field) != kUsual.*field;
      });
    }
    for (const auto& directive : s_.workload->server) {
      if (IsEssential(directive.first)) continue;
      AddWorkloadChange([&](WorkloadSpec* w) { return w->server.erase(directive.first) > 0; });
    }
    AddWorkloadChange([](WorkloadSpec* w) {
      return std::exchange(w->persistence, kUsual.persistence) != kUsual.persistence;
    });
    for (const auto field : {&WorkloadSpec::clients, &WorkloadSpec::rate, &WorkloadSpec::keys}) {
      AddWorkloadChange(
          [field](WorkloadSpec* w) { return w->*field > 1 && std::exchange(w->*field, 1) > 1; });
    }
    AddWorkloadChange([](WorkloadSpec* w) {
      w->server.erase("user");
      w->server.erase("primaryauth");
      return w->server.erase("primaryuser") > 0;
    });
    if (!s_.workload->mixed) return;
    static const MixedSpec kPlain;
    for (const auto field :
         {&MixedSpec::databases, &MixedSpec::subscribers, &MixedSpec::consumers}) {
      AddWorkloadChange([field](WorkloadSpec* w) {
        return std::exchange((*w->mixed).*field, kPlain.*field) != kPlain.*field;
      });
    }
    AddWorkloadChange([](WorkloadSpec* w) { return std::exchange(w->mixed->functions, false); });
    FewerFamilies();
    for (const auto field : {&MixedSpec::tags, &MixedSpec::clients, &MixedSpec::rate}) {
      AddWorkloadChange([field](WorkloadSpec* w) { return ((*w->mixed).*field /= 2) > 0; });
    }
  }

  // Leaves out families of commands: all but one, and then one at a time.
  void FewerFamilies() {
    std::vector<std::string> families = s_.workload->mixed->commands;
    if (families.empty()) {
      const auto all = SchemaSection(Section::kMixed).Find("commands")->words();
      families.assign(all.begin(), all.end());
    }
    for (const bool alone : {true, false}) {
      if (families.size() < (alone ? 2U : 3U)) return;
      for (const std::string& family : families) {
        AddWorkloadChange([&](WorkloadSpec* w) {
          w->mixed->commands = families;
          return std::erase_if(w->mixed->commands, [&](const std::string& one) {
                   return (one == family) != alone;
                 }) > 0;
        });
      }
    }
  }

  template <class Field>
  void Reset(Field Scenario::* field) {
    static const Scenario kUsual;
    Add([&](Scenario* s) {
      s->*field = kUsual.*field;
      return true;
    });
  }

  void PlainerWorld() {
    Add([](Scenario* s) {
      const Duration before = s->duration;
      SetDuration(s);
      return s->duration < before;
    });
    const Scenario usual;
    if (s_.cpu.preset != usual.cpu.preset) Reset(&Scenario::cpu);
    if (s_.replication.write_bytes_per_s > 0) Reset(&Scenario::replication);
    if (s_.dns_delay.us > 0) {
      Reset(&Scenario::dns_delay);
    } else if (s_.workload && !s_.app && !s_.group &&
               std::ranges::none_of(s_.timeline, NeedsWorkload)) {
      Reset(&Scenario::workload);
    }
    if (s_.data && std::ranges::none_of(s_.timeline, NeedsWorkload)) Reset(&Scenario::data);
    if (s_.app) Add([](Scenario* s) { return std::exchange(s->app->copies, 1) > 1; });
    if (s_.refuses_vanished) Reset(&Scenario::refuses_vanished);
    if (s_.unreachable_vanished) Reset(&Scenario::unreachable_vanished);
    if (s_.fsync != usual.fsync) Reset(&Scenario::fsync);
    if (s_.thread_delay.us > 0) Reset(&Scenario::thread_delay);
    if (s_.loss.value > 0) Reset(&Scenario::loss);
    if (s_.between_zones) Reset(&Scenario::between_zones);
    if (s_.start == StartKind::kCold || s_.start == StartKind::kMeet) Reset(&Scenario::start);
    if (s_.bandwidth_bytes_per_s > 0) Reset(&Scenario::bandwidth_bytes_per_s);
    Add([](Scenario* s) {
      const LatencySpec steady{{{500'000, Micros(300)}}};
      return std::exchange(s->latency, steady).quantiles != steady.quantiles;
    });
    if (!s_.zones.empty() && !Uses(&Target::zones)) Reset(&Scenario::zones);
    if (!s_.hosts.empty() && !Uses(&Target::hosts)) Reset(&Scenario::hosts);
    for (size_t i = 0; i < s_.overrides.size(); ++i) {
      Add([i](Scenario* s) {
        s->overrides.erase(s->overrides.begin() + static_cast<std::ptrdiff_t>(i));
        return true;
      });
    }
    for (const auto& entry : s_.config) {
      if (IsEssential(entry.first)) continue;
      Add([name = entry.first](Scenario* s) { return !s->group && s->config.erase(name) > 0; });
    }
  }
  // Says whether a target has this condition.
  bool Uses(std::vector<std::string> Target::* names) const {
    const Scenario& s = s_;
    const auto uses = [names](const Target& target) { return !(target.*names).empty(); };
    return std::any_of(s.timeline.begin(), s.timeline.end(),
                       [&](const TimelineItem& item) {
                         return uses(item.target) || (item.to && uses(*item.to)) ||
                                std::any_of(item.between.begin(), item.between.end(), uses);
                       }) ||
           std::any_of(s.overrides.begin(), s.overrides.end(),
                       [&](const NodeOverride& over) { return uses(over.target); }) ||
           (s.workload && s.workload->beside && uses(*s.workload->beside)) ||
           (s.app && s.app->beside && uses(*s.app->beside));
  }

  void PlainerItems() {
    for (size_t i = 0; i < s_.timeline.size(); ++i) {
      AddItemChange(i, [](TimelineItem* item) { return std::exchange(item->burst, {}).us != 0; });
      AddItemChange(i, [](TimelineItem* item) { return std::exchange(item->jitter, {}).us != 0; });
      AddItemChange(i, [](TimelineItem* item) { return std::exchange(item->delay, {}).us != 0; });
      AddItemChange(i, [](TimelineItem* item) {
        return std::exchange(item->direction, Direction::kBoth) != Direction::kBoth;
      });
      AddItemChange(i, [](TimelineItem* item) { return !std::exchange(item->with_disk, true); });
      AddItemChange(i,
                    [](TimelineItem* item) { return std::exchange(item->pod, {}) != PodSpec(); });
      AddItemChange(i, [](TimelineItem* item) {
        return !item->is_fault && item->action == ActionKind::kFailover &&
               std::exchange(item->mode, "default") != "default";
      });
      FewerTargets(i);
    }
  }

  // Takes nodes out of lists, by halves and one by one.
  void FewerTargets(size_t index) {
    const TimelineItem& item = s_.timeline[index];
    for (size_t side = 0; side <= item.between.size(); ++side) {
      const Target& target = side == 0 ? item.target : item.between[side - 1];
      const size_t size = target.nodes.size();
      if (size < 2) continue;
      std::vector<std::pair<size_t, size_t>> cuts = {{0, size / 2}, {size / 2, size}};
      for (size_t i = 0; size > 2 && i < size; ++i) cuts.emplace_back(i, i + 1);
      for (const auto& [begin, end] : cuts) {
        AddItemChange(index, [&, from = begin, to = end](TimelineItem* changed) {
          Target* at = side == 0 ? &changed->target : &changed->between[side - 1];
          at->nodes.erase(at->nodes.begin() + static_cast<std::ptrdiff_t>(from),
                          at->nodes.begin() + static_cast<std::ptrdiff_t>(to));
          return true;
        });
      }
    }
  }

  // Whole seconds read best; if they do not do, tenths.
  void RounderTimes() {
    for (const Duration unit : {Seconds(1), Millis(100)}) {
      const auto round = [unit](Duration* time) {
        const Duration rounded = unit * ((time->us + unit.us / 2) / unit.us);
        if (rounded == *time || rounded.us == 0) return false;
        *time = rounded;
        return true;
      };
      Add([&](Scenario* s) {
        bool changed = false;
        for (TimelineItem& item : s->timeline) {
          changed = round(&item.at) || changed;
          if (item.length) changed = round(&*item.length) || changed;
          item.text = Describe(item);
        }
        return changed;
      });
      for (size_t i = 0; i < s_.timeline.size(); ++i) {
        AddItemChange(i, [&](TimelineItem* item) { return round(&item->at); });
        AddItemChange(i, [&](TimelineItem* item) { return item->length && round(&*item->length); });
      }
    }
  }

  // Narrows each fault of links to one pair of nodes, and to either half of its time, until it hits
  // just the messages that matter.
  void FewerMessages() {
    for (size_t i = 0; i < s_.timeline.size(); ++i) {
      const TimelineItem& item = s_.timeline[i];
      if (!item.is_fault || !FaultKinds()[static_cast<size_t>(item.fault)].link) continue;
      OnePair(i);
      const Duration length = item.length.value_or(Duration{});
      const Duration half = RoundHalf(length);
      if (half.us == 0) continue;
      for (const Duration later : {Duration{}, length - half}) {
        AddItemChange(i, [&](TimelineItem* changed) {
          changed->at += later;
          changed->length = half;
          return true;
        });
      }
    }
  }

  // Returns at most half of `length`, and nothing that RounderTimes would make longer again.
  static Duration RoundHalf(Duration length) {
    for (const Duration unit : {Seconds(1), Millis(100)}) {
      if (length >= unit * 2) return unit * (length.us / 2 / unit.us);
      if (length >= unit) return unit * 2 / 5;
    }
    return Millis(length.ms() / 2);
  }

  void OnePair(size_t index) {
    const TimelineItem& item = s_.timeline[index];
    const bool against_all = item.between.empty() && item.shape == PartitionShape::kSides;
    if (!against_all || item.target.nodes.size() != 1) return;
    for (int64_t other = 0; other < std::min(s_.node_count(), kMaxPairs); ++other) {
      AddItemChange(index, [other](TimelineItem* changed) {
        changed->between = {std::exchange(changed->target, {}), {}};
        changed->between[1].nodes = {other};
        return changed->between[0].nodes != changed->between[1].nodes;
      });
    }
  }

  const Scenario& s_;
  std::vector<Scenario> out_;
};

}  // namespace

std::optional<Scenario> WithSize(const Scenario& scenario, int64_t shards, int64_t replicas) {
  const Resizer resizer(scenario, shards, replicas);
  Scenario out = scenario;
  out.shards = shards;
  out.replicas_per_shard = replicas;
  std::erase_if(out.timeline, [&](TimelineItem& item) { return !resizer.Move(&item); });
  std::erase_if(out.overrides, [&](NodeOverride& over) { return !resizer.Move(&over.target); });
  if (out.app && out.app->beside && !resizer.Move(&*out.app->beside)) return std::nullopt;
  if (out.timeline.empty() && !scenario.timeline.empty()) return std::nullopt;
  for (TimelineItem& item : out.timeline) item.text = Describe(item);
  return out;
}

bool HasLivenessTest(const Scenario& scenario) {
  return std::ranges::any_of(scenario.expect, [](const Expectation& e) {
    // An application is judged only on the time in which the cluster serves.
    if (ConcernsApplication(e)) return false;
    return e.kind == ExpectKind::kEvent || e.kind == ExpectKind::kMetric || e.within.has_value();
  });
}

std::vector<Scenario> SmallerScenarios(const Scenario& scenario, bool controlled) {
  std::vector<Scenario> smaller = Shrinker(scenario).All(controlled);
  if (!AddedNodes(scenario).empty()) std::erase_if(smaller, NamesMissingNodes);
  std::erase_if(smaller, [&](const Scenario& one) { return ChangesSteps(scenario, one); });
  return smaller;
}

std::optional<Scenario> ControlOf(const Scenario& scenario) {
  Scenario control = scenario;
  control.bugs.clear();
  for (NodeOverride& over : control.overrides) over.bugs.clear();
  for (TimelineItem& item : control.timeline) item.pod.bugs.clear();
  if (control != scenario) return control;
  control.rules = Scenario().rules;
  for (NodeOverride& over : control.overrides) over.rules.reset();
  for (TimelineItem& item : control.timeline) item.pod.rules.reset();
  if (control != scenario) return control;
  return std::nullopt;
}

Scenario UnderRules(const Scenario& scenario, const std::string& rules) {
  Scenario other = scenario;
  other.rules = rules;
  other.bugs.clear();
  return other;
}

void EndSoonAfter(Instant end, Scenario* scenario) {
  // Other seeds may need a little longer, but the final read of a workload has to stay in place.
  const int64_t margin_s = scenario->workload ? 0 : 2;
  Duration last = end - Instant{};
  for (const TimelineItem& item : scenario->timeline) {
    if (!scenario->workload) last = std::max(last, EndOf(item, *scenario));
  }
  for (const Expectation& e : scenario->expect) {
    if (e.kind != ExpectKind::kInvariant) return;
  }
  scenario->duration =
      std::min(scenario->duration, margin_s == 0 ? last : Seconds(last.us / 1'000'000 + margin_s));
}

void ExpectOnly(const Symptom& symptom, Scenario* scenario) {
  std::vector<Expectation> left;
  for (const Expectation& e : scenario->expect) {
    if (e.name == symptom.rule) left.push_back(e);
    // Without the mode, only this expectation makes `linearizable` strict.
    const bool makes_strict = e.name == "no_lost_write" && !StartsWithSyncReplication(*scenario);
    if (makes_strict && symptom.rule == "linearizable") left.push_back(e);
  }
  if (left.empty()) {
    Expectation& e = left.emplace_back();
    e.kind = ExpectKind::kInvariant;
    e.name = symptom.rule == "codec" ? "all" : symptom.rule;
    e.text = Describe(e);
  }
  scenario->expect = std::move(left);
}

}  // namespace gossamer::sim
