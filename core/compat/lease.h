// The lease functions of 0.2.0. NoteRefusal, NoteGrantEnd and NoteDemotion are in succession.h.
#ifndef GOSSAMER_CORE_COMPAT_LEASE_H_
#define GOSSAMER_CORE_COMPAT_LEASE_H_

#include "core/cluster/protocol/lease.h"
#include "core/cluster/protocol/succession.h"

namespace gossamer {

// Counts the first lease from `asked`. An elected successor still has to wait for grants, because a
// lease based on votes alone is unsafe (Bug::kFirstLeaseFromVotes).
inline void BeginLease(Turn& t, MonoMs asked) {
  BeginLease(t);
  Leases& leases = t.s.leases;
  if (!t.s.rules.leases || leases.end == kLongAgo) return;
  leases.end = asked == kLongAgo ? kLongAgo : leases.end - (t.ms - asked);
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMPAT_LEASE_H_
