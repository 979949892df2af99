// The grant functions of 0.2.0, which assume that all leases are as long as this node's.
#ifndef GOSSAMER_CORE_COMPAT_GRANTS_H_
#define GOSSAMER_CORE_COMPAT_GRANTS_H_

#include <cstdint>

#include "core/cluster/protocol/grants.h"
#include "core/cluster/protocol/lease.h"

namespace gossamer {

inline int64_t GrantLeftMs(const Turn& t, NodeKey primary) {
  return GrantLeftMs(t, primary, LeaseMs(t.s));
}

// Returns the remaining grant in 255ths of a lease, for the vote's signal number.
inline uint8_t VoteAgainst(Turn& t, NodeKey primary) {
  Header vote;
  VoteAgainst(t, primary, Header{}, &vote);
  return vote.mflags[signal_byte::kNumber];
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMPAT_GRANTS_H_
