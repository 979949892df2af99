#include "tools/gossamer_sim/replay/input_ring.h"

#include <filesystem>
#include <utility>

#include "tools/gossamer_sim/run/scenario_file.h"
#include "tools/input_log/input_log.h"

namespace gossamer::tool {

std::optional<InputRing> ReadInputRing(const std::string& path) {
  std::optional<std::string> segment = ReadFileBytes(path, kMaxInputLogBytes);
  if (!segment) return std::nullopt;
  const std::string before = PreviousSegment(path);
  std::optional<std::string> previous = std::string();
  if (std::filesystem::exists(before)) previous = ReadFileBytes(before, kMaxInputLogBytes);
  if (!previous) return std::nullopt;
  return InputRing{*std::move(previous), *std::move(segment)};
}

}  // namespace gossamer::tool
