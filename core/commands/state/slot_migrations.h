// SlotMigrations lists the atomic slot migrations of a node: those under way, and the latest
// others.
//
// The source of one copies the keys of some slots to the target and goes on serving them
// (slot_export.h). The target hides them until it has all, and then claims the slots
// (slot_import.h). The list keeps two things true: slots are hidden while they are imported, and
// writes are paused while an export hands its slots over. SOURCE: Valkey 9.1,
// cluster_migrateslots.c finishSlotMigrationJob(). Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_SLOT_MIGRATIONS_H_
#define GOSSAMER_CORE_COMMANDS_STATE_SLOT_MIGRATIONS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/commands/state/pauses.h"
#include "core/keyspace/keyspace.h"
#include "core/persistence/pending_import.h"

namespace gossamer {

struct Routing;
struct Session;

// Each side passes its states in this order.
enum class MigrationState : uint8_t {
  // The source.
  kConnecting,
  kAuthenticating,
  kEstablishing,
  kCopying,
  kReplicating,
  kWaitingToPause,
  kPaused,
  kGranted,
  // The target.
  kWaitingForAck,
  kReceiving,
  kWaitingForPaused,
  kRequesting,
  kTakingOver,
  kCleaningUp,
  // A replica of the target, or whoever loads its files.
  kOnPrimary,
  // Final states.
  kSuccess,
  kFailed,
  kCancelled,
};

// Returns what CLUSTER GETSLOTMIGRATIONS calls it.
std::string_view MigrationStateName(MigrationState state);

struct SlotMigration {
  std::string name;
  SlotSet slots;
  bool exports = false;
  std::string source;  // a node's id, as the next one; both are empty on a replica
  std::string target;
  MigrationState state = MigrationState::kOnPrimary;
  std::string message;  // why it failed
  WallTime created;
  WallTime updated;
  WallTime acknowledged;  // time of the peer's last acknowledgement
  Instant next_ack;
  std::shared_ptr<const Routing> checked;  // the last routing in which the source owned the slots
  // Until when the source pauses, or the target may rely on that; kNever: it does not pause.
  Instant deadline = kNever;

  // With synchronous replication the shards' records hand the slots over (core/node/sync). The
  // target has asked for them in this term of its own; 0: not yet.
  uint64_t target_term = 0;

  // Of an export.
  uint64_t unsent_bytes = 0;
  bool cancelled = false;  // too late to end it at once

  // Of an import.
  Session* session = nullptr;  // of the source, while it is connected
  // The reply to the source is deferred until the replicas reach this offset.
  std::optional<int64_t> answer_at;
  uint64_t source_epoch = 0;
  // With synchronous replication: whether the shard's record has taken the slots.
  enum class Acceptance : uint8_t { kNone, kProposed, kConfirmed };
  Acceptance acceptance = Acceptance::kNone;
  // The claim was withdrawn. The keys stay while nodes.conf may still hold it.
  bool withdrawn = false;
  Instant awaits_since = {};  // of `answer_at`
  Instant next_cleanup = {};

  // Of an export: the user and the password that MIGRATESLOTS named, until they are sent.
  std::vector<std::string> credentials = {};

  bool over() const { return state >= MigrationState::kSuccess; }
  // True for an import that another node or an earlier process has run.
  bool inherited() const { return !exports && source.empty(); }
  // Formats the slots, as in `0-99 200-200`.
  std::string RangesText() const;
};

// What migrations take from the configuration of replication and of the cluster.
struct MigrationOptions {
  Duration silence = Seconds(60);  // a migration fails if the peer is silent for this long
  Duration handover = Seconds(5);  // time allowed for the target to claim the slots
  uint64_t most_unsent_bytes = 0;  // limit on buffered changes; 0: no limit
  std::string user;
  std::string password;
  // For tests, which look at a migration half way.
  bool prevents_pause = false;
  bool prevents_takeover = false;
  bool awaits_replicas = true;  // the target's replicas must have the keys before the handover
};

inline constexpr std::string_view kMigrationSilent = "Timed out after too long with no interaction";
inline constexpr std::string_view kMigrationOutOfTurn = "Unexpected state machine transition";
inline constexpr std::string_view kMigrationMixedModes =
    "Only one of the two shards replicates synchronously; see CLUSTER SYNC";

// Returns the RESP encoding of a command.
std::string WireCommand(const std::vector<std::string>& words);

class SlotMigrations {
 public:
  using Ref = std::shared_ptr<SlotMigration>;

  // All of them outlive the list.
  SlotMigrations(Keyspace* keys, Pauses* pauses, const Now* now)
      : keys_(*keys), pauses_(*pauses), now_(*now) {}

  void Add(SlotMigration migration);
  void Enter(SlotMigration* migration, MigrationState state);
  // Marks the migration as failed, unless it has already failed or ended. An import must be cleaned
  // up afterwards.
  void Fail(SlotMigration* migration, std::string_view why);
  // Notes an import that the primary has begun, or that a file tells of.
  void Track(const PendingImport& import);
  // Adopts the pending imports of an RDB file that has replaced the data set.
  void OnLoaded(const std::vector<PendingImport>& imports);
  // Fails the migrations of slots whose keys are removed at once.
  void OnFlush(const SlotSet& slots);
  // Drops the oldest finished migrations until at most `most` are listed.
  void Trim(size_t most);

  // The newest first.
  const std::deque<Ref>& all() const { return all_; }
  const std::vector<Ref>& under_way() const { return under_way_; }
  // Returns one under way that passes the test, or null.
  template <class Test>
  SlotMigration* Find(Test test) const {
    const auto found = std::ranges::find_if(under_way_, [&](const Ref& one) { return test(*one); });
    return found == under_way_.end() ? nullptr : found->get();
  }
  std::vector<PendingImport> PendingImports() const;
  MigrationOptions& options() { return options_; }
  // Returns and clears the pending log lines.
  std::vector<std::string> TakeNews() { return std::exchange(news_, {}); }

 private:
  Keyspace& keys_;
  Pauses& pauses_;
  const Now& now_;
  MigrationOptions options_;
  std::deque<Ref> all_;
  std::vector<Ref> under_way_;
  std::vector<std::string> news_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_SLOT_MIGRATIONS_H_
