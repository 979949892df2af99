// A SweepFigure is a figure of a run by its name: a phase, its traffic, its mistakes, or the
// difference of two, written "covered-first_fail". Of several incidents each of the two is the
// worst one, so a difference may be of none of them; pfail_to_covered and its like are of one.
//
// A name may leave out its unit ("promoted" for "promoted_us"). Values are millionths of the unit
// that is shown: microseconds for times, which are shown in seconds. Thread safety: values, pure
// functions.
#ifndef GOSSAMER_SIM_SWEEP_FIGURES_H_
#define GOSSAMER_SIM_SWEEP_FIGURES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/sweep/results.h"

namespace gossamer::tool {

inline constexpr int64_t kMillionths = 1'000'000;

enum class FigureUnit : uint8_t { kMicros, kCount, kRate, kPercent };
// Infers the unit from the name, since files of other releases may have unknown figures.
FigureUnit UnitOf(std::string_view name);

// Returns how many decimals are printed: votes take milliseconds.
int DecimalsOfSeconds(double seconds);

// Returns "covered" for "covered_us".
std::string_view WithoutUnit(std::string_view name);

struct SweepFigure {
  std::string text;        // its name, without units: "covered-first_fail"
  std::string first;       // a name of the results
  std::string subtracted;  // empty: no difference
  FigureUnit unit = FigureUnit::kMicros;

  // Returns nothing when the figure, or a part of it, did not happen.
  std::optional<int64_t> ValueIn(const FigureValues& values) const;
  // Returns "covered - first PFAIL".
  std::string Title() const;
  // Returns "s", "%", "bytes/s", or nothing.
  std::string UnitText() const;
  // Returns "1.234", with as many decimals as its unit deserves.
  std::string Number(double value) const;
  // The same with a plus before what is more than nothing.
  std::string SignedNumber(double value) const;
};

// Reads a name. The error about an unknown one says the nearest of `known`.
absl::StatusOr<SweepFigure> ResolveFigure(std::string_view text,
                                          const std::vector<std::string>& known);

}  // namespace gossamer::tool

#endif  // GOSSAMER_SIM_SWEEP_FIGURES_H_
