#include "sim/report/common/group_text.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/measure/outcome_text.h"
#include "sim/model/common/group_report.h"
#include "sim/report/common/rounded_text.h"
#include "sim/report/common/step_text.h"
#include "sim/text/text_format.h"

namespace gossamer::sim {
namespace {

std::string FailoverText(const GroupSpec& group, const GroupFailover& one) {
  std::vector<std::string> parts;
  const auto add = [&parts](const std::optional<Instant>& at, const std::string& what) {
    if (at) parts.push_back(absl::StrCat(what, " at ", SecondsText(*at - Instant{}), " s"));
  };
  add(one.down_at, "down");
  add(one.requested_at, "failover requested");
  add(one.suspected_at, "SDOWN");
  add(one.agreed_at, "ODOWN");
  add(one.elected_at, absl::StrCat("node ", one.leader, " elected"));
  add(one.promoted_at, absl::StrCat("node ", one.successor, " promoted"));
  if (one.promoted_at && group.control == GroupSpec::Control::kEndpoint)
    add(*one.promoted_at + group.dns_ttl, "name moved (dns_ttl)");
  if (parts.empty()) add(one.ended_at, "replaced");
  std::string text = absl::StrCat("Primary ", one.primary, ": ", Joined(parts, ", "));
  if (one.attempts > 1) absl::StrAppend(&text, "; ", one.attempts, " attempts");
  if (!one.promoted_at) return text + ". No failover: " + one.obstacle + ".";
  for (const std::string& delay : one.delays) absl::StrAppend(&text, ". Delayed: ", delay);
  if (!one.successor_had_synced) text += ". The new primary had not synchronized since its start";
  return text + ".";
}

}  // namespace

std::string GroupSizeText(const Scenario& scenario) {
  const auto sentinels = static_cast<uint64_t>(scenario.group->sentinels);
  return Plural(static_cast<uint64_t>(1 + scenario.replicas_per_shard), "server") +
         (sentinels == 0 ? "" : ", " + Plural(sentinels, "Sentinel"));
}

std::string GroupControlText(const GroupSpec& group) {
  if (group.control == GroupSpec::Control::kNone) return "no automatic failover";
  const std::string time = RoundedLength(group.DetectionTime());
  return group.control == GroupSpec::Control::kSentinel
             ? absl::StrCat("quorum ", group.quorum, ", down after ", time)
             : absl::StrCat("failover after ", time, ", DNS lifetime ",
                            RoundedLength(group.dns_ttl));
}

std::vector<std::string> FailoverLines(const RunReport& run) {
  constexpr size_t kMostShown = 8;
  if (run.group == nullptr) return {};
  const std::vector<GroupFailover>& all = run.group->failovers;
  std::vector<std::string> lines;
  if (all.size() > kMostShown)
    lines.push_back(Plural(all.size() - kMostShown, "earlier occasion") + " are left out.");
  for (size_t i = all.size() - std::min(all.size(), kMostShown); i < all.size(); ++i)
    lines.push_back(run.names.Named(FailoverText(*run.scenario.group, all[i])));
  if (run.group->two_primaries > Duration{})
    lines.push_back("Two primaries accepted writes for " + LengthText(run.group->two_primaries) +
                    ".");
  return lines;
}

void AddGroupEvents(const RunReport& run, std::vector<StoryEntry>* story) {
  if (run.group == nullptr) return;
  for (const GroupFailover& one : run.group->failovers) {
    if (one.elected_at)
      story->push_back({*one.elected_at,
                        Capitalized(run.names.Text(one.leader)) + " is elected.",
                        {{one.leader}}});
    if (one.promoted_at) {
      story->push_back({*one.promoted_at,
                        absl::StrCat("Node ", one.successor, " is promoted."),
                        {{one.successor}}});
    } else if (one.ended_at < run.result.ended_at) {
      story->push_back({one.ended_at, "No failover: " + run.names.Named(one.obstacle) + "."});
    }
  }
}

}  // namespace gossamer::sim
