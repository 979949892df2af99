// PermittedLosses decides which writes asynchronous replication is allowed to lose.
//
// A write is excused at the moment at which the cluster goes on with a copy of its slot that lacks
// it, or when a primary runs it after its replacement. Every other acknowledged write has to be
// there at the end. SOURCE: sim/README.md, "Checkers". Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_HISTORY_PERMITTED_LOSSES_H_
#define GOSSAMER_SIM_CHECK_HISTORY_PERMITTED_LOSSES_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/slots/slot_set.h"
#include "sim/clients/write_history.h"
#include "sim/node/servers.h"

namespace gossamer::sim {

// Everything at and after `from` that a node had may be gone, but for what others have.
struct DataLoss {
  uint32_t node = kNoServer;  // kNoServer: any node of the group
  uint32_t group = 0;         // nodes that ever had data of each other
  Instant from;
};

class PermittedLosses {
 public:
  // Returns the version that a running node has of a key, or 0.
  using VersionOf = std::function<uint32_t(uint32_t node, uint32_t key)>;

  // `history` outlives it.
  PermittedLosses(size_t nodes, WriteHistory* history, VersionOf version_of);

  // Excuses the writes to `slots` that none of the nodes `copies` has. Those that their shard got
  // before `from` are not excused, as the copies claim to have them.
  void ExcuseMissing(const SlotSet& slots, const std::vector<uint32_t>& copies, Instant from,
                     const char* reason = WriteHistory::kMissingFromCopy);

  // REQUIRES: the history has the write as run.
  void NoteWrite(uint32_t version, Slot slot);
  void NoteMove(Slot slot, uint32_t from, uint32_t to, Instant at);
  // `node` claims `slots` with `epoch` from now on, in place of all others.
  void NotePromotion(uint32_t node, const SlotSet& slots, Epoch epoch, Instant at);
  // That promotion was by FORCE or TAKEOVER, which do not stop the old primary: its claim may
  // prevail.
  void NoteForced(uint32_t node) { claims_[node].forced = true; }
  // `node` follows `primary`, which may be no node, and claims nothing any more. `forgot`: it has
  // restarted from a nodes.conf without its promotion, so that its writes have no owner.
  void NoteDemotion(uint32_t node, uint32_t primary, bool forgot);

  // Returns the slots whose last write, or whose keys, went to `node`.
  SlotSet HeldBy(uint32_t node) const;
  // Returns `slots` without those that a successor of `node` has taken.
  SlotSet StillOwned(uint32_t node, SlotSet slots) const;

 private:
  struct Claim {
    SlotSet slots;
    Epoch epoch;
    Instant since;
    bool forced = false;
  };

  WriteHistory& history_;
  VersionOf version_of_;
  std::vector<Claim> claims_;      // by node: of its promotion, until it follows
  std::vector<SlotSet> replaced_;  // by node: slots for which another one was promoted since
  std::vector<uint32_t> holders_;  // by slot
  std::vector<Instant> moved_at_;  // by slot
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_HISTORY_PERMITTED_LOSSES_H_
