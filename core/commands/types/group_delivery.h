// A GroupDelivery is what one command hands to one consumer of a group.
//
// The choice of entries depends on the clock, so the outcome is propagated: one transaction of
// commands that set owners, times and counts outright.
//
// DEVIATION: Valkey propagates neither a new consumer that received nothing nor redeliveries, so a
// failover loses that consumer and resets the delivery counts.
//
// SOURCE: Valkey 9.1, t_stream.c streamPropagateXCLAIM(). Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_TYPES_GROUP_DELIVERY_H_
#define GOSSAMER_CORE_COMMANDS_TYPES_GROUP_DELIVERY_H_

#include <cstdint>
#include <string_view>

#include "core/commands/types/stream_key.h"

namespace gossamer {

class GroupDelivery {
 public:
  // Makes the consumer if it is new, and notes that it was seen. REQUIRES: the group is there, and
  // all arguments outlive this.
  GroupDelivery(Call& call, StreamKey* key, std::string_view group, std::string_view consumer);
  ~GroupDelivery();
  GroupDelivery(const GroupDelivery&) = delete;
  GroupDelivery& operator=(const GroupDelivery&) = delete;

  const Stream& stream() const { return stream_; }
  const ConsumerGroup& group() const { return group_; }
  const StreamConsumer& consumer() const { return *consumer_; }

  void MoveTo(const GroupPosition& position);
  // Makes the entry pending for the consumer, which is thereby active.
  void Claim(StreamId id, int64_t delivered_ms, int64_t deliveries);
  // Counts another delivery of an entry that the consumer owns.
  void Repeat(StreamId id);
  // Forgets that an entry is pending, if it is.
  void Drop(StreamId id);

 private:
  void Assign(StreamId id, int64_t delivered_ms, int64_t deliveries);

  Call& call_;
  StreamKey& key_;
  const uint64_t changes_before_;
  std::string_view group_name_;
  Stream& stream_;
  ConsumerGroup& group_;
  StreamConsumer* consumer_;
  // Changes that have yet to be propagated.
  bool consumer_is_new_;
  bool moved_ = false;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TYPES_GROUP_DELIVERY_H_
