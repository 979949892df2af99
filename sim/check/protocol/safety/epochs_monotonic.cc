#include "sim/check/protocol/safety/epochs_monotonic.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/check/data/hazard_log.h"

namespace gossamer::sim {
namespace {

// A node believes an epoch that is up to 2^32 ahead. Many flipped bits add up to a few of these.
constexpr uint64_t kLeap = uint64_t{1} << 40;

}  // namespace

void EpochsMonotonic::Begin() {
  floor_.assign(probe().node_count(), {});
  durable_.assign(probe().node_count(), {});
}

// Valkey and Redis accept any epoch, and their later messages confirm it to all other nodes.
void EpochsMonotonic::NoteEpoch(NodeIndex node, Epoch epoch) {
  if (probe().hazards().corrupt_messages() == 0 || !probe().has_other_rules(node)) return;
  unchecked_ = std::max(unchecked_, epoch);
}

void EpochsMonotonic::Look(Instant at, NodeIndex node) {
  const PeerTable* peers = probe().peers(node);
  if (peers == nullptr) return;
  const OwnEpochs own = probe().epochs(node);
  NoteEpoch(node, own.current);
  // A node that has been reset knows no other.
  if (pending_resets_.contains(node) && peers->size() == 1) Reset(node, pending_resets_.at(node));
  Floor& floor = floor_[node.value];
  const auto hold = [&](const char* what, Epoch value, Epoch* least) {
    if (value < *least) {
      Report(at, node,
             absl::StrCat(NodeText(node), "'s ", what, " fell from ", least->value, " to ",
                          value.value));
    } else if (least->value > 0 && value.value - least->value > kLeap) {
      const bool spread = value <= unchecked_ || value.value - unchecked_.value <= kLeap;
      ReportUnless(spread ? "node with other rules accepted a corrupted epoch" : "", at, node,
                   absl::StrCat(NodeText(node), "'s ", what, " jumped from ", least->value, " to ",
                                value.value));
    } else {
      Pass();
    }
    *least = value;
  };
  hold("currentEpoch", own.current, &floor.current);
  hold("lastVoteEpoch", own.last_vote, &floor.last_vote);
  if (peers->IsVoting(peers->myself())) hold("configEpoch", own.config, &floor.config);
}

// A node may take back a config epoch only if no other node has received it.
void EpochsMonotonic::OnWithdrawal(Instant at, NodeIndex node, Epoch previous) {
  const NodeKey key = probe().peers(node)->myself();
  for (uint32_t i = 0; i < floor_.size(); ++i) {
    const PeerTable* other = i == node.value ? nullptr : probe().peers(NodeIndex{i});
    if (other != nullptr && other->Contains(key) && other->facts(key).config_epoch > previous) {
      Report(
          at, node,
          absl::StrCat(NodeText(node), " withdrew a configEpoch that node ", i, " has received"));
    }
  }
  floor_[node.value].config = std::min(floor_[node.value].config, previous);
}

void EpochsMonotonic::OnEvent(Instant at, NodeIndex node, const Event& event) {
  switch (event.type) {
    case EventType::kCurrentEpochChanged:
    case EventType::kConfigEpochChanged:
    case EventType::kEpochCollision:
    case EventType::kVoteGranted:
    case EventType::kElectionStarted:
    case EventType::kPromoted:
    case EventType::kBecameReplica:
      NoteEpoch(node, event.epoch);
      return Look(at, node);
    case EventType::kEpochWithdrawn:
      return OnWithdrawal(at, node, event.epoch);
    default:
      return;
  }
}

void EpochsMonotonic::OnSecond(Instant at) {
  for (uint32_t i = 0; i < floor_.size(); ++i) Look(at, NodeIndex{i});
}

void EpochsMonotonic::OnVoteSent(Instant /*at*/, NodeIndex from, NodeIndex /*to*/,
                                 const Message& message, const DurableEpochs& durable) {
  Floor& known = durable_[from.value];
  known.current = std::max(known.current, durable.current_epoch);
  known.last_vote = std::max(known.last_vote, durable.last_vote_epoch);
  // Only a primary votes, so this is its own claim.
  if (message.type == MessageType::kAuthAck) {
    known.config = std::max(known.config, durable.config_epoch);
  }
}

void EpochsMonotonic::OnIncident(Instant /*at*/, const Incident& incident) {
  const TimelineItem& item = *incident.item;
  if (item.is_fault || item.action != ActionKind::kReset) return;
  for (const NodeIndex node : incident.victims) {
    Reset(node, item.mode == "hard");
    if (probe().runs_programs()) pending_resets_[node] = item.mode == "hard";
  }
}

void EpochsMonotonic::OnCommand(Instant /*at*/, NodeIndex node,
                                std::span<const std::string> arguments) {
  if (arguments.size() < 2 || !IsWord(arguments[0], "cluster") || !IsWord(arguments[1], "reset"))
    return;
  Reset(node, IsWord(arguments.back(), "hard"));
  pending_resets_.erase(node);
}

void EpochsMonotonic::Reset(NodeIndex node, bool hard) {
  for (Floor* floor : {&floor_[node.value], &durable_[node.value]}) {
    floor->config = {};
    if (hard) *floor = {};
  }
}

void EpochsMonotonic::OnRestart(Instant at, NodeIndex node, bool with_disk) {
  if (!with_disk) durable_[node.value] = {};
  floor_[node.value] = durable_[node.value];
  Look(at, node);
}

void EpochsMonotonic::OnIntervention(Instant /*at*/, NodeIndex node, Intervention what) {
  // A node that is removed may be reset.
  if (what != Intervention::kRemove) return;
  floor_[node.value] = durable_[node.value] = {};
  pending_resets_[node] = true;
}

void EpochsMonotonic::OnFileDamage(Instant /*at*/, NodeIndex node, const DamagedFiles& files) {
  if (files.nodes_conf) floor_[node.value] = durable_[node.value] = {};
}

}  // namespace gossamer::sim
