// A model of a committee while an operator removes nodes and others stop and return.
//
// Node 0 is the primary. It may add or remove any other seat at any time, which covers every policy
// for choosing a committee. It notices at once that a node has stopped. Sets of nodes are bit
// masks.
#ifndef GOSSAMER_TESTS_MODELS_SEAT_MODEL_H_
#define GOSSAMER_TESTS_MODELS_SEAT_MODEL_H_

#include <cstdint>
#include <optional>
#include <string_view>

#include "tests/models/explorer.h"

namespace gossamer::models {

// The rules that a run can remove, one at a time. README.md states each.
enum class SeatSafeguard : uint8_t { kNone, kForgetAnswers, kRespondingMajority, kCanRemove };
std::optional<SeatSafeguard> SeatSafeguardNamed(std::string_view name);

struct SeatState {
  static constexpr int kNodes = 5;
  static constexpr uint8_t kAll = (1 << kNodes) - 1;

  uint8_t known = kAll;  // not forgotten
  uint8_t running = kAll;
  uint8_t responding = kAll;  // in the primary's opinion
  uint8_t seats = 0b111;      // of the latest record
  uint8_t stored = 0b111;     // the nodes that have it
};

// Immutable, so thread-safe.
class SeatModel {
 public:
  using State = SeatState;

  explicit SeatModel(SeatSafeguard without) : without_(without) {}

  static State Initial() { return {}; }
  void ForEachStep(const State& state, const Visitor<State>& visit) const;

 private:
  void ChangeSeat(State state, int node, const Visitor<State>& visit) const;
  void Forget(State state, int node, const Visitor<State>& visit) const;

  SeatSafeguard without_;
};

}  // namespace gossamer::models

#endif  // GOSSAMER_TESTS_MODELS_SEAT_MODEL_H_
