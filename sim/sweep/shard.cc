#include "sim/sweep/shard.h"

#include "absl/status/status.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/text/text_format.h"

namespace gossamer::tool {

absl::StatusOr<Shard> ParseShard(std::string_view text) {
  Shard shard;
  const size_t slash = text.find('/');
  const bool pair = slash != std::string_view::npos &&
                    ParseU64(text.substr(0, slash), &shard.number) &&
                    ParseU64(text.substr(slash + 1), &shard.of);
  if (!pair || shard.of == 0 || shard.of > kMaxShards) {
    return absl::InvalidArgumentError(Quoted(text) +
                                      " is not a shard, expected I/N: part I of N, such as 1/4");
  }
  if (shard.number == 0 || shard.number > shard.of) {
    const std::string of = "/" + std::to_string(shard.of);
    return absl::InvalidArgumentError("there is no shard " + Quoted(text) + ", expected 1" + of +
                                      (shard.of > 1 ? " to " + std::to_string(shard.of) + of : ""));
  }
  return shard;
}

std::string FileWord(const Shard& shard) {
  return std::to_string(shard.number) + "of" + std::to_string(shard.of);
}

std::string MissingText(const std::vector<uint64_t>& missing,
                        const std::vector<uint64_t>& unfinished, uint64_t of) {
  if (missing.empty() && unfinished.empty()) return "";
  const auto shards = [](const std::vector<uint64_t>& numbers) {
    return (numbers.size() == 1 ? "shard " : "shards ") + sim::RangesText(numbers);
  };
  std::string text = "results are missing";
  if (!missing.empty()) text += ", all of " + shards(missing);
  if (!unfinished.empty()) text += ", a part of " + shards(unfinished);
  return text + " (of " + std::to_string(of) + ")";
}

}  // namespace gossamer::tool
