// Reads replies to INFO and CLUSTER INFO. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_NODE_INFO_FIELD_H_
#define GOSSAMER_SIM_NODE_INFO_FIELD_H_

#include <cstddef>
#include <string>

namespace gossamer::sim {

// Returns an empty string if no line after the first has that field.
inline std::string InfoField(const std::string& info, const std::string& name) {
  const size_t at = info.find("\n" + name + ":");
  if (at == std::string::npos) return {};
  const size_t value = at + name.size() + 2;
  return info.substr(value, info.find('\r', value) - value);
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_NODE_INFO_FIELD_H_
