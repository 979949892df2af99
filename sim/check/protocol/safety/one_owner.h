// one_owner: two primaries that hear each other do not both serve a slot for long.
//
// The newer claim wins as soon as the older owner hears it, which takes a heartbeat: half a node
// timeout at most. The rule gives them a whole one and a second in which both are live, reachable
// and know each other, and no fault of links, disks or speed is in force. Two nodes that have both
// given each other up hear nothing, although the network would let them: both got another address,
// and the nodes that knew it died. SOURCE: core/cluster/PROTOCOL.md 9 and 10.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_ONE_OWNER_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_ONE_OWNER_H_

#include <vector>

#include "core/slots/slot_set.h"
#include "sim/check/protocol/common/checker.h"
#include "sim/check/protocol/common/disturbance.h"

namespace gossamer::sim {

class OneOwner : public Checker {
 public:
  OneOwner() : Checker(Invariant::kOneOwner) {}

  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnIncident(Instant at, const Incident& incident) override;
  void OnIncidentEnd(Instant at, const Incident& incident) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  void OnSecond(Instant at) override;

 private:
  // A Conflict is a pair of nodes, and slots that both have served since the same time.
  struct Conflict {
    NodeIndex first;
    NodeIndex second;
    SlotSet slots;
    Instant since = {};  // when it began, or the last disturbance
  };
  void Disturb(Instant at);
  std::vector<Conflict> Conflicts() const;

  bool changed_ = true;              // claims may have changed since they were looked at
  std::vector<Conflict> conflicts_;  // as of then
  FaultsApart apart_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_ONE_OWNER_H_
