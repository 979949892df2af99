// Enumeration() lists items in a sentence. Thread safety: a pure function.
#ifndef GOSSAMER_SIM_CHECK_HEALTH_COMMON_ENUMERATION_H_
#define GOSSAMER_SIM_CHECK_HEALTH_COMMON_ENUMERATION_H_

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

namespace gossamer::sim::audit {

// Returns "a", "a and b" or "a, b and 5 more", with at most `most` items.
std::string Enumeration(std::span<const std::string> items, size_t most,
                        std::string_view conjunction = "and");

}  // namespace gossamer::sim::audit

#endif  // GOSSAMER_SIM_CHECK_HEALTH_COMMON_ENUMERATION_H_
