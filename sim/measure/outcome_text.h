// These functions put the parts of an Outcome into words, for headlines and verdicts alike.
//
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_MEASURE_OUTCOME_TEXT_H_
#define GOSSAMER_SIM_MEASURE_OUTCOME_TEXT_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/measure/outcome.h"

namespace gossamer::sim {

// Returns "7.2 s", "350 ms" or "12 min 30 s".
std::string LengthText(Duration length);
// Returns "6.7 %" or "less than 0.1 %", and "100 %" only for all slots.
std::string SlotShareText(uint32_t slots);
// Returns "shard 7" or "shards 1, 2, 3, 4, 5, 6 and 2 more". REQUIRES: there is at least one.
std::string ShardsText(std::span<const int64_t> shards);
// Returns "20 of 20 seeds" or "3 of 20 seeds (5, 7, 19)". REQUIRES: `seeds` are sorted.
std::string SeedCountText(std::span<const uint64_t> seeds, size_t all);

// Returns "33.3 % of the slots have no server at the end (shard 2)". REQUIRES: down_at_end().
std::string UnservedText(const Outcome& outcome);

// These return what is wrong at the end, as a clause in lower case, or an empty text:
// "service never recovers: 33.3 % of the slots have no server at the end (shard 2); cause: ...".
std::string ServiceProblem(const Outcome& outcome);
// "7 of 10 clients never recover: 4,833 requests still hang at the end, for up to 35.0 s".
std::string ClientProblem(const Outcome& outcome);

// "the application had not recovered after 25 s: commands hang; 49 have no reply, ...".
std::string ApplicationProblem(const Outcome& outcome);

// Returns "it is unknown whether 12 acknowledged writes are lost".
std::string UnknownWritesText(uint64_t writes);
// Returns "a restart may have erased shard 2, which had no keys to show it".
std::string UnverifiedText(std::span<const int64_t> shards);
// Returns "shard 0 has no replica in sync at the end", or an empty text if no shard has been
// without one of its copies.
std::string CopiesText(const ShardCopies& copies);
// Returns a clause for everything that is wrong at the end, the most serious first.
std::vector<std::string> ProblemsOf(const Outcome& outcome);

struct DamageWords {
  const char* key;     // in files: "erased-shards"
  const char* status;  // "Loses data"
  const char* clause;  // "shards lose all their data"
};
// An empty `kind` stands for no damage.
DamageWords WordsOf(std::optional<DamageKind> kind);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_OUTCOME_TEXT_H_
