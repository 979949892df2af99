// A CommandMeter records the time and traffic of commands, for INFO, LATENCY, COMMANDLOG and
// CLUSTER SLOT-STATS.
// Thread safety: the DataLock is held.
#ifndef GOSSAMER_CORE_NODE_CLIENTS_COMMAND_METER_H_
#define GOSSAMER_CORE_NODE_CLIENTS_COMMAND_METER_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "core/commands/dispatch/dispatch.h"
#include "core/config/server_config.h"
#include "core/node/environment/cycle_clock.h"

namespace gossamer::server {

// Is notified of each request of a client or of the primary, but not of the commands within a
// transaction or a script. It must change nothing.
class CommandObserver {
 public:
  virtual void BeforeCommand(const Session& session) = 0;
  // `command` is null if the request was refused, was queued, or has to run again. `reply` lacks
  // large values that are shared with the keyspace.
  virtual void AfterCommand(const Session& session, const Request& request, const Command* command,
                            std::string_view reply) = 0;

 protected:
  ~CommandObserver() = default;
};

class CommandMeter {
 public:
  // All of them outlive the meter.
  CommandMeter(const ServerConfig& config, const CycleClock& clock, DataState* data)
      : config_(config), clock_(clock), data_(*data) {}

  // Calls run() to execute a request of `bytes` bytes, whose reply is appended to `out`. Returns
  // the elapsed ticks.
  uint64_t Run(const Request& request, size_t bytes, Session* session, const std::string& out,
               absl::FunctionRef<const Command*()> run);
  // There is one observer at most. It outlives the last request.
  void Observe(CommandObserver* observer) { observer_ = observer; }

 private:
  const Command* RunObserved(const Request& request, const Session& session, const std::string& out,
                             absl::FunctionRef<const Command*()> run);
  void CountForSlot(uint64_t ticks, const Command* command, size_t in_bytes, size_t out_bytes,
                    Session* session);
  void CountForCommand(uint64_t ticks, const Command& command, const Request& request,
                       size_t in_bytes, size_t out_bytes, const Session& session);
  void Note(int64_t size, const Request& request, const Session& session,
            const CommandLogLimit& limit, CommandLog* log);

  const ServerConfig& config_;
  const CycleClock& clock_;
  DataState& data_;
  CommandObserver* observer_ = nullptr;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_CLIENTS_COMMAND_METER_H_
