// A model of turning synchronous replication on in a shard of three members.
//
// Gossip may promote any member at any time, and all agree on the primary. The model covers one
// generation: it leaves out DISABLE, which the shard model has, and ENABLE after a lost record.
#ifndef GOSSAMER_TESTS_MODELS_MODE_MODEL_H_
#define GOSSAMER_TESTS_MODELS_MODE_MODEL_H_

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "tests/models/explorer.h"

namespace gossamer::models {

// The rules that a run can remove, one at a time. README.md states each.
enum class ModeSafeguard : uint8_t {
  kNone,
  kCheckAtTransition,
  kSavedMode,
  kAllStore,
  kCancelEnabling
};
std::optional<ModeSafeguard> ModeSafeguardNamed(std::string_view name);

enum class MemberMode : uint8_t { kOff, kRequested, kUnknown, kInForce, kCancelled };

struct ModeMember {
  MemberMode mode = MemberMode::kOff;
  MemberMode saved = MemberMode::kOff;
  bool directive = false;
  // What the primary has heard from this member.
  bool said_no_record = false;
  bool said_stored = false;
};

struct ModeState {
  std::array<ModeMember, 3> members = {};
  uint8_t primary = 0;
  bool open_slot = false;
  bool unrecorded_writes = false;  // the primary has served asynchronously since its promotion
  bool guaranteed = false;         // the record has reached the phase `on`
};

// Immutable, so thread-safe.
class ModeModel {
 public:
  using State = ModeState;

  explicit ModeModel(ModeSafeguard without) : without_(without) {}

  static State Initial() { return {}; }
  void ForEachStep(const State& state, const Visitor<State>& visit) const;

 private:
  void PrimarySteps(const State& state, const Visitor<State>& visit) const;
  void MemberSteps(const State& state, uint8_t node, const Visitor<State>& visit) const;
  void Exchange(State state, uint8_t replica, const Visitor<State>& visit) const;

  ModeSafeguard without_;
};

}  // namespace gossamer::models

#endif  // GOSSAMER_TESTS_MODELS_MODE_MODEL_H_
