#include "core/cluster/protocol/survey.h"

namespace gossamer {

const Survey& CurrentSurvey(Turn& t) {
  const State& s = t.s;
  return t.s.survey.At(s.peers.version(), [&] {
    Survey survey{.at = t.ms, .all_know_leases = true, .heirs = {}};
    const bool voting = s.i_am_voting();
    for (const NodeKey node : s.peers.order()) {
      if (node == s.myself) continue;
      survey.all_know_leases &= s.peers.KnowsLeases(node) || s.peers.Has(node, flag::kFail);
      // A former sibling may follow this node before it has said so.
      if (voting && (s.SameShard(node, s.myself) || s.peers.facts(node).replicaof == s.myself)) {
        survey.heirs.push_back(node);
      }
    }
    return survey;
  });
}

}  // namespace gossamer
