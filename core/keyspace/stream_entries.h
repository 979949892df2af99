// StreamEntries are the entries of a stream in the order of their ids, packed in blocks.
//
//   block   names · entries
//   entry   ms since the block's id · sequence · 2 × bytes of the texts + has names · texts
//
// Numbers are varints (LEB128), texts are CodedTexts. Most entries have the field names of their
// block and hold values alone, so that they take some three bytes beside these. An entry that is
// removed leaves no tombstone. Finding one costs a search among the blocks and a walk through one.
// Thread safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_STREAM_ENTRIES_H_
#define GOSSAMER_CORE_KEYSPACE_STREAM_ENTRIES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/keyspace/packed_texts.h"
#include "core/keyspace/stream_id.h"

namespace gossamer {

class Collection;
class Relocator;

// A view of a stream entry, valid until the entries change.
struct StreamEntry {
  StreamId id;
  std::string_view names;  // the block's encoded field names; empty if it has its own
  std::string_view texts;  // encoded values, each after its name if `names` is empty

  // Calls visit(text) for names and values in turn.
  template <class Visit>
  void ForEachText(Visit visit) const {
    for (std::string_view shared = names, rest = texts; !rest.empty();) {
      if (!shared.empty()) visit(TakeCodedText(&shared).view());
      visit(TakeCodedText(&rest).view());
    }
  }
  size_t CountFields() const;
};

class StreamEntries {
 public:
  using Texts = std::span<const std::string_view>;

  // When a block is full; 0 is no limit.
  struct BlockLimits {
    size_t entries = 0;
    size_t bytes = 0;
  };
  // Which of the oldest entries go: those that are too many, or too old.
  struct TrimRule {
    size_t max_length = SIZE_MAX;
    StreamId min_id;
    bool whole_blocks = false;
    size_t most_removed = SIZE_MAX;  // with `whole_blocks`
  };

  size_t size() const { return size_; }
  size_t blocks() const { return blocks_.size(); }
  size_t memory_bytes() const;
  // Both are 0-0 without entries.
  StreamId first_id() const;
  StreamId last_id() const { return blocks_.empty() ? StreamId{} : blocks_.rbegin()->second.last; }

  std::optional<StreamEntry> Find(StreamId id) const;
  // Return up to `most` entries of a range, from its beginning or from its end on.
  std::vector<StreamEntry> Oldest(StreamRange range, size_t most) const;
  std::vector<StreamEntry> Newest(StreamRange range, size_t most) const;
  // Calls visit(coded names, entries) for each block. None is empty.
  void ForEachBlock(
      absl::FunctionRef<void(std::string_view, std::span<const StreamEntry>)> visit) const;
  void ForEach(absl::FunctionRef<void(const StreamEntry&)> visit) const;

  // `fields`: names and values in turn. REQUIRES: there are some, and id > last_id().
  void Append(StreamId id, Texts fields, BlockLimits limits);
  // Append in two steps, for callers whose entries are already in blocks. A new block must get its
  // first entry immediately. Without `has_names`, `texts` holds one value for each of the block's
  // field names.
  void BeginBlock(StreamId id, Texts names);
  void AppendToBlock(StreamId id, Texts texts, bool has_names) { Pack(id, texts, 1, has_names); }

  // Returns whether the entry was there.
  bool Erase(StreamId id);
  // Returns the number of entries removed.
  size_t Trim(const TrimRule& rule);
  // Offers the blocks of about so many entries from an ID on. Returns where to continue, if any are
  // left.
  std::optional<StreamId> Defragment(StreamId from, size_t entries, Relocator* relocator);
  // Has the frozen views of `owner` preserve each block before it changes.
  void set_owner(const Collection* owner) { owner_ = owner; }

 private:
  friend class FrozenStream;

  struct Block {
    std::string bytes;
    size_t name_bytes = 0;
    size_t size = 0;
    size_t appended = 0;  // entries ever appended, including deleted ones
    StreamId last;
    uint64_t number = 0;  // creation order of the block
  };
  // By the id of the first entry that each ever had.
  using Blocks = std::map<StreamId, Block>;
  class Cursor;

  using BlockVisitor = absl::FunctionRef<void(std::string_view, std::span<const StreamEntry>)>;
  static void VisitBlock(const Blocks::value_type& block, BlockVisitor visit);
  void BeforeChange(const Blocks::value_type& block) const;
  // Appends an entry of every `step`th text to the last block.
  void Pack(StreamId id, Texts texts, size_t step, bool has_names);
  // Removes so many entries, which stand between two places of a block.
  void Cut(Blocks::iterator block, size_t begin, size_t end, size_t entries);

  Blocks blocks_;
  size_t size_ = 0;
  size_t bytes_ = 0;  // in all blocks
  uint64_t begun_blocks_ = 0;
  const Collection* owner_ = nullptr;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_STREAM_ENTRIES_H_
