#include "core/keyspace/frozen_values.h"

#include <algorithm>

#include "core/base/sip_hash.h"
#include "core/keyspace/frozen_path_hash.h"

namespace gossamer {
namespace {

// Encoding a collection of this size takes about half a millisecond. Such a string has a wide
// entry.
constexpr size_t kLargeValueBytes = size_t{64} << 10;
// A write to a frozen string copies this much, as the kernel would for a forked process.
constexpr size_t kPreservedPageBytes = 4096;

std::unique_ptr<FrozenValue> ViewOfLarge(ValueType type, const Collection& collection) {
  if (collection.memory_bytes() <= kLargeValueBytes) return nullptr;
  if (type == ValueType::kStream) {
    return std::make_unique<FrozenStream>(static_cast<const StreamValue&>(collection).stream());
  }
  if (type == ValueType::kPathHash) {
    return std::make_unique<FrozenPathHash>(static_cast<const PathHash&>(collection));
  }
  if (type == ValueType::kList) {
    const auto& list = static_cast<const ElementList&>(collection);
    return list.has_several_blocks() ? std::make_unique<FrozenList>(list) : nullptr;
  }
  const auto& table = static_cast<const FieldTable&>(collection);
  return table.packed() ? nullptr : std::make_unique<FrozenFields>(table);
}

}  // namespace

std::unique_ptr<FrozenValue> FrozenValue::OfLarge(const Entry& entry, CollectionHome* home) {
  std::unique_ptr<FrozenValue> view;
  const void* value = &entry;
  if (entry.type() != ValueType::kString) {
    value = CollectionOf(entry);
    view = ViewOfLarge(entry.type(), *CollectionOf(entry));
  } else if (entry.value().size() >= kLargeValueBytes) {
    view = std::make_unique<FrozenString>(entry);
  }
  if (view != nullptr) view->Register(value, home);
  return view;
}

void FrozenValue::Register(const void* value, CollectionHome* home) {
  Unregister();
  home_ = home;
  home->preserved_bytes += preserved_bytes_;
  registration_ = home->frozen.emplace(value, this);
}

void FrozenValue::Unregister() {
  if (home_ == nullptr) return;
  home_->preserved_bytes -= preserved_bytes_;
  std::exchange(home_, nullptr)->frozen.erase(registration_);
}

void FrozenValue::CountPreserved(size_t bytes) {
  preserved_bytes_ += bytes;
  if (home_ != nullptr) home_->preserved_bytes += bytes;
}

void FrozenValue::Keep(std::shared_ptr<const void> owner, size_t bytes) {
  if (owner_ == nullptr) CountPreserved(bytes);
  owner_ = std::move(owner);
}

void FrozenValue::Abandon() {
  Unregister();
  abandoned_ = true;
  owner_ = nullptr;
}

// ---- Strings ----

std::string_view FrozenString::PieceAt(size_t number) const {
  return std::string_view(data_, size())
      .substr(std::min(number * kPieceBytes, size()), kPieceBytes);
}

std::string_view FrozenString::Next() {
  if (abandoned()) return {};
  const std::string_view piece = PieceAt(next_++);
  const auto end = preserved_.lower_bound(next_ * kPieceBytes);
  if (end == preserved_.begin()) return piece;
  current_ = piece;
  for (auto page = preserved_.begin(); page != end; page = preserved_.erase(page))
    page->second.copy(&current_[page->first % kPieceBytes], kPreservedPageBytes);
  return current_;
}

void FrozenString::Preserve(size_t begin, size_t end) {
  end = std::min(end, size());
  if (begin >= end) return;
  const size_t first = std::max(begin - begin % kPreservedPageBytes, next_ * kPieceBytes);
  for (size_t at = first; at < end; at += kPreservedPageBytes) {
    const std::string_view page = std::string_view(data_, size()).substr(at, kPreservedPageBytes);
    if (preserved_.try_emplace(at, page).second) CountPreserved(page.size());
  }
}

void FrozenString::Follow(const Entry& entry, CollectionHome* home) {
  data_ = entry.value().data();
  Register(&entry, home);
}

// ---- Hashes, sets and sorted sets ----

uint64_t FrozenFields::HashOf(std::string_view name) const {
  return KeyedHash(name, table_.home().seed);
}

void FrozenFields::Preserve(std::string_view name) {
  changed_ = true;
  const uint64_t hash = HashOf(name);
  if (IsScanned(hash)) return;
  const auto [place, first] = preserved_.try_emplace({hash, std::string(name)});
  const std::optional<Field> old = first ? table_.Find(name) : std::nullopt;
  if (old) place->second = {std::string(old->value.view()), old->expiry, old->score};
  if (first) CountPreserved(sizeof(*place) + name.size() + (old ? old->value.view().size() : 0));
}

bool FrozenFields::Next(absl::FunctionRef<void(const Field&)> visit) {
  if (abandoned()) return false;
  if (!preserved_.empty() && IsScanned(preserved_.begin()->first.first)) {
    const auto node = preserved_.extract(preserved_.begin());
    if (const std::optional<OldField>& old = node.mapped()) {
      visit({HeldText(node.key().second), HeldText(old->value), old->expiry, old->score});
    }
    return true;
  }
  if (scanned_all_) return false;
  constexpr size_t kPieceBytes = 4096;
  const size_t fields = kPieceBytes * table_.size() / table_.memory_bytes() + 1;
  const uint64_t from = position_;
  position_ = table_.Scan(from, fields, [&](FieldTable::Place place) {
    const Field field = table_.at(place);
    if (changed_) {
      // An index that has shrunk shows some fields again.
      const uint64_t hash = HashOf(field.name.view());
      if (hash < from || preserved_.contains({hash, std::string(field.name.view())})) return;
    }
    visit(field);
  });
  scanned_all_ = position_ == 0;
  return true;
}

// ---- Lists ----

FrozenList::FrozenList(const ElementList& list)
    : FrozenValue(list.size()),
      blocks_(list.many_->list.begin(), list.many_->list.end()),
      first_new_id_(list.many_->next_id) {}

void FrozenList::Preserve(uint64_t id, const PackedTexts& texts) {
  if (id < first_new_id_ && preserved_.try_emplace(id, texts.coded()).second) {
    CountPreserved(texts.bytes());
  }
}

bool FrozenList::Next(absl::FunctionRef<void(std::string_view)> visit) {
  return NextBlock([visit](std::string_view coded) {
    while (!coded.empty()) visit(TakeCodedText(&coded).view());
  });
}

bool FrozenList::NextBlock(absl::FunctionRef<void(std::string_view)> visit) {
  if (abandoned() || next_ == blocks_.size()) return false;
  const ElementList::Block& block = blocks_[next_++];
  const auto preserved = preserved_.extract(block.id);
  visit(preserved.empty() ? block.texts.coded() : preserved.mapped());
  return true;
}

// ---- Streams ----

FrozenStream::FrozenStream(const Stream& stream)
    : FrozenValue(stream.entries.size()),
      entries_(stream.entries),
      summary_{entries_.blocks(),     entries_.first_id(),  stream.last_id,
               stream.max_deleted_id, stream.entries_added, {}},
      first_new_number_(entries_.begun_blocks_) {
  // The copies point to the groups.
  summary_.groups.reserve(stream.groups.by_name().size());
  for (const auto& [name, from] : stream.groups.by_name()) {
    Group& group = summary_.groups.emplace_back(Group{name, from.position, {}, {}});
    for (const auto& [consumer_name, consumer] : from.consumers) {
      group.consumers.push_back({consumer_name, consumer.seen_ms, {}});
    }
    if (from.pending.empty()) continue;
    CountPreserved(from.pending.size() * (sizeof(Pending) + sizeof(StreamId)));
    copies_.push_back({&from, &group, from.pending.begin()->first, from.pending.rbegin()->first});
  }
}

FrozenStream::OwnedPending FrozenStream::GroupCopy::Read(StreamId id,
                                                         const PendingEntry& entry) const {
  const auto name_of = [](const Consumer& consumer) -> std::string_view { return consumer.name; };
  return {{id, entry.delivered_ms, entry.deliveries},
          &*std::ranges::lower_bound(to->consumers, entry.owner->name, {}, name_of)};
}

bool FrozenStream::GroupCopy::Step() {
  // The entry `last` is either unchanged or preserved, so there is one of the two.
  const auto live = from->pending.lower_bound(next);
  const bool changed = !preserved.empty() &&
                       (live == from->pending.end() || preserved.begin()->first <= live->first);
  const StreamId id = changed ? preserved.begin()->first : live->first;
  const std::optional<OwnedPending> old =
      changed ? preserved.begin()->second : Read(id, live->second);
  if (changed) preserved.erase(preserved.begin());
  if (old) {
    to->pending.push_back(old->pending);
    old->owner->pending.push_back(id);
  }
  next = id.Next().value_or(id);
  return id != last;
}

bool FrozenStream::CopyPending() {
  constexpr size_t kAtOnce = 1024;
  if (abandoned()) return false;
  for (size_t i = 0; i < kAtOnce && !copies_.empty(); ++i) {
    if (!copies_.back().Step()) copies_.pop_back();
  }
  return !copies_.empty();
}

bool FrozenStream::FreeGroups() {
  constexpr size_t kAtOnce = 64;
  copies_.clear();
  for (size_t i = 0; i < kAtOnce && !summary_.groups.empty(); ++i) {
    Group& group = summary_.groups.back();
    if (!group.pending.empty()) {
      group.pending.PopChunk();
    } else if (group.consumers.empty()) {
      summary_.groups.pop_back();
    } else if (!group.consumers.back().pending.empty()) {
      group.consumers.back().pending.PopChunk();
    } else {
      group.consumers.pop_back();
    }
  }
  return !summary_.groups.empty();
}

void FrozenStream::Preserve(const ConsumerGroup& group, StreamId id) {
  const auto copy = std::ranges::find(copies_, &group, &GroupCopy::from);
  if (copy == copies_.end() || id < copy->next || id > copy->last) return;
  const auto [place, first] = copy->preserved.try_emplace(id);
  if (!first) return;
  CountPreserved(sizeof(*place));
  const auto live = group.pending.find(id);
  if (live != group.pending.end()) place->second = copy->Read(id, live->second);
}

void FrozenStream::Preserve(const ConsumerGroup& group) {
  const auto copy = std::ranges::find(copies_, &group, &GroupCopy::from);
  if (copy == copies_.end()) return;
  while (copy->Step()) {
  }
  copies_.erase(copy);
}

void FrozenStream::Preserve(const StreamEntries::Blocks::value_type& block) {
  const bool unread = !last_read_ || block.first > *last_read_;
  if (!unread || block.second.number >= first_new_number_) return;
  if (preserved_.try_emplace(block.first, block.second).second) {
    CountPreserved(block.second.bytes.size());
  }
}

bool FrozenStream::Next(StreamEntries::BlockVisitor visit) {
  if (abandoned()) return false;
  const StreamEntries::Blocks& blocks = entries_.blocks_;
  const auto live = last_read_ ? blocks.upper_bound(*last_read_) : blocks.begin();
  const bool has_live = live != blocks.end() && live->second.number < first_new_number_;
  const bool is_preserved =
      !preserved_.empty() && (!has_live || preserved_.begin()->first <= live->first);
  if (!has_live && !is_preserved) return false;
  const auto& block = is_preserved ? *preserved_.begin() : *live;
  last_read_ = block.first;
  StreamEntries::VisitBlock(block, visit);
  if (is_preserved) preserved_.erase(preserved_.begin());
  return true;
}

}  // namespace gossamer
