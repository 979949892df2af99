// The directives of TLS; tls-cluster is an option of the cluster core. Thread safety: constants.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_TLS_DIRECTIVES_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_TLS_DIRECTIVES_H_

#include <span>

#include "tools/gossamer_server/directives.h"

namespace gossamer::server {

std::span<const Directive> TlsDirectives();

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_TLS_DIRECTIVES_H_
