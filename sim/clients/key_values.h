// The keys of the workload's clients are numbers, and their values are versions (write_history.h).
// These functions convert both to and from what nodes store.
#ifndef GOSSAMER_SIM_CLIENTS_KEY_VALUES_H_
#define GOSSAMER_SIM_CLIENTS_KEY_VALUES_H_

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace gossamer::sim {

inline constexpr std::string_view kKeyPrefix = "key:";

// Returns "key:17".
inline std::string KeyText(uint32_t key) { return std::string(kKeyPrefix) + std::to_string(key); }

// Returns the number with which `text` begins, or 0.
inline uint32_t VersionIn(std::string_view text) {
  uint32_t version = 0;
  std::from_chars(text.data(), text.data() + text.size(), version);
  return version;
}

// Returns "17 ", filled up to so many bytes.
inline std::string ValueText(uint32_t version, int64_t bytes) {
  std::string text = std::to_string(version) + " ";
  text.resize(std::max(text.size(), static_cast<size_t>(bytes)), '.');
  return text;
}

// The inverse of KeyText. Returns nothing for other keys.
inline std::optional<uint32_t> KeyIn(std::string_view text) {
  if (!text.starts_with(kKeyPrefix)) return std::nullopt;
  return VersionIn(text.substr(kKeyPrefix.size()));
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_KEY_VALUES_H_
