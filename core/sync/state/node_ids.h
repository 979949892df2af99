// Comparisons of node and shard IDs, with the results of std::string's operators. Each turn of a
// primary makes dozens, so these avoid the call to memcmp. Thread safety: pure functions.
#ifndef GOSSAMER_CORE_SYNC_STATE_NODE_IDS_H_
#define GOSSAMER_CORE_SYNC_STATE_NODE_IDS_H_

#include <cstring>
#include <map>
#include <string>
#include <string_view>

#include "core/base/ids.h"

namespace gossamer::sync_replication {

inline bool SameId(std::string_view a, std::string_view b) {
  if (a.size() != kNameLength || b.size() != kNameLength) return a == b;
  return std::memcmp(a.data(), b.data(), kNameLength) == 0;
}

struct IdLess {
  using is_transparent = void;

  bool operator()(std::string_view a, std::string_view b) const {
    // IDs are random, so different ones mostly differ in the first byte.
    if (!a.empty() && !b.empty() && a[0] != b[0]) return std::char_traits<char>::lt(a[0], b[0]);
    return !SameId(a, b) && a < b;
  }
};

template <class Value>
using MapById = std::map<std::string, Value, IdLess>;

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_STATE_NODE_IDS_H_
