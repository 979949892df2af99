// MergeSweeps() puts the results of a sweep's shards together, as if one machine had run them all.
//
// Files may also overlap or be merged ones: a run counts once. Runs of different studies are an
// error, as are two results of one run that differ. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_SWEEP_SWEEP_MERGE_H_
#define GOSSAMER_SIM_SWEEP_SWEEP_MERGE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/sweep/sweep_file.h"
#include "sim/sweep/sweep_line.h"

namespace gossamer::tool {

struct NamedSweepFile {
  std::string path;  // for messages
  SweepFile file;
};

struct MergedSweep {
  std::vector<SweepLine> lines;    // by cell and seed, without marks
  std::string until;               // what ended the cells; empty: none
  uint64_t min_seeds = 0;          // with `until`
  std::vector<std::string> twice;  // what is there more than once, a sentence each
  std::string missing;             // what is not there; empty: nothing
};

// An error begins with "path:line: ".
absl::StatusOr<MergedSweep> MergeSweeps(std::vector<NamedSweepFile> files);

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_SWEEP_MERGE_H_
