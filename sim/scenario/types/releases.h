// These functions translate the server versions that people know into rule sets.
//
// Releases that behave alike in what the simulator models share a rule set
// (core/cluster/settings/rules.h). SOURCE: core/cluster/RULES.md, "Rule sets". Thread safety: pure
// functions.
#ifndef GOSSAMER_SIM_SCENARIO_TYPES_RELEASES_H_
#define GOSSAMER_SIM_SCENARIO_TYPES_RELEASES_H_

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/types/units.h"

namespace gossamer::sim {

// All patch releases of one minor version.
struct ReleaseSeries {
  std::string_view name;  // "valkey-7.2"
  std::string_view rules;
};

// Returns the known series: those of Redis, then those of Valkey, each from the oldest on.
std::span<const ReleaseSeries> KnownReleases();

// Returns the names of the rule sets, then those of the series that are not among them.
std::vector<std::string_view> ReleaseNames();

struct RulesChoice {
  std::string rules;  // a name that FindRules knows
  // "Valkey 7.2.5 is simulated with the rule set redis-7"; empty if the text named the rule set.
  std::string note;
  bool exact = true;  // false: the version is unknown, and `rules` are the nearest ones
};

// Reads the name of a rule set or a version: "valkey-7.2", "redis-7.0.15", "Redis 8", "8.1.3",
// "valkey:8.1-alpine". A major version stands for its first series. A number alone is refused if
// Redis and Valkey both have that version and their rule sets differ. An unknown version of a
// named product gets the nearest rule set, unless it is older than all known ones.
Parsed<RulesChoice> ParseRules(std::string_view text);

// Returns a regular expression (ECMAScript, without anchors) for the versions that ParseRules
// reads. It also matches the numbers that are refused as ambiguous or too old.
std::string ReleasePattern();

// Returns the rule set of the newest series of `product` that is not newer than this version, or of
// its oldest one. REQUIRES: `product` is "redis" or "valkey".
std::string_view NearestRuleSet(std::string_view product, int major, int minor);

// Returns "results may be optimistic unless ...", or an empty text if no bug is
// known that the version has and its rule set lacks.
std::string MissingBugsText(std::string_view product, int major, int minor);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_TYPES_RELEASES_H_
