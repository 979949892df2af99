// InitialKeys writes a few keys to every shard as soon as it accepts them. Clients never touch
// these keys, so the final read notices erased data even if they write nothing. Thread safety:
// none.
#ifndef GOSSAMER_SIM_MODEL_INITIAL_KEYS_H_
#define GOSSAMER_SIM_MODEL_INITIAL_KEYS_H_

#include <cstdint>
#include <vector>

#include "core/base/time.h"
#include "sim/clients/data_request.h"
#include "sim/clients/request_pool.h"
#include "sim/model/common/client_side.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class InitialKeys {
 public:
  static constexpr uint32_t kKeysPerShard = 16;  // on average; each shard gets at least one

  // Begins to write them. `side` outlives it, and no scheduled task runs after its destruction.
  InitialKeys(const Scenario& scenario, const ClientSide& side);

  // Nothing is written or acknowledged afterwards.
  void Stop() { stopped_ = true; }

 private:
  // Returns key numbers beyond those of the clients.
  std::vector<uint32_t> ChooseKeys(int64_t shards) const;
  void ScheduleWrites(Duration delay);
  void WriteMissing();
  void OnReply(const DataRequest& request, const DataReply& reply);
  Instant now() const { return side_.streams->scheduler().now(); }

  const ClientSide& side_;
  WriteHistory& history_;
  WorkloadSpec spec_;
  RequestPool requests_;
  std::vector<uint32_t> missing_;  // keys that wait for another attempt
  bool scheduled_ = false;
  bool stopped_ = false;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_INITIAL_KEYS_H_
