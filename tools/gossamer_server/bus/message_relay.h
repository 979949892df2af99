// These classes relay Pub/Sub messages between the data thread and the cluster bus, in bounded
// memory and without delaying heartbeats or leases.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_MESSAGE_RELAY_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_MESSAGE_RELAY_H_

#include <atomic>
#include <cstddef>

#include "asio/io_context.hpp"
#include "asio/steady_timer.hpp"
#include "core/node/data_node.h"
#include "tools/gossamer_server/bus/bus_host.h"
#include "tools/gossamer_server/bus/message_queue.h"
#include "tools/gossamer_server/os/event_loop.h"

namespace gossamer::server {

// OutboundMessages are those of this node's clients. The bus takes them in small batches between
// its other work, and only as fast as its links send them. Thread safety: any thread but the bus's.
class OutboundMessages {
 public:
  // All of them outlive this. `loop` is woken when backlogged() has ceased to hold.
  OutboundMessages(BusHost* bus, asio::io_context* io, EventLoop* loop)
      : bus_(bus), io_(*io), loop_(*loop), timer_(*io) {}

  // A script or a transaction cannot be paused, so far above the mark of backlogged() this blocks
  // until the bus has taken a batch.
  void Publish(ChannelMessage message);
  // Says that clients who publish have to be paused.
  bool backlogged() const { return queue_.bytes() > kPauseBytes; }

 private:
  static constexpr size_t kPauseBytes = size_t{1} << 20;
  static constexpr size_t kMaxBytes = size_t{16} << 20;

  void SendBatch();

  BusHost* bus_;
  asio::io_context& io_;
  EventLoop& loop_;
  asio::steady_timer timer_;
  MessageQueue queue_;
};

// InboundMessages are those of other nodes. The bus cannot wait for the data thread, so at the
// limit messages are dropped, and the subscribers are disconnected to let them know.
class InboundMessages {
 public:
  // The loop outlives this.
  explicit InboundMessages(EventLoop* loop) : loop_(*loop) {}

  // To be called on the bus's thread.
  void Add(ChannelMessage message);
  // Delivers a batch, and returns whether more wait.
  bool DeliverSome(DataNode* node) GOSSAMER_WITH_DATA_LOCK;

 private:
  static constexpr size_t kMaxBytes = size_t{64} << 20;

  EventLoop& loop_;
  MessageQueue queue_;
  std::atomic<bool> dropped_{false};
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_MESSAGE_RELAY_H_
