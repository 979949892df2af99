// A RequestSeries counts the requests of an application over virtual time, in a bounded number of
// equal steps. When time outgrows them, neighbouring steps are merged. Thread safety: values.
#ifndef GOSSAMER_SIM_CLIENTS_REQUEST_SERIES_H_
#define GOSSAMER_SIM_CLIENTS_REQUEST_SERIES_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "core/base/time.h"

namespace gossamer::sim {

struct RequestStep {
  uint64_t sent = 0;
  uint64_t ok = 0;
  uint64_t errors = 0;
  int64_t hanging_change = 0;  // requests that began to hang, minus those that stopped
  uint64_t lost = 0;           // writes that were acknowledged in this step, and are lost
};

class RequestSeries {
 public:
  static constexpr size_t kMaxSteps = 600;

  // Returns the step that contains `at`. The reference is valid until the next call. REQUIRES: `at`
  // is not negative.
  RequestStep& At(Instant at);

  // Step i begins i * step() after the start of the run.
  Duration step() const { return step_; }
  const std::vector<RequestStep>& steps() const { return steps_; }
  // Returns the number of hanging requests at the end of each step.
  std::vector<uint64_t> Hanging() const;

 private:
  void DoubleStep();

  Duration step_ = Millis(125);  // doubles to whole seconds
  std::vector<RequestStep> steps_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_REQUEST_SERIES_H_
