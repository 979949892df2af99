// A model of one shard under synchronous replication: its record, terms, copies and replies.
//
// Nothing is timed and there is no failure detector: any member may stand for a term at any time,
// which covers false alarms, manual failovers and whatever the voters decide. A message is a step
// of its receiver that may come late or never; what its answer allows is a step of its own. Any
// record that was ever written may reach any node at any time.
#ifndef GOSSAMER_TESTS_MODELS_SHARD_MODEL_H_
#define GOSSAMER_TESTS_MODELS_SHARD_MODEL_H_

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "tests/models/explorer.h"

namespace gossamer::models {

inline constexpr int kMaxMembers = 3;
inline constexpr int kMaxNodes = 5;
inline constexpr int kMaxRecords = 7;
inline constexpr int kMaxWrites = 7;

// The rules that a run can remove, one at a time. README.md states each.
enum class Safeguard : uint8_t {
  kNone,
  kInSet,
  kNewerRecord,
  kOneVote,
  kSavedTerm,
  kTermInConfirm,
  kConfirmFirst,
  kConfirmDrop,
  kAwaitJoiner,
  kCaughtUp,
  kAllCopies,
  kCopyId,
  kFollowTerm,
  kHoldReads,
  kReadRound,
  kLeaseWait,
  kWaitBeforeGrow,
  kOneSeat,
  kSeatAfterConfirm,
  kKeepRecord,
  kSeatId,
  kConfirmDisable,
  kKeepPhase,
  kWaitBeforeDisable,
  kDisabledNoCopy,
  kKeepDisabled,
  kSecondAnswer,
  kFinalAnswer,
  kBestLog,
  kLogTerm,
  kCatchUp,
  kAskDropped,
  kSameHistory,
};

// The safeguard with a name such as "in-set", if there is one.
std::optional<Safeguard> ShardSafeguardNamed(std::string_view name);

// Nodes are numbered members first, then witnesses, then spares. Node 0 begins as primary.
struct ShardBounds {
  int members = 2;    // Nodes with data.
  int witnesses = 1;  // Nodes with a seat only.
  int spares = 0;     // Nodes that begin with neither.
  int outside = 0;    // Members that begin outside the in-sync set.
  int terms = 3;      // The first is included, as it is in `records`.
  int records = 5;
  int writes = 1;
  int wipes = 0;  // Restarts that lose any part of the log.
  int dead = -1;  // A node that takes no step.

  bool restarts = true;         // Members restart with all committed data.
  bool moves = false;           // The committee changes.
  bool lease = false;           // Reads trust a lease instead of a round trip.
  bool fixed_wait = false;      // A winner waits on its own timer, which outlasts its promises.
  bool store_on_grant = false;  // A seat that grants a term stores the candidate's record.
  bool disable = false;         // The operator turns the mode off.
  bool compares = false;        // A restarted member compares its log with those of the others.
  bool damage = false;          // With `compares`: one member restarts with earlier files, unaware.
  bool alters = false;          // With `compares`: one restarts with another first write, unaware.
  Safeguard without = Safeguard::kNone;

  int nodes() const { return members + witnesses + spares; }
  // Whether a ShardState can hold them.
  bool Valid() const;
};

// Bit masks. Member `n` has the copies 2n and, after a wipe, 2n + 1. Writes are numbered in the
// order in which they ran, so a set of them is a log.
using NodeSet = uint8_t;
using CopySet = uint8_t;
using Log = uint8_t;

// The final phase, "disabled", has no term and no version: it is ShardState::disabled.
enum class Phase : uint8_t { kOn, kDisabling };

struct Record {
  uint8_t term = 0;
  uint8_t version = 0;
  CopySet in_sync = 0;
  NodeSet committee = 0;
  Phase phase = Phase::kOn;
  uint8_t primary = 0;  // With `compares`.
};

enum class Role : uint8_t { kFollower, kCandidate, kElected, kServing };

struct Member {
  // These outlast a step down.
  uint8_t incarnation = 0;
  Log log = 0;
  uint8_t log_term = 0;     // With `compares`: the last term in which it has caught up.
  bool restarted = false;   // With `compares`: it has neither led nor caught up since its start.
  bool altered = false;     // Its first write is not the one that ran. Only a checksum shows that.
  bool timer_runs = false;  // With fixed_wait: it answered a round less than a lease ago.

  Role role = Role::kFollower;
  uint8_t link = 0;          // 1 + the node whose stream it takes; 0 for none.
  Log commit = 0;            // What it inherited, or has told clients of in this term.
  NodeSet answers = 0;       // Grants of its term, or confirmations of its newest record.
  Log goal = 0;              // Its primary's log when the link was made.
  bool heard = false;        // Another member of the set has answered this candidate.
  bool unconfirmed = false;  // Its newest record.
  CopySet awaited = 0;       // Copies for which replies wait.
  CopySet probed = 0;        // Copies that have answered since a read began that would be stale.
  CopySet promised = 0;      // Copies whose lease promise to this primary still runs.
  CopySet attached = 0;      // Copies that have acknowledged something in this term,
  std::array<Log, 2 * kMaxMembers> acknowledged = {};  // and what.
};

// A member's data files at one time. A file that is cut is also that of an earlier time.
struct Files {
  uint8_t node = 0;
  Log log = 0;
  uint8_t log_term = 0;  // 0: there are none
};

struct ShardState {
  std::array<Record, kMaxRecords> records = {};  // All that were written, oldest first.
  uint8_t record_count = 0;
  std::array<uint8_t, kMaxNodes> term = {};
  std::array<uint8_t, kMaxNodes> record = {};  // Index into `records`.
  NodeSet disabled = 0;                        // Nodes that hold the final record.
  std::array<Member, kMaxMembers> member = {};
  uint8_t writes = 0;
  uint8_t wipes = 0;
  Files backup;
  bool damaged = false;

  // What the properties need; no node sees it.
  Log told = 0;         // The longest log of which a client has been told,
  Log told_on = 0;      // and the longest under a record with phase on.
  Log handed_over = 0;  // What every primary held when it wrote the final record.
};

// Immutable, so thread-safe. The bounds must be valid.
class ShardModel {
 public:
  using State = ShardState;

  explicit ShardModel(const ShardBounds& bounds) : bounds_(bounds) {}

  State Initial() const;
  void ForEachStep(const State& state, const Visitor<State>& visit) const;

 private:
  ShardBounds bounds_;
};

}  // namespace gossamer::models

#endif  // GOSSAMER_TESTS_MODELS_SHARD_MODEL_H_
