// A Shard is one machine's share of a series of runs. Work items are numbered from 0 and assigned
// round-robin. Thread safety: values, a pure function.
#ifndef GOSSAMER_SIM_SWEEP_SHARD_H_
#define GOSSAMER_SIM_SWEEP_SHARD_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace gossamer::tool {

inline constexpr uint64_t kMaxShards = 1'000'000;

struct Shard {
  uint64_t number = 1;  // from 1
  uint64_t of = 1;

  bool IsValid() const { return number > 0 && number <= of && of <= kMaxShards; }
  bool Has(uint64_t index) const { return index % of == number - 1; }
  // Returns how many of the first `count` it has.
  uint64_t CountOf(uint64_t count) const { return count / of + (count % of >= number ? 1 : 0); }
  // Returns this shard with the number of shards limited to `count`, so that none is empty.
  Shard Among(uint64_t count) const { return {number, std::min(of, count)}; }

  friend bool operator==(const Shard&, const Shard&) = default;
};

// Reads "2/8".
absl::StatusOr<Shard> ParseShard(std::string_view text);

// Returns "2of8", for names of files.
std::string FileWord(const Shard& shard);

// Says which shards have no results or too few: "results are missing, all of shards 2, 5-7, a part
// of shard 1 (of 8)". Returns nothing without such shards. The numbers rise.
std::string MissingText(const std::vector<uint64_t>& missing,
                        const std::vector<uint64_t>& unfinished, uint64_t of);

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_SHARD_H_
