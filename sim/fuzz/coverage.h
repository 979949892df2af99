// Coverage counts the states and transitions of the protocol that a run reaches.
//
// A node's state is summarized as its role, election, links, epochs, health, lease, succession,
// data check and saves. A point is a change from one such state to another, with the event that
// reported it. With a workload, each pair of consecutive data events of a node is a point
// too, which covers replication, persistence and synchronous replication. A schedule that reaches a
// point for the first time is worth varying. Thread safety: none; each run has one.
#ifndef GOSSAMER_SIM_FUZZ_COVERAGE_H_
#define GOSSAMER_SIM_FUZZ_COVERAGE_H_

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "core/base/enum_names.h"
#include "core/base/rare_path.h"
#include "core/cluster/cluster_node.h"
#include "sim/model/common/observer.h"

namespace gossamer::sim {

// Points are numbered by a hash, so that some share a number.
inline constexpr size_t kCoveragePoints = 1 << 16;
using CoverageSet = std::bitset<kCoveragePoints>;
using RarePathSet = std::bitset<kCount<RarePath>>;

class Coverage : public Observer {
 public:
  void OnStart(const World& world) override;
  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnDataEvent(Instant at, NodeIndex node, const DataEvent& event) override;
  void OnEnd(Instant at) override;

  const CoverageSet& points() const { return points_; }
  // Valid after OnEnd. Each of them is a point too.
  const RarePathSet& rare_paths() const { return rare_paths_; }

 private:
  const World* world_ = nullptr;
  std::vector<uint32_t> last_;             // by node: its state at its last event
  std::vector<uint32_t> last_data_event_;  // by node: a hash
  CoverageSet points_;
  RarePathSet rare_paths_;
};

// Returns the node's state in 24 bits. Equal states of different nodes are equal.
uint32_t ProtocolState(const State& state);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_FUZZ_COVERAGE_H_
