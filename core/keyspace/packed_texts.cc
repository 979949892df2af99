#include "core/keyspace/packed_texts.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <optional>

#include "core/base/check.h"
#include "core/base/integer_text.h"

namespace gossamer {
namespace {

// The heads of numbers that need 0, 1 and 2 more bytes begin here.
constexpr std::array<uint8_t, 4> kSmall = {128, 144, 208, 240};
constexpr uint8_t kNumber = kSmall.back();  // and the number of its bytes
constexpr uint8_t kMedium = 254;
constexpr uint8_t kLong = 255;

uint8_t HeadAt(const char* at) { return static_cast<uint8_t>(*at); }

// Returns how many bytes follow the head of a number, or say the length of a text that is not
// short.
constexpr size_t BytesBehind(uint8_t head) {
  if (head < kNumber) return head < kSmall[1] ? 0 : head < kSmall[2] ? 1 : 2;
  if (head < kMedium) return size_t{head} - kNumber;
  return head == kMedium ? sizeof(uint16_t) : sizeof(uint64_t);
}

uint64_t BitsBehind(const char* at) {
  uint64_t bits = 0;
  for (size_t i = BytesBehind(HeadAt(at)); i > 0; --i)
    bits = bits << 8 | static_cast<uint8_t>(at[i]);
  return bits;
}

int64_t NumberAt(const char* at) {
  const uint8_t head = HeadAt(at);
  const size_t bytes = BytesBehind(head);
  if (head < kNumber) {
    return static_cast<int64_t>((uint64_t{head} - kSmall[bytes]) << (8 * bytes) | BitsBehind(at));
  }
  // The highest of its bits is the sign.
  const size_t above = (64 - 8 * bytes) % 64;
  return static_cast<int64_t>(BitsBehind(at) << above) >> above;
}

// The size of a coded text by its head, without the bytes of a text that is not short.
constexpr std::array<uint8_t, 256> kSizeByHead = [] {
  std::array<uint8_t, 256> sizes{};
  for (size_t head = 0; head < sizes.size(); ++head) {
    const size_t behind = head < kSmall[0] ? head : BytesBehind(static_cast<uint8_t>(head));
    sizes[head] = static_cast<uint8_t>(1 + behind);
  }
  return sizes;
}();

// A search is a chain of these, each of which waits for the one before.
[[gnu::always_inline]] inline size_t SizeAt(const char* at) {
  const uint8_t head = HeadAt(at);
  if (head < kSmall[0]) return size_t{1} + head;
  return kSizeByHead[head] + (head < kMedium ? 0 : BitsBehind(at));
}

[[gnu::always_inline]] inline double ScoreOfText(const char* at) {
  const uint8_t head = HeadAt(at);
  if (head >= kSmall[1] && head < kSmall[2]) return (head - kSmall[1]) << 8 | HeadAt(at + 1);
  if (head >= kSmall[0]) return static_cast<double>(NumberAt(at));
  double score = 0;
  std::memcpy(&score, at + 1, sizeof(score));
  return score;
}

HeldText TextAt(const char* at) {
  const uint8_t head = HeadAt(at);
  if (head < kSmall[0]) return HeldText(std::string_view(at + 1, head));
  if (head < kMedium) return HeldText(NumberAt(at));
  return HeldText(std::string_view(at + 1 + BytesBehind(head), BitsBehind(at)));
}

// Copies the first and the last kBytes, which is all if there are at most twice as many.
template <size_t kBytes>
void CopyEnds(std::string_view text, char* to) {
  std::memcpy(to, text.data(), kBytes);
  std::memcpy(to + text.size() - kBytes, text.data() + text.size() - kBytes, kBytes);
}

// A call of memcpy would take longer than the rest of the work for a short text.
void CopyText(std::string_view text, char* to) {
  if (text.size() > 16) return void(std::memcpy(to, text.data(), text.size()));
  if (text.size() >= 8) return CopyEnds<8>(text, to);
  if (text.size() >= 4) return CopyEnds<4>(text, to);
  if (text.size() >= 2) return CopyEnds<2>(text, to);
  if (!text.empty()) *to = text[0];
}

}  // namespace

HeldText::HeldText(int64_t number)
    : digit_count_(static_cast<uint32_t>(
          std::to_chars(digits_.data(), digits_.data() + digits_.size(), number).ptr -
          digits_.data())) {}

// ---- CodedText ----

CodedText::CodedText(std::string_view text) {
  const bool may_be_number = !text.empty() && text[0] <= '9';
  if (const std::optional<int64_t> number = may_be_number ? ParseInteger(text) : std::nullopt) {
    SetNumber(*number);
    return;
  }
  rest_ = text;
  if (text.size() < kSmall[0]) {
    head_[0] = static_cast<char>(text.size());
    return;
  }
  const uint64_t size = text.size();
  const uint8_t head = size <= UINT16_MAX ? kMedium : kLong;
  head_[0] = static_cast<char>(head);
  std::memcpy(&head_[1], &size, sizeof(size));
  head_bytes_ = 1 + BytesBehind(head);
}

CodedText::CodedText(double score) {
  constexpr double kMaxExact = 9007199254740992;  // 2^53
  const bool whole = std::abs(score) <= kMaxExact && std::trunc(score) == score;
  if (whole && !(score == 0 && std::signbit(score))) {
    SetNumber(static_cast<int64_t>(score));
    return;
  }
  head_[0] = sizeof(score);
  std::memcpy(&head_[1], &score, sizeof(score));
  head_bytes_ = 1 + sizeof(score);
}

void CodedText::SetNumber(int64_t number) {
  std::memcpy(&head_[1], &number, sizeof(number));
  for (size_t low_bytes = 0; number >= 0 && low_bytes + 1 < kSmall.size(); ++low_bytes) {
    const int64_t high = number >> (8 * low_bytes);
    if (high >= kSmall[low_bytes + 1] - kSmall[low_bytes]) continue;
    head_[0] = static_cast<char>(kSmall[low_bytes] + high);
    head_bytes_ = 1 + low_bytes;
    return;
  }
  // As many bytes as hold it with its sign.
  size_t bytes = 1;
  while (bytes < sizeof(number) && (number >> (8 * bytes - 1)) != (number < 0 ? -1 : 0)) ++bytes;
  head_[0] = static_cast<char>(kNumber + bytes);
  head_bytes_ = 1 + bytes;
}

uint32_t CodedText::Tail() const {
  uint32_t tail = 0;
  if (rest_.size() >= sizeof(tail)) {
    std::memcpy(&tail, rest_.data() + rest_.size() - sizeof(tail), sizeof(tail));
    return tail;
  }
  for (const std::string_view part : {std::string_view(head_.data(), head_bytes_), rest_}) {
    for (const char byte : part) tail = tail >> 8 | uint32_t{static_cast<uint8_t>(byte)} << 24;
  }
  return tail;
}

void CodedText::Write(char* to) const {
  *to = head_[0];
  if (head_bytes_ > 1) CopyText({&head_[1], head_bytes_ - 1}, to + 1);
  CopyText(rest_, to + head_bytes_);
}

HeldText TakeCodedText(std::string_view* bytes) {
  const char* const at = bytes->data();
  bytes->remove_prefix(SizeAt(at));
  return TextAt(at);
}

std::string_view TakeShortTexts(std::string_view* bytes, size_t limit) {
  size_t end = 0;
  while (end < bytes->size() && HeadAt(&(*bytes)[end]) < limit) end += 1U + HeadAt(&(*bytes)[end]);
  const std::string_view taken = bytes->substr(0, end);
  bytes->remove_prefix(end);
  return taken;
}

// ---- PackedTexts ----

size_t PackedTexts::Next(size_t place) const { return place + SizeAt(data_ + place); }

size_t PackedTexts::Skip(size_t place, size_t texts) const {
  // Neighbors often have one size. Their heads can be checked without waiting for one another.
  constexpr size_t kAtOnce = 8;
  constexpr size_t kAfterMiss = 32;
  for (const size_t last = texts < kAtOnce ? 0 : end(); texts > 0;) {
    const char* const at = data_ + place;
    const size_t size = SizeAt(at);
    bool same = texts >= kAtOnce && HeadAt(at) < kMedium && place + kAtOnce * size <= last;
    if (same) {
      for (size_t i = 1; i < kAtOnce; ++i) same &= at[i * size] == *at;
    }
    const size_t skipped = same ? kAtOnce : std::min(texts, kAfterMiss);
    texts -= skipped;
    if (same) {
      place += kAtOnce * size;
    } else {
      for (size_t i = 0; i < skipped; ++i) place += SizeAt(data_ + place);
    }
  }
  return place;
}

PackedTexts PackedTexts::Copy(Slab* slab) const {
  PackedTexts copy;
  if (data_ == nullptr) return copy;
  const size_t size_bytes = integers().active() ? integers().OffsetOf(integers().size()) : end();
  copy.data_ = static_cast<char*>(std::memcpy(slab->Allocate(size_bytes), data_, size_bytes));
  return copy;
}

HeldText PackedTexts::at(size_t place) const { return TextAt(data_ + place); }

double PackedTexts::ScoreAt(size_t place) const { return ScoreOfText(data_ + place); }

size_t PackedTexts::Find(const CodedText& text, size_t step) const {
  if (data_ == nullptr) return end();
  // Names tend to have one length and prefix, so their ends are compared first.
  static_assert(kHeaderBytes >= sizeof(uint32_t));
  const uint32_t wanted = text.Tail();
  const uint32_t mask = UINT32_MAX << 8 * (sizeof(wanted) - std::min(text.bytes(), sizeof(wanted)));
  const char* const last = data_ + end();
  const char* at = data_ + begin();
  while (at != last) {
    const char* const next = at + SizeAt(at);
    uint32_t tail = 0;
    std::memcpy(&tail, next - sizeof(tail), sizeof(tail));
    if ((tail & mask) == wanted && text.Is(at)) break;
    PrefetchLine(at + 4 * kCacheLineBytes);
    at = step == 1 ? next : next + SizeAt(next);
  }
  return static_cast<size_t>(at - data_);
}

size_t PackedTexts::SkipLowerScores(size_t place, double score) const {
  for (const size_t last = end(); place != last;) {
    const size_t score_place = place + SizeAt(data_ + place);
    if (ScoreOfText(data_ + score_place) >= score) break;
    PrefetchLine(data_ + place + 4 * kCacheLineBytes);
    place = score_place + SizeAt(data_ + score_place);
  }
  return place;
}

size_t PackedTexts::CountBytes() const {
  size_t place = begin();
  for (size_t left = count(); left > 0; --left) place = Next(place);
  return place - begin();
}

char* PackedTexts::Reshape(Slab* slab, size_t place, size_t end, size_t new_bytes,
                           size_t new_count) {
  const size_t old_end = this->end();
  const size_t now_end = old_end - (end - place) + new_bytes;
  if (now_end == begin()) {
    if (data_ != nullptr) slab->Free(data_, old_end);
    data_ = nullptr;
    return nullptr;
  }
  Header header{};
  if (data_ == nullptr) {
    data_ = static_cast<char*>(slab->Allocate(now_end));
  } else {
    header = this->header();
    // What stands behind moves while the larger block is there.
    if (now_end > old_end) data_ = static_cast<char*>(slab->Resize(data_, old_end, now_end));
    if (now_end != old_end) std::memmove(data_ + place + new_bytes, data_ + end, old_end - end);
    if (now_end < old_end) data_ = static_cast<char*>(slab->Resize(data_, old_end, now_end));
  }
  header.bytes = std::min(now_end - begin(), kManyBytes);
  header.count = new_count;
  std::memcpy(data_, &header, kHeaderBytes);
  return data_ + place;
}

void PackedTexts::Replace(Slab* slab, size_t place, size_t end, size_t removed,
                          std::span<const CodedText> texts) {
  size_t bytes = 0;
  for (const CodedText& text : texts) bytes += text.bytes();
  char* to = Reshape(slab, place, end, bytes, count() - removed + texts.size());
  for (const CodedText& text : texts) {
    text.Write(to);
    to += text.bytes();
  }
}

void PackedTexts::Move(size_t place, size_t end, size_t to) {
  const size_t bytes = end - place;
  GOSSAMER_CHECK(bytes <= kMaxMovedBytes);
  std::array<char, kMaxMovedBytes> moved;
  std::memcpy(moved.data(), data_ + place, bytes);
  if (to <= place) {
    std::memmove(data_ + to + bytes, data_ + to, place - to);
  } else {
    std::memmove(data_ + place, data_ + end, to - end);
    to -= bytes;
  }
  std::memcpy(data_ + to, moved.data(), bytes);
}

void PackedTexts::Append(Slab* slab, const PackedTexts& from, size_t place, size_t end,
                         size_t count) {
  if (place != end) Append(slab, {from.data_ + place, end - place}, count);
}

void PackedTexts::Append(Slab* slab, std::string_view coded, size_t count) {
  if (coded.empty()) return;
  coded.copy(Reshape(slab, end(), end(), coded.size(), this->count() + count), coded.size());
}

void PackedTexts::Remember(size_t longest, size_t most) {
  Header header = this->header();
  header.longest = longest;
  header.most = most;
  std::memcpy(data_, &header, kHeaderBytes);
}

}  // namespace gossamer
