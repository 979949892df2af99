// These functions derive a client's limits and delays from its ClientPolicy. Thread safety: pure.
#ifndef GOSSAMER_SIM_CLIENTS_RETRY_POLICY_H_
#define GOSSAMER_SIM_CLIENTS_RETRY_POLICY_H_

#include <cstdint>

#include "core/base/time.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Without a limit of its own a client waits until its kernel gives up an established connection, or
// connecting. These are never zero.
Duration SilenceLimit(const ClientPolicy& policy);  // of the kernel, for unacknowledged data
Duration AttemptLimit(const ClientPolicy& policy);
Duration ConnectLimit(const ClientPolicy& policy);
Duration RefreshLimit(const ClientPolicy& policy);

// Returns the delay after a connection error that `earlier` errors have preceded.
Duration RetryDelay(const ClientPolicy& policy, uint32_t earlier);
// These say whether a request goes on. The counts include the answer that it has just had.
bool MayRetry(const ClientPolicy& policy, uint32_t errors, uint32_t redirections);
bool MayRedirect(const ClientPolicy& policy, uint32_t errors, uint32_t redirections);
// Says whether so many connection errors or timeouts trigger a refresh.
bool RefreshesAfter(const ClientPolicy& policy, uint32_t errors);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_RETRY_POLICY_H_
