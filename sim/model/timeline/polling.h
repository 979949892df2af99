// A Polling is an action with `until`: the operator repeats it, and watches the nodes, until the
// condition holds on all of them.
//
// The target is selected anew each time, so a role follows failovers. Thread safety: none. Errors:
// it gives up after the item's timeout, and records what is missing among the incident's refusals.
#ifndef GOSSAMER_SIM_MODEL_TIMELINE_POLLING_H_
#define GOSSAMER_SIM_MODEL_TIMELINE_POLLING_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/model/timeline/host_access.h"

namespace gossamer::sim {

class Polling {
 public:
  // `others` are the nodes that `to` names. The pointers, and this object, outlive the run.
  Polling(std::vector<NodeIndex> others, HostAccess* cluster, Incident* incident);

  // Does what is due. Returns when to come back, or nothing at the end.
  std::optional<Duration> Continue();

 private:
  struct Node {
    Instant next_attempt;
    std::string refusal = "does not answer";  // of the last attempt; empty once one has succeeded
    Instant next_info;
    std::string info;  // the last reply to INFO sync
  };

  void Attempt(NodeIndex index);
  void AskForInfo(NodeIndex index);
  // Returns why the condition does not hold on the node, or an empty string.
  std::string Missing(NodeIndex index);

  const std::vector<NodeIndex> others_;
  HostAccess& cluster_;
  Incident& incident_;
  const TimelineItem& item_;
  std::map<NodeIndex, Node> nodes_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MODEL_TIMELINE_POLLING_H_
