// The crashes of Valkey that tools/manual/evidence/bugs.md lists. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_EVIDENCE_KNOWN_CRASHES_H_
#define GOSSAMER_SIM_CHECK_EVIDENCE_KNOWN_CRASHES_H_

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

// The text of a failure ends with these facts where they apply.
inline constexpr char kAofHasHole[] = "; the file has a hole";
inline constexpr char kAfterPowerLoss[] = "; after a power loss";

// These two return the name of the bug, or an empty string. With the first, a node cannot start
// again until an operator repairs its files.
inline std::string_view KnownFileDamageOf(const ProgramFailure& failure) {
  const auto says = [&](const char* part) { return failure.text.find(part) != std::string::npos; };
  if (says("Bad file format") && says(kAofHasHole)) return "aof_hole_after_short_write";
  return says("is not the last file") && says(kAfterPowerLoss) ? "older_aof_torn" : "";
}

inline std::string_view KnownCrashOf(const ProgramFailure& failure) {
  const auto says = [&](const char* part) { return failure.text.find(part) != std::string::npos; };
  if (says("myself->numslots == 0") && says("`cluster addslots") && says("`cluster replicate"))
    return "replica_adds_slots";
  if (!says("isPausedActions(PAUSE_ACTION_REPLICA)")) return KnownFileDamageOf(failure);
  if (HasFrame(failure, "propagateSyncSlotsFinish")) return "import_fails_during_pause";
  const bool resets = says("`cluster reset") || says("`cluster replicate NO ONE");
  return resets ? "reset_during_pause" : "";
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_EVIDENCE_KNOWN_CRASHES_H_
