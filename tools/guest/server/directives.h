// What the simulator knows about the directives of real servers. Thread safety: pure functions.
#ifndef GOSSAMER_TOOLS_GUEST_SERVER_DIRECTIVES_H_
#define GOSSAMER_TOOLS_GUEST_SERVER_DIRECTIVES_H_

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/types/scenario.h"

namespace gossamer::real {

// Redis 8.12 does not start a cluster without TLS unless this is "no".
inline constexpr char kBusProtection[] = "cluster-bus-port-protected-mode";
// With "yes", the default of Valkey, the log lacks the errors by which checkers judge a line.
inline constexpr char kHidesUserData[] = "hide-user-data-from-log";

// Says whether the directive concerns addresses, files or the process, which the simulator sets.
bool IsSetBySimulator(std::string_view name);
// Says whether a fuzzer may change the directive without knowing what it means. That holds for
// every directive that is unknown here.
bool MayBeDrawn(std::string_view name);
// Returns the values to try instead of `current`. `refusal` is the server's error for CONFIG SET
// with a wrong value, which lists those of an enumeration.
std::vector<std::string> OtherValues(std::string_view current, std::string_view refusal);

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_GUEST_SERVER_DIRECTIVES_H_
