#include "sim/audit/cases.h"

#include <algorithm>
#include <bit>
#include <map>
#include <numeric>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"

namespace gossamer::sim::audit {
namespace {

class Grouper {
 public:
  void Add(CaseGroup one, const std::string& variety = "") {
    const auto [at, added] = index_.emplace(
        absl::StrCat(one.today.signature, "|", one.after.signature, "|", variety), groups_.size());
    if (added) return groups_.push_back(std::move(one));
    groups_[at->second].cases.push_back(std::move(one.cases.front()));
  }

  std::vector<CaseGroup> TakeSorted() {
    std::ranges::stable_sort(groups_, std::greater{}, [](const CaseGroup& group) {
      return std::pair(group.today.fatal(), group.today.slots);
    });
    return std::move(groups_);
  }

 private:
  std::map<std::string, size_t> index_;
  std::vector<CaseGroup> groups_;
};

bool CanBeLost(const Placement& placement, const Domain& domain) {
  return domain.known &&
         std::ranges::any_of(domain.nodes, [&](size_t node) { return placement.nodes[node].up; });
}

// Returns the domains after `first` that are paired with it.
std::set<size_t> PartnersOf(const Placement& placement, Level level, size_t first) {
  const std::vector<Domain>& domains = placement.domains(level);
  const size_t reach = SamplesPairs(placement, level) ? kMaxPairs / domains.size() : domains.size();
  std::set<size_t> partners;
  for (size_t i = first + 1; i < domains.size() && i <= first + reach; ++i) partners.insert(i);
  for (const size_t node : domains[first].nodes) {
    for (const size_t peer : placement.shards[placement.nodes[node].shard].nodes) {
      if (placement.DomainOf(peer, level) > first) partners.insert(placement.DomainOf(peer, level));
    }
  }
  return partners;
}

}  // namespace

bool SamplesPairs(const Placement& placement, Level level) {
  const size_t domains = placement.domains(level).size();
  return domains > 1 && domains * (domains - 1) / 2 > kMaxPairs;
}

std::vector<size_t> NodesOf(const Placement& placement, Level level, const Case& lost) {
  std::vector<size_t> nodes;
  for (const size_t domain : lost) {
    const std::vector<size_t>& more = placement.domains(level)[domain].nodes;
    nodes.insert(nodes.end(), more.begin(), more.end());
  }
  return nodes;
}

std::vector<CaseGroup> GroupLosses(const Placement& today, const Placement& after, Level level,
                                   size_t depth) {
  Grouper grouper;
  const std::vector<Domain>& domains = today.domains(level);
  const auto add = [&](const Case& lost) {
    const std::vector<size_t> nodes = NodesOf(today, level, lost);
    grouper.Add({level, {lost}, nodes, Predict(today, nodes), Predict(after, nodes)});
  };
  for (size_t first = 0; first < domains.size(); ++first) {
    if (!CanBeLost(today, domains[first])) continue;
    if (depth == 1) {
      add({first});
      continue;
    }
    for (const size_t second : PartnersOf(today, level, first)) {
      if (CanBeLost(today, domains[second])) add({first, second});
    }
  }
  return grouper.TakeSorted();
}

std::vector<CaseGroup> GroupPrimaries(const Placement& today, const Placement& after) {
  const auto bytes_of = [&](size_t node) {
    return today.shards[today.nodes[node].shard].data_bytes.value_or(0);
  };
  const auto kept_by = [&](size_t node) {
    const NodeTraits& traits = today.nodes[node].traits;
    return absl::StrCat(static_cast<int>(traits.persistence), traits.pod_address ? "p" : "",
                        today.RestartStopsWrites(today.nodes[node].shard) ? "!" : "");
  };
  // The largest shard of a group stands for it.
  std::vector<size_t> order(today.nodes.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, std::greater{}, bytes_of);
  constexpr uint64_t kLoadedAtOnceBytes = 50'000'000;
  Grouper grouper;
  for (const size_t node : order) {
    if (!today.Votes(node)) continue;
    const std::vector<size_t> nodes = {node};
    const std::vector<size_t> then = {*after.PrimaryOf(today.nodes[node].shard)};
    grouper.Add({Level::kNode, {{node}}, nodes, Predict(today, nodes), Predict(after, then)},
                absl::StrCat(kept_by(node), kept_by(then.front()),
                             std::bit_width(bytes_of(node) / kLoadedAtOnceBytes)));
  }
  return grouper.TakeSorted();
}

}  // namespace gossamer::sim::audit
