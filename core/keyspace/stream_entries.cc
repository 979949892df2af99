#include "core/keyspace/stream_entries.h"

#include <iterator>

#include "core/keyspace/frozen_values.h"

namespace gossamer {
namespace {

void AppendVarint(uint64_t number, std::string* out) {
  for (; number >= 0x80; number >>= 7) out->push_back(static_cast<char>(number | 0x80));
  out->push_back(static_cast<char>(number));
}

uint64_t ReadVarint(std::string_view bytes, size_t* place) {
  uint64_t number = 0;
  for (int shift = 0;; shift += 7) {
    const auto byte = static_cast<uint8_t>(bytes[(*place)++]);
    number |= uint64_t{byte & 0x7fu} << shift;
    if (byte < 0x80) return number;
  }
}

void AppendCoded(std::string_view text, std::string* out) {
  const CodedText coded(text);
  out->resize(out->size() + coded.bytes());
  coded.Write(out->data() + out->size() - coded.bytes());
}

bool AreNamesOf(std::string_view coded, StreamEntries::Texts fields) {
  for (size_t i = 0; i < fields.size(); i += 2) {
    if (coded.empty() || TakeCodedText(&coded).view() != fields[i]) return false;
  }
  return coded.empty();
}

}  // namespace

size_t StreamEntry::CountFields() const {
  size_t count = 0;
  for (std::string_view rest = texts; !rest.empty(); ++count) TakeCodedText(&rest);
  return names.empty() ? count / 2 : count;
}

// Walks through the entries of a block.
class StreamEntries::Cursor {
 public:
  explicit Cursor(const Blocks::value_type& block)
      : base_ms_(block.first.ms),
        bytes_(block.second.bytes),
        names_(bytes_.substr(0, block.second.name_bytes)),
        place_(names_.size()) {}

  std::string_view names() const { return names_; }
  size_t place() const { return place_; }
  bool done() const { return place_ == bytes_.size(); }

  StreamEntry Take() {
    StreamEntry entry;
    entry.id.ms = base_ms_ + ReadVarint(bytes_, &place_);
    entry.id.sequence = ReadVarint(bytes_, &place_);
    const uint64_t shape = ReadVarint(bytes_, &place_);
    if (shape % 2 == 0) entry.names = names_;
    entry.texts = bytes_.substr(place_, shape / 2);
    place_ += entry.texts.size();
    return entry;
  }
  std::vector<StreamEntry> TakeAll() {
    std::vector<StreamEntry> entries;
    while (!done()) entries.push_back(Take());
    return entries;
  }

 private:
  uint64_t base_ms_;
  std::string_view bytes_;
  std::string_view names_;
  size_t place_;
};

// ---- Looking ----

size_t StreamEntries::memory_bytes() const {
  constexpr size_t kLinkBytes = 6 * sizeof(void*);  // of the tree and of the allocator
  return bytes_ + blocks_.size() * (sizeof(Blocks::value_type) + kLinkBytes);
}

StreamId StreamEntries::first_id() const {
  return blocks_.empty() ? StreamId{} : Cursor(*blocks_.begin()).Take().id;
}

std::optional<StreamEntry> StreamEntries::Find(StreamId id) const {
  const std::vector<StreamEntry> found = Oldest({id, id}, 1);
  return found.empty() ? std::nullopt : std::optional(found[0]);
}

std::vector<StreamEntry> StreamEntries::Oldest(StreamRange range, size_t most) const {
  std::vector<StreamEntry> found;
  auto block = blocks_.upper_bound(range.first);
  if (block != blocks_.begin() && std::prev(block)->second.last >= range.first) --block;
  for (; block != blocks_.end(); ++block) {
    for (Cursor at(*block); !at.done();) {
      const StreamEntry entry = at.Take();
      if (entry.id > range.last || found.size() == most) return found;
      if (entry.id >= range.first) found.push_back(entry);
    }
  }
  return found;
}

std::vector<StreamEntry> StreamEntries::Newest(StreamRange range, size_t most) const {
  std::vector<StreamEntry> found;
  for (auto block = blocks_.upper_bound(range.last); block != blocks_.begin();) {
    const std::vector<StreamEntry> entries = Cursor(*--block).TakeAll();
    for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) {
      if (entry->id < range.first || found.size() == most) return found;
      if (entry->id <= range.last) found.push_back(*entry);
    }
  }
  return found;
}

void StreamEntries::ForEachBlock(
    absl::FunctionRef<void(std::string_view, std::span<const StreamEntry>)> visit) const {
  for (const auto& block : blocks_) VisitBlock(block, visit);
}

void StreamEntries::VisitBlock(const Blocks::value_type& block, BlockVisitor visit) {
  Cursor at(block);
  visit(at.names(), at.TakeAll());
}

void StreamEntries::ForEach(absl::FunctionRef<void(const StreamEntry&)> visit) const {
  for (const auto& block : blocks_) {
    for (Cursor at(block); !at.done();) visit(at.Take());
  }
}

// ---- Changing ----

void StreamEntries::BeforeChange(const Blocks::value_type& block) const {
  if (owner_ == nullptr) return;
  owner_->home().ForEachView<FrozenStream>(owner_,
                                           [&block](FrozenStream* view) { view->Preserve(block); });
}

void StreamEntries::Append(StreamId id, Texts fields, BlockLimits limits) {
  // Snapshots say in 32 bits how long a block is, and need more bytes for it.
  constexpr size_t kMaxBlockBytes = size_t{1} << 28;
  if (limits.bytes == 0 || limits.bytes > kMaxBlockBytes) limits.bytes = kMaxBlockBytes;
  if (limits.entries == 0) limits.entries = SIZE_MAX;
  size_t bytes = 0;
  for (const std::string_view text : fields) bytes += text.size();
  const Block* const last = blocks_.empty() ? nullptr : &blocks_.rbegin()->second;
  if (last == nullptr || last->appended >= limits.entries ||
      last->bytes.size() + bytes >= limits.bytes) {
    std::vector<std::string_view> names;
    for (size_t i = 0; i < fields.size(); i += 2) names.push_back(fields[i]);
    BeginBlock(id, names);
  }
  const bool shares = AreNamesOf(Cursor(*blocks_.rbegin()).names(), fields);
  shares ? Pack(id, fields.subspan(1), 2, false) : Pack(id, fields, 1, true);
}

void StreamEntries::BeginBlock(StreamId id, Texts names) {
  if (!blocks_.empty()) blocks_.rbegin()->second.bytes.shrink_to_fit();
  Block& block = blocks_.emplace_hint(blocks_.end(), id, Block{})->second;
  for (const std::string_view name : names) AppendCoded(name, &block.bytes);
  block.name_bytes = block.bytes.size();
  block.number = begun_blocks_++;
  bytes_ += block.name_bytes;
}

void StreamEntries::Pack(StreamId id, Texts texts, size_t step, bool has_names) {
  BeforeChange(*blocks_.rbegin());
  Block& block = blocks_.rbegin()->second;
  const size_t before = block.bytes.size();
  size_t bytes = 0;
  for (size_t i = 0; i < texts.size(); i += step) bytes += CodedText(texts[i]).bytes();
  AppendVarint(id.ms - blocks_.rbegin()->first.ms, &block.bytes);
  AppendVarint(id.sequence, &block.bytes);
  AppendVarint(2 * bytes + (has_names ? 1 : 0), &block.bytes);
  for (size_t i = 0; i < texts.size(); i += step) AppendCoded(texts[i], &block.bytes);
  block.last = id;
  ++block.size;
  ++block.appended;
  ++size_;
  bytes_ += block.bytes.size() - before;
}

void StreamEntries::Cut(Blocks::iterator block, size_t begin, size_t end, size_t entries) {
  BeforeChange(*block);
  std::string& bytes = block->second.bytes;
  size_ -= entries;
  block->second.size -= entries;
  if (block->second.size == 0) {
    bytes_ -= bytes.size();
    blocks_.erase(block);
    return;
  }
  bytes_ -= end - begin;
  bytes.erase(begin, end - begin);
  if (bytes.size() < bytes.capacity() / 3) bytes.shrink_to_fit();
}

bool StreamEntries::Erase(StreamId id) {
  auto block = blocks_.upper_bound(id);
  if (block == blocks_.begin()) return false;
  StreamId before;
  for (Cursor at(*--block); !at.done() && before < id;) {
    const size_t begin = at.place();
    const StreamId found = at.Take().id;
    if (found == id) {
      if (at.done()) block->second.last = before;
      Cut(block, begin, at.place(), 1);
      return true;
    }
    before = found;
  }
  return false;
}

size_t StreamEntries::Trim(const TrimRule& rule) {
  const size_t before = size_;
  while (!blocks_.empty()) {
    const Block& block = blocks_.begin()->second;
    const bool goes = size_ - block.size >= rule.max_length || block.last < rule.min_id;
    if (!goes || before - size_ + block.size > rule.most_removed) break;
    Cut(blocks_.begin(), block.name_bytes, block.bytes.size(), block.size);
  }
  if (rule.whole_blocks || blocks_.empty()) return before - size_;
  Cursor at(*blocks_.begin());
  const size_t begin = at.place();
  size_t end = begin;
  size_t entries = 0;
  for (; !at.done() && (at.Take().id < rule.min_id || size_ - entries > rule.max_length);
       ++entries) {
    end = at.place();
  }
  Cut(blocks_.begin(), begin, end, entries);
  return before - size_;
}

}  // namespace gossamer
