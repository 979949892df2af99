// internal_state: the cluster members pass CheckConsistency. DataChecks add the same for the data
// planes. SOURCE: sim/README.md, "Checkers of node state".
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_INTERNAL_STATE_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_INTERNAL_STATE_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/check/protocol/common/checker.h"

namespace gossamer::sim {

class InternalState : public Checker {
 public:
  InternalState() : Checker(Invariant::kInternalState) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnSecond(Instant at) override;
  void OnEnd(Instant at) override;

 private:
  enum class Status : uint8_t { kUnchanged, kChanged, kReported };

  void Begin() override;
  bool IsSmallCluster() const;
  void CheckMember(Instant at, uint32_t node);

  std::vector<Status> statuses_;  // by node
  uint32_t seconds_ = 0;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_INTERNAL_STATE_H_
