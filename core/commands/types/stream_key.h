// What the commands of streams share: the key, ids in requests, entries in replies.
//
// Functions that read a word return nothing after an error reply. Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_TYPES_STREAM_KEY_H_
#define GOSSAMER_CORE_COMMANDS_TYPES_STREAM_KEY_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "core/commands/dispatch/arguments.h"
#include "core/commands/dispatch/collections.h"
#include "core/keyspace/stream.h"

namespace gossamer {

// Access to a stream's key during a command. The key must outlive this object.
class StreamKey : public CollectionKey {
 public:
  StreamKey(Call& call, const Key& key) : CollectionKey(call, key, ValueType::kStream) {}
  ~StreamKey() {
    if (changed_ != nullptr) changed_->Recount();
  }

  // Return null if there is none.
  const Stream* stream() const {
    return value() == nullptr ? nullptr : &static_cast<const StreamValue*>(value())->stream();
  }
  const ConsumerGroup* group(std::string_view name) const {
    return value() == nullptr ? nullptr : stream()->groups.Find(name);
  }

  // These return the stream for modification, creating it if needed. ChangeQuietly does not trigger
  // WATCH and client tracking; a command that then finds something to change also calls Change.
  Stream& Change() { return Remember(&CollectionKey::Change()); }
  Stream& ChangeQuietly() { return Remember(&CollectionKey::ChangeQuietly()); }

 private:
  Stream& Remember(Collection* changed) {
    changed_ = static_cast<StreamValue*>(changed);
    return changed_->stream();
  }

  StreamValue* changed_ = nullptr;
};

// Parses `ms-sequence`, or `ms` alone with `sequence` as the default.
std::optional<StreamId> ParseStreamId(std::string_view word, uint64_t sequence = 0);
std::optional<StreamId> ReadStreamId(Call& call, std::string_view word, uint64_t sequence = 0);
std::optional<std::vector<StreamId>> ReadStreamIds(Call& call,
                                                   std::span<const std::string_view> words);
// Each bound is an ID, `-`, `+`, or an exclusive ID prefixed with `(`.
std::optional<StreamRange> ReadStreamRange(Call& call, std::string_view first,
                                           std::string_view last);
// Reads a whole number, and takes a negative one for 0.
std::optional<uint64_t> ReadClamped(Call& call, std::string_view word,
                                    std::string_view error = kNotInteger);

// Returns how long ago a time was; 0 if the clock has gone back since.
inline int64_t MsSince(const Call& call, int64_t unix_ms) {
  return std::max<int64_t>(call.now_ms() - unix_ms, 0);
}

// An entry without fields is reported as deleted.
void ReplyEntry(const StreamEntry& entry, ReplyWriter* reply);
void ReplyEntries(std::span<const StreamEntry> entries, ReplyWriter* reply);

// These return the group, or null after an error reply. The second is for subcommands, which take
// the key and group from their arguments and use a different error.
const ConsumerGroup* NeedGroup(Call& call, const StreamKey& key, std::string_view name);
const ConsumerGroup* NeedGroupOfSubcommand(Call& call, const StreamKey& key,
                                           std::string_view no_key_error);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TYPES_STREAM_KEY_H_
