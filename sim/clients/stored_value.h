// A StoredValue is what a node has under a key. Thread safety: values.
#ifndef GOSSAMER_SIM_CLIENTS_STORED_VALUE_H_
#define GOSSAMER_SIM_CLIENTS_STORED_VALUE_H_

#include <compare>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/keyspace/entry.h"

namespace gossamer::sim {

struct DatabaseKey {
  auto operator<=>(const DatabaseKey&) const = default;

  uint32_t database = 0;
  std::string name;
};

struct StoredValue {
  std::string payload;  // as DUMP returns it; empty if the key does not exist
  Expiry expiry = {};
};

// Reads keys on a running primary without changing it, as a client would after ASKING. There is a
// result for each key, which is empty if the node would not give it.
using ReadKeys = std::function<std::vector<std::optional<StoredValue>>(
    uint32_t node, std::span<const DatabaseKey* const> keys)>;

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_STORED_VALUE_H_
