#include "sim/clients/retry_policy.h"

#include <algorithm>

#include "sim/node/byte_streams.h"

namespace gossamer::sim {
namespace {

// The longest delay is an hour at most, which so many doublings of a microsecond pass.
constexpr uint32_t kMaxDoublings = 32;

Duration FirstSet(Duration first, Duration second) { return first.us != 0 ? first : second; }

}  // namespace

Duration SilenceLimit(const ClientPolicy& policy) {
  return FirstSet(policy.tcp_user_timeout, kTcpRetransmissionLimit);
}

Duration AttemptLimit(const ClientPolicy& policy) {
  return FirstSet(policy.timeout, kTcpRetransmissionLimit);
}

Duration ConnectLimit(const ClientPolicy& policy) {
  return FirstSet(policy.connect_timeout, FirstSet(policy.timeout, kTcpConnectLimit));
}

Duration RefreshLimit(const ClientPolicy& policy) {
  return FirstSet(policy.refresh_timeout, AttemptLimit(policy));
}

Duration RetryDelay(const ClientPolicy& policy, uint32_t earlier) {
  const Duration most = std::max(policy.retry_delay_max, policy.retry_delay);
  Duration delay = policy.retry_delay;
  for (uint32_t i = 0; i < std::min(earlier, kMaxDoublings) && delay < most; ++i) {
    delay = delay * 2;
  }
  return std::min(delay, most);
}

bool MayRetry(const ClientPolicy& policy, uint32_t errors, uint32_t redirections) {
  return int64_t{errors} + (policy.shared_retry_budget ? redirections : 0) <= policy.retries;
}

bool MayRedirect(const ClientPolicy& policy, uint32_t errors, uint32_t redirections) {
  if (redirections > policy.max_redirections) return false;
  // The larger limit is the total, so that `retries: 0` does not forbid redirections.
  return !policy.shared_retry_budget ||
         int64_t{errors} + redirections <= std::max(policy.retries, policy.max_redirections);
}

bool RefreshesAfter(const ClientPolicy& policy, uint32_t errors) {
  return policy.refresh_on_errors && errors >= policy.refresh_after_errors;
}

}  // namespace gossamer::sim
