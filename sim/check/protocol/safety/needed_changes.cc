#include "sim/check/protocol/safety/needed_changes.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "sim/check/data/hazard_log.h"
#include "sim/scenario/types/added_nodes.h"

namespace gossamer::sim {

void NeededChanges::Begin() {
  active_ = ExpectedByName();
  // Creating the cluster takes MEETs, during at most its first 40 s.
  if (active_ && probe().scenario()->start == StartKind::kMeet) NoteMeet(Instant{} + Seconds(40));
  OnSecond({});
}

void NeededChanges::NoteOwn(NodeIndex node) {
  const PeerTable* const peers = probe().peers(node);
  if (peers == nullptr) return;
  const PeerFacts& facts = peers->facts(peers->myself());
  own_[node] = {facts.shard_id, facts.slots->set()};
  SlotSet gained = facts.slots->set();
  ever_owned_[node] |= gained;
  gained -= ever_in_shard_[facts.shard_id];
  gained_ |= gained;
  ever_in_shard_[facts.shard_id] |= gained;
}

// ---- Causes ----

void NeededChanges::OnIncident(Instant at, const Incident& incident) {
  if (!active_) return;
  const TimelineItem& item = *incident.item;
  apart_.OnIncident(incident);
  if (item.Is(ActionKind::kMigrateSlots)) NoteMigration(incident);
  OnProgress(at, incident);
  if (item.Is(ActionKind::kRollingRestart) && !item.with_disk) {
    invited_.insert(incident.victims.begin(), incident.victims.end());
  }
  // A node that misses the news of its FORGET goes on introducing itself.
  const bool calm = apart_.empty() && at - disturbed_at_ > probe().node_timeout() * 4;
  disturbed_at_ = at;
  forgotten_.clear();
  const bool by_all = incident.victims.size() + 1 >= probe().node_count();
  const bool all_run = own_.size() == probe().node_count();
  if (!item.Is(ActionKind::kForget) || !calm || !by_all || !all_run) return;
  for (const auto& [node, own] : own_) {
    const auto knows = [&, gone = node](const auto& other) {
      return other.first != gone &&
             probe().peers(other.first)->Contains(probe().peers(gone)->myself());
    };
    if (std::ranges::none_of(own_, knows)) forgotten_.insert(node);
  }
}

void NeededChanges::OnProgress(Instant at, const Incident& incident) {
  if (!active_ || !IsScaling(*incident.item)) return;
  NoteMeet(at);
  scaling_until_ = meeting_until_;
}

// A MEET reaches whichever node has the address, until its handshake times out.
void NeededChanges::NoteMeet(Instant at) {
  meeting_until_ = std::max(meeting_until_, at + QuietPeriod(probe().node_timeout()) / 2);
  strangers_.clear();
  forgotten_.clear();
}

// The operator's map of the slots may be out of date.
void NeededChanges::NoteMigration(const Incident& incident) {
  for (const NodeIndex source : incident.victims) {
    // A replica may be promoted while the migration runs.
    const bool is_primary = std::ranges::count(incident.primaries, source) != 0;
    for (const int64_t number : incident.item->slots) {
      const auto slot = static_cast<Slot>(number);
      if (!is_primary || ever_owned_[source].test(slot)) migrated_.set(slot);
    }
  }
}

void NeededChanges::OnCommand(Instant at, NodeIndex node, std::span<const std::string> arguments) {
  if (!active_ || arguments.size() < 2) return;
  NoteOwn(node);
  if (IsWord(arguments[1], "meet")) NoteMeet(at);
}

void NeededChanges::OnProcess(Instant at, NodeIndex node, ProcessChange /*change*/) {
  if (!active_) return;
  disturbed_at_ = at;
  forgotten_.clear();
  own_.erase(node);
  std::erase_if(without_data_, [node](const auto& pair) { return pair.second == node; });
}

void NeededChanges::OnRestart(Instant at, NodeIndex node, bool with_disk) {
  if (!active_) return;
  NoteOwn(node);
  if (!with_disk && at > meeting_until_ && !invited_.contains(node)) strangers_.insert(node);
}

// ---- Changes ----

void NeededChanges::OnEvent(Instant at, NodeIndex node, const Event& event) {
  if (!active_ || !ChangesViews(event.type) || probe().peers(node) == nullptr) return;
  const NodeIndex subject = probe().IndexOf(event.subject);
  if (event.type == EventType::kNodeAdded || event.type == EventType::kHandshakeDone) {
    JudgeMember(at, node, subject);
  }
  if (event.type == EventType::kReplicaMigrated && subject != NodeIndex{} &&
      !probe().live(subject)) {
    without_data_[node] = subject;
  }
  if (event.type == EventType::kPromoted) {
    const auto found = without_data_.find(node);
    // With a factor of 0, the operator has allowed a replica of any age.
    const bool empty = found != without_data_.end() && found->second == subject &&
                       probe().options(node).replica_validity_factor != 0;
    using enum Hazard;
    const bool forced =
        !probe().hazards().ForNode({kForcedFailover, kTakeover}, node.value, at).empty();
    if (!forced) Judge(at, node, empty ? "is elected without the data of its shard" : "");
  }
  if (const auto known = own_.find(node); known != own_.end()) {
    const PeerTable& peers = *probe().peers(node);
    const Own& before = known->second;
    // CLUSTER REPLICATE does not apply to a node with slots.
    const bool by_itself = event.type == EventType::kReplicaMigrated || !before.slots.empty();
    // A replaced primary that keeps some slots begins a shard of its own.
    if (by_itself && peers.IsReplica(peers.myself()) &&
        before.shard != peers.facts(peers.myself()).shard_id) {
      const bool allowed = probe().options(node).allow_replica_migration;
      Judge(at, node, allowed ? "" : "changes its shard despite cluster-allow-replica-migration");
    }
    NoteLosses(at, node, before);
  }
  NoteOwn(node);
}

void NeededChanges::NoteLosses(Instant at, NodeIndex node, const Own& before) {
  const PeerTable& peers = *probe().peers(node);
  SlotSet lost = before.slots;
  lost -= peers.facts(peers.myself()).slots->set();
  if (lost.empty()) return;
  for (const auto& [other, own] : own_) {
    SlotSet taken = lost;
    taken &= own.slots;
    if (own.shard == before.shard || taken.empty()) continue;
    suspects_.push_back({at, node,
                         absl::StrCat("loses slots to ", NodeText(other), " without a migration"),
                         taken});
  }
}

void NeededChanges::JudgeMember(Instant at, NodeIndex node, NodeIndex member) {
  const bool uninvited = strangers_.contains(member) || forgotten_.contains(member);
  Judge(at, node, uninvited ? absl::StrCat("admits ", NodeText(member), " without a MEET") : "");
}

// A wrong claim stays in some node's table until the slot changes hands, however late that is.
std::string_view NeededChanges::HazardOf(const Suspect& suspect, Instant at) const {
  using enum Hazard;
  const HazardLog& hazards = probe().hazards();
  const HazardLog::Kinds kinds = {kCorruptMessage, kReset, kManualSlots};
  std::string_view reason = hazards.ForNode(kinds, HazardLog::kAnyNode, suspect.at, at);
  if (reason.empty()) reason = hazards.ForNode(kinds, suspect.node.value, {}, at);
  suspect.slots.ForEach([&](Slot slot) {
    if (reason.empty()) reason = hazards.ForSlot(kinds, slot, {}, at);
  });
  for (const auto& [node, slots] : ever_owned_) {
    SlotSet common = slots;
    common &= suspect.slots;
    if (reason.empty() && !common.empty()) reason = hazards.ForNode(kinds, node.value, {}, at);
  }
  return reason;
}

void NeededChanges::OnSecond(Instant at) {
  if (!active_) return;
  const SlotSet gained = std::exchange(gained_, {});
  if (at < scaling_until_) migrated_ |= gained;
  for (Suspect& suspect : std::exchange(suspects_, {})) {
    if (!suspect.slots.empty() && (suspect.slots -= migrated_).empty()) {
      Pass();
      continue;
    }
    std::string_view exemption = OtherRules(suspect.node);
    if (exemption.empty()) exemption = HazardOf(suspect, at);
    ReportUnless(exemption, suspect.at, suspect.node,
                 absl::StrCat(NodeText(suspect.node), " ", suspect.text));
  }
  for (NodeIndex node{0}; node.value < probe().node_count(); ++node.value) {
    if (!own_.contains(node)) NoteOwn(node);
  }
}

void NeededChanges::Judge(Instant at, NodeIndex node, std::string problem) {
  if (problem.empty()) return Pass();
  suspects_.push_back({at, node, std::move(problem)});
}

}  // namespace gossamer::sim
