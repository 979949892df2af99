#include "sim/check/health/remedy/claims.h"

#include <iterator>
#include <utility>

#include "core/base/enum_names.h"

namespace gossamer::sim::audit {

std::string_view ClaimText(Claim claim) {
  constexpr std::string_view kTexts[] = {
      "the replicas are in sync",
      "each replica has the keys of its primary, apart from current writes",
      "each idle node is empty",
      "each promoted replica has keys",
      "no replica has more keys or a higher offset than its primary",
      "no other replica has newer data",
      "no slot is open or has keys on a second primary",
      "the nodes have the same version and modules",
      "the nodes have the same functions",
      "the nodes have the same ACL users",
      "the nodes have the same persistence, limits and logins",
      "what was changed with CONFIG SET survives a restart",
      "each node can log in as a replica",
      "the data directories exist",
      "saving works",
      "no two nodes share a snapshot file",
      "no two nodes share append-only files",
      "no two nodes share a configuration file",
      "no included file or command line defines a user or loads a module"};
  static_assert(std::size(kTexts) == kCount<Claim>);
  return kTexts[std::to_underlying(claim)];
}

}  // namespace gossamer::sim::audit
