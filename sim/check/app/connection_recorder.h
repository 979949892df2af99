// A ConnectionRecorder pairs the commands on one connection of an application with their replies,
// and enters those on data, and Pub/Sub messages, into its log.
//
// Bytes are never trusted. A connection that cannot be followed, such as one after MONITOR, is left
// out from then on. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_APP_CONNECTION_RECORDER_H_
#define GOSSAMER_SIM_CHECK_APP_CONNECTION_RECORDER_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "core/commands/table/command_table.h"
#include "sim/check/app/application_log.h"
#include "sim/check/app/source_recorder.h"
#include "sim/check/app/wire/conversation.h"

namespace gossamer::sim::app {

// What the connections of one process share.
struct RecorderContext {
  CopyLog* log = nullptr;
  // Is called for each command that writes, with each of its keys, or once without a key.
  std::function<void(std::string_view command, std::optional<std::string_view> key)> on_write = {};
  const class CommandTable table{{}};
  // The commands that are still to be repeated, by the hash of their arguments.
  std::map<uint64_t, std::vector<size_t>> failed = {};
  std::map<uint64_t, std::vector<size_t>> redirected = {};
  SourceNumbers sources = {};
};

class ConnectionRecorder final : private Conversation::Listener {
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
  // At the end of the run, a thread is blocked in a read of the connection.
  void OnAwaited() { connection().has_waiting_thread = true; }

 private:
  // A command that waits for its reply, or a transaction before its EXEC.
  struct Pending {
    std::optional<size_t> entry = std::nullopt;  // in CopyLog::commands
    std::optional<Slot> slot = std::nullopt;
    uint64_t hash = 0;
    SourceRecorder::Effects effects = {};
    bool is_queued = false;  // it is a part of a transaction
  };

  void OnCommand(const WireCommand& command) override;
  void OnReply(const ScannedReply& reply) override;
  void OnPush(const ScannedReply& push) override;
  void OnUnpaired() override;

  Connection& connection() { return context_.log->connections[connection_]; }
  void ReportWrites(const WireCommand& command) const;
  void Enter(const WireCommand& command, Pending* pending);
  uint16_t CountError(const std::string& text);
  void Conclude(const Pending& pending, SentCommand::Result result, Instant now);

  RecorderContext& context_;
  const uint32_t connection_;
  Conversation conversation_{&context_.table, this};
  SourceRecorder sources_{context_.log, &context_.sources, connection_};
  std::deque<Pending> pending_;
  std::optional<Pending> transaction_;
  std::optional<uint16_t> queued_error_;  // the first one of the transaction that is being answered
  Instant now_;                           // of the bytes that are being parsed
};

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_CONNECTION_RECORDER_H_
