// GlobMatches() compares a text with a pattern as KEYS, SCAN and CONFIG GET take it.
//
// `*` stands for any characters, `?` for one, `[a-c]` and `[^a-c]` for one of a set or its
// complement, and `\` escapes the next character. It takes at most pattern times text steps,
// whatever the pattern, as clients choose it. SOURCE: Valkey 9.1, util.c stringmatchlen().
// Thread safety: a pure function.
#ifndef GOSSAMER_CORE_COMMANDS_UTIL_GLOB_H_
#define GOSSAMER_CORE_COMMANDS_UTIL_GLOB_H_

#include <optional>
#include <string_view>

#include "core/slots/key_slot.h"

namespace gossamer {

// As with Valkey's keys, only the empty pattern and `*` alone match the empty text.
bool GlobMatches(std::string_view pattern, std::string_view text);
// Returns the slot to which all keys belong that match, if the pattern says so.
std::optional<Slot> SlotOfPattern(std::string_view pattern);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_UTIL_GLOB_H_
