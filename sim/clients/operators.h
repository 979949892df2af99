// Operators are the tools that a scenario's operators run against the client ports of the nodes.
// Each call begins a job, whose errors go to `on_error` as they come. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_OPERATORS_H_
#define GOSSAMER_SIM_CLIENTS_OPERATORS_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/clients/operator_client.h"
#include "sim/clients/resharder.h"

namespace gossamer::sim {

class Operators {
 public:
  using OnError = OperatorClient::OnError;

  struct Listener {
    // A node has run a command of SendCommand without an error.
    std::function<void(uint32_t node, const std::vector<std::string>&)> on_command = [](auto&&...) {
    };
    // A key-by-key migration begins.
    std::function<void(uint32_t from, uint32_t to)> on_migration = [](auto...) {};
  };

  // `streams` outlive it, and it lives until the run ends.
  Operators(ByteStreams* streams, Listener listener)
      : streams_(*streams), listener_(std::move(listener)) {}

  // Passes that section of INFO to `on_info`, or an empty string after an error.
  void AskForInfo(uint32_t node, std::string_view section,
                  const std::function<void(const std::string&)>& on_info);
  // REQUIRES: there is an argument.
  void SendCommand(
      uint32_t node, const std::vector<std::string>& arguments, OnError on_error,
      const std::function<void()>& on_success = [] {});
  // Moves slots key by key. With `keys_only` the caller has opened them.
  void MigrateSlots(const std::vector<int64_t>& slots, uint32_t from, uint32_t to, OnError on_error,
                    bool keys_only = false);
  // Moves them with CLUSTER MIGRATESLOTS. REQUIRES: they are rising.
  void MigrateAtomically(const std::vector<int64_t>& slots, uint32_t from, const std::string& to_id,
                         OnError on_error);

  // For tools that keep their own connections. Those must close before the streams are destroyed,
  // so this object has to own the tool.
  void Own(std::shared_ptr<void> tool) { tools_.push_back(std::move(tool)); }
  // Key-by-key migrations move the keys of so many databases.
  void set_databases(int64_t databases) { databases_ = databases; }

  ByteStreams& streams() const { return streams_; }
  const Listener& listener() const { return listener_; }

 private:
  ByteStreams& streams_;
  const Listener listener_;
  int64_t databases_ = 1;
  std::deque<Resharder> resharders_;
  std::deque<OperatorClient> clients_;
  std::list<RespClient> monitors_;
  std::vector<std::shared_ptr<void>> tools_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_OPERATORS_H_
