// A Stream is a log of entries with rising ids, and the groups that read it. Unlike other
// collections it may be empty, and keeps metadata about deleted entries.
//
// It is a plain value, so that an RDB file can be read without a keyspace; a StreamValue makes it
// the value of a key. SOURCE: Valkey 9.1, t_stream.c streamReplyWithCGLag(). Thread safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_STREAM_H_
#define GOSSAMER_CORE_KEYSPACE_STREAM_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include "core/keyspace/collection.h"
#include "core/keyspace/consumer_groups.h"
#include "core/keyspace/stream_entries.h"

namespace gossamer {

// Clients may set the counters of a stream to anything, so these stop at their limit.
inline int64_t SaturatingIncrement(int64_t count) { return count == INT64_MAX ? count : count + 1; }

struct Stream {
  // Returns how many entries were ever added up to this id, unless deletions make that unknown.
  std::optional<int64_t> CountAddedUpTo(StreamId id) const;
  // Returns how many entries a group has yet to read, where that is known.
  std::optional<int64_t> LagOf(const GroupPosition& position) const;
  // Returns where a group is once it has read its next entry, which has this id.
  GroupPosition Advance(const GroupPosition& position, StreamId id) const;

  StreamEntries entries;
  ConsumerGroups groups;
  StreamId last_id;         // no entry has a greater ID; new entries must
  StreamId max_deleted_id;  // trimming does not count
  int64_t entries_added = 0;
};

class StreamValue final : public Collection {
 public:
  explicit StreamValue(CollectionHome* home, Stream stream = {});
  ~StreamValue() override { home_.slab.Uncount(counted_bytes_); }

  size_t size() const override { return stream_->entries.size(); }
  std::unique_ptr<Collection> Copy() const override;
  bool FreeSome(uint64_t* position, size_t elements) override;
  bool Defragment(Position* position, size_t elements, Relocator* relocator) override;
  Collection* Relocate(Relocator* relocator) override;
  size_t memory_bytes() const override { return kObjectBytes + counted_bytes_; }

  const Stream& stream() const { return *stream_; }
  // Whoever changes the stream calls Recount afterwards, so that maxmemory knows.
  Stream& stream() { return *stream_; }
  void Recount();

 private:
  std::unique_ptr<Stream> stream_;
  size_t counted_bytes_ = 0;
};

// REQUIRES: the entry is a stream.
inline const Stream& StreamOf(const Entry& entry) {
  return static_cast<const StreamValue*>(CollectionOf(entry))->stream();
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_STREAM_H_
