// The crashes of Valkey that tools/manual/evidence/bugs.md lists. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_MODEL_COMMON_KNOWN_CRASHES_H_
#define GOSSAMER_SIM_MODEL_COMMON_KNOWN_CRASHES_H_

#include <algorithm>
#include <string>
#include <string_view>

#include "sim/model/common/observer.h"

namespace gossamer::sim {

inline bool HasFrame(const ProgramFailure& failure, std::string_view function) {
  return std::ranges::any_of(failure.backtrace, [function](const std::string& frame) {
    return frame.find(function) != std::string::npos;
  });
}

// Returns the name of the bug, or an empty string.
inline std::string_view KnownCrashOf(const ProgramFailure& failure) {
  const bool writes_in_pause = failure.text.find("!isPausedActions") != std::string::npos;
  return writes_in_pause && HasFrame(failure, "propagateSyncSlotsFinish")
             ? "import_fails_during_pause"
             : "";
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_COMMON_KNOWN_CRASHES_H_
