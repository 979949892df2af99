#include "sim/check/protocol/safety/internal_state.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "core/cluster/state/consistency.h"

namespace gossamer::sim {

void InternalState::Begin() { statuses_.assign(probe().node_count(), Status::kUnchanged); }

// The cost of checking one member grows with the square of the number of nodes.
bool InternalState::IsSmallCluster() const {
  constexpr size_t kMaxNodes = 50;
  return statuses_.size() <= kMaxNodes;
}

void InternalState::OnEvent(Instant /*at*/, NodeIndex node, const Event& event) {
  const EventType type = event.type;
  const bool changes_topology =
      type == EventType::kPromoted || type == EventType::kBecameReplica ||
      type == EventType::kRoleChanged || type == EventType::kSlotsChanged ||
      type == EventType::kNodeRemoved || type == EventType::kHandshakeDone;
  if (changes_topology && statuses_[node.value] == Status::kUnchanged) {
    statuses_[node.value] = Status::kChanged;
  }
}

void InternalState::OnSecond(Instant at) {
  if (statuses_.empty()) return;
  for (uint32_t node = 0; IsSmallCluster() && node < statuses_.size(); ++node) {
    if (statuses_[node] == Status::kChanged) CheckMember(at, node);
  }
  // The other members take turns.
  const uint32_t period = IsSmallCluster() ? 1 : 10;
  if (++seconds_ % period != 0) return;
  CheckMember(at, static_cast<uint32_t>(seconds_ / period % statuses_.size()));
}

void InternalState::OnEnd(Instant at) {
  const size_t nodes = IsSmallCluster() ? statuses_.size() : 1;
  for (uint32_t node = 0; node < nodes; ++node) CheckMember(at, node);
}

void InternalState::CheckMember(Instant at, uint32_t node) {
  const NodeIndex index{node};
  const State* const state = probe().state(index);
  if (state == nullptr || statuses_[node] == Status::kReported) return;
  const std::string broken = CheckConsistency(*state);
  statuses_[node] = broken.empty() ? Status::kUnchanged : Status::kReported;
  if (broken.empty()) return Pass();
  Report(at, index, absl::StrCat(NodeText(index), ": ", broken));
}

}  // namespace gossamer::sim
