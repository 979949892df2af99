// SHA-1, for script names and data set digests. Not used for security.
//
// Thread safety: pure functions.
#ifndef GOSSAMER_CORE_BASE_SHA1_H_
#define GOSSAMER_CORE_BASE_SHA1_H_

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace gossamer {

using Sha1Digest = std::array<uint8_t, 20>;

Sha1Digest Sha1(std::string_view text);
// Returns the digest in hexadecimal.
std::string TextOf(const Sha1Digest& digest);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_SHA1_H_
