#include "tests/models/seat_model.h"

#include <bit>

namespace gossamer::models {
namespace {

uint8_t NodeMask(int node) { return static_cast<uint8_t>(1 << node); }

bool HoldMajority(int nodes, uint8_t seats) {
  return 2 * std::popcount(static_cast<uint8_t>(nodes & seats)) > std::popcount(seats);
}

// Without a majority of known nodes, no primary can ever change the record or be elected.
std::string_view ViolationOf(const SeatState& state) {
  return HoldMajority(state.known, state.seats) ? "" : "committee needs a removed node";
}

}  // namespace

std::optional<SeatSafeguard> SeatSafeguardNamed(std::string_view name) {
  if (name == "forget-answers") return SeatSafeguard::kForgetAnswers;
  if (name == "responding-majority") return SeatSafeguard::kRespondingMajority;
  if (name == "can-remove") return SeatSafeguard::kCanRemove;
  return std::nullopt;
}

void SeatModel::ForEachStep(const State& state, const Visitor<State>& visit) const {
  for (int node = 1; node < State::kNodes; ++node) {
    const uint8_t mask = NodeMask(node);
    ChangeSeat(state, node, visit);
    if ((state.known & mask) == 0) continue;
    Forget(state, node, visit);
    const bool runs = (state.running & mask) != 0;
    State next = state;
    next.running ^= mask;
    next.responding &= next.running;
    visit(next, {runs ? "$0 stops" : "$0 returns", node});
    if (!runs) continue;
    next = state;
    next.responding |= mask;
    next.stored |= mask;
    visit(next, {"$0 stores the record and answers", node});
  }
}

void SeatModel::ChangeSeat(State state, int node, const Visitor<State>& visit) const {
  const uint8_t mask = NodeMask(node);
  const bool adds = (state.seats & mask) == 0;
  if (!HoldMajority(state.stored, state.seats) ||
      (adds && (state.known & state.responding & mask) == 0))
    return;
  state.seats ^= mask;
  state.stored = NodeMask(0);
  if (!HoldMajority(state.responding, state.seats) &&
      without_ != SeatSafeguard::kRespondingMajority)
    return;
  visit(state, {adds ? "the primary gives $0 a seat" : "the primary removes the seat of $0", node,
                0, ViolationOf(state)});
}

void SeatModel::Forget(State state, int node, const Visitor<State>& visit) const {
  const uint8_t mask = NodeMask(node);
  const bool can_remove =
      (state.seats & mask) == 0 || (HoldMajority(state.stored, state.seats) &&
                                    HoldMajority(state.responding & ~mask, state.seats));
  if (!can_remove && without_ != SeatSafeguard::kCanRemove) return;
  state.known ^= mask;
  if (without_ != SeatSafeguard::kForgetAnswers) state.responding &= state.known;
  visit(state, {"the operator removes $0", node, 0, ViolationOf(state)});
}

}  // namespace gossamer::models
