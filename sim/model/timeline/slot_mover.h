// A SlotMover carries out one SlotMove over time, key by key or atomically.
//
// With a workload the nodes move their keys themselves, and it waits for them. Otherwise it sends
// the commands that change the owner, after the time that the data take (data_size.h).
// Thread safety: none. Errors: it stops at the first one, which it records as a refusal. Key by
// key, that leaves a slot open; an atomic migration leaves all as it was.
#ifndef GOSSAMER_SIM_MODEL_TIMELINE_SLOT_MOVER_H_
#define GOSSAMER_SIM_MODEL_TIMELINE_SLOT_MOVER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "core/base/time.h"
#include "sim/model/timeline/host_access.h"
#include "sim/model/timeline/node_actions.h"
#include "sim/model/timeline/slot_plan.h"

namespace gossamer::sim {

class SlotMover {
 public:
  // The pointers outlive the run.
  SlotMover(SlotMove move, bool atomic, HostAccess* cluster, RefusalTexts* refusals);

  // Does what is due. Returns when to come back, or nothing at the end.
  std::optional<Duration> Continue();
  size_t moved() const { return moved_; }
  bool complete() const { return moved_ == move_.slots.size(); }

 private:
  // Each of these returns false after an error.
  bool CheckNodes();
  bool CheckVersions();
  bool Begin();
  bool Commit();
  bool SetSlot(NodeIndex node, const char* what, NodeIndex other);
  // Records `error` as a refusal unless it is empty. Returns true if it is empty.
  bool Note(NodeIndex node, const std::string& error) {
    return NoteRefusal(node, error, refusals_);
  }

  // Returns whether the nodes are still moving their keys.
  bool WatchKeys();
  // Says whether the target would hold back its reply to SETSLOT NODE.
  bool AwaitsSave() const;
  // Returns a node that holds the migration up.
  std::optional<NodeIndex> Silent() const;

  SlotMove move_;
  bool atomic_;
  HostAccess* cluster_;
  RefusalTexts* refusals_;
  size_t earlier_refusals_;
  uint32_t from_process_;  // the incarnations that it began with
  uint32_t to_process_;
  size_t moved_ = 0;
  bool begun_ = false;  // the current slot, or the whole batch, has started moving
  Duration left_;       // until its keys have arrived
  Instant advanced_;    // the last progress
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_TIMELINE_SLOT_MOVER_H_
