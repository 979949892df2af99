// A MessageQueue carries Pub/Sub messages from one thread to another, and knows how much memory
// they take. Thread safety: any thread.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_MESSAGE_QUEUE_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_MESSAGE_QUEUE_H_

#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <deque>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "core/node/environment/member_port.h"

namespace gossamer::server {

class MessageQueue {
 public:
  struct Batch {
    std::vector<ChannelMessage> messages;
    size_t bytes_before = 0;  // the queue's size before the batch was taken
    bool more = false;
  };

  size_t bytes() const { return bytes_.load(std::memory_order_relaxed); }

  // Returns true if the queue was empty, so that the consumer has to be woken.
  bool Push(ChannelMessage message) {
    const std::scoped_lock lock(mutex_);
    bytes_ += message.memory_bytes();
    messages_.push_back(std::move(message));
    return messages_.size() == 1;
  }

  // Takes the oldest messages: `count` at most, and fewer if they are large.
  Batch Take(size_t count) {
    constexpr size_t kBatchBytes = size_t{256} << 10;
    const std::scoped_lock lock(mutex_);
    Batch batch;
    batch.bytes_before = bytes();
    size_t taken_bytes = 0;
    while (!messages_.empty() && batch.messages.size() < count && taken_bytes < kBatchBytes) {
      taken_bytes += messages_.front().memory_bytes();
      batch.messages.push_back(std::move(messages_.front()));
      messages_.pop_front();
    }
    bytes_ -= taken_bytes;
    batch.more = !messages_.empty();
    taken_.notify_all();
    return batch;
  }

  void WaitUntilBelow(size_t limit_bytes) {
    if (bytes() < limit_bytes) return;
    std::unique_lock<std::mutex> lock(mutex_);
    taken_.wait(lock, [&] { return bytes() < limit_bytes; });
  }

 private:
  std::mutex mutex_;  // guards the following; bytes_ may be read without it
  std::condition_variable taken_;
  std::deque<ChannelMessage> messages_;
  std::atomic<size_t> bytes_{0};
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_MESSAGE_QUEUE_H_
