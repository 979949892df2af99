#include "sim/check/data/settings_log.h"

#include <algorithm>
#include <iterator>

#include "core/base/check.h"

namespace gossamer::sim::judge {

SettingsLog::SettingsLog(const std::vector<Directives>& files) : nodes_(files.size()) {
  for (uint32_t node = 0; node < files.size(); ++node) {
    EditFile(node, files[node]);
    Start({}, node);
  }
}

std::shared_ptr<const NodeSettings> SettingsLog::Change(const Directives& changes,
                                                        Directives* directives) {
  for (const auto& [name, value] : changes) (*directives)[DirectiveKey(name)] = value;
  std::shared_ptr<const NodeSettings>& values = parsed_[*directives];
  if (values == nullptr) values = std::make_shared<const NodeSettings>(ParseSettings(*directives));
  return values;
}

void SettingsLog::EditFile(uint32_t node, const Directives& changes) {
  nodes_[node].file_values = Change(changes, &nodes_[node].file);
}

void SettingsLog::Set(Instant at, uint32_t node, const Directives& changes) {
  Node& n = nodes_[node];
  GOSSAMER_CHECK(n.periods.back().from <= at);
  n.periods.push_back({at, /*is_start=*/false, Change(changes, &n.running)});
}

void SettingsLog::Start(Instant at, uint32_t node) {
  Node& n = nodes_[node];
  GOSSAMER_CHECK(n.periods.empty() || n.periods.back().from <= at);
  n.running = n.file;
  n.periods.push_back({at, /*is_start=*/true, n.file_values});
}

std::span<const SettingsLog::Period> SettingsLog::Between(uint32_t node, Instant from,
                                                          Instant to) const {
  GOSSAMER_CHECK(from <= to);
  const std::vector<Period>& periods = nodes_[node].periods;
  const auto after = [&periods](Instant at) {
    return std::ranges::upper_bound(std::next(periods.begin()), periods.end(), at, {},
                                    &Period::from);
  };
  return {std::prev(after(from)), after(to)};
}

const NodeSettings& SettingsLog::AtNextStart(uint32_t node, Instant at) const {
  for (const Period& period : nodes_[node].periods) {
    if (period.is_start && period.from >= at) return *period.values;
  }
  return *nodes_[node].file_values;
}

bool SettingsLog::Always(uint32_t node, Instant from, Instant to, Predicate holds) const {
  return std::ranges::all_of(Between(node, from, to),
                             [&holds](const Period& period) { return holds(*period.values); });
}

bool SettingsLog::Ever(Predicate holds) const {
  return std::ranges::any_of(parsed_, [&holds](const auto& one) { return holds(*one.second); });
}

void SettingsLog::ForEach(absl::FunctionRef<void(const NodeSettings&)> visit) const {
  for (const auto& [directives, values] : parsed_) visit(*values);
}

}  // namespace gossamer::sim::judge
