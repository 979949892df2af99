#include "core/cluster/protocol/survey.h"

#include <algorithm>

namespace gossamer {

const Survey& CurrentSurvey(Turn& t) {
  const State& s = t.s;
  return t.s.survey.At(s.peers.version(), [&] {
    Survey survey{.at = t.ms, .all_know_leases = true, .heirs = {}};
    const bool voting = s.i_am_voting();
    // The table is read much faster by key than in its order.
    for (NodeKey node{0}; node.value < s.peers.row_count(); ++node.value) {
      if (node == s.myself || !s.peers.Contains(node)) continue;
      survey.all_know_leases &= s.peers.KnowsLeases(node) || s.peers.Has(node, flag::kFail);
      // A former sibling may follow this node before it has said so.
      if (voting && (s.SameShard(node, s.myself) || s.peers.facts(node).replicaof == s.myself)) {
        survey.heirs.push_back(node);
      }
    }
    std::ranges::sort(survey.heirs, {},
                      [&s](NodeKey node) { return s.peers.order_position(node); });
    return survey;
  });
}

}  // namespace gossamer
