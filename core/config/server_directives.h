// The directives that concern the process, its ports and its clients. SOURCE: Valkey 9.1, config.c.
// Thread safety: constants.
#ifndef GOSSAMER_CORE_CONFIG_SERVER_DIRECTIVES_H_
#define GOSSAMER_CORE_CONFIG_SERVER_DIRECTIVES_H_

#include <span>

#include "core/config/directives.h"

namespace gossamer::server {

std::span<const Directive> ServerDirectives();

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_CONFIG_SERVER_DIRECTIVES_H_
