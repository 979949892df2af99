#include "tests/models/mode_model.h"

#include <algorithm>

namespace gossamer::models {
namespace {

bool ServesAsynchronously(MemberMode mode) {
  return mode != MemberMode::kUnknown && mode != MemberMode::kInForce;
}

ModeState Entered(ModeState state, uint8_t node, MemberMode mode) {
  state.members[node].mode = mode;
  if (mode != MemberMode::kUnknown) state.members[node].saved = mode;
  return state;
}

ModeState WithoutAnswers(ModeState state) {
  for (ModeMember& member : state.members) member.said_no_record = member.said_stored = false;
  return state;
}

bool AllReplicas(ModeState state, bool ModeMember::* said) {
  state.members[state.primary].*said = true;
  return std::ranges::all_of(state.members, said);
}

}  // namespace

std::optional<ModeSafeguard> ModeSafeguardNamed(std::string_view name) {
  if (name == "check-at-transition") return ModeSafeguard::kCheckAtTransition;
  if (name == "saved-mode") return ModeSafeguard::kSavedMode;
  if (name == "all-store") return ModeSafeguard::kAllStore;
  if (name == "cancel-enabling") return ModeSafeguard::kCancelEnabling;
  return std::nullopt;
}

void ModeModel::ForEachStep(const State& state, const Visitor<State>& visit) const {
  PrimarySteps(state, visit);
  for (size_t node = 0; node < state.members.size(); ++node)
    MemberSteps(state, static_cast<uint8_t>(node), visit);
}

void ModeModel::PrimarySteps(const State& state, const Visitor<State>& visit) const {
  using enum MemberMode;
  const uint8_t node = state.primary;
  const ModeMember& own = state.members[node];
  if (ServesAsynchronously(own.mode)) {
    State next = state;
    next.unrecorded_writes = true;
    visit(next, {"$0 acknowledges a write alone", node, 0,
                 state.guaranteed ? "asynchronous write in the mode" : ""});
    next = state;
    next.open_slot = !state.open_slot;
    visit(next, {next.open_slot ? "$0 opens a slot" : "$0 closes the slot", node});
  }
  if (own.mode == kOff && (own.directive || !state.open_slot)) {
    visit(WithoutAnswers(Entered(state, node, kRequested)),
          {own.directive ? "$0 follows the directive" : "$0 accepts ENABLE", node});
  }
  const bool no_record = AllReplicas(state, &ModeMember::said_no_record);
  if (own.mode == kUnknown && own.saved != kInForce && no_record)
    visit(Entered(state, node, kOff), {"$0 finds the shard asynchronous", node});
  if (own.mode == kRequested && no_record &&
      (!state.open_slot || without_ == ModeSafeguard::kCheckAtTransition)) {
    State next = Entered(state, node, kInForce);
    next.unrecorded_writes = false;
    visit(next,
          {"$0 creates a record", node, 0, state.open_slot ? "record with an open slot" : ""});
  }
  if (own.mode == kInForce &&
      (AllReplicas(state, &ModeMember::said_stored) || without_ == ModeSafeguard::kAllStore)) {
    State next = state;
    next.guaranteed = true;
    visit(next, {"$0 enters the phase on", node});
  }
}

void ModeModel::MemberSteps(const State& state, uint8_t node, const Visitor<State>& visit) const {
  using enum MemberMode;
  const ModeMember& own = state.members[node];
  const bool is_primary = node == state.primary;
  State next = !is_primary && own.mode == kOff ? Entered(state, node, kUnknown) : state;
  next.members[node].directive = true;
  if (!own.directive) visit(next, {"$0 gets the directive", node});

  const MemberMode saved = without_ == ModeSafeguard::kSavedMode ? kOff : own.saved;
  next = Entered(is_primary ? WithoutAnswers(state) : state, node, saved);
  if (saved == kInForce || own.directive) next = Entered(next, node, kUnknown);
  // The node cannot tell its files from restored ones, so it must obey any record that it finds.
  if (is_primary && own.directive) next.unrecorded_writes = false;
  // A cancelled record ends the generation.
  if (own.mode != kCancelled) visit(next, {"$0 restarts without sync.conf", node});
  if (is_primary) return;

  Exchange(state, node, visit);
  next = WithoutAnswers(state);
  if (state.members[state.primary].mode == kRequested) next = Entered(next, state.primary, kOff);
  next.primary = node;
  next.unrecorded_writes = false;
  visit(next, {"$0 is promoted", node});
}

void ModeModel::Exchange(State state, uint8_t replica, const Visitor<State>& visit) const {
  using enum MemberMode;
  const uint8_t primary = state.primary;
  const MemberMode ours = state.members[primary].mode;
  const MemberMode theirs = state.members[replica].mode;
  if (ours == kCancelled || theirs == kCancelled) {
    visit(Entered(Entered(state, primary, kCancelled), replica, kCancelled),
          {"$0 and $1 share the cancelled record", primary, replica});
  } else if (ours == kInForce) {
    state.members[replica].said_stored = true;
    visit(Entered(state, replica, kInForce), {"$0 stores the record", replica});
  } else if (theirs != kInForce) {
    state.members[replica].said_no_record = true;
    visit(ours == kUnknown ? state : Entered(state, replica, kOff), {"$0 has no record", replica});
  } else if (ServesAsynchronously(ours) && without_ != ModeSafeguard::kCancelEnabling) {
    visit(Entered(state, primary, kCancelled), {"$0 cancels the record of $1", primary, replica});
  } else {
    visit(Entered(state, primary, kInForce),
          {"$0 obeys the record of $1", primary, replica,
           state.unrecorded_writes ? "record discards writes" : ""});
  }
}

}  // namespace gossamer::models
