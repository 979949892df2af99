// SipHash-1-3, a keyed hash for tables whose keys come from clients: without the secret key nobody
// can find inputs that collide.
//
// SOURCE: https://eprint.iacr.org/2012/351 (Aumasson and Bernstein, "SipHash: a fast short-input
// PRF"). Thread safety: pure functions.
#ifndef GOSSAMER_CORE_BASE_SIP_HASH_H_
#define GOSSAMER_CORE_BASE_SIP_HASH_H_

#include <cstdint>
#include <string_view>

namespace gossamer {

// `key0` and `key1` are the low and the high half of the 128-bit key.
uint64_t SipHash13(std::string_view bytes, uint64_t key0, uint64_t key1);

// The hash of keys, fields and members under the secret seed of a keyspace.
inline uint64_t KeyedHash(std::string_view bytes, uint64_t seed) {
  return SipHash13(bytes, seed, seed * 0x9e3779b97f4a7c15u);
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_SIP_HASH_H_
