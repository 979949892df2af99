// SavedLeases: the part of a node's lease state that nodes.conf holds. Thread safety: values.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_SAVED_LEASES_H_
#define GOSSAMER_CORE_CLUSTER_STATE_SAVED_LEASES_H_

#include <cstdint>

#include "core/bus/fences.h"

namespace gossamer {

struct SavedLeases {
  Fences fences;
  // Of a successor: how long it still had to wait, and whether it was provisional.
  int64_t wait_ms = 0;
  bool provisional = false;
  // Of a primary that waits for a new config epoch: its slots beat the claims below this one.
  Epoch pending_epoch = {};

  friend bool operator==(const SavedLeases&, const SavedLeases&) = default;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_SAVED_LEASES_H_
