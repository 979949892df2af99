// Readings are what a client found in the keys of the plain clients after a run. Thread safety:
// values.
#ifndef GOSSAMER_SIM_CLIENTS_READINGS_H_
#define GOSSAMER_SIM_CLIENTS_READINGS_H_

#include <cstdint>
#include <map>
#include <vector>

#include "core/base/time.h"

namespace gossamer::sim {

struct KeyReading {
  uint32_t node = 0;  // that answered
  Instant at;
  // All versions of a key that is a list, or else the last one; none if the key does not exist.
  std::vector<uint32_t> versions = {};
};

// By key. A key that no node has served is absent.
using KeyReadings = std::map<uint32_t, KeyReading>;

struct Readings {
  KeyReadings at_end;  // of the measured run
  KeyReadings healed;  // after all faults had ended
  // The versions that other nodes had of keys that were not served.
  std::vector<uint32_t> elsewhere;
  bool searched_all_nodes = false;  // their memory and files, so that no other version exists
  // The cluster was healed and had time to recover, so that an unreadable key is lost.
  bool conclusive = false;
  // That does not apply to a shard with a fault that could not be healed by this time.
  Instant calm_needed_at;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_READINGS_H_
