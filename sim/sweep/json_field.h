// ReadField() reads a typed value from untrusted JSON. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_SWEEP_JSON_FIELD_H_
#define GOSSAMER_SIM_SWEEP_JSON_FIELD_H_

#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "nlohmann/json.hpp"
#include "sim/sweep/results.h"

namespace gossamer::tool {

// Returns false, and leaves *out, when the object has no such key or a value of another type.
// Texts, numbers without decimals and bools are known. REQUIRES: `json` is an object.
template <class T>
bool ReadField(const nlohmann::ordered_json& json, const char* key, T* out) {
  const auto found = json.find(key);
  if (found == json.end()) return false;
  bool fits = false;
  if constexpr (std::is_same_v<T, std::string>) {
    fits = found->is_string();
  } else if constexpr (std::is_same_v<T, bool>) {
    fits = found->is_boolean();
  } else if constexpr (std::is_unsigned_v<T>) {
    fits = found->is_number_unsigned();
  } else {
    static_assert(std::is_integral_v<T>);
    fits = found->is_number_integer();
  }
  if (fits) *out = found->template get<T>();
  return fits;
}

// Reads the optional list `unserved_shards` of a line. Returns false if it is there and is not a
// list of shard numbers.
inline bool ReadShards(const nlohmann::ordered_json& line, std::vector<int64_t>* out) {
  const auto list = line.find("unserved_shards");
  if (list == line.end()) return true;
  if (!list->is_array()) return false;
  for (const auto& shard : *list) {
    if (!shard.is_number_unsigned() || shard > INT32_MAX) return false;
    out->push_back(shard.get<int64_t>());
  }
  return true;
}

// Reads the optional map `definitions` of a line. Returns false if it is there and is malformed.
inline bool ReadDefinitions(const nlohmann::ordered_json& line, std::optional<Definitions>* out) {
  const auto map = line.find("definitions");
  if (map == line.end()) return true;
  if (!map->is_object()) return false;
  Definitions& definitions = out->emplace();
  for (const auto& [figure, number] : map->items()) {
    if (!number.is_number_unsigned() || number > INT32_MAX) return false;
    definitions[figure] = number.get<int64_t>();
  }
  return true;
}

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_JSON_FIELD_H_
