#include "sim/audit/rearrange.h"

#include <algorithm>
#include <compare>
#include <deque>
#include <iterator>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

namespace gossamer::sim::audit {
namespace {

constexpr Level kSharedLevels[] = {Level::kHost, Level::kZone};
constexpr size_t kFewestVotersForFailover = 3;

// Costs are compared field by field. The last two only guide the search.
struct Cost {
  int64_t exposure = 0;  // of shards; a smaller domain weighs more, because it is lost more often
  int64_t fatal_domains = 0;  // whose loss leaves no majority
  int64_t excess_voters = 0;  // in these domains
  int64_t imbalance = 0;      // the sum of squares of the voters per domain

  auto Risk() const { return std::pair(exposure, fatal_domains); }
  auto Progress() const { return std::tuple(exposure, fatal_domains, excess_voters); }
  friend auto operator<=>(const Cost&, const Cost&) = default;
};

Step Inverse(const Step& step) {
  Step inverse = step;
  for (Move& move : inverse) {
    std::swap(move.from_shard, move.to_shard);
    if (move.is_failover()) std::swap(move.node, move.primary);
  }
  return inverse;
}

// Keeps the cost of a placement up to date, in a time that depends only on the size of a shard.
class Search {
 public:
  explicit Search(Placement placement) : placement_(std::move(placement)) {
    for (const Level level : kSharedLevels) voters(level).resize(placement_.domains(level).size());
    for (size_t shard = 0; shard < placement_.shards.size(); ++shard) Count(shard, 1);
  }

  const Placement& placement() const { return placement_; }
  const Cost& cost() const { return cost_; }

  void Take(const Step& step) {
    const Move& move = step.front();
    const auto count = [&](int64_t sign) {
      Count(move.from_shard, sign);
      if (!move.is_failover()) Count(move.to_shard, sign);
    };
    count(-1);
    Apply(step, &placement_);
    count(1);
  }

  // Returns the next steps that make progress: one, or if none does, a chain of failovers, or
  // else a swap and then a failover.
  std::vector<Step> Next() {
    const bool skips = !stays_exposed_.empty() || !stays_crowded_.empty();
    FindBest();
    // Trying those shards again after every step would take cubic time.
    if (best_.empty() && skips) {
      stays_exposed_.clear();
      stays_crowded_.clear();
      FindBest();
    }
    return best_;
  }

  // Takes and returns the best steps that give the shard its minimum of replicas, if there are any.
  std::vector<Step> Supply(size_t shard) {
    std::vector<Step> steps;
    while (placement_.RefusesWrites(shard)) {
      std::vector<std::pair<Cost, Step>> candidates;
      ForEachIdleNode(shard, [&](const Step& step) {
        Take(step);
        candidates.emplace_back(cost_, step);
        Take(Inverse(step));
      });
      if (candidates.empty()) {
        for (; !steps.empty(); steps.pop_back()) Take(Inverse(steps.back()));
        break;
      }
      steps.push_back(std::ranges::min(candidates, {}, &std::pair<Cost, Step>::first).second);
      Take(steps.back());
    }
    return steps;
  }

 private:
  void FindBest() {
    best_.clear();
    best_cost_ = start_ = cost_;
    for (size_t shard = 0; shard < placement_.shards.size(); ++shard) {
      if (ExposureOf(shard) == 0 || stays_exposed_.contains(shard)) continue;
      ForEachExchange(shard, [this](const Step& s) { Try({s}); });
      if (!best_.empty()) return;
      stays_exposed_.insert(shard);
    }
    for (const size_t shard : ShardsToFailOver()) TryFailovers(shard, {});
    if (best_.empty()) TryFailoverChains();
    if (!best_.empty()) return;
    for (const size_t shard : ShardsToFailOver()) {
      if (stays_crowded_.contains(shard)) continue;
      ForEachExchange(shard, [&](const Step& s) { TryFailovers(shard, s); });
      if (!best_.empty()) return;
      stays_crowded_.insert(shard);
    }
  }

  std::vector<int64_t>& voters(Level level) { return voters_[level == Level::kZone ? 1 : 0]; }

  int64_t ExposureOf(size_t shard) const {
    // Losing the data weighs more than refusing writes at every level together.
    constexpr int64_t kDataWeight = 8;
    int64_t exposure = 0;
    for (const Level level : kLevels) {
      exposure *= 2;
      exposure += placement_.Exposed(shard, level)         ? kDataWeight
                  : placement_.WritesExposed(shard, level) ? 1
                                                           : 0;
    }
    return exposure;
  }

  // Adds a shard to the cost, or with a sign of -1 removes it.
  void Count(size_t shard, int64_t sign) {
    const std::optional<size_t> primary = placement_.PrimaryOf(shard);
    if (!primary || !placement_.Votes(*primary)) return;
    cost_.exposure += sign * ExposureOf(shard);
    const auto spare = static_cast<int64_t>(placement_.SpareVoters());
    const auto count_domain = [&](int64_t held, int64_t direction) {
      cost_.fatal_domains += held > spare ? direction : 0;
      cost_.excess_voters += direction * std::max<int64_t>(held - spare, 0);
      cost_.imbalance += direction * held * held;
    };
    for (const Level level : kSharedLevels) {
      if (voters(level).empty()) continue;
      int64_t& held = voters(level)[placement_.DomainOf(*primary, level)];
      count_domain(held, -1);
      count_domain(held += sign, 1);
    }
  }

  std::vector<size_t> ShardsToFailOver() {
    const auto spare = static_cast<int64_t>(placement_.SpareVoters());
    std::vector<size_t> shards;
    // Without a spare voter no failover can succeed, wherever the primaries are.
    for (size_t node = 0; node < placement_.nodes.size() && spare > 0; ++node) {
      const bool crowded = std::ranges::any_of(kSharedLevels, [&](Level level) {
        return !voters(level).empty() && voters(level)[placement_.DomainOf(node, level)] > spare;
      });
      if (crowded && placement_.Votes(node)) shards.push_back(placement_.nodes[node].shard);
    }
    return shards;
  }

  std::vector<size_t> ReplicasOf(size_t shard) const {
    std::vector<size_t> replicas;
    std::ranges::copy_if(placement_.shards[shard].nodes, std::back_inserter(replicas),
                         [this](size_t node) {
                           return placement_.nodes[node].up && !placement_.nodes[node].primary;
                         });
    return replicas;
  }

  const NodeTraits& TraitsOf(size_t node) const { return placement_.nodes[node].traits; }

  bool MayJoin(size_t node, size_t primary) const {
    const uint64_t limit_bytes = TraitsOf(node).max_memory_bytes;
    const PlacedShard& shard = placement_.shards[placement_.nodes[primary].shard];
    return TraitsOf(node).version.CanReplicate(TraitsOf(primary).version) &&
           (limit_bytes == 0 || limit_bytes / 4 * 3 >= shard.data_bytes.value_or(0));
  }

  bool MayLead(size_t node, size_t shard) const {
    return placement_.nodes[node].electable &&
           TraitsOf(node).min_replicas <= ReplicasOf(shard).size() &&
           std::ranges::all_of(placement_.shards[shard].nodes, [&](size_t member) {
             return TraitsOf(member).version.CanReplicate(TraitsOf(node).version);
           });
  }

  // Visits the steps that give the shard a node of a shard without slots.
  template <class Visit>
  void ForEachIdleNode(size_t shard, Visit visit) {
    const size_t primary = *placement_.PrimaryOf(shard);
    for (size_t other = 0; other < placement_.shards.size(); ++other) {
      if (placement_.shards[other].slots > 0 || placement_.Pinned(other)) continue;
      // The replicas of a primary would follow it.
      const std::vector<size_t> all = placement_.shards[other].nodes;
      for (const size_t node : all.size() == 1 ? all : ReplicasOf(other)) {
        if (placement_.nodes[node].up && MayJoin(node, primary))
          visit(Step{{node, other, shard, primary}});
      }
    }
  }

  // Visits the steps that give the shard a replica of `other`.
  template <class Visit>
  void ForEachReplicaOf(size_t other, size_t shard, Visit visit) {
    const std::optional<size_t> other_primary = placement_.PrimaryOf(other);
    if (!other_primary || !placement_.Votes(*other_primary) || placement_.Pinned(other)) return;
    const size_t primary = *placement_.PrimaryOf(shard);
    const std::vector<size_t> own = ReplicasOf(shard);
    const std::vector<size_t> theirs = ReplicasOf(other);
    if (theirs.size() <= TraitsOf(*other_primary).min_replicas) return;
    for (const size_t replica : theirs) {
      if (!MayJoin(replica, primary)) continue;
      const Move arrival{replica, other, shard, primary};
      // A replica moves alone only if that evens out the numbers.
      if (theirs.size() > std::max<size_t>(own.size(), 1)) visit(Step{arrival});
      if (own.size() <= TraitsOf(primary).min_replicas) continue;
      for (const size_t mine : own) {
        if (MayJoin(mine, *other_primary))
          visit(Step{{mine, shard, other, *other_primary}, arrival});
      }
    }
  }

  // Idle nodes come first, because they cost no shard a copy.
  template <class Visit>
  void ForEachExchange(size_t shard, Visit visit) {
    if (placement_.Pinned(shard)) return;
    ForEachIdleNode(shard, visit);
    if (!best_.empty() && exposure_left_ == 0) return;
    for (size_t other = 0; other < placement_.shards.size(); ++other) {
      if (other != shard) ForEachReplicaOf(other, shard, visit);
    }
  }

  // Tries each failover of the shard, after `first` unless that is empty.
  void TryFailovers(size_t shard, const Step& first) {
    const size_t primary = *placement_.PrimaryOf(shard);
    const std::vector<size_t> replicas =
        first.empty() ? ReplicasOf(shard) : std::vector<size_t>{first.back().node};
    for (const size_t replica : replicas) {
      if (placement_.Pinned(shard) || !MayLead(replica, shard)) continue;
      const Step failover{{replica, shard, shard, primary}};
      first.empty() ? Try({failover}) : Try({first, failover});
    }
  }

  // Where a crowded shard's replica is in a domain without room, a primary of that domain can fail
  // over first. This searches breadth first, and visits each shard and domain once.
  void TryFailoverChains() {
    std::deque<std::pair<size_t, std::vector<Step>>>
        waiting;  // a shard, and the steps after its own
    std::set<size_t> shards;
    std::set<std::pair<Level, size_t>> domains;
    for (const size_t shard : ShardsToFailOver()) {
      if (shards.insert(shard).second) waiting.push_back({shard, {}});
    }
    for (; !waiting.empty() && best_.empty(); waiting.pop_front()) {
      const auto& [shard, later] = waiting.front();
      for (const size_t replica : ReplicasOf(shard)) {
        if (placement_.Pinned(shard) || !MayLead(replica, shard)) continue;
        std::vector<Step> steps = {{{replica, shard, shard, *placement_.PrimaryOf(shard)}}};
        steps.append_range(later);
        Try(steps);
        for (const Level level : kSharedLevels) {
          if (voters(level).empty()) continue;
          const size_t domain = placement_.DomainOf(replica, level);
          if (!domains.emplace(level, domain).second) continue;
          for (const size_t node : placement_.domains(level)[domain].nodes) {
            if (placement_.Votes(node) && shards.insert(placement_.nodes[node].shard).second)
              waiting.emplace_back(placement_.nodes[node].shard, steps);
          }
        }
      }
    }
  }

  void Try(const std::vector<Step>& steps) {
    bool safe = true;
    for (const Step& step : steps) {
      const Cost before = cost_;
      Take(step);
      safe =
          safe && cost_.exposure <= before.exposure && cost_.fatal_domains <= before.fatal_domains;
    }
    if (safe && cost_.Progress() < start_.Progress() && cost_ < best_cost_) {
      best_ = steps;
      best_cost_ = cost_;
      exposure_left_ = ExposureOf(steps.back().back().to_shard);
    }
    for (auto step = steps.rbegin(); step != steps.rend(); ++step) Take(Inverse(*step));
  }

  Placement placement_;
  std::vector<int64_t> voters_[2];  // by host and by zone
  Cost cost_;
  Cost start_;
  Cost best_cost_;
  std::vector<Step> best_;
  int64_t exposure_left_ = 0;  // of the shard that `best_` is for
  // Shards for which no exchange helped, against exposure and towards a failover.
  std::set<size_t> stays_exposed_;
  std::set<size_t> stays_crowded_;
};

void AddWriteShortfall(const Placement& placement, std::vector<Shortfall>* out) {
  Shortfall shortfall{Shortfall::Kind::kMinReplicas, Level::kNode, {}};
  for (size_t shard = 0; shard < placement.shards.size(); ++shard) {
    const auto exposed = [&](Level level) { return placement.WritesExposed(shard, level); };
    if (std::ranges::any_of(kLevels, exposed)) shortfall.shards.push_back(shard);
  }
  if (!shortfall.shards.empty()) out->push_back(std::move(shortfall));
}

void AddReplicaShortfalls(const Placement& placement, std::vector<Shortfall>* out) {
  // A shard is listed at its smallest domain only, and a single domain is reported as such.
  std::vector<bool> listed(placement.shards.size());
  for (const Level level : kLevels) {
    if (level != Level::kNode && placement.domains(level).size() == 1) continue;
    Shortfall shortfall{Shortfall::Kind::kReplicas, level, {}};
    for (size_t shard = 0; shard < placement.shards.size(); ++shard) {
      if (listed[shard] || !placement.Exposed(shard, level)) continue;
      listed[shard] = true;
      shortfall.shards.push_back(shard);
    }
    if (!shortfall.shards.empty()) out->push_back(std::move(shortfall));
  }
}

void AddQuorumShortfalls(const Placement& placement, Level level, std::vector<Shortfall>* out) {
  const std::vector<Domain>& domains = placement.domains(level);
  const size_t spare = placement.SpareVoters();
  if (!domains.empty() && domains.size() * spare < placement.voters) {
    out->push_back(
        {Shortfall::Kind::kDomains, level, {}, 0, placement.voters - domains.size() * spare});
    return;
  }
  for (size_t domain = 0; domain < domains.size(); ++domain) {
    const size_t held = placement.VotersIn(domains[domain]);
    if (held > spare)
      out->push_back({Shortfall::Kind::kElsewhere, level, {}, domain, held - spare});
  }
}

}  // namespace

void Apply(const Step& step, Placement* placement) {
  for (const Move& move : step) {
    placement->shards[move.from_shard].committee = placement->shards[move.to_shard].committee = {};
    if (move.is_failover()) {
      placement->nodes[move.primary].primary = false;
      placement->nodes[move.node].primary = true;
      continue;
    }
    std::erase(placement->shards[move.from_shard].nodes, move.node);
    std::vector<size_t>& nodes = placement->shards[move.to_shard].nodes;
    placement->nodes[move.node].primary = nodes.empty();
    nodes.insert(std::ranges::lower_bound(nodes, move.node), move.node);
    placement->nodes[move.node].shard = move.to_shard;
  }
}

std::vector<Step> Rearrange(const Placement& placement) {
  std::vector<Step> steps;
  if (placement.live_voters < placement.voters) return steps;
  Search search(placement);
  auto risk = search.cost().Risk();
  size_t useful = 0;
  for (std::vector<Step> next = search.Next(); !next.empty(); next = search.Next()) {
    for (Step& step : next) {
      search.Take(step);
      steps.push_back(std::move(step));
    }
    if (search.cost().Risk() < risk) useful = steps.size();
    risk = search.cost().Risk();
  }
  // The last steps may only have relieved a domain that stays fatal.
  steps.resize(useful);
  return steps;
}

std::vector<Step> SupplyReplicas(const Placement& placement) {
  std::vector<Step> steps;
  Search search(placement);
  for (size_t node = 0; node < placement.nodes.size(); ++node) {
    const size_t shard = placement.nodes[node].shard;
    if (placement.Votes(node) && !placement.Pinned(shard))
      std::ranges::move(search.Supply(shard), std::back_inserter(steps));
  }
  return steps;
}

std::vector<Shortfall> ShortfallsOf(const Placement& placement) {
  std::vector<Shortfall> out;
  AddReplicaShortfalls(placement, &out);
  AddWriteShortfall(placement, &out);
  if (placement.live_voters < placement.voters || !placement.needs_majority) return out;
  if (placement.voters < kFewestVotersForFailover) {
    out.push_back({Shortfall::Kind::kShards,
                   Level::kNode,
                   {},
                   0,
                   kFewestVotersForFailover - placement.voters});
    return out;
  }
  for (const Level level : kSharedLevels) AddQuorumShortfalls(placement, level, &out);
  return out;
}

}  // namespace gossamer::sim::audit
