#include "sim/check/evidence/hazard_recorder.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include "absl/strings/str_join.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "sim/check/nodes/sync_checks.h"
#include "sim/model/world.h"
#include "sim/scenario/expect/durable_promise.h"
#include "sim/scenario/schema/fault_table.h"

namespace gossamer::sim {
namespace {

// These affect the shard of the node that accepts them.
constexpr std::pair<std::string_view, Hazard> kShardCommands[] = {
    {"cluster reset", Hazard::kReset},
    {"cluster meet", Hazard::kMembership},
    {"cluster replicate", Hazard::kMembership},
    {"cluster failover force", Hazard::kForcedFailover},
    {"cluster flushslots", Hazard::kManualSlots},
    {"cluster bumpepoch", Hazard::kManualEpoch},
    {"cluster set-config-epoch", Hazard::kManualEpoch},
};

// Returns the slots among the arguments of a CLUSTER subcommand.
SlotSet NamedSlots(std::span<const std::string> arguments) {
  const bool ranges = Lower(arguments[1]).ends_with("range");
  SlotSet slots;
  for (size_t i = 2; i < arguments.size(); ++i) {
    const int64_t first = ParseInteger(arguments[i]).value_or(-1);
    if (ranges && i + 1 < arguments.size()) ++i;
    const int64_t last = ParseInteger(arguments[i]).value_or(-1);
    if (first < 0 || last < first || std::cmp_greater_equal(last, kSlots)) continue;
    slots.SetRange({static_cast<Slot>(first), static_cast<Slot>(last)});
  }
  return slots;
}

}  // namespace

void HazardRecorder::OnStart(const World& world) {
  world_ = &world;
  if (world.scenario().workload) {
    slots_.resize(world.node_count());
    voters_.resize(world.node_count());
  }
  OnSecond(world.now());
}

// An election and its retry take 4 T, and a lease or a heartbeat less than 2 T more.
Instant HazardRecorder::SettledAt(Instant at) const {
  return at + std::max(longest_timeout_ * 6, Seconds(10));
}

SlotSet HazardRecorder::SlotsOf(NodeIndex node) const {
  return slots_.empty() ? SlotSet() : slots_[node.value];
}

void HazardRecorder::Add(Hazard kind, Instant at, NodeIndex node, const SlotSet& slots) {
  log_.Add({kind, node.value, at, SettledAt(at), slots});
}

void HazardRecorder::AddDataLoss(Hazard kind, Instant at, NodeIndex node) {
  if (!slots_.empty()) log_.Add({kind, node.value, at, at, SlotsOf(node)});
}

void HazardRecorder::NoteSlots(NodeIndex node) {
  if (slots_.empty()) return;
  const State& s = world_->node(node)->state();
  s.peers.facts(s.myself).slots->AddTo(&slots_[node.value]);
  const NodeIndex primary = s.my_primary().valid() ? world_->IndexOf(s.my_primary()) : NodeIndex{};
  if (primary != NodeIndex{}) slots_[node.value] |= slots_[primary.value];
}

void HazardRecorder::NoteVoter(Instant at, NodeIndex node) {
  const State& s = world_->node(node)->state();
  if (s.rules.leases || !s.i_am_voting()) return;
  Add(Hazard::kVoterWithoutLeases, at, NodeIndex{HazardLog::kAnyNode}, SlotSet::All());
}

// The grants of a primary that FORCE has replaced stay valid for one more lease.
void HazardRecorder::NoteOldVoter(Instant at) {
  log_.Add({Hazard::kOldVoter, HazardLog::kAnyNode, at, at + longest_timeout_ + Seconds(2),
            SlotSet::All()});
}

// Without a link fault the old primary steps down within a round trip, or OnSecond sees it.
void HazardRecorder::NoteForcedFailover(Instant at, NodeIndex node, const Event& event) {
  if (event.type == EventType::kManualFailoverStarted) {
    forcing_.erase(node);
    if (event.value == static_cast<int64_t>(ManualFailoverMode::kForce)) forcing_.insert(node);
  } else if (event.type == EventType::kManualFailoverTimedOut) {
    forcing_.erase(node);
  } else if (event.type == EventType::kPromoted && forcing_.erase(node) != 0) {
    if (event.subject.valid()) old_voters_.insert(world_->IndexOf(event.subject));
  } else if (event.type == EventType::kBecameReplica && old_voters_.erase(node) != 0) {
    if (!link_faults_.empty()) NoteOldVoter(at);
  }
}

void HazardRecorder::OnEvent(Instant at, NodeIndex node, const Event& event) {
  NoteForcedFailover(at, node, event);
  const bool promoted = event.type == EventType::kPromoted;
  const bool follows = event.type == EventType::kBecameReplica;
  if (!promoted && !follows && event.type != EventType::kSlotsChanged) return;
  NoteSlots(node);
  if (promoted) NoteVoter(at, node);
}

void HazardRecorder::OnIncident(Instant /*at*/, const Incident& incident) {
  if (incident.sides.empty() || HasTrait(*incident.item, fault_trait::kMomentary)) return;
  link_faults_.push_back(incident.number);
}

void HazardRecorder::OnIncidentEnd(Instant /*at*/, const Incident& incident) {
  std::erase(link_faults_, incident.number);
}

void HazardRecorder::OnIntervention(Instant /*at*/, NodeIndex node, Intervention what) {
  if (what == Intervention::kRemove) removed_.insert(node);
}

void HazardRecorder::OnFileDamage(Instant at, NodeIndex node, const DamagedFiles& files) {
  if (files.nodes_conf || (files.sync_conf && files.may_mislead()))
    log_.Add({Hazard::kRestoredState, node.value, at, SettledAt(at), SlotsOf(node), files.text});
  if (files.nodes_conf && files.is_altered()) flipped_[node] = files.text;
}

// If all earlier owners are down and forgotten, the claim has no rival and only has to spread.
void HazardRecorder::NoteAddedSlots(Instant at, NodeIndex node, const SlotSet& slots) {
  bool contested = slots_.empty();
  for (NodeIndex other{0}; other.value < slots_.size(); ++other.value) {
    SlotSet common = SlotsOf(other);
    common &= slots;
    const bool gone = forgotten_.contains(other) && world_->node(other) == nullptr;
    contested = contested || (other != node && !gone && !common.empty());
  }
  log_.Add({Hazard::kManualSlots, node.value, at,
            contested ? SettledAt(at) : at + longest_timeout_ + Seconds(1), slots});
}

void HazardRecorder::OnRestart(Instant at, NodeIndex node, bool with_disk) {
  if (!with_disk) Add(Hazard::kBlankDisk, at, node, SlotsOf(node));
  if (world_->node(node) == nullptr) return;
  // The node spreads whatever claim a file that is still valid gives it.
  if (const auto flip = flipped_.extract(node); flip && with_disk)
    log_.Add(
        {Hazard::kCorruptMessage, node.value, at, SettledAt(at), SlotSet::All(), flip.mapped()});
  NoteVoter(at, node);
}

void HazardRecorder::NoteForget(Instant at, NodeIndex node, const std::string& id) {
  const std::optional<NodeName> name = NodeName::Parse(id);
  // Gossip cannot bring the node back until its name leaves the blacklist.
  const Instant until = SettledAt(at + world_->node(node)->state().options.blacklist_ttl);
  for (uint32_t i = 0; i < world_->node_count(); ++i) {
    const NodeIndex gone{i};
    const ClusterNode* const core = world_->node(gone);
    if (core == nullptr ? world_->info(gone).name != name
                        : core->state().peers.name(core->state().myself) != name) {
      continue;
    }
    forgotten_.insert(gone);
    log_.Add({Hazard::kMembership, i, at, until, SlotsOf(gone)});
    if (core != nullptr && core->state().i_am_voting()) {
      Add(Hazard::kPrimaryForgotten, at, gone, SlotsOf(gone));
    }
  }
}

void HazardRecorder::OnCommand(Instant at, NodeIndex node, std::span<const std::string> arguments) {
  const size_t known = log_.entries().size();
  NoteCommand(at, node, arguments);
  for (HazardLog::Entry& entry : std::span(log_.entries()).subspan(known)) {
    // ADDSLOTS can have thousands of arguments.
    constexpr size_t kShownArguments = 6;
    entry.event = absl::StrJoin(arguments.first(std::min(arguments.size(), kShownArguments)), " ");
  }
}

void HazardRecorder::NoteCommand(Instant at, NodeIndex node,
                                 std::span<const std::string> arguments) {
  if (world_->node(node) == nullptr || removed_.contains(node)) return;
  const auto is = [arguments](std::string_view beginning) {
    return IsCommand(arguments, beginning);
  };
  NoteSlots(node);
  for (const auto& [beginning, kind] : kShardCommands) {
    if (is(beginning)) return Add(kind, at, node, SlotsOf(node));
  }
  // Both primaries vote afterwards, so that each side of a partition can have a majority.
  if (is("cluster failover takeover")) return Add(Hazard::kTakeover, at, node, SlotSet::All());
  if (is("cluster failover accept-loss")) return AddDataLoss(Hazard::kAcceptedLoss, at, node);
  if (is("cluster forget") && arguments.size() > 2) return NoteForget(at, node, arguments[2]);
  if (is("cluster setslot")) return Add(Hazard::kManualEpoch, at, node, NamedSlots(arguments));
  if (is("cluster addslots") || is("cluster addslotsrange"))
    return NoteAddedSlots(at, node, NamedSlots(arguments));
  if (is("cluster delslots") || is("cluster delslotsrange")) {
    return Add(Hazard::kManualSlots, at, node, NamedSlots(arguments));
  }
  // A node that has lost its record begins a new one with the data that it has.
  if (is("cluster sync enable") && StartsWithSyncReplication(world_->scenario()) &&
      world_->SyncQuorum(node).empty()) {
    return AddDataLoss(Hazard::kAcceptedLoss, at, node);
  }
  // The directive matters only to a node that has lost its record.
  const bool unguarded = is("config set sync-replication no") && world_->SyncQuorum(node).empty();
  if ((unguarded || is("cluster sync disable")) && UsesSyncReplication(world_->scenario())) {
    Add(Hazard::kSyncDisabled, at, node, SlotsOf(node));
  }
}

void HazardRecorder::OnCorruptMessage(Instant at, NodeIndex node, NodeIndex from,
                                      const Message& message) {
  // The flipped bit may be that of any slot in a claim.
  SlotSet slots = SlotsOf(node);
  slots |= SlotsOf(from);
  if (!message.light) message.header.slots->AddTo(&slots);
  if (const auto* update = std::get_if<SlotUpdate>(&message.body)) update->slots->AddTo(&slots);
  Add(Hazard::kCorruptMessage, at, node, slots);
}

// The hazard lasts until all running owners of its slots hold a term again.
void HazardRecorder::ExtendSyncDisabled(Instant at, HazardLog::Entry* entry) const {
  bool has_owner = false;
  for (uint32_t i = 0; i < world_->node_count(); ++i) {
    const ClusterNode* const core = world_->node(NodeIndex{i});
    if (core == nullptr) continue;
    const State& s = core->state();
    const SlotSet& owned = s.peers.facts(s.myself).slots->set();
    SlotSet affected = owned;
    affected &= entry->slots;
    if (affected.empty()) continue;
    has_owner = true;
    if (s.holds_sync_term()) continue;
    entry->slots |= owned;
    entry->until = std::max(entry->until, SettledAt(at));
  }
  if (!has_owner) entry->until = std::max(entry->until, SettledAt(at));
}

// A primary that returns before its committee has learned of ACCEPT-LOSS wins a term again.
void HazardRecorder::ExtendAcceptedLoss(HazardLog::Entry* entry) const {
  if (sync_ == nullptr) {
    // That cannot be observed on a real program.
    entry->until = SettledAt(world_->now());
    return;
  }
  const std::optional<Instant> served_at = sync_->OverruledPrimaryServedAt(entry->node);
  if (served_at > entry->from) entry->until = std::max(entry->until, SettledAt(*served_at));
}

void HazardRecorder::OnSecond(Instant at) {
  for (uint32_t i = 0; i < world_->node_count(); ++i) {
    const NodeIndex node{i};
    if (world_->node(node) == nullptr) continue;
    const State& s = world_->node(node)->state();
    longest_timeout_ = std::max(longest_timeout_, s.options.node_timeout);
    NoteSlots(node);
    NoteVoter(at, node);
    if (old_voters_.contains(node) && s.i_am_voting() && world_->live(node)) NoteOldVoter(at);
    if (voters_.empty()) continue;
    const uint32_t before = std::exchange(voters_[i], s.i_am_voting() ? s.peers.voters().size : 0);
    if (before == 0 || voters_[i] == 0 || before == voters_[i]) continue;
    Add(Hazard::kVotersChanged, at, NodeIndex{HazardLog::kAnyNode}, SlotSet::All());
  }
  for (HazardLog::Entry& entry : log_.entries()) {
    if (entry.kind == Hazard::kAcceptedLoss) ExtendAcceptedLoss(&entry);
    if (entry.until < at || entry.until == entry.from) continue;
    // Nodes cannot settle a conflict while their links are faulty.
    if (!link_faults_.empty()) entry.until = std::max(entry.until, SettledAt(at));
    if (entry.kind == Hazard::kSyncDisabled) ExtendSyncDisabled(at, &entry);
  }
}

}  // namespace gossamer::sim
