#include "tools/gossamer_sim/fuzz/base_observations.h"

#include <algorithm>
#include <deque>
#include <utility>

namespace gossamer::tool {
namespace {

using Case = BaseProgram::Case;

// Of a generation. The first one also has to show which checkers can judge the base.
constexpr size_t kFirstReplays = 10;
constexpr size_t kLaterReplays = 2;
// So many runs get so many seeds in all, before their observations count as new.
constexpr size_t kExaminedRuns = 2;
constexpr uint64_t kSeedsPerObservation = 4;

}  // namespace

std::vector<Case*> BaseObservations::Choose(Cases runs, size_t count, bool fills_up,
                                            const FuzzBlock& found) const {
  for (Case* run : runs) {
    std::erase_if(run->observations, [&](const std::string& one) {
      return shown_.contains(one) || found.new_observations.contains(one);
    });
  }
  std::vector<Case*> left(runs.begin(), runs.end());
  std::vector<Case*> chosen;
  std::set<std::string> covered;
  const auto gain = [&covered](const Case* run) {
    return std::ranges::count_if(run->observations,
                                 [&](const std::string& one) { return !covered.contains(one); });
  };
  while (chosen.size() < count && !left.empty()) {
    const auto best = std::ranges::max_element(left, {}, gain);
    if (gain(*best) == 0 && !fills_up) break;
    covered.insert((*best)->observations.begin(), (*best)->observations.end());
    chosen.push_back(*best);
    left.erase(best);
  }
  return chosen;
}

bool BaseObservations::Compare(Cases runs, Replay replay, FuzzBlock* found) {
  const bool is_first = std::exchange(is_first_, false);
  std::vector<Case*> replayed =
      Choose(runs, is_first ? kFirstReplays : kLaterReplays, is_first, *found);
  for (Case* run : runs) {
    if (!run->symptoms.empty() && std::ranges::count(replayed, run) == 0) replayed.push_back(run);
  }
  if (!replay(replayed, 1)) return false;
  for (const Case* run : replayed) {
    shown_.insert(run->base_observations.begin(), run->base_observations.end());
    for (const std::string& checker : run->judging_checkers) ++found->judged_on_base[checker];
  }
  std::deque<Case> examined;
  std::vector<Case*> cases;
  for (const Case* run : Choose(replayed, kExaminedRuns, /*fills_up=*/false, *found))
    cases.push_back(&examined.emplace_back(Case{run->scenario, {}, {}, 1, run->observations}));
  const std::deque<Case> before = examined;
  // Further seeds of a run are for its symptoms.
  for (Case* run : runs) run->observations.clear();
  if (!replay(cases, kSeedsPerObservation)) return false;
  for (size_t i = 0; i < examined.size(); ++i) {
    for (const std::string& one : before[i].observations) {
      if (!examined[i].observations.contains(one)) shown_.insert(one);
      found->new_observations.emplace(one, examined[i].scenario->seed);
    }
  }
  std::erase_if(found->new_observations,
                [this](const auto& one) { return shown_.contains(one.first); });
  return true;
}

}  // namespace gossamer::tool
