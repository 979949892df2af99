// ConsumerGroups are the groups that read a stream. Each entry goes to one consumer of a group, and
// is pending until that one acknowledges it or another one claims it.
//
// A pending entry is listed in both its group and its owner. Only ConsumerGroups adds and removes
// groups, consumers and pending entries; it keeps both lists consistent and counts the memory.
// Groups and consumers have stable addresses. Times are Unix milliseconds. Thread safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_CONSUMER_GROUPS_H_
#define GOSSAMER_CORE_KEYSPACE_CONSUMER_GROUPS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "absl/container/btree_map.h"
#include "absl/container/btree_set.h"
#include "core/keyspace/stream_id.h"

namespace gossamer {

class Collection;

struct StreamConsumer {
  std::string_view name;
  int64_t seen_ms = 0;               // time of its last attempt to read
  std::optional<int64_t> active_ms;  // time of its last successful read
  absl::btree_set<StreamId> pending;
};

struct PendingEntry {
  StreamConsumer* owner = nullptr;
  int64_t delivered_ms = 0;
  int64_t deliveries = 0;
};

// How far a group has read.
struct GroupPosition {
  StreamId last_id;
  // How many entries were ever added up to there, where that is known.
  std::optional<int64_t> entries_read;
};

struct ConsumerGroup {
  GroupPosition position;
  std::map<std::string, StreamConsumer, std::less<>> consumers;
  absl::btree_map<StreamId, PendingEntry> pending;
};

class ConsumerGroups {
 public:
  ConsumerGroups() = default;
  ConsumerGroups(const ConsumerGroups& other);
  ConsumerGroups(ConsumerGroups&&) = default;
  ConsumerGroups& operator=(ConsumerGroups&&) = default;

  const auto& by_name() const { return groups_; }
  // An estimate that follows from the contents alone.
  size_t memory_bytes() const { return bytes_; }

  // Return null if there is none.
  const ConsumerGroup* Find(std::string_view name) const;
  ConsumerGroup* Find(std::string_view name);

  // Return null if the name is taken.
  ConsumerGroup* Add(std::string_view name, const GroupPosition& position);
  StreamConsumer* AddConsumer(ConsumerGroup* group, std::string_view name, int64_t seen_ms);
  // These also drop the pending entries. REQUIRES: the group or consumer exists.
  void Erase(std::string_view name);
  void EraseConsumer(ConsumerGroup* group, std::string_view name);

  // Makes an entry pending, whoever had it before. REQUIRES: the owner is of the group.
  void Assign(ConsumerGroup* group, StreamId id, const PendingEntry& pending);
  // Returns whether the entry was pending.
  bool Acknowledge(ConsumerGroup* group, StreamId id);
  // Removes up to so many pending entries and groups. Returns whether any are left.
  bool FreeSome(size_t count);
  // Has the frozen views of `owner` preserve each pending entry before it changes.
  void set_owner(const Collection* owner) { owner_ = owner; }

 private:
  void BeforeChange(const ConsumerGroup& group, StreamId id) const;

  std::map<std::string, ConsumerGroup, std::less<>> groups_;
  size_t bytes_ = 0;
  const Collection* owner_ = nullptr;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_CONSUMER_GROUPS_H_
