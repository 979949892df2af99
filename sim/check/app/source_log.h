// A Source is a queue or a Pub/Sub channel, with what one copy of an application has put into it
// and taken from it. Thread safety: values.
#ifndef GOSSAMER_SIM_CHECK_APP_SOURCE_LOG_H_
#define GOSSAMER_SIM_CHECK_APP_SOURCE_LOG_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "core/base/time.h"

namespace gossamer::sim::app {

struct SourceKey {
  enum class Kind : uint8_t {
    kQueue,   // a list, a set or a sorted set; also a stream, as its producer sees it
    kStream,  // as XREAD or one consumer group reads it
    kChannel,
    kShardChannel,
    kPattern,
  };

  auto operator<=>(const SourceKey&) const = default;
  bool is_subscription() const { return kind >= Kind::kChannel; }

  Kind kind = Kind::kQueue;
  std::string name;
  std::string group = {};
};

struct Subscription {
  enum class End : uint8_t {
    kNone,
    kUnsubscribed,
    kClosed,   // the application has closed the connection
    kDropped,  // the node has ended the subscription or the connection
  };

  uint32_t connection = 0;
  Instant from;
  Instant until = kNever;
  End end = End::kNone;
};

struct Source {
  SourceKey key;
  // One for each message, by when its command was sent. Only acknowledged ones count.
  std::vector<Instant> added = {};
  std::vector<Instant> received = {};  // messages, and replies that were not empty; sorted
  std::vector<size_t> polls = {};      // the commands that ask for work, in CopyLog::commands
  std::vector<Subscription> subscriptions = {};
  // When a script last named the key, and when another command last changed it.
  Instant scripted_at = {};
  Instant changed_at = {};
  bool is_polled = false;           // otherwise `polls` only remove elements, as ZREM does
  std::vector<Instant> skips = {};  // when XREAD has asked only for new entries
};

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_SOURCE_LOG_H_
