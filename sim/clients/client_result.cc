#include "sim/clients/client_result.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"

namespace gossamer::sim {

std::string CauseText(const ExemptionCause& cause) {
  const auto seconds = [](Instant at) {
    const int64_t ms = std::max<int64_t>(at.us / 1000, 0);
    return absl::StrCat(ms / 1000, ".", absl::Dec(ms % 1000, absl::kZeroPad3));
  };
  const std::string period = cause.until == kNever ? absl::StrCat("from ", seconds(cause.from))
                             : cause.until == cause.from
                                 ? absl::StrCat("at ", seconds(cause.from))
                                 : absl::StrCat(seconds(cause.from), " to ", seconds(cause.until));
  const bool all = cause.node == ExemptionCause::kAllNodes;
  return absl::StrCat(all ? "all nodes" : absl::StrCat("node ", cause.node), ", ", period,
                      " s: ", cause.event);
}

void HistoryVerdict::Report(Instant at, uint32_t node, std::string text, std::string known_bug) {
  if (!known_bug.empty() && std::ranges::count(violations, known_bug, &Violation::known_bug) > 0)
    return;
  const auto later = std::ranges::upper_bound(violations, at, {}, &Violation::at);
  violations.insert(later, {at, node, std::move(text), std::move(known_bug)});
  if (violations.size() > ClientResult::kNamed) violations.pop_back();
}

void HistoryVerdict::Count(Instant at, uint32_t node, std::string_view exemption) {
  ++(exemption.empty() ? judged : excused);
  if (exemption.empty() || ++exemptions[std::string(exemption)] > 1) return;
  causes.emplace(exemption, ExemptionCause{node, at, at, std::string(exemption)});
}

void HistoryVerdict::CountCase(const Exemption& exemption) {
  if (exemption) {
    GOSSAMER_CHECK(!exemption.cause.event.empty() && exemption.cause.from <= exemption.cause.until);
    if (!causes.contains(exemption.reason)) causes.emplace(exemption.reason, exemption.cause);
  }
  Count(exemption.cause.from, exemption.cause.node, exemption ? exemption.reason : "");
}

void HistoryVerdict::Add(const HistoryVerdict& other) {
  judged += other.judged;
  excused += other.excused;
  for (const auto& [reason, count] : other.exemptions) exemptions[reason] += count;
  causes.insert(other.causes.begin(), other.causes.end());
  for (const Violation& one : other.violations) Report(one.at, one.node, one.text, one.known_bug);
}

}  // namespace gossamer::sim
