// A ClientResult is what the clients of an application saw in one run. Thread safety: values.
#ifndef GOSSAMER_SIM_CLIENTS_CLIENT_RESULT_H_
#define GOSSAMER_SIM_CLIENTS_CLIENT_RESULT_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/enum_names.h"
#include "core/base/time.h"
#include "core/slots/slot_set.h"
#include "sim/clients/failure_periods.h"
#include "sim/clients/request_series.h"
#include "sim/engine/delay_histogram.h"

namespace gossamer::sim {

// Why the application got an error.
enum class ClientError : uint8_t {
  kConnection,     // refused or closed
  kTimeout,        // no answer in time
  kClusterDown,    // CLUSTERDOWN, or nobody serves the slot
  kRedirections,   // too many MOVED and ASK
  kNoReplicas,     // NOREPLICAS
  kNotReplicated,  // WAIT counted too few replicas
  kOther,
};

// Errors that follow each other within a second.
struct ErrorTime {
  Instant from;  // the first failed request began
  Instant to;    // the last one failed
  uint64_t errors = 0;
};

// A period in which requests hung, from when the first was sent until the last one ended.
struct HangTime {
  Instant from;
  Instant to;
};

struct LostWrite {
  std::string key;
  uint32_t node = 0;  // the node that had the write
  Instant acknowledged_at;
};

// A lost write that replication or a disk had promised to keep.
struct BrokenPromise {
  uint32_t node = 0;
  std::string text;
};

// The state of one client at the end of the run.
struct ClientAtEnd {
  // A route is the destination that the client's slot map names first for a request, or the lack of
  // one, separately for reads and writes. A route is failing if, of its finished requests, the one
  // that began last ended in an error. This is the latest time at which such a request began, over
  // the failing routes that the client would still use, or kNever if there is none.
  Instant failing_at = kNever;
  // When its oldest hanging request began, or kNever.
  Instant hanging_since = kNever;
  bool has_vacant_address = false;  // its slot map names a primary's address that no node has
};

// The invariants that are checked on the history of the mixed clients (sim/check/nodes).
enum class HistoryRule : uint8_t {
  kLinearizable,
  kExclusiveWrites,
  kConfirmedWrites,
  kReplicaData,
  kRestoredData,
  kSyncStatus,
  kCompleteScan,
  kBoundedMemory,
};
inline constexpr size_t kHistoryRules = static_cast<size_t>(HistoryRule::kBoundedMemory) + 1;
inline constexpr std::array<std::string_view, kHistoryRules> kHistoryRuleNames = {
    "linearizable",  "exclusive_writes", "confirmed_writes", "replica_data",
    "restored_data", "sync_status",      "complete_scan",    "bounded_memory"};

// The numbers of cases that are exempt from an invariant, by reason.
using Exemptions = std::map<std::string, uint64_t, std::less<>>;

// The recorded event that exempts a case, and the node and the period that it affects.
struct ExemptionCause {
  static constexpr uint32_t kAllNodes = UINT32_MAX;

  uint32_t node = kAllNodes;
  Instant from;
  Instant until = kNever;
  std::string event;  // "sync.conf is deleted"
};
// Returns "node 3, 8.000 to 9.000 s: kill node 3".
std::string CauseText(const ExemptionCause& cause);
// By reason, the cause of its first case.
using ExemptionCauses = std::map<std::string, ExemptionCause, std::less<>>;

// Why a case is exempt from an invariant. Without a reason, it is not.
struct Exemption {
  explicit operator bool() const { return reason != nullptr; }

  const char* reason = nullptr;  // a literal
  ExemptionCause cause = {};
};

// What the judge would have said if each acknowledged write had been missing at the end.
struct WriteCoverage {
  uint64_t judged = 0;        // a violation
  uint64_t may_lose = 0;      // a loss that the fault model permits, or a deletion
  uint64_t outside = 0;       // nothing, since its shard has left the model or could not be read
  bool run_is_inside = true;  // no event has taken any shard out of the model
};

struct HistoryVerdict {
  struct Violation {
    Instant at;
    uint32_t node = 0;
    std::string text;
    std::string known_bug = {};  // see Checker::Report
  };

  // These two keep the earliest violations, by time, and one of each known bug.
  void Report(Instant at, uint32_t node, std::string text, std::string known_bug = {});
  void Add(const HistoryVerdict& other);
  // Counts a case of that time and node as exempt for that reason, or as judged if it is empty.
  // The case itself is the cause until AddCauses finds an earlier event.
  void Count(Instant at, uint32_t node, std::string_view exemption);
  // The same for a case of no particular time or node.
  void Count(std::string_view exemption) { Count({}, ExemptionCause::kAllNodes, exemption); }
  // The same with a known cause. REQUIRES: an exemption has an event.
  void CountCase(const Exemption& exemption);

  uint64_t judged = 0;                // cases to which the rule was applied
  uint64_t excused = 0;               // cases for which nothing is promised
  std::vector<Violation> violations;  // the first ClientResult::kNamed
  Exemptions exemptions = {};         // they add up to `excused`
  ExemptionCauses causes = {};
};

// What the mixed clients did, and what the checks of their history have found.
struct MixedResult {
  uint64_t commands = 0;
  uint64_t refused = 0;  // with a redirection or another error, without having run
  uint64_t unanswered = 0;
  std::array<HistoryVerdict, kHistoryRules> verdicts;
  HistoryVerdict no_lost_write;  // empty unless ClientResult::durability is set

  const HistoryVerdict& of(HistoryRule rule) const { return verdicts[static_cast<size_t>(rule)]; }
};

// Writes to a slot, or to all slots of its owner, that keep failing at the end of the run.
struct WriteStall {
  // A stall needs at least this many failed or hanging writes, with no success since.
  static constexpr size_t kFailures = 3;

  uint32_t node = 0;  // the slot's owner, or kNoServer
  Slot slot = 0;
  Instant since;                     // the first of them began
  Instant repeated_at;               // the last kFailures began then or later
  std::string obstacle;              // why the shard cannot serve; empty if it could
  std::string missing;               // what its nodes say that they wait for
  std::vector<uint32_t> nodes = {};  // the nodes on which its writes depend
};

// The verdicts on the guarantees of synchronous replication, for plain and mixed clients together.
struct DurabilityResult {
  HistoryVerdict no_lost_write;  // its cases are acknowledged writes
  HistoryVerdict linearizable;   // in its strict form
  std::vector<WriteStall> stalls;
  // The cost, as the plain clients see it.
  DelayHistogram write_latency;
  // The longest time in which a shard acknowledged no write, from its first one to the end.
  Duration longest_write_gap;
  Instant last_acknowledged;  // time of the last acknowledged write
};

// The verdicts that need only what an outsider sees, beside those on lost writes.
struct OutsideVerdicts {
  HistoryVerdict wait_counts;  // a part of confirmed_writes
  HistoryVerdict replica_data;
  HistoryVerdict slot_maps;
  HistoryVerdict replica_progress;
  HistoryVerdict operation_progress;
  HistoryVerdict restored_data;  // of binaries
  // These two judge the replies to the mixed clients, and the final read of their keys.
  HistoryVerdict linearizable = {};
  HistoryVerdict complete_scan = {};
  HistoryVerdict operations_finish = {};
};

// The acknowledged writes of one shard that one loss has taken.
struct LossWindow {
  Duration length() const { return last - first; }

  Instant first;  // when the oldest one was acknowledged
  Instant last;
  Instant lost_at;    // the time of the stop, failover or deletion that lost them
  uint32_t node = 0;  // that acknowledged the last one
};

// What retries and lost replies have done to the data of an application (--app).
struct RepeatedWrites {
  uint64_t duplicates = 0;           // commands that took effect once more than they were meant to
  uint64_t possible_duplicates = 0;  // the same, or a new command that looks like the one before
  uint64_t undelivered = 0;          // pops that removed something, and whose reply was never read
  std::string example = {};          // "RPUSH of 'orders' at 10.020 s"
};

// An application's share of the writes in a ClientResult.
struct ApplicationWrites {
  uint64_t acknowledged = 0;
  uint64_t lost = 0;
  uint64_t unknown = 0;
  RepeatedWrites repeated = {};
};

struct ClientResult {
  // Limit on individually reported lost writes.
  static constexpr size_t kNamed = 20;
  // A request hangs when it has had no answer and no error for longer than this.
  static constexpr Duration kHangsAfter = Seconds(1);

  uint64_t requests = 0;  // finished requests
  uint64_t writes = 0;    // finished writes
  uint64_t retried = 0;   // succeeded after an error
  uint64_t redirected = 0;
  uint64_t waiting = 0;  // have no answer and no error at the end
  Duration longest_wait;
  std::array<uint64_t, kCount<ClientError>> errors{};
  std::vector<ErrorTime> error_times;
  DelayHistogram latency;  // of requests that succeeded
  uint64_t stale_reads = 0;
  Duration stalest;  // the greatest age of an acknowledged write that a stale read missed

  uint64_t acknowledged = 0;  // writes
  // Of those, the ones that the final read does not find, also if their key stays unreadable.
  // Evicted keys do not count.
  uint64_t lost = 0;
  Instant first_lost;  // acknowledgement times of the first and last lost write
  Instant last_lost;
  std::vector<LostWrite> lost_writes;  // the first kNamed
  // Acknowledged writes that still exist, but whose keys are not served at the end.
  uint64_t out_of_reach = 0;
  std::vector<BrokenPromise> broken_promises;  // the first kNamed; there should be none

  uint64_t hanging = 0;             // those of `waiting` that began more than kHangsAfter ago
  std::vector<ClientAtEnd> at_end;  // one per client

  std::optional<MixedResult> mixed;  // if the workload has such clients

  RequestSeries series;
  std::vector<HangTime> hang_times;  // of requests that ended; sorted and disjoint

  // With sync-replication, or if the scenario expects no_lost_write by name.
  std::optional<DurabilityResult> durability;
  // Its cases are acknowledged writes. Its violations are in `broken_promises`.
  HistoryVerdict kept_writes = {};
  // Acknowledged writes of which the final read could not decide whether they exist.
  uint64_t unknown = 0;
  OutsideVerdicts outside = {};

  FailurePeriods failed_reads = {};
  FailurePeriods failed_writes = {};
  uint64_t evicted = 0;         // acknowledged writes whose keys were evicted
  LossWindow loss_window = {};  // the longest one
  // The evicted writes and initial keys that a fault may have lost first. Only a binary has any.
  uint64_t possibly_lost = 0;
  // The longest window with those, and with the lost initial keys.
  LossWindow widest_loss_window = {};
  // It takes a final read, and is too costly for a cluster of more than 100 nodes.
  std::optional<WriteCoverage> coverage = std::nullopt;
  // By simulated node: the first error with which it has refused files that a fault has damaged.
  std::map<uint32_t, std::string> refused_starts = {};
  ApplicationWrites application = {};

  uint64_t failed() const {
    uint64_t all = 0;
    for (const uint64_t one : errors) all += one;
    return all;
  }
  // Returns how long clients saw errors, in all.
  Duration error_time() const {
    Duration all;
    for (const ErrorTime& one : error_times) all = all + (one.to - one.from);
    return all;
  }
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_CLIENT_RESULT_H_
