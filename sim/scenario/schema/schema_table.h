// The types of values in the scenario language, its kinds of timeline items and expectations, and
// what its words mean. The keys are in sim/scenario/load/keys.h. SOURCE:
// tools/manual/simulator/scenarios.md. Thread safety: constants.
#ifndef GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_TABLE_H_
#define GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_TABLE_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/settings/config_options.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

inline constexpr int64_t kScenarioVersion = 1;  // the first one
inline constexpr int64_t kLatestScenarioVersion = 2;
inline constexpr int64_t kMaxScenarioNodes = 16384;
inline constexpr int64_t kMaxDataBytes = 10'000'000'000'000;

enum class ValueType : uint8_t {
  kText,           // any text
  kWord,           // one of `words`
  kMetric,         // a name of MetricNames()
  kInteger,        // whole number within [min, max]
  kSeed,           // whole number within [0, 2^64)
  kBoolean,        // true, false
  kDuration,       // 15s, within [min, max] microseconds
  kOffset,         // a duration with a sign
  kMoment,         // a duration since the start, or `end`
  kMoments,        // 60s, or [from, to], both within [min, max] microseconds
  kShare,          // 5% or 0.05
  kRate,           // 100Mbit, 10MB/s
  kFactor,         // 2, 1.5
  kLatency,        // 300us, [min, max], or a map of quantiles {p50: 300us, p99: 2ms}
  kNumbers,        // 3, "0-9", or a list of these, each within [min, max]
  kNodes,          // as kNumbers, and where a layout names nodes also these names
  kNames,          // a name or a list of names; of `words`, if there are any
  kBound,          // in the metric's own unit: a duration, a share or a count
  kConfig,         // cluster-* option: value
  kSection,        // a map with the keys of `child`
  kSections,       // a list of at least `min` such maps
  kWordOrSection,  // one of `words`, or a map
  kSeeds,          // 1..30, 7
  kMatrix,         // axes of a study
  kExclusions,     // cells of a study
  kZones,          // as kNames, or a map from a zone to a node, a range of addresses or a list
  kDirectives,     // directive of the server: value
  kHosts,          // a number within [min, max], or as kZones
  kSize,           // 4GB, within [min, max] bytes
  kTexts,          // a text or a list of texts
};
// Names the type in a few words, for messages and documents: "a duration with its unit, such as
// 15s".
std::string_view ValueTypeText(ValueType type);

// KindInfo says what a timeline item or an expectation of one kind takes, beside `at` and the key
// that names the kind.
struct KindInfo {
  std::string_view word;
  std::string_view about;
  bool link = false;               // needs exactly one of target and between; may have a direction
  std::string_view required = "";  // keys, separated by blanks
  std::string_view optional = "";
  std::string_view modes = "";  // of `mode` (expectations: `about`); the first is the default
};
// These stand in the order of FaultKind, ActionKind and ExpectKind.
std::span<const KindInfo> FaultKinds();
std::span<const KindInfo> ActionKinds();
std::span<const KindInfo> ExpectKinds();
// Returns every key that `kind` takes.
std::vector<std::string_view> KeysOf(const KindInfo& kind);

inline std::string_view FaultName(FaultKind kind) {
  return FaultKinds()[static_cast<size_t>(kind)].word;
}
inline std::string_view ActionName(ActionKind kind) {
  return ActionKinds()[static_cast<size_t>(kind)].word;
}
inline const KindInfo& KindOf(const TimelineItem& item) {
  return item.is_fault ? FaultKinds()[static_cast<size_t>(item.fault)]
                       : ActionKinds()[static_cast<size_t>(item.action)];
}
inline std::string_view WordOf(const TimelineItem& item) { return KindOf(item).word; }

// Returns the words of FileDamage::Files, in its order.
std::vector<std::string_view> DamagedFileWords();

// Says in a few words what `word` means as a value of `key` ("role", "fault", "event", ...). It is
// empty for words that speak for themselves.
std::string_view WordAbout(std::string_view key, std::string_view word);

// Gives an option's default in the language's notation, and says whether it does anything here:
// "default 15s". It may be empty.
std::string OptionAbout(const OptionInfo& info);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_SCHEMA_SCHEMA_TABLE_H_
