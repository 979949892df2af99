// A RequestPool sends DataRequests to nodes in RESP, over connections that each client keeps.
//
// A request takes an idle connection, or a new one, whose handshake takes no time. Beyond
// kMaxConnections to one node, requests are pipelined. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_REQUEST_POOL_H_
#define GOSSAMER_SIM_CLIENTS_REQUEST_POOL_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/clients/data_request.h"
#include "sim/node/byte_streams.h"
#include "sim/node/resp_client.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

// Returns what a reply means to a client. `reply` is null if the connection has ended. `address_of`
// gives the number of "host:port".
DataReply DataReplyOf(const resp::Reply* reply,
                      absl::FunctionRef<uint32_t(std::string_view)> address_of);

class RequestPool {
 public:
  using Answered = std::function<void(uint32_t node, const DataRequest&, const DataReply&)>;

  static constexpr size_t kMaxConnections = 32;

  // Both outlive it. `answered` is called when an answer reaches its client.
  RequestPool(const WorkloadSpec& spec, ByteStreams* streams, Answered answered)
      : spec_(spec), streams_(*streams), answered_(std::move(answered)) {}

  // Makes each key a list of all its versions, for nodes whose writes cannot be watched. `appended`
  // gets the list's length after each write. Beside mixed clients, half of the writes are scripts
  // or transactions.
  using Appended = std::function<void(const DataRequest&, int64_t length)>;
  void UseLists(Appended appended) { appended_ = std::move(appended); }

  // The client runs on `machine`. A node without a process refuses at once.
  void Send(uint32_t client, uint32_t machine, uint32_t node, const DataRequest& request);

 private:
  struct Pending {
    uint32_t node = 0;
    DataRequest request;
    RespClient* connection = nullptr;
    DataReply reply = {};
  };
  using Connections = std::vector<std::unique_ptr<RespClient>>;

  RespClient* ConnectionFor(uint32_t client, uint32_t machine, uint32_t node, bool readonly);
  void AppendInTransaction(uint32_t row, const std::string& key, const std::string& value);
  void OnReply(uint32_t row, const resp::Reply* reply);
  DataReply ReplyOf(const resp::Reply* reply) const;
  void Finish(uint32_t row, const DataReply& reply);

  const WorkloadSpec& spec_;
  ByteStreams& streams_;
  const Answered answered_;
  Appended appended_;
  // By client, node, and whether READONLY was sent.
  std::map<std::tuple<uint32_t, uint32_t, bool>, Connections> connections_;
  std::vector<Pending> pending_;
  std::vector<uint32_t> free_rows_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_REQUEST_POOL_H_
