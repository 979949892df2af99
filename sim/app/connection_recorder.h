// A ConnectionRecorder pairs the commands on one connection of an application with their replies,
// and enters those with a key, and Pub/Sub messages, into its log.
//
// Bytes are never trusted. A connection that cannot be followed, such as one after MONITOR, is left
// out from then on. Thread safety: none.
#ifndef GOSSAMER_SIM_APP_CONNECTION_RECORDER_H_
#define GOSSAMER_SIM_APP_CONNECTION_RECORDER_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/commands/table/command_table.h"
#include "core/resp/request_parser.h"
#include "sim/app/application_log.h"
#include "sim/app/reply_scanner.h"

namespace gossamer::sim::app {

// What the connections of one process share.
struct RecorderContext {
  CopyLog* log = nullptr;
  // Is called for each command that writes, with each of its keys, or once without a key.
  std::function<void(std::string_view command, std::optional<std::string_view> key)> on_write = {};
  const class CommandTable table {
    {}
  };
  // The commands that are still to be repeated, by the hash of their arguments.
  std::map<uint64_t, std::vector<size_t>> failed = {};
  std::map<uint64_t, std::vector<size_t>> redirected = {};
};

class ConnectionRecorder {
 public:
  // The application begins to connect. `context` outlives it.
  ConnectionRecorder(RecorderContext* context, std::string address, Instant now);

  void OnEstablished(uint32_t node);
  // The application has written or read these bytes.
  void OnWritten(std::string_view bytes, Instant now);
  void OnRead(std::string_view bytes, Instant now);
  // The application can still read what has arrived.
  void OnEndedByPeer(Instant now);
  void OnClosed(Instant now);

 private:
  // A command that waits for its reply.
  struct Pending {
    std::optional<size_t> entry = std::nullopt;  // in CopyLog::commands
    uint64_t hash = 0;
    bool subscribes = false;  // its reply looks like a push message
  };

  Connection& connection() { return context_.log->connections[connection_]; }
  void OnCommand(std::span<const std::string_view> arguments, Instant now);
  // Returns the slot of the command's first key.
  std::optional<Slot> InspectKeys(const Command& command,
                                  std::span<const std::string_view> arguments);
  void OnReply(const ScannedReply& reply, Instant now);
  uint16_t CountError(const std::string& text);
  void Conclude(const Pending& pending, SentCommand::Result result, Instant now);
  void StopFollowing();

  RecorderContext& context_;
  const uint32_t connection_;
  RequestParser requests_;
  ReplyScanner replies_;
  std::deque<Pending> pending_;
  bool follows_ = true;
  bool has_subscribed_ = false;
  bool in_transaction_ = false;
  std::optional<Slot> transaction_slot_;
};

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_APP_CONNECTION_RECORDER_H_
