// Passwords, ids and seeds from the system's source of entropy.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_RANDOM_ID_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_RANDOM_ID_H_

#include <cstdint>
#include <random>
#include <string>

namespace gossamer::server {

inline std::string RandomHex(size_t digits) {
  std::random_device device;
  std::string out;
  for (size_t i = 0; i < digits; ++i) out.push_back("0123456789abcdef"[device() & 15]);
  return out;
}

// As runs and histories have them.
inline std::string RandomHex40() { return RandomHex(40); }

inline uint64_t RandomSeed() {
  std::random_device device;
  return (uint64_t{device()} << 32) | device();
}

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_RANDOM_ID_H_
