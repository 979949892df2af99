// The ACL categories of commands, derived from the command table. Thread safety: pure functions.
#ifndef GOSSAMER_CORE_COMMANDS_TABLE_CATEGORIES_H_
#define GOSSAMER_CORE_COMMANDS_TABLE_CATEGORIES_H_

#include <array>
#include <string_view>
#include <vector>

#include "core/commands/table/command.h"

namespace gossamer {

// In the order of ACL CAT.
inline constexpr std::array<std::string_view, 22> kCategoryNames = {
    "keyspace",   "read",        "write",     "set",         "sortedset", "list",
    "hash",       "string",      "bitmap",    "hyperloglog", "geo",       "stream",
    "pubsub",     "admin",       "fast",      "slow",        "blocking",  "dangerous",
    "connection", "transaction", "scripting", "pathhash"};

// Returns the names with `@` before them, as COMMAND shows them.
std::vector<std::string_view> CategoriesOf(const Command& command);

// For both, `name` is in lower case and without `@`.
bool IsCategory(std::string_view name);
bool IsInCategory(const Command& command, std::string_view name);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TABLE_CATEGORIES_H_
