// SavedLeases: the part of a node's lease state that nodes.conf holds. Thread safety: values.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_SAVED_LEASES_H_
#define GOSSAMER_CORE_CLUSTER_STATE_SAVED_LEASES_H_

#include <cstdint>
#include <map>

#include "core/base/ids.h"
#include "core/bus/fences.h"
#include "core/slots/slot_set.h"

namespace gossamer {

struct SavedLeases {
  Fences fences;
  // Of a successor: how long it still had to wait, and whether it was provisional.
  int64_t wait_ms = 0;
  bool provisional = false;
  // Of a primary that waits for a new config epoch: see EpochRequest.
  Epoch withdrawn_epoch = {};
  std::map<Slot, NodeName> imports = {};
  std::map<NodeName, SlotSet> recent_imports = {};  // of a primary, by source

  friend bool operator==(const SavedLeases&, const SavedLeases&) = default;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_SAVED_LEASES_H_
