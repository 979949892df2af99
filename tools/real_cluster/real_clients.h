// RealClients runs the clients of a workload against real servers, on a thread of its own.
//
// They are the simulator's clients, with the same policy for retries and maps, on the real clock.
// So a difference in their figures is one of the servers. Thread safety: none.
#ifndef GOSSAMER_TOOLS_REAL_CLUSTER_REAL_CLIENTS_H_
#define GOSSAMER_TOOLS_REAL_CLUSTER_REAL_CLIENTS_H_

#include <atomic>
#include <cstdint>
#include <memory>
#include <thread>
#include <vector>

#include "core/base/time.h"
#include "sim/clients/client_result.h"
#include "sim/clients/clients.h"
#include "sim/clients/write_history.h"
#include "sim/engine/event_queue.h"
#include "sim/scenario/types/scenario.h"
#include "tools/real_cluster/real_backend.h"

namespace gossamer::real {

class RealClients {
 public:
  // Begins at once. `origin` is the scenario's time zero. `spec` outlives it.
  RealClients(const sim::WorkloadSpec& spec, uint64_t seed, const std::vector<uint16_t>& ports,
              WallTime origin);
  ~RealClients() { Stop(); }
  RealClients(const RealClients&) = delete;
  RealClients& operator=(const RealClients&) = delete;

  // Stops the clients, and asks the servers which acknowledged writes they have. Writes to keys
  // that no server answers for count as out of reach. Stale reads are not counted. To be called
  // once.
  sim::ClientResult Finish();

 private:
  void Run();
  // Handles all events up to the present.
  void CatchUp();
  void Stop();

  const WallTime origin_;
  sim::EventQueue queue_{1};
  sim::WriteHistory history_;
  const std::shared_ptr<RealBackend> backend_;
  sim::Clients clients_;
  std::atomic<bool> stopping_ = false;
  std::thread thread_;
};

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_REAL_CLUSTER_REAL_CLIENTS_H_
