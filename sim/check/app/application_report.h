// An ApplicationReport says how the user's own program (--app) came through a run, and gives the
// evidence. SOURCE: tools/manual/simulator/application_verdicts.md. Thread safety: values.
#ifndef GOSSAMER_SIM_CHECK_APP_APPLICATION_REPORT_H_
#define GOSSAMER_SIM_CHECK_APP_APPLICATION_REPORT_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "sim/check/app/process_report.h"
#include "sim/clients/client_result.h"
#include "sim/clients/request_series.h"

namespace gossamer::sim {

// From the best to the worst. Several copies have the state of the worst one.
enum class ApplicationState : uint8_t {
  kUnaffected,
  kRecovered,
  kFinished,     // it has used the cluster after the faults, and exited with code 0
  kWorksInPart,  // shards are down at the end, and it works with the others
  kUndecided,
  kStuck,   // it has not recovered, although every slot has been served for long
  kFailed,  // it crashed, hung, or exited with another code than 0
};
inline constexpr std::array<std::string_view, 7> kApplicationStateNames = {
    "unaffected", "recovered", "finished", "works-in-part", "undecided", "never", "failed"};

struct ApplicationOutcome {
  bool passes() const { return state < ApplicationState::kUndecided; }

  ApplicationState state = ApplicationState::kUndecided;
  // Explains a state that does not pass. What precedes a semicolon is the same for one cause.
  std::string problem;
  uint32_t copies = 0;
  uint32_t stuck_copies = 0;
  uint32_t failed_copies = 0;
  // The longest time in which every slot was served, but the application was not back yet. Empty
  // unless it has recovered from every outage.
  std::optional<Duration> recovery;
  // These count commands on data, and Pub/Sub. A client library may have retried one that
  // failed.
  uint64_t commands = 0;
  uint64_t failed = 0;   // by an error, a lost connection, or a redirection that was not followed
  uint64_t hanging = 0;  // at the end, for more than a second
  uint64_t restarts = 0;
  uint64_t http_requests = 0;  // that have ended
  uint64_t http_errors = 0;
  ApplicationWrites writes = {};
  uint64_t missed_messages = 0;  // of Pub/Sub, and those that wait for a consumer that has stopped
  // A subscription was interrupted whose messages come from no PUBLISH of the application.
  bool may_miss_more = false;
};

// A queue or a subscription that has stopped, or has missed messages.
struct ConsumerReport {
  std::string source;  // "the shard channel 'room'"
  uint64_t missed = 0;
  bool stopped = false;
};

struct OutputMatches {
  uint64_t count = 0;
  OutputLine first = {};
  std::string file = {};  // that has `first`; empty for standard output and error
};

// The files of the real machine that a run depends on.
struct HostFiles {
  uint64_t count = 0;
  std::string hash;  // of their paths and contents
};

struct ApplicationReport {
  // A time in which the application had no success with a shard, or waited for a reply.
  struct Gap {
    Instant from;
    Instant until;
  };

  ApplicationOutcome outcome;
  uint64_t connections = 0;
  uint64_t failed_connects = 0;
  std::map<std::string, uint64_t> error_replies;  // by code
  std::vector<Gap> gaps;  // those that faults have caused; sorted and disjoint
  RequestSeries series;

  // These describe the worst copy.
  uint32_t shown_copy = 0;
  std::optional<Instant> ended_at;
  std::vector<std::string> evidence;
  std::vector<OutputLine> last_output;

  std::map<std::string, OutputMatches> matches;  // by the text of an `output` expectation
  std::vector<std::string> ignored_calls;
  HostFiles files;
  ProcessReport process = {};
  std::vector<ConsumerReport> consumers = {};  // of all copies, the worst first
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CHECK_APP_APPLICATION_REPORT_H_
