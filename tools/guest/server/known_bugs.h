// Which versions of Valkey and Redis have the bugs of tools/manual/evidence/bugs.md.
// Thread safety: pure functions.
#ifndef GOSSAMER_TOOLS_GUEST_SERVER_KNOWN_BUGS_H_
#define GOSSAMER_TOOLS_GUEST_SERVER_KNOWN_BUGS_H_

#include <cstdint>
#include <span>
#include <string_view>

#include "tools/guest/server/program.h"

namespace gossamer::real {

// The versions of one product that have a bug.
struct AffectedVersions {
  // Stands for a fix that no release has yet. All series after the known ones get it.
  static constexpr std::string_view kDevelopment = "unstable";

  // The first version with the bug, "0" if it is older than the supported ones, or empty if the
  // product has never had it.
  std::string_view since = {};
  // The first fixed release of each series that has one, in ascending order and separated by ", ".
  // The last entry also fixes all later series.
  std::string_view fixed_in = {};
};

struct KnownBug {
  // Where a violation can show.
  enum class Reach : uint8_t {
    kProcess,  // only in a process that has the bug
    kCluster,  // also on other nodes, or after an upgrade
  };

  std::string_view name;
  Reach reach;
  AffectedVersions valkey;
  AffectedVersions redis;
};

std::span<const KnownBug> KnownBugs();
// REQUIRES: the catalog has this name.
const KnownBug& KnownBugNamed(std::string_view name);

// A version that is newer than the catalog keeps the bugs for which no fix is known. So does a
// development build, which calls itself 255.255.255. gossamer-server has none of the bugs.
bool HasBug(const Program& program, const KnownBug& bug);

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_GUEST_SERVER_KNOWN_BUGS_H_
