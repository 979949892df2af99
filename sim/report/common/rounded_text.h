// These functions format measurements with two significant digits, for summaries. Rounding never
// turns a harm into zero, or a part into the whole. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_REPORT_COMMON_ROUNDED_TEXT_H_
#define GOSSAMER_SIM_REPORT_COMMON_ROUNDED_TEXT_H_

#include <cstdint>
#include <string>

#include "core/base/time.h"

namespace gossamer::sim {

// Returns "7", "760" or "32,000".
std::string RoundedCount(uint64_t count);
// Returns "1 write" or "2,500 writes".
std::string RoundedPlural(uint64_t count, const std::string& noun);
// Returns "0 s", "<1 ms", "240 ms", "7.2 s", "160 s", "25 min" or "3.5 h". REQUIRES: length >= 0.
std::string RoundedLength(Duration length);
// Returns "0 %", "<0.1 %", "6.7 %", "33 %", ">99 %" or "100 %". REQUIRES: part <= whole.
std::string RoundedShare(uint64_t part, uint64_t whole);
// Returns "+22.3 s" or "−5.0 s": a time on the replay's clock, which has tenths.
std::string ClockText(Duration offset);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_COMMON_ROUNDED_TEXT_H_
