// NextStep() is a function from the wanted and the observed state of a cluster to the next step.
// README.md has the rules. Hosts use it through a Pod or a Job.
//
// A host observes what AddressesToObserve() names until that is nothing, carries out the step with
// a StepRun, and repeats. It may stop at any point and begin again with an empty Memory. Thread
// safety: pure functions. Errors: a step of kind kFail.
#ifndef GOSSAMER_CORE_RECONCILE_RECONCILE_H_
#define GOSSAMER_CORE_RECONCILE_RECONCILE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/reconcile/observation.h"

namespace gossamer::reconcile {

enum class Goal : uint8_t {
  kHeal,    // keeps `self` a member, and its table current
  kStart,   // waits until a replica has replaced `self`, a primary that has crashed
  kStop,    // hands the slots of `self` to a replica
  kApply,   // heals all pods, forms the cluster, sets the mode, rebalances and restarts
  kRetire,  // removes `leaving` from the cluster of `seed`
};

// The pods of a shard, each with the host name that it announces.
using Shard = std::vector<Address>;

struct SavedSnapshot {
  int64_t offset = 0;  // of the replication stream; 0 if the server had no backlog
  Duration age;
};

struct Wanted {
  Goal goal = Goal::kApply;
  std::vector<Shard> shards;
  Address self;
  // With kApply, a node of another cluster whose primaries get the pods as replicas.
  std::optional<Address> seed;
  std::vector<std::string> leaving;  // IDs or HOST:PORT
  std::optional<bool> synchronous;   // none: the mode stays as it is
  bool rebalances = false;
  bool atomic_migration = false;
  bool restarts_pods = false;
  bool spreads_primaries = false;
  bool recreates_lost_shards = false;  // if none of their pods has a key
  bool accepts_loss = false;           // the same with whatever keys are left
  Duration dns_cache;                  // for how long clients may resolve a name to an old address
  Duration linger;                     // for how long drained nodes go on redirecting clients
  bool was_formed = false;             // so pods that are all empty have lost their volumes
  bool skips_unknown_nodes = false;    // among `leaving`; otherwise they count as mistyped
  bool is_last_attempt = false;        // the server starts or stops after this step in any case
  // The names and values that `self` is to have once it may serve full syncs; see README.md.
  Arguments sync_settings;
  std::optional<SavedSnapshot> snapshot;  // that `self` would load
  // The offset of the snapshot with which `self` has started after a crash, or 0 if it had none.
  std::optional<int64_t> crash_offset;
  std::vector<Address> watched;        // pods that kHeal asks besides those that it needs itself
  std::vector<std::string> passwords;  // that every pod accepts at the end of kApply
  bool only_checks = false;            // kRetire fails unless the nodes have left

  bool is_job() const { return goal == Goal::kApply || goal == Goal::kRetire; }
  bool assigns_slots() const { return is_job() || recreates_lost_shards; }
};

// What the steps so far have done. No data depend on it.
struct Memory {
  uint64_t rounds = 0;
  bool has_moved_slots = false;
  bool has_lingered = false;
  bool has_sent_commands = false;
  bool migration_keeps_failing = false;
};

struct Command {
  enum class Kind : uint8_t {
    kOnce,
    kCheckRemoval,      // CLUSTER CANREMOVE, which may object to a single copy
    kAwaitPromotion,    // ROLE, until it is a primary's
    kMoveKeys,          // a slot, the target's IP address and port, a database, and options
    kBestEffort,        // an error reply counts as success
    kRestoreFunctions,  // those that the command before it has returned
    kCheckNoWrites,     // INFO, which must show no unsaved change
    kCheckStaying,      // CONFIG GET replica-priority, which must not be a terminating pod's
    kCheckForgotten,    // the ID that CLUSTER NODES must not list
    kShutDown,          // it succeeds without a reply
  };

  Address node;
  Arguments arguments;
  bool needs_previous = false;  // it is skipped unless the command before it has succeeded
  Kind kind = Kind::kOnce;
};

struct Migration {
  Address from;
  Address to;
  std::vector<Slot> slots;
  bool atomic = false;
};

struct Step {
  enum class Kind : uint8_t {
    kDone,
    kFail,
    kWait,
    kLinger,
    kSend,
    kEvictPod,
    kDeletePod,
    kSuperseded
  };

  Kind kind = Kind::kDone;
  std::string text = {};  // for the log; the same text again means that there was no progress
  std::vector<Command> commands = {};
  Address pod = {};
  std::optional<Migration> migration = {};  // what the commands amount to
  bool unbounded = false;                   // a wait that the servers end by themselves
  bool optional = false;                    // the goal is reached even if it keeps failing
  bool is_preliminary = false;              // it only makes the job the one that may act
  bool awaits_operator = false;             // a wait that lasts until an operator accepts a loss
};

// Reads `shards` from one line of addresses each, and `recreates_lost_shards` from the line
// `recreate-lost-shards`. After an error `wanted` is unchanged.
absl::Status ParseMembers(std::string_view text, Wanted* wanted);

// Returns the nodes that have to be asked next.
std::vector<Address> AddressesToObserve(const Wanted& wanted, const Observation& observed,
                                        const Memory& memory);

Step NextStep(const Wanted& wanted, const Observation& observed, const Memory& memory);

// Returns an empty string if `wanted.self` serves or could take over without client errors.
// `name_is_current` says whether its host name has been seen to lead to it.
std::string WhyNotReady(const Wanted& wanted, const Observation& observed, bool name_is_current);

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_CORE_RECONCILE_RECONCILE_H_
