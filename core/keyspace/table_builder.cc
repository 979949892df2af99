#include "core/keyspace/table_builder.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <memory>
#include <numeric>
#include <optional>
#include <utility>

#include "core/base/check.h"
#include "core/base/integer_text.h"
#include "core/base/sip_hash.h"

namespace gossamer {
namespace {

using Texts = std::span<const std::string_view>;

constexpr size_t kFirstMerge = 256;

double ScoreIn(std::string_view bytes) {
  double score = 0;
  std::memcpy(&score, bytes.data(), sizeof(score));
  return score;
}

// Says whether every `step`th text is distinct. It may err towards false.
bool AreDistinct(Texts texts, size_t step, uint64_t seed) {
  constexpr size_t kMaxCompared = 16;
  if (texts.size() <= kMaxCompared * step) {
    // Names tend to differ at their ends. Each last byte that has occurred sets a bit.
    uint64_t ends = 0;
    for (size_t i = 0; i < texts.size(); i += step) {
      const std::string_view name = texts[i];
      const uint64_t end = uint64_t{1} << (name.empty() ? 0 : name.back() & 63);
      if ((std::exchange(ends, ends | end) & end) == 0) continue;
      for (size_t j = 0; j < i; j += step) {
        if (texts[j].size() == name.size() && (name.empty() || texts[j].back() == name.back()) &&
            texts[j] == name)
          return false;
      }
    }
    return true;
  }
  std::vector<uint64_t> seen(std::bit_ceil(2 * texts.size() / step));
  const size_t mask = seen.size() - 1;
  for (size_t i = 0; i < texts.size(); i += step) {
    const uint64_t hash = KeyedHash(texts[i], seed) | uint64_t{1} << 63;
    size_t at = hash & mask;
    while (seen[at] != 0 && seen[at] != hash) at = (at + 1) & mask;
    if (std::exchange(seen[at], hash) == hash) return false;
  }
  return true;
}

bool PairComesBefore(Texts texts, size_t a, size_t b) {
  return SortedBlocks::ComesBefore(ScoreIn(texts[a + 1]), texts[a], ScoreIn(texts[b + 1]),
                                   texts[b]);
}

char* WriteCoded(const CodedText& text, char* to) {
  text.Write(to);
  return to + text.bytes();
}

// These return the end of what they have written.
[[gnu::flatten]] char* WriteTexts(Texts texts, char* to) {
  for (const std::string_view text : texts) to = WriteCoded(CodedText(text), to);
  return to;
}

// Writes the members and their scores in the order of a sorted set.
[[gnu::flatten]] char* WriteScored(Texts texts, char* to) {
  std::array<uint16_t, FieldTable::kPackedCapacity> room;
  const std::span<uint16_t> order = std::span(room).first(texts.size() / 2);
  for (size_t i = 0; i < order.size(); ++i) order[i] = static_cast<uint16_t>(2 * i);
  const auto before = [texts](size_t a, size_t b) { return PairComesBefore(texts, a, b); };
  if (!std::ranges::is_sorted(order, before)) std::ranges::sort(order, before);
  for (const size_t at : order) {
    to = WriteCoded(CodedText(texts[at]), to);
    to = WriteCoded(CodedText(ScoreIn(texts[at + 1])), to);
  }
  return to;
}

// A stable sort that distributes the items to buckets by the leading bits in which their `hash`
// differs, which takes linear time.
void SortByHash(std::span<Index::Hashed> items) {
  constexpr size_t kMaxInserted = 24;
  if (items.size() <= kMaxInserted) {
    for (size_t i = 1; i < items.size(); ++i) {
      for (size_t at = i; at > 0 && items[at].hash < items[at - 1].hash; --at)
        std::swap(items[at], items[at - 1]);
    }
    return;
  }
  if (std::ranges::is_sorted(items, {}, &Index::Hashed::hash)) return;
  const auto [low, high] = std::ranges::minmax(items, {}, &Index::Hashed::hash);
  // More buckets than this would not stay in the processor's cache.
  constexpr int kMaxBits = 10;
  const int bits = std::min(static_cast<int>(std::bit_width(items.size())), kMaxBits);
  const int shift = std::max(static_cast<int>(std::bit_width(high.hash - low.hash)) - bits, 0);
  std::vector<size_t> ends((size_t{1} << bits) + 1);
  for (const Index::Hashed& item : items) ++ends[((item.hash - low.hash) >> shift) + 1];
  std::partial_sum(ends.begin(), ends.end(), ends.begin());
  for (const Index::Hashed& item : std::vector(items.begin(), items.end()))
    items[ends[(item.hash - low.hash) >> shift]++] = item;
  size_t begin = 0;
  for (const size_t end : ends) {
    if (end - begin > 1) SortByHash(items.subspan(begin, end - begin));
    begin = end;
  }
}

// Returns a number that is ordered as the score is.
uint64_t RankOf(double score) {
  const auto bits = std::bit_cast<uint64_t>(score == 0 ? 0.0 : score);
  return score < 0 ? ~bits : bits | uint64_t{1} << 63;
}

}  // namespace

// ---- Packed tables ----

bool TableBuilder::PackIntegers(Texts members, FieldTable* table) {
  if (members.size() > std::min(table->home_.packed_integers, PackedIntegers::kMaxSize) ||
      !ParseInteger(members.front()))
    return false;
  std::vector<int64_t> numbers(members.size());
  for (size_t i = 0; i < members.size(); ++i) {
    const std::optional<int64_t> number = ParseInteger(members[i]);
    if (!number) return false;
    numbers[i] = *number;
  }
  if (!std::ranges::is_sorted(numbers)) std::ranges::sort(numbers);
  numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
  PackedIntegers integers;
  integers.Assign(&table->home_.slab, numbers);
  table->packed_.set_integers(integers);
  return true;
}

bool TableBuilder::Pack(Texts texts, FieldTable* table) {
  using enum FieldTable::Content;
  const FieldTable::Content held = table->content();
  if (texts.empty() || (held == kNames && PackIntegers(texts, table))) return true;
  const size_t step = held == kNames ? 1 : 2;
  if (texts.size() > table->MaxPacked() * step) return false;
  size_t longest = 0;
  size_t bytes = 0;
  for (size_t i = 0; i < texts.size(); i += held == kScores ? 2 : 1) {
    longest = std::max(longest, texts[i].size());
    bytes += texts[i].size();
  }
  const bool fits =
      bytes <= FieldTable::kMaxLongBlockBytes && table->Fits(/*is_new=*/false, longest);
  if (!fits || !AreDistinct(texts, step, table->home_.seed)) return false;
  const auto room =
      std::make_unique_for_overwrite<char[]>(bytes + texts.size() * CodedText::kMaxHeadBytes);
  char* const end =
      held == kScores ? WriteScored(texts, room.get()) : WriteTexts(texts, room.get());
  table->packed_.Append(&table->home_.slab, {room.get(), end}, texts.size());
  table->Note(longest);
  return true;
}

bool TableBuilder::PackEntries() {
  const bool has_values = table_.texts() == 2;
  if (expires_ ||
      entries_.size() > std::max(table_.MaxPacked(), has_values ? 0 : table_.home_.packed_integers))
    return false;
  std::vector<std::string_view> texts;
  texts.reserve(2 * entries_.size());
  for (const Index::Hashed& one : entries_) {
    texts.push_back(one.entry->key());
    if (has_values) texts.push_back(one.entry->value());
  }
  std::unique_ptr<FieldTable::Large> large = std::move(table_.large_);
  const bool packed = Pack(texts, &table_);
  table_.large_ = std::move(large);
  if (!packed) return false;
  for (const Index::Hashed& one : entries_) table_.Free(one.entry);
  table_.large_.reset();
  return true;
}

// ---- Tables with an index ----

void TableBuilder::Fill(Texts texts, std::span<const Expiry> expiries, FieldTable* table) {
  if (std::ranges::none_of(expiries, &Expiry::exists) && Pack(texts, table)) return;
  const size_t step = table->texts();
  TableBuilder builder(table, texts.size() / step);
  for (size_t i = 0; i < texts.size(); i += step)
    builder.Add(texts[i], step == 1 ? std::string_view() : texts[i + 1],
                expiries.empty() ? Expiry{} : expiries[i / step]);
  builder.Finish();
}

TableBuilder::TableBuilder(FieldTable* table, size_t expected, Combine combine)
    : table_(*table), combine_(std::move(combine)), merge_at_(std::max(2 * expected, kFirstMerge)) {
  GOSSAMER_CHECK(table->size() == 0 && table->packed());
  table_.large_ = std::make_unique<FieldTable::Large>();
  entries_.reserve(expected);
}

void TableBuilder::Add(std::string_view name, std::string_view value, Expiry expiry) {
  if (entries_.size() == merge_at_) MergeDuplicates();
  entries_.push_back({KeyedHash(name, table_.home_.seed), table_.NewEntry(name, value, expiry)});
  size_t& longest = table_.large_->longest;
  longest = std::max({longest, name.size(), value.size()});
  expires_ = expires_ || expiry.exists();
}

void TableBuilder::MergeDuplicates() {
  SortByHash(entries_);
  size_t kept = 0;
  for (const Index::Hashed& next : entries_) {
    Entry** same = nullptr;
    for (size_t at = kept; at > 0 && entries_[at - 1].hash == next.hash; --at) {
      if (entries_[at - 1].entry->key() == next.entry->key()) same = &entries_[at - 1].entry;
    }
    if (same == nullptr) {
      entries_[kept++] = next;
      continue;
    }
    if (combine_) {
      const double score = combine_(ScoreIn((*same)->value()), ScoreIn(next.entry->value()));
      std::memcpy(next.entry->mutable_value().data(), &score, sizeof(score));
    }
    table_.Free(std::exchange(*same, next.entry));
  }
  entries_.resize(kept);
  merge_at_ = std::max(merge_at_, 2 * kept);
}

// The index is complete, so the ranks of the scores can take the place of the hashes.
void TableBuilder::BuildOrder() {
  if (expires_)
    std::erase_if(entries_, [](const Index::Hashed& one) { return !one.entry->expires(); });
  for (Index::Hashed& one : entries_) one.hash = RankOf(SortedBlocks::ScoreOf(*one.entry));
  SortByHash(entries_);
  std::vector<const Entry*> members(entries_.size());
  for (size_t begin = 0, end = 0; begin < members.size(); begin = end) {
    for (; end < members.size() && entries_[end].hash == entries_[begin].hash; ++end)
      members[end] = entries_[end].entry;
    if (end - begin > 1)
      std::ranges::sort(std::span(members).subspan(begin, end - begin), {}, &Entry::key);
  }
  table_.large_->order.Assign(members);
}

void TableBuilder::Finish() {
  // A small table keeps the order in which its fields came.
  if (PackEntries()) return;
  const size_t added = entries_.size();
  MergeDuplicates();
  if (entries_.size() < added && PackEntries()) return;
  table_.large_->most = entries_.size();
  table_.large_->index.Assign(entries_);
  if (expires_ || table_.content() == FieldTable::Content::kScores) BuildOrder();
}

}  // namespace gossamer
