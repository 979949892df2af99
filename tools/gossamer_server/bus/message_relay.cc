#include "tools/gossamer_server/bus/message_relay.h"

#include <chrono>
#include <utility>

#include "asio/post.hpp"

namespace gossamer::server {

void OutboundMessages::Publish(ChannelMessage message) {
  queue_.WaitUntilBelow(kMaxBytes);
  if (queue_.Push(std::move(message))) asio::post(io_, [this] { SendBatch(); });
}

void OutboundMessages::SendBatch() {
  // Each is encoded once for every node.
  constexpr size_t kBatchMessages = 64;
  // Heartbeats share the links, and would wait behind a long queue. At the limit the data thread
  // waits, which must not depend on the network.
  if (queue_.bytes() < kMaxBytes && bus_->congested()) {
    timer_.expires_after(std::chrono::milliseconds(1));
    return timer_.async_wait([this](const std::error_code& cancelled) {
      if (!cancelled) SendBatch();
    });
  }
  const MessageQueue::Batch batch = queue_.Take(kBatchMessages);
  bus_->Publish(batch.messages);
  if (batch.bytes_before > kPauseBytes && !backlogged()) loop_.Wake();
  if (batch.more) asio::post(io_, [this] { SendBatch(); });
}

void InboundMessages::Add(ChannelMessage message) {
  if (queue_.bytes() >= kMaxBytes) {
    dropped_ = true;
  } else if (queue_.Push(std::move(message))) {
    loop_.Wake();
  }
}

bool InboundMessages::DeliverSome(DataNode* node) {
  constexpr size_t kBatchMessages = 1024;
  if (queue_.bytes() == 0) return false;
  const MessageQueue::Batch batch = queue_.Take(kBatchMessages);
  // Messages from after the gap come later than this, so no subscriber gets one.
  node->Deliver(batch.messages, dropped_.exchange(false));
  return batch.more;
}

}  // namespace gossamer::server
