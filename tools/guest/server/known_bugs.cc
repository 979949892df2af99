#include "tools/guest/server/known_bugs.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <vector>

#include "core/base/check.h"
#include "core/base/strings.h"

namespace gossamer::real {
namespace {

using enum KnownBug::Reach;
using VersionNumber = std::array<int, 3>;

constexpr AffectedVersions kAll = {"0"};
constexpr AffectedVersions kNone = {};
constexpr std::string_view kUnreleased = AffectedVersions::kDevelopment;
// A fix in kUnreleased applies from these versions on.
constexpr VersionNumber kNextValkey = {9, 3, 0};
constexpr VersionNumber kNextRedis = {8, 13, 0};

// The catalog links the fixes. SOURCE: tools/manual/evidence/bugs.md.
constexpr KnownBug kKnownBugs[] = {
    {"moved_slots_power_cut", kCluster, kAll, kAll},
    {"minutes_old_fail", kProcess, kAll, kAll},
    {"foreign_heir", kCluster, kAll, {"0", "8.12.0"}},
    {"former_voter", kProcess, kAll, kAll},
    {"missed_slot", kCluster, kAll, kAll},
    {"wrong_source", kCluster, {"8.0.0"}, kNone},
    {"saved_suspicion", kProcess, kAll, kAll},
    {"stuck_link", kCluster, {"0", "7.2.16, 8.0.13, 8.1.12, 9.0.8, 9.1.4, 9.2.0"}, kAll},
    {"voter_behind", kCluster, kAll, kAll},
    {"last_words", kProcess, kAll, kAll},
    {"missed_news", kCluster, kAll, kAll},
    {"replaced_primary", kCluster, {"8.0.0"}, kNone},
    {"reported_winner", kProcess, kAll, kAll},
    {"stranger_after_outage", kCluster, {"8.1.0"}, kNone},
    {"circle_of_siblings", kCluster, {"8.0.0"}, kNone},
    {"endless_primary_lookup",
     kProcess,
     {"0", "7.2.17, 8.0.14, 8.1.13, 9.0.9, 9.1.5, 9.2.1"},
     {"7.2.0"}},
    {"quorum_after_restart", kProcess, kAll, kAll},
    {"vote_before_save", kProcess, kAll, kAll},
    {"clock_steps_back", kProcess, kAll, kAll},
    {"failover_at_offset_zero", kCluster, kAll, kAll},
    {"import_fails_during_pause", kProcess, {"9.0.0", "9.0.8, 9.1.4, 9.2.0"}, kNone},
    {"reset_during_pause", kProcess, {"9.0.0"}, {"8.12.0"}},
    {"aof_hole_after_short_write", kCluster, {"0", kUnreleased}, kAll},
    {"older_aof_torn", kCluster, kAll, kAll},
    {"late_votes", kCluster, {"0", "9.2.0"}, kAll},
    {"wait_in_script", kProcess, {"0", "8.0.0"}, kAll},
    {"dual_channel_skips_aof", kCluster, {"9.1.0", kUnreleased}, kNone},
    {"rewrite_skips_import", kCluster, {"9.0.0", kUnreleased}, kNone},
    {"reset_keeps_aof", kProcess, kAll, {"0", "8.12.0"}},
    {"torn_transaction", kCluster, {"0", "7.2.15, 8.0.11, 8.1.10, 9.0.6, 9.1.2, 9.2.0"}, kAll},
    {"pause_ends_before_handover", kProcess, kAll, kAll},
    {"replica_adds_slots", kProcess, {"0", "7.2.17, 8.0.14, 8.1.13, 9.0.9, 9.1.5, 9.2.0"}, kAll},
    {"rewrite_drops_pending", kProcess, {"0", "7.2.17, 8.0.14, 8.1.13, 9.0.9, 9.1.5, 9.2.2"}, kAll},
    {"import_command_split", kCluster, {"9.0.0"}, kNone},
    {"source_resumes_after_handover", kCluster, {"9.0.0"}, kNone},
    {"setslot_after_failover", kProcess, {"8.0.0"}, kNone},
    {"import_mixes_databases", kCluster, {"9.0.0", "9.0.7, 9.1.3, 9.2.0"}, kNone},
    {"export_omits_select", kCluster, {"9.0.0", "9.0.7, 9.1.3, 9.2.0"}, kNone},
    {"primary_follows_replica", kCluster, {"8.0.0"}, kNone},
    {"vote_in_priority_poll", kProcess, {"9.2.0"}, kNone},
    {"export_skips_after_script", kCluster, {"9.0.0"}, kNone},
    {"slotless_primary", kProcess, {"0", "7.2.6, 8.0.0"}, kAll},
};

// A part that is missing, or is no number, counts as 0.
VersionNumber NumberOfVersion(std::string_view text) {
  VersionNumber number = {};
  const std::vector<std::string_view> parts = SplitWords(text, ".");
  for (size_t i = 0; i < std::min(parts.size(), number.size()); ++i)
    std::from_chars(parts[i].data(), parts[i].data() + parts[i].size(), number[i]);
  return number;
}

}  // namespace

std::span<const KnownBug> KnownBugs() { return kKnownBugs; }

const KnownBug& KnownBugNamed(std::string_view name) {
  const auto* const bug = std::ranges::find(kKnownBugs, name, &KnownBug::name);
  GOSSAMER_CHECK(bug != std::end(kKnownBugs));
  return *bug;
}

bool HasBug(const Program& program, const KnownBug& bug) {
  const bool is_valkey = program.kind == ProgramKind::kValkey;
  const AffectedVersions& affected = is_valkey ? bug.valkey : bug.redis;
  const VersionNumber version = NumberOfVersion(program.version);
  if (program.ours() || affected.since.empty() || version < NumberOfVersion(affected.since))
    return false;
  const VersionNumber next = is_valkey ? kNextValkey : kNextRedis;
  const std::vector<std::string_view> fixes = SplitWords(affected.fixed_in, ", ");
  return std::ranges::none_of(fixes, [&](std::string_view text) {
    const VersionNumber fix = text == kUnreleased ? next : NumberOfVersion(text);
    const bool is_of_series = fix[0] == version[0] && fix[1] == version[1];
    return version >= fix && (is_of_series || text == fixes.back());
  });
}

}  // namespace gossamer::real
