// The progress property of the lease model; README.md states it.
#ifndef GOSSAMER_TESTS_MODELS_LEASE_PROGRESS_H_
#define GOSSAMER_TESTS_MODELS_LEASE_PROGRESS_H_

#include <optional>

#include "tests/models/explorer.h"
#include "tests/models/lease_rules.h"
#include "tests/models/lease_state.h"

namespace gossamer::models {

// Returns a set of nodes, as a bit mask, that should recover while all others are silent but does
// not. `recovered` caches the cases that passed.
std::optional<int> FindStuckMajority(const LeaseRules& rules, const LeaseState& state,
                                     VisitedSet& recovered);

}  // namespace gossamer::models

#endif  // GOSSAMER_TESTS_MODELS_LEASE_PROGRESS_H_
