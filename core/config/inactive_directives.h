// The directives of Valkey that this server checks and shows, but does not obey, each with the
// reason. SOURCE: Valkey 9.1, config.c. Thread safety: constants.
#ifndef GOSSAMER_CORE_CONFIG_INACTIVE_DIRECTIVES_H_
#define GOSSAMER_CORE_CONFIG_INACTIVE_DIRECTIVES_H_

#include <span>

#include "core/config/directives.h"

namespace gossamer::server {

std::span<const Directive> InactiveDirectives();

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_CONFIG_INACTIVE_DIRECTIVES_H_
