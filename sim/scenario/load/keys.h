// Each key of the scenario language is one row: its place in a Scenario, its type, range and
// meaning.
//
// The reader (reader.h), the writer (writer.h), the editor's JSON Schema, the lists of the command
// line and the reference all follow the rows. A section's rows stand in the file of this folder
// that checks the section. SOURCE: tools/manual/simulator/scenarios.md. Thread safety: constants.
#ifndef GOSSAMER_SIM_SCENARIO_LOAD_KEYS_H_
#define GOSSAMER_SIM_SCENARIO_LOAD_KEYS_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/enum_names.h"
#include "sim/scenario/schema/schema_table.h"

namespace gossamer::sim {

enum class Section : uint8_t {
  kNone,
  kScenario,
  kRules,
  kCpu,
  kCluster,
  kStart,
  kNodeOverride,
  kNetwork,
  kBetweenZones,
  kDisk,
  kReplication,
  kData,
  kWorkload,
  kMixed,
  kTimelineItem,
  kTarget,
  kExpectation,
  kApp,
  kHttp,
  kSentinel,
  kSentinelConfig,
  kStandalone,
  kEndpoint,
};
inline constexpr size_t kSectionCount = kCount<Section>;

class MapReader;
struct KeyInfo;

using WordList = std::vector<std::string_view> (*)();

// Returns the object that has the defaults of a type. The function's address identifies the type.
template <class Object>
const void* DefaultObject() {
  static const Object object = {};
  return &object;
}
using DefaultObjectOf = const void* (*)();

// A KeyField connects a key with the object that its section describes; fields.h makes one.
struct KeyField {
  // Returns whether the map has a valid value for the key. It is also called if the key is absent.
  using Reader = bool (*)(const MapReader& map, const KeyInfo& row, void* object);
  // Returns the value as a file has it, or an empty text if the object has none.
  using Writer = std::string (*)(const KeyInfo& row, const void* object);

  DefaultObjectOf default_object;
  Reader read;
  Writer write;
  ValueType type = ValueType::kText;  // that of the member
  WordList words = nullptr;           // of an enum
};

// The `listed_default` of a key whose default depends on other keys, or is no value of the key.
inline constexpr char kUnlisted[] = "";

// What a row may say beside its key, its field and its meaning.
struct KeyOptions {
  // Unless it is set, the type follows from the field, `words` and `child`.
  ValueType type = ValueType::kText;
  bool required = false;
  bool always_written = false;           // also if it has its default
  const char* listed_default = nullptr;  // null: the value in the default object
  Section child = Section::kNone;
  WordList words = nullptr;  // unless it is set, those of the member's enum
  int64_t min = 0;
  int64_t max = INT64_MAX;
};

struct KeyInfo : KeyOptions {
  std::string_view key;
  KeyField field;
  std::string_view about;

  // Returns the default as one would write it, or an empty text if the reference lists none.
  std::string DefaultText() const;
};

struct SectionInfo {
  std::string_view name;  // "timeline item"
  std::string_view about;
  std::span<const KeyInfo> keys;
  // The writer begins with these keys, separated by blanks. The others follow in the rows' order.
  std::string_view written_first = "";

  // Returns the key's row, or null.
  const KeyInfo* Find(std::string_view key) const;
  std::vector<std::string_view> KeyNames() const;
};
const SectionInfo& SchemaSection(Section section);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_LOAD_KEYS_H_
