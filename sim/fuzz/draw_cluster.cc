#include "sim/fuzz/draw_cluster.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/rng.h"
#include "core/cluster/settings/config_options.h"
#include "core/cluster/settings/rules.h"
#include "sim/fuzz/one_of.h"
#include "sim/scenario/load/loader.h"
#include "sim/scenario/types/client_library.h"

namespace gossamer::sim {
namespace {

// An option may take any of these values, in Valkey's notation. What holds replicas back from
// failovers stands apart, as a cluster may then stay down rightly.
struct OptionRow {
  std::string_view name;
  std::vector<std::string_view> values;
  bool beyond = false;
};

const std::vector<OptionRow>& OptionRows() {
  static const std::vector<OptionRow> kRows = {
      {"cluster-migration-barrier", {"0", "2"}},
      {"cluster-allow-replica-migration", {"no"}},
      {"cluster-require-full-coverage", {"no"}},
      {"cluster-election-delay", {"50", "1000"}},
      {"cluster-message-gossip-perc", {"1", "5", "30", "100"}},
      {"cluster-ping-interval", {"500", "1000"}},
      {"cluster-manual-failover-timeout", {"1000", "20000"}},
      {"cluster-blacklist-ttl", {"5", "20"}},
      {"cluster-link-sendbuf-limit", {"65536", "1048576"}},
      {"cluster-allow-reads-when-down", {"yes"}},
      {"cluster-replica-validity-factor", {"0", "0", "1", "3"}, true},
      {"cluster-dead-node-timeout", {"200", "1000"}, true},
      {"cluster-replica-no-failover", {"yes"}, true},
  };
  return kRows;
}

class ClusterDraw {
 public:
  ClusterDraw(uint64_t seed, const ClassSet& on, const FuzzWishes& wishes)
      : rng_(seed, "fuzz-cluster"), on_(on), wishes_(wishes) {
    s_.seed = seed;
    s_.name = "fuzz_" + std::to_string(seed);
    s_.rules = wishes.rules;
    s_.bugs = wishes.bugs;
  }

  Scenario Draw() {
    DrawSize();
    DrawOptions();
    DrawStart();
    DrawRules();
    // With much gossip no ping of a release is due, and it may not even hear who has the slots.
    if (AgreesLate(s_)) s_.config.erase("cluster-message-gossip-perc");
    DrawCosts();
    DrawNetwork();
    if (Has(Feature::kSlowDisk)) s_.fsync = OneOf<Duration>(&rng_, {Millis(20), Millis(200)});
    // A server that stands still during each save would do so for longer than the shortest timeout.
    if (s_.cpu.preset == "redis-7" && OptionsOf(s_.config).node_timeout < Seconds(2)) {
      s_.fsync = std::min(s_.fsync, Millis(20));
    }
    if (Has(Feature::kWrites)) {
      s_.replication.write_bytes_per_s = OneOf<uint64_t>(&rng_, {1'000'000, 100'000});
      s_.replication.lag = OneOf<Duration>(&rng_, {Millis(1), Millis(500)});
      DrawClients();
    }
    return std::move(s_);
  }

 private:
  bool Has(Feature feature) const { return on_.test(ClassOf(feature)); }

  // In a quarter of the clusters with writes clients make them, on real keys. The stream is their
  // own, so that all else is drawn as without them.
  void DrawClients() {
    Rng rng(s_.seed, "fuzz-clients");
    if (!rng.Chance(1, 4)) return;
    s_.replication.write_bytes_per_s = 0;
    WorkloadSpec& clients = s_.workload.emplace();
    clients.policy = FindLibrary(clients.library).policy;
    clients.rate = OneOf<int64_t>(&rng, {5, 10, 10, 50});
    clients.keys = 100;
    clients.reads = {300'000};
    clients.persistence = static_cast<WorkloadSpec::Persistence>(rng.Below(3));
  }

  // Most clusters are small, where runs are quick and every node matters.
  void DrawSize() {
    s_.replicas_per_shard = OneOf<int64_t>(&rng_, {0, 1, 1, 1, 1, 2, 2, 3});
    while (3 * (1 + s_.replicas_per_shard) > wishes_.max_nodes) --s_.replicas_per_shard;
    const int64_t each = 1 + s_.replicas_per_shard;
    const int64_t least = std::max<int64_t>(3, (wishes_.min_nodes + each - 1) / each);
    const int64_t most = std::max(least, wishes_.max_nodes / each);
    const int64_t usual = std::min(most, std::max<int64_t>(least, 6));
    s_.shards = rng_.Between(least, rng_.Chance(1, 16) ? most : usual);
    if (Has(Feature::kZones)) {
      s_.zones = {"a", "b", "c"};
      s_.zones.resize(static_cast<size_t>(rng_.Between(2, 3)));
    }
  }

  void DrawOptions() {
    const int64_t timeout_s =
        IsLarge(s_) ? rng_.Between(10, 15) : OneOf<int64_t>(&rng_, {1, 1, 2, 2, 3, 5, 5, 10, 15});
    s_.config["cluster-node-timeout"] = std::to_string(timeout_s * 1000);
    if (!Has(Feature::kOptions)) return;
    for (const OptionRow& row : OptionRows()) {
      if (!rng_.Chance(1, 6) || (row.beyond && !wishes_.beyond)) continue;
      s_.config[std::string(row.name)] = OneOf(&rng_, row.values);
    }
    if (IsLarge(s_)) s_.config.erase("cluster-ping-interval");
  }

  void DrawStart() {
    if (Has(Feature::kColdStart) && rng_.Chance(1, 3)) s_.start = StartKind::kCold;
    if (Has(Feature::kMeetStart) && rng_.Chance(1, 5)) s_.start = StartKind::kMeet;
  }

  // Some nodes follow the rules of another release, as while a cluster is upgraded.
  void DrawRules() {
    if (!Has(Feature::kMixedRules) || !rng_.Chance(1, 3)) return;
    std::vector<std::string_view> others = {"gossamer", "valkey-9.1", "valkey-9.0", "valkey-8.0"};
    std::erase(others, wishes_.rules);
    NodeOverride over;
    if (rng_.Chance(1, 2)) {
      over.target.role = rng_.Chance(1, 2) ? Target::Role::kPrimary : Target::Role::kReplica;
      if (s_.replicas_per_shard == 0) over.target.role = Target::Role::kPrimary;
    } else {
      for (int64_t i = 0; i <= s_.node_count() / 2; ++i) over.target.nodes.push_back(i);
    }
    over.rules = OneOf(&rng_, others);
    s_.overrides.push_back(std::move(over));
  }

  void DrawCosts() {
    if (!Has(Feature::kCosts) || !rng_.Chance(1, 2)) return;
    s_.cpu.preset = rng_.Chance(1, 2) ? "redis-7" : "gossamer";
    if (!rng_.Chance(1, 3)) return;
    s_.cpu.scale_percent = rng_.Chance(1, 2) ? 200 : 1000;
    s_.cpu.cores_per_machine = 2;
    s_.cpu.nodes_per_machine = 8;
  }

  void DrawNetwork() {
    s_.latency.quantiles = {{500'000, Micros(300)}};
    if (Has(Feature::kLatency)) {
      s_.latency = OneOf<LatencySpec>(&rng_, {{{{500'000, Micros(300)}, {990'000, Millis(2)}}},
                                              {{{500'000, Millis(5)}}},
                                              {{{0, Micros(200)}, {1'000'000, Millis(40)}}}});
      if (!s_.zones.empty()) {
        s_.between_zones.emplace().quantiles = {
            {500'000, rng_.Chance(1, 2) ? Millis(1) : Millis(30)}};
      }
    }
    // An introduction that gets lost is the operator's to repeat.
    if (Has(Feature::kLoss) && s_.start != StartKind::kMeet && rng_.Chance(1, 3)) {
      s_.loss = rng_.Chance(1, 2) ? Ppm{1'000} : Ppm{20'000};
    }
  }

  Rng rng_;
  const ClassSet& on_;
  const FuzzWishes& wishes_;
  Scenario s_;
};

}  // namespace

Scenario DrawCluster(uint64_t seed, const ClassSet& on, const FuzzWishes& wishes) {
  return ClusterDraw(seed, on, wishes).Draw();
}

bool FollowsRelease(const Scenario& scenario) {
  const auto returns_as_one = [](const TimelineItem& item) {
    return item.pod.rules.value_or("gossamer") != "gossamer";
  };
  return scenario.rules != "gossamer" || std::ranges::any_of(scenario.timeline, returns_as_one) ||
         std::any_of(scenario.overrides.begin(), scenario.overrides.end(),
                     [](const NodeOverride& over) { return over.rules.has_value(); });
}

Duration ElectionQueue(const Scenario& scenario, int64_t lost) {
  if (!FollowsRelease(scenario)) return {};
  return OptionsOf(scenario.config).node_timeout * 4 * std::max<int64_t>(lost - 2, 0);
}

Duration LongestWay(const Scenario& scenario) {
  Duration longest;
  for (const auto& [ppm, latency] : scenario.latency.quantiles)
    longest = std::max(longest, latency);
  if (!scenario.between_zones) return longest;
  for (const auto& [ppm, latency] : scenario.between_zones->quantiles) {
    longest = std::max(longest, latency);
  }
  return longest;
}

Duration MigrationTime(const Scenario& scenario, size_t slots) {
  if (!scenario.workload) return {};
  const Duration round_trip = LongestWay(scenario) * 2;
  // SETSLOT is answered when the replicas have acknowledged it and nodes.conf is saved.
  const Duration set_slot = round_trip * 2 + scenario.replication.lag + scenario.fsync * 4;
  return (set_slot * 4 + round_trip * 5) * static_cast<int64_t>(slots);
}

}  // namespace gossamer::sim
