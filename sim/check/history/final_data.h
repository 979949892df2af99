// FinalData reads what the cluster has at the end of a run: which node serves each key of the plain
// clients, and which of their writes still exist. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_HISTORY_FINAL_DATA_H_
#define GOSSAMER_SIM_CHECK_HISTORY_FINAL_DATA_H_

#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/slots/slot_set.h"
#include "sim/check/history/write_audit.h"
#include "sim/clients/write_history.h"
#include "sim/node/machines.h"

namespace gossamer::sim {

class FinalData {
 public:
  // Returns the versions of all keys that a node has in memory, or on disk if it is stopped.
  using AllVersions = absl::FunctionRef<std::vector<uint32_t>(uint32_t node)>;

  // It is valid until the next event.
  FinalData(Machines* machines, const WriteAudit* audit) : machines_(*machines), audit_(*audit) {}

  // Returns the node that serves the slot by its own view, or kNoServer.
  uint32_t OwnerOf(Slot slot) const;
  // Marks the writes that still exist. Returns, by key, the node that serves it, or kNoServer.
  std::vector<uint32_t> MarkSurvivors(AllVersions all_versions, WriteHistory* history) const;

 private:
  // Returns the version that a client would read from the slot's owner, or 0.
  uint32_t ServedVersion(uint32_t owner, Slot slot, uint32_t key) const;

  Machines& machines_;
  const WriteAudit& audit_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_HISTORY_FINAL_DATA_H_
