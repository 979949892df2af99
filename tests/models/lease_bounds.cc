#include "tests/models/lease_bounds.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <string>
#include <string_view>

namespace gossamer::models {
namespace {

constexpr int kMaxEvents = 6;

// In the order of LeaseSafeguard.
constexpr std::string_view kNames[] = {
    "save-fence",       "save-promotion",  "vote-carries",   "answer-carries", "discount-votes",
    "discount-grants",  "fenced-self",     "current-voters", "member-refuses", "other-voters",
    "some-vote",        "wait-votes",      "wait-own-grant", "any-member",     "report-restart",
    "report-promotion", "report-own-vote", "save-wait",      "sibling-fence",  "inherit-wait",
    "give-up",          "floor",           "floor-for-all",  "delete-late",    "delete-saved",
    "keep-open-fence",  "withdraw",        "re-election",    "fresh-fences",   "takeover",
    "own-fence",        "refuse-fenced",   "one-grant",      "learn-fence",    "vote-once",
    "stale-claim"};
static_assert(std::size(kNames) == static_cast<size_t>(LeaseSafeguard::kCount));

bool ShardsFit(const std::string& digits) {
  int nodes = 0;
  int candidates = 0;
  for (const char digit : digits) {
    const int members = digit - '0';
    if (members < 1 || (members > 1 && nodes != candidates)) return false;
    nodes += members;
    if (members > 1) candidates += members;
  }
  return nodes <= kMaxLeaseNodes && candidates > 0 && candidates <= kMaxCandidates;
}

}  // namespace

std::optional<LeaseSafeguard> LeaseSafeguardNamed(std::string_view name) {
  const auto* found = std::ranges::find(kNames, name);
  if (found == std::end(kNames)) return std::nullopt;
  return static_cast<LeaseSafeguard>(found - std::begin(kNames));
}

bool LeaseBounds::Valid() const {
  if (std::min(elections, restarts) < 0 || std::max(elections, restarts) > kMaxEvents) return false;
  if ((joins || leaves) && (joins == leaves || shards % 10 != 1)) return false;
  return ShardsFit(std::to_string(shards));
}

}  // namespace gossamer::models
