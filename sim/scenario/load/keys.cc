#include "sim/scenario/load/keys.h"

#include <iterator>

#include "sim/scenario/load/load_parts.h"

namespace gossamer::sim {

std::string KeyInfo::DefaultText() const {
  if (listed_default != nullptr) return listed_default;
  // The keys of a map have their own defaults.
  if (required || type == ValueType::kSection) return "";
  const std::string text = field.write(*this, field.default_object());
  return text == "{}" ? "" : text;
}

const KeyInfo* SectionInfo::Find(std::string_view key) const {
  for (const KeyInfo& row : keys) {
    if (row.key == key) return &row;
  }
  return nullptr;
}

std::vector<std::string_view> SectionInfo::KeyNames() const {
  std::vector<std::string_view> names;
  for (const KeyInfo& row : keys) names.push_back(row.key);
  return names;
}

const SectionInfo& SchemaSection(Section section) {
  static constexpr SectionInfo kNoSection = {};
  static constexpr const SectionInfo* kInOrder[] = {
      &kNoSection,           &kScenarioSection,    &kRulesSection,
      &kCpuSection,          &kClusterSection,     &kStartSection,
      &kNodeOverrideSection, &kNetworkSection,     &kBetweenZonesSection,
      &kDiskSection,         &kReplicationSection, &kDataSection,
      &kWorkloadSection,     &kMixedSection,       &kTimelineItemSection,
      &kTargetSection,       &kExpectationSection, &kAppSection,
      &kHttpSection,         &kSentinelSection,    &kSentinelConfigSection,
      &kStandaloneSection,   &kEndpointSection};
  static_assert(std::size(kInOrder) == kSectionCount);
  return *kInOrder[static_cast<size_t>(section)];
}

}  // namespace gossamer::sim
