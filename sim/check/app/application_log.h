// An ApplicationLog is what the user's own program (--app) has done in one run, as seen from
// outside: its connections, its commands, its output and its end. Thread safety: values.
#ifndef GOSSAMER_SIM_CHECK_APP_APPLICATION_LOG_H_
#define GOSSAMER_SIM_CHECK_APP_APPLICATION_LOG_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/slots/slot_set.h"
#include "sim/check/app/application_report.h"
#include "sim/check/app/process_log.h"
#include "sim/check/app/source_log.h"

namespace gossamer::sim::app {

struct Connection {
  std::string address;  // "10.0.0.1:6379"
  Instant began;
  std::optional<uint32_t> node = std::nullopt;  // once it is established
  Instant ended = kNever;
  bool ended_by_peer = false;       // which includes a refusal and a timeout of the kernel
  bool has_waiting_thread = false;  // at the end, a thread is blocked in a read of it

  bool failed() const { return !node && ended != kNever; }
};

// A command on data, a PUBLISH, or a message that a subscriber has received. The commands of a
// transaction are one, its EXEC.
struct SentCommand {
  static constexpr Slot kNoSlot = kSlots;        // of Pub/Sub
  static constexpr Slot kNodeSlot = kSlots + 1;  // of a command on all keys of a node, such as SCAN
  static constexpr uint32_t kNoSource = UINT32_MAX;
  static constexpr std::string_view kMessage = "message";  // the name of one that was received

  enum class Result : uint8_t {
    kUnanswered,
    kOk,
    kRedirected,  // MOVED or ASK
    kError,
    kDropped,  // its connection ended first
  };

  Instant sent;
  Instant ended = kNever;
  std::string_view name;  // a constant
  uint32_t connection = 0;
  uint32_t block_limit_ms = 0;  // the timeout argument of a blocking command; 0: none
  Slot slot = 0;
  uint16_t error = 0;  // of kError and kRedirected: an index into CopyLog::errors
  Result result = Result::kUnanswered;
  bool blocks = false;          // such as BLPOP
  bool retried = false;         // the same command succeeded later, or followed its redirection
  uint32_t source = kNoSource;  // from which it takes a message: an index into CopyLog::sources
};

// Returns one name for commands that libraries use in place of each other.
inline std::string_view OperationOf(std::string_view name) {
  return name.starts_with("eval") ? "eval" : name;
}

struct ErrorKind {
  std::string code;       // "CLUSTERDOWN"
  std::string last_text;  // of the whole reply
  uint64_t count = 0;     // including replies to commands without a key
};

// One copy of the application: a process, and those that replace it after restarts.
struct CopyLog {
  static constexpr size_t kOutputLines = 10;

  Instant started = kNever;
  std::vector<Connection> connections;
  std::vector<SentCommand> commands;  // by `sent`
  std::vector<ErrorKind> errors;
  std::deque<OutputLine> last_output;
  // The last moment at which a fault kept its machine from a working primary.
  Instant cut_off_at;
  std::set<uint32_t> out_of_reach;  // the nodes that its machine cannot reach at the end
  std::optional<ProgramEnd> end;
  ProcessLog process;
  std::vector<Source> sources;
};

struct ApplicationLog {
  // Every command is kept until the end of the run.
  static constexpr size_t kMaxCommands = 10'000'000;

  std::vector<CopyLog> copies;
  std::map<std::string, OutputMatches> matches;  // by the text of an `output` expectation
  std::set<std::string> ignored_calls;
  HostFiles files;
};

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_APPLICATION_LOG_H_
