// A ProcessLog is what one copy of an application has done besides its traffic to the cluster.
// Thread safety: values.
#ifndef GOSSAMER_SIM_CHECK_APP_PROCESS_LOG_H_
#define GOSSAMER_SIM_CHECK_APP_PROCESS_LOG_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/check/app/process_report.h"

namespace gossamer::sim::app {

struct ProgramEnd {
  Instant at;
  std::string failure;  // "exits with code 1"; empty for code 0
};

struct HttpRequest {
  enum class Result : uint8_t {
    kPending,
    kAnswered,
    kTimedOut,
    kRefused,
    kClosed,  // before the response was complete
    kMalformed,
  };

  bool failed() const {
    return result == Result::kAnswered ? status >= 500 : result != Result::kPending;
  }

  Instant sent;
  Instant ended = kNever;
  uint32_t path = 0;    // an index into HttpLog::paths
  uint16_t status = 0;  // with kAnswered
  Result result = Result::kPending;
};

struct HttpLog {
  uint16_t port = 0;
  std::vector<std::string> paths;          // with the method: "GET /orders/$N"
  std::vector<HttpRequest> requests = {};  // by `sent`, from the moment that the program listened
};

// What became of a process that got SIGTERM at the end of the run.
struct Shutdown {
  enum class Result : uint8_t {
    kClean,    // exit code 0 or 143, or death by that signal
    kFailed,   // any other end of its own
    kUnknown,  // it was killed, or needed something that is not simulated
  };

  Result result = Result::kUnknown;
  std::string how = {};  // "exits with code 1"
  Duration took = {};
};

struct ProcessLog {
  bool is_supervised = false;
  bool checks_exit = false;
  // The ends of processes after which the supervisor starts another. They are not in CopyLog::end.
  std::vector<ProgramEnd> restarts;
  bool awaits_restart = false;  // at the end of the run
  // A call that is not simulated, and that may be why it has ended or has stopped working.
  std::optional<std::string> needed_call;
  std::optional<HttpLog> http;
  std::optional<Shutdown> shutdown;
  bool has_output = false;
  std::deque<OutputLine> shutdown_output;  // the last lines after SIGTERM
  std::vector<std::string> written_files;
};

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_PROCESS_LOG_H_
