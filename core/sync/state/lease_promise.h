// A LeasePromise tracks the read leases that this node has promised to primaries. It must not serve
// until they have expired. SOURCE: core/sync/README.md, "Replies". Thread safety: values.
#ifndef GOSSAMER_CORE_SYNC_STATE_LEASE_PROMISE_H_
#define GOSSAMER_CORE_SYNC_STATE_LEASE_PROMISE_H_

#include <algorithm>
#include <cstdint>
#include <string>

#include "core/base/time.h"
#include "core/sync/state/message.h"

namespace gossamer::sync_replication {

class LeasePromise {
 public:
  // The previous process may have promised a lease just before it ended.
  void OnRestart(Instant now) { earlier_until_ = now + kLease; }
  void Renew(const std::string& holder, uint64_t term, Instant now) {
    if (term_ != term) earlier_until_ = std::max(earlier_until_, until_);
    holder_ = holder;
    term_ = term;
    until_ = now + kLease;
  }
  // A holder that reports a later term no longer uses its lease.
  void OnTermOf(const std::string& node, uint64_t term) {
    if (term > term_ && node == holder_) until_ = {};
  }
  bool IsRunning(Instant now) const { return now < std::max(until_, earlier_until_); }

 private:
  std::string holder_;
  uint64_t term_ = 0;
  Instant until_;
  Instant earlier_until_;  // when the leases of earlier primaries expire
};

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_STATE_LEASE_PROMISE_H_
