// An OperatorClient is an operator's connection to one node, for one command or one atomic slot
// migration. It waits for replies as long as the run lasts. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_OPERATOR_CLIENT_H_
#define GOSSAMER_SIM_CLIENTS_OPERATOR_CLIENT_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/node/byte_streams.h"
#include "sim/node/resp_client.h"

namespace gossamer::sim {

// The client name of such connections. Keys that they delete do not count as lost writes.
inline constexpr std::string_view kOperatorName = "operator";

class OperatorClient {
 public:
  // Gets error replies, the reason of a failed migration, and the loss of the connection.
  using OnError = std::function<void(uint32_t node, const std::string& error)>;

  // `streams` outlive it, and it lives until the run ends.
  OperatorClient(uint32_t node, ByteStreams* streams, OnError on_error);
  OperatorClient(const OperatorClient&) = delete;
  OperatorClient& operator=(const OperatorClient&) = delete;

  // One of these two may be called, once. REQUIRES: there is an argument; `slots` are rising.
  void Send(const std::vector<std::string>& arguments, const std::function<void()>& on_success);
  void MigrateSlots(const std::vector<int64_t>& slots, const std::string& target_id);

 private:
  using Then = std::function<void(const resp::Reply&)>;

  // Calls `then` unless the command fails.
  void Call(const std::vector<std::string>& arguments, Then then);
  // Polls until the migration of that name is over. Without a name it is the newest one.
  void AwaitMigration(const std::string& name);

  const uint32_t node_;
  Scheduler& scheduler_;
  const OnError on_error_;
  std::unique_ptr<RespClient> client_;  // null if the connection was refused
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_OPERATOR_CLIENT_H_
