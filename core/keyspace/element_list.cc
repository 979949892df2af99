#include "core/keyspace/element_list.h"

#include <algorithm>
#include <array>
#include <utility>

#include "core/keyspace/frozen_values.h"

namespace gossamer {

ElementList::~ElementList() { ElementList::FreeSome(nullptr, SIZE_MAX); }

size_t ElementList::size() const { return many_ == nullptr ? only_.count() : many_->size; }

size_t ElementList::memory_bytes() const {
  return slab_bytes() + (many_ == nullptr ? 0 : blocks() * sizeof(Block));
}

size_t ElementList::slab_bytes() const {
  return kObjectBytes + (many_ == nullptr ? only_.memory_bytes() : many_->memory_bytes);
}

size_t ElementList::packed_bytes() const {
  // Each text has its length at both ends.
  return (many_ == nullptr ? only_.bytes() : many_->bytes) + size();
}

std::unique_ptr<Collection> ElementList::Copy() const {
  std::unique_ptr<ElementList> copy(new (&home_) ElementList(&home_));
  copy->only_ = only_.Copy(&home_.slab);
  if (many_ == nullptr) return copy;
  copy->many_ = std::make_unique<Blocks>(*many_);
  for (Block& block : copy->many_->list) block.texts = block.texts.Copy(&home_.slab);
  return copy;
}

// ---- Places ----

size_t ElementList::PlaceIn(const PackedTexts& texts, size_t number) {
  return texts.Skip(texts.begin(), number);
}

ElementList::Place ElementList::Find(size_t place, bool at_end) const {
  if (place <= size() / 2) {
    size_t i = 0;
    for (; i + 1 < blocks(); ++i) {
      const size_t size = size_of(i);
      if (place < size || (at_end && place == size)) break;
      place -= size;
    }
    return {i, place};
  }
  size_t i = blocks() - 1;
  size_t first = size() - size_of(i);  // place of the block's first element
  for (; place < first || (at_end && place == first && i > 0); first -= size_of(i)) --i;
  return {i, place - first};
}

HeldText ElementList::at(size_t place) const {
  const Place found = Find(place, false);
  const PackedTexts& texts = block(found.block);
  return texts.at(PlaceIn(texts, found.at));
}

// ---- Changing ----

template <class Change>
void ElementList::Edit(Block* block, Change change) {
  PackedTexts& texts = block->texts;
  home_.ForEachView<FrozenList>(this, [&](FrozenList* view) { view->Preserve(block->id, texts); });
  many_->size -= block->size;
  many_->bytes -= texts.bytes();
  many_->memory_bytes -= texts.memory_bytes();
  change(&texts);
  block->size = static_cast<uint16_t>(texts.count());
  many_->size += block->size;
  many_->bytes += texts.bytes();
  many_->memory_bytes += texts.memory_bytes();
}

bool ElementList::FreeSome(uint64_t* /*position*/, size_t elements) {
  only_.Free(&home_.slab);
  if (many_ == nullptr) return false;
  std::deque<Block>& list = many_->list;
  for (size_t freed = 0; freed < elements && !list.empty(); list.pop_back()) {
    freed += list.back().size;
    Edit(&list.back(), [this](PackedTexts* texts) { texts->Free(&home_.slab); });
  }
  if (list.empty()) many_.reset();
  return many_ != nullptr;
}

void ElementList::Replace(size_t block, size_t at, size_t removed,
                          std::span<const CodedText> texts) {
  const auto replace = [&](PackedTexts* changed) {
    const size_t begin = at == size_of(block) ? changed->end() : PlaceIn(*changed, at);
    const size_t end =
        at + removed == size_of(block) ? changed->end() : changed->Skip(begin, removed);
    changed->Replace(&home_.slab, begin, end, removed, texts);
  };
  many_ == nullptr ? replace(&only_) : Edit(&many_->list[block], replace);
}

void ElementList::Split(Place place) {
  if (many_ == nullptr) {
    many_ = std::make_unique<Blocks>();
    Edit(&many_->list.emplace_back(many_->New()),
         [this](PackedTexts* texts) { *texts = std::exchange(only_, {}); });
  }
  std::deque<Block>& list = many_->list;
  const auto at = list.begin() + static_cast<ptrdiff_t>(place.block);
  Block rest = many_->New();
  if (place.at == 0) {
    list.insert(at, rest);
    return;
  }
  if (const size_t moved = at->size - place.at; moved != 0) {
    const size_t from = PlaceIn(at->texts, place.at);
    const size_t end = at->texts.end();
    Slab* const slab = &home_.slab;
    Edit(&rest, [&](PackedTexts* texts) { texts->Append(slab, at->texts, from, end, moved); });
    Edit(&*at, [&](PackedTexts* texts) { texts->Replace(slab, from, end, moved, {}); });
  }
  list.insert(at + 1, rest);
}

void ElementList::Insert(size_t place, std::string_view element) {
  const CodedText text(element);
  const auto fits = [&](size_t i) {
    return size_of(i) == 0 || block(i).bytes() + text.bytes() <= kMaxBytes;
  };
  Place found = Find(place, true);
  if (!fits(found.block)) {
    const bool behind_all = found.at == size_of(found.block);
    const bool next_fits = behind_all && found.block + 1 < blocks() && fits(found.block + 1);
    if (!next_fits) Split(found);
    if (behind_all) found = {found.block + 1, 0};
    // It may be too long for what stands before it, too.
    if (!fits(found.block)) {
      Split(found);
      found = {found.block + 1, 0};
    }
  }
  Replace(found.block, found.at, 0, std::span(&text, 1));
}

// Writes as many elements as fit in *room, and returns how many. *room becomes their bytes.
[[gnu::flatten]] static size_t CodeWhileFitting(std::span<const std::string_view> elements,
                                                std::span<char>* room) {
  size_t count = 0;
  size_t bytes = 0;
  const std::span<char> to = *room;
  for (; count < elements.size(); ++count) {
    const CodedText text(elements[count]);
    if (text.bytes() > to.size() - bytes) break;
    text.Write(to.data() + bytes);
    bytes += text.bytes();
  }
  *room = to.first(bytes);
  return count;
}

void ElementList::Append(std::span<const std::string_view> elements) {
  std::array<char, kMaxBytes> buffer;
  while (!elements.empty()) {
    const size_t last = blocks() - 1;
    std::span<char> coded = std::span(buffer).subspan(std::min(block(last).bytes(), kMaxBytes));
    size_t count = CodeWhileFitting(elements, &coded);
    const auto append = [&](PackedTexts* texts) {
      texts->Append(&home_.slab, {coded.data(), coded.size()}, count);
    };
    if (count != 0) {
      many_ == nullptr ? append(&only_) : Edit(&many_->list.back(), append);
    } else if (size_of(last) != 0) {
      Split({last, size_of(last)});
    } else {
      // It is longer than a block.
      Insert(size(), elements[count++]);
    }
    elements = elements.subspan(count);
  }
}

void ElementList::Set(size_t place, std::string_view element) {
  Erase(place, place + 1);
  Insert(place, element);
}

void ElementList::Join(size_t block) {
  if (many_ == nullptr) return;
  std::deque<Block>& list = many_->list;
  if (block + 1 < list.size()) {
    Block& first = list[block];
    Block& next = list[block + 1];
    if (first.texts.bytes() + next.texts.bytes() <= kMaxBytes / 2) {
      Edit(&first, [&](PackedTexts* texts) {
        texts->Append(&home_.slab, next.texts, next.texts.begin(), next.texts.end(), next.size);
      });
      Edit(&next, [this](PackedTexts* texts) { texts->Free(&home_.slab); });
      list.erase(list.begin() + static_cast<ptrdiff_t>(block) + 1);
    }
  }
  if (list.size() > 1) return;
  if (!list.empty()) {
    Edit(&list.front(), [this](PackedTexts* texts) { only_ = std::exchange(*texts, {}); });
  }
  many_.reset();
}

void ElementList::Erase(size_t begin, size_t end) {
  if (begin == end) return;
  if (many_ == nullptr) return Replace(0, begin, end - begin, {});
  Place place = Find(begin, false);
  // The blocks that become empty are neighbors, and are removed together.
  size_t emptied = 0;
  for (size_t left = end - begin; left > 0; place.at = 0) {
    const size_t block = place.block + emptied;
    const size_t removed = std::min(left, size_of(block) - place.at);
    left -= removed;
    Replace(block, place.at, removed, {});
    if (size_of(block) == 0) {
      ++emptied;
    } else if (emptied == 0) {
      ++place.block;
    }
  }
  const auto first = many_->list.begin() + static_cast<ptrdiff_t>(place.block);
  many_->list.erase(first, first + static_cast<ptrdiff_t>(emptied));
  // Those before and behind what is gone are neighbours now.
  Join(place.block == 0 ? 0 : place.block - 1);
}

}  // namespace gossamer
