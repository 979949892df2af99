// Checks one model within the bounds on the command line; README.md lists them.
// Exit code: 0 no violation, 1 violation, 2 bad arguments or too many states.
#include <charconv>
#include <cstddef>
#include <iostream>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "tests/models/explorer.h"
#include "tests/models/lease_bounds.h"
#include "tests/models/lease_model.h"
#include "tests/models/lease_state.h"
#include "tests/models/migration_model.h"
#include "tests/models/mode_model.h"
#include "tests/models/provisional_model.h"
#include "tests/models/seat_model.h"
#include "tests/models/shard_model.h"

namespace gossamer::models {
namespace {

constexpr size_t kMaxStates = 100'000'000;
constexpr std::string_view kWithout = "without=";

int Usage() {
  std::cerr << "usage: model_check shard [BOUND=NUMBER]... [without=SAFEGUARD]\n"
               "       model_check migration|mode|seats [without=SAFEGUARD]\n"
               "       model_check lease [BOUND=NUMBER]... [without=SAFEGUARD]...\n"
               "       model_check lease rules=0.3 cause=1|2|3\n"
               "tests/models/README.md lists the bounds and the safeguards.\n";
  return 2;
}

// `reached` shows that a safe model is not safe by doing nothing.
int Report(const Outcome& outcome, const std::set<std::string>& reached) {
  if (!outcome.violation.empty()) {
    std::cout << "violation: " << outcome.violation << ", after " << outcome.states << " states\n";
    for (const std::string& step : outcome.trace) std::cout << "  " << step << "\n";
    return 1;
  }
  if (!outcome.complete) {
    std::cout << "incomplete: more than " << kMaxStates << " states\n";
    return 2;
  }
  std::cout << "safe: " << outcome.states << " states";
  for (const std::string& goal : reached) std::cout << "; " << goal;
  std::cout << "\n";
  return 0;
}

bool ParseNumber(std::string_view argument, const std::map<std::string_view, int*>& numbers,
                 const std::map<std::string_view, bool*>& switches) {
  const size_t equals = argument.find('=');
  if (equals == std::string_view::npos) return false;
  const std::string_view name = argument.substr(0, equals);
  const char* end = argument.data() + argument.size();
  int value = 0;
  const auto parsed = std::from_chars(argument.data() + equals + 1, end, value);
  if (parsed.ec != std::errc() || parsed.ptr != end) return false;
  if (numbers.contains(name)) *numbers.at(name) = value;
  if (switches.contains(name)) *switches.at(name) = value != 0;
  return numbers.contains(name) || switches.contains(name);
}

bool ParseBound(std::string_view argument, ShardBounds& bounds) {
  const std::map<std::string_view, int*> numbers = {
      {"members", &bounds.members}, {"witnesses", &bounds.witnesses}, {"spares", &bounds.spares},
      {"outside", &bounds.outside}, {"terms", &bounds.terms},         {"records", &bounds.records},
      {"writes", &bounds.writes},   {"wipes", &bounds.wipes},         {"dead", &bounds.dead}};
  const std::map<std::string_view, bool*> switches = {{"restarts", &bounds.restarts},
                                                      {"moves", &bounds.moves},
                                                      {"lease", &bounds.lease},
                                                      {"fixed-wait", &bounds.fixed_wait},
                                                      {"store-on-grant", &bounds.store_on_grant},
                                                      {"disable", &bounds.disable},
                                                      {"compares", &bounds.compares},
                                                      {"damage", &bounds.damage},
                                                      {"alters", &bounds.alters}};
  return ParseNumber(argument, numbers, switches);
}

bool ParseBound(std::string_view argument, LeaseBounds& bounds) {
  return ParseNumber(argument,
                     {{"shards", &bounds.shards},
                      {"elections", &bounds.elections},
                      {"restarts", &bounds.restarts}},
                     {{"ties", &bounds.ties},
                      {"gossip", &bounds.gossip},
                      {"joins", &bounds.joins},
                      {"leaves", &bounds.leaves},
                      {"deletes", &bounds.deletes},
                      {"progress", &bounds.progress}});
}

int CheckShard(std::span<const std::string_view> arguments) {
  ShardBounds bounds;
  for (const std::string_view argument : arguments) {
    if (argument.starts_with(kWithout)) {
      const auto safeguard = ShardSafeguardNamed(argument.substr(kWithout.size()));
      if (!safeguard) return Usage();
      bounds.without = *safeguard;
    } else if (!ParseBound(argument, bounds)) {
      return Usage();
    }
  }
  if (!bounds.Valid()) return Usage();
  std::set<int> acknowledging;
  std::set<int> disabling;
  const auto observe = [&](const ShardState& state, const ShardState& next, const Step& step) {
    if (next.told != state.told) acknowledging.insert(step.first);
    if (state.disabled == 0 && next.disabled != 0) disabling.insert(step.first);
  };
  const Outcome outcome = Explore(ShardModel(bounds), kMaxStates, observe);
  std::set<std::string> reached;
  for (const int node : acknowledging) reached.insert(std::to_string(node) + " acknowledges");
  for (const int node : disabling) reached.insert(std::to_string(node) + " disables");
  return Report(outcome, reached);
}

// For a model without bounds. `goal` names what a state has reached, or is empty.
template <typename Model, typename Safeguard>
int CheckFixed(std::span<const std::string_view> arguments,
               std::optional<Safeguard> (*named)(std::string_view),
               std::string_view (*goal)(const typename Model::State&)) {
  std::optional<Safeguard> without = Safeguard::kNone;
  for (const std::string_view argument : arguments) {
    if (!argument.starts_with(kWithout)) return Usage();
    without = named(argument.substr(kWithout.size()));
    if (!without) return Usage();
  }
  std::set<std::string> reached;
  const auto observe = [&](const auto&, const auto& next, const Step&) {
    if (!goal(next).empty()) reached.emplace(goal(next));
  };
  const Outcome outcome = Explore(Model(*without), kMaxStates, observe);
  return Report(outcome, reached);
}

std::string_view GoalOf(const MigrationState& state) {
  const SlotEntry source = state.source.last_committed();
  return source == SlotEntry::kDeleted     ? "the slot moves"
         : source == SlotEntry::kOwnsAgain ? "the slot stays"
                                           : "";
}

std::string_view GoalOf(const ModeState& state) { return state.guaranteed ? "the mode is on" : ""; }

std::string_view GoalOf(const SeatState& state) {
  return state.known == 1 ? "one node is left" : "";
}

int CheckProvisional(std::span<const std::string_view> arguments) {
  int cause = 0;
  for (const std::string_view argument : arguments) {
    if (!ParseNumber(argument, {{"cause", &cause}}, {})) return Usage();
  }
  if (cause < 1 || cause > 3) return Usage();
  const ProvisionalModel model(static_cast<ProvisionalFlaw>(cause));
  return Report(Explore(model, kMaxStates, [](const auto&...) {}), {});
}

int ExploreLeases(const LeaseBounds& bounds) {
  std::set<int> serving;
  const auto observe = [&](const LeaseState& state, const LeaseState& next, const Step&) {
    for (int node = 0; node < kMaxCandidates; ++node) {
      if (Serves(next.nodes[node]) && !Serves(state.nodes[node])) serving.insert(node);
    }
  };
  const Outcome outcome = Explore(LeaseModel(bounds), kMaxStates, observe);
  std::set<std::string> reached;
  for (const int node : serving) reached.insert(std::to_string(node) + " serves");
  return Report(outcome, reached);
}

int CheckLease(std::span<const std::string_view> arguments) {
  if (!arguments.empty() && arguments[0] == "rules=0.3") {
    return CheckProvisional(arguments.subspan(1));
  }
  LeaseBounds bounds;
  for (const std::string_view argument : arguments) {
    if (argument.starts_with(kWithout)) {
      const auto safeguard = LeaseSafeguardNamed(argument.substr(kWithout.size()));
      if (!safeguard) return Usage();
      bounds.Remove(*safeguard);
    } else if (!ParseBound(argument, bounds)) {
      return Usage();
    }
  }
  return bounds.Valid() ? ExploreLeases(bounds) : Usage();
}

int Check(std::span<const std::string_view> arguments) {
  if (arguments.empty()) return Usage();
  if (arguments[0] == "shard") return CheckShard(arguments.subspan(1));
  if (arguments[0] == "lease") return CheckLease(arguments.subspan(1));
  if (arguments[0] == "migration")
    return CheckFixed<MigrationModel>(arguments.subspan(1), MigrationSafeguardNamed, GoalOf);
  if (arguments[0] == "mode")
    return CheckFixed<ModeModel>(arguments.subspan(1), ModeSafeguardNamed, GoalOf);
  if (arguments[0] == "seats")
    return CheckFixed<SeatModel>(arguments.subspan(1), SeatSafeguardNamed, GoalOf);
  return Usage();
}

}  // namespace
}  // namespace gossamer::models

int main(int argc, char** argv) {
  return gossamer::models::Check(std::vector<std::string_view>(argv + 1, argv + argc));
}
