// CONFIG GET and CONFIG INFO find directives by patterns, and show their values or what they are.
// SOURCE: Valkey 9.2, config.c. Thread safety: that of the call.
#ifndef GOSSAMER_CORE_NODE_ADMIN_CONFIG_INFO_H_
#define GOSSAMER_CORE_NODE_ADMIN_CONFIG_INFO_H_

#include "core/commands/dispatch/call.h"
#include "core/config/server_config.h"

namespace gossamer::server {

void ConfigGet(Call& call, const ServerConfig& config);
void ConfigInfo(Call& call);

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_ADMIN_CONFIG_INFO_H_
