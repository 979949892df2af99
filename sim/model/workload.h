// A Workload is an application that uses the simulated cluster: its clients, the keys on the nodes,
// and what became of every write. Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_WORKLOAD_H_
#define GOSSAMER_SIM_MODEL_WORKLOAD_H_

#include <cstdint>
#include <memory>
#include <vector>

#include "core/base/time.h"
#include "sim/clients/client_result.h"
#include "sim/clients/clients.h"
#include "sim/clients/write_history.h"
#include "sim/engine/event_queue.h"
#include "sim/engine/trace.h"
#include "sim/model/host/data_nodes.h"
#include "sim/node/servers.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

struct WorkloadHistory;
class HazardLog;
struct ClientSide;

namespace judge {
struct Readings;
}  // namespace judge

namespace traffic {
class HistoryChecks;
class MixedClients;
}  // namespace traffic

class Workload {
 public:
  // All outlive it. `beside`: see Clients.
  Workload(const WorkloadSpec& spec, Duration lag, uint64_t seed, std::vector<uint32_t> beside,
           const Servers* servers, EventQueue* queue, Trace* trace);
  ~Workload();

  DataNodes& data() { return data_; }
  const DataNodes& data() const { return data_; }
  const WriteHistory& history() const;
  // Has Finish judge the guarantees of synchronous replication, if the scenario promises or expects
  // them. To be called before the first event. `scenario` outlives it.
  void CheckDurability(const Scenario& scenario);
  // Adds the clients of `workload.mixed`, if the scenario has them, and the checks of their
  // history. To be called before the first node starts. The arguments outlive it.
  void AddMixedClients(const Scenario& scenario, uint64_t seed, Trace* trace);
  void Handle(const TimedEvent& event);
  // Returns what clients saw, and which of their writes are left now. Only a World knows the
  // faults, and can say whether a loss was permitted.
  ClientResult Finish();
  // The same with the exemptions that follow from `hazards`.
  ClientResult Finish(const HazardLog& hazards);
  // For the World, in place of Finish. The header is not installed.
  ClientSide client_side();

 private:
  ClientResult Stop(const HazardLog& hazards);
  judge::Readings Peek(bool with_files);
  std::vector<WriteStall> FindStalls();

  std::unique_ptr<WorkloadHistory> history_;
  // It observes the nodes, so it has to outlive them. Null without mixed clients.
  std::unique_ptr<traffic::HistoryChecks> mixed_checks_;
  DataNodes data_;
  std::shared_ptr<ClientBackend> backend_;
  Clients clients_;
  std::unique_ptr<traffic::MixedClients> mixed_clients_;  // null without such clients
  const Scenario* durable_ = nullptr;                     // see CheckDurability
  bool stopped_ = false;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_WORKLOAD_H_
