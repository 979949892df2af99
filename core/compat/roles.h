// ApplyClaimedRole of 0.1.0.
#ifndef GOSSAMER_CORE_COMPAT_ROLES_H_
#define GOSSAMER_CORE_COMPAT_ROLES_H_

#include "core/cluster/protocol/roles.h"

namespace gossamer {

inline bool ApplyClaimedRole(Turn& t, NodeKey sender, const Header& header, bool* was_replica) {
  return ApplyClaimedRole(t, sender, header, /*fresh=*/false, was_replica);
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMPAT_ROLES_H_
