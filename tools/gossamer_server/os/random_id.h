// Random bits from the system's source of entropy.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_RANDOM_ID_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_RANDOM_ID_H_

#include <sys/random.h>

#include <cerrno>
#include <cstdint>

#include "core/base/check.h"

namespace gossamer::server {

// std::random_device would use RDSEED, which the simulator cannot trap when the server is its
// guest.
inline uint64_t RandomSeed() {
  uint64_t seed = 0;
  while (getrandom(&seed, sizeof(seed), 0) != sizeof(seed)) GOSSAMER_CHECK(errno == EINTR);
  return seed;
}

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_RANDOM_ID_H_
