#include "core/persistence/rdb_stream.h"

#include <algorithm>
#include <span>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/integer_text.h"
#include "core/persistence/packed_values.h"
#include "core/persistence/rdb_writer.h"
#include "core/persistence/value_encoder.h"

namespace gossamer {
namespace {

constexpr size_t kRawIdBytes = 16;
// The flags of an entry.
constexpr uint64_t kEntryDeleted = 1;
constexpr uint64_t kEntrySharesNames = 2;

// Returns how many elements an entry with so many texts has before its last one.
uint64_t ElementsOfEntry(size_t texts, bool has_names) { return texts + (has_names ? 4 : 3); }

// ---- Writing ----

void AppendRawId(StreamId id, std::string* out) {
  ByteWriter(out).U64(id.ms);
  ByteWriter(out).U64(id.sequence);
}

void AppendId(StreamId id, std::string* out) {
  AppendRdbLength(id.ms, out);
  AppendRdbLength(id.sequence, out);
}

void PackBlock(std::string_view names, std::span<const StreamEntry> entries, ListpackWriter* pack) {
  const auto add = [pack](uint64_t number) { pack->Add(static_cast<int64_t>(number)); };
  std::vector<HeldText> shared;
  while (!names.empty()) shared.push_back(TakeCodedText(&names));
  add(entries.size());
  add(0);
  add(shared.size());
  for (const HeldText& name : shared) pack->Add(name.view());
  add(0);
  for (const StreamEntry& entry : entries) {
    const bool has_names = entry.names.empty();
    add(has_names ? 0 : kEntrySharesNames);
    add(entry.id.ms - entries[0].id.ms);
    add(entry.id.sequence - entries[0].id.sequence);
    if (has_names) add(entry.CountFields());
    size_t texts = 0;
    for (std::string_view rest = entry.texts; !rest.empty(); ++texts) {
      pack->Add(TakeCodedText(&rest).view());
    }
    add(ElementsOfEntry(texts, has_names));
  }
}

void EncodeGroup(const FrozenStream::Group& group, ValueEncoder* encoder) {
  encoder->Once([&group](std::string* out) {
    AppendRdbString(group.name, false, out);
    AppendId(group.position.last_id, out);
    AppendRdbLength(static_cast<uint64_t>(group.position.entries_read.value_or(-1)), out);
    AppendRdbLength(group.pending.size(), out);
  });
  encoder->ForEach(group.pending, [](const FrozenStream::Pending& pending, std::string* out) {
    AppendRawId(pending.id, out);
    AppendLittle(pending.delivered_ms, out);
    AppendRdbLength(static_cast<uint64_t>(pending.deliveries), out);
  });
  encoder->Once([&group](std::string* out) { AppendRdbLength(group.consumers.size(), out); });
  for (const FrozenStream::Consumer& consumer : group.consumers) {
    encoder->Once([&consumer](std::string* out) {
      AppendRdbString(consumer.name, false, out);
      AppendLittle(consumer.seen_ms, out);
      AppendRdbLength(consumer.pending.size(), out);
    });
    encoder->ForEach(consumer.pending, AppendRawId);
  }
}

// ---- Reading ----

StreamId RawIdOf(std::string_view bytes) {
  ByteReader reader(BytesOf(bytes));
  const uint64_t ms = reader.U64();
  return {ms, reader.U64()};
}

StreamId TakeId(RdbCursor* at) {
  const uint64_t ms = at->Length();
  return {ms, at->Length()};
}

int64_t TakeCounter(RdbCursor* at) {
  return static_cast<int64_t>(std::min<uint64_t>(at->Length(), INT64_MAX));
}

// RDB files say "none" by -1.
std::optional<int64_t> UnlessNegative(int64_t number) {
  return number < 0 ? std::nullopt : std::optional(number);
}

// The elements of a block that were not read yet. Once one is missing or wrong, `ok` is false.
struct BlockElements {
  StreamEntries::Texts Take(uint64_t count, size_t texts_each = 1) {
    ok = ok && count <= rest.size() / texts_each;
    const StreamEntries::Texts taken = rest.first(ok ? count * texts_each : 0);
    rest = rest.subspan(taken.size());
    return taken;
  }
  uint64_t Number() {
    const StreamEntries::Texts text = Take(1);
    const std::optional<int64_t> number = ok ? ParseInteger(text[0]) : std::nullopt;
    ok = number.has_value();
    return static_cast<uint64_t>(number.value_or(0));
  }

  StreamEntries::Texts rest;
  bool ok = true;
};

// Returns false if the elements are no block that can follow these entries.
bool UnpackBlock(StreamId base, BlockElements in, StreamEntries* entries) {
  const size_t before = entries->size();
  const uint64_t live = in.Number();
  uint64_t deleted = in.Number();
  const StreamEntries::Texts names = in.Take(in.Number());
  if (in.Number() != 0) return false;
  while (!in.rest.empty()) {
    const uint64_t flags = in.Number();
    StreamId id = base;
    id.ms += in.Number();
    id.sequence += in.Number();
    const bool has_names = (flags & kEntrySharesNames) == 0;
    const StreamEntries::Texts texts = has_names ? in.Take(in.Number(), 2) : in.Take(names.size());
    if (in.Number() != ElementsOfEntry(texts.size(), has_names) || texts.empty()) return false;
    if ((flags & kEntryDeleted) != 0) {
      --deleted;
      continue;
    }
    if (id <= entries->last_id()) return false;
    if (entries->size() == before) entries->BeginBlock(id, names);
    entries->AppendToBlock(id, texts, has_names);
  }
  return in.ok && deleted == 0 && entries->size() - before == live;
}

}  // namespace

void AppendRdbStream(const Stream& stream, bool compress, std::string* out) {
  const auto append_block = [&](std::string_view block) { AppendRdbString(block, compress, out); };
  AppendRdbStream(stream, append_block, out);
}

void AppendRdbStream(const Stream& stream, absl::FunctionRef<void(std::string_view)> append_block,
                     std::string* out) {
  FrozenStream view(stream);
  ValueEncoder encoder;
  const auto append = [&](std::string_view block, std::string* /*out*/) { append_block(block); };
  EncodeRdbStream(&view, append, &encoder);
  while (encoder.Step(out)) {
  }
}

void EncodeRdbStream(FrozenStream* stream,
                     std::function<void(std::string_view block, std::string* out)> append_block,
                     ValueEncoder* encoder) {
  const FrozenStream::Summary& summary = stream->summary();
  encoder->Once([&summary](std::string* out) { AppendRdbLength(summary.blocks, out); });
  encoder->Repeat([stream, append_block = std::move(append_block)](std::string* out) {
    return stream->Next([&](std::string_view names, std::span<const StreamEntry> entries) {
      AppendRdbLength(kRawIdBytes, out);
      AppendRawId(entries[0].id, out);
      ListpackWriter pack;
      PackBlock(names, entries, &pack);
      append_block(pack.Finish(), out);
    });
  });
  encoder->Once([stream, &summary](std::string* out) {
    AppendRdbLength(stream->size(), out);
    AppendId(summary.last_id, out);
    AppendId(summary.first_id, out);
    AppendId(summary.max_deleted_id, out);
    AppendRdbLength(static_cast<uint64_t>(summary.entries_added), out);
    AppendRdbLength(summary.groups.size(), out);
  });
  if (summary.groups.empty()) return;
  encoder->Repeat([stream](std::string* /*out*/) { return stream->CopyPending(); });
  for (const FrozenStream::Group& group : summary.groups) EncodeGroup(group, encoder);
  encoder->Repeat([stream](std::string* /*out*/) { return stream->FreeGroups(); });
}

void RdbStreamReader::ReadPart(RdbCursor* at) {
  if (blocks_left_ != 0) return ReadBlock(at);
  if (!groups_left_) return ReadCounts(at);
  if (between_groups()) return *groups_left_ == 0 ? ReadProducers(at) : ReadGroup(at);
  if (pending_left_ != 0) return ReadPending(at);
  if (consumers_left_ == 0u && owned_left_ == 0) {
    ReadReleased(at);
  } else if (consumers_left_) {
    owned_left_ == 0 ? ReadConsumer(at) : ReadOwned(at);
  } else if (const uint64_t consumers = at->Length(); at->ok()) {
    consumers_left_ = consumers;
  }
  if (between_groups() && !unowned_.empty()) at->Fail("a pending entry that no consumer owns");
}

void RdbStreamReader::ReadBlock(RdbCursor* at) {
  RdbElements elements;
  const std::string_view base = at->String(elements.Room());
  const std::string_view packed = at->String(elements.Room());
  if (!at->ok()) return;
  --blocks_left_;
  if (base.size() != kRawIdBytes || !ReadListpack(packed, &elements) ||
      !UnpackBlock(RawIdOf(base), {elements.texts()}, &stream_.entries)) {
    at->Fail("a corrupt stream node");
  }
}

void RdbStreamReader::ReadCounts(RdbCursor* at) {
  const uint64_t length = at->Length();
  const StreamId last_id = TakeId(at);
  const bool counted = type_ >= rdb::kStreamType2;
  // The first id follows from the entries.
  if (counted) TakeId(at);
  const StreamId max_deleted_id = counted ? TakeId(at) : StreamId{};
  const int64_t added = counted ? TakeCounter(at) : 0;
  const uint64_t groups = at->Length();
  if (!at->ok()) return;
  if (length != stream_.entries.size() || last_id < stream_.entries.last_id()) {
    return at->Fail("a stream whose length or last ID does not match its entries");
  }
  stream_.last_id = last_id;
  // XSETID of Redis 7.0 can leave it above the last id.
  stream_.max_deleted_id = std::min(max_deleted_id, last_id);
  stream_.entries_added = std::max(added, static_cast<int64_t>(length));
  groups_left_ = groups;
}

void RdbStreamReader::ReadGroup(RdbCursor* at) {
  std::string room;
  const std::string_view name = at->String(&room);
  GroupPosition position;
  position.last_id = TakeId(at);
  position.entries_read = type_ >= rdb::kStreamType2
                              ? UnlessNegative(static_cast<int64_t>(at->Length()))
                              : stream_.CountAddedUpTo(position.last_id);
  const uint64_t pending = at->Length();
  if (!at->ok()) return;
  group_ = stream_.groups.Add(name, position);
  if (group_ == nullptr) return at->Fail("two consumer groups with the same name");
  --*groups_left_;
  pending_left_ = pending;
  consumers_left_.reset();
  released_follow_ = type_ >= rdb::kRedisStreamType5;
}

void RdbStreamReader::ReadPending(RdbCursor* at) {
  const StreamId id = RawIdOf(at->Take(kRawIdBytes));
  PendingEntry pending;
  pending.delivered_ms = std::max<int64_t>(at->Little<int64_t>(), 0);
  pending.deliveries = TakeCounter(at);
  if (!at->ok()) return;
  --pending_left_;
  if (!unowned_.try_emplace(id, pending).second) at->Fail("an entry that is pending twice");
}

void RdbStreamReader::ReadConsumer(RdbCursor* at) {
  std::string room;
  const std::string_view name = at->String(&room);
  const int64_t seen_ms = std::max<int64_t>(at->Little<int64_t>(), 0);
  const int64_t active_ms = type_ >= rdb::kStreamType3 ? at->Little<int64_t>() : seen_ms;
  const uint64_t owned = at->Length();
  if (!at->ok()) return;
  consumer_ = stream_.groups.AddConsumer(group_, name, seen_ms);
  if (consumer_ == nullptr) return at->Fail("two consumers with the same name");
  consumer_->active_ms = UnlessNegative(active_ms);
  --*consumers_left_;
  owned_left_ = owned;
}

void RdbStreamReader::ReadOwned(RdbCursor* at) {
  const auto found = unowned_.find(RawIdOf(at->Take(kRawIdBytes)));
  if (!at->ok()) return;
  if (found == unowned_.end()) return at->Fail("a consumer's entry that is not pending for it");
  found->second.owner = consumer_;
  stream_.groups.Assign(group_, found->first, found->second);
  unowned_.erase(found);
  --owned_left_;
}

// The entries that XNACK has released have no owner in Redis. Here they belong to the consumer with
// the empty name, as they do after a replayed XNACK.
void RdbStreamReader::ReadReleased(RdbCursor* at) {
  const uint64_t released = at->Length();
  if (!at->ok()) return;
  released_follow_ = false;
  if (released == 0) return;
  stream_.groups.AddConsumer(group_, "", 0);
  consumer_ = &group_->consumers.find("")->second;
  owned_left_ = released;
}

// A stream of Redis ends with two limits, the IDs by which XADD IDMP recognizes each producer's
// duplicates, and two statistics. Clients here cannot use that option, so all of it is skipped.
void RdbStreamReader::ReadProducers(RdbCursor* at) {
  std::string room;
  if (!producers_left_) {
    at->Length();
    at->Length();
    if (const uint64_t producers = at->Length(); at->ok()) producers_left_ = producers;
  } else if (produced_left_ != 0) {
    at->String(&room);
    TakeId(at);
    if (at->ok()) --produced_left_;
  } else if (*producers_left_ != 0) {
    at->String(&room);
    const uint64_t produced = at->Length();
    if (!at->ok()) return;
    produced_left_ = produced;
    --*producers_left_;
  } else {
    at->Length();
    at->Length();
    if (at->ok()) producers_follow_ = false;
  }
}

}  // namespace gossamer
