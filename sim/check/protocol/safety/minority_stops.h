// minority_stops: a primary that reaches no majority of the voting primaries stops serving.
//
// It finds out within a node timeout and half of one, which is how long it takes to ping everybody
// and to suspect those who do not answer; the rule gives it two, and a second. It gives it another
// one if some still reach it: what they say of the others puts off the pings to those. A node is in
// a minority when partitions cut it off both ways, or when too few of the voting primaries that it
// knows are live. Nodes that are slow, and those that were, are left out for as long: they find
// everything out late. The holder of a term of synchronous replication is judged only if it
// requires full coverage. SOURCE: core/cluster/PROTOCOL.md 8.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_MINORITY_STOPS_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_MINORITY_STOPS_H_

#include <string_view>
#include <vector>

#include "sim/check/protocol/common/checker.h"
#include "sim/check/protocol/common/reach.h"

namespace gossamer::sim {

class MinorityStops : public Checker {
 public:
  MinorityStops() : Checker(Invariant::kMinorityStops) {}

  void OnIncident(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  void OnSecond(Instant at) override;

 private:
  void Begin() override;
  bool IsLiveVoter(NodeIndex node) const;
  // Counts the voting primaries that the node knows and reaches, itself included.
  size_t ReachedBy(uint32_t node, size_t live_voters) const;
  // Says whether a peer that the node reaches reaches a voting primary that the node does not.
  bool HearsOfLost(uint32_t node) const;
  // Returns why the node need not notice that it is in a minority, or nothing.
  std::string_view ExemptionOf(Instant at, NodeIndex node) const;
  void CutsChange(Instant at);

  Reach reach_;
  std::vector<Instant> since_;     // by node: kNever, or since when it has been in this minority
  std::vector<Instant> deadline_;  // by node: when it must have stopped, by its longest timeout
  std::vector<uint32_t> slow_;     // by node: faults in force that make it slow
  std::vector<uint32_t> one_way_;  // numbers of partitions in force that cut one direction only
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_MINORITY_STOPS_H_
