// These functions help with errors of the reader: they say what to write instead. Internal to the
// loader.
//
// Thread safety: pure functions.
#ifndef GOSSAMER_SIM_SCENARIO_LOAD_READER_HELP_H_
#define GOSSAMER_SIM_SCENARIO_LOAD_READER_HELP_H_

#include <string>
#include <string_view>

#include "sim/scenario/load/keys.h"

namespace gossamer::sim {

// Names a character of `text` that a word processor or a chat put in place of the one that was
// typed, and what to type. It is empty when there is none.
std::string TypographyHelp(std::string_view text);

// Says of a key that the section does not have where it belongs, or what is like it.
std::string HelpForKey(const SectionInfo& section, std::string_view key);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_LOAD_READER_HELP_H_
