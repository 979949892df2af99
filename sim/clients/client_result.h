// A ClientResult is what the clients of an application saw in one run. The figures on the fate of
// their writes are added after the run, by its Examiner. Thread safety: values.
#ifndef GOSSAMER_SIM_CLIENTS_CLIENT_RESULT_H_
#define GOSSAMER_SIM_CLIENTS_CLIENT_RESULT_H_

#include <array>
#include <cstddef>
#include <cstdint>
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

// What the judge would have said if each acknowledged write had been missing at the end.
struct WriteCoverage {
  uint64_t judged = 0;        // a violation
  uint64_t may_lose = 0;      // a loss that the fault model permits, or a deletion
  uint64_t outside = 0;       // nothing, since its shard has left the model or could not be read
  bool run_is_inside = true;  // no event has taken any shard out of the model
};

// What the mixed clients did.
struct MixedResult {
  uint64_t commands = 0;
  uint64_t refused = 0;  // with a redirection or another error, without having run
  uint64_t unanswered = 0;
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

// What the guarantees of synchronous replication have cost.
struct DurabilityResult {
  std::vector<WriteStall> stalls;
  // These are of the plain clients.
  DelayHistogram write_latency;
  // The longest time in which a shard acknowledged no write, from its first one to the end.
  Duration longest_write_gap;
  Instant last_acknowledged;  // time of the last acknowledged write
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
  // Acknowledged writes of which the final read could not decide whether they exist.
  uint64_t unknown = 0;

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
