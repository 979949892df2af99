// Saves: how saving nodes.conf goes, and the claims to slots that are not on disk yet.
//
// core/cluster/protocol/saves.h has the rules. Thread safety: values.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_SAVES_H_
#define GOSSAMER_CORE_CLUSTER_STATE_SAVES_H_

#include <cstdint>
#include <vector>

#include "core/base/ids.h"
#include "core/cluster/state/peer_table.h"
#include "core/slots/slot_set.h"

namespace gossamer {

// Slots or an epoch that this node has gained in memory only.
struct UnsavedClaim {
  enum class Kind : uint8_t {
    kAssigned,         // no other node serves them, so the claim may take any time
    kPromotion,        // in place of `former_owner`, which may come back
    kImport,           // of an atomic migration
    kWithdrawnImport,  // the keys stay while the disk may hold the claim
    kOpened,           // marked as importing or migrating
    kEpoch,            // no slots, but a higher config epoch than `previous_epoch`
  };

  Kind kind = Kind::kAssigned;
  SlotSet slots;
  NodeKey former_owner;  // it may have been forgotten since
  Ticket ticket;
  MonoMs since = kLongAgo;
  bool overdue = false;  // the save has failed or takes too long
  Epoch previous_epoch = {};
};

struct Saves {
  std::vector<UnsavedClaim> claims;  // the oldest first
  uint64_t claims_version = 0;       // changes with `claims`
  MonoMs pending_since = kLongAgo;   // when the running save began
  MonoMs failing_since = kLongAgo;   // the first failure after the last success
  // When a replica was last asked to take over because of these failures.
  MonoMs handover_asked = kLongAgo;
  // When this node last reported itself as failed for such a handover.
  MonoMs failure_reported = kLongAgo;
  // How often a config epoch has been withdrawn since one was last saved.
  uint8_t epochs_withdrawn = 0;
  MonoMs last_saved = kLongAgo;  // the last success, or else the start

  // True if the running save has taken longer than `limit_ms`.
  bool IsStalled(MonoMs now, int64_t limit_ms) const {
    return pending_since != kLongAgo && now - pending_since > limit_ms;
  }
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_SAVES_H_
