// NodeConfig() is the configuration file of a simulated server.
#ifndef GOSSAMER_SIM_CLIENTS_NODE_CONFIG_H_
#define GOSSAMER_SIM_CLIENTS_NODE_CONFIG_H_

#include "core/cluster/settings/options.h"
#include "core/cluster/settings/rules.h"
#include "core/config/server_config.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// The primaryauth of a node with NodeOverride::link_down_for.
inline constexpr char kWrongPrimaryAuth[] = "wrong-primaryauth";

// Under the rules of Valkey or Redis it has that server's defaults and behaviour where they differ
// from those of gossamer-server.
server::ServerConfig NodeConfig(const WorkloadSpec& spec, const ClusterOptions& options,
                                const Rules& rules);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_NODE_CONFIG_H_
