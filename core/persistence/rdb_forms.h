// How the RDB types of lists, sets, sorted sets and hashes store their elements. Thread safety:
// pure functions.
#ifndef GOSSAMER_CORE_PERSISTENCE_RDB_FORMS_H_
#define GOSSAMER_CORE_PERSISTENCE_RDB_FORMS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "core/keyspace/entry.h"
#include "core/persistence/packed_values.h"
#include "core/persistence/rdb_cursor.h"

namespace gossamer::rdb {

// Where an element's expiry is. Redis begins such a collection with the soonest of them.
enum class ExpiryPlace : uint8_t {
  kNone,
  kBehind,  // Valkey: 8 bytes after the element, or -1
  kBefore,  // Redis: a length before it, 1 + its offset from the soonest, or 0
  kPacked,  // Redis: one more text after it, or 0
};

struct Form {
  ValueType type = ValueType::kString;
  // Reads the elements where they stand in one string.
  bool (*unpack)(std::string_view, RdbElements*) = nullptr;
  size_t texts_each = 1;
  bool nodes = false;  // there are several such strings
  ExpiryPlace expiry = ExpiryPlace::kNone;
};

// Returns nothing for the other types.
std::optional<Form> FormOf(uint8_t type);

// Returns the text of a score in a sorted set of `type` that is not packed.
std::string_view TakeScore(uint8_t type, RdbCursor* at);
// Checks the second of each two texts. If they are `decimal` numbers, they become views of the
// doubles in *room.
bool AreScores(std::span<std::string_view> texts, bool decimal, std::vector<double>* room);

Expiry TakeExpiryBehind(RdbCursor* at);
Expiry TakeExpiryBefore(int64_t soonest_ms, RdbCursor* at);
// Moves the text after each element to *expiries. Returns false if one is missing or invalid.
bool SplitOffExpiries(size_t texts_each, std::vector<std::string_view>* texts,
                      std::vector<Expiry>* expiries);

}  // namespace gossamer::rdb

#endif  // GOSSAMER_CORE_PERSISTENCE_RDB_FORMS_H_
