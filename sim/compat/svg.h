// The Scale of 0.1.0.
#ifndef GOSSAMER_SIM_COMPAT_SVG_H_
#define GOSSAMER_SIM_COMPAT_SVG_H_

#include <cstdint>

#include "sim/report/html/svg.h"

namespace gossamer::sim {

// An alias of AxisScale would conflict with the function Scale in sim/engine/draw.h; a struct may
// share its name.
struct Scale {
  int64_t from = 0;
  int64_t to = 1;
  int64_t begin = 0;
  int64_t end = 0;

  // NOLINTNEXTLINE(google-explicit-constructor): it is passed to Svg::TimeAxis.
  operator AxisScale() const { return {from, to, begin, end}; }
  int64_t Tenths(int64_t value) const { return AxisScale(*this).Tenths(value); }
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_COMPAT_SVG_H_
