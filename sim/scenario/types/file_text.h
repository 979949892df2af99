// TextOfFile() tidies UTF-8 text, as editors and web pages leave it, for the readers of scenarios
// and layouts: lines end in \n or \r\n, and blanks are plain.
//
// Thread safety: pure functions. Errors: none; what is no text stays as it is, for the readers to
// refuse.
#ifndef GOSSAMER_SIM_SCENARIO_TYPES_FILE_TEXT_H_
#define GOSSAMER_SIM_SCENARIO_TYPES_FILE_TEXT_H_

#include <cstdint>
#include <string>
#include <string_view>

namespace gossamer::sim {

// Returns `bytes` in that form, with the same lines, which may also end in \r alone. The blanks of
// web pages (U+00A0 and its like) become blanks; characters without a width are left out, and so is
// a fence of Markdown (```yaml) around the text.
std::string TextOfFile(std::string_view bytes);
// The same, but it keeps fences and the text after them.
std::string WholeTextOfFile(std::string_view bytes);

// Returns `text` with one escape where JSON writes two: a character beyond U+FFFF is \ud83d\udd25
// there and \U0001f525 in YAML. What stands outside of such a text in double quotes keeps its
// place.
std::string WithYamlEscapes(std::string_view text);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_TYPES_FILE_TEXT_H_
