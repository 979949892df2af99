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
#include "tests/models/migration_model.h"
#include "tests/models/shard_model.h"

namespace gossamer::models {
namespace {

constexpr size_t kMaxStates = 100'000'000;
constexpr std::string_view kWithout = "without=";

int Usage() {
  std::cerr << "usage: model_check shard [BOUND=NUMBER]... [without=SAFEGUARD]\n"
               "       model_check migration [without=SAFEGUARD]\n"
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
                                                      {"disable", &bounds.disable}};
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

int CheckMigration(std::span<const std::string_view> arguments) {
  std::optional<MigrationSafeguard> without = MigrationSafeguard::kNone;
  for (const std::string_view argument : arguments) {
    if (!argument.starts_with(kWithout)) return Usage();
    without = MigrationSafeguardNamed(argument.substr(kWithout.size()));
    if (!without) return Usage();
  }
  std::set<std::string> reached;
  const auto observe = [&](const MigrationState&, const MigrationState& next, const Step&) {
    if (next.source.last_committed() == SlotEntry::kDeleted) reached.insert("the slot moves");
    if (next.source.last_committed() == SlotEntry::kOwnsAgain) reached.insert("the slot stays");
  };
  const Outcome outcome = Explore(MigrationModel(*without), kMaxStates, observe);
  return Report(outcome, reached);
}

int Check(std::span<const std::string_view> arguments) {
  if (arguments.empty()) return Usage();
  if (arguments[0] == "shard") return CheckShard(arguments.subspan(1));
  if (arguments[0] == "migration") return CheckMigration(arguments.subspan(1));
  return Usage();
}

}  // namespace
}  // namespace gossamer::models

int main(int argc, char** argv) {
  return gossamer::models::Check(std::vector<std::string_view>(argv + 1, argv + argc));
}
