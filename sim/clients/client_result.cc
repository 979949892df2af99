#include "sim/clients/client_result.h"

#include <algorithm>
#include <utility>

namespace gossamer::sim {

void HistoryVerdict::Report(Instant at, uint32_t node, std::string text, std::string known_bug) {
  if (!known_bug.empty() && std::ranges::count(violations, known_bug, &Violation::known_bug) > 0)
    return;
  const auto later = std::ranges::upper_bound(violations, at, {}, &Violation::at);
  violations.insert(later, {at, node, std::move(text), std::move(known_bug)});
  if (violations.size() > ClientResult::kNamed) violations.pop_back();
}

void HistoryVerdict::Count(std::string_view exemption) {
  ++(exemption.empty() ? judged : excused);
  if (!exemption.empty()) ++exemptions[std::string(exemption)];
}

void HistoryVerdict::Add(const HistoryVerdict& other) {
  judged += other.judged;
  excused += other.excused;
  for (const auto& [reason, count] : other.exemptions) exemptions[reason] += count;
  for (const Violation& one : other.violations) Report(one.at, one.node, one.text, one.known_bug);
}

}  // namespace gossamer::sim
