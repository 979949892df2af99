// UTF-8, one character at a time. Thread safety: pure functions.
#ifndef GOSSAMER_CORE_BASE_UTF8_H_
#define GOSSAMER_CORE_BASE_UTF8_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace gossamer {

// Returns how many bytes the character at the start of `text` has, and its code point; 0 when none
// begins there: overlong forms, surrogates and what is above U+10FFFF are no UTF-8. REQUIRES:
// `text` is not empty.
size_t DecodeUtf8(std::string_view text, uint32_t* point);

// Returns the text with \xHH in place of each byte of a control character or of invalid UTF-8.
std::string EscapeBytes(std::string_view text);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_UTF8_H_
