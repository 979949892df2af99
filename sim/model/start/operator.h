// The Operator forms a cluster out of strangers with CLUSTER commands, as a person with a shell
// would.
//
// It gives each node an epoch of its own, has node 0 MEET all others, waits until everybody knows
// everybody, then gives the slots to the primaries and tells the replicas whom to follow. It looks
// every 100 ms. Thread safety: none.
#ifndef GOSSAMER_SIM_MODEL_START_OPERATOR_H_
#define GOSSAMER_SIM_MODEL_START_OPERATOR_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/model/common/node_info.h"
#include "sim/model/host/hosts.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

class Operator {
 public:
  Operator(const Scenario& scenario, const RunContext& run, Hosts* hosts,
           const std::vector<NodeInfo>* nodes);

  // Begins at once.
  void Begin();
  void Handle();
  bool done() const { return step_ == Step::kDone; }

 private:
  enum class Step : uint8_t { kMeet, kWait, kReplicate, kDone };

  // Returns the nodes of the start, without those that the timeline adds.
  std::span<const NodeInfo> founders() const { return {nodes_->data(), placed_.size()}; }
  void SetEpochs();
  void MeetSome();
  bool EverybodyKnown() const;
  void AddSlots();
  void Replicate();
  void Again(Duration wait);

  const Scenario& scenario_;
  RunContext run_;
  Hosts* hosts_;
  const std::vector<NodeInfo>* nodes_;
  Step step_ = Step::kMeet;
  uint32_t met_ = 0;
  std::vector<bool> placed_;  // by node: it has its slots, or its primary
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_START_OPERATOR_H_
