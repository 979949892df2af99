// A Brief is the first screen of a report: a headline and four figures. The page, the terminal
// and a pipe show the same one, and all of it is derived from Outcomes. Thread safety: values and
// pure functions.
#ifndef GOSSAMER_SIM_REPORT_COMMON_BRIEF_H_
#define GOSSAMER_SIM_REPORT_COMMON_BRIEF_H_

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/measure/outcome.h"
#include "sim/measure/seeds_summary.h"
#include "sim/text/paint.h"

namespace gossamer::sim {

// A shorter refusal of all requests is a side effect of every failover, and is left to the details.
inline constexpr Duration kNotableRefusal = Seconds(1);

struct Tile {
  std::string title;        // "Slots unavailable"
  std::string value;        // "40 %"
  std::string unit;         // "for 23 s"
  std::string note;         // "4 of 10 shards"
  bool lasting = false;     // the harm has not ended when the run does
  std::string spread = {};  // over the seeds: "Worst of 20 seeds: 24 s"
};

struct Brief {
  std::string status;  // "Recovers", "Stays down": of the worst seed
  Tone tone = Tone::kGood;
  std::string verdict;        // the headline
  std::array<Tile, 4> tiles;  // slots, clients, lost writes, recovery
};

// Returns the run that a report shows in detail: of those that did not pass or have warnings the
// one with the worst outcome, else a typical one. It is a part of `seeds`.
const RunReport& ShownRun(const SeedsReport& seeds);

// Describes ShownRun(seeds), and in each tile the worst of all seeds.
Brief BriefOf(const SeedsReport& seeds);

// Returns "30 nodes, 10 shards, 3 zones", "rules valkey-9.1", ..., "seed 4, typical of 20".
std::vector<std::string> SetupOf(const SeedsReport& seeds);

// Returns why one of the runs did not pass, and the expectations that would accept all seeds.
std::vector<std::string> ReasonsOf(const SeedsReport& seeds, const RunReport& run);

// Returns at most `limit` lines about what did not pass in ShownRun(seeds) or against a baseline,
// and one more that counts the rest.
std::vector<std::string> FailuresOf(const SeedsReport& seeds, size_t limit);

// Explains the verdict: "18 passed, 2 failed, 0 inconclusive", or "worse than the baseline".
std::string SeedCountsText(const SeedsReport& seeds);

// A SeedMeasure is the number behind a tile, by which seeds are compared.
struct SeedMeasure {
  std::string_view title;
  size_t tile = 0;
  bool (*applies)(const Outcome&) = nullptr;
  // Returns nothing for a run in which the harm is unknown or does not end. REQUIRES: `applies`.
  std::optional<int64_t> (*of)(const Outcome&) = nullptr;
  std::string (*text)(int64_t) = nullptr;
  const char* missing = "no recovery";  // describes a run without a value
};
std::span<const SeedMeasure> SeedMeasures();

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_COMMON_BRIEF_H_
