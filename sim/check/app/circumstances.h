// Circumstances say what one process of an application had to cope with, and when.
//
// Thread safety: constant after its construction.
#ifndef GOSSAMER_SIM_CHECK_APP_CIRCUMSTANCES_H_
#define GOSSAMER_SIM_CHECK_APP_CIRCUMSTANCES_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/check/app/application_log.h"
#include "sim/check/app/service_times.h"

namespace gossamer::sim::app {

// Pub/Sub has no shard of its own.
inline constexpr int64_t kAllShards = -2;
// A command that has failed so shortly before the end may still be repeated.
inline constexpr Duration kRetryTime = Seconds(1);
inline constexpr size_t kFewestRecurring = 3;

// Says whether the command has had no reply for more than a second at the end, although it should.
// A blocking command may wait until its own timeout, unless its node is gone or out of reach.
bool Hangs(const SentCommand& command, const CopyLog& log, const ServiceTimes& service);
// Says whether it got an error, lost its connection, or got a redirection that nothing followed.
bool Fails(const SentCommand& command, const CopyLog& log, const ServiceTimes& service);
// Says whether the connection's node has stopped since `since`, or is out of reach at the end.
bool HasLostNode(const Connection& connection, Instant since, const CopyLog& log,
                 const ServiceTimes& service);

bool HasBetween(const std::vector<Instant>& sorted, Instant from, Instant to);
// Returns since when the events after `from` have recurred, if they still do at `end`.
std::optional<Instant> RecurringSince(std::vector<Instant> times, Instant from, Instant end);
// Returns "1.500 s".
std::string TimeText(Instant at);

struct Circumstances {
  // Both outlive it.
  Circumstances(const CopyLog& copy, const ServiceTimes& times);

  int64_t ShardOf(const SentCommand& command) const;
  // Says whether the command hangs, or has ended in any way other than success.
  bool WentWrong(const SentCommand& command) const;
  bool IsDown(int64_t shard) const { return is_down && service.down_shards.contains(shard); }
  // Returns for how long every slot was served between the two instants.
  Duration ServedTime(Instant from, Instant to) const;
  // Says whether there was a disturbance or an outage.
  bool IsDisturbed(Instant from, Instant to) const;
  // Returns the last disturbance or the last change of an outage until `at`.
  Instant QuietBefore(Instant at) const;

  const CopyLog& log;
  const ServiceTimes& service;
  const Instant end;  // of the run, or of the process
  Instant first_fault = kNever;
  // Every slot has been served and in reach since then. If is_down, the last outage began then.
  Instant calm_since;
  // There has been no disturbance either. Errors may recur for as long as faults do.
  Instant quiet_since;
  bool is_down = false;
  std::vector<Instant> incidents;  // disturbances, and whatever went wrong on the wire; sorted
  std::vector<Instant> failed_connects;
  std::optional<Instant> dials_since;  // connects have kept failing since then
};

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_CIRCUMSTANCES_H_
