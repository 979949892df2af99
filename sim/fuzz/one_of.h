// OneOf() draws one of the values, each as likely as any other. Thread safety: that of the Rng.
#ifndef GOSSAMER_SIM_FUZZ_ONE_OF_H_
#define GOSSAMER_SIM_FUZZ_ONE_OF_H_

#include <vector>

#include "core/base/rng.h"

namespace gossamer::sim {

// REQUIRES: there is a value.
template <class T>
T OneOf(Rng* rng, const std::vector<T>& values) {
  return values[rng->Below(values.size())];
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_ONE_OF_H_
