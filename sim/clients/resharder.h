// A Resharder moves slots from one primary to another key by key, as `valkey-cli --cluster reshard`
// does: over two connections, with CLUSTER SETSLOT, GETKEYSINSLOT and MIGRATE.
//
// After an error it leaves the slot as it is and goes on with the next. It gives up when a
// connection ends or a node does not answer. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_RESHARDER_H_
#define GOSSAMER_SIM_CLIENTS_RESHARDER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/slots/slot_set.h"
#include "sim/node/byte_streams.h"
#include "sim/node/resp_client.h"

namespace gossamer::sim {

class Resharder {
 public:
  struct Node {
    uint32_t index = 0;
    std::string id;
    std::string ip;
    uint16_t port = 0;
  };
  struct Job {
    std::vector<int64_t> slots;
    Node from;
    Node to;
    bool keys_only = false;  // no SETSLOT is sent
    std::function<void(uint32_t node, const std::string& error)> on_error;
    int64_t databases = 1;  // that may have keys
  };

  // Begins at once. `streams` outlive it, and it lives until the run ends.
  Resharder(Job job, ByteStreams* streams);
  Resharder(const Resharder&) = delete;
  Resharder& operator=(const Resharder&) = delete;

 private:
  enum class Side : uint8_t { kSource, kTarget };
  using Then = std::function<void(const resp::Reply&)>;

  // Calls `then` unless the command fails.
  void Call(Side side, std::vector<std::string> arguments, Then then);
  void SetSlot(Side side, const char* what, const Node& other, std::function<void()> then);
  void BeginSlot();
  void MoveSomeKeys();
  // Calls `then` when the source's connection has that database.
  void Select(int64_t database, std::function<void()> then);
  void EndSlot();
  void GiveUp(Side side, const std::string& why);
  const Node& NodeOf(Side side) const { return side == Side::kSource ? job_.from : job_.to; }
  Slot slot() const { return static_cast<Slot>(job_.slots[at_]); }

  const Job job_;
  ByteStreams& streams_;
  std::unique_ptr<RespClient> source_;
  std::unique_ptr<RespClient> target_;
  size_t at_ = 0;          // in job_.slots
  uint64_t calls_ = 0;     // number of answered calls
  int64_t database_ = 0;   // of the connection to the source
  bool assigned_ = false;  // the target owns the current slot
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_RESHARDER_H_
