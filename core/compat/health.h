// StopAsSilent of 0.2.0.
#ifndef GOSSAMER_CORE_COMPAT_HEALTH_H_
#define GOSSAMER_CORE_COMPAT_HEALTH_H_

#include "core/cluster/protocol/health.h"

namespace gossamer {

// Stops a primary from serving. Unlike StopIfSilent, it leaves the decision to the caller.
inline void StopAsSilent(Turn& t) {
  Health& h = t.s.health;
  if (t.s.i_am_replica()) return;
  h.minority = t.ms;
  if (!h.ok) return;
  h.ok = false;
  h.reason = StateReason::kMinority;
  t.Event({.type = EventType::kStateChanged, .reason = h.reason, .value = 0});
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMPAT_HEALTH_H_
