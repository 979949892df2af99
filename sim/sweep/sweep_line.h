// A SweepLine is one run of a sweep, as a line of JSON that fits SweepSchema(). Thread safety:
// values, pure functions.
#ifndef GOSSAMER_SIM_SWEEP_SWEEP_LINE_H_
#define GOSSAMER_SIM_SWEEP_SWEEP_LINE_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "nlohmann/json.hpp"
#include "sim/measure/run_report.h"
#include "sim/scenario/load/study.h"
#include "sim/sweep/results.h"
#include "sim/sweep/shard.h"

namespace gossamer::tool {

inline constexpr int kSweepSchemaVersion = 1;

// A ShardMark says to which part of which sweep a run belongs, so that whoever merges the parts can
// tell what is missing.
struct ShardMark {
  Shard shard;
  std::string plan;        // a hash of which runs the whole sweep has
  uint64_t runs = 0;       // of the whole sweep; 0 with `until`, which decides it on the way
  std::string until;       // as ParseUntil takes it; empty: none
  uint64_t min_seeds = 0;  // with `until`

  friend bool operator==(const ShardMark&, const ShardMark&) = default;
};

struct SweepLine {
  std::string sweep;
  std::vector<std::pair<std::string, std::string>> cell;  // axis, label
  uint64_t cell_index = 0;                                // in the scenario's order
  uint64_t seed = 0;
  std::string hash;  // of everything that the run depends on but the seed
  std::string build;
  std::string digest;
  std::string verdict;
  int64_t nodes = 0;
  uint64_t virtual_us = 0;
  uint64_t wall_us = 0;
  FigureValues figures;
  std::optional<ShardMark> mark;           // of a run that a shard made
  std::vector<int64_t> unserved_shards;    // see sim::Outcome
  std::optional<Definitions> definitions;  // lines of release 0.5.0 or earlier have none
  // Of a line that was read: the figures that its release knew, but that did not happen.
  std::set<std::string> null_figures;
};

// Returns the hash that lines of a cell carry: of its scenario, and of options that change its
// runs.
std::string SweepHash(uint64_t cell_hash, const std::optional<std::string>& rules,
                      const std::optional<std::string>& cpu);

// Returns what a run says of itself; its sweep and cell are the caller's.
SweepLine LineOf(const sim::RunReport& report, const std::string& hash);
// Returns the line of a run of cell number `index`.
SweepLine LineOf(const sim::Study& study, size_t index, const std::string& hash,
                 const sim::RunReport& report);

// Returns the line without a newline.
std::string WriteLine(const SweepLine& line);
// Returns nothing when the text is no such line. The input is untrusted; nothing is thrown.
std::optional<SweepLine> ReadLine(std::string_view text);

// Returns the JSON Schema of a line.
nlohmann::ordered_json SweepSchema();

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_SWEEP_LINE_H_
