// SHA-1 and SHA-256, computed by OpenSSL. Thread safety: pure functions.
#ifndef GOSSAMER_CORE_BASE_SHA_H_
#define GOSSAMER_CORE_BASE_SHA_H_

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace gossamer {

using Sha1Digest = std::array<uint8_t, 20>;

// For script names and data set digests, not for security.
Sha1Digest Sha1(std::string_view text);
// Returns the digest in hexadecimal.
std::string TextOf(const Sha1Digest& digest);

// Returns the digest in 64 hexadecimal digits, in lower case. Passwords are kept in this form.
std::string Sha256Text(std::string_view text);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_SHA_H_
