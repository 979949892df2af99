#include "sim/check/common/verdict.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/utf8.h"

namespace gossamer::sim {

std::string_view VerdictName(Verdict verdict) {
  switch (verdict) {
    case Verdict::kPass:
      return "pass";
    case Verdict::kFail:
      return "fail";
    case Verdict::kInconclusive:
      break;
  }
  return "inconclusive";
}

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

uint64_t InvariantVerdict::exempt() const {
  uint64_t all = 0;
  for (const auto& [reason, count] : exemptions) all += count;
  return all;
}

Verdict InvariantVerdict::result() const {
  if (!violations.empty()) return Verdict::kFail;
  return judged > 0 ? Verdict::kPass : Verdict::kInconclusive;
}

void InvariantVerdict::Record(Instant at, uint32_t node, std::string text,
                              std::string_view known_bug) {
  ++judged;
  const auto is_alike = [&](const Violation& one) {
    return one.known_bug.empty() == known_bug.empty();
  };
  if (std::cmp_greater_equal(std::ranges::count_if(violations, is_alike), kKept)) {
    ++unlisted;
    return;
  }
  if (!known_bug.empty()) text.append("; known bug ").append(known_bug);
  violations.push_back({invariant, at, node, std::move(text), std::string(known_bug)});
}

void InvariantVerdict::Report(Instant at, uint32_t node, std::string text, std::string known_bug) {
  if (!known_bug.empty() && std::ranges::count(violations, known_bug, &Violation::known_bug) > 0)
    return;
  const auto later = std::ranges::upper_bound(violations, at, {}, &Violation::at);
  violations.insert(later, {invariant, at, node, std::move(text), std::move(known_bug)});
  if (violations.size() > kKept) violations.pop_back();
}

void InvariantVerdict::Count(Instant at, uint32_t node, std::string_view exemption) {
  if (exemption.empty()) ++judged;
  if (exemption.empty() || ++exemptions[std::string(exemption)] > 1) return;
  causes.emplace(exemption, ExemptionCause{node, at, at, std::string(exemption)});
}

void InvariantVerdict::CountCase(const Exemption& exemption) {
  if (exemption) {
    GOSSAMER_CHECK(!exemption.cause.event.empty() && exemption.cause.from <= exemption.cause.until);
    if (!causes.contains(exemption.reason)) causes.emplace(exemption.reason, exemption.cause);
  }
  Count(exemption.cause.from, exemption.cause.node, exemption ? exemption.reason : "");
}

void InvariantVerdict::Add(const InvariantVerdict& other) {
  GOSSAMER_CHECK(other.invariant == invariant);
  judged += other.judged;
  for (const auto& [reason, count] : other.exemptions) exemptions[reason] += count;
  causes.insert(other.causes.begin(), other.causes.end());
  for (const Violation& one : other.violations) Report(one.at, one.node, one.text, one.known_bug);
}

void InvariantVerdict::ClampTo(Instant end) {
  for (Violation& one : violations) one.at = std::clamp(one.at, {}, end);
}

Verdicts::Verdicts() {
  all_.reserve(Invariants().size());
  for (const InvariantInfo& info : Invariants()) all_.push_back({info.id});
}

void Verdicts::Report(Invariant invariant, Instant at, uint32_t node, std::string_view text) {
  (*this)[invariant].Report(at, node, EscapeBytes(text));
}

}  // namespace gossamer::sim
