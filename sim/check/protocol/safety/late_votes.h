// LateVotes recognizes the known bug late_votes: Valkey and Redis clear their count when they
// schedule an election, so votes of the previous one that arrive before it starts count for it.
//
// Its owner passes the events on. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_LATE_VOTES_H_
#define GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_LATE_VOTES_H_

#include <cstddef>
#include <map>

#include "sim/model/common/observer.h"

namespace gossamer::sim {

class LateVotes {
 public:
  void OnEvent(NodeIndex node, const Event& event) {
    if (event.type == EventType::kElectionScheduled) candidates_[node] = {.waits = true};
    if (event.type == EventType::kElectionStarted) candidates_[node].waits = false;
    if (event.type == EventType::kVoteReceived && candidates_[node].waits)
      ++candidates_[node].votes;
  }
  // Returns their number for the node's latest election.
  size_t Of(NodeIndex node) const {
    return candidates_.contains(node) ? candidates_.at(node).votes : 0;
  }

 private:
  struct Candidate {
    bool waits = false;
    size_t votes = 0;
  };
  std::map<NodeIndex, Candidate> candidates_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_PROTOCOL_SAFETY_LATE_VOTES_H_
