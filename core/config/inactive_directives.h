// The directives of Valkey and Redis that this server checks and shows, but does not obey, each
// with the reason. SOURCE: Valkey 9.2, config.c. SOURCE: Redis 8.12, config.c.
// Thread safety: constants.
#ifndef GOSSAMER_CORE_CONFIG_INACTIVE_DIRECTIVES_H_
#define GOSSAMER_CORE_CONFIG_INACTIVE_DIRECTIVES_H_

#include <span>

#include "core/config/directives.h"

namespace gossamer::server {

std::span<const Directive> InactiveDirectives();
// Those that only Redis has. CONFIG GET shows them only by name.
std::span<const Directive> InactiveRedisDirectives();

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_CONFIG_INACTIVE_DIRECTIVES_H_
