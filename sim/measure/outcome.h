// The Outcome of a run says what its faults meant for the users of the cluster: how long reads
// and writes failed, whether service came back and stayed, and which writes were lost.
//
// The headline, the default verdict, the summary over seeds and the figures of sweeps are all
// derived from this one value; none of them looks at outages or clients by itself. Every command
// ranks outcomes by their Damage. Times are virtual. Thread safety: values and pure functions.
#ifndef GOSSAMER_SIM_MEASURE_OUTCOME_H_
#define GOSSAMER_SIM_MEASURE_OUTCOME_H_

#include <algorithm>
#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/enum_names.h"
#include "core/base/time.h"
#include "core/slots/slot_set.h"
#include "sim/measure/run_report.h"

namespace gossamer::sim {

// How service, or the clients, end up.
enum class Recovery : uint8_t {
  kUnaffected,  // there was nothing to recover from
  kRecovered,
  kUndecided,  // not recovered, but the run ended early or before a failover could complete
  kUnstable,   // service keeps going down by itself
  kNever,
};
inline bool IsRecovered(Recovery recovery) { return recovery <= Recovery::kRecovered; }

// What the clients of a workload saw.
struct ClientOutcome {
  uint64_t requests = 0;
  uint64_t errors = 0;
  Duration error_time;   // up to the end, if errors_at_end
  Duration slowest;      // of the answers
  uint64_t waiting = 0;  // requests that hang at the end, for more than a second
  Duration longest_wait;
  uint64_t lost = 0;          // acknowledged writes; see ClientResult
  uint64_t out_of_reach = 0;  // acknowledged writes that exist, but cannot be read at the end
  uint64_t stale_reads = 0;
  uint32_t count = 0;  // of the clients
  // Clients with a request that hangs, or whose requests still fail.
  uint32_t unrecovered = 0;
  bool errors_at_end = false;
  bool too_soon = false;        // the run ends too soon to say that they never recover
  uint64_t acknowledged = 0;    // writes
  uint64_t peak_hanging = 0;    // the most requests that hung at the end of a RequestStep
  uint64_t unknown = 0;         // acknowledged writes that may or may not be lost
  uint64_t evicted = 0;         // acknowledged writes whose keys were evicted; they are not lost
  Duration stalest = {};        // the age of the oldest write that a stale read missed
  bool lost_addresses = false;  // an unrecovered client uses an address that no node has
  uint64_t possibly_lost = 0;   // see ClientResult

  Recovery recovery() const;
};

// A time in which some slot was not served.
struct Interruption {
  Instant from;
  std::optional<Instant> until;  // nothing: to the end
};

struct Outcome {
  // These count the primaries with slots when the first fault came, and how many of them went down
  // in all: more than there were when their successors go down, too.
  uint32_t primaries = 0;
  uint32_t primaries_down = 0;
  bool successors_down = false;
  // These count the slots that had no server (slot_service.h) at some time, and those that have
  // none at the end. The durations are the median and the greatest total of a slot, over the slots
  // that have a server again. If there are none, they are the time up to the end of the run.
  uint32_t slots_out = 0;
  Duration out_median;
  Duration out_worst;
  uint32_t slots_out_at_end = 0;
  // For so long half of the live nodes or more refused every request (cluster_state:fail).
  Duration refused;
  bool refused_at_end = false;
  // No live node has the slots of these shards at the end. They are sorted.
  std::vector<int64_t> lost_shards;
  // The acknowledged writes that are lost at the scenario's write_rate: the bytes of all shards,
  // and how long clients wrote them to the shard that lost most. Nothing without a write_rate.
  std::optional<uint64_t> lost_bytes;
  Duration lost_writes;
  std::optional<ClientOutcome> clients;
  // These cover all rolling restarts together: nodes that were to be restarted, those that were,
  // how long any was running, and how long at a time a shard took no writes meanwhile.
  uint32_t to_restart = 0;
  uint32_t restarted = 0;
  Duration restart_length;
  Duration write_pause;

  // Primaries that an action killed and started again at once.
  uint32_t primaries_restarted = 0;
  bool restarted_without_saving = false;
  // Slots whose server refused them at some time, and the longest total of one that is served
  // again.
  uint32_t slots_refused = 0;
  Duration refused_worst;
  uint32_t slots_unassigned = 0;  // they never had an owner, and count in no other field

  // Slots that a client finds unserved at the end: without a server, or refused.
  uint32_t slots_unserved = 0;
  // The sorted shards of the slots without a server; if there are none, those that are refused.
  std::vector<int64_t> unserved_shards;
  Instant unserved_since;  // of the oldest of these outages
  std::string cause;       // of that outage; may be empty
  bool too_soon = false;   // the run ends too soon to say that service never recovers
  // How often service went down again by itself after the last fault or action.
  uint32_t relapses = 0;
  bool unstable = false;  // nothing shows that the relapses have stopped

  // Failovers that replaced a primary which was only paused, or only slow.
  uint32_t failovers_of_paused = 0;
  uint32_t failovers_of_slow = 0;

  // The lists behind the counts. A summary over many seeds does not keep them.
  struct Details {
    std::vector<Interruption> interruptions;  // sorted, and they do not touch
    std::vector<SlotRange> unserved;
    std::vector<NeedlessFailover> needless_failovers;
  } details;

  uint32_t slots_out_peak = 0;  // the most slots that had no server at the same time
  // The longest time from a fault or an action until every slot was served, errors had ended and no
  // request hung. It is zero if nothing was disrupted, and empty if the run does not recover.
  std::optional<Duration> recovery_time;
  // These shards are served at the end, but have lost all of their data. Sorted.
  std::vector<int64_t> emptied_shards;
  bool restart_unfinished = false;       // a rolling restart is still waiting for a node at the end
  uint32_t outage_periods = 0;           // separate periods in which some slot had no server
  std::optional<Duration> out_shortest;  // of the totals behind out_median
  ShardCopies copies = {};
  // A clause for each operation that was refused, gave up or had not finished at the end.
  std::vector<std::string> failed_operations = {};
  std::optional<ApplicationOutcome> application = std::nullopt;

  // The total time in which some writes, or some reads, were refused or unanswered, whatever the
  // cause. It counts up to the end of the run.
  Duration write_downtime = {};
  Duration read_downtime = {};
  // Set if requests fail for much longer than slots are without a server: "NOREPLICAS", "timeouts".
  std::string downtime_cause = {};
  Instant downtime_began = {};          // of its longest period
  uint32_t slots_read_only_at_end = 0;  // the part of slots_unserved whose reads are answered
  bool refuses_only_writes = false;     // every refusal has spared the reads
  // The longest period of a shard's acknowledged writes that one loss took, and when that happened.
  Duration loss_window = {};
  std::optional<Instant> lost_at = std::nullopt;
  Duration explained_loss = Seconds(1);  // the window that an isolated primary explains
  uint64_t lost_initial_keys = 0;
  // A restart may have erased these shards, but they had no keys that would show it. Sorted.
  std::vector<int64_t> unverified_shards = {};
  // The loss window with ClientOutcome::possibly_lost, or zero if there are no such writes.
  Duration possible_loss_window = {};
  // The shard of the loss at lost_at, and when it acknowledged the last of the lost writes.
  std::optional<int64_t> losing_shard = std::nullopt;
  Instant last_lost_write = {};
  bool failed_over = false;        // some replica was promoted
  Duration longest_downtime = {};  // the length of the period that starts at downtime_began
  // A primary has restarted, and lost_bytes assumes that its persistence has kept every write.
  bool may_lose_more_bytes = false;
  // Of an application without `clients`. It has only the counts of writes.
  std::optional<ClientOutcome> application_writes = std::nullopt;
  bool is_group = false;  // see Terms

  Duration downtime() const { return std::max(write_downtime, read_downtime); }
  // Returns the counts of the writes of a workload's clients and an application, or null.
  const ClientOutcome* writes() const {
    return clients ? &*clients : application_writes ? &*application_writes : nullptr;
  }
  // Says whether acknowledged writes are lost, of those or at a write_rate.
  bool loses_writes() const {
    return writes() != nullptr ? writes()->lost > 0 : lost_bytes.value_or(0) > 0;
  }
  bool down_at_end() const { return slots_unserved > 0 || slots_out_at_end > 0 || refused_at_end; }
  // Says whether slots were down at different times, so that slots_out overstates the outage.
  bool down_in_turn() const {
    return slots_out_at_end == 0 && outage_periods > 0 && slots_out_peak < slots_out;
  }
  // Says whether some slots were back so much sooner that out_worst overstates their outage.
  bool down_unevenly() const { return out_shortest && *out_shortest * 3 < out_worst * 2; }
  // Says whether `refused` is only a part of an outage of all slots.
  bool refused_within_outage() const { return slots_out_peak == kSlots && refused <= out_worst; }
  uint32_t needless_failovers() const { return failovers_of_paused + failovers_of_slow; }
  Recovery service() const;
  // Returns the worse of the workload's clients and the application.
  Recovery all_clients() const;
};

Outcome OutcomeOf(const RunReport& run);

// What a run can cost its users, the most serious first.
enum class DamageKind : uint8_t {
  // Data kept.
  kErasedShards,
  kLostWrites,  // more than an asynchronous failover may lose
  // Service at the end.
  kDown,
  kDeadShards,  // the part of kDown that has no node to take over
  kUnstable,
  kReadOnly,  // only the audit tells this from kDown
  kClientsStuck,
  // Either of the above is in doubt.
  kUndecided,
  kUnknownWrites,
  // Copies left.
  kSingleCopies,
  kUnsyncedShards,
  // Operations finished.
  kFailedOperations,
  // An outage that has ended.
  kOutageExtent,
  kOutageLength,
  // Reads that missed a write which was at least a second old.
  kStaleReads,
};
// Says whether data or service is known to be lost.
inline bool IsSevere(DamageKind kind) { return kind <= DamageKind::kClientsStuck; }
// Says whether the damage is still there when the run ends.
inline bool IsLasting(DamageKind kind) { return kind < DamageKind::kOutageExtent; }

// An amount of each kind of damage; 0 is none. The greater Damage is the worse one: no amount of a
// kind makes up for a more serious kind. Values that are compared must use the same units.
struct Damage {
  std::array<int64_t, kCount<DamageKind>> amounts{};

  int64_t& operator[](DamageKind kind) { return amounts[static_cast<size_t>(kind)]; }
  int64_t operator[](DamageKind kind) const { return amounts[static_cast<size_t>(kind)]; }
  bool Has(DamageKind kind) const { return (*this)[kind] > 0; }
  // Returns the kinds that it has, the most serious first.
  std::vector<DamageKind> Kinds() const;
  // Returns the most serious kind other than kSingleCopies, which is the expected result of losing
  // a node.
  std::optional<DamageKind> Headline() const;

  friend auto operator<=>(const Damage&, const Damage&) = default;
};

Damage DamageOf(const Outcome& outcome);

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_MEASURE_OUTCOME_H_
