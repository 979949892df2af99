// A Profile is a column of weights for the one generator: which settings and operations a run
// favors. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_FUZZ_PROFILE_H_
#define GOSSAMER_SIM_FUZZ_PROFILE_H_

#include <cstddef>
#include <cstdint>

#include "core/base/rng.h"
#include "sim/fuzz/draw_scenario.h"
#include "sim/scenario/expect/durable_promise.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

enum class Profile : uint8_t {
  kProtocol,  // any size and node timeout; mostly without keys
  kData,      // small, with mixed clients and extreme directives
  kSync,      // the same with synchronous replication
};
inline constexpr size_t kProfiles = 3;

// Runs with mixed clients have at most so many nodes, unless the wishes ask for more.
inline constexpr int64_t kDataRunNodes = 9;

// Says whether the run follows procedures of the manual (procedures.h). It is a data or a sync run.
inline bool DrawsProcedures(uint64_t seed, const FuzzWishes& wishes) {
  const bool unrestricted = !wishes.sync_only && !wishes.data_only && !wishes.protocol_only &&
                            wishes.against.empty() && wishes.min_nodes <= kDataRunNodes &&
                            wishes.rules == "gossamer" && !wishes.for_programs &&
                            !wishes.errors_only;
  return wishes.procedures_only || (unrestricted && Rng(seed, "fuzz-procedures").Chance(1, 32));
}

// A run with keys costs as much as twenty without, so each profile gets a similar share of the
// time. On a binary, all runs cost about the same.
inline Profile DrawProfile(uint64_t seed, const FuzzWishes& wishes) {
  if (wishes.sync_only) return Profile::kSync;
  if (wishes.data_only) return Profile::kData;
  if (DrawsProcedures(seed, wishes))
    return Rng(seed, "fuzz-profile").Chance(1, 2) ? Profile::kSync : Profile::kData;
  if (wishes.protocol_only || !wishes.against.empty() || wishes.min_nodes > kDataRunNodes) {
    return Profile::kProtocol;
  }
  const uint64_t draw = Rng(seed, "fuzz-profile").Below(16);
  if (draw == 0 && wishes.rules == "gossamer") return Profile::kSync;
  return draw < (wishes.for_programs ? 10 : 3) ? Profile::kData : Profile::kProtocol;
}

inline Profile ProfileOf(const Scenario& scenario) {
  if (StartsWithSyncReplication(scenario)) return Profile::kSync;
  return scenario.workload && scenario.workload->mixed ? Profile::kData : Profile::kProtocol;
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_PROFILE_H_
