// An ErrorSource draws which operations of one machine fail under the faults `disk-error` and
// `syscall-error`, and remembers when the last ones did. Thread safety: none.
#ifndef GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_ERROR_SOURCE_H_
#define GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_ERROR_SOURCE_H_

#include <cstdint>
#include <utility>

#include "core/base/rng.h"
#include "core/base/time.h"
#include "sim/node/servers.h"

namespace gossamer::guest {

class ErrorSource {
 public:
  // Code takes no virtual time, so a loop that retries could otherwise never outlast a fault.
  static constexpr int kMaxErrorsPerInstant = 100;

  ErrorSource(uint64_t seed, uint32_t node) : rng_(seed, "guest-errors", node) {}

  // Returns whether the operation fails.
  bool Draw(uint32_t rate_ppm, Instant now, bool of_file) {
    if (!sim::ErrorRates::Fails(rate_ppm, &rng_)) return false;
    if (std::exchange(last_error_at_, now) != now) errors_in_instant_ = 0;
    if (of_file) last_file_error_at_ = now;
    return ++errors_in_instant_ <= kMaxErrorsPerInstant;
  }

  // For choosing how an operation fails.
  Rng& rng() { return rng_; }
  Instant last_error_at() const { return last_error_at_; }
  Instant last_file_error_at() const { return last_file_error_at_; }

 private:
  Rng rng_;
  Instant last_error_at_{kLongAgo};
  Instant last_file_error_at_{kLongAgo};
  int errors_in_instant_ = 0;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_LINUX_KERNEL_ERROR_SOURCE_H_
