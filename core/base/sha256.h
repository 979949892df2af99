// SHA-256 of FIPS 180-4, in which the passwords of users are kept. Thread safety: a pure function.
#ifndef GOSSAMER_CORE_BASE_SHA256_H_
#define GOSSAMER_CORE_BASE_SHA256_H_

#include <string>
#include <string_view>

namespace gossamer {

// Returns the digest in 64 hexadecimal digits, in lower case.
std::string Sha256Text(std::string_view text);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_SHA256_H_
