#include "sim/clients/request_series.h"

#include <utility>

namespace gossamer::sim {

RequestStep& RequestSeries::At(Instant at) {
  while (at.us >= step_.us * static_cast<int64_t>(kMaxSteps)) DoubleStep();
  const auto index = static_cast<size_t>(at.us / step_.us);
  if (steps_.size() <= index) steps_.resize(index + 1);
  return steps_[index];
}

std::vector<uint64_t> RequestSeries::Hanging() const {
  std::vector<uint64_t> counts;
  counts.reserve(steps_.size());
  int64_t hanging = 0;
  for (const RequestStep& step : steps_) {
    hanging += step.hanging_change;
    counts.push_back(static_cast<uint64_t>(hanging));
  }
  return counts;
}

void RequestSeries::DoubleStep() {
  std::vector<RequestStep> merged((steps_.size() + 1) / 2);
  for (size_t i = 0; i < steps_.size(); ++i) {
    RequestStep& sum = merged[i / 2];
    sum.sent += steps_[i].sent;
    sum.ok += steps_[i].ok;
    sum.errors += steps_[i].errors;
    sum.lost += steps_[i].lost;
    sum.hanging_change += steps_[i].hanging_change;
  }
  steps_ = std::move(merged);
  step_ = step_ * 2;
}

}  // namespace gossamer::sim
