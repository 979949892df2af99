#include "core/keyspace/field_table.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <span>
#include <string>
#include <utility>

#include "core/base/integer_text.h"
#include "core/base/sip_hash.h"
#include "core/keyspace/frozen_values.h"
#include "core/keyspace/table_builder.h"

namespace gossamer {
namespace {

// What a field takes beside its entry, by and large.
constexpr size_t kPlaceBytes = sizeof(void*);

}  // namespace

FieldTable::~FieldTable() {
  uint64_t position = 0;
  while (FieldTable::FreeSome(&position, SIZE_MAX / 2)) {
  }
}

size_t FieldTable::size() const {
  if (has_integers()) return packed_.integers().size();
  return large_ == nullptr ? packed_.count() / texts() : large_->index.size();
}

size_t FieldTable::longest() const {
  if (has_integers()) return std::max(at(0).name.view().size(), at(size() - 1).name.view().size());
  return large_ == nullptr ? packed_.longest() : large_->longest;
}

size_t FieldTable::most() const {
  if (has_integers()) return size();
  return large_ == nullptr ? std::max(packed_.most(), size()) : large_->most;
}

size_t FieldTable::memory_bytes() const {
  if (has_integers()) return kObjectBytes + packed_.integers().memory_bytes();
  return kObjectBytes + (large_ == nullptr ? packed_.memory_bytes() : large_->bytes);
}

std::unique_ptr<Collection> FieldTable::Copy() const {
  std::unique_ptr<FieldTable> copy(content() == Content::kNames ? new (&home_) MemberTable(&home_)
                                                                : new (&home_) FieldTable(&home_));
  CopyTo(copy.get());
  return copy;
}

void FieldTable::CopyTo(FieldTable* copy) const {
  if (packed()) {
    copy->packed_ = packed_.Copy(&home_.slab);
    return;
  }
  TableBuilder builder(copy, size());
  large_->index.Scan(0, SIZE_MAX, [&builder](const Entry* field) {
    builder.Add(field->key(), field->value(), field->expiry());
  });
  builder.Finish();
}

bool FieldTable::FreeSome(uint64_t* position, size_t elements) {
  if (has_integers()) std::exchange(packed_, {}).integers().Free(&home_.slab);
  packed_.Free(&home_.slab);
  if (large_ == nullptr) return false;
  if (!large_->order.empty()) {
    large_->order.ClearSome(elements);
    if (!large_->order.empty()) return true;
  }
  // The index does not own its entries.
  *position = large_->index.Scan(*position, elements, [this](Entry* field) { Free(field); });
  if (*position != 0) return true;
  large_.reset();
  return false;
}

void FieldTable::Free(Entry* field) {
  const size_t bytes = field->bytes();
  large_->bytes -= Slab::RoomFor(bytes) + kPlaceBytes;
  home_.slab.Uncount(kPlaceBytes);
  home_.slab.Free(field, bytes);
}

// ---- Looking ----

std::optional<FieldTable::Place> FieldTable::PlaceOf(std::string_view name) const {
  if (large_ != nullptr) {
    const Entry* field = large_->index.Find(name, KeyedHash(name, home_.seed));
    return field == nullptr ? std::nullopt : std::optional(PlaceOf(field));
  }
  if (has_integers()) {
    const std::optional<int64_t> number = ParseInteger(name);
    return number ? packed_.integers().Find(*number) : std::nullopt;
  }
  const size_t place = FindPacked(CodedText(name));
  return place == packed_.end() ? std::nullopt : std::optional(Place{place});
}

std::optional<Field> FieldTable::Find(std::string_view name) const {
  const std::optional<Place> place = PlaceOf(name);
  return place ? std::optional(at(*place)) : std::nullopt;
}

// The members are built in place: copying a HeldText that was just written stalls the processor.
[[gnu::flatten]] Field FieldTable::at(Place place) const {
  const Content held = content();
  if (large_ != nullptr) {
    const Entry& entry = *EntryAt(place);
    return {HeldText(entry.key()),
            HeldText(held == Content::kValues ? entry.value() : std::string_view()), entry.expiry(),
            held == Content::kScores ? SortedBlocks::ScoreOf(entry) : 0};
  }
  return {has_integers() ? HeldText(packed_.integers().at(place)) : packed_.at(place),
          held == Content::kValues ? packed_.at(packed_.Next(place)) : HeldText(), Expiry{},
          held == Content::kScores ? packed_.ScoreAt(packed_.Next(place)) : 0};
}

FieldTable::Place FieldTable::Random(Rng* rng) const {
  if (large_ != nullptr) return PlaceOf(large_->index.Random(rng));
  if (has_integers()) return rng->Below(size());
  size_t place = packed_.begin();
  for (uint64_t left = rng->Below(size()); left > 0; --left) place = Behind(place, texts());
  return place;
}

size_t FieldTable::CountOverAt(Expiry now) const {
  if (!expires()) return 0;
  return large_->order.CountWhile([now](const Entry& field) { return field.expiry() <= now; });
}

// ---- Changing ----

void FieldTable::BeforeChange(std::string_view name) const {
  home_.ForEachView<FrozenFields>(this, [name](FrozenFields* view) { view->Preserve(name); });
}

size_t FieldTable::MaxPacked() const {
  const PackedLimits& limits = home_.packed_limits;
  const Content held = content();
  if (held == Content::kValues)
    return std::clamp(limits.hash_fields, kMaxPackedOfHash, kPackedCapacity);
  return std::clamp(held == Content::kNames ? limits.set_members : limits.sorted_members,
                    kMaxPacked, kPackedCapacity);
}

bool FieldTable::FitsAsLong(size_t longest) const {
  return content() == Content::kValues && longest <= home_.packed_hash_bytes &&
         packed_.bytes() + 2 * longest <= kMaxLongBlockBytes;
}

void FieldTable::Note(size_t longest) {
  if (large_ == nullptr) {
    constexpr size_t kMaxRemembered = 255;
    constexpr size_t kMaxRememberedCount = 1023;
    return packed_.Remember(std::clamp(longest, packed_.longest(), kMaxRemembered),
                            std::clamp(size(), packed_.most(), kMaxRememberedCount));
  }
  large_->longest = std::max(large_->longest, longest);
  large_->most = std::max(large_->most, size());
}

bool FieldTable::Put(std::string_view name, std::string_view value, Expiry expiry) {
  const std::optional<Place> old = PlaceOf(name);
  PutAt(old, name, value, expiry);
  return !old;
}

void FieldTable::PutAt(std::optional<Place> old, std::string_view name, std::string_view value,
                       Expiry expiry) {
  if (has_integers() ||
      (large_ == nullptr && packed_.count() == 0 && content() == Content::kNames)) {
    if (!expiry.exists() && (old || AddInteger(name))) return;
    IntegersToTexts();
    if (old) old = PlaceOf(name);
  }
  PutText(old, name, value, expiry);
}

bool FieldTable::AddInteger(std::string_view name) {
  const std::optional<int64_t> number = ParseInteger(name);
  PackedIntegers integers = packed_.integers();
  if (!number || integers.size() >= std::min(home_.packed_integers, PackedIntegers::kMaxSize)) {
    return false;
  }
  integers.Insert(&home_.slab, *number);
  packed_.set_integers(integers);
  return true;
}

void FieldTable::IntegersToTexts() {
  PackedIntegers integers = std::exchange(packed_, {}).integers();
  if (integers.size() >= MaxPacked()) Unpack();
  for (size_t i = 0; i < integers.size(); ++i) {
    PutText(std::nullopt, HeldText(integers.at(i)).view(), "", {});
  }
  integers.Free(&home_.slab);
}

void FieldTable::PutText(std::optional<Place> old, std::string_view name, std::string_view value,
                         Expiry expiry) {
  const size_t longest = std::max(name.size(), value.size());
  if (large_ == nullptr) {
    if (Fits(!old, longest) && packed_.bytes() <= kMaxLongBlockBytes && !expiry.exists()) {
      const std::array<CodedText, 2> field = {CodedText(name), CodedText(value)};
      const size_t place = old.value_or(packed_.end());
      const size_t each = texts();
      packed_.Replace(&home_.slab, place, old ? Behind(place, each) : place, old ? each : 0,
                      std::span(field).first(each));
      if (!old || longest > packed_.longest()) Note(longest);
      return;
    }
    Unpack();
    old = PlaceOf(name);
  }
  BeforeChange(name);
  Entry* const entry = old ? EntryAt(*old) : nullptr;
  if (entry != nullptr && entry->value().size() == value.size() && entry->expiry() == expiry) {
    value.copy(entry->mutable_value().data(), value.size());
  } else {
    PutEntry(name, value, entry, expiry);
  }
}

void FieldTable::SetExpiry(std::string_view name, Expiry expiry) {
  if (large_ == nullptr) Unpack();
  BeforeChange(name);
  Entry* const field = EntryAt(*PlaceOf(name));
  if (!field->expires() || !expiry.exists()) return PutEntry(name, field->value(), field, expiry);
  large_->order.Remove(*field);
  field->set_expiry(expiry);
  large_->order.Add(field);
}

Entry* FieldTable::NewEntry(std::string_view name, std::string_view value, Expiry expiry) {
  const size_t bytes = Entry::BytesFor(name.size(), value.size(), expiry.exists());
  Entry* const now = Entry::Make(home_.slab.Allocate(bytes), name, value.size(), expiry);
  if (!value.empty()) std::memcpy(now->mutable_value().data(), value.data(), value.size());
  large_->bytes += Slab::RoomFor(bytes) + kPlaceBytes;
  home_.slab.Count(kPlaceBytes);
  return now;
}

void FieldTable::PutEntry(std::string_view name, std::string_view value, Entry* old,
                          Expiry expiry) {
  Entry* const now = NewEntry(name, value, expiry);
  const uint64_t hash = KeyedHash(name, home_.seed);
  if (old == nullptr) {
    large_->index.Insert(now, hash, home_.seed, KeyedHash);
  } else {
    large_->index.Replace(old, now, hash);
    if (old->expires()) large_->order.Remove(*old);
    Free(old);
  }
  if (expiry.exists()) large_->order.Add(now);
  Note(std::max(name.size(), value.size()));
}

void FieldTable::Unpack() {
  const Content held = content();
  auto large = std::make_unique<Large>();
  large->longest = packed_.longest();
  large->most = packed_.most();
  PackedTexts packed = std::exchange(packed_, {});
  large_ = std::move(large);
  for (size_t place = packed.begin(); place != packed.end(); place = packed.Next(place)) {
    const HeldText name = packed.at(place);
    HeldText value;
    double score = 0;
    if (held != Content::kNames) place = packed.Next(place);
    if (held == Content::kValues) value = packed.at(place);
    if (held == Content::kScores) {
      score = packed.ScoreAt(place);
      value = HeldText(std::string_view(reinterpret_cast<const char*>(&score), sizeof(score)));
    }
    PutEntry(name.view(), value.view(), nullptr);
    if (held == Content::kScores) {
      large_->order.Add(large_->index.Find(name.view(), KeyedHash(name.view(), home_.seed)));
    }
  }
  packed.Free(&home_.slab);
}

void FieldTable::EraseOverAt(Expiry now) {
  while (expires() && soonest().expiry.IsOverAt(now)) Erase(soonest().name.view());
}

bool FieldTable::Erase(std::string_view name) {
  const std::optional<Place> place = PlaceOf(name);
  if (!place) return false;
  if (has_integers()) {
    PackedIntegers integers = packed_.integers();
    integers.Erase(&home_.slab, *place);
    packed_.set_integers(integers);
    return true;
  }
  if (large_ == nullptr) {
    const size_t each = texts();
    packed_.Replace(&home_.slab, *place, Behind(*place, each), each, {});
    return true;
  }
  BeforeChange(name);
  Entry* const field = EntryAt(*place);
  large_->index.Erase(field, KeyedHash(name, home_.seed));
  if (field->expires()) large_->order.Remove(*field);
  // `name` may be a part of it.
  Free(field);
  return true;
}

}  // namespace gossamer
