// These functions read and write the numbers of the scenario language, each with its unit, strictly
// and without floating point.
//
// Every parser takes the text of one scalar, reads all of it, and returns the value or says what is
// wrong. A number is written in any decimal notation of YAML 1.2 or JSON (decimal.h). Thread
// safety: pure functions.
#ifndef GOSSAMER_SIM_SCENARIO_TYPES_UNITS_H_
#define GOSSAMER_SIM_SCENARIO_TYPES_UNITS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/time.h"
#include "core/base/words.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// A UnitError says what is wrong with a text, and what to write instead (may be empty).
struct UnitError {
  std::string message;
  std::string help;
};

template <class T>
class Parsed {
 public:
  Parsed(T value) : value_(std::move(value)) {}          // NOLINT(google-explicit-constructor)
  Parsed(UnitError error) : error_(std::move(error)) {}  // NOLINT(google-explicit-constructor)
  bool ok() const { return value_.has_value(); }
  // REQUIRES: ok().
  const T& value() const { return *value_; }
  // REQUIRES: not ok().
  const UnitError& error() const { return error_; }

 private:
  std::optional<T> value_;
  UnitError error_;
};

// Reads "300us", "200ms", "1.5s", "1m30s", "2h", "1d": units falling, each at most once; the unit
// is mandatory, also for zero. A duration has at most 1000 days, is never negative, and whole
// microseconds.
Parsed<Duration> ParseDuration(std::string_view text);
// Reads the same with an optional sign: "-2s", "+500ms".
Parsed<Duration> ParseOffset(std::string_view text);
// Reads "5%", "0.5%" or the ratio "0.05"; within 0 and 1, in whole parts per million. A bare "5" or
// "1" is refused as ambiguous.
Parsed<Ppm> ParseShare(std::string_view text);
// Reads "512B", "64KiB", "10MB" as bytes.
Parsed<uint64_t> ParseSize(std::string_view text);
// Reads "100Mbit", "1Gbit", "10MB/s", "64KiB/s" as bytes per second. "mbps" and its kin are
// refused: some read bits, some bytes.
Parsed<uint64_t> ParseRate(std::string_view text);
// Reads a decimal number whose value is whole: "3", "+3", "3.0", "1e3". There are no other bases
// and no separators.
Parsed<int64_t> ParseInteger(std::string_view text);
Parsed<uint64_t> ParseUnsigned(std::string_view text);
// Reads true, yes or on, and false, no or off, in any case.
Parsed<bool> ParseBoolean(std::string_view text);
// Reads a factor with at most two decimals, in percent: "2" is 200, "1.5" is 150.
Parsed<uint32_t> ParseFactor(std::string_view text);

// Says whether `text` is a decimal number without a unit; it may be negative.
bool IsNumber(std::string_view text);
// Says whether two texts are equal, or spell the same number or the same boolean.
bool SameValue(std::string_view a, std::string_view b);

using gossamer::Quoted;  // messages on values quote them

// These write exact forms that the parsers above read: "90s", "2.5ms", "1h30m", "0s"; "10%",
// "0.05%"; "10MB/s"; "4GB", "256MiB".
std::string FormatDuration(Duration duration);
std::string FormatShare(Ppm share);
std::string FormatRate(uint64_t bytes_per_s);
std::string FormatSize(uint64_t bytes);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_TYPES_UNITS_H_
