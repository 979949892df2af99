// A Workload is an application that uses the simulated cluster: its clients, the keys on the nodes,
// and the history of their requests. Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_WORKLOAD_H_
#define GOSSAMER_SIM_MODEL_WORKLOAD_H_

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "sim/clients/client_result.h"
#include "sim/clients/clients.h"
#include "sim/clients/mixed_clients.h"
#include "sim/clients/write_history.h"
#include "sim/engine/event_queue.h"
#include "sim/engine/trace.h"
#include "sim/model/host/data_nodes.h"
#include "sim/node/servers.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

struct WorkloadHistory;
struct ClientSide;

struct Readings;

class Workload {
 public:
  // All outlive it. `beside`: see Clients.
  Workload(const WorkloadSpec& spec, Duration lag, uint64_t seed, std::vector<uint32_t> beside,
           const Servers* servers, EventQueue* queue, Trace* trace);
  ~Workload();

  DataNodes& data() { return data_; }
  const DataNodes& data() const { return data_; }
  const WriteHistory& history() const;
  WorkloadHistory* mutable_history() { return history_.get(); }
  // Adds the clients of `workload.mixed`, if the scenario has them. To be called before the first
  // node starts. The arguments outlive it.
  void AddMixedClients(const Scenario& scenario, uint64_t seed, Trace* trace);
  // The listener hears of what the mixed clients receive.
  void ListenToMixedClients(traffic::MixedClients::Listener listener) {
    mixed_listener_ = std::move(listener);
  }
  void Handle(const TimedEvent& event);
  ClientSide client_side();

 private:
  ClientResult Stop();
  Readings Peek(bool with_files);

  std::unique_ptr<WorkloadHistory> history_;
  DataNodes data_;
  std::shared_ptr<ClientBackend> backend_;
  Clients clients_;
  std::unique_ptr<traffic::MixedClients> mixed_clients_;  // null without such clients
  traffic::MixedClients::Listener mixed_listener_;
  bool stopped_ = false;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_WORKLOAD_H_
