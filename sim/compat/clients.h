// The constructor of Clients that connects them to simulated nodes.
#ifndef GOSSAMER_SIM_COMPAT_CLIENTS_H_
#define GOSSAMER_SIM_COMPAT_CLIENTS_H_

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "sim/clients/clients.h"
#include "sim/model/host/data_nodes.h"
#include "sim/model/host/simulated_backend.h"

namespace gossamer::sim {

inline Clients::Clients(const WorkloadSpec& spec, uint64_t seed, std::vector<uint32_t> beside,
                        const Servers* servers, EventQueue* queue, DataNodes* data,
                        WriteHistory* history)
    : Clients(spec, seed, std::move(beside), std::make_shared<SimulatedBackend>(servers, data),
              queue, history) {}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_COMPAT_CLIENTS_H_
