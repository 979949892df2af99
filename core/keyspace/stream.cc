#include "core/keyspace/stream.h"

#include <algorithm>
#include <utility>

namespace gossamer {
namespace {

// Says whether an entry from this id on was deleted.
bool HasGapFrom(const Stream& stream, StreamId id) {
  return stream.entries.size() != 0 && stream.max_deleted_id != StreamId{} &&
         stream.max_deleted_id >= id;
}

}  // namespace

std::optional<int64_t> Stream::CountAddedUpTo(StreamId id) const {
  if (entries_added == 0) return 0;
  if (id > last_id) return std::nullopt;
  if (id == last_id || entries.size() == 0) return entries_added;
  // Between the ends nobody counts. Before them it is known if only the oldest entries went.
  const StreamId first = entries.first_id();
  const bool blurred = HasGapFrom(*this, first) || (id != StreamId{} && id < max_deleted_id);
  if (blurred || id > first) return std::nullopt;
  return entries_added - static_cast<int64_t>(entries.size()) + (id == first ? 1 : 0);
}

std::optional<int64_t> Stream::LagOf(const GroupPosition& position) const {
  const bool counted =
      entries_added != 0 && position.entries_read && !HasGapFrom(*this, position.last_id);
  // The group will never read what was trimmed ahead of it.
  if (counted && (entries.size() == 0 || position.last_id < entries.first_id())) {
    return static_cast<int64_t>(entries.size());
  }
  const std::optional<int64_t> read =
      counted ? position.entries_read : CountAddedUpTo(position.last_id);
  return read ? std::optional(entries_added - *read) : std::nullopt;
}

GroupPosition Stream::Advance(const GroupPosition& position, StreamId id) const {
  const bool skips = position.last_id < entries.first_id() || HasGapFrom(*this, position.last_id);
  if (skips || !position.entries_read) return {id, CountAddedUpTo(id)};
  return {id, SaturatingIncrement(*position.entries_read)};
}

StreamValue::StreamValue(CollectionHome* home, Stream stream)
    : Collection(home), stream_(std::make_unique<Stream>(std::move(stream))) {
  static_assert(sizeof(StreamValue) <= kObjectBytes);
  stream_->entries.set_owner(this);
  stream_->groups.set_owner(this);
  Recount();
}

std::unique_ptr<Collection> StreamValue::Copy() const {
  return std::unique_ptr<Collection>(new (&home_) StreamValue(&home_, *stream_));
}

bool StreamValue::FreeSome(uint64_t* /*position*/, size_t elements) {
  StreamEntries::TrimRule rule;
  rule.max_length = size() - std::min(size(), elements);
  stream_->entries.Trim(rule);
  const bool pending = stream_->groups.FreeSome(elements);
  Recount();
  return size() != 0 || pending;
}

void StreamValue::Recount() {
  home_.slab.Uncount(counted_bytes_);
  counted_bytes_ =
      sizeof(Stream) + stream_->entries.memory_bytes() + stream_->groups.memory_bytes();
  home_.slab.Count(counted_bytes_);
}

}  // namespace gossamer
