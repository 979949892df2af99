#include "sim/fuzz/draw_cluster.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/integer_text.h"
#include "core/base/rng.h"
#include "core/cluster/settings/config_options.h"
#include "core/cluster/settings/rules.h"
#include "sim/fuzz/draw_workload.h"
#include "sim/fuzz/one_of.h"
#include "sim/fuzz/profile.h"
#include "sim/scenario/load/loader.h"

namespace gossamer::sim {
namespace {

// An option may take any of these values, in Valkey's notation.
struct OptionRow {
  std::string_view name;
  std::vector<std::string_view> values;
  bool beyond = false;
};

const std::vector<OptionRow>& OptionRows() {
  static const std::vector<OptionRow> kRows = {
      {"cluster-migration-barrier", {"0", "2"}},
      {"cluster-allow-replica-migration", {"no"}},
      {"cluster-election-delay", {"50", "1000"}},
      {"cluster-message-gossip-perc", {"1", "5", "30", "100"}},
      {"cluster-ping-interval", {"500", "1000"}},
      {"cluster-manual-failover-timeout", {"1000", "20000"}},
      {"cluster-blacklist-ttl", {"5", "20"}},
      {"cluster-link-sendbuf-limit", {"65536", "1048576"}},
      {"cluster-allow-reads-when-down", {"yes"}},
      {"cluster-replica-validity-factor", {"1", "3"}},
      {"cluster-dead-node-timeout", {"200", "1000"}, true},
      {"cluster-replica-no-failover", {"yes"}},
  };
  return kRows;
}

class ClusterDraw {
 public:
  ClusterDraw(uint64_t seed, const ClassSet& on, const FuzzWishes& wishes)
      : rng_(seed, "fuzz-cluster"), on_(on), wishes_(wishes), profile_(DrawProfile(seed, wishes)) {
    s_.seed = seed;
    s_.name = "fuzz_" + std::to_string(seed);
    s_.rules = wishes.rules;
    s_.bugs = wishes.bugs;
  }

  Scenario Draw() {
    DrawSize();
    DrawOptions();
    for (const auto& [name, value] : wishes_.fixed_options) s_.config[name] = value;
    // These take long, or hide the data plane behind the known faults of a release.
    if (profile_ == Profile::kProtocol) {
      DrawStart();
      DrawRules();
    }
    // With much gossip no ping of a release is due, and it may not even hear who has the slots.
    if (AgreesLate(s_)) s_.config.erase("cluster-message-gossip-perc");
    DrawCosts();
    DrawNetwork();
    if (Has(Feature::kSlowDisk)) s_.fsync = OneOf<Duration>(&rng_, {Millis(20), Millis(200)});
    // A server that stands still during each save would do so for longer than the shortest timeout.
    if (s_.cpu.preset == "redis-7" && OptionsOf(s_.config).node_timeout < Seconds(2)) {
      s_.fsync = std::min(s_.fsync, Millis(20));
    }
    DrawData();
    DrawHosts();
    if (Has(Feature::kOptions) && !wishes_.for_programs) DrawPreferences();
    if (Has(Feature::kProcedures)) PrepareForProcedures();
    if (!wishes_.settings.empty()) DrawProgramSettings();
    return std::move(s_);
  }

 private:
  bool Has(Feature feature) const { return on_.test(ClassOf(feature)); }

  // Most clusters have no keys, only the lengths of replication streams.
  void DrawData() {
    const bool writes = Has(Feature::kWrites);
    if (writes) {
      s_.replication.write_bytes_per_s = OneOf<uint64_t>(&rng_, {1'000'000, 100'000});
      s_.replication.lag = OneOf<Duration>(&rng_, {Millis(1), Millis(500)});
    }
    // Runs are long where the node timeout is, and clients make each second costly.
    const bool brief = OptionsOf(s_.config).node_timeout <= Seconds(5);
    if (profile_ != Profile::kProtocol ||
        (writes && (wishes_.for_programs || rng_.Chance(1, brief ? 8 : 32)))) {
      DrawWorkload(profile_, &s_);
      // An empty Valkey or Redis is above these limits, and would refuse every write.
      if (wishes_.for_programs && FollowsRelease(s_)) s_.workload->server.erase("maxmemory");
      return;
    }
    if (!Has(Feature::kDataSize) || !rng_.Chance(1, 3)) return;
    DataSpec& data = s_.data.emplace();
    data.shard_bytes = OneOf<uint64_t>(&rng_, {1'000'000, 50'000'000, 200'000'000});
    data.migrate_bytes_per_s = 50'000'000;
    data.backlog_bytes = OneOf<uint64_t>(&rng_, {16'384, data.backlog_bytes});
    if (rng_.Chance(1, 3)) data.hard_limit_bytes = 100'000;
  }

  void DrawProgramSettings() {
    const auto set = [this](const std::string& name, const std::string& value) {
      (s_.workload && FindOption(name) == nullptr ? s_.workload->server : s_.config)
          .emplace(name, value);
    };
    // Most of the extreme directives excuse a replica that does not get in sync.
    if (profile_ == Profile::kData && rng_.Chance(1, 2)) s_.workload->server.clear();
    // The defaults need 11 s of warm-up.
    if (rng_.Chance(7, 8)) {
      set("repl-diskless-sync-delay", "0");
      set("repl-ping-replica-period", "1");
    }
    if (rng_.Chance(1, 4)) return;
    const auto one_in = OneOf<uint64_t>(&rng_, {2, 6});
    for (const auto& [name, values] : wishes_.settings) {
      // Numbers are many, and seldom select other code.
      const bool is_number = gossamer::ParseInteger(values.front()).has_value();
      if (!rng_.Chance(1, is_number ? one_in * 4 : one_in)) continue;
      set(name, OneOf(&rng_, values));
      // Valkey accepts this policy only beside that switch, so it is not among the settings.
      if (name == "forkless-infrastructure-enabled") set("forkless-policy", "prefer-forkless");
    }
  }

  // These runs are long, and most of them should get through their steps.
  void PrepareForProcedures() {
    WorkloadSpec& w = *s_.workload;
    w.value_bytes = WorkloadSpec().value_bytes;
    w.socket_buffer_bytes = WorkloadSpec().socket_buffer_bytes;
    w.mixed->rate = 10;
    s_.config.erase("cluster-replica-no-failover");
    if (rng_.Chance(3, 4)) {
      std::erase_if(w.server, [](const auto& one) {
        return one.first.find("sync-") != 0 && one.first != "min-sync-replicas";
      });
      if (rng_.Chance(2, 3)) w.persistence = WorkloadSpec::Persistence::kAofAlways;
      s_.cpu = {};
      s_.loss = {};
      s_.replication = {};
      s_.fsync = std::min(s_.fsync, Millis(20));
    }
    // No procedure can restart the only copy without persistence.
    if (s_.replicas_per_shard == 0 && w.persistence == WorkloadSpec::Persistence::kNone)
      w.persistence = WorkloadSpec::Persistence::kDumps;
    if (profile_ == Profile::kSync || !rng_.Chance(1, 5)) return;
    NodeOverride& valkey = s_.overrides.emplace_back();
    for (int64_t node = 0; node < s_.node_count(); ++node) valkey.target.nodes.push_back(node);
    valkey.rules = "valkey-9.1";
  }

  void DrawHosts() {
    if (Has(Feature::kHosts) && s_.node_count() >= 3 && rng_.Chance(1, 3)) {
      const int64_t hosts = rng_.Between(3, 5);
      for (int64_t i = 0; i < hosts; ++i) s_.hosts.push_back({"host-" + std::to_string(i), {}});
    }
    if (!Has(Feature::kPods)) return;
    s_.refuses_vanished = rng_.Chance(1, 2);
    const bool plain_clients = s_.workload && profile_ == Profile::kProtocol;
    if (!plain_clients || s_.node_count() > kDataRunNodes || !rng_.Chance(1, 2)) return;
    s_.dns_delay = Seconds(OneOf<int64_t>(&rng_, {1, 30}));
    s_.config["cluster-preferred-endpoint-type"] = "hostname";
    for (int64_t node = 0; node < s_.node_count(); ++node) {
      NodeOverride& over = s_.overrides.emplace_back();
      over.target.nodes = {node};
      over.config["cluster-announce-hostname"] = "pod-" + std::to_string(node);
    }
  }

  // Most clusters are small, where runs are quick and every node matters.
  void DrawSize() {
    const bool sync = profile_ == Profile::kSync;
    int64_t max_nodes = profile_ == Profile::kData
                            ? std::clamp(kDataRunNodes, wishes_.min_nodes, wishes_.max_nodes)
                            : wishes_.max_nodes;
    // The cost of real programs grows with the square of their number.
    if (wishes_.for_programs && rng_.Chance(3, 5))
      max_nodes = std::clamp<int64_t>(6, wishes_.min_nodes, max_nodes);
    s_.replicas_per_shard = OneOf<int64_t>(&rng_, {0, 1, 1, 1, 1, 2, 2, sync ? 2 : 3});
    // Without synchronous replication, fewer than three shards have no automatic failover.
    const int64_t fewest = (sync ? rng_.Chance(1, 2) : rng_.Chance(1, 16)) ? rng_.Between(1, 2) : 3;
    while (fewest * (1 + s_.replicas_per_shard) > max_nodes) --s_.replicas_per_shard;
    const int64_t each = 1 + s_.replicas_per_shard;
    const int64_t least = std::max(fewest, (wishes_.min_nodes + each - 1) / each);
    const int64_t most = fewest < 3 ? least : std::max(least, max_nodes / each);
    const int64_t larger = sync ? 4 : each == 1 ? 12 : 6;
    const int64_t usual = std::clamp(OneOf<int64_t>(&rng_, {3, larger}), least, most);
    s_.shards = rng_.Between(least, !sync && rng_.Chance(1, 16) ? most : usual);
    if (Has(Feature::kZones)) {
      s_.zones = {"a", "b", "c"};
      s_.zones.resize(static_cast<size_t>(rng_.Between(2, 3)));
    }
  }

  void DrawOptions() {
    int64_t timeout_s = OneOf<int64_t>(&rng_, {1, 1, 2, 2, 3, 5, 5, 10, 15});
    // The virtual seconds of these runs are costly.
    if (profile_ != Profile::kProtocol || wishes_.for_programs)
      timeout_s = OneOf<int64_t>(&rng_, {1, 1, 2});
    if (IsLarge(s_)) timeout_s = rng_.Between(10, 15);
    s_.config["cluster-node-timeout"] = std::to_string(timeout_s * 1000);
    // With these a damaged cluster still has something to prove.
    if (rng_.Chance(1, 2)) s_.config["cluster-require-full-coverage"] = "no";
    if (rng_.Chance(1, 3)) s_.config["cluster-replica-validity-factor"] = "0";
    if (!Has(Feature::kOptions)) return;
    const uint64_t one_in = OneOf<uint64_t>(&rng_, {2, 6, 6});
    for (const OptionRow& row : OptionRows()) {
      if (!rng_.Chance(1, one_in) || (row.beyond && !wishes_.beyond)) continue;
      s_.config[std::string(row.name)] = OneOf(&rng_, row.values);
    }
    if (IsLarge(s_)) s_.config.erase("cluster-ping-interval");
  }

  // These options of Valkey 9.2 have a stream of their own, so that seeds keep their other draws.
  void DrawPreferences() {
    Rng rng(s_.seed, "fuzz-preferences");
    if (!FindRules(s_.rules)->extension_priority || s_.replicas_per_shard == 0) return;
    if (rng.Chance(1, 4)) s_.config.emplace("cluster-replica-no-failover", "if-empty");
    if (s_.replicas_per_shard < 2 || !rng.Chance(1, 2)) return;
    NodeOverride& over = s_.overrides.emplace_back();
    for (int64_t node = rng.Between(0, 1); node < s_.node_count(); node += rng.Between(1, 3))
      over.target.nodes.push_back(node);
    over.config["cluster-replica-priority"] = "10";
  }

  void DrawStart() {
    if (Has(Feature::kColdStart) && rng_.Chance(1, 3)) s_.start = StartKind::kCold;
    if (Has(Feature::kMeetStart) && rng_.Chance(1, 5)) s_.start = StartKind::kMeet;
  }

  // Some nodes follow the rules of another release, as while a cluster is upgraded.
  void DrawRules() {
    if (!Has(Feature::kMixedRules) || !rng_.Chance(1, 3)) return;
    std::vector<std::string_view> others = {"gossamer", "valkey-9.1", "valkey-9.0", "valkey-8.0",
                                            "valkey-9.2"};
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
    if (Has(Feature::kLatency)) {
      s_.latency = OneOf<LatencySpec>(&rng_, {{{{500'000, Micros(300)}, {990'000, Millis(2)}}},
                                              {{{500'000, Millis(5)}}},
                                              {{{0, Micros(200)}, {1'000'000, Millis(40)}}}});
      // Later messages overtake earlier ones all the time.
      if (profile_ == Profile::kProtocol && rng_.Chance(1, 4)) {
        const Duration most = std::min(OptionsOf(s_.config).node_timeout / 8, Millis(300));
        s_.latency.quantiles = {{0, Micros(100)}, {1'000'000, most}};
      }
      if (!s_.zones.empty()) {
        s_.between_zones.emplace().quantiles = {
            {500'000, rng_.Chance(1, 2) ? Millis(1) : Millis(30)}};
      }
    }
    // An introduction that gets lost is the operator's to repeat.
    if (Has(Feature::kSteadyLoss) && s_.start != StartKind::kMeet && rng_.Chance(1, 3)) {
      s_.loss = rng_.Chance(1, 2) ? Ppm{1'000} : Ppm{20'000};
    }
  }

  Rng rng_;
  const ClassSet& on_;
  const FuzzWishes& wishes_;
  const Profile profile_;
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

Duration MigrationTime(const Scenario& scenario, size_t slots) {
  if (!scenario.workload) return {};
  const Duration round_trip = LongestWay(scenario) * 2;
  // SETSLOT is answered when the replicas have acknowledged it and nodes.conf is saved.
  const Duration set_slot = round_trip * 2 + scenario.replication.lag + scenario.fsync * 4;
  return (set_slot * 4 + round_trip * 5) * static_cast<int64_t>(slots);
}

}  // namespace gossamer::sim
