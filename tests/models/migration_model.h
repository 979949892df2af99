// A model of the atomic migration of one slot between two shards under synchronous replication.
//
// Each shard is a log whose committed part survives everything; a failover cuts off any part of the
// rest. A message that was sent may arrive at any later time, any number of times.
#ifndef GOSSAMER_TESTS_MODELS_MIGRATION_MODEL_H_
#define GOSSAMER_TESTS_MODELS_MIGRATION_MODEL_H_

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "tests/models/explorer.h"

namespace gossamer::models {

// The rules that a run can remove, one at a time. README.md states each.
enum class MigrationSafeguard : uint8_t {
  kNone,
  kCommitRelease,
  kCommitAnswer,
  kKeepKeys,
  kNoTimeout,
};

// The safeguard with a name such as "keep-keys", if there is one.
std::optional<MigrationSafeguard> MigrationSafeguardNamed(std::string_view name);

// What a shard has logged about the slot.
enum class SlotEntry : uint8_t {
  kNothing,
  kOwns,
  kReleased,   // Source: logged behind the last write to the slot.
  kOwnsAgain,  // Source.
  kDeleted,    // Source.
  kCopied,     // Target: it has every key.
  kRefused,    // Target.
};

struct SlotLog {
  std::array<SlotEntry, 3> entries = {};
  uint8_t size = 1;
  uint8_t committed = 1;

  SlotEntry last() const { return entries[size - 1]; }
  SlotEntry last_committed() const { return entries[committed - 1]; }
  bool all_committed() const { return committed == size; }
};

struct MigrationState {
  SlotLog source = {.entries = {SlotEntry::kOwns}};
  SlotLog target;
  bool grant_sent = false;
  bool acceptance_sent = false;
  bool refusal_sent = false;
};

// Immutable, so thread-safe.
class MigrationModel {
 public:
  using State = MigrationState;

  explicit MigrationModel(MigrationSafeguard without) : without_(without) {}

  static State Initial() { return {}; }
  void ForEachStep(const State& state, const Visitor<State>& visit) const;

 private:
  void SourceSteps(const State& state, const Visitor<State>& visit) const;
  void TargetSteps(const State& state, const Visitor<State>& visit) const;

  MigrationSafeguard without_;
};

}  // namespace gossamer::models

#endif  // GOSSAMER_TESTS_MODELS_MIGRATION_MODEL_H_
