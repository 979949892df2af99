// A ClientLibrary is a preset with the default behavior of a well-known client library.
//
// Where a library can do more than a ClientPolicy says, the row holds what comes nearest.
// client_library.cc names the source of each value. Thread safety: constants.
#ifndef GOSSAMER_SIM_SCENARIO_TYPES_CLIENT_LIBRARY_H_
#define GOSSAMER_SIM_SCENARIO_TYPES_CLIENT_LIBRARY_H_

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

struct ClientLibrary {
  std::string_view word;
  std::string_view about;
  ClientPolicy policy;
};

std::span<const ClientLibrary> ClientLibraries();
std::vector<std::string_view> LibraryWords();
// Returns the library with this name. REQUIRES: it exists.
const ClientLibrary& FindLibrary(std::string_view word);

// Returns the help for an unknown library. It suggests no similar name, since that is often a
// library with different behavior.
std::string UnknownLibraryHelp();

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_TYPES_CLIENT_LIBRARY_H_
