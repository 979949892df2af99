// Keeps the state space of the lease model small without hiding a violation.
#ifndef GOSSAMER_TESTS_MODELS_LEASE_REDUCTION_H_
#define GOSSAMER_TESTS_MODELS_LEASE_REDUCTION_H_

#include "tests/models/lease_rules.h"
#include "tests/models/lease_state.h"

namespace gossamer::models {

// Clears what no later step reads.
void Normalize(const LeaseRules& rules, LeaseState& s);

// False if the step is not needed to reach two writers.
bool MayLeadToTwoWriters(const LeaseRules& rules, const LeaseState& s, const LeaseState& next);

// Of two interchangeable voters without replicas, only the first needs to act.
bool MirrorsPrevious(const LeaseRules& rules, const LeaseState& s, int node);

}  // namespace gossamer::models

#endif  // GOSSAMER_TESTS_MODELS_LEASE_REDUCTION_H_
