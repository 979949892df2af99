// The writer turns values into the text of a scenario file, by the rows of their keys (keys.h).
// Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_SCENARIO_LOAD_WRITER_H_
#define GOSSAMER_SIM_SCENARIO_LOAD_WRITER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "sim/scenario/load/keys.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// A MapWriter writes an object as a map with the keys of one section. It leaves out a key without a
// value, and one whose value is that of `usual` unless its row says `always_written`.
class MapWriter {
 public:
  // Without `usual` it takes the default object. REQUIRES: the section describes an Object.
  template <class Object>
  MapWriter(Section section, const Object& object, const Object* usual = nullptr)
      : MapWriter(SchemaSection(section), DefaultObject<Object>, &object, usual) {}

  // These make exceptions. REQUIRES: the section has the key.
  void Keep(std::string_view key) { At(key).is_written = true; }
  void Drop(std::string_view key) { At(key).is_written = false; }
  void Set(std::string_view key, std::string text);

  bool empty() const;
  // Returns "{at: 60s, fault: kill}".
  std::string Braces() const;
  // Returns a line for each key, with the newline in front, as the value of a key that is a block.
  std::string Lines(const char* indent) const;

 private:
  struct Entry {
    std::string_view key;
    std::string text;
    bool is_written;
  };

  MapWriter(const SectionInfo& section, DefaultObjectOf type, const void* object,
            const void* usual);
  Entry& At(std::string_view key);

  std::vector<Entry> entries_;
};

// Returns the only item, or all of them in brackets, or an empty text if there is none.
std::string OneOrList(const std::vector<std::string>& items);
// Returns the value of a key `config`, in braces.
std::string ConfigText(const std::map<std::string, std::string>& config);

// Each WrittenValue returns a value as MapReader::Read takes it, or an empty text if no file can
// say it.
std::string WrittenValue(const KeyInfo& row, const std::string& text);
std::string WrittenValue(const KeyInfo& row, bool value);
std::string WrittenValue(const KeyInfo& row, int64_t number);
std::string WrittenValue(const KeyInfo& row, uint32_t number);
std::string WrittenValue(const KeyInfo& row, uint64_t number);
std::string WrittenValue(const KeyInfo& row, Duration duration);
std::string WrittenValue(const KeyInfo& row, Ppm share);
std::string WrittenValue(const KeyInfo& row, const LatencySpec& latency);
std::string WrittenValue(const KeyInfo& row, const std::vector<int64_t>& rising);
std::string WrittenValue(const KeyInfo& row, const std::vector<std::string>& names);
std::string WrittenValue(const KeyInfo& row, const std::map<std::string, std::string>& settings);
std::string WrittenValue(const KeyInfo& row, const Target& target);
std::string WordAt(const KeyInfo& row, size_t index);
// This one takes an enum, or the object of the row's child section.
template <class T>
std::string WrittenValue(const KeyInfo& row, const T& value) {
  if constexpr (std::is_enum_v<T>) {
    return WordAt(row, static_cast<size_t>(value));
  } else {
    static_assert(std::is_class_v<T>, "no key has this type");
    return MapWriter(row.child, value).Braces();
  }
}
template <class T>
std::string WrittenValue(const KeyInfo& row, const std::optional<T>& value) {
  return value ? WrittenValue(row, *value) : std::string();
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_LOAD_WRITER_H_
