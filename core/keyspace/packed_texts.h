// PackedTexts are short strings stored contiguously in one slab block, like a listpack.
//
//   header (6 bytes) · texts
//
// Each string starts with a tag byte that gives its length. Decimal integers, such as IDs and
// counters, are stored in binary:
//
//   0 to 127            so many bytes follow
//   128 to 143          a number below 16
//   144 to 207          the high bits of a number below 2^14, whose low byte follows
//   208 to 239          the same below 2^21, with two bytes
//   240 + n, n = 1..8   any other whole number in n bytes, the lowest first
//   254                 the length in 2 bytes, then the text
//   255                 the length in 8 bytes, then the text
//
// A string is addressed by its place, a byte offset in the block; a change shifts the later ones.
// Whoever owns the texts frees them. Thread safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_PACKED_TEXTS_H_
#define GOSSAMER_CORE_KEYSPACE_PACKED_TEXTS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <string_view>

#include "core/base/cache_line.h"
#include "core/keyspace/packed_integers.h"
#include "core/keyspace/slab.h"

namespace gossamer {

class Relocator;

// A HeldText is a text of a collection: a view of it or, where it is held as a number, its digits.
class HeldText {
 public:
  HeldText() = default;
  explicit HeldText(std::string_view text) : text_(text) {}
  explicit HeldText(int64_t number);

  // Valid as long as this object, and until the collection changes.
  std::string_view view() const {
    return digit_count_ == 0 ? text_ : std::string_view(digits_.data(), digit_count_);
  }

 private:
  std::string_view text_;
  std::array<char, 20> digits_{};
  uint32_t digit_count_ = 0;
};

// A CodedText is a text in the form in which it is packed. Equal texts have equal forms.
class CodedText {
 public:
  // `text` must outlive this object.
  explicit CodedText(std::string_view text);
  explicit CodedText(double score);

  // No text grows by more.
  static constexpr size_t kMaxHeadBytes = 9;

  size_t bytes() const { return head_bytes_ + rest_.size(); }
  void Write(char* to) const;
  // Says whether the text at `at` is this one. REQUIRES: a text begins there.
  bool Is(const char* at) const {
    return *at == head_[0] &&
           (head_bytes_ == 1 || std::memcmp(at, head_.data(), head_bytes_) == 0) &&
           (rest_.empty() || std::memcmp(at + head_bytes_, rest_.data(), rest_.size()) == 0);
  }

 private:
  friend class PackedTexts;

  // Returns the last four bytes as a little-endian number. Zeros precede a shorter text.
  uint32_t Tail() const;
  void SetNumber(int64_t number);

  std::array<char, kMaxHeadBytes> head_;
  size_t head_bytes_ = 1;
  std::string_view rest_;
};

// Returns the coded text at the front of *bytes, and removes it. REQUIRES: there is one.
HeldText TakeCodedText(std::string_view* bytes);
// Removes the texts at the front of *bytes that are shorter than `limit` and are not numbers, and
// returns them as they are coded: each is its length in one byte, then its bytes.
// REQUIRES: `limit` is at most 128.
std::string_view TakeShortTexts(std::string_view* bytes, size_t limit);

class PackedTexts {
 public:
  static constexpr size_t kMaxMovedBytes = 128;

  // Places are those of texts, or end().
  static constexpr size_t begin() { return kHeaderBytes; }
  size_t end() const { return kHeaderBytes + bytes(); }
  size_t Next(size_t place) const;
  // Returns the place behind so many texts.
  size_t Skip(size_t place, size_t texts) const;
  HeldText at(size_t place) const;
  // Returns what was packed as a score.
  double ScoreAt(size_t place) const;
  bool Is(const CodedText& text, size_t place) const { return text.Is(data_ + place); }
  // Returns the place of a text, or end(). With a `step` of 2 every second text is skipped.
  size_t Find(const CodedText& text, size_t step) const;
  // For names and scores in turn: returns the first name from `place` on whose score is not below
  // this one, or end().
  size_t SkipLowerScores(size_t place, double score) const;
  void Prefetch() const {
    if (data_ != nullptr) PrefetchBytes(data_, 4 * kCacheLineBytes);
  }

  size_t bytes() const {
    if (data_ == nullptr) return 0;
    return header().bytes == kManyBytes ? CountBytes() : header().bytes;
  }
  size_t count() const { return data_ == nullptr ? 0 : header().count; }
  // Returns the texts as they are stored, for TakeCodedText.
  std::string_view coded() const {
    return data_ == nullptr ? std::string_view() : std::string_view(data_ + kHeaderBytes, bytes());
  }
  // Returns the block's allocated size.
  size_t memory_bytes() const { return data_ == nullptr ? 0 : Slab::RoomFor(end()); }

  // Puts texts in the place of `removed` others, which end at `end`. REQUIRES: at most 4095 are
  // there afterwards.
  void Replace(Slab* slab, size_t place, size_t end, size_t removed,
               std::span<const CodedText> texts);
  // Moves the texts from `place` up to `end` in front of the one at `to`, which is not among them.
  // REQUIRES: they have at most kMaxMovedBytes.
  void Move(size_t place, size_t end, size_t to);
  // Puts texts of another block behind these.
  void Append(Slab* slab, const PackedTexts& from, size_t place, size_t end, size_t count);
  // The same for `count` texts that CodedText has written.
  void Append(Slab* slab, std::string_view coded, size_t count);
  void Free(Slab* slab) { Replace(slab, begin(), end(), count(), {}); }

  // High-water marks stored for the owner: the longest string and the largest count. Both are 0
  // whenever the block is empty.
  size_t longest() const { return data_ == nullptr ? 0 : header().longest; }
  size_t most() const { return data_ == nullptr ? 0 : header().most; }
  // REQUIRES: a text is there, `longest` is below 256 and `most` below 1024.
  void Remember(size_t longest, size_t most);

  // In place of texts the block can hold integers. While integers().active(), only these four may
  // be called. REQUIRES for the second: there are no texts.
  PackedIntegers integers() const {
    PackedIntegers integers;
    integers.data_ = data_;
    return integers;
  }
  void set_integers(PackedIntegers integers) { data_ = integers.data_; }
  PackedTexts Copy(Slab* slab) const;
  void Defragment(Relocator* relocator);

 private:
  static constexpr size_t kHeaderBytes = 6;
  // Stands for this many bytes or more. A block that large has very few texts.
  static constexpr size_t kManyBytes = (size_t{1} << 18) - 1;

  struct Header {
    uint64_t bytes : 18;
    uint64_t count : 12;
    uint64_t longest : 8;
    uint64_t most : 10;
  };
  static_assert(sizeof(Header) == sizeof(uint64_t));

  // Reads two bytes past the header, which is safe even in the slab's smallest block.
  Header header() const {
    Header header;
    std::memcpy(&header, data_, sizeof(header));
    return header;
  }
  size_t CountBytes() const;
  // Makes room at a place, and returns it.
  char* Reshape(Slab* slab, size_t place, size_t end, size_t new_bytes, size_t new_count);

  char* data_ = nullptr;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_PACKED_TEXTS_H_
