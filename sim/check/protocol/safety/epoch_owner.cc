#include "sim/check/protocol/safety/epoch_owner.h"

#include <set>

#include "absl/strings/str_cat.h"

namespace gossamer::sim {

void EpochOwner::OnEvent(Instant at, NodeIndex node, const Event& event) {
  if (probe().runs_programs()) late_votes_.OnEvent(node, event);
  const uint64_t epoch = event.epoch.value;
  if (event.type == EventType::kVoteGranted) {
    granted_[epoch].push_back({node, probe().IndexOf(event.subject)});
  }
  if (event.type != EventType::kElectionWon && event.type != EventType::kReelected) return;
  const auto [found, added] = owner_.try_emplace(epoch, Win{node, at, probe().size(node)});
  const Win& first = found->second;
  if (added || first.node == node) return Pass();
  const size_t voters = VotersOf(epoch, node, first.node);
  if (voters > probe().size(node))
    return Exempt(at, node, "a voter was replaced between the elections");
  if (voters > first.voters) return Exempt(at, node, "a winner knew only some of the voters");
  Report(at, node,
         absl::StrCat(NodeText(node), " won epoch ", epoch, ", which ", NodeText(first.node),
                      " had won at ", TimeText(first.at)),
         late_votes_.Of(node) + late_votes_.Of(first.node) > 0 ? "late_votes" : "");
}

size_t EpochOwner::VotersOf(uint64_t epoch, NodeIndex a, NodeIndex b) const {
  std::set<NodeIndex> voters;
  const auto granted = granted_.find(epoch);
  if (granted == granted_.end()) return 0;
  for (const Grant& grant : granted->second) {
    if (grant.candidate == a || grant.candidate == b) voters.insert(grant.voter);
  }
  return voters.size();
}

}  // namespace gossamer::sim
