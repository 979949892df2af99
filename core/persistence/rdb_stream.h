// Reads and writes streams in the RDB format.
//
//   stream     blocks · length, ids and counts · groups
//   block      id · listpack: live · deleted · names · 0 · entries
//   entry      flags · id less the block's · values, or fields · how many elements these were
//   group      name · position · pending entries · consumers, each with the ids that it owns
//
// DEVIATION: the form of Redis 7.0 is written, so that every release reads it. It does not say when
// a consumer was active last, and readers take the time when it was seen.
//
// SOURCE: Valkey 9.1, rdb.c rdbLoadObject(). Thread safety: none.
#ifndef GOSSAMER_CORE_PERSISTENCE_RDB_STREAM_H_
#define GOSSAMER_CORE_PERSISTENCE_RDB_STREAM_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/container/btree_map.h"
#include "absl/functional/function_ref.h"
#include "core/keyspace/stream.h"
#include "core/persistence/rdb_cursor.h"

namespace gossamer {

class FrozenStream;
class ValueEncoder;

void AppendRdbStream(const Stream& stream, bool compress, std::string* out);
// The same, where `append_block` appends each block of entries to *out as an RDB string.
void AppendRdbStream(const Stream& stream, absl::FunctionRef<void(std::string_view)> append_block,
                     std::string* out);
// The same as tasks of an encoder, which the view has to outlive.
void EncodeRdbStream(FrozenStream* stream,
                     std::function<void(std::string_view block, std::string* out)> append_block,
                     ValueEncoder* encoder);

// Reads a stream in small parts, so that no byte is looked at again when more arrive. The result
// satisfies all invariants that commands rely on, whatever the input.
class RdbStreamReader {
 public:
  // Starts reading after the block count.
  RdbStreamReader(uint8_t type, std::string_view key, uint64_t blocks)
      : type_(type),
        key_(key),
        blocks_left_(blocks),
        producers_follow_(type >= rdb::kRedisStreamType4) {}

  // Reads the next part, or changes nothing if that is not whole. Faults are left in the cursor.
  void ReadPart(RdbCursor* at);
  bool done() const { return groups_left_ == 0u && between_groups() && !producers_follow_; }
  std::string_view key() const { return key_; }
  Stream Take() { return std::move(stream_); }

 private:
  bool between_groups() const {
    return consumers_left_ == 0u && owned_left_ == 0 && !released_follow_;
  }
  void ReadBlock(RdbCursor* at);
  void ReadCounts(RdbCursor* at);
  void ReadGroup(RdbCursor* at);
  void ReadPending(RdbCursor* at);
  void ReadConsumer(RdbCursor* at);
  void ReadOwned(RdbCursor* at);
  void ReadReleased(RdbCursor* at);
  void ReadProducers(RdbCursor* at);

  uint8_t type_;
  std::string key_;
  Stream stream_;
  // Counts of the items left to read; nullopt until the count itself has been read.
  uint64_t blocks_left_;
  std::optional<uint64_t> groups_left_;
  uint64_t pending_left_ = 0;
  std::optional<uint64_t> consumers_left_ = 0;
  uint64_t owned_left_ = 0;
  bool released_follow_ = false;
  bool producers_follow_;
  std::optional<uint64_t> producers_left_;
  uint64_t produced_left_ = 0;
  ConsumerGroup* group_ = nullptr;
  StreamConsumer* consumer_ = nullptr;
  // The group's pending entries with no consumer yet.
  absl::btree_map<StreamId, PendingEntry> unowned_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_RDB_STREAM_H_
