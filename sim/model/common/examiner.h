// An Examiner is the observer of a run that judges its workload; sim/check implements it. Unlike
// the others, it may act on the world once the measured run is over.
//
// The world makes the calls below in this order, and only with a workload. What they hand over is
// valid until the world is destroyed. Thread safety: that of an Observer.
#ifndef GOSSAMER_SIM_MODEL_COMMON_EXAMINER_H_
#define GOSSAMER_SIM_MODEL_COMMON_EXAMINER_H_

#include <functional>
#include <vector>

#include "core/base/check.h"
#include "core/base/time.h"
#include "sim/clients/client_result.h"
#include "sim/model/common/node_info.h"
#include "sim/model/common/observer.h"
#include "sim/model/common/run_options.h"

namespace gossamer::sim {

struct ClientSide;
class Hosts;
class Timeline;
class Workload;

// Lets the nodes run until then. Returns false if the run has to end at once.
using RunUntil = std::function<bool(Instant)>;

class Examiner : public Observer {
 public:
  // Shows the simulated data planes before the first one starts. It is not called for binaries.
  virtual void OnDataPlanes(const Scenario& scenario, Workload* workload) = 0;
  // The clients begin, after OnStart. Returns one more observer, which hears of everything last.
  virtual Observer* OnClientsBegin(const std::vector<NodeInfo>& nodes, const Hosts& hosts,
                                   ClientSide side) = 0;
  // The clients have stopped. It adds what it sees in the nodes now. OnClients and OnEnd follow.
  virtual void OnClientsStop(ClientResult* clients) = 0;
  // Heals the cluster and reads the keys. It is called only with RunOptions::final_read.
  virtual void ReadKeys(Timeline* timeline, RunUntil run_until) = 0;
  // Judges the writes, and sets `clients` and what the result says of the shards' data.
  virtual void Conclude(ClientResult clients, RunResult* result) = 0;
};

// Returns null if there is none. REQUIRES: there is at most one.
inline Examiner* ExaminerAmong(const std::vector<Observer*>& observers) {
  Examiner* found = nullptr;
  for (Observer* observer : observers) {
    auto* const examiner = dynamic_cast<Examiner*>(observer);
    if (examiner == nullptr) continue;
    GOSSAMER_CHECK(found == nullptr);
    found = examiner;
  }
  return found;
}

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_COMMON_EXAMINER_H_
