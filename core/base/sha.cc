#include "core/base/sha.h"

// The interface of OpenSSL 1.1 only computes. The newer one (EVP, also behind SHA1() and SHA256())
// reads openssl.cnf and takes global locks, which the core and a forked child must not do, and it
// needs 3 to 7 times as long for a short text.
#define OPENSSL_API_COMPAT 10101
#include <openssl/sha.h>

#include "absl/strings/escaping.h"

namespace gossamer {
namespace {

template <size_t kBytes>
std::string HexOfDigest(const std::array<uint8_t, kBytes>& digest) {
  return absl::BytesToHexString({reinterpret_cast<const char*>(digest.data()), kBytes});
}

}  // namespace

Sha1Digest Sha1(std::string_view text) {
  SHA_CTX context;
  Sha1Digest digest;
  SHA1_Init(&context);
  SHA1_Update(&context, text.data(), text.size());
  SHA1_Final(digest.data(), &context);
  return digest;
}

std::string TextOf(const Sha1Digest& digest) { return HexOfDigest(digest); }

std::string Sha256Text(std::string_view text) {
  SHA256_CTX context;
  std::array<uint8_t, SHA256_DIGEST_LENGTH> digest;
  SHA256_Init(&context);
  SHA256_Update(&context, text.data(), text.size());
  SHA256_Final(digest.data(), &context);
  return HexOfDigest(digest);
}

}  // namespace gossamer
